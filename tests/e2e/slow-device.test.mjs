// On a slow device the page is drawn before its effects have run. What a visitor does in between is not lost.
import assert from 'node:assert/strict';
import { editor, source } from './harness/editor.mjs';
import { eventually, settled } from './harness/patience.mjs';
import { button, fragment, lastStep, library, step } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const STILL = { reducedMotion: 'reduce' };

/**
 * Runs in the page. Makes Yew miss every 16 ms deadline by advancing `Date.now`, and holds the zero-delay timers that
 * resume its scheduler until `catchUp`, which runs all the postponed work before it returns.
 */
function fallBehind() {
  const [now, setTimeout] = [Date.now, window.setTimeout];
  let lag = 0;
  window.heldTimers = [];
  Date.now = () => now() + (lag += 17);
  window.setTimeout = (run, delay) => (delay === 0 ? -window.heldTimers.push(run) : setTimeout(run, delay));
  window.catchUp = () => {
    // The timers are restored last. Otherwise a busy machine makes Yew yield again, to a timer that fires after the return.
    try {
      while (window.heldTimers.length) window.heldTimers.shift()();
    } finally {
      [Date.now, window.setTimeout] = [now, setTimeout];
    }
  };
}

/** Lets Yew resume. Fails if it no longer yields in that way, since the test would then show nothing. */
async function catchUp(page) {
  assert.ok(await page.evaluate(() => window.heldTimers.length), 'Yew has not yielded');
  await page.evaluate(() => window.catchUp());
}

/** Types as an on-screen keyboard may, without key events: the release of a key would save the text already. */
async function insert(page, text) {
  await editor(page).focus();
  for (const letter of text) await page.keyboard.insertText(letter);
}

suite('a slow device', (test) => {
  const edits = [
    ['typed', 'lab.html#/lab/', (page) => insert(page, 'mine'), /mine/],
    ['adopted', 'lab.html#/lab/3pc', (page) => button(page, 'Edit a copy').click(), /"Three-phase commit"/],
  ];
  for (const [how, address, edit, saved] of edits) {
    test(`saves a text that was ${how} just before the Lab is left`, async ({ page, open }) => {
      await open(address);
      await settled(page);
      await page.evaluate(fallBehind);
      await edit(page);
      assert.match(await page.evaluate(() => Object.values(localStorage).join()), saved, 'not saved by the event handler');
      await page.goto('about:blank');
      await open('lab.html');
      assert.match(await source(page), saved);
    }, STILL);
  }

  for (const address of ['#/play/2pc-abort@3', 'embed.html#/embed/2pc-abort']) {
    test(`takes a key as soon as ${address} is drawn`, async ({ page, open }) => {
      await page.addInitScript(fallBehind);
      await open(address);
      await page.keyboard.press('End');
      await eventually(async () => assert.equal(await step(page), await lastStep(page)));
      await catchUp(page);
    }, STILL);
  }

  test('fills a menu that is clicked as soon as it is drawn', async ({ page, open }) => {
    await page.addInitScript(fallBehind);
    await open('#/play/2pc-abort');
    await library(page).click();
    await settled(page);
    await catchUp(page);
    await page.locator(':popover-open').getByText('Everybody votes YES').first().waitFor();
  }, STILL);

  test('keeps both of two settings that are changed in a row', async ({ page, open }) => {
    await open('#/check/2pc-commit');
    await page.getByText('Advanced', { exact: true }).click();
    await settled(page);
    await page.evaluate(fallBehind);
    const field = page.getByLabel('Lost messages', { exact: true });
    for (const losses of ['1', '2']) {
      await field.fill(losses);
      // Not Tab: its `keyup` would flush too, and hide a missing flush on `change`.
      await field.blur();
    }
    await page.getByLabel('Goal', { exact: true }).selectOption('a decision to abort');
    await catchUp(page);
    await eventually(async () => assert.match(await fragment(page), /\?losses=2&goal=abort$/));
  }, STILL);

  test('shows one banner after a panic in a postponed render', async ({ page, open, expectProblem }) => {
    expectProblem(/panicked|unreachable|no more of this/);
    await page.addInitScript(fallBehind);
    await open('#/play/2pc-abort@3');
    await page.keyboard.down('ArrowRight');
    await page.evaluate(() => {
      Node.prototype.insertBefore = () => {
        throw new Error('no more of this');
      };
    });
    await assert.rejects(catchUp(page), /unreachable/);
    await page.keyboard.press('End');
    await settled(page);
    assert.equal(await page.getByRole('alert').filter({ hasText: 'The page has stopped working' }).count(), 1);
  }, STILL);

  const changes = [
    ['#/play/2pc-abort', '#/play/3pc-commit', 'Everybody votes YES'],
    ['embed.html#/embed/2pc-abort', '#/embed/3pc-commit', 'Everybody votes YES'],
    ['compare.html#/compare/2pc-commit,3pc?screen=present', '#/compare/2pc-commit,paxos-commit', 'Paxos Commit'],
    ['lab.html#/lab/', '#/lab/3pc', 'Three-phase commit'],
  ];
  for (const [address, next, name] of changes) {
    test(`follows a change of address as soon as ${address} is drawn`, async ({ page, open }) => {
      const named = page.getByText(name).or(page.getByRole('region', { name })).filter({ visible: true });
      await page.addInitScript(fallBehind);
      await open(address);
      assert.equal(await named.count(), 0);
      const entries = await page.evaluate((next) => new Promise((changed) => {
        window.addEventListener('hashchange', () => changed(window.history.length));
        window.location.hash = next;
      }), next);
      await catchUp(page);
      await named.first().waitFor();
      await eventually(async () => assert.equal((await fragment(page)).slice(0, next.length), next));
      assert.equal(await page.evaluate(() => window.history.length), entries);
    }, STILL);
  }
});
