// A saga that uses every option that 0.1.5 added to the JavaScript kit. Frozen: do not edit.
import { Saga, lookup, where } from './coordinator-saga.mjs';

class Declined extends Error {}

const real = () => { throw new Error('a declared call ran'); };
class Hold { async run() { real(); } }
const http = { async post() { real(); } };
async function findCharge() { real(); }
async function notify() { real(); }

async function checkout(order) {
  await new Hold().run(order);
  try {
    await http.post('/charges', order, { amount: 250 });
  } catch (error) {
    try {
      if ((await findCharge(order)) === null) await notify('operator', order);
      await http.post('/refunds', order, { amount: 200 });
    } catch {
      await notify('operator', order);
    }
    throw error;
  }
}

await new Saga(checkout, {
  args: ['order-1'],
  calls: {
    Hold,
    findCharge,
    charge: where(http, 'post', (path) => path === '/charges'),
    refund: where(http, 'post', (path) => path === '/refunds'),
    ticket: where(notify, (who) => who === 'operator'),
  },
  steps: { 'Hold.run': null, charge: 'refund' },
  noEffect: ['findCharge'],
  handovers: ['ticket'],
  results: { charge: 'ch-1', findCharge: lookup('charge', { found: 'ch-1', missing: null }) },
  refusals: { charge: [Declined] },
  intended: { charge: ['remembers-refusal'], refund: ['other-amount', 'after-refusal'] },
  infallible: false,
  accepted: [{ kind: 'no-compensation', tasks: ['Hold.run'], reason: 'A reservation expires' }],
}).record();
