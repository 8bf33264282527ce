// Records the links, files and storage that a released site writes. Usage: node site.mjs DIST FIXTURES
// The steps use the controls of the newest release, so extend them for each kind of data that it adds. Run files.mjs first.
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Buffer } from 'node:buffer';
import { inflateRawSync } from 'node:zlib';
import { searchInLab } from '../../e2e/harness/check.mjs';
import { setSource, source } from '../../e2e/harness/editor.mjs';
import { block, live, predict } from '../../e2e/harness/learn.mjs';
import { addressAfter, button, choose, faultButton, fragment, link, seek, showPanel } from '../../e2e/harness/play.mjs';
import { check, download, file, run, showsSource } from '../../e2e/harness/programs.mjs';
import { exercises } from '../exercises.mjs';
import { paneRun } from '../panes.mjs';
import { releasesWith } from '../releases.mjs';
import { acceptances, cautions, caveats, omittedCaveats, saga, typing } from './sagas.mjs';
import {
  beside,
  browser,
  comparisons,
  dist,
  fixtures,
  linkedSources,
  links,
  newContext,
  open,
  page,
  read,
  relative,
  server,
  share,
  sources,
  write,
} from './visitor.mjs';

const SCRIPT = 'cash = $100\nT1: r(cash for update) w(cash = cash - 80 if cash >= 80)\nT2: r(cash)\norder: T2 T1';

/** Shares a source without a run in each language. Leaves the setups of a protocol's and a program's check. */
async function sourceLinks() {
  for (const [language, path, text] of [
    ['protocol', 'lab.html#/lab/own', read('lab/last-resource.lab')],
    ['javascript', 'lab.html#/program/javascript', beside('../../kits/javascript/main.mjs')],
  ]) {
    await open(path);
    await write(path, `${text}// Checked: ${language}\n`);
    await button(page, 'Remove a participant').click();
    await searchInLab(page, { Crashes: '1', Recoveries: '1' });
    await check(page).locator('.verdict .answer').waitFor();
    await share(`${language}Setup`);
    linkedSources[`${language}Setup`] = sources[path];
  }

  for (const [language, path] of [
    ['protocol', 'lab.html#/lab/own'],
    ['design', 'lab.html#/design'],
    ['python', 'lab.html#/program/python'],
    ['javascript', 'lab.html#/program/javascript'],
  ]) {
    await open(path);
    await write(path, `unfinished “naïve” 版 in ${language}\n`);
    await share(`${language}Source`);
    linkedSources[`${language}Source`] = sources[path];
  }
}

/** Leaves a source that belongs to no stage, and a solution of two stages. */
async function stages() {
  for (const route of ['lab/own', 'stage/collect-votes', 'stage/survive-a-participant']) {
    const path = `lab.html#/${route}`;
    await open(path);
    await write(path, `${await source(page)}// Unfinished: ${route}\n`);
  }
}

/** Leaves a program in each language, a backup, a solved task and the sequence diagram, and shares a recording. */
async function programs() {
  await open('lab.html#/program/python');
  await write('lab.html#/program/python', '# Draft: “naïve” 版\n');

  const task = 'lab.html#/program/task/1/javascript';
  await open(task);
  await button(page, 'Files').click();
  const starter = await source(page);
  await button(page, 'Show the model answer').click();
  await button(page, 'Check the model answer').waitFor();
  const answer = await source(page);
  await button(page, 'Back to my solution').click();
  await showsSource(page, starter);
  await write(task, `${answer}// My solution\n`);
  await button(page, 'Check my solution').click();
  await check(page).getByText('Pass: your solution meets every check.').waitFor();

  const own = 'lab.html#/program/javascript';
  await open(own);
  await write(own, '// An earlier program\n');
  sources[own] = beside('../../kits/javascript/main.mjs');
  await page.getByLabel('Open a program or a recorded run').setInputFiles(file('main.mjs', sources[own]));
  await showsSource(page, sources[own]);
  await write(own, `${sources[own]}// My program\n`);
  await run(page);
  await seek(page, 12);
  await share('recording');
  await button(page.getByRole('group', { name: 'Diagram' }), 'Messages').click();
}

