// Play on a phone: its first screen, its playback bar and its notices.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { LANDSCAPE, PHONE, outOfView } from './harness/layout.mjs';
import { eventually, settled } from './harness/patience.mjs';
import {
  button,
  cardsShow,
  chooseFamily,
  endsAs,
  choose,
  faultChips,
  firstRunPlayed,
  fragment,
  lastStep,
  outcome,
  revealFault,
  seek,
  showPanel,
  slider,
  step,
} from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const ENDING = ['.stage-slot', '.conclusion-outcome', '.play-button', '.message-count'];
/** A zoomed laptop, and a phone whose keyboard is open. */
const LOW_WINDOWS = [
  { width: 640, height: 360 },
  { width: 390, height: 330 },
];
const BAR = '.transport-row';

async function boxOf(page, selector) {
  await settled(page);
  return page.locator(selector).boundingBox();
}

/** Asserts that the page has not scrolled, and that it shows each part in full. */
async function assertOnFirstScreen(page, selectors) {
  await settled(page);
  assert.equal(await page.getByRole('main').evaluate((main) => main.scrollTop), 0);
  assert.deepEqual(await page.evaluate(outOfView, selectors), []);
}

/** Runs in the page. Names the focused control if the bar, a notice or the picture of the landscape layout lies over it. */
function coveredFocus() {
  const focused = document.activeElement;
  const own = focused.getBoundingClientRect();
  const view = document.querySelector('main').getBoundingClientRect();
  const fixed = [...document.querySelectorAll('.transport-row, .message-count, .notice, .stage-slot')].filter(
    (part) => getComputedStyle(part).position === 'fixed' && !part.contains(focused),
  );

  // A browser does not scroll a control that is partly in view, so only that part counts.
  const isScrolled = focused.closest('main') && !focused.closest('.transport-row, .notice, .stage-slot');
  const [top, bottom] = isScrolled
    ? [Math.max(own.top, view.top), Math.min(own.bottom, view.bottom)]
    : [own.top, own.bottom];
  const covers = (part) => {
    const box = part.getBoundingClientRect();
    const overlaps =
      box.left < own.right - 1 && own.left < box.right - 1 && box.top < bottom - 1 && top < box.bottom - 1;
    const x = (Math.max(box.left, own.left) + Math.min(box.right, own.right)) / 2;
    const y = (Math.max(box.top, top) + Math.min(box.bottom, bottom)) / 2;
    return overlaps && !focused.contains(document.elementFromPoint(x, y));
  };
  const isCovered = focused !== document.body && (bottom < top || fixed.some(covers));
  return isCovered ? [focused.ariaLabel ?? focused.textContent] : [];
}

/** Presses a key until the focus has passed every control, and names the covered ones. */
async function coveredStops(page, key) {
  const covered = [];
  const stops = await page
    .locator('a[href], button, input, select, summary, [tabindex="0"]')
    .filter({ visible: true })
    .count();
  for (let stop = 0; stop <= stops; stop += 1) {
    await page.keyboard.press(key);
    covered.push(...(await page.evaluate(coveredFocus)));
  }
  return covered;
}

async function goToEnd(page) {
  await settled(page);
  await seek(page, await lastStep(page));
  await outcome(page).locator('.primary').waitFor();
}

