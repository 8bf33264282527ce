"""A key-value store with strict two-phase locking, wait-die and two-phase commit."""

from coordinator import Body, Process, serve


class Storage(Process):
    """A database without locks. A value is the name of the transaction that wrote it."""

    states = {"IDLE": "not involved", "ACTIVE": "undecided, locks", "READY": "in doubt, locks"}

    def on_boot(self, log: list[Body]) -> None:
        self.values: dict[str, str] = {}
        self.open: dict[str, set[str]] = {}  # the keys that each unfinished transaction has written
        self.prepared: set[str] = set()  # including those that have finished since
        for record in log:
            self.apply(record["type"], record["txn"], record.get("keys", set()))

    def execute(self, txn: str, kind: str, key: str) -> None:
        """Runs a READ or WRITE and replies OK. A read sees uncommitted writes too."""
        if txn in self.prepared:
            raise ValueError(f"{txn} has been prepared, so it cannot run another operation")
        written = self.open.setdefault(txn, set())
        self.update_state()
        if kind == "WRITE":
            written.add(key)
            self.report_write(txn, key)
            self.send(txn, "OK")
        else:
            writers = (other for other in (txn, *self.open) if key in self.open[other])
            value = next(writers, self.values.get(key))
            self.report_read(txn, key, value)
            self.send(txn, "OK", value=value)

    def prepare(self, txn: str) -> None:
        """Saves the writes of an open transaction, so that it survives a crash."""
        if txn not in self.open:
            raise LookupError(f"{txn} is not open, so it cannot be prepared")
        if txn not in self.prepared:
            self.force("prepare", txn=txn, keys=self.open[txn])
            self.apply("prepare", txn, self.open[txn])

    def finish(self, txn: str, decision: str) -> None:
        """Applies COMMIT or ABORT. Only a prepared transaction can commit."""
        if txn in self.prepared and txn not in self.open:
            return  # a repeated decision
        outcome = "commit" if decision == "COMMIT" and txn in self.prepared else "abort"
        if txn in self.prepared:
            self.force(outcome, txn=txn)
        self.report_end(txn, outcome)
        self.apply(outcome, txn, set())

    def apply(self, record: str, txn: str, keys: set[str]) -> None:
        if record == "prepare":
            self.open[txn] = keys
            self.prepared.add(txn)
        else:
            written = self.open.pop(txn, set())
            if record == "commit":
                self.values.update(dict.fromkeys(sorted(written), txn))
        self.update_state()

    def update_state(self) -> None:
        self.state = "READY" if self.prepared & self.open.keys() else "ACTIVE" if self.open else "IDLE"


class Shard(Storage):
    def on_boot(self, log: list[Body]) -> None:
        super().on_boot(log)
        self.locks: set[tuple[str, str, str]] = set()  # (transaction, READ or WRITE, key)
        self.waiting: dict[str, tuple[str, str]] = {}  # each transaction's pending request
        for txn in sorted(self.open):
            self.locks |= {(txn, "WRITE", key) for key in self.open[txn]}
            self.send(txn, "INQUIRY")

    def on_message(self, src: str, body: Body) -> None:
        kind = body["type"]
        if kind in ("COMMIT", "ABORT"):
            self.finish(src, kind)
            self.release(src)
        elif src not in self.open and not body.get("first"):
            self.send(src, "NO")  # a crash has lost its earlier operations and their locks
        elif kind == "VOTE-REQ":
            self.prepare(src)
            self.send(src, "YES")
        else:
            self.request(src, kind, body["key"])

    def request(self, txn: str, kind: str, key: str) -> None:
        holders = {
            holder
            for holder, held, locked in self.locks
            if locked == key and holder != txn and "WRITE" in (held, kind)
        }
        if not holders:
            self.locks.add((txn, kind, key))
            self.execute(txn, kind, key)
        elif txn < min(holders):  # T1 is the oldest
            self.waiting[txn] = (kind, key)
        else:
            self.send(txn, "NO")

    def release(self, txn: str) -> None:
        self.locks = {lock for lock in self.locks if lock[0] != txn}
        self.waiting.pop(txn, None)
        for waiter in sorted(self.waiting):
            self.request(waiter, *self.waiting.pop(waiter))


class Client(Process):
    """Runs one transaction of the script, then coordinates its commit."""

    states = {
        "UNKNOWN": "decided abort",  # has not started, or crashed before committing
        "RUNNING": "undecided",
        "VOTING": "undecided",
        "COMMIT": "decided commit",
        "ABORT": "decided abort",
    }
    timers = {"reply": 1}

    def on_boot(self, log: list[Body]) -> None:
        self.sent = 0  # the number of operations requested so far
        self.used: set[str] = set()
        self.missing: set[str] = set()  # shards that have not replied yet
        if log and log[-1]["type"] == "commit":
            self.state = "COMMIT"
            self.resend(log[-1]["shards"], "COMMIT")
        elif log:
            self.resend(self.shards, "ABORT")

    def on_start(self) -> None:
        self.force("begin")
        self.state = "RUNNING"
        self.advance()

    def advance(self) -> None:
        operations = self.script[self.me]
        if self.sent < len(operations):
            action, key = operations[self.sent]
            shard = self.shards["xyz".index(key) % len(self.shards)]
            self.send(shard, "READ" if action == "r" else "WRITE", key=key, first=shard not in self.used)
            self.sent += 1
            self.used.add(shard)
            self.missing = {shard}
        else:
            self.state = "VOTING"
            self.missing = set(self.used)
            self.send(self.used, "VOTE-REQ")
        self.arm("reply")

    def on_message(self, src: str, body: Body) -> None:
        kind = body["type"]
        if self.state not in ("RUNNING", "VOTING"):
            if kind in ("INQUIRY", "OK"):  # a late request may have taken a lock
                self.send(src, "COMMIT" if self.state == "COMMIT" else "ABORT")
        elif kind == "NO":
            self.decide("ABORT")
        elif kind == "OK" and self.state == "RUNNING":
            self.advance()
        elif kind == "YES" and self.state == "VOTING":
            self.missing.discard(src)
            if not self.missing:
                self.force("commit", shards=self.used)
                self.decide("COMMIT")

    def on_timeout(self, timer: str, again: bool) -> None:
        self.decide("ABORT")

    def awaits(self, timer: str) -> set[str]:
        return self.missing

    def decide(self, outcome: str) -> None:
        self.state = outcome
        self.disarm("reply")
        self.send(self.used, outcome)
        self.sent, self.used, self.missing = 0, set(), set()


serve(
    Client,
    Shard,
    name="Key-value store",
    judge="store",
    messages={
        "READ": "forward",
        "WRITE": "forward",
        "OK": "forward",
        "VOTE-REQ": "voting",
        "YES": "vote yes",
        "NO": "vote no",
        "COMMIT": "decision",
        "ABORT": "decision",
        "INQUIRY": "recovery",
    },
    records={"begin": "begin", "prepare": "prepare", "commit": "decision", "abort": "decision"},
)
