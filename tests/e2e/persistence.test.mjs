// The request that the browser keep the learner's saved work.
import assert from 'node:assert/strict';
import { editor, setSource } from './harness/editor.mjs';
import { live, predict } from './harness/learn.mjs';
import { eventually, settled } from './harness/patience.mjs';
import { suite } from './harness/suite.mjs';

/** @typedef {import('playwright-core').Page} Page */

const TASK = 'learn/tasks/two-phase-commit.html';

const requests = (/** @type {Page} */ page) => page.evaluate(() => Number(sessionStorage.requests ?? 0));

suite('persistent storage', (test) => {
  test('persistent storage is requested at the first saved work, and a week after a refusal', async ({
    page,
    open,
  }) => {
    await page.addInitScript(() => {
      navigator.storage.persist = () => {
        sessionStorage.requests = Number(sessionStorage.requests ?? 0) + 1;
        return Promise.reject(new TypeError('refused'));
      };
    });
    await open('lab.html#/design');
    await editor(page).waitFor();
    assert.equal(await requests(page), 0);

    await setSource(page, '// first');
    await eventually(async () => assert.equal(await requests(page), 1));

    await page.reload();
    await setSource(page, '// second');
    await settled(page);
    assert.equal(await requests(page), 1);

    await page.evaluate(() => {
      const eightDaysAgo = new Date(Date.now() - 8 * 24 * 60 * 60 * 1000);
      localStorage.setItem('coordinator-persistence-requested', eightDaysAgo.toISOString());
    });
    await setSource(page, '// third');
    await eventually(async () => assert.equal(await requests(page), 2));
  });

  test('an answer is saved in a browser without the Storage API', async ({ page, open }) => {
    await page.addInitScript(() => {
      delete Navigator.prototype.storage;
    });
    await open(TASK);
    await live(page);
    await predict(page, 'predict-1');
    await page.waitForFunction(() => localStorage.getItem('coordinator-learn'));
    assert.equal(await page.evaluate(() => localStorage.getItem('coordinator-persistence-requested')), null);
  });
});
