// A saga that passes on its last step's error. Frozen: do not edit.
import { Saga } from './coordinator-saga.mjs';

const shop = { async charge() { throw new Error('a declared call ran'); } };

async function checkout(order) {
  await shop.charge(order);
}

await new Saga(checkout, { args: ['order-1'], calls: { shop }, steps: { 'shop.charge': null } }).record();
