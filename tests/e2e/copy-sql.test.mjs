// Exporting a run of the key-value store as SQL for PostgreSQL.
import assert from 'node:assert/strict';
import { downloadAs, openShare } from './harness/header.mjs';
import { suite } from './harness/suite.mjs';

suite('copy as SQL', (test) => {
  test('"Copy as SQL" shows the same SQL as the download, even without a clipboard', async ({ page, open }) => {
    await open('#/play/kv-lost-update@1');
    await page.evaluate(() => Object.defineProperty(navigator, 'clipboard', { value: undefined }));
    await page.keyboard.press('End');
    await page.getByRole('button', { name: 'Copy as SQL for PostgreSQL' }).click();
    const shown = await page.getByRole('textbox', { name: 'SQL' }).inputValue();
    assert.match(shown, /It returns balance \| 110\.\n$/);
    await page.getByRole('button', { name: 'Copy SQL' }).click();
    await page.getByText('Select the text and copy it.').waitFor();
    await page.keyboard.press('Escape');
    assert.deepEqual(await downloadAs(page, 'SQL for PostgreSQL').then((it) => it.text), shown);
  });

  test('the Share dialog explains why a run without isolation cannot be exported as SQL', async ({ page, open }) => {
    await open('#/play/kv-no-locks@1');
    await openShare(page);
    await page.getByRole('button', { name: 'SQL for PostgreSQL' }).click();
    await page.getByText('PostgreSQL never reads uncommitted data').first().waitFor();
  });
});
