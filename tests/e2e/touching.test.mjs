// The controls in the picture. `web/src/run/store/tests/free_play.rs` tests their faults in every family.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { MOTION } from './harness/clock.mjs';
import { PHONE } from './harness/layout.mjs';
import { block } from './harness/learn.mjs';
import { eventually, settled } from './harness/patience.mjs';
import {
  button,
  cardsShow,
  choose,
  endsAs,
  faultButton,
  faultChips,
  menu,
  message,
  process,
  stage,
  step,
} from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

/** Longer than the arrivals of a frame take. */
const LANDED_MS = 1_000;

const becomes = (actual, expected) => eventually(async () => assert.deepEqual(await actual(), expected));
const chipsAre = (page, labels) => becomes(() => faultChips(page).allTextContents(), labels);
const entries = (page) => menu(page).getByRole('menuitem').allTextContents();

/** Returns a point on the wire between Checkout and Payment, just above Payment. */
async function onWire(page) {
  await settled(page);
  const { x, y, width } = await process(page, 'p2').boundingBox();
  return { x: x + width / 2, y: y - 24 };
}

suite('the picture', (test) => {
  test(
    'stepping stops with COMMIT in flight, where isolating a database leaves that database blocked',
    async ({ page, open }) => {
      await open('#/play/2pc-commit@0');
      for (const stop of [4, 19, 26]) {
        await page.keyboard.press('ArrowRight');
        await becomes(() => step(page), stop);
        await settled(page);
        await page.clock.runFor(LANDED_MS);
        await page.locator('.stage-landing').waitFor({ state: 'detached' });
      }

      await choose(page, faultButton(page, 'Partition'), 'Isolate Shipping');
      await chipsAre(page, ['Shipping cut off from Checkout, Inventory and Payment']);
      assert.equal(await button(page, 'Pause').count(), 0, 'a paused run stays paused');
      await page.keyboard.press('End');
      await cardsShow(page, 'Blocked', ['p3']);
      await assertAccessible(page);
    },
    MOTION,
  );

  test(
    'the power button of a process rewinds a finished run to before the decision, and then crashes the process',
    async ({ page, open }) => {
      await open('#/play/2pc-commit@39');
      await button(stage(page), 'Crash Checkout').tap();
      await stage(page).getByText('Back to before Checkout decided.').waitFor();
      await cardsShow(page, 'in doubt');
      await button(stage(page), 'Crash Checkout').waitFor();
      await page.clock.runFor(2000);

      await button(stage(page), 'Restart Checkout').tap();
      await chipsAre(page, ['Checkout crashes', 'Checkout restarts']);
    },
    { ...PHONE, ...MOTION },
  );

  test('the vote switch of a process can be reached from its card and toggled by keyboard', async ({ page, open }) => {
    await open('#/play/2pc-commit@39');
    await process(page, 'p2').focus();
    await settled(page);
    for (const key of ['Tab', 'Tab', 'Space']) await page.keyboard.press(key);

    await stage(page).getByRole('switch', { name: 'Payment votes NO', checked: true }).waitFor();
    await message(page, 'NO', 'p2', 'C').waitFor();
    await chipsAre(page, ['Payment votes NO']);
    await page.keyboard.press('End');
    await endsAs(page, 'Aborted');
  });

  test('the menu of a process is short, and its crash is kept when a NO vote is added earlier in the run', async ({
    page,
    open,
  }) => {
    await open('#/play/2pc-commit@26');
    await process(page, 'p3').click();
    await menu(page).getByRole('menuitem', { name: 'More…' }).waitFor();
    assert.ok((await entries(page)).length <= 6 + 1);
    await menu(page).getByRole('menuitem', { name: 'Crash here' }).click();

    await choose(page, faultButton(page, 'Vote NO'), 'Payment votes NO');
    await chipsAre(page, ['Payment votes NO', 'Shipping crashes']);
  });

  test('a click on a network link opens the menu of the message on it, and two dropped messages both stay dropped', async ({
    page,
    open,
  }) => {
    await open('#/play/2pc-commit@26');
    const { x, y } = await onWire(page);
    await page.mouse.click(x, y);
    await becomes(() => entries(page), ['Drop', 'Delay', 'Duplicate', 'More…']);
    await assertAccessible(page);
    await menu(page).getByRole('menuitem', { name: 'Drop' }).click();

    await choose(page, message(page, 'COMMIT', 'C', 'p1'), 'Drop');
    await chipsAre(page, ['COMMIT to Payment lost', 'COMMIT to Inventory lost']);
    assert.equal(
      await stage(page)
        .getByRole('button', { name: /, lost: dropped$/ })
        .count(),
      2,
    );

    await page.keyboard.press('ArrowRight');
    await eventually(async () => assert.ok((await step(page)) > 28, 'the arrow keys still move through the run'));
  });

  test('a click on a label that several messages share asks which message is meant', async ({ page, open }) => {
    await open('#/play/2pc-coordinator-crash@50');
    await message(page, 'INQUIRY', 'p1', 'C').click();
    await page
      .getByRole('menu', { name: 'Which message?' })
      .getByRole('menuitem', { name: /from Inventory/ })
      .last()
      .click();
    await page.getByRole('menu', { name: 'Message INQUIRY from Inventory to Checkout' }).waitFor();
  });

  test('many messages share a label with their count, which the Drop menu highlights and the keyboard opens', async ({
    page,
    open,
  }) => {
    await open('#/play/2pc-commit@0');
    const participants = page.getByRole('spinbutton', { name: 'Participants' });
    await participants.fill('8');
    await participants.press('Enter');
    await process(page, 'p8').waitFor();
    await button(page, 'Next beat').click();
    const count = button(stage(page), 'Messages 8 × VOTE-REQ, in flight');

    await faultButton(page, 'Drop').click();
    await becomes(() => count.evaluate((label) => getComputedStyle(label).getPropertyValue('--offered')), '1');
    await page.keyboard.press('Escape');
    await menu(page).waitFor({ state: 'detached' });

    await process(page, 'p8').press('ArrowRight');
    await count.and(page.locator(':focus')).press('Enter');
    await becomes(
      () => entries(page),
      [1, 2, 3, 4, 5, 6, 7, 8].map((nth) => `VOTE-REQ from Checkout to p${nth}`),
    );
    await assertAccessible(page);
  });

  test('the cards show short names only while the settings are open', async ({ page, open }) => {
    await open('#/play/2pc-commit@0');
    const badge = process(page, 'p1').getByText('p1');
    await badge.waitFor({ state: 'attached' });
    assert.equal(await badge.isVisible(), false);

    await button(page, 'More settings').click();
    await badge.waitFor();
  });

  test('a drag across a network link creates a partition, and a click on the wall heals it', async ({ page, open }) => {
    await open('#/play/2pc-commit@26');
    const { x, y } = await onWire(page);
    await page.mouse.move(x + 50, y);
    await page.mouse.down();
    await page.mouse.move(x - 20, y, { steps: 3 });
    await stage(page).getByText('Payment cut off from Checkout, Inventory and Shipping').waitFor();
    await page.mouse.up();

    await chipsAre(page, ['Payment cut off from Checkout, Inventory and Shipping']);
    await stage(page).getByText('Partition: tap to heal').click();
    await chipsAre(page, ['Payment cut off from Checkout, Inventory and Shipping', 'Network heals']);
  });

  test('a drag that starts above the cards of Paxos Commit creates a partition', async ({ page, open }) => {
    await open('#/play/paxos-commit-replicated-happy@0');
    const summary = await page.locator('.scene-summary').boundingBox();
    const leader = await page.locator('.stage .machine').first().boundingBox();
    const picture = await page.locator('.stage').boundingBox();
    const x = leader.x + leader.width + 30;
    await page.mouse.move(x, summary.y + 5);
    await page.mouse.down();
    await page.mouse.move(x, picture.y + picture.height - 4, { steps: 8 });
    await page.mouse.up();

    await page
      .locator('.fault-chips')
      .getByText(/Checkout.* cut off from/)
      .waitFor();
  });

  test('a pen stroke creates no partition, because the stroke may scroll the page', async ({ page, context, open }) => {
    await open('#/play/2pc-commit@26');
    const { x, y } = await onWire(page);
    // Playwright has no pen.
    const session = await context.newCDPSession(page);
    const pen = (type, offset) =>
      session.send('Input.dispatchMouseEvent', {
        type,
        x: x + offset,
        y,
        button: 'left',
        clickCount: 1,
        pointerType: 'pen',
      });

    await pen('mousePressed', 50);
    await pen('mouseMoved', -20);
    await pen('mouseReleased', -20);
    await settled(page);
    await chipsAre(page, []);
  });

  test(
    'opening a fault menu while messages animate pauses at the previous stop, and playback resumes after the fault',
    async ({ page, open }) => {
      await open('#/play/2pc-commit@26');
      await button(page, 'Play').click();
      await button(page, 'Pause').waitFor();
      await settled(page);
      await page.clock.runFor(250);
      await page.locator('.stage-landing').waitFor();

      await faultButton(page, 'Partition').click();
      await becomes(() => step(page), 26);
      await button(page, 'Play').waitFor();
      await menu(page).getByRole('menuitem', { name: 'Isolate Shipping' }).click();
      await button(page, 'Pause').waitFor();

      await page.keyboard.press('End');
      await cardsShow(page, 'Blocked', ['p3']);
    },
    MOTION,
  );

  test(
    'a fault button does not take back the beat that the user has just asked for',
    async ({ page, open }) => {
      await open('#/play/2pc-commit@4');
      await button(page, 'Next beat').click();
      await page.locator('.stage-landing').waitFor();

      await faultButton(page, 'Partition').click();
      await menu(page).waitFor();
      assert.equal(await step(page), 19);
    },
    MOTION,
  );

  test('the picture has a crash button but no vote switch in a crash exercise, and has neither control in an embed', async ({
    page,
    open,
  }) => {
    await open('learn/tasks/coordinator-failure.html#break-1');
    await button(block(page, 'break-1'), 'Crash Checkout').waitFor();
    assert.equal(await block(page, 'break-1').getByRole('switch').count(), 0);

    await open('embed.html#/embed/2pc-commit');
    await process(page, 'C').waitFor();
    assert.equal(await page.locator('.power, .vote-switch').count(), 0);
  });
});
