// The editor of a programming task: the folds of the supplied code, and the line at which a failure opens.
import assert from 'node:assert/strict';
import { outline } from '../../web/editor/supplied.js';
import { assertAccessible } from './harness/axe.mjs';
import { editor, markedLines, select, selection, setSource, source } from './harness/editor.mjs';
import { PHONE } from './harness/layout.mjs';
import { eventually, settled } from './harness/patience.mjs';
import { button, tab } from './harness/play.mjs';
import { STILL, check, chooseFromFiles, showsSource, taskSource } from './harness/programs.mjs';
import { suite } from './harness/suite.mjs';

/** @typedef {import('playwright-core').Page} Page */

const TO_REPLACE = 'Replace this line';

/** @param {number} number */
const task = (number, language = 'javascript') => `lab.html#/program/task/${number}/${language}`;

/** @param {Page} page */
const folds = (page) => page.getByRole('button', { name: /^Show \d+ supplied lines/ });

/**
 * @param {Page} page
 * @param {string} name
 */
const fold = (page, name) => folds(page).filter({ hasText: name });

/**
 * Waits until the editor shows a line without scrolling.
 * @param {Page} page
 * @param {string} text
 */
const showsLine = (page, text) =>
  eventually(async () => {
    const line = await page.locator('.cm-line').filter({ hasText: text }).first().boundingBox();
    const pane = await page.locator('.cm-scroller').boundingBox();
    assert.ok(line && pane && line.y >= pane.y && line.y + line.height <= pane.y + pane.height, text);
  });

/**
 * Returns the lines that would be folded in a text.
 * @param {string} text
 * @param {import('../../web/editor/supplied.js').Task} sources
 */
const hidden = (text, sources) =>
  outline(text, sources).folds.flatMap(({ first, last }) => text.split('\n').slice(first - 1, last));

