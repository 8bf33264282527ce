// The ways to a text of Learn: a question, and a term on Play and Check.
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { assertAccessible } from './harness/axe.mjs';
import { addToTour } from './harness/header.mjs';
import { PHONE, outOfView } from './harness/layout.mjs';
import { live } from './harness/learn.mjs';
import { eventually } from './harness/patience.mjs';
import { button, link, showPanel } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const search = (page) => page.getByRole('search');
const question = (page) => page.getByRole('searchbox', { name: 'Ask a question' });
const answers = (page) => search(page).getByRole('listitem');

/** Queries, each with a page that must be among the first three results. */
const QUESTIONS = {
  'why does 2PC block': 'interview/when-does-2pc-block',
  'saga vs 2pc': 'interview/saga-or-2pc',
  'crash after commit before send': 'concepts/coordinator-recovery',
  'in-doubt': 'concepts/in-doubt',
  isolation: 'concepts/isolation',
  'what isolation level prevents a lost update': 'reference/isolation-levels',
  'repeatable read': 'reference/isolation-levels',
  'for update': 'reference/isolation-levels',
  'write skew': 'concepts/write-skew',
  TCC: 'concepts/tcc',
  heuristic: 'concepts/heuristic-decision',
  quiz: 'interview/index',
  'one-phase': 'concepts/xa',
  'coordinator failure': 'concepts/coordinator-failure',
};

