// Check my saga with a declaration that lacks results, and with branches that no run takes.
import assert from 'node:assert/strict';
import { BOUNDS, SAGA as CONSTRUCTS, UNTRIED } from '../sagas/saga_code/counters/constructs.mjs';
import { assertAccessibleInBothThemes } from './harness/axe.mjs';
import { setSource } from './harness/editor.mjs';
import { DEVICES, clipped } from './harness/layout.mjs';
import { button } from './harness/play.mjs';
import { STILL } from './harness/programs.mjs';
import { SAGA, paste, sidesInPage, verdict } from './harness/saga.mjs';
import { suite } from './harness/suite.mjs';

/** Returns a sound saga in TypeScript, with further options. */
const checkout = (options) => `import { Saga } from './coordinator-saga.mjs';

async function checkout(order: { id: string; coupon?: string }) {
  try {
    await charge(order.id);
    if (order.coupon as string) console.info('The order has a coupon', order.coupon, 'which is never checked');
  } catch (error) {
    await refund(order.id).catch(() => alert(order.id));
    throw error;
  }
}
async function charge(id: string) {}
async function refund(id: string) {}
async function alert(id: string) {}

await new Saga(checkout, {
  args: [{ id: 'order-1' }],
  calls: { charge, refund, alert },
  steps: { charge: 'refund' },
  handovers: ['alert'],
${options}
}).record();
`;

const snippet = (page, hasText) => page.getByRole('group', { name: 'To add to the declaration' }).filter({ hasText });

/** Copies the snippet that has a text. */
async function copy(page, text) {
  await button(snippet(page, text), 'Copy').click();
  await page.waitForFunction(async (part) => (await navigator.clipboard.readText()).includes(part), text);
  return page.evaluate(() => navigator.clipboard.readText());
}

async function openCheckout(page, open, options) {
  await open(SAGA);
  await page.getByLabel(/^Paste a Step Functions/).waitFor();
  await paste(page, checkout(options));
}

suite('results and branches of a saga in code', (test) => {
  test(
    'a saga passes once the two offered blocks are filled in',
    async ({ page, open }) => {
      await openCheckout(page, open, '');
      const results = (await copy(page, 'RESULT')).replaceAll('RESULT', 'undefined');
      await assertAccessibleInBothThemes(page);

      await setSource(page, checkout(results));
      const accepted = await copy(page, 'untried-branch');
      assert.match(accepted, /if \(order\.coupon as string\).*never true/);

      await setSource(page, checkout(`${results}\n${accepted.replace('""', '"It only logs"')}`));
      await verdict(page, /^No .*(crash|half done)/);
      assert.equal(await snippet(page, '').count(), 0);
    },
    STILL,
  );

  test(
    'on a phone, a long branch is not clipped',
    async ({ page, open }) => {
      await openCheckout(page, open, 'results: { charge: undefined, refund: undefined, alert: undefined },');
      await snippet(page, 'untried-branch').waitFor();
      assert.deepEqual(await clipped(page.locator('main, .saga-code')), []);
    },
    { ...STILL, ...DEVICES.phone },
  );

  test('the page finds the same untried sides as Node.js', async ({ page, open }) => {
    await open(SAGA);
    assert.deepEqual(await page.evaluate(sidesInPage, { source: CONSTRUCTS, request: BOUNDS }), UNTRIED);
  });
});
