// Contexts that serve one test after another. Starting a renderer and compiling the site's modules in it is about 40% of
// the cost of opening a page. An idle page therefore keeps the renderer and the modules alive between tests.
// Each test still has its own pages and, through its own origin, empty storage.
import { serve } from './server.mjs';

/** @typedef {import('playwright-core').BrowserContext} BrowserContext */
/** @typedef {import('playwright-core').BrowserContextOptions} Options */

/** Limits the memory that closed pages leave in a renderer. */
const MAX_USES = 40;
const DEFAULT_VIEWPORT = { width: 1280, height: 720 };
/** Methods whose effect would outlast the test. */
const LASTING = [
  'addCookies',
  'addInitScript',
  'exposeBinding',
  'exposeFunction',
  'route',
  'routeFromHAR',
  'routeWebSocket',
  'setDefaultNavigationTimeout',
  'setDefaultTimeout',
  'setExtraHTTPHeaders',
  'setGeolocation',
  'setOffline',
];
const OF_CLOCK = ['fastForward', 'install', 'pauseAt', 'resume', 'runFor', 'setFixedTime', 'setSystemTime'];
const EVENTS = ['console', 'dialog', 'page', 'request', 'requestfailed', 'requestfinished', 'response', 'weberror'];

/** @type {Map<string, WarmContext>} */
const idle = new Map();

/** Runs in the idle page. While a module is alive, V8 shares its code with every module of the same bytes. */
async function keepModules(paths) {
  globalThis.modules ??= {};
  for (const path of paths)
    globalThis.modules[path] ??= await WebAssembly.compileStreaming(fetch(path)).catch(() => undefined);
}

class WarmContext {
  uses = 0;
  isChanged = false;
  /** The options that apply to single pages. */
  look = {};

  /**
   * @param {BrowserContext} context
   * @param {string} folder
   * @param {string} base
   */
  async start(context, folder, base) {
    this.context = context;
    this.server = await serve(folder, base);
    this.keeper = await context.newPage({ isIdle: true });
    await this.keeper.goto(`${this.server.url}missing`);

    const newPage = context.newPage.bind(context);
    context.newPage = async () => {
      const page = await newPage();
      const { viewport = DEFAULT_VIEWPORT, colorScheme } = this.look;
      await page.setViewportSize(viewport);
      if (colorScheme) await page.emulateMedia({ colorScheme });
      return page;
    };

    for (const name of LASTING) this.#noteCalls(context, name);
    for (const name of OF_CLOCK) this.#noteCalls(context.clock, name);
    return this;
  }

  #noteCalls(target, name) {
    const method = target[name].bind(target);
    target[name] = (...given) => {
      this.isChanged = true;
      return method(...given);
    };
  }

  /** @param {string[]} paths The files that the test has requested. */
  async reset(paths) {
    for (const page of this.context.pages()) if (page !== this.keeper) await page.close();
    for (const name of EVENTS) this.context.removeAllListeners(name);
    await this.context.clearPermissions();

    // Programs run in a renderer of their own.
    await this.keeper.evaluate(
      keepModules,
      paths.filter((path) => path.endsWith('.wasm') && !path.includes('/runner/')),
    );
  }

  async close() {
    await this.context.close();
    await this.server.close();
  }
}

/**
 * Returns a context for one test, and the function that ends its use. Only a test that has passed hands its context on.
 * @param {(options: Options) => Promise<BrowserContext>} newContext
 * @param {{folder: string, base: string}} site
 * @param {Options} [options]
 * @returns {Promise<{context: BrowserContext, release: (hasPassed: boolean, paths: string[]) => Promise<void>}>}
 */
export async function borrowContext(newContext, { folder, base }, options = {}) {
  const {
    viewport,
    colorScheme,
    permissions,
    hasTouch = false,
    isMobile = false,
    reducedMotion = 'reduce',
    ...others
  } = options;
  if (reducedMotion !== 'reduce' || Object.keys(others).length > 0) {
    const context = await newContext(options);
    return { context, release: () => context.close() };
  }

  const key = JSON.stringify([folder, hasTouch, isMobile]);
  const warm = idle.get(key) ?? (await new WarmContext().start(await newContext({ hasTouch, isMobile }), folder, base));
  idle.delete(key);
  warm.uses += 1;
  warm.look = { viewport, colorScheme };

  const release = async (hasPassed, paths) => {
    if (!hasPassed || warm.isChanged || warm.uses >= MAX_USES) return warm.close();
    try {
      await warm.reset(paths);
      idle.set(key, warm);
    } catch (error) {
      await warm.close();
      throw error;
    }
  };
  if (permissions) await warm.context.grantPermissions(permissions);
  return { context: warm.context, release };
}

/** Closes the contexts that wait for a test. */
export async function closeIdleContexts() {
  const all = [...idle.values()];
  idle.clear();
  await Promise.all(all.map((warm) => warm.close()));
}
