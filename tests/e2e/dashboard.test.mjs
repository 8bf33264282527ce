// Play's counters, fault buttons and tabs, and navigation between Play and the other pages.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { MOTION } from './harness/clock.mjs';
import { PHONE } from './harness/layout.mjs';
import { eventually, settled } from './harness/patience.mjs';
import {
  button,
  card,
  cardsShow,
  choose,
  counters,
  faultChips,
  lastStep,
  library,
  link,
  menu,
  menuTakesKeys,
  message,
  revealFault,
  seek,
  showPanel,
  step,
  told,
} from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const STILL = { reducedMotion: 'reduce' };
const numbers = (page) => counters(page).locator('> li > b').allTextContents();
const becomes = (actual, expected) => eventually(async () => assert.deepEqual(await actual(), expected));

suite('the Play screen', (test) => {
  test(
    'the counters show the costs of a run, and count retries separately',
    async ({ page, open }) => {
      await open('#/play/2pc-commit');
      assert.deepEqual(await numbers(page), ['0', '0', '0']);
      await seek(page, await lastStep(page));
      assert.deepEqual(await numbers(page), ['12', '4', '7']);
      await button(page, 'About costs').click();
      await page.getByText('Messages so far: 9 + 3 ACKs = 12').waitFor();
      await page.getByText('Forced writes so far: 4 + 3 afterwards = 7').waitFor();
      await page.keyboard.press('Escape');

      await choose(page, button(page, 'Crash'), 'Crash Checkout');
      await faultChips(page).waitFor();
      await seek(page, await lastStep(page));
      await cardsShow(page, 'Blocked');
      assert.deepEqual(await numbers(page), ['9', '2', '3']);
      await counters(page).getByText('6 retries').waitFor();
    },
    STILL,
  );

  test(
    'the timeline draws a dot for each sent message, or numbers if a beat is too narrow for dots',
    async ({ page, open }) => {
      const beats = page.locator('.beat-messages');
      const dots = () => beats.locator('i').evaluateAll((all) => all.map((row) => row.offsetWidth / row.offsetHeight));
      await open('#/play/2pc-commit');
      for (const [cursor, expected] of [
        [0, []],
        [3, [2]],
        [19, [3, 3]],
        [39, [3, 3, 3, 3]],
      ]) {
        await seek(page, cursor);
        await becomes(dots, expected);
      }

      for (let size = 3; size < 6; size += 1) await button(page, 'Add a database').click();
      await page.keyboard.press('End');
      await becomes(dots, [6, 6, 6, 6]);
      await page.setViewportSize(PHONE.viewport);
      await becomes(() => beats.allTextContents(), ['6', '6', '6', '6']);

      // Only some beats of this run have room for their dots.
      await open('#/play/2pc-lost-vote@999');
      await eventually(async () => assert.match((await beats.allTextContents()).join(), /^(\d+,)+\d+$/));
    },
    STILL,
  );

  test(
    'injecting a fault by keyboard resumes playback and returns the focus to the fault button',
    async ({ page, open }) => {
      await open('#/play/2pc-commit@0');
      await button(page, 'Play').click();
      await button(page, 'Pause').waitFor();
      await button(page, 'Drop').press('Enter');
      await menuTakesKeys(page);
      await button(page, 'Play').waitFor();
      await assertAccessible(page);
      await page.keyboard.press('Enter');
      await button(page, 'Pause').waitFor();
      await button(page, 'Drop').and(page.locator(':focus')).waitFor();
    },
    MOTION,
  );

  for (const [device, options] of Object.entries({ laptop: STILL, phone: PHONE })) {
    test(
      `on a ${device}, a fault button applies to the message that is chosen in the picture`,
      async ({ page, open }) => {
        for (const [name, fate] of [
          ['Drop', 'lost'],
          ['Duplicate', 'duplicated'],
          ['Delay', 'delayed'],
        ]) {
          await page.goto('about:blank');
          await open('#/play/2pc-commit@22');
          await (await revealFault(page, name)).click();
          await menuTakesKeys(page);
          // A click that misses leaves the menu open. Playwright would refuse to click a message that the menu covers.
          await card(page, 'p1', 'in doubt').click();
          await message(page, 'YES', 'p2', 'C')[options.hasTouch ? 'tap' : 'click']();
          await menu(page).waitFor({ state: 'detached' });
          await page.getByRole('heading', { name: `YES from Payment to Checkout is ${fate}` }).waitFor();
        }
      },
      options,
    );
  }

  test(
    'the Drop menu seeks to the nearest messages if none is in flight, and Escape returns to the earlier step',
    async ({ page, open }) => {
      for (const [cursor, name, from, to] of [
        [0, 'VOTE-REQ', 'C', 'p1'],
        [39, 'ACK', 'p1', 'C'],
      ]) {
        await open(`#/play/2pc-commit@${cursor}`);
        await eventually(async () => assert.equal(await step(page), cursor));
        await button(page, 'Drop').click();
        await message(page, name, from, to).waitFor();
        await button(page, cursor ? 'Show earlier messages' : 'Show later messages').click();
        await menu(page)
          .getByRole('group', { name: 'In the picture' })
          .getByText(cursor ? /^COMMIT/ : /^YES/)
          .first()
          .waitFor();
        await page.keyboard.press('Escape');
        await menu(page).waitFor({ state: 'detached' });
        await eventually(async () => assert.equal(await step(page), cursor));
      }
    },
    STILL,
  );

  test(
    'the card of a process changes its state only after the message animation has arrived',
    async ({ page, open }) => {
      await open('#/play/2pc-commit@4');
      await button(page, 'Next beat').click();
      await eventually(async () => {
        await page.clock.runFor(1);
        assert.ok(await page.locator('.stage-landing').count());
      });
      await message(page, 'VOTE-REQ', 'C', 'p1').waitFor();
      assert.equal(await card(page, 'p1', 'in doubt').count(), 0);
      await settled(page);
      await page.clock.runFor(1_000);
      await cardsShow(page, 'in doubt');
    },
    MOTION,
  );

  test(
    'the counters name the database that starts the commit in Paxos Commit',
    async ({ page, open }) => {
      await open('#/play/paxos-commit-happy');
      await counters(page).getByText('Normally 5 (Inventory starts)').waitFor();
    },
    STILL,
  );

  test(
    'the counters say when their fault-free values include a NO vote or a refusal',
    async ({ page, open }) => {
      for (const [id, label] of [
        ['2pc-abort', /^Normally 10 with a NO, including 2 ACKs$/],
        ['saga-refused', /^Normally 6 with a refusal$/],
      ]) {
        await open(`#/play/${id}`);
        await counters(page).getByText(label).first().waitFor();
      }
    },
    STILL,
  );

  test(
    'the explanation of the costs says that the receipts of a choreographed saga are not counted',
    async ({ page, open }) => {
      await open('#/play/saga-events-completed@11');
      await button(page, 'About costs').click();
      await page.getByText('Receipts are drawn but not counted').waitFor();
    },
    STILL,
  );

  test(
    'the timeout scales with the latency unless the user has edited the timeout',
    async ({ page, open }) => {
      await open('#/play/2pc-commit@0');
      await showPanel(page, 'Setup');
      await page.locator('#latency-ticks').fill('30');
      await page.keyboard.press('Enter');
      await becomes(() => page.locator('#timeout-ticks').inputValue(), '180');
      await counters(page).getByText('Normally 12 (4N)').waitFor();

      await page.locator('#timeout-ticks').fill('60');
      await page.keyboard.press('Enter');
      await counters(page).getByText('Normally').first().waitFor({ state: 'detached' });
    },
    STILL,
  );

  test(
    'the library lists featured runs and three recent runs, and shows older runs on request',
    async ({ page, open }) => {
      await open('#/play/2pc-commit');
      const stored = ['3pc-commit', '2pc-abort', 'x1', 'x5'].map((id) => `${id} Saved ${id}\n`).join('');
      await page.evaluate((text) => localStorage.setItem('coordinator-runs', text), stored);
      await library(page).click();
      await button(page, 'Saved x1').waitFor();
      assert.equal(await page.locator('.library li').count(), 8 + 3);
      await button(page, 'Show older runs').click();
      await button(page, 'Saved x5').waitFor();
      await page.getByRole('button', { name: /^All \d+ runs$/ }).click();
      await button(page, 'Key-value store').waitFor();
      await page.getByRole('searchbox').fill('dual write');
      await page.locator('.library-texts').waitFor();
      await page.locator('.library li [title=m21-no-outbox]').waitFor();
    },
    STILL,
  );

  test(
    'the site name, purpose, message count and fault buttons fit the first screen of a phone',
    async ({ page, open }) => {
      await open();
      const purpose = page.getByRole('heading', { name: /^One order, three databases/ });
      for (const part of [
        page.getByRole('heading', { name: 'Coordinator' }),
        purpose,
        page.locator('.message-count'),
        page.locator('.dashboard'),
      ]) {
        const box = await part.boundingBox();
        assert.ok(box.width > 50 && box.y + box.height <= PHONE.viewport.height, `${part} is in view`);
      }
      await (await revealFault(page, 'Partition')).tap();
      await page.getByRole('menuitem', { name: 'Choose the two sides' }).tap();
      await page.getByRole('menuitem', { name: 'Create the partition' }).tap();
      await choose(page, await revealFault(page, 'Partition'), 'Heal the network');
    },
    PHONE,
  );

  test('the settings show the values of saga options in words', async ({ page, open }) => {
    await open('#/play/checkout-last-item');
    await showPanel(page, 'Setup');
    assert.equal(await page.locator('#pivot :checked').textContent(), 'none');
    assert.equal(await page.locator('#declined :checked').textContent(), 'customer 1');
  });

  test(
    'Play restores an edited run after a visit to Learn or the Lab',
    async ({ page, open }) => {
      await open('#/play/2pc-commit@6');
      await choose(page, button(page, 'Crash'), 'Crash Payment');
      const before = await told(page);
      const screens = page.getByRole('navigation', { name: 'Screens' });
      for (const other of ['Learn', 'Lab']) {
        await link(screens, other).click();
        await page.waitForURL(new RegExp(`/${other}`, 'i'));
        await link(screens, 'Play').click();
        await page.waitForURL(/#\/play\//);
        assert.deepEqual(await told(page), before);
      }
    },
    STILL,
  );

  test('a Lab link that is pasted or entered in Play opens in the Lab', async ({ page, open, url }) => {
    await open('#/resume');
    await page.waitForURL(/#\/play\/2pc-commit/);
    await page.evaluate((text) => {
      const clipboardData = new DataTransfer();
      clipboardData.setData('text/plain', text);
      document.body.dispatchEvent(new ClipboardEvent('paste', { clipboardData, bubbles: true }));
    }, `${url}lab.html#/lab/3pc`);
    await page.waitForURL(/lab\.html/);
    await page.getByRole('textbox', { name: 'Protocol' }).waitFor();
    await open('#/play/2pc-commit');
    await page.evaluate(() => {
      location.hash = '#/stage/collect-votes';
    });
    await page.waitForURL(/lab\.html#\/stage\/collect-votes/);
    await page.getByRole('heading', { name: /^Task 1: / }).waitFor();
  });
});
