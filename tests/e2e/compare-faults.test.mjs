// Faults in the side-by-side view: the shared controls, the rows of each pane, and panes to which a fault does not apply.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { MOTION } from './harness/clock.mjs';
import { eventually } from './harness/patience.mjs';
import { button, card, choose, link, menu } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

/** @typedef {import('playwright-core').Page} Page */

const CALM = 'compare.html#/compare/2pc-commit,paxos-commit,saga-orchestrated';
const CRASH = 'compare.html#/compare/2pc-coordinator-crash,3pc,paxos-commit';
/** A choreography has no coordinator to crash. */
const UNEQUAL = '#/compare/2pc-coordinator-crash,saga-choreographed';
const CAVEAT = /Not the same test: \w/;
const LAPTOP = { viewport: { width: 1280, height: 720 }, reducedMotion: 'reduce' };
/** A window in which each message of two panes has a label of its own. */
const DESKTOP = { ...LAPTOP, viewport: { width: 1440, height: 900 } };

const pane = (/** @type {Page} */ page, /** @type {number} */ nth) => page.locator('.pane').nth(nth);
const tags = (/** @type {Page} */ page) => page.locator('.pane-outcome .tag');
const chips = (/** @type {Page} */ page) =>
  page.getByRole('list', { name: 'Faults in these runs' }).locator('li:not(.is-rule)');

/**
 * Waits until the texts of some elements, joined by `|`, match a pattern.
 * @param {import('playwright-core').Locator} elements
 * @param {RegExp} pattern
 */
const read = (elements, pattern) =>
  eventually(async () => assert.match((await elements.allTextContents()).join('|'), pattern));

/**
 * Chooses a kind of fault from *Break it*, and then an entry of its menu.
 * @param {Page} page
 * @param {string} kind
 * @param {string} entry
 */
async function breakIt(page, kind, entry) {
  await button(page, 'Break it').click();
  await choose(page, button(page, kind), entry);
}

