// Retakes the manual's pictures: `node xtask/manual_pictures.mjs [NAME...]`, with names such as `saga`. The page in each picture must
// show the words that the manual quotes just above it.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { compactPng } from '../tests/e2e/harness/animation.mjs';
import { launch } from '../tests/e2e/harness/browser.mjs';
import { block, live } from '../tests/e2e/harness/learn.mjs';
import { PATIENCE_MS, settled } from '../tests/e2e/harness/patience.mjs';
import { button, crashMap, faultChips, outcome, stage } from '../tests/e2e/harness/play.mjs';
import { checkSolution } from '../tests/e2e/harness/programs.mjs';
import { serve } from '../tests/e2e/harness/server.mjs';
import { DIST } from '../tests/e2e/harness/suite.mjs';
import { checkFirstAttempt } from '../tests/e2e/harness/task-tutorial.mjs';
import { crashCheckout, showVotes, tryPaxosCommit, trySaga } from '../tests/e2e/harness/tutorial.mjs';

/** @typedef {import('playwright-core').Page} Page */

/**
 * @typedef {object} Scene
 * @property {string} name The name of the picture in `docs/pictures`, without its extension.
 * @property {string} document The file in `docs` that quotes the page.
 * @property {string} route The URL to open, relative to the site.
 * @property {{ width: number, height: number }} viewport A small window, so that text stays legible in the manual's column.
 * @property {number} [scale] The picture's pixels per CSS pixel, if the default of 1.5 makes the file too large.
 * @property {(page: Page) => Promise<void>} prepare Brings the page into the state to show.
 * @property {string} crop A selector for the elements that the picture must include.
 * @property {string} [style] The CSS to apply while the picture is taken. By default, it hides the footer.
 */

const DOCS = new URL('../docs/', import.meta.url);
const GUIDE = 'playground.md';
const TUTORIAL = 'tutorial-break-a-protocol.md';
const MAX_BYTES = 120_000;
const MARGIN = 6;
/** The footer states the size of the site, which changes with every build. */
const HIDE_FOOTER = '.site-footer { visibility: hidden; }';
/** Keeps slivers of the neighbouring controls out of the margin around the network view. */
const HIDE_SURROUNDINGS =
  'html, body { background: var(--surface); } body { visibility: hidden; } .scene { visibility: visible; }';

/** The settings for a picture of the network view alone. */
const NETWORK_VIEW = { viewport: { width: 1200, height: 720 }, crop: '.scene', style: HIDE_SURROUNDINGS };
const WHOLE_PLAY = {
  document: GUIDE,
  viewport: { width: 1280, height: 720 },
  scale: 1.25,
  crop: 'button.share, .story, .side-column',
};
const IN_TUTORIAL = { ...NETWORK_VIEW, document: TUTORIAL, route: '#/play/2pc-commit' };

/** @type {Scene[]} */
const SCENES = [
  { ...IN_TUTORIAL, name: '2pc', prepare: showVotes },
  { ...IN_TUTORIAL, name: 'paxos-commit', prepare: inOrder(showVotes, crashCheckout, tryPaxosCommit) },
  { ...IN_TUTORIAL, name: 'saga', prepare: inOrder(showVotes, crashCheckout, tryPaxosCommit, trySaga) },
  { ...NETWORK_VIEW, name: '3pc', document: GUIDE, route: '#/play/3pc-split-brain', prepare: skipToConclusion },
  {
    ...NETWORK_VIEW,
    name: 'store',
    document: GUIDE,
    route: '#/play/kv-lost-update',
    viewport: { width: 1200, height: 600 },
    prepare: skipStoreToEnd,
  },
  {
    name: 'compare',
    document: GUIDE,
    route: 'compare.html#/compare/2pc-coordinator-crash,paxos-commit-replicated,saga-orchestrated',
    viewport: { width: 1280, height: 800 },
    scale: 1.25,
    prepare: skipComparisonToEnd,
    crop: '.first-screen',
  },
  {
    name: 'lesson',
    document: GUIDE,
    route: 'learn/tasks/two-phase-commit.html',
    viewport: { width: 1100, height: 1000 },
    prepare: showExercise,
    crop: '#break-it, #break-1',
  },
  { ...WHOLE_PLAY, name: 'play', route: '#/play/2pc-lost-vote@22', prepare: (page) => faultChips(page).waitFor() },
  {
    ...WHOLE_PLAY,
    name: 'twins',
    route: '#/play/2pc-coordinator-crash',
    prepare: inOrder(skipToConclusion, showTwins),
  },
  { ...WHOLE_PLAY, name: 'rules', route: '#/play/2pc-coordinator-crash@50/10', prepare: abortAlone },
  {
    name: 'check',
    document: GUIDE,
    route: '#/check/3pc',
    viewport: { width: 1024, height: 720 },
    prepare: askIfSafe,
    crop: '.check-questions, .check-outcome',
  },
  {
    name: 'task',
    document: 'tutorial-solve-a-task.md',
    route: 'lab.html#/program/task/1/javascript',
    viewport: { width: 1200, height: 800 },
    scale: 1.25,
    prepare: checkFirstAttempt,
    crop: '.task-head, .task-pane',
  },
  {
    name: 'folded',
    document: 'tutorial-solve-a-task.md',
    route: 'lab.html#/program/task/2/javascript',
    viewport: { width: 1200, height: 800 },
    scale: 1.25,
    prepare: checkSolution,
    crop: '.task-head, .task-pane',
  },
  {
    name: 'design',
    document: GUIDE,
    route: 'lab.html#/design/outbox-dual-write',
    viewport: { width: 1100, height: 800 },
    prepare: awaitCrashMap,
    crop: '.design-head, .lab-editor, .design-results',
  },
];

