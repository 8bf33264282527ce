// The links that lead to the saga checker.
import assert from 'node:assert/strict';
import { endsAs, firstRunPlayed, library, link } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

async function follow(page, scope = page) {
  await scope
    .getByRole('link', { name: /^Check (my|your own) saga$/i })
    .last()
    .click();
  await page.getByRole('heading', { name: 'Can your saga end half done?' }).waitFor();
}

suite('the saga checker', (test) => {
  test('the Lab and the end of a saga run link to the saga checker, but the end of a 2PC run does not', async ({
    page,
    open,
  }) => {
    await firstRunPlayed(page, open);
    await page.getByRole('button', { name: 'Now crash Checkout' }).waitFor();
    assert.equal(await link(page, /saga/).count(), 0);

    await open('#/play/saga-completed@999');
    await endsAs(page, 'Completed');
    await follow(page);
    await page.locator('.screens [aria-current="page"]', { hasText: 'Lab' }).waitFor();

    await open('lab.html');
    await follow(page);
  });

  test('the library of examples links to the saga checker', async ({ page, open }) => {
    await open('');
    await library(page).click();
    await follow(page, page.locator('.library-foot'));
  });

  test('the lesson of task 15 links to the saga checker', async ({ page, url }) => {
    await page.goto(`${url}learn/tasks/checkout.html`);
    await follow(page);
  });
});
