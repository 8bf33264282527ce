// Typed text and other work survive playback, a closed panel and a change of tab.
import assert from 'node:assert/strict';
import { stopClock } from './harness/clock.mjs';
import { addToTour, closeShare, openShare } from './harness/header.mjs';
import { eventually, settled } from './harness/patience.mjs';
import { button, card, faultChips, link, showPanel, slider, step } from './harness/play.mjs';
import { SAGA } from './harness/saga.mjs';
import { suite } from './harness/suite.mjs';

const STILL = { reducedMotion: 'reduce' };

const holds = (field, text) => eventually(async () => assert.equal(await field.inputValue(), text));

suite('typed text', (test) => {
  test('a title and a note survive playback', async ({ page, open }) => {
    await stopClock(page.context());
    await open('#/play/2pc-commit@0');
    await showPanel(page, 'Notes');
    await button(page, 'Play').click();
    await page.locator('#run-title').fill('Why');
    await page.clock.runFor(2000);
    await eventually(async () => assert.ok((await step(page)) > 0));
    await holds(page.locator('#run-title'), 'Why');

    await page.locator('#note-here').fill('Look');
    await page.clock.runFor(10_000);
    await page.keyboard.type(' here.');
    await holds(page.locator('#note-here'), 'Look here.');
  });

  test(
    'a script that was not run survives another panel and a reload, until it is discarded',
    async ({ page, open }) => {
      await open('#/play/kv-lost-update@0');
      await showPanel(page, 'Setup');
      const field = page.locator('#script');
      const applied = await field.inputValue();
      await field.fill('T1: r(x)');
      await showPanel(page, 'Notes');
      await showPanel(page, 'Setup');
      await holds(field, 'T1: r(x)');

      await page.reload();
      await showPanel(page, 'Setup');
      await holds(field, 'T1: r(x)');
      await button(page, 'Discard').click();
      await holds(field, applied);

      const error = page.locator('.script-editor .error', { hasText: 'oops' });
      await field.fill('T1: oops');
      await button(page, 'Run').click();
      await error.waitFor();
      await button(page, 'Discard').click();
      await error.waitFor({ state: 'detached' });
    },
    STILL,
  );

  test(
    'a long text in the paste box of Check my saga survives another pane and a reload',
    async ({ page, open }) => {
      const text = `# ${'unfinished '.repeat(10_000)}`;
      const box = page.getByPlaceholder(/^Paste JSON/);
      const showBox = async () => {
        await button(page, 'Files').click();
        await button(page, 'Paste another definition').click();
      };
      await open(`${SAGA}/step-functions`);
      await showBox();
      await box.fill(text);
      await page.getByRole('button', { name: /^Back to / }).click();
      await showBox();
      await holds(box, text);

      await page.reload();
      await holds(box, text);
    },
    STILL,
  );
});

