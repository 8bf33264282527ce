// Only the path tells the step from its compensation.
import { Saga, where } from './coordinator-saga.mjs';

const http = { async post() {} };
async function pay(id) {
  try {
    await http.post('/charges', { id });
  } catch (error) {
    await http.post('/refunds', { id });
    throw error;
  }
}
const charge = where(http, 'post', (path) => path === '/charges');
const refund = where(http, 'post', (path) => path === '/refunds');
await new Saga(pay, {
  args: ['o-1'],
  calls: { charge, refund },
  steps: { charge: 'refund' },
  results: { charge: undefined, refund: undefined },
  errors: { refund: [] },
}).record();
