// The code editor. `lab.test.mjs` covers how the Lab uses it.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { caretAfter, editor, markedLines, selection, setSource, source } from './harness/editor.mjs';
import { PHONE } from './harness/layout.mjs';
import { eventually, settled } from './harness/patience.mjs';
import { button } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const STILL = { reducedMotion: 'reduce' };
const hasSource = (page, text) => eventually(async () => assert.equal(await source(page), text));

/** Returns whether an element is entirely inside the editor's frame. */
async function isInView(page, element) {
  const [inner, outer] = [await element.boundingBox(), await page.locator('.editor').boundingBox()];
  return inner.y >= outer.y && inner.y + inner.height <= outer.y + outer.height;
}

suite('the editor', (test) => {
  test(
    'the home page does not load the editor, and the Lab loads more editor scripts when Python is opened',
    async ({ page, open }) => {
      const loaded = [];
      page.on('request', (request) => loaded.push(request.url()));
      const scripts = () => loaded.filter((url) => url.includes('/editor/')).length;
      await open();
      await settled(page);
      assert.equal(scripts(), 0);
      await open('lab.html#/lab/');
      await page.locator('.editor .is-keyword').first().waitFor();
      const forLab = scripts();
      await open('lab.html#/program/python');
      await page
        .locator('.editor .is-keyword', { hasText: /^import$/ })
        .first()
        .waitFor();
      assert.ok(forLab > 0 && scripts() > forLab, loaded.join('\n'));
    },
    STILL,
  );

  // The language packs also outdent `else:` and `}`, but only if they parse within 20 ms, which a busy machine misses.
  for (const [language, url, lines, expected] of [
    ['the Lab language', 'lab.html#/lab/', ['a {', 'b { // c', 'd', '}', '', '}'], 'a {\n  b { // c\n    d\n  }\n\n}'],
    ['Python', 'lab.html#/program/python', ['if a:', 'if b:', 'c'], 'if a:\n    if b:\n        c'],
    ['JavaScript', 'lab.html#/program/javascript', ['f([', 'a,', 'b'], 'f([\n  a,\n  b'],
  ]) {
    test(
      `the editor indents ${language} automatically while typing`,
      async ({ page, open }) => {
        await open(url);
        await page
          .locator('.editor .is-keyword', { hasText: /^(protocol|import)$/ })
          .first()
          .waitFor();
        assert.equal(await editor(page).getAttribute('data-language'), url.split('/program/')[1] ?? null);
        await setSource(page, '');
        await page.keyboard.type(lines.join('\n'));
        await hasSource(page, expected);
        // The other languages have the same colours, and their pages have a pass of their own.
        if (language === 'Python') await assertAccessible(page);
      },
      STILL,
    );
  }

  test(
    'the editor completes `self` and the members that a Python source uses',
    async ({ page, open }) => {
      await open('lab.html#/program/python');
      await page.locator('#program[data-language=python]').waitFor();
      await caretAfter(page, 'def on_start(self) -> None:');
      for (const [typed, word] of [
        ['\nse', 'self'],
        ['.parti', 'participants'],
      ]) {
        await page.keyboard.type(typed);
        await page
          .getByRole('status')
          .filter({ hasText: `Press Tab to insert ${word}.` })
          .waitFor({ state: 'attached' });
        await settled(page);
        await page.keyboard.press('Tab');
      }
      assert.match(await source(page), /None:\n {8}self\.participants\n/);
    },
    STILL,
  );

  test(
    'Tab indents and Shift+Tab outdents the selected lines',
    async ({ page, open }) => {
      await open('lab.html#/lab/');
      await setSource(page, 'a\n  b');
      await page.keyboard.press('ControlOrMeta+a');
      await page.keyboard.press('Tab');
      await hasSource(page, '  a\n    b');
      await page.keyboard.press('Shift+Tab');
      await hasSource(page, 'a\n  b');
    },
    STILL,
  );

  test(
    'the editor marks, selects and fixes exactly the misspelt word, even after multi-byte characters',
    async ({ page, open }) => {
      await open('lab.html#/lab/');
      const original = `// ü€𝄞\n${await source(page)}`;
      await setSource(page, original.replace('goto WAIT', 'goto WAIX'));
      await page.getByRole('button', { name: /^Error, line/ }).click();
      await eventually(async () => assert.equal(await selection(page), 'WAIX'));
      await page.locator('.cm-lintRange-error', { hasText: /^WAIX$/ }).waitFor();
      assert.equal(await page.locator('.number-has-error').count(), 1);
      await button(page, 'Use WAIT').click();
      await hasSource(page, original);
      await page.keyboard.press('ControlOrMeta+z');
      assert.match(await source(page), /goto WAIX/);
    },
    STILL,
  );

  test(
    'the editor scrolls to the line that the run executes',
    async ({ page, open }) => {
      await open('lab.html#/lab/');
      await editor(page).waitFor();
      await eventually(async () => {
        await page.keyboard.press('Shift+ArrowRight');
        assert.ok((await markedLines(page, 'acts'))[0] > 80);
      });
      await eventually(async () => assert.ok(await isInView(page, page.locator('.editor .acts'))));
    },
    STILL,
  );

  test(
    'the editor keeps the caret in view when an error message reduces its height',
    async ({ page, open }) => {
      await open('lab.html#/lab/');
      await caretAfter(page, 'on start in INITIAL {');
      await page.keyboard.type('\nzz');
      await page.getByRole('button', { name: /^Error, line/ }).waitFor();
      await settled(page);
      assert.ok(await isInView(page, page.locator('.cm-lintRange-error').first()));
    },
    { ...STILL, viewport: PHONE.viewport },
  );

  test(
    'the search of the editor finds text that is scrolled out of view',
    async ({ page, open }) => {
      await open('lab.html#/lab/');
      await caretAfter(page, 'lab 1');
      await page.keyboard.press('ControlOrMeta+f');
      await page.keyboard.type('force prepare\n');
      await eventually(async () => assert.ok(await isInView(page, page.locator('.cm-searchMatch-selected').first())));
      await assertAccessible(page);
    },
    STILL,
  );

  test(
    'a shared program is read-only, and Undo in the user’s own program does not bring back the shared text',
    async ({ page, open }) => {
      await open('lab.html#/lab/');
      await setSource(page, 'mine');
      await open('lab.html#/lab/3pc');
      await button(page, 'Edit a copy').waitFor();
      const shared = await source(page);
      await editor(page).focus();
      for (const key of ['x', 'Enter', 'Delete', 'ControlOrMeta+z', 'Tab']) await page.keyboard.press(key);
      assert.equal(await source(page), shared);
      assert.ok(await editor(page).evaluate((field) => field !== document.activeElement));
      await button(page, 'Back to my program').click();
      await hasSource(page, 'mine');
      await editor(page).press('ControlOrMeta+z');
      assert.equal(await source(page), 'mine');
    },
    STILL,
  );

  test(
    'the Lab shows an error if the script of the editor fails to load',
    async ({ page, open, expectProblem }) => {
      expectProblem(/editor\.js/);
      await page.route('**/editor/editor.js', (route) => route.abort());
      await open('lab.html#/lab/');
      await page.getByRole('alert').filter({ hasText: 'Could not load the editor' }).waitFor();
    },
    STILL,
  );
});
