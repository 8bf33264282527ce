// Somebody opens the page for the first time.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { MOTION } from './harness/clock.mjs';
import { PHONE, TALL_PHONE } from './harness/layout.mjs';
import { eventually, finishAnimations, settled } from './harness/patience.mjs';
import { button, cardsShow, endsAs, firstRunPlayed, outcome, playToEnd, process, step } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const SEEN_WITHIN_MS = 10_000;
const FIRST_BEAT_MS = 2_000;
// The sum of layout shifts up to which the web's vital signs call a page good. What stays is compared to the pixel.
const GOOD_SHIFT = 0.1;
// Where less motion is asked for the run does not play by itself, and stays as it was drawn.
const WINDOWS = [
  { name: 'a phone', viewport: PHONE.viewport, colorScheme: 'dark', reducedMotion: 'reduce' },
  { name: 'a tall phone', viewport: TALL_PHONE.viewport, colorScheme: 'light', reducedMotion: 'reduce' },
  { name: 'a laptop', viewport: { width: 1440, height: 900 }, colorScheme: 'light', reducedMotion: 'reduce' },
  { name: 'a large screen', viewport: { width: 1920, height: 1080 }, colorScheme: 'light', reducedMotion: 'reduce' },
];

/** Opens the page and keeps its program back until `arrive` is called. */
async function openWithoutProgram(page, url) {
  let arrive;
  const arrived = new Promise((resolve) => { arrive = resolve; });
  await page.route('**/app_bg.wasm', async (route) => {
    await arrived;
    await route.continue();
  });
  await page.goto(url, { waitUntil: 'commit' });
  return { arrive };
}

/**
 * Runs in the page. Defines `places`, which says what stands where, of what both the drawn page and the live one have.
 * Keeps the places of the first live render in `firstLive`, since a busy machine paints it before it is measured.
 */
function watchPlaces() {
  window.places = () => {
    const seen = [...document.querySelectorAll('.node, .picker, .screens, .scene, .system-row, .play-title, .dashboard, .cost-row, .tabs, .transport, .transport-row')];
    const rows = seen.filter((element) => element.checkVisibility()).map((element) => {
      const { x, y, width, height } = element.getBoundingClientRect();
      return [element.className.split(' ')[0], ...[x, y, width, height].map(Math.round)];
    });
    return rows.filter(([, , y]) => y < innerHeight);
  };
  new MutationObserver(() => {
    if (document.querySelector('.node') && !document.querySelector('.first-visit')) window.firstLive ??= window.places();
  }).observe(document, { childList: true, subtree: true });
}

suite('a first visit', (test) => {
  test('sees the decision to commit within ten seconds, and is invited to break it', async ({ page, open }) => {
    // Seconds of the page's own clock, which stands still while the page loads: a busy machine has the same.
    await open();
    assert.equal(await step(page), 0);
    await page.clock.runFor(SEEN_WITHIN_MS);
    await cardsShow(page, 'Committed', ['C']);
    await playToEnd(page);
    await cardsShow(page, 'Committed');
    await endsAs(page, 'Committed');
    await button(outcome(page), 'Now crash Checkout').waitFor();
  }, MOTION);

  test('has messages that travel while it plays', async ({ page, open }) => {
    await open();
    // A slow test could miss an animation, which runs in real time, but not its event.
    await page.evaluate(() => addEventListener('animationstart', ({ target }) => { window.hasTravelled ||= target.matches('.flight'); }));
    await page.clock.runFor(FIRST_BEAT_MS);
    await eventually(async () => assert.ok(await page.evaluate(() => window.hasTravelled), 'a message moves'));
  }, MOTION);

  test('breaks it with one click, and sees who is blocked', async ({ page, open }) => {
    await firstRunPlayed(page, open);
    await button(page, 'Now crash Checkout').click();
    await button(page, 'Pause').waitFor();
    await playToEnd(page);
    await cardsShow(page, 'Blocked');
    await cardsShow(page, 'Crashed', ['C']);
  }, MOTION);

  test('may ignore the outcome and go on', async ({ page, open }) => {
    await firstRunPlayed(page, open);
    await page.keyboard.press('Home');
    await eventually(async () => assert.equal(await step(page), 0));
    await process(page, 'p2').click();
    await page.getByRole('menu', { name: /Process Payment/ }).waitFor();
  });

  for (const { name, ...options } of WINDOWS) {
    test(`sees the run on ${name} before its program has come, and nothing moves then`, async ({ page, url }) => {
      await page.addInitScript(() => {
        window.shifts = [];
        const note = (list) => window.shifts.push(...list.getEntries().map((entry) => entry.value));
        new PerformanceObserver(note).observe({ type: 'layout-shift', buffered: true });
      });
      await page.addInitScript(watchPlaces);
      const { arrive } = await openWithoutProgram(page, url);
      await page.locator('.first-visit .narration').getByText('A customer places an order.').waitFor();
      await page.getByText('Loading the playground…').waitFor();
      await finishAnimations(page);
      await assertAccessible(page);
      const before = await page.evaluate(() => window.places());
      arrive();
      await page.locator('.first-visit').waitFor({ state: 'detached' });
      await process(page, 'C').waitFor();
      await settled(page);
      for (const after of await page.evaluate(() => [window.firstLive, window.places()])) {
        const moved = before.filter((row, place) => row.some((value, nth) => nth > 0 && Math.abs(value - after[place]?.[nth]) > 2));
        assert.deepEqual(moved, [], `the live page has ${JSON.stringify(after)}`);
      }
      const shift = await page.evaluate(() => window.shifts.reduce((sum, value) => sum + value, 0));
      assert.ok(shift < GOOD_SHIFT, `the layout shifted by ${shift}`);
    }, options);
  }

  test('can start the tour before the program has come', async ({ page, url }) => {
    await openWithoutProgram(page, url);
    await page.getByRole('link', { name: 'Take the five-minute tour' }).click();
    await page.waitForURL(/learn/, { waitUntil: 'commit' });
  }, WINDOWS[0]);

  test('does not see that run where the address asks for another', async ({ page, url }) => {
    const { arrive } = await openWithoutProgram(page, `${url}#/play/2pc-abort`);
    await page.getByRole('heading', { name: 'Coordinator' }).waitFor();
    assert.equal(await page.locator('.first-visit').isVisible(), false);
    arrive();
    await process(page, 'C').waitFor();
  });
});
