// This checkout can keep a customer's money
// for an order that it has cancelled. Fix it.
import { Saga } from './coordinator-saga.mjs';

async function checkout(order) {
  const undo = [];
  try {
    undo.push(release);
    await reserve(order);
    await charge(order);
    undo.push(refund);
    undo.push(recall);
    await ship(order);
  } catch {
    for (const compensate of undo.reverse()) {
      try {
        await compensate(order);
      } catch {
        await openTicket(order);
      }
    }
    return 'cancelled';
  }
  return 'confirmed';
}

// The check replaces these calls to the services.
async function reserve(order) {}
async function release(order) {}
async function charge(order) {}
async function refund(order) {}
async function ship(order) {}
async function recall(order) {}
async function openTicket(order) {}

const saga = new Saga(checkout, {
  args: ['order-42'],
  calls: {
    reserve,
    release,
    charge,
    refund,
    ship,
    recall,
    openTicket,
  },
  steps: {
    reserve: 'release',
    charge: 'refund',
    ship: 'recall',
  },
  handovers: ['openTicket'],
  results: {
    reserve: undefined,
    release: undefined,
    charge: undefined,
    refund: undefined,
    ship: undefined,
    recall: undefined,
    openTicket: undefined,
  },
  succeeded: (status) => status === 'confirmed',
});

await saga.record();