suite('faults in the side-by-side view', (test) => {
  test(
    'a shared crash applies to every pane, and can be followed by a restart and removed',
    async ({ page, open }) => {
      await open(`${CALM}?at=999`);
      await breakIt(page, 'Crash a process', 'Crash Checkout');
      await read(tags(page), /^Blocked\|Committed\|Unfinished$/);

      await button(page.locator('.shared-faults'), 'Restart Checkout').click();
      await read(chips(page), /^Checkout crashes\|Checkout restarts$/);
      await read(tags(page), /^(Aborted|Committed)\|Committed\|Completed$/);

      await button(page, 'Remove “Checkout restarts”').click();
      await button(page, 'Remove “Checkout crashes”').click();
      await page.getByRole('heading', { name: 'A run without faults' }).waitFor();
      await button(page, 'Break it').and(page.locator(':focus')).waitFor();
    },
    LAPTOP,
  );

  test(
    'a NO vote applies to every pane, and is shown as a single removable chip',
    async ({ page, open }) => {
      await open(CALM);
      await breakIt(page, 'Vote NO', 'Payment votes NO');
      await read(chips(page), /^Payment votes NO$/);
      await read(tags(page), /^Aborted\|Aborted\|(Compensated|Rolled back)$/);
      await button(page, 'Remove “Payment votes NO”').click();
      await read(tags(page), /^Committed\|Committed\|Completed$/);
    },
    LAPTOP,
  );

  test(
    'the chip of a partition names both sides, also after a participant is added',
    async ({ page, open }) => {
      await open(`${CALM}?at=999`);
      await breakIt(page, 'Partition the network', 'Isolate Shipping');
      await read(chips(page), /^Shipping cut off from Checkout, Inventory and Payment$/);
      await button(page, 'Add a participant').click();
      await read(chips(page), /^Shipping cut off from Checkout and 3 others$/);
      await eventually(async () => assert.equal(await card(page, '[ps]4', '.*').count(), 3));
    },
    LAPTOP,
  );

  test(
    'the message to drop is chosen in the pane that was used last',
    async ({ page, open }) => {
      await open('compare.html#/compare/2pc-commit,3pc');
      await card(pane(page, 1), 'p1', '.*').click();
      await menu(page).press('Escape');
      await button(page, 'Break it').click();
      await assertAccessible(page);
      await button(page, 'Drop a message').click();
      await menu(pane(page, 1)).waitFor();
      await pane(page, 1).locator('.flight.is-flying').first().click();
      await read(chips(page), /^[^|]+ lost$/);
    },
    DESKTOP,
  );

  test(
    'playback pauses while the fault menu is open, and then resumes',
    async ({ page, open }) => {
      await open(CALM);
      await button(page, 'Break it').click();
      await button(page, 'Play').waitFor();
      await page.keyboard.press('Escape');
      await button(page, 'Pause').waitFor();
      await breakIt(page, 'Crash a process', 'Crash Payment');
      await read(chips(page), /^Payment crashes$/);
      await button(page, 'Pause').waitFor();
    },
    MOTION,
  );

  test(
    'the example "2PC or a saga?" shows the locks and visible partial state of both protocols in aligned rows',
    async ({ page, open }) => {
      await open(CRASH);
      await button(page, 'Examples').click();
      await link(page, '2PC or a saga?').click();
      await page.getByRole('heading', { name: '2PC or a saga?' }).waitFor();
      await page.keyboard.press('End');
      await read(pane(page, 0).locator('dd'), /^9 and 6 retries\|3\|Still locked\|Not visible$/);
      await read(pane(page, 1).locator('dd'), /\|Locked for \d+ ticks\|Still visible$/);
      assert.equal(await pane(page, 1).locator('dt > button').last().textContent(), 'Longest lock');

      const [left, right] = await page
        .locator('.pane-rows')
        .evaluateAll((all) => all.map((rows) => rows.getBoundingClientRect().y));
      assert.equal(left, right);
      assert.equal(
        await page.locator('.pane .now-words').filter({ visible: true }).count(),
        0,
        'no caption repeats the outcome',
      );
      assert.equal(await page.getByRole('table').count(), 0);

      await button(page, 'All measures').click();
      await page.getByRole('table').waitFor();
      assert.equal(await page.getByText(/the same outcome/).count(), 0);
    },
    LAPTOP,
  );

  test(
    'crashing an acceptor from its menu makes a pane without acceptors say that the test differs',
    async ({ page, open }) => {
      await open(`${CRASH}?at=999`);
      const acceptor = pane(page, 2).locator('.node.acceptor').nth(1);
      await acceptor.waitFor();
      assert.equal(await button(page, 'Crash Acceptor 2').count(), 1);
      await acceptor.click();
      await menu(page).getByRole('menuitem', { name: /crash/i }).first().click();

      await pane(page, 0).getByText('Not the same test: 2PC has no acceptors.').waitFor();
      await page.getByRole('heading', { name: /Acceptor 2 crashes/ }).waitFor();
      await button(page, 'Remove “Acceptor 2 crashes”').click();
      await read(tags(page), /^Blocked\|Aborted\|Committed$/);
    },
    LAPTOP,
  );

  test(
    'every view of a comparison warns if a fault does not apply to one of its runs',
    async ({ page, open }) => {
      await open(`compare.html${UNEQUAL}?at=999`);
      await pane(page, 1).getByText(CAVEAT).waitFor();
      await read(tags(page), /^Blocked$/);
      await read(page.getByRole('status'), CAVEAT);
      await read(page.locator('.front button'), /Blocked\|.*Not the same test$/);

      await button(page, 'All measures').click();
      await page.getByRole('columnheader', { name: CAVEAT }).waitFor();
      await button(page, 'Many runs').click();
      await page.getByLabel('Include this comparison’s faults').check();
      const counted = page.getByRole('region', { name: 'Many runs' }).locator('.fates').getByText(CAVEAT);
      await counted.waitFor();
      await button(page, 'Remove “Checkout crashes”').click();
      await read(tags(page), /^Committed\|Completed$/);
      assert.equal(await counted.count(), 1, 'old results keep their caveat');

      for (const url of [`embed.html${UNEQUAL}`, `compare.html${UNEQUAL}?screen=present`]) {
        await open(url);
        await page.locator('.shown-run').nth(1).getByText(CAVEAT).waitFor();
      }
    },
    LAPTOP,
  );
});
