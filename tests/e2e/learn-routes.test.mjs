// The fast track, the 30-minute interview path, the lesson on isolation levels, and the catalogue of common mistakes.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { PHONE } from './harness/layout.mjs';
import { block, record } from './harness/learn.mjs';
import { eventually } from './harness/patience.mjs';
import { link } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const NO_SCRIPT = { javaScriptEnabled: false };

const title = (page, name) => page.getByRole('heading', { level: 1, name }).waitFor();
const position = (page, text) => page.getByRole('navigation', { name: 'Your path' }).getByText(text).waitFor();
const follow = (page, name) => page.getByRole('region', { name: 'Next step' }).getByRole('link', { name }).click();
const save = (page, solved) =>
  page.evaluate((text) => localStorage.setItem('coordinator-learn', text), JSON.stringify({ version: 1, solved }));

/** Stores passed code for these tasks. */
const pass = (page, tasks) =>
  page.evaluate((numbers) => {
    for (const number of numbers)
      localStorage.setItem(`coordinator-program-task/${number}/python`, '{"source":"","passed":true,"edited":1}');
  }, tasks);

suite('a path', (test) => {
  test(
    'the interview path leads through its twelve questions, and keeps its position after Back, a reload and sharing',
    async ({ page, url, browserContext }) => {
      await page.goto(`${url}learn/interview/index.html`);
      const overview = page.getByRole('region', { name: 'Prepare in 30 minutes' });
      const questions = await overview.locator('summary').allTextContents();
      await link(page, 'Start with question 1').click();
      for (const [index, question] of questions.entries()) {
        await position(page, `Question ${index + 1} of 12`);
        await title(page, question);
        await follow(page, /^Next/);
      }
      await position(page, 'The design exercise');

      await page.goBack();
      await page.reload();
      await follow(page, /^Previous/);
      await position(page, 'Question 11 of 12');
      const friend = await (await browserContext({ javaScriptEnabled: true })).newPage();
      await friend.goto(page.url());
      await position(friend, 'Question 11 of 12');
      await assertAccessible(friend);

      for (const next of ['Question 12 of 12', 'The design exercise', 'The final review']) {
        await follow(page, /^Next/);
        await position(page, next);
      }
      await follow(page, 'Practise with flash cards');
      await title(page, 'Interview prep');
    },
    NO_SCRIPT,
  );

  test(
    'Next leads through the six parts of the fast track, and "Leave the path" returns to the full course',
    async ({ page, url }) => {
      await page.goto(`${url}learn/fast-track/two-phase-commit.html`);
      for (const [index, number] of [1, 2, 4, 10, 11, 14].entries()) {
        if (index > 0) await follow(page, /^Next/);
        await position(page, `Part ${index + 1} of 6`);
        await title(page, new RegExp(`^${number}\\. `));
      }
      await page.getByText('The fast track ends here.').waitFor();

      await follow(page, /^Previous: 11\./);
      await link(page, 'Leave the path').click();
      await follow(page, /^Next: 12\./);
      await title(page, /^12\. /);
    },
    NO_SCRIPT,
  );

  test('the fast track shares its progress with the full course, and Continue follows the fast track until it is left', async ({
    page,
    open,
  }) => {
    await open('learn/fast-track/two-phase-commit.html#predict-1');
    await block(page, 'predict-1').getByRole('textbox').fill('12');
    await page.keyboard.press('Enter');
    await eventually(async () => assert.deepEqual((await record(page))?.solved, ['tasks/two-phase-commit#predict-1']));

    await follow(page, /^Next: 2\./);
    await position(page, 'Part 2 of 6');
    await pass(page, [1, 2]);
    // A link from a search or from Play leads to the lesson's ordinary URL.
    await open('learn/tasks/coordinator-failure.html');
    await page.getByRole('link', { name: 'Implement it, done' }).waitFor();
    await open('learn/index.html');
    await page.getByRole('link', { name: /^Continue: 4\./ }).click();
    await position(page, 'Part 3 of 6');
    await page.getByRole('link', { name: 'Implement it, not done' }).waitFor();
    await link(page, 'Leave the path').click();
    await page.waitForURL(/tasks\/saga/);
    await open('learn/index.html');
    await page.getByRole('link', { name: /^Continue: 3\./ }).waitFor();
  });

  test('Continue keeps the fast track selected, both with no answers saved and when it resumes a task outside the track', async ({
    page,
    open,
  }) => {
    const resume = (number) => page.getByRole('link', { name: new RegExp(`^Continue: ${number}\\.`) }).click();
    await open('learn/index.html');
    await page.getByText('0 of 15 tasks done').waitFor();
    await page.evaluate(() => localStorage.setItem('coordinator-learn-path', 'fast-track'));
    await page.reload();
    await resume(1);
    await position(page, 'Part 1 of 6');

    await save(page, ['tasks/three-phase-commit#predict-1']);
    await open('learn/index.html');
    await resume(3);
    await title(page, /^3\. /);
    assert.equal(await page.evaluate(() => localStorage.getItem('coordinator-learn-path')), 'fast-track');
  });

  test('Continue follows the full course, unless the passed tasks skip ahead as the fast track does', async ({
    page,
    open,
  }) => {
    await open('learn/index.html');
    await pass(page, [1, 2]);
    await page.reload();
    await page.getByRole('link', { name: /^Continue: 3\./ }).waitFor();

    await pass(page, [4]);
    await page.reload();
    await page.getByRole('link', { name: /^Continue: 10\./ }).click();
    await position(page, 'Part 4 of 6');
  });
});

