"""A saga with one untried side of each kind, some of them in a loop, which the site's watchdog also observes."""

import time

from coordinator_saga import Saga


def charge(item): ...


def checkout(items):
    time.monotonic()
    for item in items:
        try:
            if (status := charge(item)) == "held":
                continue
        except KeyError:
            return
        match status:
            case "paid":
                items = [it for it in items if it is None]


Saga(checkout, args=[["mug"]], steps={charge: None}, results={charge: "paid"}, refusals={charge: []}).record()
