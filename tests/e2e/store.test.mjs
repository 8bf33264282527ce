// The network view of a key-value store: statements, rows, waits and anomalies.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { DEVICES, cardFlaws, overlapping } from './harness/layout.mjs';
import { settled } from './harness/patience.mjs';
import { card, choose, lastStep, process, stage, step } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const boxes = (page) => page.locator('.node').evaluateAll((all) => all.map((it) => it.getAttribute('style')));

suite('the picture of a store', (test) => {
  for (const [device, options] of Object.entries(DEVICES)) {
    test(
      `the cards of a store keep their size while a lost update plays, and a shard can be crashed, on a ${device}`,
      async ({ page, open }) => {
        await open('#/play/kv-lost-update@0');
        await process(page, 'T2').getByText('Write balance + $10').waitFor();
        const [first, end] = [await boxes(page), await lastStep(page)];
        while ((await step(page)) < end) {
          await page.keyboard.press('ArrowRight');
          await settled(page);
          assert.deepEqual(
            [...(await cardFlaws(page)), ...(await overlapping(page.locator('.node, .flight:not(.is-dot) .pill')))],
            [],
          );
          assert.deepEqual(await boxes(page), first);
        }
        await card(stage(page), 's1', 'Lost an update, balance \\$110 Should be \\$120 .*').waitFor();
        if (device === 'desktop') await assertAccessible(page);
        await choose(page, process(page, 's1').getByText('Not locked'), 'Crash here');
        await process(page, 's1').getByText('Crashed').waitFor();
      },
      { ...options, reducedMotion: 'reduce' },
    );
  }

  for (const viewport of [DEVICES.phone.viewport, { width: 375, height: 667 }]) {
    test(
      `the picture of a store keeps its height when the "Run next" buttons appear, on a phone ${viewport.height}px high`,
      async ({ page, open }) => {
        await page.addInitScript(() => {
          globalThis.heights = new Set();
          const record = () => {
            // The prerendered run is hidden, and so has no height.
            const height = document.querySelector('.stage-frame')?.clientHeight;
            if (height) globalThis.heights.add(height);
          };
          new MutationObserver(record).observe(document, { childList: true, subtree: true });
        });
        await open('#/play/kv-lost-update@0');
        await page.getByRole('group', { name: 'Run next' }).waitFor();
        await settled(page);
        const heights = await page.evaluate(() => [...globalThis.heights]);
        assert.equal(heights.length, 1, `the picture had the heights ${heights}`);
      },
      { ...DEVICES.phone, viewport },
    );
  }
});
