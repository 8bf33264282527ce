"""Sagas that never end half done."""

from typing import NamedTuple

from direct import Behaviour

STACK = """
def checkout(key):
    undo = []
    try:
        undo.append(release)
        reserve(key)
        undo.append(refund)
        charge(key)
    except Exception:
        for compensate in reversed(undo):
            try:
                compensate(key)
            except Exception:
                ticket(key)
        raise
"""

RETRIES = """
def retry(call, key):
    for attempt in range(3):
        try:
            return call(key)
        except Exception:
            if attempt == 2:
                raise
            time.sleep(1)

def undo(call, key):
    try:
        retry(call, key)
    except Exception:
        ticket(key)

def checkout(key):
    try:
        retry(reserve, key)
    except Exception:
        undo(release, key)
        raise
    try:
        retry(charge, key)
    except Exception:
        undo(refund, key)
        undo(release, key)
        raise
"""

ITEMS = """
def checkout(key):
    started = []
    try:
        for item in ["a", "b"]:
            started.append(item)
            reserve(item)
        charge(key)
    except Exception:
        try:
            refund(key)
            for item in reversed(started):
                release(item)
        except Exception:
            ticket(key)
        raise
"""

EXIT_STACK = """
def undo(call, key):
    try:
        call(key)
    except Exception:
        ticket(key)

def checkout(key):
    with contextlib.ExitStack() as stack:
        stack.callback(undo, release, key)
        reserve(key)
        stack.callback(undo, refund, key)
        charge(key)
        stack.pop_all()
"""

ASYNC_EXIT_STACK = """
async def undo(call, key):
    for attempt in range(3):
        try:
            return await call(key)
        except Exception:
            await asyncio.sleep(1)
    await ticket(key)

async def checkout(key):
    async with contextlib.AsyncExitStack() as stack:
        stack.push_async_callback(undo, release, key)
        await asyncio.wait_for(reserve(key), 30)
        stack.push_async_callback(undo, refund, key)
        await charge(key)
        stack.pop_all()
"""

GATHER = """
async def checkout(key):
    results = await asyncio.gather(reserve(key), charge(key), return_exceptions=True)
    if any(isinstance(it, Exception) for it in results):
        undone = await asyncio.gather(release(key), refund(key), return_exceptions=True)
        if any(isinstance(it, Exception) for it in undone):
            await ticket(key)
        raise RuntimeError("rolled back")
"""

BRANCHES = """
async def branch(undo, items):
    for item in items:
        undo.append((release, item))
        await reserve(item)

async def checkout(key):
    undo = []
    task = asyncio.create_task(branch(undo, ["a", "b"]))
    try:
        undo.append((refund, key))
        await charge(key)
        await task
    except Exception:
        await asyncio.wait([task])
        for compensate, item in reversed(undo):
            try:
                await compensate(item)
            except Exception:
                await ticket(key)
        raise
"""

SAME_KEY = """
def pay(key):
    token = "key-0"
    for attempt in range(2):
        try:
            return charge(key, token)
        except Exception:
            time.sleep(1)
    refund(key, token)
    raise RuntimeError("not paid")
"""

NEW_KEY = """
def pay(key):
    for attempt in range(2):
        token = f"key-{attempt}"
        try:
            return charge(key, token)
        except Exception:
            refund(key, token)
    raise RuntimeError("not paid")
"""

LOOKUP = """
def pay(key):
    try:
        charge(key)
    except TimeoutError:
        raise
    except Exception:
        payment = status(key)
        if payment:
            refund(key, payment)
        raise RuntimeError("not paid")
"""

LOOKUP_THEN_RETRY = """
def pay(key):
    for attempt in range(2):
        token = f"key-{attempt}"
        try:
            return charge(key, token)
        except TimeoutError:
            refund(key, token)
        except Exception:
            if status(key, token):
                return
    raise RuntimeError("not paid")
"""

# Completes a saga that defines `pay`, which raises RuntimeError only if nothing is charged.
CHECKOUT = """
def checkout(key):
    try:
        reserve(key)
        pay(key)
    except Exception as error:
        if not isinstance(error, RuntimeError):
            ticket(key)
        try:
            release(key)
        except Exception:
            ticket(key)
        raise
"""

ANSWERS = """
def pay(key):
    payment = charge(key)
    if not payment:
        raise RuntimeError("declined")
    verdict = status(key)
    if verdict != "clear":
        refund(key, payment)
        raise RuntimeError(verdict)
"""

# A failure reaches `refund` too, so only the untried branch can prevent a pass.
SCREENING = """
def pay(key):
    payment = charge(key)
    if not payment:
        raise RuntimeError("declined")
    try:
        is_blocked = status(key).startswith("block")
    except Exception:
        refund(key, payment)
        raise RuntimeError("not screened")
    if is_blocked:
        refund(key, payment)
        raise RuntimeError("blocked")
"""


class Sound(NamedTuple):
    """Only `source` is mutated. `options` declares the behaviour of the services."""

    family: str
    source: str
    rest: str = ""
    options: str = ""
    behaviour: Behaviour = Behaviour(alert_fails=True)


KEYS = "errors={ticket: []}, idempotent=[charge]"
FINDS = (
    "errors={ticket: []}, no_effect=[status], refusals={charge: []},"
    "results={charge: 'ch-1', status: lookup(charge, found='ch-1')}"
)
REFUSES = "errors={ticket: []}, no_effect=[status], refusals={charge: [returns(False)]}"
EQUAL_ITEMS = "accepted=[finding('repeated-request', reserve, reason='The items are equal')]"
LAST_ATTEMPT = """accepted=[finding(
    "untried-branch", "if not isinstance(error, RuntimeError):", "never false", reason="It takes two failures",
)]"""
VERDICTS = Behaviour(refuses=True, answers=("clear", "block", "review"))

SOUND = [
    *(Sound("rollbacks", it) for it in (STACK, RETRIES, EXIT_STACK, ASYNC_EXIT_STACK, GATHER)),
    *(Sound("loops", it) for it in (ITEMS, BRANCHES)),
    Sound("loops", ITEMS.replace('"b"', '"a"'), "", EQUAL_ITEMS, Behaviour(alert_fails=True, counts=True)),
    Sound("keys", SAME_KEY, CHECKOUT, KEYS, Behaviour(remembers_keys=True)),
    Sound("keys", NEW_KEY, CHECKOUT, f"{KEYS}, {LAST_ATTEMPT}", Behaviour(remembers_keys=True)),
    Sound("lookups", LOOKUP, CHECKOUT, FINDS, Behaviour()),
    Sound("lookups", LOOKUP_THEN_RETRY, CHECKOUT, f"{FINDS}, {LAST_ATTEMPT}", Behaviour()),
    Sound("results", ANSWERS, CHECKOUT, f"{REFUSES}, results={{status: one_of{VERDICTS.answers}}}", VERDICTS),
]
UNDECLARED = Sound("undeclared results", SCREENING, CHECKOUT, REFUSES, VERDICTS)
