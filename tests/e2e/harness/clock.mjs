// Playback in tests. A page either has reduced motion, so that nothing plays by itself, or a clock that only the test moves.

/** @typedef {import('playwright-core').BrowserContext} BrowserContext */

/** Context options for a test of playback or animation. Timers then fire only in `page.clock.runFor`. */
export const MOTION = { reducedMotion: 'no-preference' };

/** An open page's clock runs until it is stopped, and cannot be stopped in its past. */
const AHEAD_MS = 600_000;

/** Runs in the page, before a clock replaces its timers. `settled` and axe must work while that clock is stopped. */
function keepRealTimers() {
  globalThis.realTimers = {
    setTimeout: setTimeout.bind(globalThis),
    requestAnimationFrame: requestAnimationFrame.bind(globalThis),
  };
}

/**
 * Stops the clock of a context. Call it before the first page opens. `clock.install` would leave the clock running.
 * @param {BrowserContext} context
 */
export const stopClock = (context) => context.clock.pauseAt(Date.now() + AHEAD_MS);

/** @param {string} why */
const refuse = (why) => () => Promise.reject(new Error(why));

/**
 * Creates a context in which no run plays in real time, unless the test starts it.
 * @param {(options: object) => Promise<BrowserContext>} newContext
 * @param {import('playwright-core').BrowserContextOptions} [options]
 */
export async function controlledContext(newContext, options) {
  const reducedMotion = options?.reducedMotion === undefined ? 'reduce' : options.reducedMotion;
  const context = await newContext({ ...options, reducedMotion });
  await context.addInitScript(keepRealTimers);

  const newPage = context.newPage.bind(context);
  context.newPage = async () => {
    const page = await newPage();
    const emulateMedia = page.emulateMedia.bind(page);
    page.emulateMedia = (media) =>
      (media?.reducedMotion === undefined ? emulateMedia : refuse('pass MOTION as context options to allow motion'))(
        media,
      );
    return page;
  };

  if (reducedMotion !== 'reduce') {
    await stopClock(context);
    for (const name of ['install', 'resume'])
      context.clock[name] = refuse('with motion, the clock stays stopped: use `clock.runFor`');
  }
  return context;
}
