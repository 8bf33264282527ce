// Applies the faults of Play's menus, and times the main thread. `measure.mjs` exports it to the benchmarks.
import assert from 'node:assert/strict';
import { PATIENCE_MS, eventually } from './patience.mjs';
import { button, family } from './play.mjs';

/** @typedef {import('playwright-core').Page} Page */
/** @typedef {{ action: string, ms: number }} Stall An action and its longest task, or 0 if no task took 50 ms. */

/** Runs in the page. Defines `faultMenus`, which acts from within the page, since Playwright's own waits would take most of the time. */
function defineFaultMenus(/** @type {number} */ patience) {
  const NO_FAULTS = ['select', 'past', 'go-sent', 'go-end', 'other-link', 'setup', 'back', 'more'];
  /** The entries that open another page, each with the entry that completes its fault there. */
  const COMPLETIONS = { 'crash-after-sends': 'crash-after-k', partition: 'partition-cut' };

  const one = (selector) => document.querySelector(selector);
  const all = (selector) => [...document.querySelectorAll(selector)];
  const middle = (items) => items[Math.floor((items.length - 1) / 2)];
  const slider = () => one('[aria-label="Position in the run"]');
  const entry = (id) => middle(all(`.menu-entry[data-act="${id}"]:not([aria-disabled])`));
  const frame = () => new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
  const signature = () => `${slider().max} ${one('[aria-label="Faults in this run"]')?.textContent}`;

  let tasks = [];
  const observer = new PerformanceObserver((list) => tasks.push(...list.getEntries()));
  observer.observe({ type: 'longtask' });

  async function until(awaited, holds) {
    const deadline = performance.now() + patience;
    do {
      await frame();
      if (performance.now() > deadline) throw new Error(`waited in vain for ${awaited}`);
    } while (!holds());
  }

  /** Returns the longest task of `act` and of the work that it leaves for later tasks. */
  async function longestTask(act) {
    observer.takeRecords();
    tasks = [];
    await act();
    await new Promise(requestIdleCallback);
    return Math.max(0, ...[...tasks, ...observer.takeRecords()].map((task) => task.duration));
  }

  async function press(key) {
    (document.activeElement ?? document.body).dispatchEvent(new KeyboardEvent('keydown', { key, bubbles: true }));
    await frame();
  }

  async function click(control) {
    control.click();
    await frame();
  }

  async function seek(step) {
    slider().value = step;
    slider().dispatchEvent(new Event('input', { bubbles: true }));
    await until(`step ${step}`, () => Number(slider().value) === step);
  }

  async function open(selector) {
    if (!one(selector)) await until(selector, () => one(selector));
    const target = one(selector);
    target.dispatchEvent(new MouseEvent(target.dataset.target ? 'contextmenu' : 'click', { bubbles: true }));
    await until(`the menu of ${selector}`, () => one('.menu-entry'));
    if (one('[role=menu][aria-label="Which message?"]')) await click(one('.menu-entry'));
  }

  async function choose(id) {
    if (!entry(id)) await click(entry('more'));
    await click(entry(id));
    if (id in COMPLETIONS) await click(entry(COMPLETIONS[id]));
    await until('the menu to close', () => !one('.menu-entry'));
  }

  /** The run without faults, and the step at which they are applied. */
  let start;

  async function reset({ selector, isCrashed }) {
    while (signature() !== start.signature) {
      const before = signature();
      await click(all('button').find((control) => (control.ariaLabel ?? control.textContent) === 'Undo'));
      await until('the previous run', () => signature() !== before);
    }
    await seek(start.step);

    if (isCrashed) {
      await open(selector);
      await choose('crash');
      await seek(start.step + 1);
    }
  }

  globalThis.faultMenus = {
    /** Goes to a stop with messages, a third into the run, where participants are in doubt. Returns the menus there. */
    async menus() {
      const messages = () => all('.stage [data-target^=m]');
      await seek(Math.floor(slider().max / 3));
      do {
        await press('ArrowRight');
        // Until they have landed, the picture shows the messages of the previous stop.
        await until('the messages to land', () => !one('.stage-landing'));
      } while (messages().length === 0 && slider().value !== slider().max);
      start = { signature: signature(), step: Number(slider().value) };

      const roles = Map.groupBy(
        all('.stage [data-target^=p]'),
        (card) => /^Process \D*?(?=\d|,)/.exec(card.ariaLabel)?.[0],
      );
      const cards = [...roles.values()].map(middle);
      const ofTarget = (target) => ({
        name: target.ariaLabel.split(',')[0],
        selector: `.stage [data-target="${target.dataset.target}"]`,
      });
      const ofButton = (control) => ({
        name: `Button ${control.textContent}`,
        selector: `#fault-list [title="${control.title}"]`,
      });
      return [
        ...[...cards, middle(messages()), middle(all('.stage [data-target^=l]'))].map(ofTarget),
        { ...ofTarget(cards[0]), name: `${ofTarget(cards[0]).name} after its crash`, isCrashed: true },
        ...all('#fault-list button').map(ofButton),
      ];
    },

    /** Returns the ids of the faults that a menu offers. */
    async faults(menu) {
      const ids = () => all('.menu-entry:not([aria-disabled])').map((line) => line.dataset.act);
      await reset(menu);
      await open(menu.selector);
      const offered = ids();
      if (entry('more')) {
        await click(entry('more'));
        offered.push(...ids());
      }

      while (one('.menu-entry')) await press('Escape');
      return [...new Set(offered)].filter((id) => !NO_FAULTS.includes(id));
    },

    /** Applies a fault and goes to the end of the run. Returns the longest task of each. */
    async apply(menu, id) {
      await reset(menu);
      const fault = await longestTask(async () => {
        await open(menu.selector);
        await choose(id);
      });
      const end = await longestTask(async () => {
        await press('End');
        await until('the conclusion', () => one('.conclusion:not(.is-pending)'));
      });
      return { fault, end };
    },
  };
}

/** Adds participants until there are `size`, or the protocol allows no more. */
async function grow(/** @type {Page} */ page, /** @type {number} */ size) {
  const add = page.locator('.system .size').getByRole('button', { name: /^Add a / });
  const count = async () => Number(await page.locator('.system #participants').inputValue());

  for (let now = await count(); now < size && (await add.isEnabled()); now += 1) {
    await add.click();
    await eventually(async () => assert.equal(await count(), now + 1));
  }
}

/**
 * Opens a protocol's tab in Play, with `size` participants or as many as it allows. Then applies each kind of fault
 * to one process of each role, a crashed process, a message and a link, and with each fault button.
 * Yields the stall of each fault, and that of going to the end of its run.
 * @param {Page} page
 * @param {string} url
 * @param {string} protocol
 * @param {number} size
 * @returns {AsyncGenerator<Stall>}
 */
export async function* timeFaultMenus(page, url, protocol, size) {
  await page.goto(`${url}#/play/2pc-commit@0`);
  await button(page, 'Crash map').waitFor();
  await family(page, protocol).click();
  await family(page, protocol).and(page.locator('[aria-pressed=true]')).waitFor();
  await grow(page, size);
  await page.evaluate(defineFaultMenus, PATIENCE_MS);

  for (const menu of await page.evaluate(() => globalThis.faultMenus.menus())) {
    for (const id of await page.evaluate((menu) => globalThis.faultMenus.faults(menu), menu)) {
      const { fault, end } = await page.evaluate(([menu, id]) => globalThis.faultMenus.apply(menu, id), [menu, id]);
      yield { action: `${menu.name}, ${id}`, ms: fault };
      yield { action: `${menu.name}, ${id}, then End`, ms: end };
    }
  }
}
