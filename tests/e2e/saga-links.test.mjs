// The links that lead to the saga checker.
import { firstRunPlayed, library } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

async function follow(page, scope = page) {
  await scope.getByRole('link', { name: 'Check your own saga' }).last().click();
  await page.getByRole('heading', { name: 'Can your saga end half done?' }).waitFor();
}

suite('the saga checker', (test) => {
  test('is linked from the home page', async ({ page, open }) => {
    await firstRunPlayed(page, open);
    await follow(page);
    await open('');
    await library(page).click();
    await follow(page, page.locator('.library-foot'));
  });

  test('is linked from task 15', async ({ page, url }) => {
    await page.goto(`${url}learn/tasks/checkout.html`);
    await follow(page);
  });
});
