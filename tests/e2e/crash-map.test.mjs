// The crash map: the result of a crash after each step of a run.
import assert from 'node:assert/strict';
import { DEVICES } from './harness/layout.mjs';
import { eventually, settled } from './harness/patience.mjs';
import {
  button,
  cardsShow,
  crashMap,
  endsAs,
  fragment,
  lastStep,
  library,
  process,
  said,
  seek,
  showCrashMap,
  step,
} from './harness/play.mjs';
import { STILL, at, centre, preview } from './harness/story.mjs';
import { suite } from './harness/suite.mjs';

const segment = (page, word) => crashMap(page).locator(`[data-word="${word}"]`);

/** Waits until the crash map has these results, from left to right. */
const mapShows = (page, words) =>
  eventually(async () => {
    const shown = await crashMap(page)
      .locator('[data-word]')
      .evaluateAll((all) => all.map((it) => it.dataset.word));
    assert.deepEqual(shown, words);
  });

suite('the crash map', (test) => {
  const STAYS_DOWN = ['Would abort', 'Would block', 'Would commit'];

  test(
    'the crash map previews a crash on hover, plays it on click, and keeps showing the original run',
    async ({ page, open }) => {
      await open('#/play/2pc-commit');
      await showCrashMap(page);
      await mapShows(page, STAYS_DOWN);
      await segment(page, 'Would block').hover();
      await preview(page)
        .getByText(/^Crash after step \d+: /)
        .waitFor();
      assert.equal(await step(page), 0);
      for (const [word, tag] of [
        ['Would block', 'Blocked'],
        ['Would commit', 'Committed'],
        ['Would abort', 'Aborted'],
      ]) {
        const before = await fragment(page);
        await page.mouse.click(...(await centre(segment(page, word))));
        await eventually(async () => assert.notEqual((await fragment(page)).split('@')[0], before.split('@')[0]));
        await cardsShow(page, 'Crashed', ['C']);
        await seek(page, await lastStep(page));
        await endsAs(page, tag);
        await mapShows(page, STAYS_DOWN);
      }
    },
    STILL,
  );

  test(
    'the keyboard moves along the crash map without seeking, and Enter applies the crash',
    async ({ page, open }) => {
      await open('#/play/2pc-commit@7');
      await showCrashMap(page);
      await crashMap(page).focus();
      for (const [key, moment] of [
        ['End', 39],
        ['Home', 1],
        ['ArrowRight', 2],
        ['ArrowRight', 3],
        ['ArrowLeft', 2],
      ]) {
        await page.keyboard.press(key);
        const pattern = new RegExp(`^Crash after step ${moment}: `);
        await eventually(async () => assert.match(await crashMap(page).getAttribute('aria-valuetext'), pattern));
      }
      assert.equal(await step(page), 7);
      await page.keyboard.press('Enter');
      await cardsShow(page, 'Crashed', ['C']);
      await at(page, 3);
      await settled(page);
      assert.ok(await crashMap(page).evaluate((it) => it === document.activeElement), 'the focus stays on the map');
    },
    STILL,
  );

  test(
    'a tap on the crash map applies the crash, and leaves no preview over the caption',
    async ({ page, open }) => {
      await open('#/play/2pc-commit');
      await showCrashMap(page);
      await page.getByText('Tap to choose when').waitFor();
      await segment(page, 'Would block').tap();
      await cardsShow(page, 'Crashed', ['C']);
      await settled(page);
      assert.equal(await preview(page).count(), 0);
      await seek(page, await lastStep(page));
      await endsAs(page, 'Blocked');
    },
    { ...STILL, ...DEVICES.phone },
  );

  test(
    'the crash map moves the only crash of a run, together with its restart',
    async ({ page, open }) => {
      const words = ['Would complete', 'Runs twice', 'Would complete'];
      await open('#/play/m16-key-after-effect');
      await showCrashMap(page);
      for (const [word, tag] of [
        ['Would complete', 'Completed'],
        ['Runs twice', 'Went wrong'],
      ]) {
        await mapShows(page, words);
        assert.equal(
          await page.getByLabel('Process of the crash map').locator(':checked').textContent(),
          'Crash at another moment?',
        );
        const before = await fragment(page);
        await page.mouse.click(...(await centre(segment(page, word).last())));
        await eventually(async () => assert.notEqual((await fragment(page)).split('@')[0], before.split('@')[0]));
        await cardsShow(page, 'Crashed', ['s2']);
        await seek(page, await lastStep(page));
        await endsAs(page, tag);
        assert.match(await library(page).textContent(), /, 1 fault/);
      }
    },
    STILL,
  );

  test(
    'the crash map can still move the original crash after an added crash is undone',
    async ({ page, open }) => {
      await open('#/play/m16-key-after-effect');
      await showCrashMap(page);
      const choice = page.getByLabel('Process of the crash map');
      await choice.selectOption('What if Payment crashes?');
      await crashMap(page).press('Enter');
      await eventually(async () => assert.doesNotMatch(await fragment(page), /m16-key-after-effect/));
      await button(page, 'Undo').click();
      await eventually(async () => assert.match(await fragment(page), /m16-key-after-effect/));
      await showCrashMap(page);
      await choice.selectOption('Crash at another moment?');
      await mapShows(page, ['Would complete', 'Runs twice', 'Would complete']);
    },
    STILL,
  );

  test(
    'a crash from the crash map removes the faults that can no longer happen, and announces the removal',
    async ({ page, open }) => {
      await open('#/play/2pc-coordinator-crash');
      await showCrashMap(page);
      await page.getByLabel('Process of the crash map').selectOption('What if Checkout crashes?');
      await crashMap(page).press('Enter');
      await eventually(async () => assert.match(await said(page), /cannot happen after this crash were removed/));
      assert.match(await library(page).getAttribute('title'), /, 1 fault$/);
    },
    STILL,
  );

  test(
    'the crash map has no blocking segment if the coordinator restarts',
    async ({ page, open }) => {
      await open('#/play/2pc-commit');
      await showCrashMap(page);
      await page.getByLabel('Process of the crash map').selectOption('What if Checkout restarts?');
      await mapShows(page, ['Would abort', 'Would commit']);
      await segment(page, 'Would abort').click();
      await cardsShow(page, 'Crashed', ['C']);
      await seek(page, await lastStep(page));
      await endsAs(page, 'Aborted');
      assert.doesNotMatch(await process(page, 'C').getAttribute('aria-label'), /crashed/i);
    },
    STILL,
  );
});
