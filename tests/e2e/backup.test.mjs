// The export of all work, and the earlier versions that only the user deletes.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { editor, setSource } from './harness/editor.mjs';
import { live, predict, record } from './harness/learn.mjs';
import { eventually } from './harness/patience.mjs';
import { button, card, choose, link } from './harness/play.mjs';
import { STILL, checkSolution, download, file, showsSource, taskSource } from './harness/programs.mjs';
import { DEFECTS, SAGA, paste, pick, template, verdict } from './harness/saga.mjs';
import { suite } from './harness/suite.mjs';

/** @typedef {import('playwright-core').Page} Page */

const STAGE = 'lab.html#/stage/collect-votes';
const TASK = 'lab.html#/program/task/1/javascript';
const BUILDER = 'learn/task-builder.html';
const DOCUMENTS = [
  'lab.html#/lab/own',
  STAGE,
  TASK,
  'lab.html#/program/javascript',
  'lab.html#/design',
  'lab.html#/design/inbox',
];
const ANSWERS = 'version: 1\nmachines: {}\n# My answers\n';

/**
 * Loads a page afresh, and waits until a stage has its own text.
 * @param {Page} page
 * @param {string} address
 */
async function visit(page, address) {
  await page.goto('about:blank');
  await page.goto(address);
  if (address.endsWith(STAGE)) await page.getByRole('heading', { name: /^Task 1/ }).waitFor();
}

/**
 * Writes an earlier version and a text of each document.
 * @param {Page} page
 * @param {string} url
 * @param {(address: string) => string} textOf
 */
async function writeDocuments(page, url, textOf) {
  for (const address of DOCUMENTS) {
    await visit(page, url + address);
    await setSource(page, `// An earlier version of ${address}, which the next edit replaces.\n`);
    await setSource(page, textOf(address));
  }
}

/**
 * @param {Page} page
 * @param {string} url
 * @param {string} text
 * @param {RegExp} report
 */
async function importFile(page, url, text, report = /Imported 7 documents\./) {
  await visit(page, `${url}learn/index.html`);
  await page.getByText('Export, import or reset your progress').click();
  await page.getByLabel('Import a file').setInputFiles(file('backup.json', text));
  await page.getByText(report).waitFor();
}

/** Returns the texts of all earlier versions. */
const versions = (/** @type {Page} */ page) =>
  page.evaluate(() =>
    Object.entries(localStorage)
      .filter(([key]) => key.startsWith('coordinator-history-'))
      .flatMap(([, list]) => JSON.parse(list).map((/** @type {{ text: string }} */ { text }) => text)),
  );

