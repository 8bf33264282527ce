// A page of Learn as a visitor knows it who has no mouse.
import assert from 'node:assert/strict';
import { eventually, settled } from './patience.mjs';
import { menu, menuTakesKeys } from './play.mjs';

/** A block of the page by its name, which progress is kept under, too: it never changes. */
export const block = (page, id) => page.locator(`#${id}`);

/** The names of the blocks that can be solved, in their order. */
export const exercises = (page) =>
  page.locator('[data-block]:not(.run)').evaluateAll((all) => all.map((one) => one.id));

/**
 * Waits until what a script adds to the page is there, and in every block, each of which is live once it comes near. One
 * in an answer that is hidden comes with its answer.
 */
export async function live(page) {
  await page.locator('html[data-live]').waitFor();
  for (const one of await page.locator('[data-block]:visible').all()) {
    await one.scrollIntoViewIfNeeded();
    await one.and(page.locator('[data-live]')).waitFor();
  }
}

/** Goes on (or back) with Tab until something has the focus. */
export async function tabTo(page, target, key = 'Tab') {
  // Tab passes over a control that is still disabled.
  await eventually(async () => assert.ok(await target.evaluate((it) => !it.disabled), `${target} is disabled`));
  // Found once: to find it by its role and name costs more than a key does.
  let element = await target.elementHandle();
  for (let presses = 0; presses < 200; presses += 1) {
    const { isThere, hasFocus } = await element.evaluate((it) => ({ isThere: it.isConnected, hasFocus: it === document.activeElement }));
    if (hasFocus) return;
    if (isThere) await page.keyboard.press(key);
    else element = await target.elementHandle();
  }
  assert.fail(`${key} does not come to ${target}`);
}

/** Submits the first choice, or the number 1, and waits for the feedback. */
export async function predict(page, id) {
  const form = block(page, id);
  const input = form.locator('input').first();
  await tabTo(page, input);
  await page.keyboard.press((await input.getAttribute('type')) === 'radio' ? 'Space' : '1');
  await page.keyboard.press('Enter');
  await form.getByRole('status').filter({ hasText: /^(Correct|Not quite)/ }).waitFor();
}

/** Goes to a step of the run in a block. */
export async function stepTo(page, id, cursor) {
  const slider = block(page, id).getByRole('slider', { name: 'Position in the run' });
  await tabTo(page, slider);
  await page.keyboard.press('Home');
  await eventually(async () => assert.equal(await slider.inputValue(), '0'));
  for (let step = 0; step < cursor; step += 1) await page.keyboard.press('ArrowRight');
  await eventually(async () => assert.equal(await slider.inputValue(), String(cursor)));
}

/** Opens the menu of a process in the stage of a block, and chooses entries one after the other, behind *More* if necessary. */
export async function act(page, id, name, entries) {
  const stage = block(page, id).getByRole('group', { name: 'Network view', exact: true });
  const stop = stage.locator('[tabindex="0"][role=button]').first();
  await tabTo(page, stop, 'Shift+Tab');
  const process = stage.getByRole('button', { name: new RegExp(`^Process ${name}, `) });
  await tabTo(page, process, 'ArrowRight');
  await page.keyboard.press('Enter');
  for (const entry of entries) {
    await menuTakesKeys(page);
    const line = menu(page).getByRole(/^menuitem/.test(entry.role ?? '') ? entry.role : 'menuitem', { name: entry.name ?? entry });
    const more = menu(page).getByRole('menuitem', { name: 'More…' });
    await settled(page);
    if ((await line.count()) === 0) {
      await tabTo(page, more, 'ArrowDown');
      await page.keyboard.press('Enter');
      await more.waitFor({ state: 'detached' });
      await menuTakesKeys(page);
    }

    await tabTo(page, line.first(), 'ArrowDown');
    await page.keyboard.press('Enter');
  }
  await menu(page).waitFor({ state: 'detached' });
}

/** Plays the run of a block to its end, where its goal is judged. */
export async function reached(page, id) {
  await page.keyboard.press('End');
  await block(page, id).getByText('You reached the goal.').waitFor();
}

/** Chooses what helps. */
export async function fix(page, id, words) {
  const choices = block(page, id).getByRole('radio');
  await tabTo(page, choices.first());
  await page.keyboard.press('Space');
  await tabTo(page, block(page, id).getByRole('radio', { name: words }), 'ArrowDown');
  await page.keyboard.press('Enter');
  await block(page, id).getByText('Correct.', { exact: true }).waitFor();
}

/** Returns a block as its author wrote it. */
export const definition = async (page, id) => JSON.parse(await block(page, id).getAttribute('data-block'));

/** Makes a prediction, runs the search and waits for its report. */
export async function prove(page, id, isCorrect = true) {
  const { finds } = await definition(page, id);
  await tabTo(page, block(page, id).getByRole('radio').first());
  await page.keyboard.press(finds === isCorrect ? 'Space' : 'ArrowDown');
  const search = block(page, id).getByRole('button', { name: 'Check my answer' });
  await tabTo(page, search);
  await page.keyboard.press('Enter');
  await block(page, id).locator('.covered').waitFor();
}

/** The record of progress, as it is kept. */
export const record = (page) => page.evaluate(() => JSON.parse(localStorage.getItem('coordinator-learn') ?? 'null'));
