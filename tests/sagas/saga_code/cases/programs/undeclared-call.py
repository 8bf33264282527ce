"""The undeclared insert can fail after the payment, and nothing refunds it."""

import sqlite3

from coordinator_saga import Saga


def pay(ref) -> None: ...
def repay(ref) -> None: ...

def book(ref):
    try:
        pay(ref)
    except Exception:
        repay(ref)
        raise
    db = sqlite3.connect(":memory:")
    db.execute("create table bookings (ref text primary key)")
    db.execute("insert into bookings values (?)", [ref])

if __name__ == "__main__":
    Saga(book, args=["b-1"], steps={pay: repay}, errors={repay: []}).record()
