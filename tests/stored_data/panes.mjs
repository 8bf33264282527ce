/**
 * Returns the fragment that opens one run of a comparison in Play.
 * @param {import('playwright-core').Page} page
 * @param {number} number The pane's number, from 1.
 */
export async function paneRun(page, number) {
  // The header also links to one of the runs.
  const links = page.locator('a[href*="#/play/"]:not(nav[aria-label="Screens"] a)');
  // After 0.1.7, the links are folded.
  const fold = page.getByRole('button', { name: 'All measures' });
  await links.or(fold).first().waitFor();
  if (await fold.isVisible()) await fold.click();

  return links.nth(number - 1).evaluate((/** @type {HTMLAnchorElement} */ it) => it.hash);
}
