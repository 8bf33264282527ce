// A link does what its words say.
import assert from 'node:assert/strict';
import { MOTION } from './harness/clock.mjs';
import { button, fragment, link, step } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const MISTAKES = 'learn/reference/common-mistakes.html';

suite('a link that says Watch', (test) => {
  test('plays its run, under the title of its symptom', async ({ page, open }) => {
    for (const [path, least] of [['learn/tasks/two-phase-commit.html', 1], [MISTAKES, 50]]) {
      await open(path);
      const addresses = await page.locator('a[href*="#/play/"]', { hasText: /^Watch/ }).evaluateAll((links) => links.map(({ href }) => href));
      assert.ok(addresses.length >= least);
      assert.deepEqual(addresses.filter((address) => !address.endsWith('?autoplay')), []);
    }

    await link(page, 'Watch it').first().click();
    await button(page, 'Pause').waitFor();
    await page.getByRole('heading', { name: 'A customer is charged twice' }).waitFor();
  }, MOTION);

  test('only opens its run under reduced motion', async ({ page, open }) => {
    await open(MISTAKES);
    await link(page, 'Watch it').first().click();
    await button(page, 'Play').waitFor();
    assert.equal(await step(page), 0);
  });
});

suite('the link to Play', (test) => {
  test('returns from every page of Compare to the run of the user', async ({ page, open }) => {
    await open('#/play/3pc-split-brain@62');
    await button(page, 'Crash map').waitFor();
    const own = await fragment(page);

    for (const view of ['', '?table=cost', '?table=isolation', '/2pc-abort,3pc']) {
      await open(`compare.html#/compare${view}`);
      await link(page, 'Play').click();
      await button(page, 'Crash map').waitFor();
      await page.waitForURL((address) => address.hash === own);
    }
  });
});
