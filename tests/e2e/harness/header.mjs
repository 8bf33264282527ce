// Helpers for the header's entries, its menu and the Share dialog, and for opening Check from Play.
import { readFile } from 'node:fs/promises';
import { button, link, showPanel } from './play.mjs';

/** @typedef {import('playwright-core').Page} Page */

/** @param {Page} page */
export const entries = (page) => page.getByRole('navigation', { name: 'Screens' });

/**
 * Follows an entry of the header. On a phone, opens the list of entries first.
 * @param {Page} page
 * @param {'Learn' | 'Play' | 'Compare' | 'Lab'} name
 */
export async function goTo(page, name) {
  const opener = page.getByRole('button', { name: /^Screen: / });
  await opener.or(entries(page)).first().waitFor();
  if (await opener.isVisible()) await opener.click();
  await link(entries(page), name).click();
}

/**
 * Opens Check from Play.
 * @param {Page} page
 */
export async function openCheck(page) {
  await showPanel(page, 'Is it safe?');
  await link(page, 'Ask your own question').click();
}

/**
 * Follows a link in the menu of Play or Check.
 * @param {Page} page
 * @param {string} name
 */
export async function followMenuLink(page, name) {
  await button(page, 'Menu').click();
  await link(page, name).click();
}

/**
 * Presses a button in the menu of Play or Check.
 * @param {Page} page
 * @param {string} name
 */
export async function pressInMenu(page, name) {
  await button(page, 'Menu').click();
  await button(page, name).click();
}

/**
 * Opens Play's run beside another protocol.
 * @param {Page} page
 */
export const compareRun = (page) => followMenuLink(page, 'Compare this run with another protocol');

/**
 * Opens a run from a file in Play.
 * @param {Page} page
 * @param {string} name
 * @param {string | Buffer} text
 */
export async function importRun(page, name, text) {
  await button(page, 'Menu').click();
  await page
    .getByLabel('JSON file', { exact: true })
    .setInputFiles({ name, mimeType: 'application/json', buffer: Buffer.from(text) });
}

/**
 * Opens the Share dialog and returns it.
 * @param {Page} page
 * @param {'Download' | 'Embed' | 'QR code' | 'Tour'} [tab]
 */
export async function openShare(page, tab) {
  await button(page, 'Share').click();
  const dialog = page.getByRole('dialog', { name: /^Share / });
  await dialog.waitFor();
  if (tab) await button(dialog, tab).click();
  return dialog;
}

/**
 * Adds the run or comparison to the draft of a tour, and returns the Share dialog, which stays open.
 * @param {Page} page
 */
export async function addToTour(page) {
  const dialog = await openShare(page, 'Tour');
  await button(dialog, 'Add to my tour').click();
  return dialog;
}

/**
 * Closes the Share dialog.
 * @param {Page} page
 */
export async function closeShare(page) {
  await button(page.locator('#share-dialog'), 'Close').click();
  await page.locator('#share-dialog').waitFor({ state: 'detached' });
}

/**
 * Returns the link in the Share dialog, and closes the dialog.
 * @param {Page} page
 * @param {RegExp} [about] What the dialog must say about the link.
 */
export async function sharedLink(page, about) {
  const dialog = await openShare(page);
  if (about) await dialog.getByText(about).waitFor();
  const url = await dialog.getByRole('textbox', { name: 'Link', exact: true }).inputValue();
  await closeShare(page);
  return url;
}

/**
 * Downloads one of the Share dialog's common formats, and returns the file.
 * @param {Page} page
 * @param {string} format
 */
export async function downloadAs(page, format) {
  const dialog = await openShare(page);
  const [file] = await Promise.all([page.waitForEvent('download'), button(dialog, format).click()]);
  await page.locator('#share-dialog').waitFor({ state: 'detached' });
  const bytes = await readFile(await file.path());
  return { name: file.suggestedFilename(), bytes, text: String(bytes) };
}
