// Records the links, files and storage that a released site writes. Usage: node site.mjs DIST FIXTURES
// The labels of the controls are those of e5ffda5.
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import process from 'node:process';
import { launch } from '../../e2e/harness/browser.mjs';
import { button, choose, link, process as node, seek, tab } from '../../e2e/harness/play.mjs';
import { serve } from '../../e2e/harness/server.mjs';
import { exercises } from '../exercises.mjs';

const [dist, fixtures] = process.argv.slice(2).map((path) => resolve(path));
const server = await serve(dist, '/');
const browser = await launch();
const context = await browser.newContext({ reducedMotion: 'reduce', permissions: ['clipboard-read', 'clipboard-write'] });
await context.addInitScript(() => delete Navigator.prototype.serviceWorker);
const page = await context.newPage();
const links = {};

const relative = (url) => url.replace(server.url, '');
const menu = () => button(page, 'Present and export').click();

async function open(path) {
  await page.goto('about:blank');
  await page.goto(server.url + path);
  await page.waitForLoadState('networkidle');
}

async function copy(label) {
  await page.evaluate(() => navigator.clipboard.writeText(''));
  await button(page, label).click();
  for (;;) {
    const text = await page.evaluate(() => navigator.clipboard.readText());
    if (text) return relative(text);
  }
}

async function embed(fill) {
  await menu();
  await button(page, 'Embed in a page').click();
  await fill?.();
  await page.getByRole('dialog').getByRole('combobox', { name: 'Colours' }).selectOption('Dark');
  const field = await page.getByRole('textbox', { name: 'For the HTML of your page' }).elementHandle();
  await page.waitForFunction((it) => it.value.includes('theme=dark'), field);
  const [, source] = (await field.inputValue()).match(/src="(.*?)"/);
  await page.keyboard.press('Escape');
  return relative(source.replaceAll('&amp;', '&'));
}

async function play() {
  await open('#/play/2pc-commit');
  await menu();
  await page.locator('input[type=file]').setInputFiles(join(fixtures, 'lecture.json'));
  await page.waitForURL(/#\/play\/1/);
  await seek(page, 9);
  await tab(page, 'Notes').click();
  links.play = await copy('Share');
  links.embed = await embed(async () => {
    await page.getByRole('spinbutton', { name: 'From step' }).fill('3');
    await page.getByRole('spinbutton', { name: 'To step' }).fill('12');
    await page.getByRole('spinbutton', { name: 'To step' }).blur();
    await page.getByRole('dialog').getByRole('combobox').first().selectOption({ index: 2 });
  });
  await menu();
  await link(page, 'Make a task of this run').click();
  await page.getByLabel(/^Goal, /).fill('down(p1)');
  await page.getByRole('checkbox', { name: 'Crash a process' }).check();
  await page.getByLabel('What the solver reads').fill('Stop p1 & explain “why”.');
  links.task = relative(await link(page, 'Open the task').evaluate((it) => it.href));
}

async function compare() {
  await open(`compare.html#/compare/3pc,${links.play.split('/').at(-1)},paxos-commit?faults=2&by=phase&at=3&view=diagram`);
  await menu();
  await page.getByRole('textbox', { name: 'Title of this comparison' }).fill('Who waits, & why? 50%');
  await page.keyboard.press('Tab');
  await page.keyboard.press('Escape');
  await page.waitForURL(/title=/);
  links.compare = await copy('Share');
  links.embedCompare = await embed();
  await open('compare.html#/compare/2pc-abort,3pc?runs=1000&latency=5-to-15&slow=2x10&crash=70&recover=300&loss=7');
  links.batch = await copy('Share');
  await open('#/check/2pc-commit?crashes=2&recoveries=1&losses=3&goal=commit&total-failure&async&step');
  links.check = relative(page.url());
}

async function lab() {
  const editor = page.getByRole('textbox', { name: 'Protocol', exact: true });
  const write = async (comment) => {
    await editor.fill(`${await editor.inputValue()}// ${comment}\n`);
    await page.waitForFunction((it) => localStorage.getItem('coordinator-lab')?.includes(it), comment);
    await page.waitForLoadState('networkidle');
  };
  await open('lab.html');
  await write('First draft: “naïve” 版');
  await open('lab.html');
  await seek(page, 9);
  links.lab = await copy('Share');
  await open('lab.html#/stage/collect-votes');
  await page.waitForFunction((it) => !it.value.includes('First draft'), await editor.elementHandle());
  await write('Unfinished stage');
}

/** Answers one question, imports a record of every exercise and question, and lets the site write the result. */
async function progress() {
  const questions = readdirSync(join(dist, 'learn/interview')).filter((name) => name !== 'index.html');
  const cards = Object.fromEntries(questions.map((name, index) => [name.replace('.html', ''), { box: index % 5, seen: 20_000 + index }]));
  await open('learn/interview/index.html');
  for (const label of ['Ask me a question', 'Show the answer', 'I knew it']) await button(page, label).click();
  await open(`learn/index.html#progress=${encodeURIComponent(JSON.stringify({ version: 1, solved: exercises(dist), cards }))}`);
  await page.getByText('Carry your progress elsewhere').click();
  const download = page.waitForEvent('download');
  await button(page, 'Save as a file').click();
  writeFileSync(join(fixtures, 'coordinator-progress.json'), readFileSync(await (await download).path()));
  links.progress = await copy('Copy as a link');
}

/** Leaves an edit in the undo history of the tab, a second recent run, and a theme. */
async function visit() {
  await page.evaluate(() => sessionStorage.clear());
  await open('#/play/3pc-commit@9');
  await choose(page, node(page, 'p1'), 'Crash here');
  await page.waitForURL(/#\/play\/1/);
  links.visit = relative(page.url());
  await page.getByRole('button', { name: /^Colours:/ }).click();
  await page.waitForFunction(() => localStorage.getItem('coordinator-theme') !== 'system');
}

try {
  for (const step of [play, compare, lab, progress, visit]) await step();
  const storage = await page.evaluate(() => ({ local: { ...localStorage }, session: { ...sessionStorage } }));
  const pages = readdirSync(dist, { recursive: true }).filter((path) => path.endsWith('.html')).sort();
  writeFileSync(join(fixtures, 'site.json'), `${JSON.stringify({ links, ...storage, pages }, null, 2)}\n`);
} finally {
  await browser.close();
  await server.close();
}
