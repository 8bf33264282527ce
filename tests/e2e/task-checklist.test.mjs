// The checklist of a task: its marks, its tabs and its layout.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { markedLines, setSource } from './harness/editor.mjs';
import { PHONE, outOfView } from './harness/layout.mjs';
import { eventually, settled } from './harness/patience.mjs';
import { button, cardsShow, endsAs, stage, step, tab } from './harness/play.mjs';
import { STILL, check, checkSolution, showsSource, taskSource, variables } from './harness/programs.mjs';
import { suite } from './harness/suite.mjs';

/** @typedef {import('playwright-core').Page} Page */

const LAPTOP = { ...STILL, viewport: { width: 1280, height: 720 } };

/** @param {number} number */
const task = (number) => `lab.html#/program/task/${number}/javascript`;

/** @param {Page} page */
const reason = (page) => page.getByRole('region', { name: 'Broken rule' });

/**
 * Returns the marks as a screen reader hears them. The last is that of the whole runs.
 * @param {Page} page
 */
const marks = async (page) =>
  (await page.locator('.line-mark').allTextContents()).map((text) => text.replace(': ', ''));

/**
 * Returns the classes of the elements outside the editor that scroll.
 * @param {Page} page
 */
const scrolling = (page) =>
  page.locator('main, .task-pane *').evaluateAll((elements) =>
    elements
      .filter((element) => /auto|scroll/.test(getComputedStyle(element).overflow))
      .filter(
        (element) => element.scrollHeight > element.clientHeight + 1 || element.scrollWidth > element.clientWidth + 1,
      )
      .map((element) => element.className)
      .join(),
  );

/**
 * Asserts that the goal, the count and the main button are in view, and that at most one element outside the editor scrolls.
 * @param {Page} page
 */
async function assertLayout(page) {
  const { width, height } = page.viewportSize();
  for (const part of [page.locator('.task-goal'), page.locator('.rule-count'), button(page, 'Check my solution')]) {
    const box = await part.boundingBox();
    assert.ok(box.y >= 0 && box.y + box.height <= height && box.x + box.width <= width, String(part));
  }
  assert.match(await scrolling(page), /^(task-panel|task-run)?$/);
}

/**
 * Asserts that the count, Play and some parts of the run are in view, and that only the page as a whole scrolls.
 * @param {Page} page
 * @param {string[]} parts
 */
async function assertWholeRun(page, parts) {
  await settled(page);
  assert.deepEqual(await page.evaluate(outOfView, ['.rule-count', ...parts, '.play-button']), []);
  assert.equal(await scrolling(page), 'task-parts shows-run');
}

