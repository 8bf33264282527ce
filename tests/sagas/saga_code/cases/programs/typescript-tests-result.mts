// The branch in which the amounts are equal is never tried, and it keeps the stock.
import { Saga } from './coordinator-saga.mjs';

const shop = { async hold() {}, async free() {}, async owed() {} };
async function order(id: string, limit: number): Promise<boolean> {
  try {
    await shop.hold(id);
    const debt: number = await shop.owed(id);
    if (debt === limit) return false;
    return true;
  } catch (error) {
    await shop.free(id);
    throw error;
  }
}
await new Saga(order, {
  args: ['o-1', 250],
  calls: { shop },
  steps: { 'shop.hold': 'shop.free' },
  noEffect: ['shop.owed'],
  results: { 'shop.hold': undefined, 'shop.free': undefined, 'shop.owed': 0 },
  errors: { 'shop.free': [] },
  succeeded: (placed: boolean) => placed,
}).record();
