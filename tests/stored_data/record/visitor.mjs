// The browser that visits a released site, and the links and texts that its steps collect.
import { readFileSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import process from 'node:process';
import { launch } from '../../e2e/harness/browser.mjs';
import { setSource } from '../../e2e/harness/editor.mjs';
import { sharedLink } from '../../e2e/harness/header.mjs';
import { PATIENCE_MS, setTimeLimits } from '../../e2e/harness/patience.mjs';
import { STILL, file } from '../../e2e/harness/programs.mjs';
import { serve } from '../../e2e/harness/server.mjs';
import { releasesWith } from '../releases.mjs';

export const [dist, fixtures] = process.argv.slice(2).map((path) => resolve(path));
export const server = await serve(dist, '/');
export const browser = await launch();
export const page = await (await newContext()).newPage();
/** @type {Record<string, string>} */
export const links = {};
/**
 * The text that each URL of the Lab shows in its editor, so that tests need not know how it is stored.
 * @type {Record<string, string>}
 */
export const sources = {};
/**
 * The text that each link to a source opens, by the name of the link.
 * @type {Record<string, string>}
 */
export const linkedSources = {};
/**
 * Each side-by-side link, with the link in Play of the run that owns its faults.
 * @type {{ link: string, owner: string }[]}
 */
export const comparisons = [];

/** Returns the text of a file that a release has stored. */
export const read = (/** @type {string} */ name) => releasesWith(name)[0].read(name);
export const beside = (/** @type {string} */ path) => readFileSync(new URL(path, import.meta.url), 'utf8');
export const input = (/** @type {string} */ name) => file(name, beside(`inputs/${name}`));
export const fixture = (/** @type {string} */ path) => file(basename(path), read(path));
export const relative = (/** @type {string} */ url) => url.replace(server.url, '');
export const share = async (/** @type {string} */ name) => (links[name] = relative(await sharedLink(page)));

/** Returns a new profile of the browser. */
export async function newContext() {
  const context = await browser.newContext({ ...STILL, reducedMotion: 'reduce' });
  context.setDefaultTimeout(PATIENCE_MS);
  await context.addInitScript(() => Reflect.deleteProperty(Navigator.prototype, 'serviceWorker'));
  await context.addInitScript(setTimeLimits, { record: 600 });
  return context;
}

/** @param {string} path */
export async function open(path) {
  await page.goto('about:blank');
  await page.goto(server.url + path);
  await page.waitForLoadState('networkidle');
}

/**
 * Replaces the text in the editor, and waits until it is saved.
 * @param {string} path The URL that opens the text again.
 * @param {string} text A text that ends with a unique line.
 */
export async function write(path, text) {
  await setSource(page, text);
  const isSaved = (/** @type {string} */ line) => Object.values(localStorage).some((value) => value.includes(line));
  await page.waitForFunction(isSaved, text.trimEnd().split('\n').at(-1) ?? '');
  sources[path] = text;
}
