// The Play screen as a visitor knows it: what stands on it, by role and name.
import assert from 'node:assert/strict';
import { eventually, settled } from './patience.mjs';

export const stage = (page) => page.getByRole('region', { name: 'Network view' });
export const slider = (page) => page.getByRole('slider', { name: 'Position in the run' });
export const button = (page, name) => page.getByRole('button', { name, exact: true });
export const link = (page, name) => page.getByRole('link', { name, exact: true });
export const library = (page) => page.getByRole('button', { name: /^Run:/ });
export const tab = (page, name) => page.getByRole('tab', { name, exact: true });
export const menu = (page) => page.getByRole('menu');
export const problem = (page) => page.getByRole('alert');
export const outcome = (page) => page.getByRole('group', { name: 'Outcome', exact: true });
export const crashMap = (page) => page.getByRole('slider', { name: 'Crash map', exact: true });
export const process = (page, name) => stage(page).getByRole('button', { name: new RegExp(`^Process ${name}, `) });

const SHOP_NAMES = {
  C: 'Checkout', L: 'Checkout', O: 'Checkout',
  p1: 'Inventory', p2: 'Payment', p3: 'Shipping', p4: 'Loyalty', p5: 'Invoicing',
  s1: 'Inventory', s2: 'Payment', s3: 'Shipping', s4: 'Loyalty', s5: 'Invoicing',
  a1: 'Acceptor 1', a2: 'Acceptor 2', a3: 'Acceptor 3',
};

/** Returns a pattern for a process's short name or its shop name, since not every run has shop names. */
const either = (name) => `(${name}|${SHOP_NAMES[name] ?? name})`;

export const message = (page, name, from, to) =>
  stage(page).getByRole('button', { name: new RegExp(`^Message ${name} from ${either(from)} to ${either(to)},`) });

/** Returns the card of a process if it shows `state`, such as `Blocked`. `scope` is a page, a pane or a player. */
export const card = (scope, name, state) =>
  scope.getByRole('button', { name: new RegExp(`^Process ${name}, (.*, )?${state}(,|$)`, 'i') });

/** Waits until the cards of the named processes show `state`. */
export async function cardsShow(scope, state, names = ['p1', 'p2', 'p3']) {
  for (const name of names) await card(scope, name, state).waitFor();
}

/** Waits until the outcome has a tag, such as `Blocked` or `Went wrong`. */
export const endsAs = (scope, tag) => outcome(scope).getByText(tag, { exact: true }).waitFor();

/** The tab of each panel. The settings have none. */
const TAB_OF = { Events: 'Diagram', Saga: 'Diagram', Processes: 'Diagram', Cost: 'Diagram', 'Cost by N': 'Diagram', Verdict: 'Is it safe?' };

/** The button that selects a panel within its tab. */
export const panelButton = (page, name) => button(page.getByRole('group', { name: 'View', exact: true }), name);

export const settings = (page) => page.getByRole('region', { name: 'More settings' });

/** Opens a tab, a panel within a tab, or the settings (`Setup` or `Notes`). */
export async function showPanel(page, name) {
  const opener = button(page, 'More settings');
  const wantsSettings = ['Setup', 'Notes'].includes(name);
  if ((await opener.getAttribute('aria-expanded')) !== String(wantsSettings)) await opener.click();
  if (wantsSettings) return panelButton(page, name === 'Setup' ? 'Options' : name).click();

  const parent = TAB_OF[name] ?? name;
  await tab(page, parent).click();
  await page.getByRole('tabpanel', { name: parent }).waitFor();
  if (TAB_OF[name] === 'Diagram') await panelButton(page, name).click();
  if (name === 'Verdict') await page.locator('.safety .verdict').evaluate((verdict) => verdict.closest('details')?.setAttribute('open', ''));
}

/** The button that chooses a family of protocols, such as `3PC` or `Saga`. */
export const family = (page, name) => button(page.getByRole('group', { name: 'Protocol', exact: true }), name);

/** Chooses a family of protocols. On a phone, opens the list of families first. */
export async function chooseFamily(page, name) {
  const opener = page.getByRole('button', { name: /^Protocol: / });
  if (await opener.isVisible()) await opener.click();
  await family(page, name).click();
}

