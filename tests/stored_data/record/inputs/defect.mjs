// A saga that leaves a parallel step applied when its time is up.
import { Saga } from './coordinator-saga.mjs';

const real = () => {
  throw new Error('a declared call ran');
};
const shop = {
  async reserve() {
    real();
  },
  async release() {
    real();
  },
  async charge() {
    real();
  },
};

async function checkout(order) {
  const deadline = new Promise((_, reject) => setTimeout(() => reject(new Error('late')), 1000));
  try {
    await Promise.race([Promise.all([shop.reserve(order), shop.charge(order)]), deadline]);
  } catch (error) {
    await shop.release(order);
    throw error;
  }
}

await new Saga(checkout, {
  args: ['order-1'],
  calls: { shop },
  steps: { 'shop.reserve': 'shop.release', 'shop.charge': null },
  results: { 'shop.reserve': undefined, 'shop.release': undefined, 'shop.charge': undefined },
}).record();