suite('the checklist of a task', (test) => {
  test(
    'the status marks of the checklist have text labels, fade after an edit, and all say that the rules hold after a pass',
    async ({ page, open }) => {
      await open(task(1));
      await check(page).getByText('5 rules', { exact: true }).waitFor();
      assert.deepEqual(await marks(page), Array(6).fill('Not checked yet'));

      await checkSolution(page);
      const ofStarter = ['Holds so far', 'Broken', 'Broken', 'Not reached', 'Not reached', 'Failed'];
      assert.deepEqual(await marks(page), ofStarter);

      const [first] = await markedLines(page, 'has-error');
      await page.getByRole('button', { name: /^Broken: NO arrives/, expanded: false }).press('Enter');
      await reason(page)
        .getByText(/^When .*"NO"/)
        .waitFor();
      assert.equal(await reason(page).count(), 1);
      await eventually(async () => assert.deepEqual(await markedLines(page, 'has-error'), [first + 2]));

      await setSource(page, taskSource(1, 'answer'));
      await check(page).getByText('1 of 5 rules held').waitFor();
      assert.deepEqual(
        await marks(page),
        ofStarter.map((word) => `${word} in the last check`),
      );
      assert.ok(
        await page
          .locator('.line-mark > svg')
          .first()
          .evaluate((mark) => Number(getComputedStyle(mark).opacity) < 0.5),
      );
      await assertAccessible(page);

      await checkSolution(page);
      assert.deepEqual(await marks(page), [...Array(5).fill('Holds'), 'Passed']);
      await check(page)
        .getByText(/^Pass:/)
        .waitFor();
      await setSource(page, '// changed');
      await check(page)
        .getByText(/^Pass:/)
        .waitFor({ state: 'detached' });
    },
    LAPTOP,
  );

  test(
    'the checklist first marks only the failed rule, then expands it and marks the passed rules in one update',
    async ({ page, open }) => {
      await open(task(2));
      const states = await check(page).evaluateHandle((pane) => {
        const seen = new Set();
        const parts = ['.task-line.fails', '.task-line.is-open', '.task-line.holds'];
        const record = () => seen.add(parts.filter((selector) => pane.querySelector(selector)).length);
        new MutationObserver(record).observe(pane, { subtree: true, childList: true });
        return seen;
      });
      await checkSolution(page);
      assert.deepEqual(await states.evaluate((seen) => [...seen].filter(Boolean)), [1, 3]);
    },
    LAPTOP,
  );

  test(
    'a new check keeps the expanded rule open while that rule is broken, and does not scroll the editor',
    async ({ page, open }) => {
      const opened = (name) => page.getByRole('button', { name, expanded: true }).waitFor();
      const scrolled = () => page.locator('.cm-scroller').evaluate((scroller) => scroller.scrollTop);
      const padding = '// A comment.\n'.repeat(80);
      const hasty = taskSource(1, 'answer').replace(
        "if (this.missing.size === 0) this.decide('COMMIT')",
        "this.decide('COMMIT')",
      );
      await open(task(1));
      await setSource(page, padding + hasty.replace("this.decide('ABORT');", ''));
      await page.locator('.cm-scroller').evaluate((scroller) => scroller.scrollTo(0, 0));
      await checkSolution(page);
      await opened(/^Broken: (All have voted )?YES/);
      assert.equal(await scrolled(), 0);

      await page.getByRole('button', { name: /^Broken: NO arrives/ }).click();
      await eventually(async () => assert.ok((await scrolled()) > 0));
      await setSource(page, hasty.replace("this.decide('ABORT');", '// Nothing yet.'));
      await checkSolution(page);
      await opened(/^Broken: NO arrives/);
      assert.equal(await button(page, 'Watch it happen').count(), 1);

      await setSource(page, hasty);
      await checkSolution(page);
      await opened(/^Broken: (All have voted )?YES/);
      await button(page, 'Watch it happen').click();
      await page
        .locator('.run-rule')
        .getByText(/^Broken rule “(All have voted )?YES/)
        .waitFor();
    },
    LAPTOP,
  );

  test(
    'the editor wraps a long line with a hanging indent',
    async ({ page, open }) => {
      await open(task(1));
      await setSource(page, `      const words = '${'word '.repeat(40)}';`);
      const starts = await page.locator('.cm-line').evaluate((line) => {
        const range = document.createRange();
        range.setStartBefore(line.querySelector('span'));
        range.setEndAfter(line.lastChild);
        const rows = Map.groupBy([...range.getClientRects()], (box) => Math.round(box.top));
        return [...rows.values()].map((boxes) => Math.min(...boxes.map((box) => box.left)));
      });
      assert.ok(starts.length > 1 && starts.slice(1).every((left) => left > starts[0]), String(starts));
    },
    LAPTOP,
  );

  test(
    'a rule from an earlier task is collapsed until the solution breaks it',
    async ({ page, open }) => {
      await open(task(2));
      const fold = check(page).getByText(/^5 rules from task 1/);
      await fold.waitFor();
      assert.ok(await check(page).getByText('All have voted YES').isHidden());

      await setSource(
        page,
        taskSource(2, 'answer').replace("if (this.missing.size === 0) this.decide('COMMIT')", "this.decide('COMMIT')"),
      );
      for (let round = 0; round < 2; round += 1) {
        await checkSolution(page);
        await page.getByRole('button', { name: /^Broken: All have voted YES/, expanded: true }).waitFor();
        await fold.click();
      }
    },
    LAPTOP,
  );

  for (const [name, options] of Object.entries({ laptop: LAPTOP, phone: PHONE })) {
    // A phone gives a run the room of the header.
    const assertRunLayout = options.hasTouch ? assertWholeRun : assertLayout;

    test(
      `on a ${name}, the checklist, the run and the API tab keep their main parts in view`,
      async ({ page, open }) => {
        const press = options.hasTouch ? 'tap' : 'click';
        await open(task(2));
        await assertLayout(page);
        await checkSolution(page);
        await assertLayout(page);

        await button(page, 'Watch it happen')[press]();
        await variables(page).waitFor();
        await assertRunLayout(page, ['.stage-slot', '.now-words']);
        await button(page, 'Explain this run')[press]();
        await assertRunLayout(page, ['.conclusion-outcome', '.conclusion-reasons li']);
        await assertAccessible(page);
        await page.getByTitle('Move by single steps')[press]();
        await button(page, 'Next step').waitFor();

        await tab(page, 'API')[press]();
        await page.getByRole('heading', { name: 'In this task' }).waitFor();
        await assertLayout(page);
      },
      options,
    );
  }

  test(
    'the tabs of a task can be operated by keyboard, and faults can be injected in the Run tab',
    async ({ page, open }) => {
      await open(task(2));
      await showsSource(page, taskSource(2, 'starter'));
      await tab(page, 'Rules').press('ArrowRight');
      await endsAs(page, 'Committed');
      await page.keyboard.press('Tab');
      await page.keyboard.press('Home');
      await page.keyboard.press('ArrowRight');
      await button(stage(page), 'Crash Checkout').click();
      await cardsShow(page, 'crashed', ['C']);

      await checkSolution(page);
      await button(page, 'Watch it happen').press('Enter');
      await page.getByRole('tabpanel', { name: 'Run' }).and(page.locator(':focus')).waitFor();
      await page.keyboard.press('Home');
      await eventually(async () => assert.equal(await step(page), 0));
    },
    LAPTOP,
  );

  test('the browser revalidates a cached task file, which may be from an earlier release', async ({ page, open }) => {
    const [request] = await Promise.all([page.waitForRequest('**/programs/1.json'), open(task(1))]);
    assert.equal(await request.headerValue('cache-control'), 'max-age=0');
  });
});

