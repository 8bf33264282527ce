// The first view of Compare: crash maps, a table of answers, and the links to the other comparisons.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { MOTION } from './harness/clock.mjs';
import { PHONE } from './harness/layout.mjs';
import { eventually } from './harness/patience.mjs';
import { button, fragment, link } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const OVERVIEW = 'compare.html#/compare';
const TITLE = 'Which protocol survives which failure?';
const STILL = { reducedMotion: 'reduce' };

const heading = (page, name) => page.getByRole('heading', { name });
const map = (page, name) => page.getByRole('slider', { name: `Crash map of ${name}` });
const cells = (page) => page.getByRole('table').getByRole('button');

suite('the overview of Compare', (test) => {
  test(
    'the overview shows a crash map for each protocol, and a click on a map opens that crash in Play',
    async ({ page, open }) => {
      await open('#/compare');
      await heading(page, TITLE).waitFor();
      await eventually(async () => {
        assert.deepEqual(await page.locator('.map-row').allTextContents(), [
          'Two-phase commit Blocks at 24 of 39 moments',
          'Three-phase commit Blocks at none of 54 moments',
          'Paxos Commit Blocks at none of 43 moments',
        ]);
      });
      await assertAccessible(page);
      await map(page, 'Two-phase commit').locator('.blocked').click();
      await page.waitForURL(/#\/play\//);
      await page
        .getByRole('button', { name: /^Process C, .*(crashed|down)/i })
        .first()
        .waitFor();
    },
    STILL,
  );

  test(
    'each cell of the overview states its verdict in words, and links to a different run',
    async ({ page, open }) => {
      await open(OVERVIEW);
      await heading(page, 'Is three-phase commit safe if the network splits? No.').waitFor();
      assert.deepEqual(await cells(page).allTextContents(), [
        'Safe, but can block',
        'Safe',
        'Safe, but can block',
        'Safe',
        'Safe',
        'Can disagree',
        'Can disagree',
        'Can disagree',
        'Safe',
        'Safe',
        'Safe, but can block',
        'Safe',
        'Safe',
        'Safe',
        'Safe, but can block',
        'Safe; blocking not checked',
        'Can stall half done',
        'Safe, without isolation',
        'Can stall half done',
        'Safe, without isolation',
      ]);
      const runs = new Set();
      for (const cell of await cells(page).all()) {
        await cell.click();
        await cell.and(page.locator('[aria-pressed=true]')).waitFor();
        runs.add(await link(page, 'Watch it happen').getAttribute('href'));
      }
      assert.equal(runs.size, 16);
    },
    STILL,
  );

  test(
    'Back from the run of a cell restores the selected cell, which links to the fault matrix',
    async ({ page, open }) => {
      await open(OVERVIEW);
      await cells(page).first().click();
      await eventually(async () => assert.equal(await fragment(page), '#/compare?cell=2pc.F1'));
      await link(page, 'Watch it happen').click();
      await page.waitForURL(/#\/play\/2pc-coordinator-crash/);
      await button(page, 'Play').waitFor();
      await page.goBack();
      await heading(page, 'Is two-phase commit safe if one process crashes? Yes, but it can block.').waitFor();
      await page.getByText('What was searched').click();
      await page.getByText(/Safety is proved for 3 participants/).waitFor();
      await link(page, 'Show this cell in the fault matrix').click();
      await page
        .getByRole('region', { name: 'Selected cell' })
        .getByRole('heading', { name: /^2PC under crash-stop/ })
        .waitFor();
    },
    STILL,
  );

  test(
    'the run of a cell plays automatically, and the autoplay parameter is removed from the URL',
    async ({ page, open }) => {
      await open(OVERVIEW);
      await link(page, 'Watch it happen').click();
      await button(page, 'Pause').waitFor();
      await eventually(async () => assert.match(await fragment(page), /^#\/play\/3pc-split-brain(@\d+)?$/));
    },
    MOTION,
  );

  test(
    'the overview fits a phone, and links to the side-by-side view, from which Back returns',
    async ({ page, open }) => {
      await open('compare.html');
      await map(page, 'Paxos Commit').waitFor();
      assert.ok(await page.getByRole('main').evaluate((main) => main.scrollWidth <= main.clientWidth));
      for (const cell of [cells(page).first(), cells(page).last()]) {
        await cell.tap();
        await cell.and(page.locator('[aria-pressed=true]')).waitFor();
        await eventually(async () => {
          const [tapped, watch] = [await cell.boundingBox(), await link(page, 'Watch it happen').boundingBox()];
          assert.ok(tapped.y > 0 && tapped.y < watch.y, 'the cell stays in view');
          assert.ok(watch.y + watch.height <= PHONE.viewport.height, 'the explanation is scrolled into view');
        });
      }
      await assertAccessible(page);
      await link(page, 'Side by side').tap();
      await heading(page, 'The coordinator crashes after the votes').waitFor();
      await page.goBack();
      await heading(page, TITLE).waitFor();
    },
    { ...PHONE, ...STILL, colorScheme: 'dark' },
  );
});
