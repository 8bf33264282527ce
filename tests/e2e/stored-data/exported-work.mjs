// Source links, earlier versions and the export of all work, from 0.2.0 on. `stored-data.test.mjs` runs these tests.
import assert from 'node:assert/strict';
import { unfoldFaults } from '../harness/check.mjs';
import { source } from '../harness/editor.mjs';
import { eventually } from '../harness/patience.mjs';
import { button, card } from '../harness/play.mjs';
import { file, showsSource } from '../harness/programs.mjs';
import { SAGA } from '../harness/saga.mjs';
import { STILL, becomes, read, restoreStorage, shows, stored } from '../harness/stored-data.mjs';
import { suite } from '../harness/suite.mjs';

suite('data saved by 0.2.0', (test) => {
  const text = (name) => read(`69ceea131/${name}`).toString();
  const { links, linkedSources, sources, local, session } = JSON.parse(text('site.json'));
  const TASK = 'lab.html#/program/task/3/javascript';

  const versions = (storage) =>
    Object.entries(storage)
      .filter(([key]) => key.startsWith('coordinator-history-'))
      .flatMap(([, list]) => JSON.parse(list).map((version) => version.text));

  async function showsSetup(page) {
    await unfoldFaults(page);
    await becomes(() => page.locator('#participants').inputValue(), '2');
    await becomes(() => page.getByRole('combobox', { name: 'Recoveries', exact: true }).inputValue(), '1');
  }

  async function showsWork(page, url) {
    for (const [path, text] of Object.entries(sources)) {
      await page.goto(url + path);
      await showsSource(page, text);
    }
    const kept = versions(await page.evaluate(() => ({ ...localStorage })));
    assert.deepEqual(
      versions(local).filter((version) => !kept.includes(version)),
      [],
    );

    await page.goto(`${url}lab.html#/design`);
    await button(page, 'Files').click();
    await page.getByRole('button', { name: /^Earlier/ }).click();
    await eventually(async () => assert.match(await source(page), /^design 1 "Earlier"/));

    await page.goto(`${url}learn/task-builder.html`);
    await button(page, 'Switch to another draft').click();
    await becomes(() => page.getByLabel('Title', { exact: true }).inputValue(), 'An imported draft');

    await page.goto(url + links.task);
    await card(page, 'p1', 'Crashed').waitFor();
    await button(page, 'Switch to another answer').click();
    await card(page, 'C', 'Crashed').waitFor();
  }

  test(
    'source links of 0.2.0 open with their text and the setup of their check',
    async ({ page, url }) => {
      for (const [name, text] of Object.entries(linkedSources)) {
        await page.goto('about:blank');
        await page.goto(url + links[name]);
        await showsSource(page, text);
        if (name === 'protocolSetup') await showsSetup(page);
      }
    },
    STILL,
  );

  test(
    'the documents, earlier versions, drafts and answers saved by 0.2.0 are restored',
    async ({ page, url }) => {
      await restoreStorage(page, { local, session });
      await page.goto(url + TASK);
      await showsSource(page, sources[TASK]);
      assert.equal(await stored(page, 'coordinator-imported'), local['coordinator-imported']);
      await page.goto(`${url}lab.html#/program/javascript`);
      await showsSetup(page);

      await page.goto(url + SAGA);
      const box = page.getByPlaceholder(/^Paste JSON/);
      await becomes(() => box.inputValue(), 'def unfinished(order):');
      await box.fill('');
      await page.reload();
      await showsWork(page, url);
    },
    STILL,
  );

  test(
    'the export of 0.2.0 is imported whole',
    async ({ page, url }) => {
      await page.goto(`${url}learn/index.html`);
      await page.getByText('Export, import or reset your progress').click();
      await page.getByLabel('Import a file').setInputFiles(file('work.json', text('coordinator-progress.json')));
      await shows(page, /Imported/);
      await showsWork(page, url);
    },
    STILL,
  );
});