/** @param {Page} page */
async function skipToConclusion(page) {
  await faultChips(page).waitFor();
  await page.keyboard.press('End');
  await outcome(page).waitFor();
}

/**
 * Returns a step that takes the given ones in order.
 * @param {Scene['prepare'][]} steps
 * @returns {Scene['prepare']}
 */
function inOrder(...steps) {
  return async (page) => {
    for (const step of steps) await step(page);
  };
}

/** @param {Page} page */
async function showTwins(page) {
  await button(page, "Why can't they just decide?").click();
}

/** @param {Page} page */
async function abortAlone(page) {
  await page.getByRole('button', { name: /^Keep sending INQUIRY/ }).click();
  await page.getByRole('button', { name: /^Abort alone/ }).click();
  await page.getByText('Now: all three databases').waitFor();
}

/** @param {Page} page */
async function skipStoreToEnd(page) {
  await stage(page).getByText('Client 2', { exact: true }).waitFor();
  await page.keyboard.press('End');
  await outcome(page).waitFor();
}

/** @param {Page} page */
async function skipComparisonToEnd(page) {
  await page.locator('.pane-picture').nth(2).waitFor();
  await page.keyboard.press('End');
  await page.getByText('Unfinished', { exact: true }).filter({ visible: true }).waitFor();
}

/** @param {Page} page */
async function showExercise(page) {
  await live(page);
  await block(page, 'break-1').getByRole('button', { name: 'Crash Checkout' }).waitFor();
  await block(page, 'break-1').evaluate((exercise) => exercise.scrollIntoView({ block: 'end' }));
  await page.evaluate(() => window.scrollBy(0, 20));
}

/** @param {Page} page */
async function askIfSafe(page) {
  await page.getByRole('button', { name: /^Is it safe\?/ }).click();
  await button(page, 'Open in Play').waitFor();
}

/**
 * Waits for the crash map, which the Lab computes last.
 * @param {Page} page
 */
async function awaitCrashMap(page) {
  await crashMap(page).waitFor();
  await page.getByText('Trying a crash at each moment').waitFor({ state: 'hidden' });
}

/**
 * Returns the rectangle around all elements that match `selector`, with a margin.
 * @param {Page} page
 * @param {string} selector
 */
async function bounds(page, selector) {
  const boxes = await page
    .locator(selector)
    .evaluateAll((elements) => elements.map((element) => element.getBoundingClientRect().toJSON()));
  if (boxes.length !== selector.split(',').length) throw new Error(`each part of "${selector}" must match one element`);

  const x = Math.min(...boxes.map((box) => box.left)) - MARGIN;
  const y = Math.min(...boxes.map((box) => box.top)) - MARGIN;
  const right = Math.max(...boxes.map((box) => box.right)) + MARGIN;
  const bottom = Math.max(...boxes.map((box) => box.bottom)) + MARGIN;
  return { x, y, width: right - x, height: bottom - y };
}

/**
 * Returns the quotation that precedes a scene's picture.
 * @param {Scene} scene
 */
function quotation({ name, document }) {
  const paragraphs = readFileSync(new URL(document, DOCS), 'utf8').split(/\r?\n\r?\n/);
  const above = paragraphs[paragraphs.findIndex((paragraph) => paragraph.endsWith(`](pictures/${name}.png)`)) - 1];
  if (!above?.startsWith('> ')) throw new Error(`docs/${document} must quote the page just above ${name}.png`);
  return above.replace(/^> /gm, '');
}

/**
 * Returns the picture of a scene as a PNG file.
 * @param {Page} page
 * @param {Scene} scene
 */
async function take(page, scene) {
  const { name, prepare, crop, style = HIDE_FOOTER } = scene;

  // The system's font differs between machines. If Roboto is missing, the usual fallback applies.
  await page.evaluate(() => document.documentElement.style.setProperty('--font', 'Roboto, system-ui, sans-serif'));
  await prepare(page);
  await page.getByRole('main').getByText(quotation(scene)).filter({ visible: true }).first().waitFor();
  await page.mouse.move(0, 0);
  await settled(page);

  const picture = compactPng(await page.screenshot({ clip: await bounds(page, crop), style }));
  if (picture.length > MAX_BYTES)
    throw new Error(`${name}.png has ${picture.length} bytes, but may have only ${MAX_BYTES}`);
  return picture;
}

const names = process.argv.slice(2);
const unknown = names.find((name) => !SCENES.some((scene) => scene.name === name));
if (unknown) throw new Error(`there is no picture named ${unknown}`);

const server = await serve(DIST, '/coordinator/');
const browser = await launch();
try {
  mkdirSync(new URL('pictures', DOCS), { recursive: true });
  for (const scene of SCENES.filter(({ name }) => names.length === 0 || names.includes(name))) {
    const { viewport, scale = 1.5 } = scene;
    const page = await browser.newPage({
      viewport,
      deviceScaleFactor: scale,
      colorScheme: 'light',
      reducedMotion: 'reduce',
    });
    page.setDefaultTimeout(PATIENCE_MS);
    await page.goto(server.url + scene.route);

    const picture = await take(page, scene);
    writeFileSync(new URL(`pictures/${scene.name}.png`, DOCS), picture);
    process.stdout.write(`docs/pictures/${scene.name}.png: ${picture.length} bytes\n`);
    await page.close();
  }
} finally {
  await browser.close();
  await server.close();
}
