// Check my saga with Python and JavaScript functions, and the exercise of task 11.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { assertAccessibleInBothThemes as assertAccessible } from './harness/axe.mjs';
import { editor, markedLines, setSource, source } from './harness/editor.mjs';
import { sharedLink } from './harness/header.mjs';
import { eventually, setTimeLimits } from './harness/patience.mjs';
import { button, stage } from './harness/play.mjs';
import { STILL, file, showsSource } from './harness/programs.mjs';
import { DEFECTS, SAGA, failures, findings, openRow, pick, verdict } from './harness/saga.mjs';
import { suite } from './harness/suite.mjs';

const SURVIVES_FAILURES = /^No .*crash/;
const UNREADABLE = 'The file cannot be checked';

/** Returns the model answer of the exercise, which registers the refund before the charge. */
const solved = (text) => text.replace(/^(.*charge\(order\);?\n)(.*undo\.\w+\(refund\);?\n)/m, '$2$1');

/** Waits until the open row shows that the charge is left behind. */
const chargeStays = (page) => openRow(page).locator('td .violation', { hasText: 'charge' }).waitFor();

/** Waits until the failure table has the rows that the manual quotes. */
function showsTableOfManual(page) {
  const manual = readFileSync(new URL('../../docs/sagas.md', import.meta.url), 'utf8');
  const [table] = manual.match(/\| If this happens .*?(?=\n\n)/s);
  const quoted = table
    .split('\n')
    .slice(2)
    .flatMap((row) => row.slice(2, -2).split(' | '));

  return eventually(async () => {
    const cells = await failures(page).locator('.saga-case > *').allTextContents();
    // A cell starts with the name of its column, for the layout in which the rows are stacked.
    assert.deepEqual(
      cells.map((cell) => cell.replace(/^(\S+: |The caller gets )/, '')),
      quoted,
    );
  });
}

/** Opens the exercise from its lesson, and returns its source. */
async function openExercise(page, url, language) {
  await page.goto(`${url}learn/tasks/saga-with-compensation.html`);
  await page.getByRole('link', { name: `in ${language}`, exact: true }).click();
  await editor(page).waitFor();
  return source(page);
}

suite('a saga that is written as code', (test) => {
  test(
    'a JavaScript saga shows its defect, passes once fixed, and shares its findings without its code',
    async ({ page, url, browserContext }) => {
      const text = await openExercise(page, url, 'JavaScript');
      await verdict(page, DEFECTS);
      await chargeStays(page);
      await assertAccessible(page);
      const link = await sharedLink(page);

      await setSource(page, solved(text));
      await verdict(page, SURVIVES_FAILURES);
      await page.reload();
      await showsSource(page, solved(text));
      await button(page, 'Watch the crash').click();
      await stage(page).waitFor();

      const other = await (await browserContext()).newPage();
      // The form in which the CLI prints a link.
      await other.goto(link.replace('lab.html#/lab/', '#/play/').replace(/\?review=.*/, ''));
      await stage(other).waitFor();
      await other.keyboard.press('End');
      await other.getByRole('link', { name: 'Open the findings' }).click();
      await verdict(other, DEFECTS);
      await chargeStays(other);
      await openRow(other)
        .getByText(/^Fix: .*refund/)
        .waitFor();
      await other
        .getByRole('region', { name: 'Steps' })
        .getByRole('button', { name: /^charge, line 10,.*stays applied/ })
        .waitFor();
      assert.equal(await other.locator('iframe').count(), 0, 'a link starts no runner');
    },
    STILL,
  );

  test(
    'a Python saga is checked after Python is downloaded, shows its defect, and passes once fixed',
    async ({ page, url }) => {
      const text = await openExercise(page, url, 'Python');
      await verdict(page, 'Download Python to check this function');
      await button(page, /^Download Python/).click();
      await chargeStays(page);
      await setSource(page, solved(text));
      await verdict(page, SURVIVES_FAILURES);

      await setSource(page, `raise ValueError("planted")\n${text}`);
      await findings(page).getByText('ValueError: planted').waitFor();
      await eventually(async () => assert.deepEqual(await markedLines(page, 'has-error'), [1]));
      await button(page, 'Files').click();
      await button(page, /^A checkout function in Python/).click();
      await showsTableOfManual(page);

      await button(failures(page), /^Nothing fails/).click();
      await button(openRow(page), /^Nothing fails/).waitFor();
      await button(page, 'Watch it').click();
      await stage(page).waitFor();
    },
    STILL,
  );

  test(
    'code that cannot be checked replaces the previous verdict with an error or instructions',
    async ({ page, open }) => {
      await open(`${SAGA}/javascript`);
      await verdict(page, DEFECTS);
      await open(`${SAGA}/lost-money-javascript`);
      await page.getByText(/lost-money\.mjs, JavaScript/).waitFor();
      await verdict(page, DEFECTS);
      const text = await source(page);
      await setSource(page, `let = = 1;\n${text}`);
      await verdict(page, UNREADABLE);
      await findings(page)
        .getByText(/^SyntaxError/)
        .waitFor();

      await page.evaluate(setTimeLimits, { record: 1 });
      await setSource(page, `for (;;);\n${text}`);
      await findings(page)
        .getByText(/did not finish within 1 s/)
        .waitFor();
      await page.evaluate(setTimeLimits, { record: 600 });
      await setSource(page, text.replace('await saga.record();', ''));
      await findings(page)
        .getByText(/add await saga.record\(\);/)
        .waitFor();

      await pick(page, file('mine.py', 'from temporalio import workflow\n'));
      await findings(page)
        .getByText(/coordinator saga check --exec/)
        .waitFor();

      await pick(page, file('Checkout.java', 'import java.util.List;\n\npublic class Checkout {\n}\n'));
      await findings(page)
        .getByText(/in Python, JavaScript and TypeScript/)
        .waitFor();
      await button(page, 'Start a saga file').click();
      await page
        .getByText(/order\.saga\.yaml/)
        .first()
        .waitFor();
    },
    STILL,
  );
});
