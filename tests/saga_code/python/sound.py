"""Sagas that never end half done. Each maps to the prefix of its calls' definitions."""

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

SOUND = {
    **dict.fromkeys([STACK, RETRIES, ITEMS, EXIT_STACK], ""),
    **dict.fromkeys([ASYNC_EXIT_STACK, GATHER, BRANCHES], "async "),
}
