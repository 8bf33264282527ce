// The real site without a network. `hosting.test.mjs` covers updates and other hosts on a mock site.
import { test } from 'node:test';
import { launch } from './harness/browser.mjs';
import { live } from './harness/learn.mjs';
import { PATIENCE_MS } from './harness/patience.mjs';
import { button, process } from './harness/play.mjs';
import { serve } from './harness/server.mjs';
import { DIST } from './harness/suite.mjs';

test('every page works offline after one visit to a host that redirects', async (t) => {
  const server = await serve(DIST, '/some/sub/folder/', { cleanUrls: true });
  t.after(() => server.close());
  const browser = await launch();
  t.after(() => browser.close());
  const page = await browser.newPage({ reducedMotion: 'reduce' });
  page.setDefaultTimeout(PATIENCE_MS);
  await page.goto(server.url);
  await page.getByText('Ready to work offline.').waitFor({ timeout: 3 * PATIENCE_MS });
  await server.close();

  await page.reload();
  await process(page, 'C').waitFor();
  await page.goto(`${server.url}#/check/2pc-coordinator-crash`);
  await button(page, 'Start').click();
  await page.getByRole('region', { name: 'Result' }).getByText(/states/).first().waitFor();
  await page.goto(`${server.url}learn/tasks/two-phase-commit`);
  await live(page);
  for (const path of ['lab.html', 'compare#/compare/2pc-commit,3pc', 'embed.html#/embed/2pc-abort']) {
    await page.goto(server.url + path);
    await page.getByRole('button', { name: /^Process C, / }).first().waitFor();
  }
});
