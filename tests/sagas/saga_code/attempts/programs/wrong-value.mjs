// It reserves in the northern warehouse, and releases in the southern one.
import { Saga } from './coordinator-saga.mjs';

async function reserve() {}
async function release() {}
async function alert() {}

async function checkout(orderId) {
  try {
    await reserve(orderId, 'north');
  } catch (error) {
    await release(orderId, 'south').catch(() => alert(orderId));
    throw error;
  }
}

await new Saga(checkout, {
  args: ['order-1'],
  calls: { reserve, release, alert },
  steps: { reserve: 'release' },
  handovers: ['alert'],
  results: { reserve: undefined, release: undefined, alert: undefined },
}).record();
