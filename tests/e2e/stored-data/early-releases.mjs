// Routes and browser storage from 0.1.2 to 0.1.4. `stored-data.test.mjs` runs these tests.
import assert from 'node:assert/strict';
import { STILL, becomes, read, restoreStorage, shows, slider, stored } from '../harness/stored-data.mjs';
import { source } from '../harness/editor.mjs';
import { block, live } from '../harness/learn.mjs';
import { button, card, fragment, library, stage } from '../harness/play.mjs';
import { file, restoreBackup, run, showsSource } from '../harness/programs.mjs';
import { DEFECTS, SAGA, cards, findings, verdict } from '../harness/saga.mjs';
import { suite } from '../harness/suite.mjs';

const fixture = (name) => JSON.parse(read(`e5ffda5/${name}`));
const { links, local, session } = fixture('site.json');
const lecture = fixture('lecture.json');
const progress = fixture('coordinator-progress.json');
const versions = JSON.parse(local['coordinator-lab-versions']);

suite('data saved by 0.1.2', (test) => {
  test(
    'Play, Check, embed and Compare links of 0.1.2 open with their settings',
    async ({ page, url }) => {
      await page.goto(url + links.play);
      await shows(page, lecture.notes[0].text);
      await becomes(() => slider(page).inputValue(), '9');
      await page.getByRole('button', { name: 'Notes', pressed: true }).waitFor();
      // An open panel would stay in the next URL.
      await button(page, 'Close the settings').click();
      await page.getByRole('tab', { name: 'Story', selected: true }).waitFor();
      await shows(page, lecture.title);

      await page.goto(url + links.check);
      // A page rebuilds its URL from its state after an edit, so anything that it did not read would be missing.
      await page.getByRole('spinbutton', { name: /crashes/i }).fill('3');
      await page.keyboard.press('Tab');
      await becomes(() => fragment(page), links.check.replace('crashes=2', 'crashes=3'));

      await page.goto(url + links.embed);
      await becomes(() => slider(page).evaluate(({ min, max }) => [min, max]), ['3', '12']);
      await page.locator('html[data-theme=dark]').waitFor();
      await slider(page).fill('9');
      await shows(page, lecture.notes[0].text);

      await page.goto(url + links.compare);
      await shows(page, 'Who waits, & why? 50%');
      await becomes(() => slider(page).inputValue(), '3');
      await slider(page).fill('2');
      await becomes(() => page.url(), url + links.compare.replace('at=3', 'at=2'));

      await page.goto(url + links.embedCompare);
      await shows(page, 'Who waits, & why? 50%');
      await becomes(() => page.locator('.stage').count(), 3);

      await page.goto(url + links.batch);
      await slider(page).fill('2');
      const query = (link) => Object.fromEntries(new URLSearchParams(link.split('?')[1]));
      await becomes(() => query(page.url()), { ...query(links.batch), at: '2' });
    },
    STILL,
  );

  test(
    'task, Lab and progress links of 0.1.2 open with their content',
    async ({ page, url }) => {
      await page.goto(url + links.task);
      await shows(page, 'Stop p1 & explain “why”.');

      await page.goto(url + links.lab);
      await becomes(() => source(page), versions[0].text);
      await becomes(() => slider(page).inputValue(), '9');

      await page.goto(url + links.progress);
      await becomes(async () => JSON.parse(await stored(page, 'coordinator-learn')), progress);
    },
    STILL,
  );

  test(
    'the theme, undo history, saved runs, progress and Lab sources stored by 0.1.2 are restored',
    async ({ page, url }) => {
      await restoreStorage(page, { local, session });

      await page.goto(url + links.visit);
      await page.locator(`html[data-theme=${local['coordinator-theme']}]`).waitFor();
      await button(page, 'Undo').click();
      await becomes(() => fragment(page), '#/play/3pc-commit@9');
      await library(page).click();
      const titles = local['coordinator-runs']
        .trim()
        .split('\n')
        .map((line) => line.replace(/^\S+ /, ''));
      if (titles.length > 3) await button(page, 'Show older runs').click();
      for (const title of titles) await button(page, title).waitFor();
      await button(page, titles.at(-1)).click();
      await library(page).filter({ hasText: lecture.title }).waitFor();

      await page.goto(`${url}learn/index.html`);
      await page.getByText(`You have solved ${progress.solved.length} exercises.`).waitFor({ state: 'attached' });
      assert.deepEqual(JSON.parse(await stored(page, 'coordinator-learn')), progress);

      // Opening a stage replaces the source, unless the Lab remembers that this stage was started.
      await page.goto(`${url}lab.html#/stage/${local['coordinator-lab-stage']}`);
      await page.locator(`a[href*="stages/${local['coordinator-lab-stage']}"]`).first().waitFor({ state: 'attached' });
      await becomes(() => source(page), local['coordinator-lab']);
      for (const { text, at } of versions) {
        await button(page, 'Files').click();
        const date = await page.evaluate((time) => new Date(time).toLocaleString(), at);
        await page.getByRole('button', { name: date }).click();
        await becomes(() => source(page), text);
      }
    },
    STILL,
  );
});

