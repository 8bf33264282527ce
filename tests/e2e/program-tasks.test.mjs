// Programming tasks in the Lab, and their saved solutions.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { markedLines, selection, setSource } from './harness/editor.mjs';
import { PHONE } from './harness/layout.mjs';
import { record } from './harness/learn.mjs';
import { eventually } from './harness/patience.mjs';
import { button, cardsShow, crashMap, endsAs, link, outcome, stage, step, tab } from './harness/play.mjs';
import {
  STILL,
  check,
  chooseFromFiles,
  download,
  file,
  restoreBackup,
  showsSource,
  taskSource,
  variables,
} from './harness/programs.mjs';
import { suite } from './harness/suite.mjs';

const task = (number) => `lab.html#/program/task/${number}/javascript`;
const key = (number) => `coordinator-program-task/${number}/javascript`;
const stored = (page, number) => page.evaluate((key) => localStorage.getItem(key), key(number));
const own = (number) => `// mine\n${taskSource(number, 'answer')}`;

async function openProgress(page, url) {
  await page.goto(`${url}learn/index.html`);
  await page.getByText('Export, import or reset your progress').click();
}

suite('programming tasks', (test) => {
  test(
    'the starter fails and offers hints, and a solution passes and can be the start of the next task',
    async ({ page, open }) => {
      await open(task(1));
      await showsSource(page, taskSource(1, 'starter'));
      assert.match(await link(page, 'Lesson').getAttribute('href'), /two-phase-commit\.html#implement-it$/);
      await button(page, 'Check my solution').click();
      await check(page).getByText('2 rules are broken.').waitFor();
      await check(page).getByText('The checks', { exact: true }).click();
      assert.match(
        await page.getByRole('list', { name: 'Checks' }).textContent(),
        /^Failed: Every process commits.*\d+ other checks did not run\.$/,
      );
      const hints = page.getByRole('list', { name: 'Hints' }).getByRole('listitem');
      for (const [shown, label] of ['Show a hint', 'Another hint'].entries()) {
        await eventually(async () => assert.equal(await hints.count(), shown));
        await button(page, label).click();
      }
      await assertAccessible(page);

      await setSource(page, own(1));
      await check(page)
        .getByText(/^The source has changed since this check/)
        .waitFor();
      await button(page, 'Check my solution').click();
      await check(page).getByText('Pass: your solution meets every check.').waitFor();
      assert.equal(JSON.parse(await stored(page, 1)).passed, true);
      const bounds = check(page).getByText(/^Checked: every schedule .* up to \d participants/);
      const checks = page.getByRole('list', { name: 'Checks' }).getByRole('listitem');
      const [usualBounds, usualChecks] = [await bounds.textContent(), await checks.count()];
      await button(page, 'Check harder').click();
      await check(page).getByText('Pass: your solution meets the harder checks too.').waitFor();
      assert.notEqual(await bounds.textContent(), usualBounds);
      assert.ok((await checks.count()) > usualChecks);

      await open(task(2));
      await button(page, 'Start from my solution of task 1').click();
      await showsSource(page, own(1));
      await page.getByText('This is your solution of task 1, in place of').waitFor();
    },
    STILL,
  );

  for (const viewport of [{ width: 1280, height: 720 }, PHONE.viewport]) {
    test(
      `the progress of grading and its Stop button are in view at a width of ${viewport.width}`,
      async ({ page, open }) => {
        await open(task(10));
        await setSource(page, `for (;;);\n${taskSource(10, 'answer')}`);
        await page.setViewportSize(viewport);
        await button(page, 'Check my solution').click();

        const words = await check(page).getByText('Starting the program…').boundingBox();
        const stop = await button(page, 'Stop').boundingBox();
        assert.ok(stop.y >= 0 && words.y + words.height <= viewport.height);
        await button(page, 'Stop').click();
        await check(page).getByText('The check was stopped, so it has no result.').waitFor();
      },
      STILL,
    );
  }

  test(
    'the count of states does not fall when a search restarts with reductions',
    async ({ page, open }) => {
      await open(task(10));
      const counts = await page.evaluate(
        async (source) => {
          const { execute } = await import(new URL('runner/client.js', location.href));
          const reported = [];
          const onProgress = ({ states }) => states && reported.push(states);
          await execute({
            language: 'javascript',
            source,
            request: { task: { number: 10, baseline: false } },
            onProgress,
          });
          return reported;
        },
        taskSource(10, 'answer'),
      );

      assert.ok(counts.length > 1);
      assert.deepEqual(
        counts,
        counts.toSorted((first, second) => first - second),
      );
    },
    STILL,
  );

  test(
    'the report of a broken rule quotes the rule, and links to the line in its handler',
    async ({ page, open }) => {
      const [from, to] = ["type === 'NO' && this.state === 'WAIT'", "type === 'NO' && this.state !== 'ABORT'"];
      await open(task(1));
      await setSource(page, taskSource(1, 'answer').replace(from, to));
      await button(page, 'Check my solution').click();
      await check(page).getByText('A rule is broken.').waitFor();
      const rule = page.getByRole('region', { name: 'Broken rule' });
      assert.match(
        await page.locator('.task-line.is-open').textContent(),
        /A vote arrives after the decision: Ignore it.*received \{"type": "NO"\} from (Inventory|Payment)/,
      );
      assert.match(await rule.textContent(), /Variables before this reaction.*state = END/);
      await assertAccessible(page);
      await rule.getByRole('button', { name: /^Line \d+, in onMessage$/ }).click();
      await eventually(async () => assert.match(await selection(page), /this\.decide\('ABORT'\)/));
      await button(rule, 'Watch it happen').click();
      await stage(page).waitFor();
    },
    STILL,
  );

  test(
    'a misspelt outcome in a solution is reported once, with its line',
    async ({ page, open }) => {
      await open(task(1));
      await setSource(page, taskSource(1, 'answer').replace("this.decide('COMMIT')", "this.decide('COMIT')"));
      await button(page, 'Check my solution').click();
      assert.match(
        await page.getByRole('region', { name: 'Broken rule' }).textContent(),
        /^Line \d+, in onMessage.*COMIT/,
      );
      assert.equal((await check(page).innerText()).match(/COMIT/g).length, 1);
    },
    STILL,
  );

  test(
    'a solution that reads a clock is inconclusive',
    async ({ page, open }) => {
      await open(task(1));
      await setSource(page, `const started = Date.now();\n${taskSource(1, 'answer')}`);
      await button(page, 'Check my solution').click();
      await check(page).getByText('Inconclusive: part of the code was not checked.').waitFor();
      assert.match(
        await page.getByRole('region', { name: 'Inconclusive' }).textContent(),
        /Line 1 may read a clock, and clocks were not checked\..*use a timer/,
      );
      assert.equal(await page.getByText('✓ Solved').count(), 0);
      await assertAccessible(page);
    },
    STILL,
  );

  test(
    'a failure is reported once, uses display names, and marks a single source line',
    async ({ page, open }) => {
      await open(task(1));
      await setSource(
        page,
        taskSource(1, 'answer').replace("if (this.missing.size === 0) this.decide('COMMIT')", "this.decide('COMMIT')"),
      );
      await button(page, 'Check my solution').click();
      await page
        .getByRole('region', { name: 'Broken rule' })
        .getByText(/^When Checkout received \{"type": "YES"\} from Inventory/)
        .waitFor();
      assert.doesNotMatch(await check(page).innerText(), /Required|\b(C|p\d)\b/);

      await button(page, 'Watch it happen').click();
      await stage(page).waitFor();
      assert.deepEqual([await outcome(page).count(), await page.locator('.crash-map').count()], [0, 0]);
      const marked = await Promise.all(['has-error', 'is-cause', 'acts'].map((kind) => markedLines(page, kind)));
      assert.equal(new Set(marked.flat()).size, 1);
    },
    STILL,
  );

  test(
    'a counterexample marks the line at which the process crashed, and the user’s program has a crash map',
    async ({ page, open }) => {
      const [force, send] = ['    this.force(outcome.toLowerCase());\n', '    this.beginRound(outcome, outcome);\n'];
      const wrong = taskSource(2, 'answer').replace(force + send, send + force);
      await open(task(2));
      await setSource(page, wrong);
      await button(page, 'Check my solution').click();
      await check(page).getByText('In this run: Inventory committed, but Payment aborted.').waitFor();
      await button(page, 'Watch it happen').click();
      await button(page, 'Explain this run').click();
      await outcome(page).getByText('Inventory committed, but Payment aborted.').waitFor();
      assert.match(await page.locator('.cm-line.never-ran').textContent(), /this\.force\(outcome/);
      assert.match(await page.locator('.cm-line.crashed').getAttribute('data-crashed'), /^Checkout crashed here/);
      assert.deepEqual(await markedLines(page, 'acts'), []);
      await assertAccessible(page);
      await outcome(page).getByRole('listitem').filter({ hasText: 'crashed' }).getByRole('button').click();
      await eventually(async () => assert.match(await selection(page), /this\.force\(outcome/));

      await button(page, 'Run without faults').click();
      await endsAs(page, 'Committed');
      await page.getByRole('combobox', { name: 'Process of the crash map' }).selectOption('What if Checkout restarts?');
      await crashMap(page).locator('.violation').click();
      await cardsShow(page, 'crashed', ['C']);
      await page.keyboard.press('Home');
      await page.keyboard.press('Enter');
      await eventually(async () => assert.equal(await step(page), 2));
      assert.ok(await crashMap(page).evaluate((it) => it === document.activeElement));
    },
    STILL,
  );

  test(
    'the Variables panel also lists a variable whose value is empty',
    async ({ page, open }) => {
      await open(task(2));
      await setSource(page, taskSource(2, 'answer'));
      await tab(page, 'Run').click();
      await endsAs(page, 'Committed');
      await variables(page).getByText('missing', { exact: true }).waitFor();
    },
    STILL,
  );

  test(
    'showing the model answer or resetting keeps the user’s code, and checking the model answer does not pass the task',
    async ({ page, open }) => {
      await open(task(1));
      await setSource(page, '// my attempt');
      await chooseFromFiles(page, 'Show the model answer');
      await showsSource(page, taskSource(1, 'answer'));
      await button(page, 'Check the model answer').click();
      await check(page).getByText('Pass: the model answer meets every check.').waitFor();
      assert.equal(JSON.parse(await stored(page, 1)).passed, false);
      await button(page, 'Back to my solution').click();
      await check(page)
        .getByText(/^\d+ rules$/)
        .waitFor();
      assert.equal(await page.locator('.task-line.holds').count(), 0);
      await showsSource(page, '// my attempt');
      await chooseFromFiles(page, 'Reset to the starter');
      await showsSource(page, taskSource(1, 'starter'));
      await page.reload();
      await restoreBackup(page);
      await showsSource(page, '// my attempt');
    },
    STILL,
  );

  test(
    'task 7 uses the saved solution of task 2 as its optional baseline, and both runs open in Compare',
    async ({ page, open }) => {
      await open(task(2));
      await setSource(page, own(2).replace(/name: '.*'/, "name: 'My 2PC'"));
      await open(task(7));
      await page.getByRole('heading', { name: /^Task 7/ }).waitFor();
      await setSource(page, own(7));
      await button(page, 'Check my solution').click();
      await check(page).getByText('Pass: your solution meets every check.').waitFor();
      await check(page)
        .getByText(/ran on your JavaScript solution of task 2/)
        .waitFor();
      const comparison = await link(page, 'Compare the two runs').getAttribute('href');

      await page.getByLabel('Use my solution of task 2 as the baseline').uncheck();
      await button(page, 'Check my solution').click();
      await check(page)
        .getByText(/ran on the built-in two-phase commit/)
        .waitFor();
      await link(page, 'Compare the two runs').waitFor();

      await open(comparison);
      const names = await page.locator('.pane').evaluateAll((panes) => panes.map((pane) => pane.ariaLabel));
      assert.match(names.join(), /^My 2PC \(recorded\),Three-phase.*\(recorded\)$/);
      await page.getByRole('button', { name: 'All measures' }).click();
      await page
        .getByRole('region', { name: 'Final outcomes and costs' })
        .getByRole('row', { name: /blocked/i })
        .first()
        .waitFor();
    },
    STILL,
  );

  test(
    'solutions are exported, merged on import, and restored after a reset',
    async ({ page, open, url, browserContext }) => {
      const other = await (await browserContext()).newPage();
      await other.goto(url + task(1));
      await setSource(other, '// older');
      await other.evaluate(() =>
        localStorage.setItem('coordinator-learn', '{"version":1,"solved":["tasks/saga#break-1"]}'),
      );
      await open(task(1));
      await setSource(page, '// newer');
      await openProgress(page, url);
      const { name, text } = await download(page, button(page, 'Save as a file'));
      assert.equal(JSON.parse(JSON.parse(text).work[key(1)]).source, '// newer');

      await openProgress(other, url);
      await other.getByLabel('Import a file').setInputFiles(file(name, text));
      await other.getByText(/Imported 1 document\./).waitFor();
      assert.deepEqual(await record(other), { version: 1, solved: ['tasks/saga#break-1'] });
      other.once('dialog', (dialog) => dialog.accept());
      await button(other, 'Reset').click();
      await eventually(async () => assert.equal(await stored(other, 1), null));
      await button(other, 'Undo').click();
      await other.getByText(/^Your earlier progress has been restored/).waitFor();
      await other.goto(url + task(1));
      await showsSource(other, '// newer');
      await restoreBackup(other);
      await showsSource(other, '// older');
    },
    STILL,
  );

  test(
    'unreadable saved data is not overwritten, and oversized code does not replace the saved code',
    async ({ page, open, url }) => {
      await openProgress(page, url);
      await page.evaluate((key) => localStorage.setItem(key, '{"source":'), key(1));
      const solutions = { 'task/1/javascript': { source: '// imported', passed: false, edited: 1 } };
      await page
        .getByLabel('Import a file')
        .setInputFiles(file('a.json', JSON.stringify({ version: 1, solved: [], solutions })));
      await page.getByText(/Skipped 1 item.*task\/1\/javascript/).waitFor();
      await open(task(1));
      await page.getByText(/^Some of your saved work cannot be read/).waitFor();
      await setSource(page, '// new');
      assert.equal((await download(page, button(page, 'Download the data'))).text, '{"source":');
      assert.equal(await stored(page, 1), '{"source":');

      await button(page, 'Delete the data').click();
      await page.getByText('Saved locally').waitFor();
      await setSource(page, '//\n'.repeat(22_000));
      await page.getByText('Not saved: the limit is 64 KiB.').waitFor();
      assert.equal(JSON.parse(await stored(page, 1)).source, '// new');
      await setSource(page, '');
      await restoreBackup(page);
      await showsSource(page, '// new');
    },
    STILL,
  );
});
