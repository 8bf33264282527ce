// Links that chat or mail has changed, in the address bar and on paste.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { eventually } from './harness/patience.mjs';
import { problem, step } from './harness/play.mjs';
import { paste } from './harness/saga.mjs';
import { suite } from './harness/suite.mjs';

/** @type {{ links: Record<string, string> }} */
const { links } = JSON.parse(readFileSync(new URL('../stored_data/d49b9469/site.json', import.meta.url), 'utf8'));

/** Returns a link as a quoted mail has it. */
const quoted = (/** @type {string} */ link) => `<https://example.org/${link}>.`.replace(/.{1,72}/g, '> $&\r\n');

suite('a link from chat or mail', (test) => {
  test('a link with escapes and added characters opens from the address bar, and a truncated link is reported', async ({
    page,
    open,
  }) => {
    await open('#%2Fplay%2F2pc-abort@6\u200b?utm_source=chat).');
    await page.getByRole('button', { name: /One participant votes NO/ }).waitFor();
    await eventually(async () => assert.equal(await step(page), 6));

    await page.evaluate(() => {
      location.hash = '#/play/m1…';
    });
    await problem(page)
      .getByText(/was cut short/)
      .waitFor();
  });

  test('a Check link keeps its last setting despite trailing punctuation, and a truncated setting is reported', async ({
    page,
    open,
  }) => {
    await open('#/check/2pc-commit?async&amp;crashes=2.');
    await page.waitForURL(/\?crashes=2&async$/);

    await page.evaluate(() => {
      location.hash = '#/check/2pc-commit?async&cras';
    });
    await page.getByText('The setting “cras” in this link is not valid').first().waitFor();
  });

  test('a saga link that is pasted as quoted mail opens with its attached cautions', async ({ page, open }) => {
    await open('#/play/2pc-commit');
    // The listener arrives with a later chunk, so an early paste is lost.
    await eventually(async () => {
      if (!page.url().includes('lab.html')) await paste(page, quoted(links.cautions));
      assert.match(page.url(), /lab\.html/);
    });
    await page
      .getByText(/must find its request without/)
      .first()
      .waitFor();
    assert.ok(page.url().endsWith(links.cautions));
  });

  test('the link to a task answer opens despite trailing punctuation', async ({ page, url }) => {
    await page.goto(`${url}${links.answer}_.`);
    await page.getByText('This link includes a submitted answer').waitFor();
  });
});
