// Check my saga: accepted defects and caveats, and warnings about saved assumptions.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { assertAccessible } from './harness/axe.mjs';
import { setSource, source } from './harness/editor.mjs';
import { sharedLink } from './harness/header.mjs';
import { SIZES, clipped } from './harness/layout.mjs';
import { tabTo } from './harness/learn.mjs';
import { button, stage } from './harness/play.mjs';
import { STILL, download, file } from './harness/programs.mjs';
import { DEFECTS, SAGA, pick, template, verdict } from './harness/saga.mjs';
import { suite } from './harness/suite.mjs';

/** @typedef {import('playwright-core').Page} Page */

const MISSPELT = readFileSync(new URL('../../saga/tests/samples/reads/misspelt-input.json', import.meta.url), 'utf8');
const REASON = 'Holds <b>expire</b>: "nightly" #1';
/** @param {Page} page */
const accepted = (page) => page.getByRole('list', { name: 'Accepted defects' });
/** @param {Page} page */
const warnings = (page) => page.getByRole('group', { name: 'Warnings' });
/** @param {Page} page */
const field = (page) => page.getByLabel('Why is this risk acceptable?');
/**
 * Answers the question about an alarm, which the template gets once its defect is accepted.
 * @param {Page} page
 */
const confirmAlarm = (page) => button(page.getByRole('group', { name: 'Question' }), 'Yes').click();

/**
 * Accepts the selected defect.
 * @param {Page} page
 * @param {string} reason
 */
async function accept(page, reason) {
  await button(page, 'Accept this risk…').click();
  await field(page).fill(reason);
  await button(page, 'Accept').click();
  await accepted(page).getByText(reason).waitFor();
}

suite('accepted defects', (test) => {
  test(
    'a defect can be accepted by keyboard, the acceptance needs a reason, and it survives a reload',
    async ({ page, open }) => {
      await open(`${SAGA}/step-functions`);
      await button(page, 'Apply fix').waitFor();
      await tabTo(page, button(page, 'Accept this risk…'));
      for (const key of ['Enter', 'Escape', 'Enter', 'Space', 'Enter']) await page.keyboard.press(key);
      assert.equal(await field(page).inputValue(), ' ');
      await assertAccessible(page);
      await page.keyboard.type(`${REASON}\n`);
      await confirmAlarm(page);
      await verdict(page, /accepted/);
      await page.reload();
      await accepted(page).getByText(REASON).waitFor();
      assert.doesNotMatch(await page.locator('main').innerText(), /no defect/i);
      await assertAccessible(page);
      await button(page, 'What was checked').click();
      assert.match((await download(page, button(page, 'Save the assumptions'))).text, /accepted:.*nightly/s);
    },
    STILL,
  );

  test(
    'a typed reason survives another panel and a reload, until it is cancelled',
    async ({ page, open }) => {
      await open(`${SAGA}/step-functions`);
      await button(page, 'Apply fix').waitFor();
      await button(page, 'Accept this risk…').click();
      await field(page).fill(REASON);
      await button(page, 'What was checked').click();
      await page.reload();
      await button(page, 'Apply fix').waitFor();
      assert.equal(await field(page).inputValue(), REASON);

      await button(page, 'Cancel').click();
      await button(page, 'Accept this risk…').click();
      assert.equal(await field(page).inputValue(), '');
    },
    STILL,
  );

  test(
    'a shared link includes the acceptance of a defect, but not its reason',
    async ({ page, open }) => {
      const links = [];
      await open(`${SAGA}/step-functions`);
      for (const reason of [REASON, 'Another reason']) {
        // The arrival of the fix moves the buttons.
        await button(page, 'Apply fix').waitFor();
        await accept(page, reason);
        if (reason === REASON) await confirmAlarm(page);
        await verdict(page, /accepted/);
        links.push(await sharedLink(page));
        await button(page, 'Withdraw').click();
        await verdict(page, DEFECTS);
      }
      assert.equal(links[0], links[1]);
      await page.goto(links[0]);
      await verdict(page, /accepted/);
      assert.doesNotMatch(await accepted(page).innerText(), /Reason|Withdraw/);
    },
    STILL,
  );

  test(
    'an acceptance that no longer matches a defect gets a warning, and can be withdrawn',
    async ({ page, open }) => {
      await open(SAGA);
      await pick(page, file('trip.json', template('step-functions.asl.json')));
      await accept(page, REASON);
      await setSource(page, (await source(page)).replaceAll('Hotel', 'Room'));
      await verdict(page, DEFECTS);
      await warnings(page)
        .getByText(/BookHotel/)
        .waitFor();
      await button(warnings(page), /^Withdraw/).click();
      await warnings(page).waitFor({ state: 'detached' });
    },
    STILL,
  );

  test(
    'a caveat about a data field can be accepted, and a shared link keeps the caveat without the name of the field',
    async ({ page, open }) => {
      const caveats = page.getByRole('list', { name: 'Caveats' });
      await open(SAGA);
      // A note is not also compared with the arguments of the step.
      const payload = '"ticketId.$": "$.ticketId", "note.$": "$.ticketID"';
      const source = MISSPELT.replace('"ticketId.$": "$.ticketID"', payload);
      await pick(page, file('seat.json', source));
      await verdict(page, /^The verdict depends on /);
      await caveats.getByText('$.ticketID').waitFor();
      await page.getByText('These fields are assumed to exist').waitFor();
      await assertAccessible(page);
      const link = await sharedLink(page);

      await button(caveats, 'Accept this risk…').click();
      await field(page).fill(REASON);
      await button(caveats, 'Accept').click();
      await caveats.getByText(REASON).waitFor();
      await verdict(page, /^No run within/);
      await button(caveats, 'Withdraw').click();
      await verdict(page, /^The verdict depends on /);

      await page.goto(link);
      await caveats.getByText('Only the rollback reads a field').waitFor();
      await verdict(page, /^The verdict depends on /);
      assert.doesNotMatch(await caveats.innerText(), /ticketID|Accept/);
    },
    STILL,
  );

  test(
    'on a phone, a defect can be accepted and its run can be played',
    async ({ page, open }) => {
      await open(`${SAGA}/step-functions`);
      await button(page, 'Accept this risk…').tap();
      await field(page).fill('x'.repeat(200));
      await button(page, 'Accept').tap();
      await accepted(page).waitFor();
      assert.deepEqual(await clipped(page.locator('main, .saga-card')), []);
      await button(page, 'Watch the accepted run').tap();
      await stage(page).waitFor();
    },
    { ...STILL, ...SIZES.phone },
  );
});