suite('typed text and a press', (test) => {
  const noteOf = (page, text) => page.locator('.notes li', { hasText: text });
  const type = async (field, text) => {
    await field.selectText();
    await field.pressSequentially(text);
  };
  // The typed input may move the control during the press, which Playwright would then repeat.
  const ONCE = { force: true };
  const crash = (page) => page.locator('.power[aria-label*=Checkout]');
  const vote = (page) => page.getByRole('switch', { name: /Payment/ });
  const pressNo = async (page, press) => {
    const { width, height } = await vote(page).boundingBox();
    await vote(page)[press]({ ...ONCE, position: { x: width * 0.8, y: height / 2 } });
  };

  for (const press of ['click', 'tap']) {
    const options = { ...STILL, hasTouch: press === 'tap' };

    test(
      `a note and a title stay, and a ${press} crashes a process`,
      async ({ page, open }) => {
        await open('#/play/2pc-commit@19/8');
        await type(page.locator('#note-here'), 'Look here.');
        await crash(page)[press](ONCE);
        await card(page, 'C', 'Crashed').waitFor();
        await noteOf(page, 'Look here.').waitFor();

        await type(page.locator('#run-title'), 'Why it blocks');
        await crash(page)[press](ONCE);
        await faultChips(page).nth(1).waitFor();
        await eventually(async () => assert.match(await page.title(), /Why it blocks/));
      },
      options,
    );

    for (const cursor of [4, 19]) {
      test(
        `a note at step ${cursor} stays, and a ${press} changes a vote`,
        async ({ page, open }) => {
          await open(`#/play/2pc-commit@${cursor}/8`);
          await type(page.locator('#note-here'), 'Look here.');
          await pressNo(page, press);
          await faultChips(page).filter({ hasText: 'Payment' }).waitFor();
          await noteOf(page, 'Look here.').waitFor();
        },
        options,
      );
    }

    test(
      `a ${press} reaches a control that the new note moves`,
      async ({ page, open }) => {
        await open('#/play/2pc-commit@19/8');
        await type(page.locator('#note-here'), 'Second');
        await slider(page).fill('4');
        await type(page.locator('#note-here'), 'First');
        await button(page, 'Remove: Second')[press](ONCE);
        await noteOf(page, 'Second').waitFor({ state: 'detached' });
        await noteOf(page, 'First').waitFor();
      },
      options,
    );
  }

  test(
    'a number is applied before a crash',
    async ({ page, open }) => {
      await open('#/play/2pc-commit@4');
      await type(page.locator('#participants'), '4');
      await crash(page).click(ONCE);
      await card(page, 'C', 'Crashed').waitFor();
      await page.getByRole('button', { name: /^Process p4, / }).waitFor();
    },
    STILL,
  );

  test(
    'Back is not undone by a note, which waits at its step',
    async ({ page, open }) => {
      await open('#/play/3pc-commit@4/8');
      await page.evaluate(() => (location.hash = '#/play/2pc-commit@19/8'));
      await eventually(async () => assert.equal(await step(page), 19));
      await type(page.locator('#note-here'), 'Look here.');
      await page.goBack();
      await eventually(async () => assert.equal(await step(page), 4));
      await settled(page);
      assert.match(page.url(), /3pc-commit/);

      await page.goForward();
      await holds(page.locator('#note-here'), 'Look here.');
    },
    STILL,
  );

  test('Pause pauses after a title was typed', async ({ page, open }) => {
    await stopClock(page.context());
    await open('#/play/2pc-commit@0/8');
    await button(page, 'Play').click();
    await type(page.locator('#run-title'), 'Why');
    await button(page, 'Pause').click();
    await eventually(async () => assert.match(await page.title(), /Why/));
    await button(page, 'Play').waitFor();
  });
});

suite('work in Compare', (test) => {
  test(
    'Side by side returns to the comparison that was left',
    async ({ page, open }) => {
      await open('compare.html#/compare/2pc-abort,3pc?at=3');
      const views = page.getByRole('navigation', { name: 'Comparisons' });
      await link(views, 'Cost').click();
      await link(views, 'Side by side').click();
      await page.waitForURL(/#\/compare\/2pc-abort,3pc/);
    },
    STILL,
  );

  test(
    'the results of a large batch are still there after one of its runs',
    async ({ page, open }) => {
      await open('compare.html#/compare/2pc-commit,3pc?runs=100000&crash=100');
      const batch = page.getByRole('region', { name: 'Many runs' });
      const ending = batch.getByRole('link', { name: /% committed$/ }).first();
      await button(batch, 'Simulate 100,000 runs of each').click();
      await ending.waitFor();
      await button(batch, 'Stop').click();
      await button(batch, 'Simulate 100,000 runs of each').waitFor();

      await ending.click();
      await page.waitForURL(/#\/play\//);
      await page.goBack();
      await page.reload();
      await ending.waitFor();
    },
    STILL,
  );
});

suite('homework', (test) => {
  test(
    'removed faults stay removed, and an answer is in the address and outlives its tab',
    async ({ page, open, context }) => {
      await open('#/play/2pc-coordinator-crash@0');
      await addToTour(page);
      await page.getByLabel('Goal', { exact: true }).fill('down(C)');
      await button(page, 'Remove the faults from the starting run').click();
      const task = await link(page, 'Open the task').getAttribute('href');
      await closeShare(page);
      await openShare(page, 'Tour');
      assert.equal(await link(page, 'Open the task').getAttribute('href'), task);

      const student = await context.newPage();
      await student.goto(task);
      await student.getByRole('button', { name: /^Process C, / }).press('Enter');
      await student.getByRole('menuitem', { name: 'Crash here' }).press('Enter');
      await student.keyboard.press('End');
      await student.getByText('Your run reaches the goal.').waitFor();
      await student.waitForURL((url) => url.href.startsWith(`${task}~`));
      await student.close();

      await page.goto(task);
      await page.getByText('You reached the goal.').waitFor();
    },
    STILL,
  );
});
