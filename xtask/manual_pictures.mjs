// Retakes the pictures of the guide to the site: `node xtask/manual_pictures.mjs`. Each picture must show the words that the guide
// quotes just above it.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { compactPng } from '../tests/e2e/harness/animation.mjs';
import { launch } from '../tests/e2e/harness/browser.mjs';
import { PATIENCE_MS, settled } from '../tests/e2e/harness/patience.mjs';
import { button, crashMap, faultChips, outcome } from '../tests/e2e/harness/play.mjs';
import { serve } from '../tests/e2e/harness/server.mjs';
import { DIST } from '../tests/e2e/harness/suite.mjs';

/** @typedef {import('playwright-core').Page} Page */

/**
 * @typedef {object} Scene
 * @property {string} file The path of the picture, relative to `docs`.
 * @property {string} route The URL to open, relative to the site.
 * @property {{ width: number, height: number }} viewport A small window, so that text stays legible in the manual's column.
 * @property {(page: Page) => Promise<void>} prepare Brings the page into the state to show.
 * @property {string} crop A selector for the elements that the picture must include.
 */

const DOCS = new URL('../docs/', import.meta.url);
const GUIDE = readFileSync(new URL('playground.md', DOCS), 'utf8');
const MAX_BYTES = 120_000;
const MARGIN = 6;
/** The footer states the size of the site, which changes with every build. */
const HIDE_FOOTER = '.site-footer { visibility: hidden; }';

/** @type {Scene[]} */
const SCENES = [
  {
    file: 'pictures/play.png',
    route: '#/play/2pc-coordinator-crash',
    viewport: { width: 1100, height: 700 },
    prepare: skipToConclusion,
    crop: 'button.share, .story, .side-column',
  },
  {
    file: 'pictures/check.png',
    route: '#/check/3pc',
    viewport: { width: 1024, height: 660 },
    prepare: askIfSafe,
    crop: '.check-questions, .check-outcome',
  },
  {
    file: 'pictures/design.png',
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
  const boxes = await page.locator(selector).evaluateAll((elements) => elements.map((element) => element.getBoundingClientRect().toJSON()));
  if (boxes.length !== selector.split(',').length) throw new Error(`each part of "${selector}" must match one element`);

  const x = Math.min(...boxes.map((box) => box.left)) - MARGIN;
  const y = Math.min(...boxes.map((box) => box.top)) - MARGIN;
  const right = Math.max(...boxes.map((box) => box.right)) + MARGIN;
  const bottom = Math.max(...boxes.map((box) => box.bottom)) + MARGIN;
  return { x, y, width: right - x, height: bottom - y };
}

/**
 * Returns the quotation that precedes a picture in the guide.
 * @param {string} file
 */
function quotation(file) {
  const paragraphs = GUIDE.split(/\r?\n\r?\n/);
  const above = paragraphs[paragraphs.findIndex((paragraph) => paragraph.endsWith(`](${file})`)) - 1];
  if (!above?.startsWith('> ')) throw new Error(`docs/playground.md must quote the page just above ${file}`);
  return above.replace(/^> /gm, '');
}

/**
 * Returns the picture of a scene as a PNG file.
 * @param {Page} page
 * @param {Scene} scene
 */
async function take(page, { file, prepare, crop }) {
  // The system's font differs between machines. If Roboto is missing, the usual fallback applies.
  await page.evaluate(() => document.documentElement.style.setProperty('--font', 'Roboto, system-ui, sans-serif'));
  await prepare(page);
  await page.getByRole('main').getByText(quotation(file)).filter({ visible: true }).first().waitFor();
  await page.mouse.move(0, 0);
  await settled(page);

  const picture = compactPng(await page.screenshot({ clip: await bounds(page, crop), style: HIDE_FOOTER }));
  if (picture.length > MAX_BYTES) throw new Error(`${file} has ${picture.length} bytes, but may have only ${MAX_BYTES}`);
  return picture;
}

const server = await serve(DIST, '/coordinator/');
const browser = await launch();
try {
  mkdirSync(new URL('pictures', DOCS), { recursive: true });
  for (const scene of SCENES) {
    const page = await browser.newPage({ viewport: scene.viewport, deviceScaleFactor: 1.5, colorScheme: 'light', reducedMotion: 'reduce' });
    page.setDefaultTimeout(PATIENCE_MS);
    await page.goto(server.url + scene.route);

    const picture = await take(page, scene);
    writeFileSync(new URL(scene.file, DOCS), picture);
    process.stdout.write(`docs/${scene.file}: ${picture.length} bytes\n`);
    await page.close();
  }
} finally {
  await browser.close();
  await server.close();
}
