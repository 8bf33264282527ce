// A link labelled "Watch" plays its run automatically, and the link to Play returns to the user's run.
import assert from 'node:assert/strict';
import { MOTION } from './harness/clock.mjs';
import { eventually } from './harness/patience.mjs';
import { button, fragment, link, step } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const MISTAKES = 'learn/reference/common-mistakes.html';

suite('a link that says Watch', (test) => {
  test(
    'a Watch link in Learn plays its run automatically, with the symptom as the title',
    async ({ page, open }) => {
      for (const [path, least] of [
        ['learn/tasks/two-phase-commit.html', 1],
        [MISTAKES, 50],
      ]) {
        await open(path);
        const addresses = await page
          .locator('a[href*="#/play/"]', { hasText: /^Watch/ })
          .evaluateAll((links) => links.map(({ href }) => href));
        assert.ok(addresses.length >= least);
        assert.deepEqual(
          addresses.filter((address) => !address.endsWith('?autoplay')),
          [],
        );
      }

      await link(page, 'Watch it').first().click();
      await button(page, 'Pause').waitFor();
      await page.getByRole('heading', { name: 'A customer is charged twice' }).waitFor();
    },
    MOTION,
  );

  test(
    'an autoplay link also plays in a tab that already has Play open',
    async ({ page, open }) => {
      await open('#/play/2pc-abort@3');
      await button(page, 'Crash map').waitFor();
      await open('#/play/m4-aborts-alone?autoplay');
      await button(page, 'Pause').waitFor();
    },
    MOTION,
  );

  test('the link to a failed run of a batch simulation in Compare has the autoplay parameter', async ({
    page,
    open,
  }) => {
    await open('compare.html#/compare/3pc-split-brain,2pc?at=0');
    await button(page, 'Simulate 1,000 runs of each').click();
    assert.match(await link(page, 'Watch one go wrong').first().getAttribute('href'), /#\/play\/.*\?autoplay$/);
  });

  test(
    '"Watch it happen" starts playback after a programming task fails its check',
    async ({ page, open }) => {
      await open('lab.html#/program/task/1/javascript');
      await button(page, 'Check my solution').click();
      await eventually(async () => {
        await page.clock.runFor(100);
        assert.ok(await button(page, 'Watch it happen').first().isVisible());
      });
      await button(page, 'Watch it happen').first().click();
      await button(page, 'Pause').waitFor();
    },
    MOTION,
  );

  test('with reduced motion, a Watch link opens its run without playing it', async ({ page, open }) => {
    await open(MISTAKES);
    await link(page, 'Watch it').first().click();
    await button(page, 'Play').waitFor();
    assert.equal(await step(page), 0);
  });
});

suite('the link to Play', (test) => {
  test('the link to Play returns to the user’s last run from the overview, the cost and isolation tables and a comparison', async ({
    page,
    open,
  }) => {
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
