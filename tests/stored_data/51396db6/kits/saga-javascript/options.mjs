// A sound saga that uses every option of the JavaScript kit. Frozen: do not edit.
import { Saga, oneOf, returns } from './coordinator-saga.mjs';

class Declined extends Error {}
class Unreachable extends Error {}
class Timeout extends Error {}

const real = () => { throw new Error('a declared call ran'); };
const payments = { async charge() { real(); }, async refund() { real(); } };
async function inStock() { real(); }
function quote() { real(); }
async function courier() { real(); }
async function recall() { real(); }
async function post() { real(); }
async function reward() { real(); }
async function ticket() { real(); }

async function checkout(order) {
  if (quote(order) > this.limit || (await inStock(order)) !== 'yes') return false;
  const undo = [() => payments.refund(order)];
  try {
    await payments.charge(order);
    undo.push(() => recall(order));
    if ((await courier(order)) === false) {
      await post(order);
    }
  } catch {
    for (const compensate of undo.reverse()) await compensate().catch(() => ticket(order));
    return false;
  }
  await reward(order).catch(() => {});
  return true;
}

await new Saga(checkout, {
  args: () => ['order-1'],
  thisArg: { limit: 10 },
  calls: { payments, inStock, quote, courier, recall, post, reward, ticket },
  steps: { 'payments.charge': 'payments.refund', courier: 'recall', post: null, reward: null },
  noEffect: ['inStock', 'quote'],
  handovers: ['ticket'],
  results: { inStock: oneOf('yes', 'no'), quote: () => 5, courier: true },
  refusals: { 'payments.charge': [Declined], courier: [returns(false)] },
  errors: { 'payments.charge': [Unreachable, Timeout] },
  succeeded: (result) => result,
  optional: ['reward'],
  fallbacks: { courier: 'post' },
  idempotent: ['payments.refund'],
  synchronous: ['quote'],
}).record();