suite('data saved by 0.1.3', (test) => {
  const text = (name) => read(`fe747e2b/${name}`).toString();
  const { links, sources, local, session } = JSON.parse(text('site.json'));
  const TASK = 'lab.html#/program/task/1/javascript';
  const PROGRAM = 'lab.html#/program/javascript';

  test(
    'saga, recording, task answer and Check links of 0.1.3 open with their content',
    async ({ page, url }) => {
      await page.goto(`${url}lab.html#/saga/parallel`);
      await verdict(page, DEFECTS);
      await page.goto(url + links.saga);
      await page.getByText('Shared link').waitFor();
      await cards(page)
        .getByRole('button', { name: /ChargeCard|ReserveStock/, pressed: true })
        .waitFor();

      await page.goto(url + links.recording);
      await showsSource(page, sources[PROGRAM]);
      await becomes(() => slider(page).inputValue(), '12');
      await page.goto(url + links.compareRecording);
      await becomes(() => page.locator('.stage').count(), 2);

      await page.goto(url + links.answer);
      await shows(page, 'Stop p1 & explain “why”.');
      await card(page, 'p1', 'Crashed').waitFor();

      await page.goto(`${url}#/check/2pc?goal=safety&unbounded`);
      await page.getByRole('checkbox', { name: /^Any number of faults/, checked: true }).waitFor();
    },
    STILL,
  );

  test(
    'the saga, programs and Lab stage solutions stored by 0.1.3 are restored',
    async ({ page, url }) => {
      await restoreStorage(page, { local, session });
      await page.goto(`${url}lab.html#/lab/new`);
      await page.getByRole('link', { name: 'My saga', exact: true }).click();
      await showsSource(page, text('sagas/shop.asl.json'));
      await button(page, 'What was checked').click();
      await becomes(() => page.getByLabel('Failing compensations').inputValue(), '2');
      await becomes(() => page.getByLabel('Role: Login').inputValue(), 'No effect');
      await button(page, 'Files').click();
      await button(page, 'Save as shop.asl.json').waitFor();
      await page.getByRole('button', { name: /^keys\.saga\.yaml/ }).click();
      await showsSource(page, text('sagas/keys.saga.yaml'));

      for (const [path, source] of Object.entries(sources).filter(([path]) => !path.endsWith('saga'))) {
        await page.goto(url + path);
        await showsSource(page, source);
      }
      // The last of them is a program for the released kit, which now runs with the site's kit.
      await run(page);
      await stage(page)
        .getByText(/committed/i)
        .first()
        .waitFor();
      await restoreBackup(page);
      await showsSource(page, '// An earlier program\n');
    },
    STILL,
  );

  test(
    'exercise answers, the draft of a custom task and an unfinished attempt stored by 0.1.3 are restored',
    async ({ page, url }) => {
      await restoreStorage(page, { local, session });
      await page.goto(`${url}learn/index.html`);
      // Task 4 was also started, but task 1 has the latest answer, and its code has passed.
      await page.getByRole('link', { name: /^Continue: 2\./ }).waitFor();
      await page.locator('.course a[data-done]', { hasText: 'Two-phase commit' }).click();
      await block(page, 'predict-1').scrollIntoViewIfNeeded();
      await button(block(page, 'predict-1'), 'Reopen').click();
      await block(page, 'predict-1').locator('.live-counters').getByText('4N').waitFor();

      await page.goto(`${url}learn/task-builder.html`);
      await becomes(() => page.getByLabel('Instructions').inputValue(), 'Stop p1 & explain “why”.');
      await page.goto(url + links.task);
      await card(page, 'p1', 'Crashed').waitFor();
    },
    STILL,
  );

  test(
    'importing a progress file of 0.1.3 restores its programs',
    async ({ page, url }) => {
      await page.goto(`${url}learn/index.html`);
      await page.getByText('Export, import or reset your progress').click();
      await page.getByLabel('Import a file').setInputFiles(file('progress.json', text('coordinator-progress.json')));
      await shows(page, /Imported 3 documents/);
      await page.goto(url + TASK);
      await showsSource(page, sources[TASK]);
    },
    STILL,
  );
});

