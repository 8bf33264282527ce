"""A wrong declaration, which the kit reports instead of a recording. Frozen: do not edit."""

from coordinator_saga import Saga

Saga("checkout", steps={}).record()
