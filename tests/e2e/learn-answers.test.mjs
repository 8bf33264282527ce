// Learn's pages of short answers: comparisons, common mistakes and interview questions.
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { assertAccessible } from './harness/axe.mjs';
import { PHONE, clipped } from './harness/layout.mjs';
import { live } from './harness/learn.mjs';
import { eventually } from './harness/patience.mjs';
import { button, link } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const LAPTOP = { viewport: { width: 1280, height: 720 } };
const COMPARISONS = 'learn/reference/comparison.html';
const fits = (page) => page.evaluate(() => document.documentElement.scrollWidth <= innerWidth);

suite('a comparison', (test) => {
  test(
    'each comparison expands by keyboard and fits a phone, without JavaScript',
    async ({ page, url }) => {
      await page.goto(url + COMPARISONS);
      assert.equal(await page.locator('table:visible').count(), 0);
      for (const comparison of await page.locator('.comparison').all()) {
        await comparison.locator('summary').press('Enter');
        await comparison.getByRole('rowheader').first().waitFor();
        assert.ok(await comparison.getByRole('table').evaluate((table) => table.scrollWidth <= table.clientWidth));
      }
      assert.equal(await page.locator('table:visible').count(), 5);
      assert.ok(await fits(page));
    },
    { ...PHONE, javaScriptEnabled: false },
  );

  test(
    'a link to a comparison expands it, and the comparison links to its runs side by side',
    async ({ page, open }) => {
      await open(`${COMPARISONS}#two-phases-or-three`);
      await page.getByRole('rowheader', { name: 'The network splits' }).waitFor();
      await assertAccessible(page);
      await link(page.locator('.comparison[open]'), 'Crash both, side by side').click();
      await page.waitForURL(/compare\.html#\/compare\/2pc-coordinator-crash/);
    },
    LAPTOP,
  );

  test(
    'the comparison of 2PC and a saga quotes the same lock durations and message counts as its linked runs',
    async ({ page, open }) => {
      await open(`${COMPARISONS}#two-phase-commit-or-a-saga`);
      const row = (name) => page.locator('.comparison[open]').getByRole('row', { name });
      const [ticks] = await row(/^The longest lock.*Equally long/)
        .locator('.number')
        .allTextContents();
      const messages = await row(/^Messages/)
        .locator('.number')
        .allTextContents();

      await link(page, 'Watch one whole order').click();
      const shown = (name) => page.locator('.pane-rows > div', { hasText: name }).locator('dd').allTextContents();
      await page.locator('.pane-rows').first().waitFor();
      await page.keyboard.press('End');
      await eventually(async () =>
        assert.deepEqual(await shown('Longest lock'), Array(2).fill(`Locked for ${ticks} ticks`)),
      );
      assert.deepEqual(await shown('Messages'), messages);
    },
    LAPTOP,
  );

  test('a link expands the safety table of all variants, whose cells open the fault matrix', async ({ page, open }) => {
    await open(`${COMPARISONS}#is-it-safe`);
    const cells = page.getByRole('row', { name: /^3PC, elected/ }).getByRole('link');
    await cells.first().waitFor();
    assert.deepEqual((await cells.allTextContents()).slice(0, 4), ['safe', 'safe', 'unsafe', 'unsafe']);
    const colour = (nth) => cells.nth(nth).evaluate((it) => getComputedStyle(it).backgroundColor);
    assert.notEqual(await colour(0), await colour(3));
    await cells.nth(3).click();
    const chosen = page.getByRole('region', { name: 'Cells' }).locator('.chosen');
    await chosen.getByRole('button', { name: /unsafe.*3pc under/ }).waitFor();
  });
});

/** Runs in the page. Returns how far each further row of a line starts to the right of the line's first letter. */
const hangingIndents = (lines) =>
  lines.flatMap((line) => {
    const starts = new Map();
    const texts = document.createTreeWalker(line, NodeFilter.SHOW_TEXT);
    while (texts.nextNode()) {
      for (const { index } of texts.currentNode.data.matchAll(/\S/g)) {
        const range = document.createRange();
        range.setStart(texts.currentNode, index);
        range.setEnd(texts.currentNode, index + 1);
        const { left, top } = range.getBoundingClientRect();
        if (!starts.has(top)) starts.set(top, left);
      }
    }
    const [first, ...others] = starts.values();
    return others.map((left) => left - first);
  });

suite('a common mistake', (test) => {
  test(
    'the page of a mistake names the root cause, and shows the faulty and the corrected code on the first screen',
    async ({ page, open }) => {
      await open('learn/reference/common-mistakes.html');
      await link(page, 'A customer is charged twice').click();
      await page.getByRole('heading', { name: 'Root cause' }).waitFor();
      const { y, height } = await page.locator('.code-fix > div').boundingBox();
      assert.ok(y + height <= LAPTOP.viewport.height, `the code ends at ${y + height}`);
      await live(page);
      await assertAccessible(page);
    },
    LAPTOP,
  );

  test(
    'the code of a mistake wraps with a hanging indent on a phone, and is copied unchanged',
    async ({ page, context, open }) => {
      await context.grantPermissions(['clipboard-read', 'clipboard-write']);
      for (const name of ['m18-unknown-not-undone', 'checkout-no-lock']) {
        await open(`learn/mistakes/${name}.html`);
        const listings = page.locator('.code-fix pre');
        assert.ok(await listings.last().isHidden());
        await page.locator('summary', { hasText: 'Complete code' }).press('Enter');
        await listings.last().waitFor();
        assert.deepEqual(await clipped(listings), []);

        const hangs = await listings.locator('code > *').evaluateAll(hangingIndents);
        assert.ok(hangs.length > 0 && hangs.every((pixels) => pixels > 0), `${name}: ${hangs}`);

        const markdown = await readFile(new URL(`../../learn/course/mistakes/${name}.md`, import.meta.url), 'utf8');
        for (const code of await listings.locator('code').all()) {
          await code.evaluate((element) => getSelection().selectAllChildren(element));
          await page.keyboard.press('ControlOrMeta+C');
          const copied = (await page.evaluate(() => navigator.clipboard.readText())).trimEnd();
          assert.equal(copied, (await code.textContent()).trimEnd());
          assert.ok(markdown.includes(copied), copied);
        }
      }
    },
    PHONE,
  );

  test(
    'the page of a mistake shows the double charge in the network view, and the sequence diagram on request',
    async ({ page, open }) => {
      await open('learn/mistakes/m14-refunded-twice.html#run-1');
      const figure = page.locator('#run-1');
      await figure.locator('.node', { hasText: 'Charged twice' }).waitFor();
      assert.equal(await figure.locator('.diagram-zone').count(), 0);
      await button(figure, 'Sequence diagram').click();
      await figure.locator('.diagram-zone').waitFor();
      assert.ok(await fits(page));
    },
    PHONE,
  );
});

suite('an interview question', (test) => {
  const question = (page) => page.locator('.question', { hasText: 'How does an outbox prevent that?' });

  test(
    'an interview question expands to its short answer by keyboard, without JavaScript',
    async ({ page, url }) => {
      await page.goto(`${url}learn/interview/index.html`);
      const answer = question(page).getByText(/^Usually the service crashed/);
      assert.ok(await answer.isHidden());
      await question(page).locator('summary').press('Enter');
      await answer.waitFor();
      await link(question(page), 'task 12').waitFor();

      await link(question(page), 'Full answer').click();
      await page.getByRole('group', { name: 'Sequence diagram' }).first().waitFor();
    },
    { ...PHONE, javaScriptEnabled: false },
  );

  test(
    'the twelve questions of the 30-minute path expand to the same answers as in the full list, without duplicate ids',
    async ({ page, url }) => {
      await page.goto(`${url}learn/interview/index.html`);
      const folds = await page.getByRole('region', { name: 'Prepare in 30 minutes' }).locator('details').all();
      assert.equal(folds.length, 12);
      for (const fold of folds) {
        await fold.locator('summary').click();
        const listed = page.locator('.question', {
          has: page.getByText(await fold.locator('summary').textContent(), { exact: true }),
        });
        assert.equal(await fold.locator('p').first().innerText(), await listed.locator('p').first().textContent());
      }
      const ids = await page.locator('[id]').evaluateAll((all) => all.map((it) => it.id));
      assert.equal(new Set(ids).size, ids.length);

      await link(folds[8], 'Full answer').click();
      await page.getByText('Question 9 of 12').first().waitFor();
      await page.locator('#answer').waitFor();
    },
    { ...PHONE, javaScriptEnabled: false },
  );

  test(
    'a link expands an interview question, and the page of its full answer switches between two runs',
    async ({ page, open }) => {
      await open('learn/interview/index.html#lost-event');
      await link(question(page), 'Full answer').click();
      const figure = page.locator('#run-1');
      await figure.scrollIntoViewIfNeeded();
      const shown = (run) => figure.locator(`a.to-run[href*="${run}"]`).waitFor();
      await shown('m21-no-outbox');
      await figure.getByRole('radio', { name: /^With an outbox/ }).check();
      await shown('saga-events-outbox');
      await assertAccessible(page);
    },
    PHONE,
  );

  test('the drill offers no second request while an answer loads', async ({ page, open }) => {
    await open('learn/interview/index.html');
    const drill = page.getByRole('region', { name: 'Drill' });
    await button(drill, 'Ask me a question').click();
    const request = new Promise((resolve) => page.route('**/interview/*.html', resolve));
    await button(drill, 'Show the answer').click();
    await drill.getByText('Loading the answer…').waitFor();
    assert.equal(await drill.getByRole('button').count(), 0);
    await (await request).continue();
    await button(drill, 'I knew it').waitFor();
  });

  test('the interview drill repeats a missed question after three other cards', async ({ page, open }) => {
    await open('learn/interview/index.html');
    const drill = page.getByRole('region', { name: 'Drill' });
    await button(drill, 'Ask me a question').click();
    const missed = await drill.getByRole('heading', { level: 3 }).textContent();
    for (const grade of ['I missed it', 'I knew it', 'I knew it', 'I knew it']) {
      for (const name of ['Show the answer', grade, 'Next question']) await button(drill, name).click();
    }
    await drill.getByRole('heading', { name: missed }).waitFor();
  });
});
