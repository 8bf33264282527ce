// The code for service designs, workflows and templates is downloaded only for a run that has one.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { openShare } from './harness/header.mjs';
import { eventually } from './harness/patience.mjs';
import { button, endsAs, fragment, slider } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

/** @typedef {import('playwright-core').Page} Page */

const KINDS = readFileSync(new URL('../protocols/run_kinds.txt', import.meta.url), 'utf8');
const DESIGN = KINDS.split('design #/play/')[1].trim();
/** A message of the design compiler. */
const COMPILER = 'A design can be at most';

/** @param {Page} page */
const showsDesign = (page) => page.locator('.design-value').first().waitFor();

/**
 * Returns a function that tells whether a module that the page itself has fetched contains the design compiler.
 * @param {Page} page
 */
function watchModules(page) {
  /** @type {Set<string>} */
  const urls = new Set();
  page.on('request', (request) => urls.add(request.url()));

  return async () => {
    const modules = [...urls].filter((url) => url.endsWith('.wasm') && !url.includes('worker'));
    const contents = await Promise.all(modules.map(async (url) => Buffer.from(await (await fetch(url)).arrayBuffer())));
    return contents.some((content) => content.includes(COMPILER));
  };
}

suite('the code for designs', (test) => {
  for (const route of ['#/play/', 'embed.html#/embed/']) {
    test(`${route} downloads the design compiler only when a design is opened`, async ({ page, open }) => {
      const hasCompiler = watchModules(page);
      await open(`${route}2pc-coordinator-crash@999`);
      await endsAs(page, 'Blocked');
      assert.equal(await hasCompiler(), false);

      await page.evaluate(
        (hash) => {
          location.hash = hash;
        },
        route.slice(route.indexOf('#')) + DESIGN,
      );
      await showsDesign(page);
      assert.equal(await hasCompiler(), true);
    });
  }

  for (const [name, search] of [
    ['percolator-commit', 'Percolator primary row decides'],
    ['workflow-parallel', 'parallel step misses'],
  ]) {
    test(`the library and a link open ${name}, whose code is in the same chunk`, async ({ page, open }) => {
      const hasCompiler = watchModules(page);
      await open('#/play/2pc-coordinator-crash@999');
      await endsAs(page, 'Blocked');
      await page.locator('[popovertarget=picker]').first().click();
      await page.locator('#picker input').fill(search);
      assert.equal(await hasCompiler(), false);
      await page.locator(`#picker button[title="${name}"]`).first().click();
      await eventually(async () => assert.match(await fragment(page), new RegExp(name)));

      await page.reload();
      await slider(page).waitFor();
      assert.match(await fragment(page), new RegExp(name));
      assert.equal(await page.getByText(/failed to load/).count(), 0);
    });
  }

  test('Undo returns to a design after the page was reloaded on a protocol run', async ({ page, open }) => {
    await open(`#/play/${DESIGN}`);
    await showsDesign(page);
    await page.evaluate(() => {
      location.hash = '#/play/2pc-coordinator-crash@999';
    });
    await endsAs(page, 'Blocked');

    await page.reload();
    await endsAs(page, 'Blocked');
    // Undo does nothing until the history is restored.
    await eventually(async () => {
      await page.locator('main').press('ControlOrMeta+z');
      assert.notEqual(await page.locator('.design-value').count(), 0);
    });
  });

  test('a design that is saved as a single HTML file opens offline', async ({
    page,
    open,
    browserContext,
    expectProblem,
  }) => {
    expectProblem(/request to another origin: file:/);
    await open(`#/play/${DESIGN}`);
    const dialog = await openShare(page, 'Embed');
    await dialog.getByText('The link contains the full source').waitFor();
    const [download] = await Promise.all([page.waitForEvent('download'), button(page, 'Save as HTML').click()]);
    const path = `${await download.path()}.html`;
    await download.saveAs(path);

    const file = await (await browserContext({ offline: true })).newPage();
    await file.goto(pathToFileURL(path).href);
    await showsDesign(file);
  });

  for (const [kind, run] of [
    ['a design', DESIGN],
    ['a template', 'percolator-commit'],
  ]) {
    test(`the page shows an error if the code for ${kind} fails to download`, async ({ page, url, expectProblem }) => {
      expectProblem(/split_programs\.wasm|Failed to fetch/);
      await page.route('**/split_programs.wasm', (route) => route.abort());
      await page.goto(`${url}#/play/${run}`);
      await button(page, 'Close').click();
      await page.getByText(/code for this kind of run failed to load/).waitFor();
    });
  }
});
