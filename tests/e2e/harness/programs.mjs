// The Lab's view for Python and JavaScript programs.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { markedLines, source } from './editor.mjs';
import { sharedLink } from './header.mjs';
import { eventually } from './patience.mjs';
import { button, stage } from './play.mjs';
import { DIST } from './suite.mjs';

/** @typedef {import('playwright-core').Page} Page */

/** Runs open at their violation or end, instead of playing. */
export const STILL = { reducedMotion: 'reduce', permissions: ['clipboard-read', 'clipboard-write'] };

/** @param {Page} page */
export const check = (page) => page.getByRole('region', { name: 'Check', exact: true });

/** @param {Page} page */
export const variables = (page) => page.getByRole('group', { name: 'Variables' });

/**
 * Returns the starter or model answer of a task, from the built site.
 * @param {number} number
 * @param {'starter' | 'answer'} kind
 * @param {'javascript' | 'python'} [language]
 */
export function taskSource(number, kind, language = 'javascript') {
  const task = JSON.parse(readFileSync(join(DIST, `learn/programs/${number}.json`), 'utf8'));
  return task[kind][language];
}

/**
 * Waits until the editor shows a source.
 * @param {Page} page
 * @param {string} text
 */
export const showsSource = (page, text) => eventually(async () => assert.equal(await source(page), text));

/**
 * Returns the text of the highlighted line, if there is one.
 * @param {Page} page
 */
export async function actingLine(page) {
  const [line] = await markedLines(page, 'acts');
  return line && (await source(page)).split('\n')[line - 1].trim();
}

/**
 * Runs the program, and waits for the first run to appear.
 * @param {Page} page
 */
export async function run(page) {
  await button(page, 'Run').click();
  await stage(page).waitFor();
}

/**
 * Checks the solution of a task, and waits until every rule has its mark.
 * @param {Page} page
 */
export async function checkSolution(page) {
  await button(page, 'Check my solution').click();
  await check(page)
    .getByText(/^\d+ of \d+ rules holds?$/)
    .waitFor();
}

/**
 * Chooses an entry of the Files menu.
 * @param {Page} page
 * @param {string} name
 */
export async function chooseFromFiles(page, name) {
  await button(page, 'Files').click();
  await button(page, name).click();
}

/**
 * Returns the link to a recording that contains its source.
 * @param {Page} page
 */
export const share = (page) => sharedLink(page, /It contains the program’s source/);

/**
 * Restores the most recent backup.
 * @param {Page} page
 */
export async function restoreBackup(page) {
  await button(page, 'Files').click();
  await page
    .getByRole('button', { name: /^Version with/ })
    .first()
    .click();
}

/**
 * Clicks a control, and returns the name and text of the file that it downloads.
 * @param {Page} page
 * @param {import('playwright-core').Locator} control
 */
export async function download(page, control) {
  const [file] = await Promise.all([page.waitForEvent('download'), control.click()]);
  return { name: file.suggestedFilename(), text: readFileSync(await file.path(), 'utf8') };
}

/**
 * Returns a file for `setInputFiles`.
 * @param {string} name
 * @param {string} text
 */
export const file = (name, text) => ({ name, mimeType: 'text/plain', buffer: Buffer.from(text) });