suite('a question', (test) => {
  test('finds its answer on the first page of Learn, and is kept in the address', async ({ page, open }) => {
    await open('learn/index.html');
    for (const [words, path] of Object.entries(QUESTIONS)) {
      await question(page).fill(words);
      await eventually(async () => {
        const first = await answers(page).getByRole('link').evaluateAll((all) => all.map((one) => one.pathname));
        assert.ok(first.slice(0, 3).some((it) => it.endsWith(`${path}.html`)), `${words}: ${first.slice(0, 5)}`);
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

  test('opens its first result if Enter is pressed before the index has loaded', async ({ page, open }) => {
    const enter = async (field, words) => {
      const request = new Promise((resolve) => page.route('**/directory.txt', resolve, { times: 1 }));
      await field.fill(words);
      await page.getByText('Searching…').waitFor();
      await field.press('Enter');
      await (await request).continue();
    };

    await open('learn/search.html');
    await enter(question(page), 'in doubt');
    await page.getByRole('heading', { level: 1, name: 'In doubt' }).waitFor();

    await open('#/play/2pc-commit');
    await page.getByRole('button', { name: /^Run:/ }).click();
    await enter(page.getByRole('searchbox', { name: 'Find a run' }), 'why does 2PC block');
    await page.waitForURL(/2pc-coordinator-crash/);
  });

  test('with a slip is corrected, and says so', async ({ page, open }) => {
    await open('learn/search.html');
    await question(page).fill('idempotancy');
    await search(page).getByText('Showing results for “idempotency”.').waitFor();
    await question(page).press('Enter');
    await page.getByRole('heading', { level: 1, name: 'Idempotency', exact: true }).waitFor();
  });

  test('about what is not here is told so', async ({ page, open }) => {
    await open('learn/search.html');
    await question(page).fill('zebra carrier');
    await search(page).getByText('No page contains “zebra”, so these results match the other words. No page is specifically about “carrier”, but the pages below mention it.').waitFor();
    await answers(page).first().waitFor();
    await question(page).fill('zebra');
    await search(page).getByText('No results for “zebra”.').waitFor();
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
    await texts.locator('a[href*="when-does-2pc-block"]').waitFor();
    await page.locator('.library li').getByRole('button', { name: /coordinator crash/i }).first().waitFor();
    await assertAccessible(page);
    await texts.locator('a[href*="when-does-2pc-block"]').click();
    await page.locator('#answer').waitFor();
  });

  test('can be looked up without a script', async ({ page, url }) => {
    await page.goto(`${url}learn/search.html`);
    await page.getByText('Concepts', { exact: true }).click();
    await page.getByRole('link', { name: 'In doubt', exact: true }).click();
    await page.getByRole('heading', { level: 1, name: 'In doubt' }).waitFor();
  }, { javaScriptEnabled: false });
});

suite('the Concepts page', (test) => {
  test('opens with the core terms, and folds the others by topic', async ({ page, open }) => {
    await open('learn/concepts/index.html');
    await search(page).getByRole('searchbox').waitFor();
    const core = page.locator('.glossary a:visible');
    assert.equal(await core.count(), 26);
    assert.equal(await core.first().textContent(), 'Transactions');
    const listed = await page.locator('.glossary a').evaluateAll((all) => all.map((it) => it.getAttribute('href')));
    const files = readdirSync(new URL('../../learn/course/concepts', import.meta.url)).filter((name) => name.endsWith('.md'));
    assert.deepEqual(listed.sort(), files.map((name) => name.replace(/md$/, 'html')).sort());
    await assertAccessible(page);
    await page.getByText(/^Consensus \(\d+\)$/).click();
    await link(page, 'Leader').click();
    await page.getByRole('heading', { level: 1, name: 'Leader' }).waitFor();
  });
});

suite('the ways from the playground into Learn', (test) => {
  test('a first visitor reaches the first task through the tour', async ({ page, open }) => {
    await open('');
    await link(page, 'Take the five-minute tour').click();
    await button(page, 'The end').click();
    await page.getByRole('link', { name: /^Start the course/ }).click();
    await page.getByRole('heading', { level: 1, name: '1. Two-phase commit' }).waitFor();
  });

  test('a term leads to its concept, in every panel and on Check', async ({ page, open }) => {
    const leads = async (term, title) => {
      await term.focus();
      await page.keyboard.press('Enter');
      await page.getByRole('heading', { level: 1, name: title }).waitFor();
      await live(page);
      await page.goBack();
      await page.getByRole('button', { name: /^Run:/ }).waitFor();
    };
    await open('#/play/2pc-coordinator-crash@999');
    await showPanel(page, 'Verdict');
    await leads(link(page, 'Agreement'), /AC1/);
    await showPanel(page, 'Cost');
    await leads(link(page, 'forced writes'), /^Forced write/);
    await showPanel(page, 'Processes');
    await leads(link(page, 'in doubt').last(), 'In doubt');
    await showPanel(page, 'Setup');
    await leads(link(page, 'Presumption'), 'Presumption');
    await showPanel(page, 'Events');
    await leads(link(page, 'lost message'), 'Lost message');
    await open('#/check/2pc-commit?crashes=2');
    await leads(link(page, 'Fault budget'), /^Fault budget/);
    await leads(link(page, 'total failure'), 'Total failure');
  });
});

suite('a task that a visitor makes', (test) => {
  const goal = (page) => page.getByLabel('Goal', { exact: true });

  test('comes from the run in Play, goes as a link, and is solved', async ({ page, open, browserContext }) => {
    await open('#/play/2pc-commit');
    await addToTour(page);
    await goal(page).fill('messages = 4N');
    await page.getByText(/^The starting run already reaches this goal/).waitFor();
    await goal(page).fill('down(p1)');
    await page.getByText('Allowed actions: all').click();
    await page.getByRole('checkbox', { name: 'Crash a process' }).check();
    await page.getByLabel('Instructions').fill('Take p1 away.');
    await assertAccessible(page);
    const address = await link(page, 'Open the task').getAttribute('href');
    await button(page, 'Copy tour link').click();
    await eventually(async () => assert.equal(await page.evaluate(() => navigator.clipboard.readText()), address));

    const student = await (await browserContext({ reducedMotion: 'reduce', viewport: PHONE.viewport })).newPage();
    await student.goto(address);
    await student.getByText('Take p1 away.').waitFor();
    await student.getByText('You may crash a process.').waitFor();
    assert.deepEqual(await student.evaluate(outOfView, ['.goal', '.stage-slot', '.play-button']), []);
    await assertAccessible(student);
    await student.getByRole('button', { name: /^Process p1, / }).press('Enter');
    await student.getByRole('menuitem', { name: 'Crash here' }).waitFor();
    assert.equal(await student.getByRole('menuitem', { name: /^(Cut|Partition|Isolate)/ }).count(), 0, 'only what is on offer');
    await student.getByRole('menuitem', { name: 'Crash here' }).press('Enter');
    await student.keyboard.press('End');
    await student.getByText('You reached the goal.').waitFor();
    await eventually(async () => {
      const { y, height } = await student.getByLabel('Your name').boundingBox();
      assert.ok(y + height <= student.viewportSize().height, 'the result is scrolled into view');
    });
    await student.reload();
    await student.getByText('Your run reaches the goal.').waitFor();
    const answer = student.url();
    const teacher = await (await browserContext({ reducedMotion: 'reduce' })).newPage();
    await teacher.goto(answer);
    await teacher.getByText('This link includes a submitted answer').waitFor();
    await teacher.getByText('You reached the goal.').waitFor();
    await assertAccessible(teacher);

    await link(page, 'grade the submissions').click();
    await page.getByLabel('Answer links').fill(`=A\t${answer}\n<b>B</b>, ${answer.slice(0, -4)}`);
    await page.getByText('Passed: 1 · Unreadable: 1').waitFor();
    await page.getByRole('cell', { name: '<b>B</b>' }).waitFor();
    await assertAccessible(page);
    await button(page, 'Copy the table').click();
    await eventually(async () => assert.match(await page.evaluate(() => navigator.clipboard.readText()), /\n1\t'=A\tPassed\t1\t1\t1\t[^\n]*\n2\t/));
    await page.getByLabel('Your task’s link').fill(answer);
    await page.getByText(/^This is an answer link/).waitFor();
    assert.equal(await page.getByRole('table').count(), 0);
  }, { permissions: ['clipboard-read', 'clipboard-write'] });

  test('has a goal that is put together by clicks', async ({ page, open }) => {
    await open('learn/task-builder.html');
    await button(page, 'Inventory is blocked').click();
    await button(page, 'Checkout is down').click();
    await eventually(async () => assert.equal(await goal(page).inputValue(), 'blocked(p1) and down(C)'));
    await goal(page).fill('committed(p1)');
    await page.getByText(/`decided\(commit\) by p1`/).waitFor();
  });

  test('says what is wrong with a link that was cut off, and with none', async ({ page, open }) => {
    await open('learn/task-builder.html');
    await goal(page).fill('down(p1)');
    const address = await link(page, 'Open the task').getAttribute('href');
    const fragment = address.slice(address.indexOf('#'));
    await open(`learn/task.html${fragment.slice(0, -5)}`);
    await page.getByRole('alert').getByText(/^The link is damaged or incomplete/).waitFor();
    await open('learn/index.html');
    await open('learn/task.html');
    await page.getByRole('alert').getByText(/^The link contains no task/).waitFor();
  });

  test('opens by the playground’s own address, too', async ({ page, open }) => {
    await open('learn/task-builder.html');
    await goal(page).fill('down(p1)');
    const address = await link(page, 'Open the task').getAttribute('href');
    await page.goto(`${address.split('learn/')[0]}#/task/${address.split('#')[1]}`);
    await page.getByRole('heading', { level: 1, name: 'Custom task' }).waitFor();
    await page.getByRole('button', { name: /^Process p1, / }).waitFor();
  });
});
