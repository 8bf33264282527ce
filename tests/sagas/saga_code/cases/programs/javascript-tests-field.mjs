// The result of `screen` is not declared, and one `verdict` keeps the stock.
import { Saga } from './coordinator-saga.mjs';

const shop = { async hold() {}, async free() {}, async screen() {} };
async function order(id) {
  try {
    await shop.hold(id);
    return (await shop.screen(id)).verdict !== 'block';
  } catch (error) {
    await shop.free(id);
    throw error;
  }
}
await new Saga(order, {
  args: ['o-1'],
  calls: { shop },
  steps: { 'shop.hold': 'shop.free' },
  noEffect: ['shop.screen'],
  results: { 'shop.hold': undefined, 'shop.free': undefined },
  errors: { 'shop.free': [] },
  succeeded: (placed) => placed,
}).record();
