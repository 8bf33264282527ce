// The ways to a text of Learn: a question, a term on Play and Check, a comparison, a cell of the fault matrix.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { live } from './harness/learn.mjs';
import { eventually } from './harness/patience.mjs';
import { button, firstRunPlayed, invitation, link, stage, tab } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };
const search = (page) => page.getByRole('search');
const question = (page) => page.getByRole('searchbox', { name: 'Ask a question' });
const answers = (page) => search(page).getByRole('listitem');

/** What people ask, and a title that is among the first three answers. */
const QUESTIONS = {
  'why does 2PC block': 'When exactly does two-phase commit block, and who?',
  'saga vs 2pc': 'Saga or two-phase commit: how do you choose?',
  'crash after commit before send': 'Coordinator recovery',
  'in-doubt': 'In doubt',
  isolation: 'Isolation',
  TCC: 'Try-confirm-cancel (TCC)',
  heuristic: 'Heuristic decision',
  quiz: 'Interview',
  'one-phase': 'XA',
  'coordinator failure': 'Coordinator failure',
};

suite('a question', (test) => {
  test('finds its answer on the first page of Learn, and is kept in the address', async ({ page, open }) => {
    await open('learn/index.html');
    for (const [words, title] of Object.entries(QUESTIONS)) {
      await question(page).fill(words);
      await eventually(async () => {
        const first = await answers(page).getByRole('link').allTextContents();
        assert.ok(first.slice(0, 3).includes(title), `${words}: ${first.slice(0, 5)}`);
      });
    }
    await assertAccessible(page);
    await question(page).fill('in doubt');
    await page.waitForURL(/doubt$/);
    await page.reload();
    await eventually(async () => assert.equal(await question(page).inputValue(), 'in doubt'));
    await answers(page).first().waitFor();
    await question(page).press('Enter');
    await page.getByRole('heading', { level: 1, name: 'In doubt' }).waitFor();
    await link(page, 'Search').click();
    await page.getByRole('heading', { level: 1, name: 'Search' }).waitFor();
  });

  test('about what is not here is told so', async ({ page, open }) => {
    await open('learn/search.html');
    await question(page).fill('zebra carrier');
    await search(page).getByText('Nothing here has “zebra”. Nothing here is about “carrier”: these mention it.').waitFor();
    await answers(page).first().waitFor();
    await question(page).fill('zebra');
    await search(page).getByText('Nothing here has “zebra”.').waitFor();
    assert.equal(await answers(page).count(), 0);
  }, PHONE);

  test('is answered in the library of the playground, by runs and texts', async ({ page, open }) => {
    const fetched = [];
    page.on('request', (request) => fetched.push(request.url()));
    await open('#/play/2pc-commit');
    await page.getByRole('button', { name: /^Run:/ }).click();
    assert.ok(!fetched.some((url) => url.includes('directory')), 'the list is fetched when something is looked for');
    await page.getByRole('searchbox', { name: 'Find a run' }).fill('why does 2PC block');
    const texts = page.getByRole('navigation', { name: 'In Learn' });
    await texts.getByRole('link', { name: 'When exactly does two-phase commit block, and who?' }).waitFor();
    await page.getByRole('button', { name: /2pc-coordinator-crash/ }).waitFor();
    await assertAccessible(page);
    await texts.getByRole('link', { name: 'When exactly does two-phase commit block, and who?' }).click();
    await page.getByRole('heading', { level: 1, name: 'When exactly does two-phase commit block, and who?' }).waitFor();
  });

  test('can be looked up without a script', async ({ page, url }) => {
    await page.goto(`${url}learn/search.html`);
    await page.getByText('Concepts', { exact: true }).click();
    await page.getByRole('link', { name: 'In doubt', exact: true }).click();
    await page.getByRole('heading', { level: 1, name: 'In doubt' }).waitFor();
  }, { javaScriptEnabled: false });
});

suite('the ways from the playground into Learn', (test) => {
  test('a first visitor is one step from the first task', async ({ page, open }) => {
    await firstRunPlayed(page, open);
    await invitation(page).getByRole('link', { name: /first task/ }).click();
    await page.getByRole('heading', { level: 1, name: '1. Two-phase commit' }).waitFor();
  });

  test('a term leads to its concept, on the stage, in every panel and on Check', async ({ page, open }) => {
    const leads = async (term, title) => {
      await term.focus();
      await page.keyboard.press('Enter');
      await page.getByRole('heading', { level: 1, name: title }).waitFor();
      await live(page);
      await page.goBack();
      await page.getByRole('button', { name: /^Run:/ }).waitFor();
    };
    await open('#/play/2pc-coordinator-crash@999');
    await leads(stage(page).getByRole('link', { name: 'blocked' }), 'Blocking');
    await tab(page, 'Verdict').click();
    await leads(link(page, 'agreement'), /^AC1/);
    await tab(page, 'Cost').click();
    await leads(link(page, 'forced writes'), /^Forced write/);
    await tab(page, 'Processes').click();
    await leads(link(page, 'in doubt').last(), 'In doubt');
    await tab(page, 'Setup').click();
    await leads(link(page, 'Presumption'), 'Presumption');
    await tab(page, 'Events').click();
    await leads(link(page, 'lost message'), 'Lost message');
    await open('#/check/2pc-commit');
    await leads(link(page, 'Fault budget'), /^Fault budget/);
    await leads(link(page, 'total failure'), 'Total failure');
  });
});