suite('the backup', (test) => {
  test(
    'every kind of work reaches a fresh profile, and one with other work',
    async ({ page, url, browserContext }) => {
      const stageAnswer = readFileSync(new URL('../../learn/course/stages/votes-counted.lab', import.meta.url), 'utf8');
      const solutions = new Map([
        [STAGE, stageAnswer],
        [TASK, taskSource(1, 'answer')],
      ]);
      const mine = (/** @type {string} */ address) => `${solutions.get(address) ?? ''}// Mine: ${address}\n`;
      const theirs = (/** @type {string} */ address) => `// Theirs: ${address}\n`;

      const fresh = await (await browserContext(STILL)).newPage();
      const busy = await (await browserContext(STILL)).newPage();
      await writeDocuments(busy, url, theirs);
      await writeDocuments(page, url, mine);

      await visit(page, url + STAGE);
      await button(page, 'Check').click();
      await page.getByRole('button', { name: /^Continue with this code/ }).waitFor();
      await visit(page, url + TASK);
      await checkSolution(page);
      await visit(page, `${url}learn/tasks/two-phase-commit.html`);
      await live(page);
      await predict(page, 'predict-1');
      await visit(page, url + BUILDER);
      await page.getByLabel('Title', { exact: true }).fill('Week 3');
      await page.evaluate(() => {
        const progress = JSON.parse(localStorage.getItem('coordinator-learn') ?? '');
        localStorage.setItem(
          'coordinator-learn',
          JSON.stringify({ ...progress, challenges: { '2pc/block': 'solved' } }),
        );
      });

      const saga = `${template('step-functions.asl.json')}\n`;
      await visit(page, url + SAGA);
      await page
        .getByLabel(/^Open (a|another) file/)
        .setInputFiles([file('mine.asl.json', saga), file('mine.asl.json.assumptions.yaml', ANSWERS)]);
      await verdict(page, DEFECTS);
      await paste(page, saga);
      await verdict(page, DEFECTS);
      await button(page, 'Files').click();
      const { text } = await download(page, page.getByRole('button', { name: /^Export all my work/ }));

      for (const other of [fresh, busy]) {
        await importFile(other, url, text);
        assert.deepEqual(await record(other), await record(page));
        const kept = await versions(other);
        for (const version of await versions(page)) assert.ok(kept.includes(version), version);
        assert.equal(
          await other.evaluate(() => localStorage.getItem('coordinator-learn-task')),
          'tasks/two-phase-commit',
        );

        for (const address of DOCUMENTS) {
          await visit(other, url + address);
          await showsSource(other, mine(address));
          assert.equal(kept.includes(theirs(address)), other === busy, address);
        }
        await visit(other, url + TASK);
        await checkSolution(other);
        await other.getByText('Task 1 complete.').waitFor();
        await visit(other, url + SAGA);
        await verdict(other, DEFECTS);
        const stored = await other.evaluate(() => JSON.parse(localStorage.getItem('coordinator-saga') ?? ''));
        assert.equal(stored.assumptions, ANSWERS);
        await visit(other, url + BUILDER);
        await eventually(async () =>
          assert.equal(await other.getByLabel('Title', { exact: true }).inputValue(), 'Week 3'),
        );
      }
    },
    STILL,
  );

  test(
    'the Lab imports an export, names what has changed, and undoes it',
    async ({ page, url, browserContext }) => {
      const other = await (await browserContext(STILL)).newPage();
      for (const [user, text] of [
        [page, '// older'],
        [other, '// newer'],
      ]) {
        await visit(user, `${url}lab.html#/design`);
        await setSource(user, text);
      }
      await button(other, 'Files').click();
      const { text } = await download(other, other.getByRole('button', { name: /^Export all my work/ }));

      await button(page, 'Files').click();
      await page.getByLabel('Import my work').setInputFiles(file('backup.json', text));
      const report = page.getByRole('alert').filter({ hasText: 'Opened the imported text of your design.' });
      await showsSource(page, '// newer');
      await button(report, 'Undo').click();
      await showsSource(page, '// older');
      await button(page, 'Files').click();
      await page.getByRole('button', { name: /replaced by Undo.*\/\/ newer/ }).waitFor();
    },
    STILL,
  );

  test(
    'an imported answer and draft wait behind those of the user, until one is deleted',
    async ({ page, url, browserContext }) => {
      const other = await (await browserContext(STILL)).newPage();
      const title = page.getByLabel('Title', { exact: true });
      const hasFocus = () => eventually(async () => assert.equal(await page.locator(':focus').count(), 1));
      let task;
      for (const [user, name] of [
        [other, 'p1'],
        [page, 'C'],
      ]) {
        await visit(user, url + BUILDER);
        await user.getByLabel('Starting run').fill('2pc-commit');
        await user.getByLabel('Goal', { exact: true }).fill('down(C)');
        task ??= await link(user, 'Open the task').getAttribute('href');
        await user.getByLabel('Title', { exact: true }).fill(`Crash ${name}`);
        await visit(user, task);
        await choose(user, user.getByRole('button', { name: new RegExp(`^Process ${name}, `) }), 'Crash here');
        await user.waitForURL(/~/);
      }
      await visit(other, `${url}lab.html#/lab/2pc`);
      await button(other, 'Files').click();
      const { text } = await download(other, other.getByRole('button', { name: /^Export all my work/ }));
      await importFile(page, url, text, /Switch to another answer/);

      page.on('dialog', (dialog) => dialog.accept());
      await visit(page, task);
      await button(page, 'Switch to another answer').click();
      await card(page, 'p1', 'Crashed').waitFor();
      await button(page, 'Delete this answer').click();
      await card(page, 'C', 'Crashed').waitFor();
      await hasFocus();

      await visit(page, url + BUILDER);
      await button(page, 'Switch to another draft').click();
      await eventually(async () => assert.equal(await title.inputValue(), 'Crash p1'));
      await button(page, 'Delete this draft').click();
      await eventually(async () => assert.equal(await title.inputValue(), 'Crash C'));
      await hasFocus();
    },
    STILL,
  );

  test(
    'an imported saga in code runs only after Run and check it',
    async ({ page, url, browserContext }) => {
      const code = readFileSync(new URL('../stored_data/record/inputs/defect.mjs', import.meta.url), 'utf8');
      await visit(page, url + SAGA);
      await pick(page, file('defect.mjs', `${code}// imported-code\n`));
      await verdict(page, DEFECTS);
      await button(page, 'Files').click();
      const { text } = await download(page, page.getByRole('button', { name: /^Export all my work/ }));

      const other = await (await browserContext(STILL)).newPage();
      // Code reaches the worker that runs it only through a port.
      await other.addInitScript(() => {
        MessagePort.prototype.postMessage = new Proxy(MessagePort.prototype.postMessage, {
          apply(post, port, args) {
            if (JSON.stringify(args).includes('imported-code')) sessionStorage.setItem('hasRun', 'yes');
            return Reflect.apply(post, port, args);
          },
        });
      });
      const hasRun = () => other.evaluate(() => sessionStorage.getItem('hasRun') !== null);

      await importFile(other, url, text, /Imported 1 document\./);
      await visit(other, url + SAGA);
      await verdict(other, 'This code has not been run');
      await other.reload();
      await verdict(other, 'This code has not been run');
      assert.equal(await hasRun(), false);

      await button(other, 'Run and check it').click();
      await verdict(other, DEFECTS);
      assert.equal(await hasRun(), true);
      await other.reload();
      await verdict(other, DEFECTS);
    },
    STILL,
  );

  test(
    'full storage refuses a template and offers the export, and only Delete removes a version',
    async ({ page, open }) => {
      await open('lab.html#/lab/own');
      await setSource(page, '// mine');
      await page.evaluate(() => {
        const { setItem } = Storage.prototype;
        Storage.prototype.setItem = function (key, value) {
          if (key.startsWith('coordinator-history-') && !sessionStorage.hasRoom) throw new Error('full');
          setItem.call(this, key, value);
        };
      });
      await button(page, 'Files').click();
      await button(page, 'Three-phase commit').click();
      assert.match((await download(page, button(page, 'Export all my work'))).text, /\/\/ mine/);
      await showsSource(page, '// mine');

      await page.evaluate(() => sessionStorage.setItem('hasRoom', 'yes'));
      await button(page, 'Files').click();
      await button(page, 'Three-phase commit').click();
      await editor(page).getByText('Three-phase commit').first().waitFor();
      await button(page, 'Files').click();
      await page.getByRole('button', { name: /^Untitled, 1 line.*7 bytes/ }).waitFor();
      page.once('dialog', (dialog) => dialog.accept());
      await button(page, 'Delete').click();
      await eventually(async () => assert.deepEqual(await versions(page), []));
    },
    STILL,
  );

  test(
    'an empty file and a picture replace nothing',
    async ({ page, open }) => {
      await open('lab.html#/lab/own');
      await setSource(page, '// mine');
      await page.getByLabel('Open a file').setInputFiles(file('a.lab', ''));
      await page.getByText('a.lab is empty').waitFor();
      await page.getByLabel('Open a file').setInputFiles(file('a.png', '\x89PNG\r\n\x1a\n\0\0\0\rIHDR'));
      await page.getByText(/Could not open a\.png\..*save the file as UTF-8/).waitFor();
      await showsSource(page, '// mine');
    },
    STILL,
  );
});
