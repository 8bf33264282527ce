// Library runs fit Play's frame at their end. `SWEEP` opens all of them, rather than a sample.
import assert from 'node:assert/strict';
import { SIZES, clipped } from './harness/layout.mjs';
import { LIBRARY_RUNS } from './harness/library.mjs';
import { eventually, settled } from './harness/patience.mjs';
import { button, card, choose, faultButton, outcome, showCrashMap } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

/** Each family, with the longest causes and the most chips. */
const SAMPLE = [
  '2pc-commit',
  '3pc-split-brain',
  'paxos-commit-partition',
  'm29-undone-says-done',
  'saga-events-stuck',
  'kv-no-read-wait',
  'm10-old-coordinator',
  'workflow-parallel',
  'kv-lost-update',
];
const RUNS = process.env.SWEEP ? LIBRARY_RUNS : SAMPLE;

/** A user's own protocol shows its name instead of the controls. */
const SYSTEM = ['.families', '#variant', '.size'].map((control) => `${control}, .own-system`);
const ON_DESKTOP = [...SYSTEM, '.fault-buttons', '.stage-counters', '.conclusion-outcome', '.conclusion .actions'];
const ON_PHONE = [
  '.play-title',
  '.protocol-button, .own-system',
  '.size, .own-system',
  '.fault-buttons',
  '.stage-slot',
  '.conclusion-outcome',
  '.play-button',
  '.message-count',
];
const PARTS = `.own-system, .families, #variant, .protocol-button, .size, .run-tools > button, .picker, .dashboard > h2, .fault-buttons, .fault-hint, .fault-chips,
  .stage-slot, .narration, .buttons, .beats, .crash-map-toggle, .crash-map select, .crash-bar, .run-next, .stage-counters > li, .cost-row > button, .tabs,
  .message-count, .play-title, .play-problem, .conclusion-outcome, .conclusion-reasons, .conclusion .actions > *, .start-tour, .notice`;

/** Runs in the page. Describes each part that is out of view, overlaps another, or hides some of its text. */
function flaws({ inView, parts, whole }) {
  const name = (element) => element.className || element.textContent;
  const isInside = (box) => box.top >= 0 && box.left >= 0 && box.bottom <= innerHeight && box.right <= innerWidth;
  const overlap = (a, b) =>
    a.left < b.right - 1 && b.left < a.right - 1 && a.top < b.bottom - 1 && b.top < a.bottom - 1;

  const hidden = inView.filter((selector) => !isInside(document.querySelector(selector).getBoundingClientRect()));
  const cut = whole
    .map((selector) => document.querySelector(selector))
    .filter((element) => element.scrollHeight > element.clientHeight + 1);
  const shown = [...document.querySelectorAll(parts)].filter((element) => element.checkVisibility());
  // The page scrolls beneath a phone's playback bar.
  const isFixed = (element) => getComputedStyle(element.closest('.transport-row') ?? element).position === 'fixed';
  const collide = (one, other) =>
    isFixed(one) === isFixed(other) && overlap(one.getBoundingClientRect(), other.getBoundingClientRect());
  const pairs = shown.flatMap((one, index) =>
    shown
      .slice(0, index)
      .filter((other) => collide(one, other))
      .map((other) => [one, other]),
  );

  return [
    ...hidden.map((selector) => `${selector} is out of view`),
    ...cut.map((element) => `${name(element)} hides ${element.scrollHeight - element.clientHeight} px`),
    ...pairs.map(([one, other]) => `${name(one)} overlaps ${name(other)}`),
  ];
}

/** Runs in the page. Describes each title of the timeline that leaves its beat or the bar, or that overlaps another. */
function titleFlaws() {
  const titles = [...document.querySelectorAll('.beat, .beats-outline, .beats-now')]
    .map((element) => {
      const range = document.createRange();
      range.selectNodeContents(element);
      return {
        text: element.textContent,
        box: range.getBoundingClientRect(),
        room: element.closest('.beat, .beats').getBoundingClientRect(),
      };
    })
    .filter(({ box }) => box.width > 0);

  const isClipped = ({ box, room }) =>
    box.left < room.left - 1 || box.right > room.right + 1 || box.bottom > room.bottom + 2;
  const isCovered = ({ box }) =>
    titles.some((other) => other.box !== box && other.box.left < box.right && box.left < other.box.right);
  return titles
    .filter((title) => isClipped(title) || isCovered(title))
    .map(({ text }) => `the title “${text}” does not fit`);
}

