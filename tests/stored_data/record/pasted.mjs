// Pastes a function into Check my saga, and makes each kind of choice that the page saves.
import { button } from '../../e2e/harness/play.mjs';
import { calls, failures, paste, verdict } from '../../e2e/harness/saga.mjs';

/** @typedef {import('playwright-core').Page} Page */

/** A file of two functions, whose `checkout` has a row for each role. */
export const PASTED = `async function cancel(order) {
  await stock.free(order.id);
}

async function checkout(order) {
  const total = pricing.total(order);
  await stock.hold(order.id);
  try {
    const receipt = await payments.charge(order.id, total);
    if (receipt.declined) {
      return false;
    }
  } catch (error) {
    await payments.refund(order.id).catch(() => operators.alert(order.id));
    throw error;
  }
  await loyalty.reward(order.id).catch(() => {});
  await mail.send(order.id).catch(() => {});
  return true;
}
`;

/** The roles that the user chooses. Confirming saves the proposals for the other rows too. */
const ROLES = {
  'loyalty.reward': 'Has an optional effect',
  'pricing.total': 'Cannot fail, has no effect',
  'payments.refund': 'May have another amount',
};

/**
 * Accepts the selected defect or caveat, which must be the only one.
 * @param {Page} page
 * @param {string} reason
 * @param {string} headline The verdict that follows.
 */
export async function accept(page, reason, headline = 'This saga has 1 accepted defect') {
  await button(page, 'Accept this risk…').click();
  await page.getByLabel('Why is this risk acceptable?').fill(reason);
  await button(page, 'Accept').click();
  await verdict(page, headline);
}

/**
 * Pastes a file, chooses its function `checkout`, confirms the roles and accepts the defect that remains.
 * @param {Page} page
 * @param {string} text
 */
export async function declare(page, text) {
  await paste(page, text);
  await page.getByRole('button', { name: /^checkout, line/ }).click();
  await failures(page).waitFor();

  await button(page, 'Review the roles').click();
  for (const [call, label] of Object.entries(ROLES)) {
    // A compensation has a second row, for its intentions.
    const row = calls(page).and(page.locator(':not([inert])')).getByLabel(call).last();
    await row.selectOption({ label }, { force: true });
  }
  await button(page, 'These are right').click();
  await page.getByText('This result rests on proposed roles.').waitFor({ state: 'detached' });
  await page.locator('.is-stale').first().waitFor({ state: 'detached' });

  await accept(page, 'A hold expires');
}
