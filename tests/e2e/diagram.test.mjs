// The sequence diagram, live and as a figure, measured in the browser's own fonts.
import assert from 'node:assert/strict';
import { PHONE } from './harness/layout.mjs';
import { live } from './harness/learn.mjs';
import { eventually } from './harness/patience.mjs';
import { suite } from './harness/suite.mjs';

/** @typedef {import('playwright-core').Page} Page */

const LESSON = 'learn/concepts/blocking.html';
const STILL = { reducedMotion: 'reduce', viewport: { width: 1280, height: 720 } };

/**
 * Opens the first figure of a lesson as a player, and returns its diagram and slider.
 * @param {Page} page
 * @param {(url: string) => Promise<void>} open
 */
async function play(page, open) {
  await open(LESSON);
  await live(page);
  await page
    .getByRole('button', { name: /^▶ Play th/ })
    .first()
    .click();
  await page.getByRole('button', { name: 'Sequence diagram', exact: true }).first().click();
  const diagram = page.locator('.space-time').first();
  await diagram.locator('.st-result').first().waitFor();
  return diagram;
}

/**
 * Returns the texts of a drawing that are too small, overlap another, or leave their box.
 * @param {Element} root
 */
function illegible(root) {
  const texts = [...root.querySelectorAll('text')].filter((it) => it.textContent);
  const boxes = texts.map((it) => it.getBoundingClientRect());
  const isBad = (/** @type {SVGTextElement} */ text, /** @type {number} */ nth) => {
    const box = boxes[nth];
    const frame = text.closest('.st-mark, .st-result')?.querySelector('rect')?.getBoundingClientRect();
    const overlaps = (/** @type {DOMRect} */ it) =>
      it.left < box.right && box.left < it.right && it.top + 2 < box.bottom && box.top + 2 < it.bottom;
    const spills = frame && (box.left < frame.left || box.right > frame.right);
    return Number.parseFloat(getComputedStyle(text).fontSize) < 12 || spills || boxes.slice(0, nth).some(overlaps);
  };
  return texts.length === 0 ? ['there is no text'] : texts.filter(isBad).map((it) => it.textContent);
}

suite('the sequence diagram', (test) => {
  test(
    'the sequence diagram fits the whole run, ends each lane with the final state of its process, and can be zoomed',
    async ({ page, open }) => {
      const diagram = await play(page, open);
      const hidden = () => diagram.locator('.st-scroll').evaluate((it) => it.scrollWidth - it.clientWidth);
      await eventually(async () => assert.equal(await hidden(), 0));
      assert.deepEqual(await diagram.locator('.st-result').allTextContents(), [
        'down',
        'blocked',
        'blocked',
        'blocked',
      ]);
      assert.equal(await diagram.locator('.st-label', { hasText: 'VOTE-REQ' }).count(), 1);
      assert.deepEqual(await diagram.evaluate(illegible), []);
      await diagram.getByRole('button', { name: '+ zoom in' }).click();
      await eventually(async () => assert.ok((await hidden()) > 0));
      await page.keyboard.press('0');
      await eventually(async () => assert.equal(await hidden(), 0));
      assert.ok(await diagram.getByRole('button', { name: /zoom out/ }).isDisabled());
    },
    STILL,
  );

  test(
    'a click in the sequence diagram seeks to an event or selects a message, without a redraw',
    async ({ page, open }) => {
      const diagram = await play(page, open);
      const cursor = () => diagram.locator('.st-cursor').evaluate((it) => it.getBoundingClientRect().left);
      for (const mark of [diagram.locator('.st-mark-crash'), diagram.locator('.st-mark-forced').first()]) {
        await mark.click();
        const box = await mark.locator('rect').elementHandle();
        const edge = () => box.evaluate((it) => it.getBoundingClientRect().right);
        await eventually(async () => assert.ok(Math.abs((await cursor()) - (await edge())) < 12));
      }
      const drawn = await diagram.locator('.st-run').elementHandle();
      const before = await cursor();
      await diagram.locator('.st-mark-crash').click();
      await eventually(async () => assert.ok((await cursor()) > before));
      await diagram.locator('.st-label', { hasText: 'VOTE-REQ' }).click();
      await diagram.locator('.st-picked .st-arrow[data-target=m0]').waitFor({ state: 'attached' });
      assert.ok(await drawn.evaluate((it) => it.isConnected));
    },
    STILL,
  );

  test('the SVG diagrams of a crash, a partition, Paxos Commit and a saga have legible labels', async ({
    page,
    url,
  }) => {
    for (const run of ['2pc-coordinator-crash', '3pc-split-brain', 'paxos-commit-leader-crash', 'checkout-last-item']) {
      await page.goto(`${url}learn/figures/${run}.svg`);
      assert.deepEqual(await page.locator('.st').evaluate(illegible), [], run);
    }
  });

  test('an SVG diagram follows the system theme, unless its URL names a theme', async ({ page, url }) => {
    const paper = () => page.locator('.st-paper').evaluate((it) => getComputedStyle(it).fill);
    const [light, dark] = ['rgb(255, 255, 255)', 'rgb(28, 31, 37)'];
    for (const [colorScheme, fragment, expected] of [
      ['light', '', light],
      ['light', '#dark', dark],
      ['dark', '#light', light],
      ['dark', '', dark],
    ]) {
      await page.emulateMedia({ colorScheme });
      await page.goto(`${url}learn/figures/2pc-commit.svg${fragment}`);
      await eventually(async () => assert.equal(await paper(), expected));
    }
  });

  test(
    'a diagram in a lesson fills the available width on a desktop, a tablet and a phone, and is never scaled down',
    async ({ page, open }) => {
      await open(LESSON);
      await live(page);
      const picture = page.locator('.picture').first();
      await picture.scrollIntoViewIfNeeded();
      for (const width of [1440, 768, 390]) {
        await page.setViewportSize({ ...PHONE.viewport, width });
        const measure = (/** @type {HTMLImageElement} */ it) => {
          const room = it.closest('.picture').clientWidth;
          return it.naturalWidth > 0 && it.naturalWidth <= room && it.clientWidth === room;
        };
        await eventually(async () => assert.ok(await picture.locator('img:visible').evaluate(measure), `${width} px`));
      }
    },
    STILL,
  );
});