/** A button that injects a fault. A chip can have the same name. */
export const faultButton = (page, name) => button(page.getByRole('group', { name: 'Inject a fault' }), name);

/** Returns a button that injects a fault, after opening *More* or *Break it* if the button is in that list. */
export async function revealFault(page, name) {
  const opener = faultButton(page, 'More').or(faultButton(page, 'Break it'));
  await opener.waitFor();
  if (!(await faultButton(page, name).isVisible())) await opener.click();
  return faultButton(page, name);
}

/** The chips of the run's faults and repairs. */
export const faultChips = (page) => page.getByRole('list', { name: 'Faults in this run' }).locator('li:not(.is-rule)');

/** The chips of the changed rules. */
export const ruleChips = (page) => page.locator('.fault-chips > .is-rule');

/** Play's counters. */
export const counters = (page) => page.getByRole('list', { name: 'Counters' });

/** Opens Play's crash map if it is closed. */
export async function showCrashMap(page) {
  const toggle = button(page, 'Crash map');
  if ((await toggle.getAttribute('aria-expanded')) === 'false') await toggle.click();
  await crashMap(page).waitFor();
}

/** Shows the arrows for single steps in a player. */
export const showSteps = (scope) => scope.getByTitle('Move by single steps').click();

/** Longer than any run of the library plays. */
const WHOLE_RUN_MS = 300_000;

/** Opens the page as on a first visit, and goes to the end of the run that it begins with. */
export async function firstRunPlayed(page, open) {
  await open();
  await page.keyboard.press('End');
  await outcome(page).waitFor();
}

/** Lets a run that plays come to its end, by the stopped clock of a test with `MOTION`. */
export const playToEnd = (page) => page.clock.runFor(WHOLE_RUN_MS);

/** After how many steps we stand. */
export const step = async (page) => Number(await slider(page).inputValue());

/** How many steps the run has. */
export const lastStep = async (page) => Number(await slider(page).getAttribute('max'));

/** What the live region says. */
export const said = (page) => page.getByRole('status').textContent();

/** Every process and message of the stage, each in its words. */
export const onStage = (page) =>
  stage(page)
    .getByRole('button', { name: /^(Process|Message) / })
    .evaluateAll((all) => all.map((one) => one.getAttribute('aria-label')));

/** What is told of the run here: the step, its sentence, and how everybody stands. */
export async function told(page) {
  await settled(page);
  return { step: await step(page), said: await said(page), stage: await onStage(page) };
}

/** Goes to a step of the run. */
export async function seek(page, to) {
  await slider(page).fill(String(to));
  await eventually(async () => assert.equal(await step(page), to));
  await settled(page);
}

/** A message's pill: the element around it has no size of its own. */
export const pill = (page, name, from, to) => message(page, name, from, to).getByText(name, { exact: true });

/** Waits until the menu is open and takes the keys. */
export const menuTakesKeys = (page) =>
  eventually(async () => assert.ok(await page.evaluate(() => !!document.activeElement?.closest('[role=menu]'))));

/** Opens the menu of something on the stage and chooses entries one after the other, behind *More* if necessary. */
export async function choose(page, target, ...entries) {
  await target.click();
  for (const entry of entries) {
    const wanted = menu(page).getByRole('menuitem', { name: entry });
    const more = menu(page).getByRole('menuitem', { name: 'More…' });
    await wanted.or(more).first().waitFor();
    if ((await wanted.count()) === 0) await more.click();
    await wanted.click();
  }
  await menu(page).waitFor({ state: 'detached' });
}

/** What stands behind the `#`, once it is another one than `before`. */
export async function addressAfter(page, before) {
  await eventually(async () => assert.notEqual(await fragment(page), before));
  return fragment(page);
}

export const fragment = (page) => page.evaluate(() => window.location.hash);

/** Taps on and back in a presentation that has just begun, and ends it. */
export async function tapThrough(page) {
  const caption = page.locator('.present :is(.now-words, .shown-caption)').first();
  const first = await caption.textContent();
  const { y, height } = await caption.boundingBox();
  await page.touchscreen.tap(300, y + height / 2);
  await eventually(async () => assert.notEqual(await caption.textContent(), first));
  await page.touchscreen.tap(40, y + height / 2);
  await eventually(async () => assert.equal(await caption.textContent(), first));
  await button(page, 'End the presentation').tap();
}
