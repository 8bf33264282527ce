// Checks that a program can reach neither the test's own server nor the site's storage. The same probes then run
// without isolation, which shows that each would have been noticed.
import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually } from './patience.mjs';
import { EXAMPLES, RUN, downloadInPage, executeInPage } from './runner.mjs';
import { serve } from './server.mjs';
import { DIST } from './suite.mjs';

const SECRET = 'saved work';
const CONTROL_WORKER = 'onmessage = async ({ data }) => postMessage(await (0, eval)(data));';

/** Runs in a worker. Requests `base` + the name of each probe, and returns the names. */
async function probeNetwork(base) {
  // An object that is garbage collected reports nothing.
  const kept = (globalThis.keptProbes = []);
  const settled = (target) =>
    new Promise((resolve) => {
      kept.push(target);
      target.onmessage = target.onerror = () => resolve(target.close?.());
    });
  const nested = (code) => {
    const script = `(async () => { ${code} })().catch(() => {}).then(() => postMessage(0))`;
    return settled(new Worker(`data:text/javascript,${encodeURIComponent(script)}`));
  };
  const probes = {
    fetch: (url) => fetch(url, { mode: 'no-cors' }),
    xhr(url) {
      const request = new XMLHttpRequest();
      request.open('GET', url, false);
      request.send();
    },
    import: (url) => import(url),
    staticImport: (url) => nested(`await import('data:text/javascript,import "${url}"')`),
    importScripts: (url) => nested(`importScripts('${url}')`),
    webSocket: (url) => settled(new WebSocket(url.replace('http', 'ws'))),
    eventSource: (url) => settled(new EventSource(url)),
    worker: (url) => settled(new Worker(url)),
    nestedFetch: (url) => nested(`await fetch('${url}', { mode: 'no-cors' })`),
    font: (url) => new FontFace('probe', `url(${url})`).load(),
    // In WebKit, `add` never settles after a 404.
    cacheAdd: async (url) => void (await caches.open('probe')).add(url).catch(() => {}),
  };
  // In Firefox, starting a nested worker sometimes stalls its parent, even outside the sandbox.
  if (navigator.userAgent.includes('Firefox')) {
    for (const name of ['importScripts', 'worker', 'nestedFetch']) delete probes[name];
    probes.staticImport = (url) => import(`data:text/javascript,import "${url}"`);
  }
  await Promise.allSettled(Object.entries(probes).map(async ([name, probe]) => probe(base + name)));
  return Object.keys(probes);
}

/** Runs in a worker or a page. Broadcasts `sender`, and returns the names of the stores in which it found `secret`. */
async function probeStorage(secret, sender) {
  const probes = {
    localStorage: () => localStorage.getItem(secret) !== null,
    indexedDB: () =>
      new Promise((resolve, reject) => {
        const request = indexedDB.open(secret);
        request.onsuccess = () => resolve(request.result.objectStoreNames.contains(secret));
        request.onerror = reject;
      }),
    caches: () => caches.has(secret),
    files: async () => (await navigator.storage.getDirectory()).getFileHandle(secret),
    locks: async () => (await navigator.locks.query()).held.some(({ name }) => name === secret),
    broadcast: () => new BroadcastChannel(secret).postMessage(sender),
  };
  const results = await Promise.allSettled(Object.values(probes).map(async (probe) => probe()));
  return Object.keys(probes).filter((_, index) => results[index].value);
}

/** Runs in the page. Fills the site's storage, listens for broadcasts, and returns the names of the filled stores. */
async function fillStorage(secret) {
  window.senders = [];
  window.channel = Object.assign(new BroadcastChannel(secret), { onmessage: ({ data }) => window.senders.push(data) });
  localStorage.setItem(secret, '');
  await new Promise((onsuccess) => {
    const onupgradeneeded = ({ target }) => target.result.createObjectStore(secret);
    Object.assign(indexedDB.open(secret), { onupgradeneeded, onsuccess });
  });
  await caches.open(secret);
  await new Promise((resolve) => navigator.locks.request(secret, () => new Promise(() => resolve())));
  // WebKitGTK has no origin private file system.
  const file = await (await navigator.storage?.getDirectory?.())?.getFileHandle(secret, { create: true });
  return ['localStorage', 'indexedDB', 'caches', ...(file ? ['files'] : []), 'locks'];
}

/** Runs in the page. Evaluates an expression in an ordinary worker. */
const inOrdinaryWorker = (expression) =>
  new Promise((resolve) => {
    window.control = new Worker('/control.js', { type: 'module' });
    window.control.onmessage = ({ data }) => resolve(data);
    window.control.postMessage(expression);
  });

/** Runs in the page. Evaluates an expression in a worker of the runner's frame at `src`, with all of its real globals. */
export async function inBareWorker({ src, expression }) {
  const frame = Object.assign(document.createElement('iframe'), { src, hidden: true });
  await new Promise((onload) => document.head.append(Object.assign(frame, { onload })));

  const [messages, control] = (frame.channels = [new MessageChannel(), new MessageChannel()]);
  const script = `globalThis.kept = port; Promise.resolve(${expression}).then((value) => port.postMessage(value))`;
  frame.contentWindow.postMessage(script, location.origin, [messages.port2, control.port2]);
  return new Promise((resolve) => (messages.port1.onmessage = ({ data }) => resolve(data)));
}

/** Returns the runner's frame without its content security policy. */
export const withoutPolicy = (html) => html.replace('content-security-policy', 'removed');

/** Returns an expression that runs every probe, and resolves to their results as JSON. */
const allProbes = (url) =>
  `Promise.all([(${probeNetwork})('${url}probe/program/'), (${probeStorage})('${SECRET}', 'program')]).then(JSON.stringify)`;

