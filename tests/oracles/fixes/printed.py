"""Runs the code that the page of a mistake prints, and interrupts it between any two statements.

The storage is SQLite, or PostgreSQL if FIXES_SOCKET names the folder of a temporary server's socket.
"""

import contextlib
import os
import re
import sqlite3
import sys
import tempfile
import threading
import unittest
from pathlib import Path

MISTAKES = Path(__file__).resolve().parents[3] / "learn/course/mistakes"
SOCKET = os.environ.get("FIXES_SOCKET")
FILE_NAME = "<printed>"


class Crash(BaseException):
    """Ends a call. Its connection is then closed without a commit."""


class Page:
    """The tables and the two versions in a page's `code-fix` block."""

    def __init__(self, name):
        text = (MISTAKES / f"{name}.md").read_text(encoding="utf-8")
        block = text.split("```code-fix\n")[1].split("\n```")[0]
        shared, wrong, right = (
            dict(re.findall(r"(\w+) = '''\n(.*?)'''", part, re.DOTALL))
            for part in re.split(r"\n\[(?:wrong|right)\]\n", block)
        )
        self.tables = shared["tables"]
        self.wrong = functions(wrong["code"])
        self.right_code = right["code"] + shared.get("also", "")
        self.right = functions(self.right_code)


def functions(code):
    names = {}
    exec(compile(code, FILE_NAME, "exec"), names)
    return names


class Postgres:
    """A connection at read committed, with the interface of sqlite3's."""

    def __init__(self):
        import psycopg

        self.connection = psycopg.connect(host=SOCKET, port=5432, user="postgres", dbname="lesson")
        self.connection.isolation_level = psycopg.IsolationLevel.READ_COMMITTED
        self.rollback, self.close = self.connection.rollback, self.connection.close

    def execute(self, sql, values=None):
        return self.connection.execute(sql.replace("?", "%s"), values)

    executescript = execute

    @property
    def in_transaction(self):
        return self.connection.info.transaction_status.name != "IDLE"

    def __enter__(self):
        return self

    def __exit__(self, error, *_):
        if error:
            self.connection.rollback()
        else:
            self.connection.commit()


class Case(unittest.TestCase):
    """Gives each call a connection of its own to a database with the tables of `page` and `rows`."""

    page = None
    rows = ""

    def setUp(self):
        self.reset()

    def reset(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.path = Path(folder.name) / "shop.db"
        empty = "DROP SCHEMA public CASCADE; CREATE SCHEMA public;" if SOCKET else ""
        self.call(run_script, empty + self.page.tables + self.rows)

    def connect(self):
        if SOCKET:
            return Postgres()
        db = sqlite3.connect(self.path)
        # Only calls crash here, so the operating system's cache survives.
        db.execute("PRAGMA synchronous = OFF")
        return db

    def select(self, sql):
        return self.call(lambda db: db.execute(sql).fetchall())

    def call(self, function, *arguments, before_line=None):
        """Calls a function with a new connection, and `before_line` before each of its printed lines."""

        def trace(frame, event, _):
            if frame.f_code.co_filename != FILE_NAME:
                return None
            if event == "line" and before_line:
                before_line()
            return trace

        with contextlib.closing(self.connect()) as db:
            sys.settrace(trace)
            try:
                return function(db, *arguments)
            finally:
                sys.settrace(None)

    def interrupted(self, interrupt, call, prepare):
        """Yields the result of `call` for each line before which `interrupt` can run, and then for none."""
        place, was_reached = 0, True
        while was_reached:
            self.reset()
            prepare()
            place += 1
            lines = []

            def before_line(lines=lines, place=place):
                lines.append(None)
                if len(lines) == place:
                    interrupt()

            try:
                result = self.call(*call, before_line=before_line)
            except Crash:
                result = None
            was_reached = len(lines) >= place
            yield was_reached, result
        self.assertGreater(place, 2, "the call was never interrupted")

    def crashes(self, *call, prepare=lambda: None):
        """Yields after a crash before each line of a call, and after one that only loses its reply."""

        def crash():
            raise Crash

        yield from self.interrupted(crash, call, prepare)

    def races(self, first, second, prepare=lambda: None):
        """Yields the results of two calls. The second starts before each line of the first, and runs until it waits."""
        if not SOCKET:
            self.skipTest("SQLite runs one writer at a time")
        results, threads = [], []

        def start():
            thread = threading.Thread(target=lambda: results.append(self.call(*second)))
            threads.append(thread)
            thread.start()
            while thread.is_alive() and not self.is_waiting():
                thread.join(0.005)

        for was_reached, result in self.interrupted(start, first, prepare):
            if not was_reached:
                start()
            threads.pop().join()
            yield result, results.pop()

    def is_waiting(self):
        with contextlib.closing(self.connect()) as db:
            return db.execute("SELECT 1 FROM pg_locks WHERE NOT granted").fetchone()


class Service(Case):
    """Makes its calls as a service would: on one connection, which stays open."""

    def setUp(self):
        super().setUp()
        self.db = self.connect()
        self.addCleanup(self.db.close)

    def use(self, function, *arguments):
        """Calls a function, which must end its transaction even if it raises an exception."""
        try:
            return function(self.db, *arguments)
        finally:
            self.assertFalse(self.db.in_transaction, f"{function.__name__} left a transaction open")


def run_script(db, sql):
    with db:
        db.executescript(sql)