suite('on a phone', (test) => {
  for (const [name, largest] of [
    ['2PC', 32],
    ['3PC', 32],
    ['Paxos Commit', 32],
    ['Saga', 32],
    ['Isolation', 8],
  ]) {
    test(
      `${name} ends with its picture, verdict and message count on the first screen`,
      async ({ page, open }) => {
        await open('#/play/2pc-commit');
        await chooseFamily(page, name);
        await goToEnd(page);
        await assertOnFirstScreen(page, ENDING);

        await page.getByLabel('Participants', { exact: true }).fill(String(largest));
        await page.keyboard.press('Enter');
        await goToEnd(page);
        await assertOnFirstScreen(page, ENDING);
      },
      PHONE,
    );
  }

  test(
    'the suggested actions after a run move neither the picture nor the playback controls',
    async ({ page, open }) => {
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
    },
    PHONE,
  );

  test(
    'a notice neither covers nor moves the picture',
    async ({ page, open }) => {
      await firstRunPlayed(page, open);
      const picture = await boxOf(page, '.stage-slot');

      await page.getByLabel('Participants', { exact: true }).fill('65');
      await page.keyboard.press('Enter');
      const notice = await boxOf(page, '.notice');
      assert.ok(notice.y >= 0 && notice.y + notice.height <= picture.y);
      assert.deepEqual(await boxOf(page, '.stage-slot'), picture);
    },
    PHONE,
  );

  test(
    'a tap anywhere on a cause seeks to its step, and a suggested action scrolls back to the picture',
    async ({ page, open }) => {
      await open('#/play/2pc-coordinator-crash@4294967295');
      await endsAs(page, 'Blocked');
      await settled(page);

      const cause = outcome(page).getByRole('listitem').first();
      const label = await cause.getByRole('button').getAttribute('aria-label');
      const { x, y } = await cause.boundingBox();
      await page.touchscreen.tap(x + 10, y + 10);
      await eventually(async () => assert.equal(`Show step ${await step(page)}`, label));
      await assertOnFirstScreen(page, ['.stage-slot', '.now-words']);
      await assertAccessible(page);

      await button(page, 'Same crash in Paxos Commit').tap();
      await outcome(page).waitFor({ state: 'detached' });
      await assertOnFirstScreen(page, ['.stage-slot', '.play-button']);
    },
    PHONE,
  );

  test(
    'the conclusion lists the causes above the actions and challenges, but a first visit has the main action first',
    async ({ page, open }) => {
      async function assertOrder(selectors) {
        const tops = [];
        for (const selector of selectors) tops.push((await boxOf(page, selector)).y);
        assert.deepEqual(
          tops,
          tops.toSorted((one, other) => one - other),
        );
      }

      await firstRunPlayed(page, open);
      await assertOnFirstScreen(page, [...ENDING, '.conclusion .primary']);
      await assertOrder(['.conclusion-outcome', '.conclusion .primary', '.conclusion ol', '.challenges']);

      await button(page, 'Now crash Checkout').tap();
      await goToEnd(page);
      await assertOrder(['.conclusion-outcome', '.conclusion ol', '.conclusion .primary', '.challenges']);
    },
    PHONE,
  );

  test(
    'the "Run next" buttons of a store are in view after rewinding from the end of the run',
    async ({ page, open }) => {
      await open('#/play/kv-lost-update@45');
      await outcome(page).waitFor();
      await seek(page, 0);
      await assertOnFirstScreen(page, ['.stage-slot', '.now-words', '.run-next button']);
    },
    PHONE,
  );

  test(
    'the notice of a solved challenge appears on the first screen',
    async ({ page, open }) => {
      await open('#/play/2pc-commit@0');
      await choose(page, await revealFault(page, 'Vote NO'), /Payment/);
      await goToEnd(page);
      await page.locator('.notice').getByText('Solved: Make the order abort.').waitFor();
      // Each move of the cursor removes a notice, and a drag makes many moves.
      await seek(page, 0);
      await goToEnd(page);
      await page.locator('.notice').getByText('Solved: Make the order abort.').waitFor();
      await assertOnFirstScreen(page, ['.notice', '.protocol-button', ...ENDING]);
    },
    PHONE,
  );

  test(
    'a challenge that replaces the run says so, and offers Undo',
    async ({ page, open }) => {
      await open('#/play/2pc-coordinator-crash@50');
      await button(page, 'Make the order abort').tap();
      await page.locator('.notice').getByText('The challenge replaced your run.').waitFor();
      assert.deepEqual(await page.evaluate(outOfView, ['.notice', '.stage-slot']), []);
      await assertAccessible(page);

      await button(page.locator('.notice'), 'Undo').tap();
      await endsAs(page, 'Blocked');
      await eventually(async () => assert.match(await fragment(page), /2pc-coordinator-crash@50/));
      assert.equal(await page.locator('.notice').count(), 0);
    },
    PHONE,
  );
});

suite('the playback bar of a narrow window', (test) => {
  for (const [name, device] of Object.entries({ portrait: PHONE, landscape: LANDSCAPE })) {
    test(
      `the playback bar stays in view and steps back under the Rules, Diagram and Story tabs in ${name}, and does not cover the end of the page`,
      async ({ page, open }) => {
        await open('#/play/2pc-coordinator-crash@50');
        for (const panel of ['Rules', 'Diagram', 'Story']) {
          await showPanel(page, panel);
          await settled(page);
          await page.getByRole('main').evaluate((main) => main.scrollTo(0, main.scrollHeight));
          assert.deepEqual(await page.evaluate(outOfView, ['.play-button', '.beats']), [], panel);

          const end = await boxOf(page, '#panel');
          assert.ok(end.y + end.height <= (await boxOf(page, BAR)).y, panel);
          const before = await step(page);
          await button(page, 'Previous beat').tap();
          await eventually(async () => assert.ok((await step(page)) < before));
        }
      },
      device,
    );
  }

  test(
    'the playback bar stays above the bottom safe-area inset',
    async ({ page, context, open }) => {
      const inset = 34;
      await open('#/play/2pc-coordinator-crash@50');
      const session = await context.newCDPSession(page);
      await session.send('Emulation.setSafeAreaInsetsOverride', { insets: { bottom: inset } });

      for (const selector of ['.play-button', '.beats', '.message-count', 'main']) {
        const { y, height } = await boxOf(page, selector);
        assert.ok(y + height <= PHONE.viewport.height - inset, selector);
      }
    },
    PHONE,
  );

  for (const viewport of LOW_WINDOWS) {
    test(
      `neither the playback bar nor a notice covers a focused control at ${viewport.width}×${viewport.height}`,
      async ({ page, open }) => {
        await open('#/play/2pc-coordinator-crash@50/10');
        await page.locator('.rule').first().waitFor();
        await settled(page);
        assert.deepEqual(await coveredStops(page, 'Tab'), []);

        // A link to a step after the end brings a notice that stays.
        await open('#/play/3pc-split-brain@999/10');
        await page.locator('.notice').waitFor();
        await settled(page);
        assert.deepEqual(await coveredStops(page, 'Shift+Tab'), []);
        await assertAccessible(page);
      },
      { viewport },
    );
  }

  for (const address of ['embed.html#/embed/2pc-commit', 'learn/tasks/two-phase-commit.html#break-1']) {
    test(
      `the playback bar is not fixed to the window in ${address}`,
      async ({ page, open }) => {
        await open(address);
        await slider(page).first().waitFor();
        const isFixed = (element) =>
          element !== null && (getComputedStyle(element).position === 'fixed' || isFixed(element.parentElement));
        assert.equal(
          await page.evaluate(`const isFixed = ${isFixed}; isFixed(document.querySelector('.play-button'))`),
          false,
        );
      },
      PHONE,
    );
  }
});
