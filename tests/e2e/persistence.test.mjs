// The request that the browser keep the learner's saved work.
import assert from 'node:assert/strict';
import { live } from './harness/learn.mjs';
import { eventually, settled } from './harness/patience.mjs';
import { suite } from './harness/suite.mjs';

/** @typedef {import('playwright-core').Page} Page */

const TASK = 'learn/tasks/two-phase-commit.html';

/** Passes the task's code as another tab would, and waits for the page to show it. */
async function finish(/** @type {Page} */ page) {
  await page.evaluate(() => {
    localStorage.setItem(
      'coordinator-learn',
      JSON.stringify({ version: 1, solved: ['programs/two-phase-commit#passed'] }),
    );
    dispatchEvent(new Event('storage'));
  });
  await page.getByText('Task complete.').waitFor();
}

const requests = (/** @type {Page} */ page) => page.evaluate(() => Number(sessionStorage.requests ?? 0));

suite('persistent storage', (test) => {
  test('persistent storage is requested once, after the first completed task, even if the browser refuses', async ({
    page,
    open,
  }) => {
    await page.addInitScript(() => {
      navigator.storage.persist = () => {
        sessionStorage.requests = Number(sessionStorage.requests ?? 0) + 1;
        return Promise.reject(new TypeError('refused'));
      };
    });
    await open(TASK);
    await page.getByText('To complete the task').waitFor();
    assert.equal(await requests(page), 0);

    await finish(page);
    await eventually(async () => assert.equal(await requests(page), 1));

    await page.reload();
    await live(page);
    await page.getByText('Task complete.').waitFor();
    await settled(page);
    assert.equal(await requests(page), 1);
  });

  test('a task can be completed in a browser without the Storage API', async ({ page, open }) => {
    await page.addInitScript(() => {
      delete Navigator.prototype.storage;
    });
    await open(TASK);
    await finish(page);
    await settled(page);
    assert.equal(await page.evaluate(() => localStorage.getItem('coordinator-persistence-requested')), null);
  });
});
