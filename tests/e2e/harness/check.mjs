// The custom search of the Check page.
import { button } from './play.mjs';

/** @typedef {import('playwright-core').Page} Page */

/**
 * Opens the advanced settings and returns their Start button.
 * @param {Page} page
 */
export async function startButton(page) {
  // A click would close them again if the URL's settings have just opened them.
  await page.locator('details.advanced').evaluate((details) => details.setAttribute('open', ''));
  await button(page, 'Start').waitFor();
  return button(page, 'Start');
}

/**
 * Starts a search with the advanced settings.
 * @param {Page} page
 */
export const startSearch = async (page) => (await startButton(page)).click();
