// Play's first screen on a phone.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { DEVICES } from './harness/layout.mjs';
import { eventually, settled } from './harness/patience.mjs';
import {
  button, cardsShow, chooseFamily, endsAs, faultChips, firstRunPlayed, lastStep, outcome, seek, slider, step,
} from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const ENDING = ['.stage-slot', '.conclusion-outcome', '.conclusion .primary', '.play-button', '.message-count'];

async function boxOf(page, selector) {
  await settled(page);
  return page.locator(selector).boundingBox();
}

/** Asserts that the page has not scrolled, and that it shows each part in full. */
async function assertOnFirstScreen(page, selectors) {
  await settled(page);
  assert.equal(await page.getByRole('main').evaluate((main) => main.scrollTop), 0);

  for (const selector of selectors) {
    const { y, height } = await page.locator(selector).boundingBox();
    assert.ok(y + height <= page.viewportSize().height, `${selector} ends at ${y + height} px`);
  }
}

async function goToEnd(page) {
  await settled(page);
  await seek(page, await lastStep(page));
  await outcome(page).locator('.primary').waitFor();
}

suite('on a phone', (test) => {
  for (const [name, largest] of [['2PC', 32], ['3PC', 32], ['Paxos Commit', 32], ['Saga', 32], ['Isolation', 8]]) {
    test(`${name} ends with its picture, verdict, next action and message count on the first screen`, async ({ page, open }) => {
      await open('#/play/2pc-commit');
      await chooseFamily(page, name);
      await goToEnd(page);
      await assertOnFirstScreen(page, ENDING);

      await page.getByLabel('Participants', { exact: true }).fill(String(largest));
      await page.keyboard.press('Enter');
      await goToEnd(page);
      await assertOnFirstScreen(page, ENDING);
    }, DEVICES.phone);
  }

  test('the next actions move neither the picture nor the controls', async ({ page, open }) => {
    await firstRunPlayed(page, open);
    const places = async () => [await boxOf(page, '.stage-slot'), await boxOf(page, '.play-button')];
    const before = await places();

    for (const action of ['Now crash Checkout', 'Restart Checkout']) {
      await button(outcome(page), action).tap();
      await faultChips(page).first().waitFor();
      assert.deepEqual(await places(), before);

      await goToEnd(page);
      assert.deepEqual(await places(), before);
    }
    await cardsShow(page, 'Aborted');
  }, DEVICES.phone);

  test('a notice neither covers nor moves the picture', async ({ page, open }) => {
    await firstRunPlayed(page, open);
    const picture = await boxOf(page, '.stage-slot');

    await page.getByLabel('Participants', { exact: true }).fill('65');
    await page.keyboard.press('Enter');
    const notice = await boxOf(page, '.notice');
    assert.ok(notice.y >= 0 && notice.y + notice.height <= picture.y);
    assert.deepEqual(await boxOf(page, '.stage-slot'), picture);
  }, DEVICES.phone);

  test('the reasons unfold under the picture, and an action returns to the first screen', async ({ page, open }) => {
    await open('#/play/2pc-coordinator-crash@4294967295');
    await endsAs(page, 'Blocked');
    await button(page, 'Why?').tap();
    await assertAccessible(page);

    await outcome(page).getByRole('button', { name: /^Show step/ }).first().tap();
    await eventually(async () => assert.ok((await step(page)) < (await lastStep(page))));
    await slider(page).scrollIntoViewIfNeeded();
    await button(page, 'Same crash in Paxos Commit').tap();
    await outcome(page).waitFor({ state: 'detached' });
    await assertOnFirstScreen(page, ['.stage-slot', '.play-button']);
  }, DEVICES.phone);
});
