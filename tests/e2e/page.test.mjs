// The page as a whole: it opens wherever it lies, and everybody can use it.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { finishAnimations, settled } from './harness/patience.mjs';
import { button, firstRunPlayed } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

suite('the page', (test) => {
  test('opens from a host that sends WebAssembly with the wrong media type', async ({ page, url }) => {
    await page.route('**/*.wasm', async (route) => route.fulfill({ response: await route.fetch(), contentType: 'text/plain' }));
    await page.goto(`${url}compare.html#/compare/2pc-commit,3pc`);
    await page.getByRole('button', { name: /^Process C,/ }).first().waitFor();
  });

  test('lets nothing in that is not its own', async ({ page, open, expectProblem, url }) => {
    await open();
    await page.getByRole('button', { name: /^Process C,/ }).first().waitFor();
    expectProblem(/[Cc]ontent.[Ss]ecurity.[Pp]olicy/);
    const ran = await page.evaluate(async (address) => {
      const refused = [];
      const both = new Promise((resolve) => {
        document.addEventListener('securitypolicyviolation', ({ effectiveDirective }) => {
          if (refused.push(effectiveDirective) === 2) resolve();
        });
      });
      const script = document.createElement('script');
      script.textContent = 'window.ran = true';
      document.body.append(script);
      await fetch(new URL(address).origin.replace('127.0.0.1', 'localhost')).catch(() => undefined);
      await both;
      return { ran: window.ran, refused };
    }, url);
    assert.deepEqual(ran, { ran: undefined, refused: ['script-src-elem', 'connect-src'] });
  });

  test('says what it waits for, and what may be wrong if it never comes', async ({ page, expectProblem, url }) => {
    expectProblem(/\.wasm/);
    expectProblem(/WebAssembly|Failed to fetch/);
    await page.route('**/*.wasm', (route) => route.abort());
    await page.goto(url);
    await button(page, 'Close').click();
    await page.getByText('Loading the playground…').waitFor();
    await page.getByText(/If nothing appears, reload the page/).waitFor();
    await finishAnimations(page);
    await assertAccessible(page);
  });

  test('stays as it is without a part that does not come', async ({ page, expectProblem, url }) => {
    expectProblem(/split_(compare|learn)\.wasm/);
    expectProblem(/Failed to fetch/);
    for (const part of ['compare', 'learn']) await page.route(`**/split_${part}.wasm`, (route) => route.abort());
    await page.goto(`${url}compare.html`);
    await button(page, 'Close').click();
    await page.getByText(/If nothing appears, reload the page/).waitFor();
    await page.goto(`${url}learn/tasks/two-phase-commit.html`);
    await page.getByRole('heading', { level: 1, name: '1. Two-phase commit' }).waitFor();
    await button(page, 'Close').click();
    assert.equal(await page.getByRole('alert').count(), 0);
  });

  test('says so when it breaks, and holds the run in the address', async ({ page, open, expectProblem }) => {
    expectProblem(/panicked|unreachable|no more of this/);
    await open('#/play/2pc-abort@3');
    const alert = page.getByRole('alert').filter({ hasText: /The page has stopped working/ });
    await settled(page);
    assert.equal(await alert.count(), 0);
    await page.evaluate(() => {
      Node.prototype.insertBefore = () => {
        throw new Error('no more of this');
      };
    });
    await page.keyboard.press('ArrowRight');
    await alert.waitFor();
    assert.match(await page.evaluate(() => window.location.hash), /^#\/play\/2pc-abort/);
  });

  test('asks for JavaScript where there is none', async ({ page, url }) => {
    await page.goto(url);
    await page.getByText(/requires JavaScript/).waitFor();
  }, { javaScriptEnabled: false });

  test('opens from a sub-folder of a plain static host, and axe sees no violation at the end of the first run', async ({ page, open }) => {
    await firstRunPlayed(page, open);
    assert.equal(await page.getByRole('heading', { level: 1 }).innerText(), 'Coordinator');
    await assertAccessible(page);
  });
});
