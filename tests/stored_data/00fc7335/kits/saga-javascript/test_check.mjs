// Calls `check()` with every argument. Frozen: do not edit.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Saga } from './coordinator-saga.mjs';

const shop = { async charge() { throw new Error('a declared call ran'); } };
const checkout = async (order) => { await shop.charge(order); };
const options = { args: ['order-1'], calls: { shop }, steps: { 'shop.charge': null } };

const broken = new Saga(checkout, options);
const accepted = new Saga(checkout, { ...options, accepted: [{ kind: 'no-compensation', tasks: ['shop.charge'], reason: 'Finance reconciles it' }] });

test('an accepted defect passes', () => accepted.check({ stepFailures: 1, compensationFailures: 0, outage: false, strict: true, execTimeout: 600 }));

// Corrected result: 0.1.5 rejected this call, but a lost reply whose error reaches the caller is a caution and not a defect.
test('a lost reply passes', () => assert.doesNotReject(broken.check({ baseUrl: 'http://127.0.0.1:8080/' })));
