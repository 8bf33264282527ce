// Ten sequential steps as a JavaScript function, for `cargo xtask bench sagas`.
import { Saga } from './coordinator-saga.mjs';

const numbers = Array.from({ length: 10 }, (_, index) => index + 1);
const steps = Object.fromEntries(numbers.map((number) => [`shop.step${number}`, `shop.undo${number}`]));
const shop = { async openTicket() {} };
for (const number of numbers) {
  shop[`step${number}`] = async () => {};
  shop[`undo${number}`] = async () => {};
}

/** @param {string} order */
async function checkout(order) {
  const started = [];
  try {
    for (const number of numbers) {
      started.unshift(number);
      await shop[`step${number}`](order);
    }
  } catch (error) {
    for (const number of started) {
      await shop[`undo${number}`](order).catch(() => shop.openTicket(order));
    }
    throw error;
  }
}

const results = Object.fromEntries(Object.keys(shop).map((name) => [`shop.${name}`, undefined]));
await new Saga(checkout, {
  args: ['order-1'],
  calls: { shop },
  steps,
  results,
  handovers: ['shop.openTicket'],
}).record();
