"""The calls of `loading.py`, which imports this module before the kit."""

import datetime


def charge(order_id) -> None: ...
def refund(order_id) -> None: ...
def alert(order_id) -> None: ...


undo = refund if datetime.datetime.now().year < 3000 else print
