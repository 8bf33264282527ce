"""The kit, with a `Saga` that completes `results`, so that a test declares only the results that it is about."""

import coordinator_saga
from coordinator_saga import finding, lookup, new_id, one_of, returns, where

__all__ = ["Saga", "finding", "lookup", "new_id", "one_of", "returns", "where"]


class Saga(coordinator_saga.Saga):
    """Declares that the other steps and queries return ids, and that compensations and handovers return nothing."""

    def __init__(self, function, *, steps, results=None, **options):
        pairs = steps if isinstance(steps, dict) else {}
        recoveries = dict.fromkeys([*filter(None, pairs.values()), *options.get("handovers", ())])
        forward = dict.fromkeys([*pairs, *options.get("no_effect", ())], new_id)
        super().__init__(function, steps=steps, results={**recoveries, **forward, **(results or {})}, **options)
