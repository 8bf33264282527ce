// The custom searches of the Check page and of the Lab.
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

/**
 * Opens the Lab's fault controls.
 * @param {Page} page
 */
export const unfoldFaults = (page) =>
  page.locator('.lab-check details.more').evaluate((details) => details.setAttribute('open', ''));

/**
 * Starts a single search in the Lab, after choosing an option for each of these labels.
 * @param {Page} page
 * @param {Record<string, string>} choices
 */
export async function searchInLab(page, choices = {}) {
  await unfoldFaults(page);
  for (const [name, option] of Object.entries(choices))
    await page.getByRole('combobox', { name, exact: true }).selectOption(option);
  await button(page, 'Search with these faults').click();
}
