// Everything that the benchmarks in `xtask/bench` do to a page. `benchmarks.test.mjs` calls each function, so a change
// to a page that would break a benchmark fails a test. Times are in milliseconds.
import { caretAfter } from './editor.mjs';
import { importRun } from './header.mjs';
import { block } from './learn.mjs';
import { PATIENCE_MS, settled } from './patience.mjs';
import {
  button,
  family,
  lastStep,
  link,
  outcome,
  process as processCard,
  showCrashMap,
  showPanel,
  slider,
  stage,
  step,
  tab,
} from './play.mjs';
import { downloadInPage, executeInPage } from './runner.mjs';
import { SAGA, pick } from './saga.mjs';

export { timeFaultMenus } from './fault-menus.mjs';

/** @typedef {import('playwright-core').Page} Page */
/** @typedef {{ ms: number, text: string }} Answer The time until a result appeared, and its text. */

const PROCESS = '[role=button][aria-label^="Process "]';
const CRASHED = '.node.is-down';
const CRASH_MAP = '[role=slider][aria-label="Crash map"]';
/** The verdict on a design as written, and the final one, which includes its caveats. */
const DESIGN_VERDICTS = { written: '.design-verdict:has(.design-rules)', final: '.design-verdict:not(.is-pending)' };

/** The moments of a page's load that {@link timeLoad} reports. Each is marked by an element becoming visible. */
const LOADS = {
  play: { path: '', moments: { seen: PROCESS, usable: `body > .app ${PROCESS}` } },
  fault: { path: '', moments: { crashed: CRASHED } },
  safety: { path: '', moments: { answered: '.safety-answer' } },
  map: { path: '', moments: { mapped: CRASH_MAP } },
  task: {
    path: 'learn/tasks/three-phase-commit.html',
    moments: { first: '[data-block][data-live] button', last: 'html[data-live]' },
  },
  control: { path: 'control.html', moments: { seen: 'circle' } },
};

/**
 * Fails if `promise` does not settle in time. Playwright sets no limit on `evaluate`, and polling would disturb a measurement.
 * @template T
 * @param {string} awaited
 * @param {Promise<T>} promise
 * @returns {Promise<T>}
 */
