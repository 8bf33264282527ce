// The path through the course, and the work that survives a reload.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { MOTION } from './harness/clock.mjs';
import { source } from './harness/editor.mjs';
import { PHONE } from './harness/layout.mjs';
import { block, exercises, live, prove, record } from './harness/learn.mjs';
import { eventually } from './harness/patience.mjs';
import { button, card, link } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const STILL = { reducedMotion: 'reduce' };
const TASK = 'learn/tasks/two-phase-commit.html';
const rail = (page) => page.getByRole('navigation', { name: 'Task progress' });
const onTask = (page, number) => page.getByRole('heading', { level: 1, name: new RegExp(`^${number}\\. `) }).waitFor();

async function guess(page, number) {
  await rail(page).locator('a[href="#predict-1"]').click();
  await block(page, 'predict-1').getByRole('textbox').fill(number);
  await page.keyboard.press('Enter');
}

suite('the course', (test) => {
  test(
    'the introduction and the course page link to the first task, without JavaScript',
    async ({ page, url }) => {
      await page.goto(`${url}learn/reference/start-here.html`);
      await page.getByRole('link', { name: /^Next/ }).click();
      await onTask(page, 1);
      await page.goto(`${url}learn/index.html`);
      await link(page, 'Start the course').click();
      await onTask(page, 1);
    },
    { javaScriptEnabled: false },
  );

  test(
    'Next leads from task 5 to the isolation lesson and task 6, and the figures show values without JavaScript',
    async ({ page, url }) => {
      const next = page.getByRole('region', { name: 'Next step' }).getByRole('link', { name: /^Next/ });
      await page.goto(`${url}learn/tasks/transactional-store.html`);
      await next.click();
      await page.getByRole('heading', { level: 1, name: 'Isolation levels' }).waitFor();
      await block(page, 'run-2').getByText('Committed values: balance = $110').waitFor();
      await next.click();
      await onTask(page, 6);
    },
    { javaScriptEnabled: false },
  );

  test(
    'the progress bar counts a wrong answer as "to retry", and merges the answers of two tabs',
    async ({ page, open, context }) => {
      await open(TASK);
      const other = await context.newPage();
      await other.goto(page.url());
      await live(other);
      await guess(page, '7');
      await rail(other)
        .getByText(/^0 of \d+ done, 1 to retry$/)
        .waitFor();
      assert.equal((await rail(page).boundingBox()).y, 0);

      const proof = block(other, 'prove-1');
      assert.ok(await button(proof, 'Check my answer').isDisabled());
      assert.equal(await proof.locator('.proof-conclusion, .claim').count(), 0);
      await proof.getByRole('radio').first().focus();
      await prove(other, 'prove-1', false);
      await rail(page).getByText('2 to retry').waitFor();
      assert.ok((await proof.locator('.proof-conclusion').boundingBox()).y > 48, 'the feedback is below the rail');
      await button(proof, 'Try again').click();
      await prove(other, 'prove-1');

      await guess(page, '12');
      await rail(other)
        .getByText(/^2 of \d+ done$/)
        .waitFor();
    },
    { ...PHONE, ...STILL },
  );

  test(
    'a reload restores a solved prediction without a warning, and without revealing the next answer',
    async ({ page, open }) => {
      await open(TASK);
      await guess(page, '12');
      await rail(page)
        .getByText(/^1 of \d+ done$/)
        .waitFor();
      await page.reload();
      const exercise = block(page, 'predict-1');
      await exercise.scrollIntoViewIfNeeded();
      await button(exercise, 'Reopen').click();
      await exercise.locator('.live-counters').getByText('4N').waitFor();
      assert.doesNotMatch(await exercise.innerText(), /The link points to step|forced writes/);

      await button(exercise, 'About costs').click();
      await exercise.getByRole('link', { name: 'Compare costs' }).click();
      await page.locator('.cost-table').waitFor();
    },
    STILL,
  );

  test(
    'progress that was saved without the answers still counts towards the course',
    async ({ page, open }) => {
      await open(TASK);
      const solved = (await exercises(page)).map((id) => `tasks/two-phase-commit#${id}`);
      await page.evaluate(
        (text) => localStorage.setItem('coordinator-learn', text),
        JSON.stringify({ version: 1, solved }),
      );
      await page.reload();
      await page.getByText('Task complete.').waitFor();
      await open('learn/index.html');
      await page.getByText('1 of 15 tasks done').waitFor();
    },
    STILL,
  );

  test(
    'a reload restores the unfinished run of an exercise, and "Start again" clears its faults',
    async ({ page, open }) => {
      await open(`${TASK}#break-1`);
      const exercise = block(page, 'break-1');
      const faults = exercise.getByRole('group', { name: 'Inject a fault' });
      await button(faults, 'Crash').click();
      assert.equal(await button(faults, 'Delay').count(), 0);
      await page
        .getByRole('menuitem', { name: /Inventory/ })
        .first()
        .click();
      await eventually(async () => assert.deepEqual((await record(page))?.solved, []));
      await page.reload();
      await exercise.scrollIntoViewIfNeeded();
      const crashed = card(exercise, 'p1', 'Crashed');
      await crashed.waitFor();
      await button(exercise, 'Start again').click();
      await crashed.waitFor({ state: 'detached' });
    },
    STILL,
  );

  test(
    'the first figure of a lesson plays automatically, and pauses when another player starts',
    async ({ page, open }) => {
      await open('learn/tasks/three-phase-commit.html');
      const [first, second] = [block(page, 'run-1'), block(page, 'break-1')];
      assert.ok((await first.locator('.player').boundingBox()).y < 500);
      await button(first, 'Pause').waitFor();
      await page.clock.runFor(3_000);
      await eventually(async () =>
        assert.ok((await first.getByRole('slider', { name: 'Position in' }).inputValue()) > 1),
      );
      assert.equal(await page.evaluate(() => window.scrollY), 0, 'playback does not scroll the page');
      await live(page);
      if (await button(first, 'Play').count()) await button(first, 'Play').click();
      await button(first, 'Pause').waitFor();
      await button(second, 'Play').click();
      await button(first, 'Play').waitFor();
      await button(second, 'Pause').waitFor();
    },
    { ...PHONE, ...MOTION },
  );

  test(
    'a lesson opens its starter code in the Lab, and marks the task as done once the code has passed',
    async ({ page, url }) => {
      await page.goto(url + TASK);
      await live(page);
      await rail(page).getByRole('link', { name: 'Implement it, not done' }).click();
      const section = page.getByRole('region', { name: 'Implement it' });
      const answer = section.locator('.language-javascript');
      assert.ok(!(await answer.isVisible()));
      await section.getByText('Show the model answer in JavaScript').click();
      await section.getByText('Work in a terminal instead').click();
      const task = await (await fetch(`${url}learn/programs/1.json`)).json();
      assert.equal(await answer.textContent(), task.answer.javascript);
      assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
      await assertAccessible(page);

      await link(page, 'Write it in JavaScript').click();
      await eventually(async () => assert.equal(await source(page), task.starter.javascript));
      const solution = JSON.stringify({ source: '', passed: true, edited: 1 });
      await page.evaluate((solution) => localStorage.setItem('coordinator-program-task/1/python', solution), solution);
      await page.goto(url + TASK);
      await rail(page).getByRole('link', { name: 'Implement it, done' }).waitFor();
    },
    { ...PHONE, ...STILL },
  );
});

suite('the task builder', (test) => {
  test(
    'the task builder names the starting run, can remove its faults, and shares its draft between tabs',
    async ({ page, open, context }) => {
      await open('learn/task-builder.html#1_wvuhQEKAgABBAA');
      assert.equal(await page.getByLabel('Starting run').inputValue(), '2pc-coordinator-crash');
      await page.getByLabel('Title').fill('Block <p1>');
      await button(page, 'Inventory is blocked').click();
      await button(page, 'Remove the faults from the starting run').click();
      await link(page, 'Open the task').waitFor();

      const other = await context.newPage();
      await other.goto(page.url());
      assert.equal(await other.getByLabel('Title').inputValue(), 'Block <p1>');
      await other.getByLabel('Title').fill('Another task');
      await eventually(async () => assert.equal(await page.getByLabel('Title').inputValue(), 'Another task'));

      await link(page, 'Skip to content').press('Enter');
      await page.reload();
      await link(page, 'Open the task').click();
      await page.getByRole('heading', { level: 1, name: 'Another task' }).waitFor();
    },
    STILL,
  );
});
