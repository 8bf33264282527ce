// Firefox and WebKitGTK as Debian has them, which Playwright cannot drive: by WebDriver, with the few commands that a
// short visit needs. Firefox speaks WebDriver BiDi by itself, WebKitGTK the classic protocol through its driver.
import { spawn } from 'node:child_process';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import WebSocket from 'ws';
import { PATIENCE_MS, eventually, setTimeLimits } from '../harness/patience.mjs';
import { scratchFolder } from '../harness/scratch.mjs';

export const SIZE = { width: 1280, height: 800 };
/** The path of the oldest Firefox that the README names, if `cargo xtask test engines` could download it. */
export const { OLDEST_FIREFOX } = process.env;
/** With its optimising compiler, Firefox 128 sometimes stops loading WebAssembly on two busy cores. */
const ONE_COMPILER = 'user_pref("javascript.options.wasm_optimizingjit", false);\n';

/** The engines, and how a visit with each begins. */
export const ENGINES = [
  { name: 'Firefox', start: () => startFirefox(process.env.FIREFOX ?? 'firefox-esr') },
  ...(OLDEST_FIREFOX ? [{ name: 'the oldest Firefox', isOldest: true, start: () => startFirefox(OLDEST_FIREFOX, ONE_COMPILER) }] : []),
  { name: 'WebKit', start: startWebKit },
];

/**
 * A page, and what both protocols can do with it. What `run` runs in the page gets and answers JSON; `press` takes a
 * character, or one of WebDriver's names for a key. `resize` sets the size of the page, as far as the window allows.
 */
class Visit {
  constructor({ open, evaluate, act, screenshot, resize }) {
    this.screenshot = screenshot;
    this.resize = resize;
    this.open = async (url) => {
      await open(url);
      // Firefox 128 can report the end of a navigation while the previous page is still shown.
      await eventually(async () => {
        const hasLoaded = (search) => location.search === search && document.readyState === 'complete';
        if (!await this.run(hasLoaded, new URL(url).search)) throw new Error(`${url} has not loaded`);
      });
      await this.run(setTimeLimits);
    };
    this.run = (work, ...given) => evaluate(`(${work})(...${JSON.stringify(given)})`);
    this.press = (key) => act([{ type: 'key', id: 'keys', actions: ['keyDown', 'keyUp'].map((type) => ({ type, value: key })) }]);
    this.clickAt = (x, y) => act([{
      type: 'pointer', id: 'mouse', parameters: { pointerType: 'mouse' },
      actions: [{ type: 'pointerMove', x, y, duration: 0 }, { type: 'pointerDown', button: 0 }, { type: 'pointerUp', button: 0 }],
    }]);
  }

  /** Waits until something on the page is called so, by its label or its text, and clicks on it. */
  async click(selector, name) {
    let previous;
    const middle = await eventually(async () => {
      const found = await this.run((selector, name) => {
        const called = (one) => [one.getAttribute('aria-label'), one.textContent.trim()].some((it) => it?.startsWith(name));
        const one = [...document.querySelectorAll(selector)].find((one) => called(one) && one.getClientRects().length > 0);
        one?.scrollIntoView({ block: 'nearest' });
        const box = one?.getBoundingClientRect();
        return box && [Math.round(box.x + box.width / 2), Math.round(box.y + box.height / 2)];
      }, selector, name);
      if (!found) throw new Error(`nothing is called “${name}”`);

      // The page may still be rendering the previous click.
      const hasMoved = String(found) !== previous;
      previous = String(found);
      if (hasMoved) throw new Error(`“${name}” keeps moving`);
      return found;
    });
    await this.clickAt(...middle);
  }

  /** Waits until the page says something. */
  sees(text) {
    return eventually(async () => {
      const words = await this.run(() => document.body.innerText);
      if (!words.includes(text)) throw new Error(`the page does not say “${text}”: ${words.slice(0, 500)}`);
    });
  }
}

/** What has to be undone after a visit, also after one that did not begin. */
const undone = [];

/** Ends all that visits have started. */
export async function stop() {
  while (undone.length > 0) await undone.pop()();
}

function start(program, words, options) {
  const running = spawn(program, words, options);
  const ended = new Promise((resolve) => running.once('exit', resolve).once('error', resolve));
  undone.push(() => {
    running.kill();
    return ended;
  });
  return running;
}

/** Creates a folder for a browser's settings, which `stop` removes. */
async function newProfile(name) {
  const profile = await mkdtemp(join(scratchFolder(), `${name}-`));
  undone.push(() => rm(profile, { recursive: true, force: true, maxRetries: 5 }));
  return profile;
}