const CHECKS = {
  desktop: { inView: ON_DESKTOP, whole: ['.conclusion-reasons', '.side-column', '.story', '.narration', '.cost-row'] },
  laptop: { inView: ON_DESKTOP, whole: ['.side-column', '.story', '.narration', '.cost-row'] },
  phone: { inView: ON_PHONE, whole: [] },
};

suite('a library run at its end', (test) => {
  test('every run of the sample exists in the library', async () => {
    assert.deepEqual(
      SAMPLE.filter((id) => !LIBRARY_RUNS.includes(id)),
      [],
    );
  });

  test('the labels of the acceptors do not overflow their cards with 32 participants', async ({ page, open }) => {
    await open('#/play/paxos-commit-happy@4294967295');
    await page.getByLabel('Participants').fill('32');
    await page.keyboard.press('Enter');
    await card(page, 'p32', 'Committed').waitFor();

    const overflows = (label) =>
      label.getBoundingClientRect().left + label.scrollWidth > label.closest('.node').getBoundingClientRect().right + 1;
    for (const [size, { viewport }] of Object.entries(SIZES)) {
      await page.setViewportSize(viewport);
      await settled(page);
      assert.equal(await page.locator('.acceptor .node-state:visible').first().evaluate(overflows), false, size);
    }
  });

  test('the conclusion of a blocked run has its question and one main button, and its crash map shows the phases from Prepare to Commit', async ({
    page,
    open,
  }) => {
    await open('#/play/1RJegTAMQBQMAAQAEAAEDWUVTAAsyDrHdmJcK');
    await button(page, 'Change the waiting rule').waitFor();
    await button(page, "Why can't they just decide?").waitFor();
    assert.equal(await outcome(page).locator('button:not(.plain)').count(), 2);

    await showCrashMap(page);
    await eventually(async () =>
      assert.match(await page.locator('.crash-titles').textContent(), /^PrepareVote.*Commit/),
    );
  });

  test(
    'the label of a fault chip is not clipped, even in a wide font',
    async ({ page, open }) => {
      await open('#/play/165hoqwYCBQwDAQEQBQMAAQAEAAEDWUVTAAsbDQoOo5Hj3wU');
      await choose(page, faultButton(page, 'Vote NO'), /Inventory/);
      await button(page, 'Inventory votes NO').waitFor();
      await page.addStyleTag({ content: ':root { --font: "DejaVu Sans"; }' });
      assert.deepEqual(await clipped(page.locator('.fault-chips, .fault-chips li > :first-child')), []);
    },
    SIZES.laptop,
  );

  test(
    'the three counters of Paxos Commit fit beside a wide panel',
    async ({ page, open }) => {
      await open('#/play/paxos-commit-happy@4294967295/5');
      await page.locator('.stage-counters').waitFor();
      await page.addStyleTag({ content: ':root { --font: "DejaVu Sans"; }' });
      for (const width of [1024, 1280, 1440]) {
        await page.setViewportSize({ width, height: 768 });
        await settled(page);
        assert.deepEqual(await clipped(page.locator('.cost-row')), [], `at ${width} px`);
      }
    },
    SIZES.laptop,
  );

  // Several tests, so that a sweep prints its progress.
  for (let first = 0; first < RUNS.length; first += SAMPLE.length) {
    const runs = RUNS.slice(first, first + SAMPLE.length);
    test(`the end of each library run fits the tested window sizes, in the batch that starts with ${runs[0]}`, async ({
      page,
      open,
    }) => {
      const found = [];
      for (const id of runs) {
        await open(`#/play/${id}@4294967295`);
        await outcome(page).waitFor();
        for (const [size, checks] of Object.entries(CHECKS)) {
          await page.setViewportSize(SIZES[size].viewport);
          await settled(page);
          const here = [
            ...(await page.evaluate(flaws, { ...checks, parts: PARTS })),
            ...(await page.evaluate(titleFlaws)),
          ];
          found.push(...here.map((flaw) => `${id} on a ${size}: ${flaw}`));
        }
      }
      assert.deepEqual(found, []);
    });
  }
});
