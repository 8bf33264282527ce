// Automatic accessibility checks.
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { settled } from './patience.mjs';

const AXE = createRequire(import.meta.url).resolve('axe-core/axe.min.js');

/** What axe looks at again in the other theme: nothing else changes with the colours. */
const OF_COLOURS = { runOnly: ['color-contrast', 'link-in-text-block'] };

/** axe yields to timers, which a stopped clock would never fire. */
const withRealTimers = (script) => `(({ setTimeout }) => {\n${script}\n})(globalThis.realTimers ?? globalThis)`;

/**
 * Fails with a list of what axe finds wrong on the page once it rests: half faded in, a text has no contrast.
 * The other theme nearly doubles the cost, so by default it is checked only if `SWEEP` is set.
 */
export async function assertAccessible(page, { inBothThemes = Boolean(process.env.SWEEP) } = {}) {
  await settled(page);
  // Through the debugger, not by a script element: the page's content policy may forbid that one.
  if (!(await page.evaluate(() => 'axe' in window))) await page.evaluate(withRealTimers(await readFile(AXE, 'utf8')));

  const found = await violations(page, {});
  if (inBothThemes) found.push(...(await violationsInOtherTheme(page)));
  assert.deepEqual(found, [], 'axe found violations');
}

export const assertAccessibleInBothThemes = (page) => assertAccessible(page, { inBothThemes: true });

async function violationsInOtherTheme(page) {
  const isDark = await page.evaluate(() => matchMedia('(prefers-color-scheme: dark)').matches);
  const [theme, other] = isDark ? ['dark', 'light'] : ['light', 'dark'];
  await page.emulateMedia({ colorScheme: other });
  await settled(page);

  const found = await violations(page, OF_COLOURS);
  await page.emulateMedia({ colorScheme: theme });
  return found.map((it) => `${other}: ${it}`);
}

/** In words, which are made in the page: all that axe has to say of what is right takes seconds to come over. */
const violations = (page, options) =>
  page.evaluate(async (options) => {
    const { violations } = await window.axe.run({ ...options, resultTypes: ['violations'] });
    return violations.map(({ id, help, nodes }) => `${id}: ${help}: ${nodes.map((node) => node.html).join(' | ')}`);
  }, options);
