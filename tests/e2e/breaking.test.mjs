// A run is broken where it is seen: by mouse, by keyboard, by touch. `tests/browser/faults.rs` has every fault.
import assert from 'node:assert/strict';
import { PHONE } from './harness/layout.mjs';
import { eventually, settled } from './harness/patience.mjs';
import {
  button, choose, endsAs, menu, menuTakesKeys, message, onStage, pill, process, said, seek, slider, stage, step,
} from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const LOST_VOTE = /YES from Inventory to Checkout is (lost|dropped)/;
const focused = (page) => page.evaluate(() => document.activeElement?.getAttribute('aria-label') ?? '');

suite('breaking a run', (test) => {
  test('by mouse: dropping a delivered message rewinds to where it is in flight', async ({ page, open }) => {
    await open('#/play/2pc-commit@22');
    assert.match(await message(page, 'YES', 'p1', 'C').getAttribute('aria-label'), /, delivered$/);
    await pill(page, 'YES', 'p1', 'C').click();
    await menu(page).getByRole('group', { name: /the run rewinds$/ }).getByRole('menuitem', { name: 'Drop' }).click();
    await eventually(async () => assert.equal(await step(page), 20));
    assert.match(await message(page, 'YES', 'p1', 'C').getAttribute('aria-label'), /, lost: dropped$/);
    await page.keyboard.press('End');
    await endsAs(page, 'Aborted');
  });

  test('by mouse: local work that fails is a vote NO', async ({ page, open }) => {
    await open('#/play/2pc-commit@1');
    await choose(page, process(page, 'p1'), 'Make every prepare fail');
    await page.keyboard.press('End');
    await endsAs(page, 'Aborted');
  });

  test('by mouse: a link is cut and healed', async ({ page, open }) => {
    await open('#/play/2pc-commit@1');
    const link = stage(page).getByRole('button', { name: /^Link between Checkout and Shipping/ });
    await link.dispatchEvent('click', { detail: 1, clientX: 400, clientY: 300 });
    await menu(page).getByRole('menuitem', { name: 'Cut both ways' }).click();
    await stage(page).getByRole('button', { name: 'Link between Checkout and Shipping, cut' }).waitFor();
    await choose(page, process(page, 'p1'), 'Heal the network');
    await stage(page).getByRole('button', { name: 'Link between Checkout and Shipping', exact: true }).waitFor();
  });

  test('by keyboard alone, and the focus comes back', async ({ page, open }) => {
    await open('#/play/2pc-commit@20');
    await settled(page);
    for (let presses = 0; !/^Process C/.test(await focused(page)); presses += 1) {
      assert.ok(presses < 40, 'Tab comes to the stage');
      await page.keyboard.press('Tab');
    }
    await page.keyboard.press('ArrowRight');
    await eventually(async () => assert.match(await focused(page), /^Process p1/));
    await page.keyboard.press('ArrowLeft');
    await page.keyboard.press('Enter');
    await menuTakesKeys(page);
    await page.keyboard.press('c');
    await page.keyboard.press('Home');
    await page.keyboard.press('Enter');
    await menu(page).waitFor({ state: 'detached' });
    await eventually(async () => assert.match(await said(page), /Checkout crashes/));
    await eventually(async () => assert.match(await focused(page), /^Process C.*crashed/i));
  });

  test('by touch: a long press opens a sheet at the bottom, and a message is dropped', async ({ page, open }) => {
    await open('#/play/2pc-commit@17');
    const vote = pill(page, 'YES', 'p1', 'C');
    await vote.scrollIntoViewIfNeeded();
    await settled(page);
    const finger = await page.context().newCDPSession(page);
    const { x, y, width, height } = await vote.boundingBox();
    const touchPoints = [{ x: x + width / 2, y: y + height / 2 }];
    await finger.send('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints });
    await menu(page).waitFor();
    await finger.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
    await eventually(async () => {
      const sheet = await menu(page).boundingBox();
      assert.ok(sheet.width > 340, `it is as wide as the screen: ${sheet.width}`);
      assert.ok(sheet.y + sheet.height > PHONE.viewport.height - 44, 'it stands at the bottom');
    });
    await menu(page).getByRole('menuitem', { name: 'Drop' }).tap();
    await eventually(async () => assert.match(await said(page), LOST_VOTE));
  }, PHONE);

  test('by touch: a menu has a button that closes it', async ({ page, open }) => {
    await open('#/play/2pc-commit@20');
    await process(page, 'p1').tap();
    await menu(page).waitFor();
    await button(page, 'Close this menu').tap();
    await menu(page).waitFor({ state: 'detached' });
    await eventually(async () => assert.match(await focused(page), /^Process p1, /));
  }, PHONE);

  test('by touch: every process can be reached on a phone', async ({ page, open }) => {
    await open('#/play/2pc-commit@17');
    for (const [id, name] of [['C', 'Checkout'], ['p1', 'Inventory'], ['p2', 'Payment'], ['p3', 'Shipping']]) {
      await process(page, id).tap();
      await page.getByRole('menu', { name: `Process ${name} (${id}),` }).waitFor();
      await page.keyboard.press('Escape');
      await menu(page).waitFor({ state: 'detached' });
    }
  }, PHONE);

  test('is taken back and done again', async ({ page, open }) => {
    await open('#/play/2pc-commit@20');
    await settled(page);
    const before = await onStage(page);
    await choose(page, process(page, 'C'), 'Crash here');
    await eventually(async () => assert.match(await said(page), /Checkout crashes/));
    await settled(page);
    const after = await onStage(page);
    await button(page, 'Undo').click();
    await eventually(async () => assert.deepEqual(await onStage(page), before));
    await eventually(async () => assert.equal(await step(page), 20));
    await button(page, 'Redo').click();
    await eventually(async () => assert.deepEqual(await onStage(page), after));
    await page.keyboard.press('ControlOrMeta+z');
    await eventually(async () => assert.deepEqual(await onStage(page), before));
    await page.keyboard.press('ControlOrMeta+Shift+z');
    await eventually(async () => assert.deepEqual(await onStage(page), after));
  });

  test('in the past leaves the old run on a branch', async ({ page, open }) => {
    await open('#/play/2pc-commit@30');
    await seek(page, 6);
    await choose(page, process(page, 'p1'), 'Crash here');
    await eventually(async () => assert.match(await said(page), /Inventory crashes/));
    await button(page, 'Branches').click();
    await page.getByRole('heading', { name: 'Runs in this session' }).waitFor();
    await page.getByRole('button', { name: /^2PC · 3 participants.*: crash (p1|Inventory)/ }).waitFor();
    // What is done in it later is told as well.
    await page.keyboard.press('Escape');
    await choose(page, process(page, 'p1'), 'Restart in 30 ticks');
    await button(page, 'Branches').click();
    await page.getByRole('button', { name: /: crash (p1|Inventory).*: recover (p1|Inventory)/ }).waitFor();
    await page.getByRole('button', { name: /^2PC · Everybody votes YES/ }).last().click();
    await eventually(async () => assert.equal((await onStage(page)).some((it) => it.includes('Crashed')), false));
    await eventually(async () => assert.equal(await slider(page).getAttribute('max'), '39'));
  });
});
