// Play's tab "Is it safe?".
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { limitFullCheck } from './harness/check.mjs';
import { MOTION } from './harness/clock.mjs';
import { DEVICES } from './harness/layout.mjs';
import { eventually, settled } from './harness/patience.mjs';
import { button, chooseFamily, endsAs, family, fragment, playToEnd, stage, tab } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

/** @typedef {import('playwright-core').Page} Page */

const SAFE = 'Is it safe?';
const BLOCK = 'Can it block?';

/** @type {(page: Page, name: string) => import('playwright-core').Locator} */
const question = (page, name) => page.getByRole('group', { name });

/** @type {(page: Page, name: string, word: string) => Promise<void>} */
const answers = (page, name, word) => page.getByRole('heading', { name: `${name} ${word}`, exact: true }).waitFor();

/** @param {import('playwright-core').Locator} element */
const isInView = (element) =>
  eventually(async () => {
    const { y, height } = await element.boundingBox();
    assert.ok(y >= 0 && y + height <= element.page().viewportSize().height, `${element} is at ${y}`);
  });

suite('the tab "Is it safe?"', (test) => {
  for (const [name, device] of Object.entries(DEVICES)) {
    test(
      `the split brain of 3PC plays within three choices of the home page, on a ${name}`,
      async ({ page, open }) => {
        await open();
        await chooseFamily(page, '3PC');
        await tab(page, SAFE).click();
        const watch = button(question(page, SAFE), 'Watch it happen');
        await isInView(watch);
        await watch.click();

        await button(page, 'Back to your run').waitFor();
        await button(page, 'Pause').waitFor();
        await isInView(stage(page));
        await playToEnd(page);
        await question(page, SAFE).getByText('A partition can split 3PC.').waitFor();
        await tab(page, 'Story').click();
        await endsAs(page, 'Went wrong');
      },
      { ...device, ...MOTION },
    );
  }

  test('"Ask your own question" checks the user’s run during a counterexample', async ({ page, open }) => {
    await open('#/play/2pc-commit');
    await tab(page, SAFE).click();
    await button(question(page, BLOCK), 'Watch it happen').click();
    await button(page, 'Back to your run').waitFor();
    await page.getByRole('link', { name: 'Ask your own question' }).click();
    await eventually(async () => assert.match(await fragment(page), /^#\/check\/2pc-commit/));
  });

  test(
    '"Is it safe?" shows the harm of a changed rule, although the protocol also fails without it',
    async ({ page, open }) => {
      // 3PC, with the mistake "Join elections after a restart".
      await open('#/play/1-TWbjAQAAzNwYwIGBAs2Dv-t-cMH');
      await tab(page, SAFE).click();
      await button(question(page, SAFE), 'Watch it happen').click();

      await button(page, 'Back to your run').waitFor();
      await button(page, 'Pause').waitFor();
      await playToEnd(page);
      await tab(page, 'Story').click();
      await endsAs(page, 'Went wrong');
      await page
        .getByText(/restarted/)
        .filter({ visible: true })
        .first()
        .waitFor();
    },
    MOTION,
  );

  test('"Is it safe?" keeps its answers while an example plays or another tab is open, and can return to the user’s run', async ({
    page,
    open,
  }) => {
    await open('#/play/2pc-commit@12/2');
    await answers(page, BLOCK, 'Yes');
    await button(question(page, BLOCK), 'Watch it happen').click();
    await page.keyboard.press('End');
    await eventually(async () => assert.doesNotMatch(await fragment(page), /2pc-commit/));
    await tab(page, 'Diagram').click();
    await tab(page, SAFE).click();
    await answers(page, SAFE, 'Yes');
    await page.getByText('What was searched').click();
    await page.getByRole('row', { name: /AC1 holds$/ }).waitFor();
    await question(page, SAFE)
      .getByText(/^No property is violated by/)
      .waitFor();
    await assertAccessible(page);

    await button(page, 'Back to your run').click();
    await eventually(async () => assert.equal(await fragment(page), '#/play/2pc-commit@12/2'));
  });

  test('"Is it safe?" says that a saga can stall half done, and plays such a run', async ({ page, open }) => {
    await open();
    await family(page, 'Saga').click();
    await tab(page, SAFE).click();
    await answers(page, BLOCK, 'Can stall half done');
    await question(page, BLOCK).getByText('The order is unfinished, and Checkout is down.').waitFor();
    await button(question(page, BLOCK), 'Watch it happen').click();
    await button(page, 'Back to your run').waitFor();
    await answers(page, BLOCK, 'Can stall half done');
  });

  test('changing the protocol clears the answers of "Is it safe?", and the new search can be stopped and continued', async ({
    page,
    open,
  }) => {
    await open('#/play/2pc-commit@0/2');
    await answers(page, BLOCK, 'Yes');

    // A worker that receives nothing never answers, so the search cannot finish before the click.
    await page.evaluate(() => {
      const post = Worker.prototype.postMessage;
      Worker.prototype.postMessage = () => undefined;
      globalThis.release = () => (Worker.prototype.postMessage = post);
    });
    // No answer is stored for this size.
    await page.evaluate(() => void (location.hash = '#/play/3pc-commit/2'));
    await answers(page, SAFE, 'Searching…');
    assert.equal(await page.locator('.safety-answer').count(), 0);
    await button(question(page, SAFE), 'Stop').click();
    await answers(page, SAFE, 'Stopped');

    await page.evaluate(() => void globalThis.release());
    await button(question(page, SAFE), 'Continue').click();
    await answers(page, SAFE, 'No');
  });

  test('the answers for a built-in variant need no worker, and a live search gives the same text', async ({
    page,
    open,
  }) => {
    await open('#/play/2pc-commit@0/2');
    const safe = question(page, SAFE);
    for (const name of [SAFE, BLOCK]) await question(page, name).getByText('Computed in advance').waitFor();
    assert.equal(page.workers().length, 0);
    const stored = await safe.innerText();

    await Promise.all([page.waitForEvent('worker'), button(safe, 'Search again').click()]);
    await answers(page, SAFE, 'Yes');
    assert.equal(await safe.innerText(), stored.replace(/\s*Search again\s*Computed in advance/, ''));
  });

  for (const cores of [1, 3]) {
    test(`a full check on ${cores} cores finds the same violation`, async ({ page, open }) => {
      await page.addInitScript((value) => Object.defineProperty(navigator, 'hardwareConcurrency', { value }), cores);
      let workers = 0;
      page.on('worker', () => (workers += 1));
      await open();
      await chooseFamily(page, '3PC');
      await tab(page, SAFE).click();
      const example = question(page, SAFE).locator('.safety-example');
      const stored = await example.innerText();

      await Promise.all([page.waitForEvent('worker'), button(question(page, SAFE), 'Search again').click()]);
      await answers(page, SAFE, 'No');
      assert.equal(await example.innerText(), stored);
      assert.equal(workers, cores === 1 ? 1 : cores + 1);
    });
  }

  test('an inconclusive "Is it safe?" has a button that checks a smaller case, and leaves the run alone', async ({
    page,
    open,
  }) => {
    await limitFullCheck(page);
    await open('#/play/3pc-commit/2');
    await answers(page, SAFE, 'Inconclusive');
    await button(question(page, SAFE), 'Check a smaller case').click();
    await answers(page, SAFE, 'No');
    await question(page, SAFE)
      .getByText(/about a smaller one, with participants reduced from 2 to 1\.$/)
      .waitFor();
    assert.equal(await fragment(page), '#/play/3pc-commit/2');
  });

  test('the next visit does not reopen the tab "Is it safe?", and loads no worker', async ({ page, open }) => {
    await page.addInitScript(() => location.protocol === 'about:' || localStorage.setItem('coordinator-details', '2'));
    await open();
    await button(page, 'Crash map').waitFor();
    await settled(page);
    assert.equal(await tab(page, 'Story').getAttribute('aria-selected'), 'true');
    assert.equal(page.workers().length, 0);
  });
});
