"""A sound saga that uses every option of the Python kit. Frozen: do not edit."""

import asyncio

from coordinator_saga import Saga, one_of, returns


class Declined(Exception):
    pass


class Payments:
    async def charge(self, order): raise SystemExit(70)
    async def refund(self, order): raise SystemExit(70)


async def in_stock(order): raise SystemExit(70)
async def quote(order): raise SystemExit(70)
async def courier(order): raise SystemExit(70)
async def recall(order): raise SystemExit(70)
async def post(order): raise SystemExit(70)
async def reward(order): raise SystemExit(70)
async def ticket(order): raise SystemExit(70)


payments = Payments()


async def checkout(order):
    stock, _ = await asyncio.gather(in_stock(order), quote(order))
    if stock != "yes":
        return False
    undo = [payments.refund]
    try:
        await payments.charge(order)
        undo.append(recall)
        if await courier(order) is False:
            await post(order)
    except Exception:
        for compensate in reversed(undo):
            try:
                await compensate(order)
            except Exception:
                await ticket(order)
        return False
    try:
        await reward(order)
    except Exception:
        pass
    return True


saga = Saga(
    checkout,
    args=["order-1"],
    steps={Payments.charge: Payments.refund, courier: recall, post: None, reward: None},
    no_effect=[in_stock, quote],
    handovers=[ticket],
    results={in_stock: one_of("yes", "no"), quote: lambda order: 5, courier: True},
    refusals={Payments.charge: [Declined], courier: [returns(False)]},
    errors={Payments.charge: [ConnectionError, TimeoutError]},
    succeeded=lambda result: result,
    optional=[reward],
    fallbacks={courier: post},
    idempotent=[Payments.refund],
)

if __name__ == "__main__":
    saga.record()
