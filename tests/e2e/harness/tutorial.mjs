// The steps of `docs/tutorial-break-a-protocol.md`, for its test and its pictures.
import { button, chooseFamily, endsAs, faultChips, family, message, showPanel, stage } from './play.mjs';

/** @typedef {import('playwright-core').Page} Page */

/**
 * Steps `#/play/2pc-commit` forward until the votes are in flight.
 * @param {Page} page
 */
export async function showVotes(page) {
  await button(stage(page), 'Crash Checkout').waitFor();
  await page.keyboard.press('ArrowRight');
  await message(page, 'VOTE-REQ', 'C', 'p1').waitFor();
  await page.keyboard.press('ArrowRight');
  await message(page, 'YES', 'p3', 'C').waitFor();
}

/** @param {Page} page */
export async function crashCheckout(page) {
  await button(stage(page), 'Crash Checkout').click();
  await faultChips(page).waitFor();
  await skipToOutcome(page, 'Blocked');
}

/** @param {Page} page */
export async function askWhy(page) {
  await button(page, "Why can't they just decide?").click();
}

/** @param {Page} page */
export async function tryAbortAndReturn(page) {
  await page.getByText('Abort anyway?').click();
  await stage(page).getByText('the order is already committed').waitFor();
  await button(page, 'Back to your run').click();
  await endsAs(page, 'Blocked');
}

/** @param {Page} page */
export async function abortAlone(page) {
  const when = 'The decision is overdue';
  await showPanel(page, 'Rules');
  const line = ruleSheet(page).locator('.rule').filter({ hasText: when });
  await line.getByText('All three databases wait here').waitFor();
  await line.getByRole('button').first().click();
  await page
    .getByRole('list', { name: when })
    .getByRole('button', { name: /^Abort alone/ })
    .click();
}

/** @param {Page} page */
export async function watchMistakeAndUndo(page) {
  await button(page, 'Watch it break').click();
  await ruleSheet(page).getByText('This run breaks a guarantee').waitFor();
  await button(page, 'Back to your run').click();
  await button(ruleSheet(page), 'Undo').click();
  await showPanel(page, 'Story');
  await endsAs(page, 'Blocked');
}

/** @param {Page} page */
export async function tryPaxosCommit(page) {
  await page.getByText('Same crash in Paxos Commit').click();
  await familyIs(page, 'Paxos Commit');
  await skipToOutcome(page, 'Committed');
}

/** @param {Page} page */
export async function trySaga(page) {
  await chooseFamily(page, 'Saga');
  await familyIs(page, 'Saga');
  await skipToOutcome(page, 'Unfinished');
}

/** @param {Page} page */
export async function restartCheckout(page) {
  await button(page.getByRole('tabpanel'), 'Restart Checkout').click();
  await faultChips(page).nth(1).waitFor();
  await skipToOutcome(page, 'Completed');
}

/** @param {Page} page */
function ruleSheet(page) {
  return page.getByRole('region', { name: 'Rule sheet' });
}

/**
 * @param {Page} page
 * @param {string} name
 */
function familyIs(page, name) {
  return family(page, name)
    .and(page.getByRole('button', { pressed: true }))
    .waitFor();
}

/**
 * @param {Page} page
 * @param {string} tag The outcome to wait for, such as `Blocked`.
 */
async function skipToOutcome(page, tag) {
  await page.keyboard.press('End');
  await endsAs(page, tag);
}
