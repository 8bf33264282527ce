// The manual: the links to it, its navigation, and its layout.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { assertAccessibleInBothThemes as assertAccessible } from './harness/axe.mjs';
import { DEVICES } from './harness/layout.mjs';
import { live } from './harness/learn.mjs';
import { stage } from './harness/play.mjs';
import { DIST, suite } from './harness/suite.mjs';

/** @typedef {import('playwright-core').Page} Page */

/** @type {(page: Page, name: string) => import('playwright-core').Locator} */
const navigation = (page, name) => page.getByRole('navigation', { name, exact: true });
/** @type {(page: Page, name: string | RegExp) => Promise<void>} */
const showsTitle = (page, name) => page.getByRole('heading', { level: 1, name }).waitFor();

suite('the manual', (test) => {
  test(
    'the footer links to the manual, whose search finds a section',
    async ({ page, open }) => {
      const lacksFooter = (name) =>
        !readFileSync(join(DIST, 'learn', name), 'utf8').includes('<footer class="site-footer">');
      const pages = readdirSync(join(DIST, 'learn'), { recursive: true }).filter((name) => name.endsWith('.html'));
      assert.deepEqual(pages.filter(lacksFooter), []);
      await open('learn/concepts/goal.html');
      await live(page);
      await page.getByRole('contentinfo').getByRole('link', { name: 'Manual' }).click();
      await showsTitle(page, 'Manual');
      await page.getByRole('searchbox').fill('exit status');
      const section = page.getByRole('search').getByRole('link', { name: /^Command line › Exit status/ });
      await section.waitFor();
      await assertAccessible(page);
      await section.click();
      await page.locator(':is(h2, h3):target', { hasText: 'Exit status' }).waitFor();
      await live(page);
      await navigation(page, 'Manual').locator('[aria-current]', { hasText: 'Command line' }).waitFor();
      await assertAccessible(page);
      await page.getByRole('contentinfo').getByRole('link', { name: 'Install' }).click();
      await showsTitle(page, /^Install/);
      await live(page);
    },
    { ...DEVICES.desktop, colorScheme: 'dark' },
  );

  test(
    'the manual can be browsed on a phone without JavaScript, and wide content does not overflow',
    async ({ page, url }) => {
      await page.goto(`${url}learn/manual/install.html`);
      const pages = navigation(page, 'Manual');
      await pages.getByRole('button').click();
      assert.deepEqual(await pages.locator('summary').allTextContents(), [
        'Getting started',
        'Guides',
        'Reference',
        'Evidence',
        'For contributors',
      ]);
      await pages.getByText('Reference', { exact: true }).click();
      await pages.getByRole('link', { name: 'Command line' }).click();
      await showsTitle(page, /command line/i);
      const sections = navigation(page, 'On this page');
      await sections.getByRole('button').click();
      await sections.getByRole('link', { name: /^Exit status/ }).click();
      await page.locator(':is(h2, h3):target', { hasText: 'Exit status' }).waitFor();

      await page.goto(`${url}learn/manual/lab.html`, { waitUntil: 'commit' });
      await page.waitForURL(/reference\/lab.html$/);
      for (const name of ['architecture', 'cli', 'compatibility', 'tutorial-solve-a-task']) {
        await page.goto(`${url}learn/manual/${name}.html`);
        assert.equal(
          await page.evaluate(() => document.documentElement.scrollWidth),
          DEVICES.phone.viewport.width,
          name,
        );
      }
    },
    { ...DEVICES.phone, javaScriptEnabled: false },
  );

  test(
    'the pictures of the playground guide fit a phone, and its first link shows the caption that the guide quotes',
    async ({ page, open }) => {
      await open('learn/manual/playground.html');
      await live(page);
      const pictures = await page.locator('main img').all();
      assert.equal(pictures.length, 10);
      for (const picture of pictures) {
        await picture.scrollIntoViewIfNeeded();
        // `decode` fails if the file is missing or damaged.
        const right = await picture.evaluate((image) => image.decode().then(() => image.getBoundingClientRect().right));
        assert.ok(right <= DEVICES.phone.viewport.width, await picture.getAttribute('src'));
      }

      const caption = await page.locator('main blockquote p').first().innerText();
      await page.locator('main a', { hasText: '#/play/' }).first().click();
      await stage(page).waitFor();
      await page.locator('.scene').getByText(caption).first().waitFor();
    },
    DEVICES.phone,
  );
});