/** Leaves a task draft and an attempt at that task, and shares the attempt. */
async function customTask() {
  await open('learn/task-builder.html');
  await page.getByLabel('Goal', { exact: true }).fill('down(p1)');
  await page.getByText('Allowed actions: all').click();
  await page.getByRole('checkbox', { name: 'Crash a process' }).check();
  await page.getByLabel('Instructions').fill('Stop p1 & explain “why”.');
  links.task = relative(await link(page, 'Open the task').evaluate((/** @type {HTMLAnchorElement} */ it) => it.href));
  await open(links.task);
  await page.getByRole('button', { name: /^Process p1, / }).press('Enter');
  await page.getByRole('menuitem', { name: 'Crash here' }).press('Enter');
  await page.keyboard.press('End');
  links.answer = relative(
    await page
      .getByRole('link', { name: /^Link to your answer/ })
      .evaluate((/** @type {HTMLAnchorElement} */ it) => it.href),
  );
}

/**
 * Returns the export of all work.
 * @param {import('playwright-core').Page} user
 */
async function exported(user) {
  await user.goto(`${server.url}learn/index.html`);
  await user.getByText('Export, import or reset your progress').click();
  return (await download(user, button(user, 'Save as a file'))).text;
}

/** Imports another profile's solution, task draft and answer. The last two are set aside behind those of `customTask`. */
async function imports() {
  const other = await (await newContext()).newPage();
  const path = 'lab.html#/program/task/3/javascript';
  sources[path] = '// An imported solution\n';
  await other.goto(server.url + path);
  await setSource(other, sources[path]);

  await other.goto(`${server.url}learn/task-builder.html`);
  await other.getByLabel('Title', { exact: true }).fill('An imported draft');
  await other.goto(server.url + links.task);
  await choose(other, other.getByRole('button', { name: /^Process C, / }), 'Crash here');
  await other.waitForURL(/~/);

  const text = await exported(other);
  await open('learn/index.html');
  await page.getByText('Export, import or reset your progress').click();
  await page.getByLabel('Import a file').setInputFiles(file('work.json', text));
  await page.getByText(/Switch to another answer/).waitFor();
}

/** Answers a question in task 4 and then in task 1. */
async function progress() {
  await open('learn/tasks/saga.html');
  await live(page);
  await predict(page, 'predict-1');
  await open('learn/tasks/two-phase-commit.html#predict-1');
  await block(page, 'predict-1').getByRole('textbox').fill('12');
  await page.keyboard.press('Enter');
  await page.waitForFunction(() => localStorage.getItem('coordinator-learn')?.includes('two-phase-commit#predict-1'));
}

/** Leaves the rules open in Play, and the sequence diagram in a lesson. */
async function details() {
  await open('#/play/2pc-abort');
  await showPanel(page, 'Rules');
  await page.waitForFunction(() => localStorage.getItem('coordinator-details') === '10');
  await open('learn/tasks/two-phase-commit.html');
  await live(page);
  await button(page, 'Sequence diagram').first().click();
  await page.waitForFunction(() => localStorage.getItem('coordinator-learn-details'));
}

/** Leaves the user's design and their version of a pattern, each with a backup, and shares a broken rule. */
async function designs() {
  for (const [path, id] of [
    ['lab.html#/design/inbox', 'inbox-marks-first'],
    ['lab.html#/design', 'outbox-dual-write'],
  ]) {
    await open(path);
    await write(path, `${read(`designs/${id}.design`).replace(/".*"/, '"Earlier"')}// Earlier: ${id}\n`);
    // Deleting a whole source saves it as a backup.
    await setSource(page, '');
    await write(path, `${read(`designs/${id}.design`)}// Mine: ${id}\n`);
  }

  await page.getByText('The run that breaks the rule').waitFor();
  await page.locator('.design-verdict', { hasText: 'Broken: Every order ships' }).waitFor({ state: 'attached' });
  await share('design');
}