function patiently(awaited, promise) {
  return new Promise((resolve, reject) => {
    const error = new Error(`${awaited} did not appear within ${PATIENCE_MS / 1_000} s`);
    const timer = setTimeout(() => reject(error), PATIENCE_MS);
    promise.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

/** Runs in the page. Defines `paintedWhen`, which returns the time at which the first frame that meets a condition is painted. */
function definePaintedWhen() {
  globalThis.paintedWhen = async (/** @type {() => unknown} */ holds) => {
    while (!holds()) await new Promise(requestAnimationFrame);

    // A frame has been painted when the first task after it runs.
    const { port1, port2 } = new MessageChannel();
    requestAnimationFrame(() => port2.postMessage(undefined));
    await new Promise((resolve) => (port1.onmessage = resolve));
    return performance.now();
  };
}

/**
 * Loads a page, and returns the time from navigation to each of its moments, and its total layout shift.
 * @param {Page} page
 * @param {string} url
 * @param {keyof typeof LOADS} name
 * @returns {Promise<Record<string, number>>}
 */
export async function timeLoad(page, url, name) {
  const { path, moments } = LOADS[name];
  const watch = (/** @type {Record<string, string>} */ moments) => {
    let shift = 0;
    const add = (list) => list.getEntries().forEach(({ value }) => (shift += value));
    new PerformanceObserver(add).observe({ type: 'layout-shift', buffered: true });

    const shows = (selector) => [...document.querySelectorAll(selector)].some((it) => it.checkVisibility());
    const times = Object.entries(moments).map(async ([name, it]) => [
      name,
      await globalThis.paintedWhen(() => shows(it)),
    ]);
    globalThis.loaded = Promise.all(times).then((all) => ({ ...Object.fromEntries(all), shift }));
  };

  // One script, because the order of several is undefined.
  await page.addInitScript(`(${definePaintedWhen})(); (${watch})(${JSON.stringify(moments)});`);
  await page.goto(url + path, { waitUntil: 'commit' });
  if (name === 'map') await button(page, 'Crash map').click();
  if (name === 'safety') await tab(page.locator('body > .app'), 'Is it safe?').click();
  if (name === 'fault') await page.locator('body > .app .power').first().click();
  return patiently(
    Object.values(moments).join(' or '),
    page.evaluate(() => globalThis.loaded),
  );
}

/**
 * Opens the home page and does nothing, until its later code has loaded and its run has ended with a conclusion.
 * @param {Page} page
 * @param {string} url
 * @param {() => Promise<unknown>} [letPlay] Moves a clock that is stopped.
 */
export async function visitIdly(page, url, letPlay) {
  await page.goto(url);
  await button(page, 'Crash map').waitFor();
  await letPlay?.();
  await outcome(page).waitFor();
  await page.waitForLoadState('networkidle');
}

/**
 * Opens two-phase commit in Play. Returns functions that time a change to another protocol, and to one database more or fewer.
 * @param {Page} page
 * @param {string} url
 */
export async function systemTimers(page, url) {
  await page.goto(`${url}#/play/2pc-commit@0`);
  await button(page, 'Crash map').waitFor();
  await page.evaluate(definePaintedWhen);

  // A change has been made when the button is pressed, or when the network view has another number of processes.
  const click = async (control, cards) => {
    const count = () => document.querySelectorAll(cards).length;
    const before = count();
    const start = performance.now();
    control.click();
    return (await globalThis.paintedWhen(() => control.ariaPressed === 'true' || count() !== before)) - start;
  };
  const time = (control) => patiently('the changed run', control.evaluate(click, PROCESS));

  return {
    protocol: (/** @type {string} */ name) => time(button(page.getByRole('group', { name: 'Protocol' }), name)),
    add: () => time(button(page, 'Add a database')),
    remove: () => time(button(page, 'Remove a database')),
  };
}

/**
 * Opens Play and loads its code. Returns a function that chooses a family, opens the tab "Is it safe?", and times its
 * first answer and both final ones.
 * @param {Page} page
 * @param {string} url
 * @returns {Promise<(name: string) => Promise<{ first: number, final: number }>>}
 */
export async function safetyTimer(page, url) {
  await page.goto(`${url}#/play/2pc-presumed-abort@0/2`);
  await page.locator('.safety-question.is-final').nth(1).waitFor();
  await page.evaluate(definePaintedWhen);

  const ask = async (/** @type {HTMLElement} */ control) => {
    const start = performance.now();
    control.click();
    const first = await globalThis.paintedWhen(() => document.querySelector('.safety-answer'));
    const final = await globalThis.paintedWhen(() => !document.querySelector('.safety-question:not(.is-final)'));
    return { first: first - start, final: final - start };
  };

  return async (name) => {
    await showPanel(page, 'Story');
    await page.goto(`${url}#/play/2pc-commit@0`);
    await page.locator('.play-title.is-first').waitFor();
    await family(page, name).click();
    await family(page, name).and(page.locator('[aria-pressed=true]')).waitFor();
    return patiently('the answers', tab(page, 'Is it safe?').evaluate(ask));
  };
}

/**
 * Opens a scenario in Play as a file, goes to its start, and returns its number of steps.
 * That number must differ from that of `2pc-commit`.
 * @param {Page} page
 * @param {string} url
 * @param {object} scenario
 */
export async function openRun(page, url, scenario) {
  await page.goto(`${url}#/play/2pc-commit@0`);
  await processCard(page, 'C').waitFor();
  const before = await lastStep(page);

  await importRun(page, 'run.json', JSON.stringify(scenario));
  await slider(page)
    .and(page.locator(`:not([max="${before}"])`))
    .waitFor();
  await page.keyboard.press('Escape');
  await page.keyboard.press('Home');
  return lastStep(page);
}

/**
 * Goes to the second stop of Play's run. Returns a function that presses the first power button, times the frame that
 * shows the crash, and undoes it.
 * @param {Page} page
 * @returns {Promise<() => Promise<number>>}
 */
export async function faultTimer(page) {
  for (const key of ['Home', 'ArrowRight', 'ArrowRight']) await page.keyboard.press(key);
  await page.evaluate(definePaintedWhen);

  const press = async (power, crashed) => {
    const start = performance.now();
    power.click();
    return (await globalThis.paintedWhen(() => document.querySelector(crashed))) - start;
  };

  return async () => {
    await settled(page);
    await page.locator('.stage-landing').waitFor({ state: 'detached' });
    const power = stage(page)
      .getByRole('button', { name: /^Crash / })
      .first();
    const ms = await patiently('the crash', power.evaluate(press, CRASHED));

    await button(page, 'Undo').click();
    await page.locator(CRASHED).first().waitFor({ state: 'detached' });
    return ms;
  };
}

/**
 * Opens Play's run in Compare, beside the same run of other protocols.
 * @param {Page} page
 * @param {string} url
 * @param {string[]} protocols
 */
export async function compareWith(page, url, protocols) {
  await button(page, 'Menu').click();
  const href = await link(page, 'Compare this run with another protocol').getAttribute('href');
  const [run] = href.split('#/compare/')[1].split(/[,?]/);
  await page.goto(`${url}compare.html#/compare/${[run, ...protocols].join(',')}?at=0`);
}

/**
 * Returns a function that crashes the coordinator of a comparison at its start, times the frame in which every pane
 * shows the crash, and undoes it.
 * @param {Page} page
 * @returns {Promise<() => Promise<number>>}
 */
export async function sharedFaultTimer(page) {
  await button(page, 'Break it').waitFor();
  await page.evaluate(definePaintedWhen);

  const press = async (/** @type {HTMLElement} */ entry, /** @type {string} */ crashed) => {
    const panes = [...document.querySelectorAll('.pane')];
    const start = performance.now();
    entry.click();
    return (await globalThis.paintedWhen(() => panes.every((pane) => pane.querySelector(crashed)))) - start;
  };

  return async () => {
    await page.getByRole('slider', { name: 'Position in' }).fill('0');
    await button(page, 'Break it').click();
    await button(page, 'Crash a process').click();
    const ms = await patiently('the crash in every pane', page.getByRole('menuitem').first().evaluate(press, CRASHED));

    await button(page, 'Undo').click();
    await page.locator(CRASHED).first().waitFor({ state: 'detached' });
    return ms;
  };
}

/** Starts playback in Play or Compare. */
export const play = (/** @type {Page} */ page) => button(page, 'Play').click();

/** Starts playback in Play at sixteen times the usual speed, with the list of events open. */
export async function playFast(/** @type {Page} */ page) {
  await showPanel(page, 'Events');
  await page.getByRole('combobox', { name: 'Speed' }).selectOption('16×');
  await play(page);
}

/** Returns whether playback has reached the end of the run. */
export const hasEnded = async (/** @type {Page} */ page) => (await step(page)) === (await lastStep(page));

/** Returns a function that drags the pointer along the timeline, through positions from 0 (its start) to 1 (its end). */
export async function timelineDragger(/** @type {Page} */ page) {
  const { x, y, width, height } = await page.locator('.beats').boundingBox();
  const moveTo = (/** @type {number} */ share) => page.mouse.move(x + 1 + (width - 2) * share, y + height / 2);

  return async (/** @type {number[]} */ [first, ...rest]) => {
    await moveTo(first);
    await page.mouse.down();
    for (const share of rest) await moveTo(share);
    await page.mouse.up();
  };
}

/**
 * Opens a run of three participants, and returns the time from each of the first `count` choices of a crash to its map.
 * @param {Page} page
 * @param {string} url
 * @param {number} count
 */
export async function timeCrashMaps(page, url, count) {
  const choose = (select, index) =>
    new Promise((resolve) => {
      const bar = () => document.querySelector('.crash-bar[role]');
      const [start, before] = [performance.now(), bar()];
      new MutationObserver((_, observer) => {
        if (!bar() || bar() === before) return;
        observer.disconnect();
        resolve(performance.now() - start);
      }).observe(select.parentElement, { childList: true, subtree: true });

      select.selectedIndex = index;
      select.dispatchEvent(new Event('change', { bubbles: true }));
    });

  await page.goto(`${url}#/play/2pc-commit@0`);
  await showCrashMap(page);

  const times = [];
  for (let index = 1; index <= count; index += 1) {
    times.push(await patiently('a new crash map', page.getByLabel('Process of the crash map').evaluate(choose, index)));
  }
  return times;
}

/**
 * Skips to the end of Play's blocked run, and returns the time until its conclusion offers a pair of twins.
 * @param {Page} page
 * @returns {Promise<number>}
 */
export async function timeTwins(page) {
  await settled(page);
  await page.evaluate(definePaintedWhen);

  const skip = async (/** @type {HTMLElement} */ body) => {
    const start = performance.now();
    body.dispatchEvent(new KeyboardEvent('keydown', { key: 'End', bubbles: true }));
    return (await globalThis.paintedWhen(() => document.querySelector('.conclusion-question'))) - start;
  };
  return patiently('a pair of twins', page.locator('body').evaluate(skip));
}

/**
 * Simulates many runs of two-phase commit in Compare, and returns the page's statement of their number and rate.
 * @param {Page} page
 * @param {string} url
 * @param {number} runs One of the numbers that the page offers.
 */
export async function simulateMany(page, url, runs) {
  const count = runs.toLocaleString('en');
  await page.goto(`${url}compare.html#/compare/2pc?at=0&runs=${runs}&latency=5-to-15&crash=50&loss=10`);
  // The smallest batch starts by itself.
  if (runs > 1_000) await button(page, `Simulate ${count} runs of each`).click();
  return page.getByText(new RegExp(`^${count} of .* per second`)).innerText();
}

/**
 * Opens the table of isolation levels, and returns how long each cell was busy, which includes starting its worker.
 * @param {Page} page
 * @param {string} url
 * @param {number} shards
 * @returns {Promise<{ cells: Answer[], total: number }>}
 */
export async function timeIsolationTable(page, url, shards) {
  await page.addInitScript(() => {
    const [begun, cells] = [new Map(), []];
    globalThis.table = new Promise((resolve) => {
      new MutationObserver((changes) => {
        for (const { target } of changes) {
          if (target.getAttribute('aria-busy') === 'true') begun.set(target, performance.now());
          else if (begun.has(target)) {
            cells.push({ text: target.querySelector('button').ariaLabel, ms: performance.now() - begun.get(target) });
          }
        }
        if (cells.length === document.querySelectorAll('td[aria-busy]').length)
          resolve({ cells, total: performance.now() });
      }).observe(document, { subtree: true, attributeFilter: ['aria-busy'] });
    });
  });

  await page.goto(`${url}compare.html#/compare?table=isolation&shards=${shards}`);
  return patiently(
    'the last cell of the table',
    page.evaluate(() => globalThis.table),
  );
}

/**
 * Returns the URL of each task lesson.
 * @param {Page} page
 * @param {string} url
 * @returns {Promise<string[]>}
 */
export async function taskLessons(page, url) {
  await page.goto(`${url}learn/tasks/index.html`);
  return page.locator('.pages li > a').evaluateAll((links) => links.map(({ href }) => href));
}

/**
 * Opens a lesson and its folded sections, and returns the identifiers of the claims that the checker proves in it.
 * @param {Page} page
 * @param {string} lesson
 */
export async function openClaims(page, lesson) {
  await page.goto(lesson);
  await page.locator('details:has(.prove)').evaluateAll((all) => all.forEach((it) => (it.open = true)));
  return page.locator('.prove').evaluateAll((claims) => claims.map(({ id }) => id));
}

/**
 * Makes a prediction about a claim, and times its search.
 * @param {Page} page
 * @param {string} id
 * @returns {Promise<Answer>}
 */
export async function timeProof(page, id) {
  const claim = block(page, id);
  await claim.scrollIntoViewIfNeeded();
  await claim.and(page.locator('[data-live]')).waitFor();
  await claim.getByRole('radio').first().check();

  const search = claim.getByRole('button', { name: 'Check my answer', disabled: false });
  return patiently(
    `the proof of ${id}`,
    search.evaluate(
      (search, id) =>
        new Promise((resolve) => {
          const [claim, start] = [document.getElementById(id), performance.now()];
          new MutationObserver((_, observer) => {
            const covered = claim.querySelector('.covered');
            if (!covered) return;
            observer.disconnect();
            resolve({ ms: performance.now() - start, text: covered.textContent });
          }).observe(claim, { childList: true, subtree: true });
          search.click();
        }),
      id,
    ),
  );
}

/**
 * Presses a key, and times the next change to the text of `selector`. With `isReplaced`, it times the element's return
 * after it has disappeared instead, and in between clicks the button that `submit` selects, if any.
 * @param {Page} page
 * @param {string} key
 * @param {{ selector: string, isReplaced?: boolean, submit?: string }} result
 * @returns {Promise<Answer>}
 */
async function timeKey(page, key, result) {
  await page.evaluate(definePaintedWhen);
  await page.evaluate(({ selector, isReplaced, submit }) => {
    const text = () => document.querySelector(selector)?.textContent ?? '';
    const before = isReplaced ? '' : text();

    // The element may disappear and return between two frames.
    let isOld = isReplaced && text() !== '';
    const observer = new MutationObserver(() => (isOld &&= text() !== ''));
    if (isOld) observer.observe(document, { attributeFilter: ['class'], childList: true, subtree: true });

    const isNew = () => {
      if (isOld) return false;
      // A click before the page has taken the edit checks the old source, so the button may need another.
      if (submit && !text()) document.querySelector(submit)?.click();
      return text() !== before;
    };

    const pressed = new Promise((resolve) =>
      document.addEventListener('keydown', resolve, { once: true, capture: true }),
    );
    globalThis.answer = pressed.then(async ({ timeStamp }) => {
      await new Promise(requestAnimationFrame);
      const ms = (await globalThis.paintedWhen(isNew)) - timeStamp;
      observer.disconnect();
      return { ms, text: text() };
    });
  }, result);

  await page.keyboard.press(key);
  return patiently(
    `a new ${result.selector}`,
    page.evaluate(() => globalThis.answer),
  );
}

/**
 * Opens two-phase commit in the Lab. Returns a function that misspells a state and corrects it, and times the errors of each key.
 * @param {Page} page
 * @param {string} url
 */
export async function labErrorTimer(page, url) {
  await page.goto(`${url}lab.html#/lab/2pc`);
  await button(page, 'Edit a copy').click();
  await caretAfter(page, 'goto WAIT');

  const errors = { selector: '[aria-label="Errors and warnings"]' };
  return async () => [await timeKey(page, 'Backspace', errors), await timeKey(page, 'T', errors)];
}

/**
 * Opens the Lab's first stage. Returns a function that edits the protocol's name, checks it and times the verdict.
 * @param {Page} page
 * @param {string} url
 */
export async function stageTimer(page, url) {
  await page.goto(`${url}lab.html#/stage/collect-votes`);
  await button(page, 'Leave this stage').waitFor();
  await caretAfter(page, 'protocol "');

  const verdict = { selector: '.verdict .answer', isReplaced: true, submit: 'form:has(+ .verdict) button.primary' };
  return () => timeKey(page, 'x', verdict);
}

/**
 * Opens a template in the Lab, and times its full check. The time includes the start of the workers.
 * @param {Page} page
 * @param {string} url
 * @param {string} id
 */
export async function timeFullCheck(page, url, id) {
  await page.goto(`${url}lab.html#/lab/${id}`);
  await button(page, 'Edit a copy').click();
  await caretAfter(page, 'protocol "');
  const verdict = { selector: '.verdict .answer', isReplaced: true, submit: 'form:has(+ .verdict) button.primary' };
  return timeKey(page, 'x', verdict);
}

/**
 * Opens a design pattern. Returns a function that edits its title and times one of the verdicts, including the editor's pause.
 * @param {Page} page
 * @param {string} url
 * @param {string} id
 */
export async function designTimer(page, url, id) {
  await page.goto(`${url}lab.html#/design/${id}`);
  await page.locator(DESIGN_VERDICTS.final).waitFor();
  await caretAfter(page, 'design 1 "');

  return async (/** @type {keyof typeof DESIGN_VERDICTS} */ verdict = 'final') => {
    const answer = await timeKey(page, 'x', { selector: DESIGN_VERDICTS[verdict], isReplaced: true });
    await page.locator(DESIGN_VERDICTS.final).waitFor();
    return answer;
  };
}

/**
 * Opens Check my saga. Returns a function that opens the YAML definition of a saga called `name`, and times its verdict.
 * That function throws if the saga has a defect.
 * @param {Page} page
 * @param {string} url
 */
export async function sagaFileTimer(page, url) {
  const verdict = async (/** @type {string} */ name) => {
    const find = (graph) =>
      document.querySelector(graph) && document.querySelector('.saga-title .answer:not(.pending)')?.textContent;
    return (await page.waitForFunction(find, `.step-graph [aria-label^="Steps of ${name}"]`)).jsonValue();
  };
  await page.goto(`${url}${SAGA}/order`);
  await verdict('');

  return async (/** @type {string} */ name, /** @type {string} */ source) => {
    const start = performance.now();
    await pick(page, { name: `${name}.saga.yaml`, mimeType: 'text/yaml', buffer: Buffer.from(source) });
    const text = await verdict(name);
    if (!/^(No (defect|run)|The verdict depends on) /.test(text)) throw new Error(`${name}: ${text}`);
    return { ms: performance.now() - start, text };
  };
}

/**
 * Opens the Lab. Returns a function that times a request to the program runner, and throws if the program or its task fails.
 * @param {Page} page
 * @param {string} url
 * @param {'python' | 'javascript'} language
 */
export async function programTimer(page, url, language) {
  await page.goto(`${url}lab.html`);
  if (language === 'python') await page.evaluate(downloadInPage);

  return async (/** @type {string} */ source, /** @type {object} */ request) => {
    const start = performance.now();
    const { outcome, error } = await page.evaluate(executeInPage, { language, source, request });
    if (error || outcome.task?.passed === false) {
      throw new Error(`${language}, ${JSON.stringify(request)}: ${error?.message ?? 'the answer fails'}`);
    }
    return performance.now() - start;
  };
}