suite('a comparison', (test) => {
  const table = (page) => page.locator('#compare-1').getByRole('table').first();
  const heads = (page) => table(page).getByRole('columnheader').allTextContents();

  test('shows where the chosen protocols differ, and each cell opens what is behind it', async ({ page, open }) => {
    await open('learn/reference/comparison.html');
    const pick = (name) => page.getByRole('checkbox', { name, exact: true });
    await pick('3PC, elected termination').uncheck();
    await eventually(async () => assert.ok(await pick('Paxos Commit').isDisabled(), 'two are the least'));
    await pick('3PC, elected termination').check();
    await pick('2PC, presumed abort').check();
    await eventually(async () => assert.ok(await pick('E3PC').isDisabled(), 'four are the most'));
    await eventually(async () => {
      const names = (await heads(page)).filter((name) => /^(2PC|3PC|Paxos)/.test(name));
      assert.deepEqual(names, ['2PC', '2PC, presumed abort', '3PC, elected termination', 'Paxos Commit']);
    });
    await assertAccessible(page);
    const row = table(page).getByRole('row', { name: /^partition (?!and)/ });
    assert.deepEqual(await row.getByRole('cell').allTextContents(), ['blocking', 'blocking', 'unsafe', 'blocking']);
    await page.getByText(/^Equal in all: \d+$/).click();
    await row.getByRole('link', { name: 'unsafe' }).click();
    const cell = page.getByRole('region', { name: 'Cells' }).locator('.chosen');
    await cell.getByRole('button', { name: /unsafe.*3pc under/ }).waitFor();
  });

  test('is readable on a phone and without a script', async ({ page, url }) => {
    await page.goto(`${url}learn/reference/comparison.html`);
    await page.locator('#compare-1').getByText('non-blocking').first().waitFor();
    const [width, room] = await page.evaluate(() => [document.documentElement.scrollWidth, window.innerWidth]);
    assert.ok(width <= room, `${width} of ${room}`);
  }, { ...PHONE, javaScriptEnabled: false });
});

suite('a task that a visitor makes', (test) => {
  const goal = (page) => page.getByLabel('Goal, judged at the end of the solver’s run');

  test('comes from the run in Play, goes as a link, and is solved', async ({ page, open, browserContext }) => {
    await open('#/play/2pc-commit');
    await button(page, 'Present and export').click();
    await link(page, 'Make a task of this run').click();
    await page.getByRole('heading', { level: 1, name: 'Make a task' }).waitFor();
    await goal(page).fill('messages = 4N');
    await page.getByText('The run reaches the goal as it is: nothing is left to be done.').waitFor();
    await goal(page).fill('down(p1)');
    await page.getByRole('checkbox', { name: 'Crash a process' }).check();
    await page.getByLabel('What the solver reads').fill('Take p1 away.');
    await assertAccessible(page);
    const address = await link(page, 'Open the task').getAttribute('href');

    const student = await (await browserContext({ reducedMotion: 'reduce' })).newPage();
    await student.goto(address);
    await student.getByText('Take p1 away.').waitFor();
    await student.getByText('You may crash a process.').waitFor();
    await assertAccessible(student);
    await student.getByRole('button', { name: /^Process p1, / }).press('Enter');
    await student.getByRole('menuitem', { name: 'Crash here' }).waitFor();
    assert.equal(await student.getByRole('menuitem', { name: /^Cut/ }).count(), 0, 'only what is on offer');
    await student.getByRole('menuitem', { name: 'Crash here' }).press('Enter');
    await student.keyboard.press('End');
    await student.getByText('Reached.', { exact: true }).waitFor();
    const answer = await student.getByRole('link', { name: /^Your answer as a link/ }).evaluate((it) => it.href);
    const teacher = await (await browserContext({ reducedMotion: 'reduce' })).newPage();
    await teacher.goto(answer);
    await teacher.getByText('Somebody’s answer to this task, judged below.').waitFor();
    await teacher.getByText('Reached.', { exact: true }).waitFor();
    await assertAccessible(teacher);
  });

  test('has a goal that is put together by clicks', async ({ page, open }) => {
    await open('learn/task-builder.html');
    await button(page, 'p1 is blocked').click();
    await button(page, 'C is down').click();
    assert.equal(await goal(page).inputValue(), 'blocked(p1) and down(C)');
    await goal(page).fill('committed(p1)');
    await page.getByText(/there are `decided\(commit\) by p1`/).waitFor();
  });

  test('says what is wrong with a link that was cut off, and with none', async ({ page, open }) => {
    await open('learn/task-builder.html');
    await goal(page).fill('down(p1)');
    const address = await link(page, 'Open the task').getAttribute('href');
    const fragment = address.slice(address.indexOf('#'));
    await open(`learn/task.html${fragment.slice(0, -5)}`);
    await page.getByRole('alert').getByText(/^The link is damaged: \d+ characters came/).waitFor();
    await open('learn/index.html');
    await open('learn/task.html');
    await page.getByRole('alert').getByText(/^The link holds no task/).waitFor();
  });

  test('opens by the playground’s own address, too', async ({ page, open }) => {
    await open('learn/task-builder.html');
    await goal(page).fill('down(p1)');
    const address = await link(page, 'Open the task').getAttribute('href');
    await page.goto(`${address.split('learn/')[0]}#/task/${address.split('#')[1]}`);
    await page.getByRole('heading', { level: 1, name: 'A task' }).waitFor();
    await page.getByRole('button', { name: /^Process p1, / }).waitFor();
  });
});