async function startFirefox(program, preferences = '') {
  const profile = await newProfile('firefox');
  // With reduced motion, no run plays by itself.
  await writeFile(join(profile, 'user.js'), `user_pref("ui.prefersReducedMotion", 1);\n${preferences}`);

  const size = [`--width=${SIZE.width}`, `--height=${SIZE.height}`];
  const words = ['--headless', '--no-remote', '--profile', profile, ...size, '--remote-debugging-port=0'];
  // Firefox refuses a home that belongs to somebody else.
  const env = { ...process.env, HOME: profile };
  const browser = start(program, words, { env, stdio: ['ignore', 'ignore', 'pipe'] });
  const address = await said(browser.stderr, /listening on (ws:\S+)/);
  const socket = new WebSocket(`${address}/session`);
  await new Promise((resolve, reject) => socket.once('open', resolve).once('error', reject));
  const waiting = new Map();
  socket.on('message', (data) => {
    const answer = JSON.parse(data);
    const { resolve, reject } = waiting.get(answer.id) ?? {};
    if (answer.type === 'success') resolve?.(answer.result);
    else reject?.(new Error(`${answer.error}: ${answer.message}`));
  });
  const send = (method, params) => new Promise((resolve, reject) => {
    const id = waiting.size + 1;
    waiting.set(id, { resolve, reject });
    socket.send(JSON.stringify({ id, method, params }));
  });
  await send('session.new', { capabilities: {} });
  const { contexts: [{ context }] } = await send('browsingContext.getTree', {});
  return new Visit({
    // Firefox may abort a navigation, as when the page that it leaves rewrites its address meanwhile.
    open: (url) => eventually(() => send('browsingContext.navigate', { context, url, wait: 'complete' })),
    async evaluate(expression) {
      const asked = { expression: `JSON.stringify(${expression})`, target: { context }, awaitPromise: true };
      const { result, exceptionDetails } = await send('script.evaluate', asked);
      if (exceptionDetails) throw new Error(exceptionDetails.text);
      return result.value && JSON.parse(result.value);
    },
    act: (actions) => send('input.performActions', { context, actions }),
    resize: (viewport) => send('browsingContext.setViewport', { context, viewport }),
    screenshot: async () => Buffer.from((await send('browsingContext.captureScreenshot', { context })).data, 'base64'),
  });
}

async function startWebKit() {
  // It draws into a window, and has no mode without one.
  const words = ['-displayfd', '1', '-screen', '0', `${SIZE.width}x${SIZE.height}x24`, '-nolisten', 'tcp'];
  const screen = start('Xvfb', words, { stdio: ['ignore', 'pipe', 'ignore'] });
  const display = await said(screen.stdout, /(\d+)\n/);
  const port = await freePort();

  // WebKitGTK takes reduced motion from the settings of GTK.
  const profile = await newProfile('webkit');
  for (const version of ['gtk-3.0', 'gtk-4.0']) {
    await mkdir(join(profile, version));
    await writeFile(join(profile, version, 'settings.ini'), '[Settings]\ngtk-enable-animations=0\n');
  }

  const env = { ...process.env, DISPLAY: `:${display}`, XDG_CONFIG_HOME: profile };
  start('WebKitWebDriver', [`--port=${port}`], { env, stdio: 'ignore' });
  const ask = async (method, path, body) => {
    const answer = await fetch(`http://127.0.0.1:${port}/session${path}`, { method, body: body && JSON.stringify(body) });
    const { value } = await answer.json();
    if (!answer.ok) throw new Error(`${value.error}: ${value.message}`);
    return value;
  };
  const { sessionId } = await eventually(() => ask('POST', '', { capabilities: {} }));
  const session = (method, path, body) => ask(method, `/${sessionId}${path}`, body);
  await session('POST', '/window/rect', { x: 0, y: 0, ...SIZE });
  return new Visit({
    open: (url) => session('POST', '/url', { url }),
    evaluate: (expression) => session('POST', '/execute/sync', { script: `return ${expression}`, args: [] }),
    act: (actions) => session('POST', '/actions', { actions }),
    async resize({ width, height }) {
      const toolbar = await session('POST', '/execute/sync', { script: 'return outerHeight - innerHeight', args: [] });
      await session('POST', '/window/rect', { width, height: height + toolbar });
    },
    screenshot: async () => Buffer.from(await session('GET', '/screenshot'), 'base64'),
  });
}

/** Waits until a program has written what is looked for, and answers with its first group. */
function said(stream, pattern) {
  return new Promise((resolve, reject) => {
    let text = '';
    stream.on('data', (more) => {
      text += more;
      const found = pattern.exec(text);
      if (found) resolve(found[1]);
    });
    const fail = () => reject(new Error(text || 'it says nothing'));
    stream.once('end', fail);
    setTimeout(fail, PATIENCE_MS).unref();
  });
}

const freePort = () => new Promise((resolve) => {
  const server = createServer().listen(0, '127.0.0.1', () => {
    const { port } = server.address();
    server.close(() => resolve(port));
  });
});
