// If the payment fails, the function releases in the east, although it may have reserved in the west instead.
import { Saga } from './coordinator-saga.mjs';

class SoldOut extends Error {}

async function reserve() {}
async function release() {}
async function charge() {}
async function refund() {}

async function reserveIn(orderId, warehouse, ...others) {
  try {
    await reserve({ orderId, warehouse });
    return warehouse;
  } catch (error) {
    if (error instanceof SoldOut && others.length > 0) return reserveIn(orderId, ...others);
    await release({ orderId, warehouse });
    throw error;
  }
}

async function checkout(orderId) {
  await reserveIn(orderId, 'east', 'west');
  try {
    await charge(orderId);
  } catch (error) {
    await refund(orderId);
    await release({ orderId, warehouse: 'east' });
    throw error;
  }
}

const calls = { reserve, release, charge, refund };
await new Saga(checkout, {
  args: ['order-1'],
  calls,
  steps: { reserve: 'release', charge: 'refund' },
  refusals: { reserve: [new SoldOut()] },
  errors: { release: [], refund: [] },
  results: Object.fromEntries(Object.keys(calls).map((name) => [name, undefined])),
  accepted: [{ kind: 'other-purpose', tasks: ['reserve'], reason: 'Any warehouse will do' }],
}).record();
