// If the payment fails, the function cancels the flight, although it may have booked a train or a bus instead.
import { Saga } from './coordinator-saga.mjs';

class Refused extends Error {}

async function bookAir() {}
async function cancelAir() {}
async function bookRail() {}
async function cancelRail() {}
async function bookBus() {}
async function cancelBus() {}
async function charge() {}
async function refund() {}
async function alert() {}

async function cancel(orderId, ...compensations) {
  for (const compensate of compensations) await compensate(orderId).catch(() => alert(orderId));
}

async function first(orderId, step, ...others) {
  try {
    await step(orderId);
  } catch (error) {
    if (!(error instanceof Refused)) throw error;
    await first(orderId, ...others);
  }
}

async function travel(orderId) {
  try {
    await first(orderId, bookAir, bookRail, bookBus);
  } catch (error) {
    await cancel(orderId, cancelBus, cancelRail, cancelAir);
    throw error;
  }
  try {
    await charge(orderId);
  } catch (error) {
    await cancel(orderId, refund, cancelAir);
    throw error;
  }
}

const calls = { bookAir, cancelAir, bookRail, cancelRail, bookBus, cancelBus, charge, refund, alert };
await new Saga(travel, {
  args: ['order-1'],
  calls,
  steps: { bookAir: 'cancelAir', bookRail: 'cancelRail', bookBus: 'cancelBus', charge: 'refund' },
  fallbacks: { bookAir: 'bookRail', bookRail: 'bookBus' },
  refusals: { bookAir: [new Refused()], bookRail: [new Refused()] },
  handovers: ['alert'],
  results: Object.fromEntries(Object.keys(calls).map((name) => [name, undefined])),
}).record();