suite('data saved by 0.1.4', (test) => {
  const { links, sources, local, session } = JSON.parse(read('51396db6/site.json'));

  async function showsSettings(page) {
    await button(page, 'What was checked').click();
    await becomes(() => page.getByLabel('Failing compensations').inputValue(), '2');
    await becomes(
      () => Promise.all([/^Strict/, /^Outage/].map((name) => page.getByLabel(name).isChecked())),
      [true, false],
    );
  }

  test(
    'saga links of 0.1.4 open with their suggested fixes, questions and settings',
    async ({ page, url }) => {
      await page.goto(url + links.code);
      await verdict(page, DEFECTS);
      await findings(page)
        .getByText(/^Fix: /)
        .first()
        .waitFor();
      await page.goto(url + links.questions);
      await verdict(page, 'The verdict depends on 2 questions');
      await findings(page).getByText('Does Frob change something').waitFor();
      await page.goto(url + links.saga);
      await cards(page)
        .getByRole('button', { name: /Twiddle/, pressed: true })
        .waitFor();
      await showsSettings(page);
    },
    STILL,
  );

  test(
    'the sagas, settings, sources and open panels stored by 0.1.4 are restored',
    async ({ page, url }) => {
      await restoreStorage(page, { local, session });
      await page.goto(url + SAGA);
      await verdict(page, DEFECTS);
      await showsSettings(page);
      await becomes(
        () => Promise.all(['Frob', 'Twiddle'].map((task) => page.getByLabel(`${task} has an effect`).inputValue())),
        ['No', 'Yes'],
      );
      await showsSource(page, sources[SAGA]);
      await button(page, 'Files').click();
      await page.getByRole('button', { name: /^defect\.mjs/ }).click();
      const drafts = JSON.parse(local['coordinator-saga-versions']).map((version) => JSON.parse(version.text));
      await showsSource(page, drafts.find(({ name }) => name === 'defect.mjs').source);

      for (const [path, source] of Object.entries(sources).filter(([path]) => path !== SAGA)) {
        await page.goto(url + path);
        await showsSource(page, source);
      }
      await button(page, 'Run').click();
      await page.getByRole('button', { name: 'Messages', pressed: true }).waitFor();

      await page.goto(`${url}#/play/2pc-commit`);
      await page.getByRole('region', { name: 'Sequence diagram', exact: true }).waitFor();
      await page.goto(`${url}learn/tasks/two-phase-commit.html`);
      await live(page);
      await page.getByRole('button', { name: 'Sequence diagram', pressed: true }).first().waitFor();
    },
    STILL,
  );
});
