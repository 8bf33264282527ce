// Opens definitions in Check my saga, and reads its results.
import { readFileSync } from 'node:fs';

/** @typedef {import('playwright-core').Page} Page */

export const SAGA = 'lab.html#/saga';
export const DEFECTS = /^This saga can end half done/;
export const UNDECLARED = 'Declare the steps to check this code';
export const PASSED = 'No run within the bounds ends half done';

/** @param {string} name */
export const template = (name) => readFileSync(new URL(`../../../saga/templates/${name}`, import.meta.url), 'utf8');

/** @param {Page} page */
export const findings = (page) => page.getByRole('region', { name: 'Findings' });

/** @param {Page} page */
export const cards = (page) => page.getByRole('list', { name: 'Findings' }).getByRole('listitem');

/** @param {Page} page */
export const failures = (page) => page.getByRole('table', { name: 'Failures' });

/**
 * Returns the open row of the failure table, with its advice and its buttons.
 * @param {Page} page
 */
export const openRow = (page) => failures(page).locator('tbody.is-open');

/**
 * Waits for a headline.
 * @param {Page} page
 * @param {string | RegExp} name
 */
export const verdict = (page, name) => page.getByRole('heading', { level: 1, name }).waitFor();

/**
 * Opens files with the file picker.
 * @param {Page} page
 * @param {...{name: string, mimeType: string, buffer: Buffer}} files
 */
export const pick = (page, ...files) => page.getByLabel(/^Open (a|another) file/).setInputFiles(files);

/**
 * Pastes text outside any field, which opens it as a new file.
 * @param {Page} page
 * @param {string} text
 */
export const paste = (page, text) =>
  page.evaluate((data) => {
    const clipboardData = new DataTransfer();
    clipboardData.setData('text/plain', data);
    document.body.dispatchEvent(new ClipboardEvent('paste', { clipboardData, bubbles: true, cancelable: true }));
  }, text);

/**
 * Runs in the page, and returns the untried sides of a JavaScript saga as `LINE SIDE`.
 * @param {{ source: string, request: { stepFailures: number, compensationFailures: number } }} options
 */
export async function sidesInPage(options) {
  const { record } = await import(new URL('runner/client.js', location.href).href);
  const [output] = await record({ language: 'javascript', ...options });
  /** @type {{ branches: { line: number, side: string }[] }} */
  const { branches } = JSON.parse(output);
  return branches.map(({ line, side }) => `${line} ${side}`);
}