suite('the required reactions in a checklist', (test) => {
  const ownLines = (page) => page.locator('.checklist > div .task-line');
  const folded = (page) => ownLines(page).getByText('Show the reaction');

  test(
    'the required reaction of a rule is collapsed until Enter expands it or the rule is the first broken rule',
    async ({ page, open }) => {
      await open(task(4));
      const line = page.getByRole('button', { name: /It starts\s*: / });
      await line.waitFor();
      assert.deepEqual([await folded(page).count(), await line.getAttribute('aria-expanded')], [5, 'false']);
      await assertAccessible(page);

      await line.focus();
      await page.keyboard.press('Enter');
      await line.and(page.locator(':focus[aria-expanded=true]')).getByText('Enter EXECUTING').waitFor();

      await checkSolution(page);
      await reason(page).waitFor();
      await page.locator('.task-line.is-open').getByText('Send DO for the next step').waitFor();
      assert.equal(await folded(page).count(), 3);
      await assertAccessible(page);
    },
    STILL,
  );

  test(
    'all reactions in the checklist expand after the solution passes',
    async ({ page, open }) => {
      await open(task(4));
      await setSource(page, taskSource(4, 'answer'));
      await checkSolution(page);
      await page.getByText(/^Pass/).first().waitFor();
      assert.equal(await folded(page).count(), 0);
    },
    STILL,
  );

  test(
    '"Show all" keeps the reactions expanded in a later task, and task 1 starts with its reactions expanded',
    async ({ page, open }) => {
      await open(task(1));
      await ownLines(page).first().waitFor();
      assert.deepEqual([await folded(page).count(), await button(page, 'Show all').count()], [0, 0]);

      await open(task(2));
      await button(page, 'Show all').tap();
      await page.goto('about:blank');
      await open(task(13));
      await ownLines(page).getByText('Only restore COMPLETED or COMPENSATED').waitFor();

      await button(page, 'Fold them again').tap();
      await eventually(async () => assert.equal(await folded(page).count(), 5));
    },
    { ...STILL, ...PHONE },
  );
});