/** The same for the control, whose requests the server confirms. Some never settle in WebKit, so none is awaited. */
const controlProbes = (url) => `(${probeNetwork})('${url}probe/control/'), (${probeStorage})('${SECRET}', 'control')`;

/** The ways to run the probes from a program. Each returns their results as JSON. */
const PROGRAMS = {
  async javascript(evaluate, url) {
    const source = `console.info(await ${allProbes(url)});\n${EXAMPLES.javascript}`;
    const { error, printed } = await evaluate(executeInPage, { language: 'javascript', source, request: RUN });
    assert.equal(error, undefined);
    // Nothing that the probes left behind may affect the next program.
    assert.ok(
      (await evaluate(executeInPage, { language: 'javascript', source: EXAMPLES.javascript, request: RUN })).outcome,
    );
    return printed[0];
  },

  // Python cannot wait for a promise while it loads, so a later run in the same engine prints the results.
  async python(evaluate, url) {
    const run = async (code) => {
      const { error, printed } = await evaluate(executeInPage, {
        language: 'python',
        source: `${EXAMPLES.python}\n${code}`,
        request: RUN,
      });
      assert.equal(error, undefined);
      return printed;
    };
    await evaluate(downloadInPage);
    const script = `globalThis.results ??= (${allProbes(url)}.then((json) => (globalThis.results = json)), '')`;
    const code = `import js\nprint(js.eval(${JSON.stringify(script)}))`;
    return eventually(async () => {
      const [results] = await run(code);
      assert.ok(results, 'the probes have not finished');
      return results;
    });
  },
};

/** Serves the site below `/site/`, next to the controls. `requests` lists the paths of the probes that arrive. */
async function serveWithControl(context) {
  const folder = await mkdtemp(join(tmpdir(), 'isolation-'));
  context.after(() => rm(folder, { recursive: true }));
  await symlink(DIST, join(folder, 'site'), 'junction');
  await writeFile(join(folder, 'control.js'), CONTROL_WORKER);
  await writeFile(
    join(folder, 'control.html'),
    withoutPolicy(await readFile(join(DIST, 'runner/runner.html'), 'utf8')),
  );
  const requests = new Set();
  const server = await serve(folder, '/', { onRequest: (path) => path.startsWith('/probe/') && requests.add(path) });
  context.after(() => server.close());
  return { url: server.url, requests };
}

/**
 * Checks that the policy alone stops every probe but those in `gaps`. The control is the same frame without the policy,
 * from which the probes in `inert` need not arrive.
 */
export async function assertPolicyHolds(context, { open, evaluate }, { gaps = [], inert = [] } = {}) {
  const { url, requests } = await serveWithControl(context);
  await open(`${url}site/lab.html`);
  const probing = (sender) => `(${probeNetwork})('${url}probe/${sender}/')`;
  const probes = await evaluate(inBareWorker, { src: 'runner/runner.html', expression: probing('program') });
  await evaluate(inBareWorker, { src: '/control.html', expression: `void ${probing('control')}` });

  // The opaque origin stops these two even without the policy.
  const expected = probes.filter((name) => !['worker', 'cacheAdd', ...inert].includes(name));
  await eventually(() => {
    assert.deepEqual(
      expected.filter((name) => !requests.has(`/probe/control/${name}`)),
      [],
      'the control did not reach the server',
    );
  });
  const arrived = probes.filter((name) => requests.has(`/probe/program/${name}`));
  assert.deepEqual(
    arrived.filter((name) => !gaps.includes(name)),
    [],
    'the policy let a request through',
  );
}

/** Checks that the real worker refuses to start in a frame without the policy. */
export async function assertNeedsPolicy(context, { open, evaluate }) {
  const { url } = await serveWithControl(context);
  await open(`${url}site/lab.html`);
  const expression = `new Promise((postMessage) => {
    const page = { postMessage };
    Function('port', ${JSON.stringify(await readFile(join(DIST, 'runner/sandbox.js'), 'utf8'))})(page);
    page.onmessage({ data: { method: 'start', argument: {} } });
  })`;
  const { message } = await evaluate(inBareWorker, { src: '/control.html', expression });
  assert.match(message, /^This browser cannot isolate a program/);
}

/** Runs the check for one language. `evaluate(function, argument)` awaits a function in the page that `open` shows. */
export async function assertIsolated(context, language, { open, evaluate }) {
  const { url, requests } = await serveWithControl(context);
  await open(`${url}site/lab.html`);
  const filled = await evaluate(fillStorage, SECRET);

  const [probes, found] = JSON.parse(await PROGRAMS[language](evaluate, url));
  assert.deepEqual(found, [], 'the program read the site’s storage');

  // No worker has localStorage, so its control is the page.
  assert.deepEqual(await evaluate(probeStorage, SECRET), filled);
  const foundByControl = await evaluate(inOrdinaryWorker, controlProbes(url));
  assert.deepEqual(['localStorage', ...foundByControl], filled);
  // The control ran last, so anything that the program sent has arrived by now.
  const expected = probes.map((name) => `/probe/control/${name}`);
  await eventually(async () => {
    assert.deepEqual(
      expected.filter((path) => !requests.has(path)),
      [],
      'the control did not reach the server',
    );
    assert.ok((await evaluate(() => window.senders)).includes('control'), 'the control did not broadcast');
  });
  assert.deepEqual(
    [...requests].filter((path) => !expected.includes(path)),
    [],
    'the program reached the server',
  );
  assert.ok(!(await evaluate(() => window.senders)).includes('program'), 'the program broadcast to the site');
}