suite('the editor of a task', (test) => {
  test('the folds of a task hide neither the instructions in the starter nor an edited line', async () => {
    for (let number = 1; number <= 15; number += 1) {
      for (const language of ['javascript', 'python']) {
        const starter = taskSource(number, 'starter', language);
        const answer = taskSource(number, 'answer', language);
        const sources = { starter, answer };
        const lines = starter.split('\n');
        const name = `task ${number} in ${language}`;

        const folded = hidden(starter, sources);
        assert.ok(folded.length > 0, name);
        assert.deepEqual(
          folded.filter((line) => !answer.includes(line) && !line.includes('Complete.')),
          [],
          name,
        );
        assert.ok(!answer.includes(lines[outline(starter, sources).start - 1]), name);

        for (let index = number % 7; index < lines.length; index += 7) {
          const edited = lines.with(index, `${lines[index]} MINE`).join('\n');
          assert.ok(!hidden(edited, sources).join().includes('MINE'), `${name}, line ${index + 1}`);
        }
      }
    }
  });

  test(
    'the editor opens at the code to write, also after a reload, a reset and a change of language',
    async ({ page, open }) => {
      const starter = taskSource(7, 'starter');
      await open(task(7));
      await showsLine(page, TO_REPLACE);
      await showsSource(page, starter);
      assert.ok(await editor(page).evaluate((field) => field !== document.activeElement));
      await assertAccessible(page);

      await fold(page, 'Coordinator').click();
      await fold(page, 'Coordinator').waitFor({ state: 'detached' });
      assert.equal(await source(page), starter);

      const edited = starter.replace('  preCommit() {\n', '  preCommit() { // mine\n');
      await setSource(page, edited);
      await page.getByText('Saved locally').waitFor();
      await page.reload();
      await fold(page, 'Coordinator').waitFor();
      await showsLine(page, '// mine');
      assert.equal(await source(page), edited);

      await chooseFromFiles(page, 'Reset to the starter');
      await fold(page, 'preCommit').waitFor();
      await showsLine(page, TO_REPLACE);

      await page.getByRole('combobox', { name: 'Language' }).selectOption('Python');
      await fold(page, 'pre_commit').waitFor();
      await showsLine(page, TO_REPLACE);
    },
    STILL,
  );

  test(
    'editing keys expand a fold instead of deleting it, and copying includes the folded text',
    async ({ page, open }) => {
      const starter = taskSource(7, 'starter');
      const first = starter.indexOf('  preCommit() {');
      const end = starter.indexOf('\n}\n\nserve(');
      await open(task(7));
      const opens = async (/** @type {number} */ caret, /** @type {string[]} */ ...keys) => {
        await fold(page, 'preCommit').waitFor();
        await select(page, caret);
        for (const key of keys) await page.keyboard.press(key);
        await fold(page, 'preCommit').waitFor({ state: 'detached' });
        assert.equal(await source(page), starter, keys.join());
        // This shortcut uses Control on macOS too.
        await page.keyboard.press('Control+Alt+[');
      };

      await opens(first - 1, 'ArrowDown', 'Enter');
      await opens(first - 1, 'Delete');
      await opens(first, 'Backspace');
      await opens(first, 'ControlOrMeta+Shift+K');
      await opens(end, 'Backspace');
      await opens(end + 1, 'Backspace');
      await opens(first - 1, 'Shift+ArrowDown', 'Shift+ArrowDown');
      await opens(0, 'ControlOrMeta+A', 'ControlOrMeta+C');
      assert.equal(await page.evaluate(() => navigator.clipboard.readText()), starter);

      await select(page, first);
      await page.keyboard.type('x');
      await showsLine(page, 'x  preCommit() {');
    },
    STILL,
  );

  test(
    'a failed check names the rule, the line and the run, and a button scrolls the editor to that line',
    async ({ page, open }) => {
      const wrong = taskSource(2, 'answer').replace(
        '    this.force(outcome.toLowerCase());\n    this.beginRound',
        '    this.beginRound',
      );
      await open(task(2));
      await setSource(page, wrong);
      await button(page, 'Check my solution').click();
      const goTo = check(page).getByRole('button', { name: /^Line \d/ });
      const line = Number(/\d+/.exec(await goTo.textContent())[0]);

      assert.match(await page.locator('.task-line.is-open').textContent(), /^Broken: .*Line \d.*Watch it happen/);
      assert.deepEqual(await markedLines(page, 'has-error'), [line]);
      await goTo.click();
      await showsLine(page, wrong.split('\n')[line - 1].trim());
      await check(page).getByText('The checks', { exact: true }).click();
      assert.doesNotMatch(await page.getByRole('list', { name: 'Checks' }).textContent(), /Not checked yet/);
    },
    STILL,
  );

  test(
    'a fold expands when the run executes a line inside it',
    async ({ page, open }) => {
      await open(task(7));
      await fold(page, 'Coordinator').waitFor();
      await tab(page, 'Run').click();
      await fold(page, 'Coordinator').waitFor({ state: 'detached' });

      // A new run does not scroll the editor, which draws only the lines near its viewport.
      await eventually(async () => {
        await page.locator('.cm-scroller').evaluate((it) => it.scrollBy(0, -100));
        assert.equal(await page.locator('.cm-line.acts').count(), 1);
      });
    },
    STILL,
  );

  test(
    'a solution with an unbounded counter does not pass, and the message names the variable',
    async ({ page, open }) => {
      const counting = taskSource(2, 'answer').replace(
        '  repeatDecision() {\n',
        '  retries = 0;\n\n  repeatDecision() {\n    this.retries += 1;\n',
      );
      await open(task(2));
      await setSource(page, counting);
      await button(page, 'Check my solution').click();
      await page
        .getByText(/The variable `?retries`? .* keeps growing.*maximum/)
        .first()
        .waitFor();
      assert.equal(await page.getByText(/Solved|^Pass\b/).count(), 0);
    },
    STILL,
  );

  test(
    'on a phone, opening a task does not scroll the page, and a failure has a button that selects its line',
    async ({ page, open }) => {
      await open(task(6));
      await showsLine(page, 'A missing vote and a missing ACK');
      await settled(page);
      assert.deepEqual(await page.evaluate(() => [scrollY, document.activeElement?.id]), [0, '']);
      await fold(page, 'awaits, decide').tap();
      await fold(page, 'awaits, decide').waitFor({ state: 'detached' });

      await button(page, 'Check my solution').tap();
      const goTo = check(page).getByRole('button', { name: /^Line \d/ });
      const line = Number(/\d+/.exec(await goTo.textContent())[0]);
      await goTo.tap();
      const text = taskSource(6, 'starter').split('\n')[line - 1];
      await eventually(async () => assert.equal(await selection(page), text));
      await editor(page).waitFor();
    },
    PHONE,
  );
});
