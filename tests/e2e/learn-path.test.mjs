// The course page, the Lab's start page, and code that counts towards the course.
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { assertAccessible } from './harness/axe.mjs';
import { setSource } from './harness/editor.mjs';
import { PHONE } from './harness/layout.mjs';
import { eventually } from './harness/patience.mjs';
import { button, link } from './harness/play.mjs';
import { STILL, check, showsSource, taskSource } from './harness/programs.mjs';
import { suite } from './harness/suite.mjs';

const stops = (page, state = '') => page.locator(`.course a${state} .path-number`).allTextContents();

suite('the path through the course', (test) => {
  test(
    'the course page lists fifteen tasks, and has no duplicate or broken links',
    async ({ page, open }) => {
      await open('learn/index.html');
      await page.getByText('0 of 15 tasks done').waitFor();
      assert.equal((await stops(page)).join(' '), '1 2 3 4 5 + 6 7 8 9 10 11 12 13 14 15');
      await eventually(async () => assert.deepEqual(await stops(page, '[aria-current]'), ['1']));
      await link(page, '+ Isolation levels').waitFor();
      await link(page, 'Where this runs in production').waitFor();
      const urls = await page.locator('main a:not(.button)').evaluateAll((all) => all.map((it) => it.href));
      assert.equal(new Set(urls).size, urls.length);
      for (const url of urls) assert.ok((await fetch(url)).ok, url);
      await assertAccessible(page);
      assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
    },
    PHONE,
  );

  test(
    'the course page shows its five sections and both learning paths on the first screen of a laptop',
    async ({ page, open }) => {
      await open('learn/index.html');
      await page.getByText('0 of 15 tasks done').waitFor();
      const sections = page.locator('.course-sections').getByRole('heading', { level: 2 });
      assert.deepEqual(await sections.allTextContents(), [
        'Tasks',
        'Interview prep',
        'Common mistakes',
        'Comparison mode',
        'Concepts',
      ]);

      const paths = ['Start the course', '30 minutes for an interview'].map((name) => link(page, name));
      for (const part of [page.getByText('Prerequisites:'), ...paths, ...(await sections.all())]) {
        const { y, height } = await part.boundingBox();
        assert.ok(y >= 0 && y + height <= 720, `${await part.textContent()} ends at ${y + height}`);
      }

      await link(page, 'Comparison mode').click();
      await page.getByRole('heading', { name: 'Two-phase commit or a saga?' }).waitFor();
      await page.goBack();
      await paths[1].click();
      await page.getByRole('heading', { level: 1, name: 'Explain two-phase commit' }).waitFor();
    },
    { viewport: { width: 1280, height: 720 } },
  );

  test(
    'a passing solution completes its task, links to the recap, and counts on the course page',
    async ({ page, open }) => {
      await open('lab.html');
      await link(page, 'Task 1 in JavaScript').click();
      await page.getByText(/^Write the coordinator of two-phase commit/).waitFor();
      const api = check(page).getByText(/^To enter a state/);
      assert.ok(!(await api.isVisible()));
      await check(page).getByRole('tab', { name: 'API' }).click();
      await api.waitFor();
      await setSource(page, `// mine\n${taskSource(1, 'answer')}`);
      await button(page, 'Check my solution').click();
      await check(page).getByText('Task 1 complete.').waitFor();
      assert.match(await link(page, 'Next: task 2').getAttribute('href'), /tasks\/coordinator-failure\.html$/);
      await link(page, 'Read the recap').click();
      await page.getByText('Task complete.').waitFor();
      await open('learn/index.html');
      await page.getByText('1 of 15 tasks done').waitFor();
      await page.getByRole('link', { name: /^Continue: 2\./ }).waitFor();
      assert.deepEqual(await stops(page, '[data-done]'), ['1']);
      await assertAccessible(page);
    },
    STILL,
  );

  test('tasks that were passed earlier count as done, also in another browser that opens the progress link', async ({
    page,
    open,
    context,
    browserContext,
  }) => {
    await context.grantPermissions(['clipboard-read', 'clipboard-write']);
    await page.addInitScript(() => {
      localStorage.setItem('coordinator-learn', '{"version":1,"solved":["stages/collect-votes#write-1"]}');
      localStorage.setItem('coordinator-program-task/2/python', '{"source":"","passed":true,"edited":1}');
    });
    await open('learn/index.html');
    await page.getByRole('link', { name: /^Continue: 3\./ }).waitFor();
    await page.getByText('Export, import or reset your progress').click();
    await button(page, 'Copy as a link').click();
    await page.getByText('Link copied').waitFor();
    const other = await (await browserContext()).newPage();
    await other.goto(await page.evaluate(() => navigator.clipboard.readText()));
    await other.getByText('2 of 15 tasks done').waitFor();
  });

  test(
    'a task can be marked and unmarked as passed by hand, without losing earlier progress',
    async ({ page, open }) => {
      const earlier = '{"version":1,"solved":["tasks/saga#break-2"]}';
      const lesson = 'learn/tasks/two-phase-commit.html#implement-it';
      await open(lesson);
      await page.evaluate((record) => localStorage.setItem('coordinator-learn', record), earlier);
      await button(page, 'Mark as passed').click();
      await page.getByText('Task complete.').waitFor();
      await open('learn/index.html');
      await page.getByText('1 of 15 tasks done').waitFor();

      await open(lesson);
      await button(page, 'Remove the mark').click();
      await button(page, 'Mark as passed').waitFor();
      assert.equal(await page.evaluate(() => localStorage.getItem('coordinator-learn')), earlier);
    },
    STILL,
  );

  test(
    'a task can be solved in the Lab language, and its language can be switched',
    async ({ page, open }) => {
      await open('learn/tasks/two-phase-commit.html#implement-it');
      await link(page, 'Write it in the Lab language').click();
      await page.getByRole('heading', { name: 'Task 1: Collect votes' }).waitFor();
      await page.getByLabel('Language').selectOption('JavaScript');
      await showsSource(page, taskSource(1, 'starter'));
      await page.getByLabel('Language').selectOption('Lab language');
      await page.getByRole('heading', { name: 'Task 1: Collect votes' }).waitFor();
      await setSource(
        page,
        await readFile(new URL('../../learn/course/stages/votes-counted.lab', import.meta.url), 'utf8'),
      );
      await button(check(page), 'Check').click();
      await check(page).getByText('Task 1 complete.').waitFor();
      await open('learn/index.html');
      await page.getByText('1 of 15 tasks done').waitFor();
    },
    STILL,
  );

  test(
    'the Lab first asks what to write, and later reopens the latest work and links to other saved work',
    async ({ page, open }) => {
      await open('lab.html');
      await page.getByRole('heading', { name: 'What do you want to write?' }).waitFor();
      await assertAccessible(page);
      await link(page, 'Lab language').click();
      await setSource(page, 'my own');
      await page.goBack();
      await link(page, 'Task 1 in the Lab language').click();
      await page.getByRole('heading', { name: 'Task 1: Collect votes' }).waitFor();
      await setSource(page, 'my answer');

      await page.goto('about:blank');
      await open('lab.html');
      await showsSource(page, 'my answer');
      await link(page, 'Write something else').click();
      await link(page, 'My protocol in the Lab language').click();
      await showsSource(page, 'my own');
    },
    STILL,
  );
});