/** Shares a script with values and an order, and a cell of the table of isolation levels. */
async function stores() {
  await open('#/play/kv-lost-update@0');
  await showPanel(page, 'Setup');
  const before = await fragment(page);
  await page.locator('#script').fill(SCRIPT);
  await button(page, 'Run').click();
  await addressAfter(page, before);
  await seek(page, 5);
  await share('script');

  await open('compare.html#/compare?table=isolation');
  await button(page, '2 shards').click();
  await page.getByRole('button', { name: /^Snapshot per shard, read skew/ }).click();
  await page.waitForURL(/cell=kv-shard-snapshot/);
  links.isolation = relative(page.url());
}

/** Shares the costs of an abort, with an edited network and an added variant. */
async function costs() {
  await open('compare.html#/compare?table=cost&count=rstar');
  await page.getByRole('slider', { name: 'Databases' }).fill('3');
  await page.getByRole('radio', { name: 'One region' }).check();
  await page.getByRole('spinbutton', { name: 'ms a hop' }).fill('2.5');
  await page.keyboard.press('Enter');
  await page.getByText('Add a variant').click();
  await page.getByRole('checkbox', { name: '2PC, presumed abort' }).check();
  await button(page, 'Show an abort').click();
  await page.waitForURL(/outcome=abort/);
  links.cost = relative(page.url());
}

/** Shares the costs as Play counts them. */
async function outcomeCosts() {
  await open('compare.html#/compare?table=cost&n=3');
  await button(page, 'Count up to the outcome').click();
  await page.waitForURL(/count=outcome/);
  links.outcomeCost = relative(page.url());
}

/** Shares many runs of replicated Paxos Commit, with partitions, crashes by machine, and none of the listed faults. */
async function manyRuns() {
  await open('compare.html#/compare/2pc-coordinator-crash,paxos-commit-replicated?at=0');
  await button(page, 'Many runs').click();
  await page.getByLabel('Partitions').selectOption('Partitions: 50% of runs');
  await page.waitForURL(/partition=500&per=machine&listed=no/);
  links.manyRuns = relative(page.url());
}

/** Records the URL of each twin of a blocked run, and of an earlier step in the second. */
async function twins() {
  await open('#/play/2pc-coordinator-crash@999');
  await button(page, "Why can't they just decide?").click();
  await page.waitForURL(/twin=1$/);
  links.firstTwin = relative(page.url());

  await page.getByText('Abort anyway?').click();
  await page.waitForURL(/twin=2$/);
  links.secondTwin = relative(page.url());

  await seek(page, 5);
  await page.waitForURL(/twin=2&step=5$/);
  links.twinStep = relative(page.url());
}

/** Shares a run with a fault, after one of its rules was changed to a mistake. */
async function changedRule() {
  const when = 'The decision is overdue';
  await open('#/play/2pc-coordinator-crash@999');
  await showPanel(page, 'Rules');
  await page.locator('.rule', { hasText: when }).getByRole('button').first().click();
  await page
    .getByRole('list', { name: when })
    .getByRole('button', { name: /^Abort alone/ })
    .click();
  await page
    .getByText(/This run aborts|Now it aborts/)
    .first()
    .waitFor();
  await share('changedRule');
}

/** Leaves every reaction of a task's checklist shown. */
async function reactions() {
  await open('lab.html#/program/task/2/javascript');
  await button(page, 'Show all').click();
  await page.waitForFunction(() => 'coordinator-reactions-shown' in localStorage);
}

/** Leaves a task marked as passed in a terminal. */
async function markedTask() {
  await open('learn/tasks/orchestration.html#implement-it');
  await button(page, 'Mark as passed').click();
  await page.waitForFunction(() => localStorage.getItem('coordinator-learn')?.includes('#passed'));
}

/** Leaves the fast track as the path that Continue follows. */
async function fastTrack() {
  await open('learn/fast-track/two-phase-commit.html');
  await page.locator('html[data-live]').waitFor();
  await page.getByRole('region', { name: 'Next step' }).getByRole('link', { name: /^Next/ }).click();
  await page.waitForFunction(() => localStorage.getItem('coordinator-learn-path') === 'fast-track');
}

