// The service worker on different hosts and across updates, on a mock site. `offline.test.mjs` covers the real site.
import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe } from 'node:test';
import { deploy, retire, versionsIn } from './harness/mock-site.mjs';
import { eventually } from './harness/patience.mjs';
import { button } from './harness/play.mjs';
import { serve } from './harness/server.mjs';
import { sharedBrowser } from './harness/shared-browser.mjs';
import { test as nodeTest } from './harness/test.mjs';

const assertVersion = async (tab, version) => assert.deepEqual(await versionsIn(tab), [version], tab.url());
const textOf = (tab, file) => tab.evaluate(async (url) => (await fetch(url)).text(), file);
const offer = (tab) => button(tab, 'Make available offline (2 MB)');
const isReady = (tab) => tab.getByText('Ready to work offline.').waitFor();
const clickReload = (tab) => Promise.all([tab.waitForEvent('load'), button(tab, 'Reload').click()]);

/** Checks for an update, as the browser does after a navigation. Returns whether the update was installed. */
const update = (tab) =>
  tab.evaluate(async () => {
    const registration = await navigator.serviceWorker.getRegistration();
    await registration.update();
    const worker = registration.installing;
    if (worker) await new Promise((resolve) => worker.addEventListener('statechange', resolve));
    return worker?.state !== 'redundant';
  });

/** Returns the versions that are cached, for all deployments on the host. */
const cachedVersions = (tab) =>
  tab.evaluate(async () => {
    const versions = [];
    for (const cacheName of await caches.keys()) {
      const file = await caches.match(`${cacheName.split(' ')[1]}worker.txt`, { cacheName, ignoreSearch: true });
      if (file) versions.push(await file.text());
    }
    return versions.sort();
  });

/** Waits until only the given versions are cached. Unused versions are deleted when a page is opened. */
const assertCleanedUp = (tab, versions) =>
  eventually(async () => {
    await tab.reload();
    assert.deepEqual(await cachedVersions(tab), versions);
  });

/** Creates a cache as the first service worker named it, and returns its name. */
const addFormerCache = (tab) =>
  tab.evaluate(async () => {
    const name = `coordinator ${(await navigator.serviceWorker.ready).scope} 0123456789abcdef`;
    await caches.open(name);
    return name;
  });

const browser = sharedBrowser();

