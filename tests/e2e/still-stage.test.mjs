// Play starts with few controls, and the network view does not move when elements appear around it.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { SIZES } from './harness/layout.mjs';
import { eventually, settled } from './harness/patience.mjs';
import {
  button,
  card,
  choose,
  crashMap,
  faultChips,
  lastStep,
  link,
  outcome,
  process,
  seek,
  showCrashMap,
  showPanel,
  stage,
} from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const MAX_CONTROLS = { desktop: 45, phone: 25 };
/** The height that the picture of Paxos Commit needs. */
const PAXOS_HEIGHT = 300;
const NOTE = 'The author has a great deal to say about this step, and says all of it here. '.repeat(4);

/** Runs in the page. Names the controls on the first screen, other than the boxes, wires and messages. */
function controls() {
  const all = document.querySelectorAll('a[href], button, input, select, summary, [role=button], [role=slider]');
  const isInView = ({ top, bottom, right, width }) => width > 0 && right > 0 && bottom > 0 && top < innerHeight;
  // The slider is transparent, and drawn by the beats around it.
  const isShown = (control) => control.checkVisibility({ opacityProperty: control.type !== 'range' });
  return [...all]
    .filter(
      (control) => !control.matches('[data-target]') && isShown(control) && isInView(control.getBoundingClientRect()),
    )
    .map((control) => control.ariaLabel ?? (control.textContent || control.id));
}

/** Returns the picture's rectangle, measured from the top of the page. */
async function place(page) {
  await settled(page);
  return page.locator('.stage-slot').evaluate((slot) => {
    const { x, y, width, height } = slot.getBoundingClientRect();
    return { x, y: y + slot.closest('main').scrollTop, width, height };
  });
}

/** Asserts that the picture stays at `before` from the start of the run to its conclusion. */
async function assertStillThroughRun(page, before) {
  const end = await lastStep(page);
  for (const share of [0, 0.25, 0.5, 0.75, 1]) {
    await seek(page, Math.round(share * end));
    assert.deepEqual(await place(page), before, `at ${share} of the run`);
  }
  await outcome(page).waitFor();
}

suite('the first screen', (test) => {
  for (const [size, most] of Object.entries(MAX_CONTROLS)) {
    test(
      `the first screen has at most ${most} controls on a ${size}`,
      async ({ page, open }) => {
        await open();
        // A first visit shows the challenges only once its run has ended.
        await page.locator('.challenges li').first().waitFor({ state: 'attached' });
        await settled(page);

        const found = await page.evaluate(controls);
        assert.ok(found.length <= most, `${found.length} controls: ${found.join(', ')}`);
      },
      SIZES[size],
    );

    test(
      `the menu contains Search, Manual, Install, Present, Theme and Help on a ${size}`,
      async ({ page, open }) => {
        await open();
        await button(page, 'Menu').click();
        for (const name of ['Search', 'Manual', 'Install']) await link(page, name).waitFor();
        for (const name of ['Present', 'Theme: system']) await button(page, name).waitFor();
        await assertAccessible(page);

        await button(page, 'Help').click();
        await button(page, 'Close help').click();
        await button(page, 'Menu').and(page.locator(':focus')).waitFor();
      },
      SIZES[size],
    );
  }

  test('the menu of a process shows its short name beside its display name', async ({ page, open }) => {
    await open();
    await process(page, 'p1').click();
    await page.getByRole('menu').getByText('Inventory (p1)').waitFor();
  });
});

for (const [size, options] of Object.entries(SIZES)) {
  suite(`the layout on a ${size}`, (test) => {
    test(
      'the picture does not move when the crash map, chips, a notice and a long note appear',
      async ({ page, open }) => {
        await open('#/play/2pc-commit@39');
        await outcome(page).waitFor();
        const before = await place(page);

        assert.equal(await crashMap(page).count(), 0);
        await showCrashMap(page);
        assert.deepEqual(await place(page), before);

        for (let count = 1; count <= 7; count += 1) {
          await button(stage(page), count % 2 ? 'Crash Checkout' : 'Restart Checkout').click();
          await eventually(async () => assert.equal(await faultChips(page).count(), count));
          assert.deepEqual(await place(page), before, `with ${count} chips`);
        }
        await assertStillThroughRun(page, before);

        await page.getByLabel('Participants', { exact: true }).fill('65');
        await page.keyboard.press('Enter');
        await page.locator('.notice').waitFor();
        assert.deepEqual(await place(page), before);

        await showPanel(page, 'Notes');
        await page.locator('#note-here').fill(NOTE);
        await page.keyboard.press('Tab');
        await showPanel(page, 'Story');
        await page.locator('.narration .caption').waitFor();
        assert.ok(await page.locator('.narration').evaluate((words) => words.scrollHeight <= words.clientHeight));
        assert.deepEqual(await place(page), before);
      },
      options,
    );

    test(
      'the picture does not move when the quorum summary of Paxos Commit changes or shows its explanation',
      async ({ page, open }) => {
        await open('#/play/paxos-commit-happy');
        await page.locator('.quorum').waitFor({ state: 'attached' });
        const before = await place(page);
        assert.ok(before.height >= PAXOS_HEIGHT, `the picture has ${before.height} px`);

        await open('#/play/paxos-commit-majority-down@3');
        await page.locator('.quorum').click();
        await page.getByText(/^Acceptors are servers/).waitFor();
        assert.deepEqual(await place(page), before);

        await open('#/play/paxos-commit-partition');
        await faultChips(page).first().waitFor();
        await assertStillThroughRun(page, before);
      },
      options,
    );

    test(
      'the picture of a side-by-side pane does not move when chips, captions and a caveat appear',
      async ({ page, open }) => {
        await open('compare.html#/compare/paxos-commit-happy,2pc,saga-orchestrated');
        const first = page.locator('.pane').first();
        const picture = async () => {
          await settled(page);
          return first.locator('.stage-slot').boundingBox();
        };
        await card(first, 'p1', '.*').waitFor();
        const before = await picture();

        for (const name of ['a2', 'p1', 'p2', 'L2']) {
          await page.keyboard.press('ArrowRight');
          await choose(page, card(first, name, '.*'), 'Crash here');
          await card(first, name, 'Crashed').waitFor();
          assert.deepEqual(await picture(), before, `after the crash of ${name}`);
        }
        await page.keyboard.press('End');
        assert.deepEqual(await picture(), before);
      },
      options,
    );

    test(
      'the picture does not move when the status tags of a run with 16 participants change',
      async ({ page, open }) => {
        await open('#/play/3pc-split-brain');
        await page.getByLabel('Participants', { exact: true }).fill('16');
        await page.keyboard.press('Enter');
        await card(page, 'p16', '.*').waitFor();
        await assertStillThroughRun(page, await place(page));
      },
      options,
    );
  });
}
