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

/**
 * Gives the next full check a limit of 100 states, which the page cannot set. The usual limit takes minutes to reach.
 * Call it before opening the page.
 * @param {Page} page
 */
export const limitFullCheck = (page) =>
  page.addInitScript(() => {
    // A request ends with these fields of its settings, in postcard's format: 1,024 MiB, no `states`, no `refusals`.
    const usual = [128, 8, 0, 0];
    const limited = [128, 8, 1, 100, 0];

    let first;
    const post = Worker.prototype.postMessage;
    Worker.prototype.postMessage = function (message) {
      if (String(message.body?.slice(-usual.length)) !== String(usual)) return post.call(this, message);

      // The requests of one check all have its link, and a smaller case has another.
      const link = new TextDecoder()
        .decode(message.body)
        .match(/[\w-]{10,}/g)
        .at(-1)
        .slice(-10);
      first ??= link;
      if (link !== first) return post.call(this, message);

      const body = Uint8Array.of(...message.body.slice(0, -usual.length), ...limited);
      return post.call(this, { ...message, body });
    };
  });
