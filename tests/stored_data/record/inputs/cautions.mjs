// A saga with two kinds of caution.
import { Saga } from './coordinator-saga.mjs';

const real = () => {
  throw new Error('a declared call ran');
};
const shop = {
  async charge() {
    real();
  },
  async refund() {
    real();
  },
  async confirm() {
    real();
  },
  async ticket() {
    real();
  },
};

async function checkout(order) {
  try {
    await shop.charge(order);
    await shop.confirm(order);
  } catch (error) {
    try {
      await shop.refund(order, { reason: null });
    } catch {
      await shop.ticket(order);
      return 'pending review';
    }
    throw error;
  }
  return 'paid';
}

await new Saga(checkout, {
  args: ['order-1'],
  calls: { shop },
  steps: { 'shop.charge': 'shop.refund' },
  noEffect: ['shop.confirm'],
  handovers: ['shop.ticket'],
  results: { 'shop.charge': undefined, 'shop.refund': undefined, 'shop.confirm': undefined, 'shop.ticket': undefined },
}).record();