describe('hosting', () => {
  /** Declares a test with its own empty host and browser profile. `host` holds options for `serve`. */
  const test = (name, run, host = {}) =>
    nodeTest(name, async () => {
      const folder = await mkdtemp(join(tmpdir(), 'coordinator-'));
      const requests = [];
      const held = new Map();
      /** Delays the responses for a file until the returned function is called. */
      const hold = (file) => {
        let release;
        held.set(
          `/a/${file}`,
          new Promise((resolve) => {
            release = resolve;
          }),
        );
        return release;
      };
      const onRequest = (path) => {
        requests.push(path);
        return held.get(path);
      };
      const server = await serve(folder, '/a/', { onRequest, ...host });
      const context = await browser.newContext();
      const open = async (path = '') => {
        const tab = await context.newPage();
        await tab.goto(server.url + path);
        return tab;
      };
      /** Deploys a version, and returns the tab of a first visit once the site is cached. */
      const install = async (version, { path = '', ...options } = {}) => {
        await deploy(join(folder, path), version, options);
        const tab = await open(path);
        await offer(tab).click();
        await isReady(tab);
        return tab;
      };
      try {
        await run({ folder, server, context, requests, hold, open, install });
      } finally {
        await context.close();
        await server.close();
        await rm(folder, { recursive: true });
      }
    });

  test('the offline download starts only on request, and still shows its progress after a navigation', async (site) => {
    await deploy(site.folder, 'v1');
    const [tab, other] = [await site.open(), await site.open('lab.html')];
    for (const page of [tab, other]) await offer(page).waitFor();
    assert.equal(await tab.evaluate(() => navigator.serviceWorker.getRegistration()), undefined);
    const [first, last] = [site.hold('worker.txt'), site.hold('unchanged.txt')];
    await offer(tab).click();
    await button(tab, 'Saving for offline use: 83%').waitFor();
    await tab.goto(`${site.server.url}learn/task.html`);
    await button(tab, /^Saving for offline use/).waitFor();
    first();
    await button(tab, 'Saving for offline use: 91%').waitFor();
    last();
    await isReady(tab);
    await site.server.close();
    await tab.reload();
    for (const page of [tab, other]) await button(page, 'Available offline').waitFor();
  });

  for (const missing of ['sw.js', 'lab.html']) {
    test(`an offline download that fails on ${missing} is reported, and succeeds on a retry`, async ({
      folder,
      open,
      server,
    }) => {
      await deploy(folder, 'v1');
      await rm(join(folder, missing));
      const tab = await open();
      await offer(tab).click();
      await tab.getByRole('status').getByText('could not be saved for offline use').waitFor();
      await button(tab, 'Not saved offline. Try again').waitFor();
      await deploy(folder, 'v1');
      await button(tab, 'Try again').click();
      await isReady(tab);
      await server.close();
      await tab.reload();
      await assertVersion(tab, 'v1');
    });
  }

  test('installing the app starts the offline download', async ({ folder, open }) => {
    await deploy(folder, 'v1');
    const tab = await open();
    await offer(tab).waitFor();
    await tab.evaluate(() => dispatchEvent(new Event('appinstalled')));
    await isReady(tab);
  });

  test('opening the installed app starts the offline download', async ({ folder, open, context }) => {
    await deploy(folder, 'v1');
    // Playwright cannot emulate a display mode.
    await context.addInitScript(() => {
      window.matchMedia = (query) => ({ matches: query === '(display-mode: standalone)' });
    });
    await isReady(await open());
  });

  test('the site is not reported as saved offline if the host has retired the service worker', async ({
    folder,
    open,
  }) => {
    await deploy(folder, 'v1');
    await retire(folder);
    const tab = await open();
    await offer(tab).click();
    await button(tab, 'Not saved offline. Try again').waitFor();
  });

  test(
    'URLs with and without .html open on a host that redirects between them, online and offline',
    async ({ install, server }) => {
      const tab = await install('v1');
      const pages = {
        lab: ['lab.html', 'lab', 'lab.html?from=mail#text', 'lab?from=mail#text'],
        play: ['index.html', '', '?from=mail#/play/run'],
        learn: ['learn/index.html', 'learn/'],
        task: ['learn/task.html', 'learn/task'],
      };
      const visitAll = async () => {
        for (const [title, paths] of Object.entries(pages)) {
          for (const path of paths) {
            await tab.goto(server.url + path);
            assert.deepEqual([await tab.title(), tab.url()], [title, server.url + path]);
          }
        }
      };
      await visitAll();
      assert.equal((await tab.goto(`${server.url}missing.html`)).status(), 404);
      await server.close();
      await visitAll();
    },
    { cleanUrls: true },
  );

  test('the tab of the first visit works offline without a reload', async ({ install, server }) => {
    const tab = await install('v1');
    await server.close();
    await assertVersion(tab, 'v1');
  });

  for (const [name, host] of [
    ['redirects', { cleanUrls: true }],
    ['sends max-age=600', { maxAge: 600 }],
  ]) {
    test(
      `each tab keeps its version until it is reloaded, on a host that ${name}`,
      async (site) => {
        const { install, open, folder, server, context } = site;
        const others = [await install('v1'), await open('lab.html'), await open('learn/task.html')];
        const [first, embed] = [await open(), await open('embed.html')];
        for (const tab of [...others, embed]) {
          await tab.getByRole('textbox').fill('unsaved');
          await assertVersion(tab, 'v1');
        }
        await deploy(folder, 'v2');
        await update(first);
        await first.reload();
        await assertVersion(first, 'v1');
        await clickReload(first);
        await assertVersion(first, 'v2');
        // Browsers stop an idle worker, which then loses its variables.
        const devtools = await context.newCDPSession(first);
        await devtools.send('ServiceWorker.enable');
        await devtools.send('ServiceWorker.stopAllWorkers');
        await server.close();
        for (const tab of [embed, ...others]) {
          await assertVersion(tab, 'v1');
          assert.equal(await tab.getByRole('textbox').inputValue(), 'unsaved');
          await (tab === embed ? tab.reload() : clickReload(tab));
          await assertVersion(tab, 'v2');
        }
        await assertCleanedUp(first, ['v2']);
      },
      host,
    );
  }

  test('only the site versions that open tabs use stay cached, across updates and a rollback', async ({
    install,
    open,
    folder,
  }) => {
    const [oldest, tab] = [await install('v1'), await open('lab.html')];
    for (const versions of [['v2'], ['v1'], ['v3', 'v4', 'v5']]) {
      for (const version of versions) {
        await deploy(folder, version);
        await update(tab);
      }
      assert.ok(!(await cachedVersions(tab)).includes('v3'), 'postponed updates do not accumulate');
      await clickReload(tab);
      await assertVersion(tab, versions.at(-1));
    }
    await assertCleanedUp(tab, ['v1', 'v5']);
    await assertVersion(oldest, 'v1');
    await button(oldest, 'Later').click();
    assert.equal(await oldest.getByRole('status').count(), 0);
    await oldest.close();
    await assertCleanedUp(tab, ['v5']);
  });

  test('an incomplete update is not offered, and is resumed later', async ({ install, folder, requests }) => {
    const tab = await install('v1');
    await deploy(folder, 'v2');
    await rm(join(folder, 'lab.html'));
    requests.length = 0;
    assert.equal(await update(tab), false);
    await assertVersion(tab, 'v1');
    assert.equal(await button(tab, 'Reload').count(), 0);
    await deploy(folder, 'v2');
    await update(tab);
    await clickReload(tab);
    await assertVersion(tab, 'v2');
    assert.ok(!requests.includes('/a/unchanged.txt'), 'unchanged files are not downloaded again');
  });

  for (const [file, stale] of [
    ['worker_bg.wasm', 'v0'],
    ['worker.txt', 'v1'],
    ['lab.html', '<script src="./assets-0123456789abcdef/start.js"></script>'],
  ]) {
    test(`an update is not installed while the host sends a stale ${file}`, async ({ install, folder }) => {
      const tab = await install('v1');
      await deploy(folder, 'v2', { replaced: { [file]: stale } });
      assert.equal(await update(tab), false);
      await deploy(folder, 'v2');
      await update(tab);
      await clickReload(tab);
      await assertVersion(tab, 'v2');
      assert.match(await textOf(tab, file), /v2/);
    });
  }

  test('a cached file that the host has altered is downloaded again for the next version', async ({
    install,
    folder,
  }) => {
    const tab = await install('v1', { replaced: { 'unchanged.txt': 'rewritten' } });
    assert.equal(await textOf(tab, 'unchanged.txt'), 'rewritten');
    await deploy(folder, 'v2');
    await update(tab);
    await clickReload(tab);
    assert.equal(await textOf(tab, 'unchanged.txt'), 'the same in every version');
  });

  test('a Learn page registers no service worker, but offers to reload once another tab installs a new version', async (site) => {
    await deploy(site.folder, 'v1');
    const tab = await site.open('learn/task.html');
    await assertVersion(tab, 'v1');
    await offer(tab).waitFor();
    assert.ok(!site.requests.includes('/a/sw.js'));
    await site.install('v2');
    await clickReload(tab);
    await assertVersion(tab, 'v2');
  });

  test('an outdated page is reloaded when it returns from the back/forward cache', async (site) => {
    await deploy(site.folder, 'v1');
    const tab = await site.open('lab.html');
    await site.install('v2');
    await button(tab, 'Later').click();
    // Playwright disables that cache, so the test sends its event.
    await tab.evaluate(() => setTimeout(() => dispatchEvent(new PageTransitionEvent('pageshow', { persisted: true }))));
    await tab.locator('[data-version=v2]').waitFor();
  });

  test('files that the browser has evicted are loaded from the host', async ({ install }) => {
    const tab = await install('v1');
    await tab.evaluate(async () => Promise.all((await caches.keys()).map((name) => caches.delete(name))));
    await tab.reload();
    await assertVersion(tab, 'v1');
  });

  // One sibling's name starts with the other's.
  for (const [name, path, otherPath] of [
    ['parent', '', 'preview/'],
    ['nested', 'preview/', ''],
    ['sibling', 'b/', 'beta/'],
  ]) {
    test(`installing, updating and retiring a ${name} deployment does not affect a second deployment on the same origin`, async (site) => {
      const other = await site.install('other', { path: otherPath });
      const tab = await site.install('v1', { path });
      assert.deepEqual(await cachedVersions(tab), ['other', 'v1']);
      await deploy(join(site.folder, path), 'v2');
      await update(tab);
      await clickReload(tab);
      await assertVersion(tab, 'v2');
      await assertCleanedUp(tab, ['other', 'v2']);
      await retire(join(site.folder, path));
      await update(tab);
      await eventually(async () => assert.deepEqual(await cachedVersions(tab), ['other']));
      await site.server.close();
      assert.equal(await button(other, 'Reload').count(), 0);
      await other.reload();
      await assertVersion(other, 'other');
    });
  }

  test('a cache with the former prefix is deleted', async ({ install }) => {
    const tab = await install('v1');
    const name = await addFormerCache(tab);
    await eventually(async () => {
      await tab.reload();
      assert.equal(await tab.evaluate((it) => caches.has(it), name), false);
    });
  });

  test('retired.js removes the worker and its caches', async ({ install, folder }) => {
    const tab = await install('v1');
    await tab.reload();
    await addFormerCache(tab);
    await retire(folder);
    await update(tab);
    const remains = () =>
      tab.evaluate(async () => {
        await fetch('./');
        return [...(await caches.keys()), ...(await navigator.serviceWorker.getRegistrations())];
      });
    await eventually(async () => assert.deepEqual(await tab.evaluate(() => caches.keys()), []));
    await eventually(async () => assert.deepEqual(await remains(), []));
    // Registering a worker while it unregisters itself brings it back without another activation.
    await tab.evaluate(async () => {
      for (let times = 0; times < 5; times += 1) {
        await navigator.serviceWorker.register('sw.js', { updateViaCache: 'none' });
      }
    });
    await eventually(async () => assert.deepEqual(await remains(), []));
  });
});