/** Leaves each kind of mark on a challenge, and the challenges hidden. */
async function challenges() {
  const challenge = (/** @type {RegExp} */ name) =>
    page.getByRole('region', { name: 'Challenges' }).getByRole('button', { name });
  await open('#/play/2pc-commit@0');
  await choose(page, faultButton(page, 'Vote NO'), /Payment/);
  await page.keyboard.press('End');
  await challenge(/Solved by you/).waitFor();

  await open('#/play/2pc-commit@0');
  await challenge(/Make two of them disagree/).click();
  await challenge(/^Hint$/).click();
  await button(page, 'Let the checker try').click();
  await challenge(/^What if/).click();
  await challenge(/Split impatient databases/).waitFor();
  await challenge(/^Hint$/).click();
  await button(page, 'Let the checker try').click();
  await challenge(/Solved by the checker/).waitFor();

  await open('#/play/2pc-commit@0');
  await button(page, 'Hide challenges').click();
  await page.waitForFunction(() => 'coordinator-challenges-hidden' in localStorage);
}

/** Records comparisons with a partition in the second run, and across families in both directions. */
async function sideBySide() {
  const runs = releasesWith('runs.jsonl')
    .flatMap((it) => it.read('runs.jsonl').trim().split('\n'))
    .map((line) => JSON.parse(line));
  const code = (/** @type {string} */ title) => runs.find((it) => it.file.title === title).link.replace('#/play/', '');
  const lineups = [
    { entries: ['paxos-commit', code('partition.run.json'), '3pc'], faults: 2 },
    { entries: ['2pc-coordinator-crash', 'saga-orchestrated'], faults: 1 },
    { entries: ['2pc', code('m30-log-not-resumed.txt')], faults: 2 },
  ];

  for (const { entries, faults } of lineups) {
    await open(`compare.html#/compare/${entries.join(',')}?faults=${faults}`);
    // After a move, the page writes the URL in its own form.
    await page.getByRole('slider', { name: 'Position in' }).first().fill('3');
    await page.waitForURL(/at=3/);
    comparisons.push({ link: relative(page.url()), owner: await paneRun(page, faults) });
  }
}

/** Shares a comparison with faults from two origins: a library run, and a pane that has acceptors. */
async function origins() {
  await open('compare.html#/compare/2pc-coordinator-crash,3pc,paxos-commit?at=999');
  await page.locator('.node.acceptor').nth(1).click();
  await page.getByRole('menuitem', { name: /crash/i }).first().click();
  await page.waitForURL(/origins=/);
  links.origins = relative(page.url());
}

/** Returns the JSON in the attachment of each link that has one. */
function attachments() {
  const codes = Object.entries(links)
    .map(([name, url]) => [name, url.split('?review=1')[1]])
    .filter(([, code]) => code);
  return Object.fromEntries(
    codes.map(([name, code]) => [name, JSON.parse(inflateRawSync(Buffer.from(code, 'base64url')).toString())]),
  );
}

try {
  const steps = [
    omittedCaveats,
    fastTrack,
    sourceLinks,
    stages,
    reactions,
    programs,
    customTask,
    imports,
    challenges,
    markedTask,
    progress,
    twins,
    changedRule,
    stores,
    details,
    costs,
    outcomeCosts,
    sideBySide,
    origins,
    manyRuns,
    cautions,
    caveats,
    saga,
    acceptances,
    designs,
    typing,
  ];
  for (const step of steps) await step();
  const storage = await page.evaluate(() => ({ local: { ...localStorage }, session: { ...sessionStorage } }));
  writeFileSync(join(fixtures, 'coordinator-progress.json'), await exported(page));
  const pages = readdirSync(dist, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.html'))
    .sort();
  const site = {
    links,
    comparisons,
    attachments: attachments(),
    sources,
    linkedSources,
    ...storage,
    pages,
    exercises: exercises(dist),
  };
  writeFileSync(join(fixtures, 'site.json'), `${JSON.stringify(site, null, 2)}\n`);
} finally {
  await browser.close();
  await server.close();
}