suite('a review exercise', (test) => {
  const TASK = 'tasks/two-or-three-phases';
  const ids = (names) => names.map((name) => `${TASK}#${name}`);

  test('a review exercise is collapsed, opens from its anchor, and saves its answer without counting towards the task', async ({
    page,
    open,
  }) => {
    await open(`learn/${TASK}.html#predict-1`);
    await block(page, 'predict-1').getByRole('textbox').fill('12');
    await page.keyboard.press('Enter');
    await block(page, 'predict-1').getByText('✓ Done').waitFor();
    assert.deepEqual((await record(page)).solved, ids(['predict-1']));
    await page.getByRole('navigation', { name: 'Task progress' }).getByText('0 of 5 done').waitFor();

    assert.ok(!(await block(page, 'predict-2').isVisible()));
    await page.locator('.review:has(#predict-2) > summary').press('Enter');
    await block(page, 'predict-2').getByRole('textbox').waitFor();
    await assertAccessible(page);
  });

  test('review exercises neither replace required exercises nor are needed to complete a task', async ({
    page,
    open,
  }) => {
    await open('learn/index.html');
    await save(page, ids(['break-1', 'predict-1', 'predict-2', 'predict-3', 'predict-4']));
    for (const list of ['learn/tasks/index.html', 'learn/index.html']) {
      await open(list);
      await page.getByText('1 of 5 done').waitFor();
    }

    await save(page, ids(['break-1', 'break-2', 'fix-1', 'fix-2', 'prove-4']));
    await page.reload();
    await page.getByText('1 of 15 tasks done').waitFor();
    await open(`learn/${TASK}.html`);
    await page.getByText('Task complete.').waitFor();
  });
});

suite('the lesson on isolation levels', (test) => {
  test('the isolation lesson follows task 5 on the course page, and has progress that is separate from the tasks', async ({
    page,
    open,
  }) => {
    await open('learn/index.html');
    await pass(page, [1, 2, 3, 4, 5]);
    await save(page, ['reference/isolation-levels#predict-1']);
    await page.reload();
    await page.locator('.course li', { hasText: 'Isolation levels' }).getByText('1 of 2 done').waitFor();
    await link(page, 'Continue: Isolation levels').click();
    const rail = page.getByRole('navigation', { name: 'Lesson progress' });
    await rail.getByText('1 of 2 done').waitFor();
    assert.equal(await rail.getByRole('link', { name: /^Implement/ }).count(), 0);

    await save(page, ['reference/isolation-levels#predict-1', 'reference/isolation-levels#predict-2']);
    await page.reload();
    await page.getByText('Lesson complete.').waitFor();
    await open('learn/index.html');
    await page.getByRole('link', { name: /^Continue: 6\./ }).waitFor();
    await page.getByText('5 of 15 tasks done').waitFor();
  });
});

suite('the catalogue', (test) => {
  test('the catalogue of mistakes links to an exercise that fixes a double charge, and then to the corrected code', async ({
    page,
    open,
  }) => {
    await open('learn/reference/common-mistakes.html');
    await link(page.locator('.symptom', { hasText: 'A customer is charged twice' }), 'Fix it').click();
    const exercise = page.locator('#fix-1');
    await exercise.locator('.node', { hasText: 'Charged twice' }).waitFor();

    for (const [choice, verdict] of [
      [/wait ten times longer/, 'Not quite.'],
      [/skip repeats/, 'Correct.'],
    ]) {
      await exercise.getByRole('radio', { name: choice }).check();
      await exercise.getByRole('button', { name: 'Check my answer' }).click();
      await exercise.getByText(verdict).waitFor();
    }
    await link(exercise, 'the wrong and the right code').click();
    await page.locator('.code-fix ins', { hasText: 'ON CONFLICT DO NOTHING' }).waitFor();
  });

  test(
    'a symptom in the catalogue of mistakes links to its run, its exercise and its explanation',
    async ({ page, open }) => {
      await open('learn/reference/service-patterns.html#the-last-seat-is-sold-twice');
      await title(page, 'Common mistakes');
      await page.getByText('A buyer pays for a seat that is no longer held.').waitFor();
      assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
      await assertAccessible(page);

      const entry = page.locator('.symptom', { hasText: 'A customer is charged twice' });
      for (const [name, url] of [
        ['Watch it', /#\/play\//],
        ['Fix it', /challenges\/fix-a-double-charge\.html$/],
      ]) {
        assert.match(await link(entry, name).getAttribute('href'), url);
      }
      await link(entry, 'Read why').click();
      await page
        .getByRole('navigation', { name: 'You are here' })
        .getByRole('link', { name: 'Common mistakes' })
        .click();
      await title(page, 'Common mistakes');
    },
    PHONE,
  );
});
