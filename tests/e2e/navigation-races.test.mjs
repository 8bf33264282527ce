// The browser changes the URL before it fires `hashchange`. A page must not overwrite the new URL in between.
import assert from 'node:assert/strict';
import { source } from './harness/editor.mjs';
import { eventually, settled } from './harness/patience.mjs';
import { button, fragment, link } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

/** The delay of the timer that writes the comparison to the URL. */
const WRITE_DELAY_MS = 250;

/** Holds back the timers with the given delay, and fires them just before the page receives `hashchange`. */
function fireTimersBeforeHashChange(delay) {
  const { setTimeout: set, clearTimeout: clear } = window;
  const held = new Map();
  window.heldTimers = held;
  window.setTimeout = (callback, ms, ...rest) => {
    if (ms !== delay) return set(callback, ms, ...rest);
    const id = set(() => {});
    held.set(id, callback);
    return id;
  };
  window.clearTimeout = (id) => {
    held.delete(id);
    clear(id);
  };
  window.addEventListener('hashchange', () => {
    const callbacks = [...held.values()];
    held.clear();
    for (const callback of callbacks) callback();
    window.fragmentAfterTimers = location.hash;
  });
}

suite('a navigation that the page has not handled yet', (test) => {
  test(
    'the delayed URL update of Compare does not overwrite a pending navigation',
    async ({ page, open }) => {
      await page.addInitScript(fireTimersBeforeHashChange, WRITE_DELAY_MS);
      await open('compare.html#/compare/2pc-commit,3pc');
      await page.waitForFunction(() => window.heldTimers.size > 0);
      await button(page, 'Examples').click();
      await link(page, 'One participant votes NO').click();
      const kept = await page.waitForFunction(() => window.fragmentAfterTimers);
      assert.equal(await kept.jsonValue(), '#/compare/2pc-abort,2pc-pa');
      await page
        .getByRole('region', { name: /presumed abort/i })
        .first()
        .waitFor();
    },
    { reducedMotion: 'reduce' },
  );

  test(
    'starting a presentation does not overwrite a pending navigation',
    async ({ page, open }) => {
      await open('compare.html#/compare/2pc-commit,3pc');
      const kept = await clickDuringNavigation(button(page, 'Present'), '#/compare/2pc-abort,2pc-pa');
      assert.equal(kept, '#/compare/2pc-abort,2pc-pa');
      await page
        .getByRole('region', { name: /presumed abort/i })
        .first()
        .waitFor();
      // Later changes still reach the URL.
      await page.keyboard.press('Shift+ArrowRight');
      await eventually(async () => assert.match(await fragment(page), /2pc-abort,2pc-pa\?at=1$/));
    },
    { reducedMotion: 'reduce' },
  );

  test('copying a shared program in the Lab does not clear a pending navigation', async ({ page, open }) => {
    await open('lab.html#/lab/3pc');
    assert.equal(await clickDuringNavigation(button(page, 'Edit a copy'), '#/lab/2pc'), '#/lab/2pc');
    await eventually(async () => assert.match(await source(page), /"Two-phase commit/));
    await button(page, 'Edit a copy').click();
    await eventually(async () => assert.equal(await fragment(page), '#/lab/own'));
  });
});

/** Changes the fragment and clicks `target`, lets the page render, and only then delivers `hashchange`. */
async function clickDuringNavigation(target, next) {
  const page = target.page();
  await settled(page);
  await target.evaluate((element, hash) => {
    // Unlike an assignment to `location.hash`, this fires no event.
    history.pushState(null, '', hash);
    element.click();
  }, next);
  await settled(page);
  const kept = await fragment(page);
  await page.evaluate(() => window.dispatchEvent(new HashChangeEvent('hashchange')));
  return kept;
}
