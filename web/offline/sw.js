/*! Includes Workbox, copyright Google LLC, under the MIT licence: https://opensource.org/licenses/MIT */
// The service worker. It caches the whole site for offline use, and serves each tab the version that the tab was opened
// with. `page.js` registers it only on request. The build bundles this file and prepends `self.__WB_MANIFEST`, the list
// of the site's files.
import { PrecacheController, PrecacheRoute } from 'workbox-precaching';
import { registerRoute, setCatchHandler } from 'workbox-routing';
import { rejectStaleFiles, reuseUnchangedFiles } from './verify.js';
import { cacheNameFor, deleteUnusedCaches, pin, pinnedCache } from './versions.js';

const worker = /** @type {ServiceWorkerGlobalScope} */ (/** @type {unknown} */ (self));
const manifest = /** @type {import('workbox-precaching').PrecacheEntry[]} */ (worker.__WB_MANIFEST);
const cacheName = cacheNameFor(manifest);

// One Workbox controller downloads one file at a time. For hundreds of files on a slow connection, that would exceed
// the five minutes that Chromium allows for an installation.
const PARALLEL_DOWNLOADS = 12;

const precache = new PrecacheController({ cacheName });
precache.addToCacheList(manifest);
// Also matches `lab` to `lab.html`, and a folder to its `index.html`.
const precacheRoute = new PrecacheRoute(precache, { ignoreURLParametersMatching: [/.*/] });

/**
 * Returns a plugin that tells the open tabs what percentage of the files has been cached.
 * @returns {import('workbox-core').WorkboxPlugin}
 */
function reportProgress() {
  let cached = 0;
  let reported = 0;
  return {
    async handlerDidComplete({ error }) {
      if (error) return;
      cached += 1;
      const percent = Math.floor((100 * cached) / manifest.length);
      if (percent === reported) return;
      reported = percent;
      const tabs = await worker.clients.matchAll({ includeUncontrolled: true });
      for (const tab of tabs) tab.postMessage({ type: 'PROGRESS', percent });
    },
  };
}

/**
 * Caches every file. If one is missing or stale, the installation fails, and the next attempt resumes it.
 * @param {ExtendableEvent} event
 */
async function install(event) {
  await pin('installing', cacheName);
  await deleteUnusedCaches();
  const plugins = [reuseUnchangedFiles(cacheName), rejectStaleFiles(precache), reportProgress()];
  const downloads = Array.from({ length: PARALLEL_DOWNLOADS }, (_, share) => {
    const controller = new PrecacheController({ cacheName, plugins });
    controller.addToCacheList(manifest.filter((_, index) => index % PARALLEL_DOWNLOADS === share));
    return controller.install(event);
  });
  await Promise.all(downloads);
  await pin('waiting', cacheName);
}

/** Takes over the open tabs, leaving each on its own version. */
async function activate() {
  const previous = await pinnedCache('active');
  for (const { id } of await worker.clients.matchAll({ type: 'all' })) {
    if (previous && !(await pinnedCache(id))) await pin(id, previous);
  }
  await pin('active', cacheName);
  // The tab of the first visit needs the cache too, for the files that it loads later.
  await worker.clients.claim();
}

/**
 * Serves a navigation from this version, and any other request from the version of the client that sent it.
 * @param {import('workbox-core').RouteHandlerCallbackOptions} options
 */
async function respond({ event, request, url }) {
  const { clientId, resultingClientId } = /** @type {FetchEvent} */ (event);
  const isNavigation = request.mode === 'navigate';
  const version = isNavigation ? cacheName : ((await pinnedCache(clientId)) ?? cacheName);
  // A web worker inherits the version of its tab. A full disk must not prevent the response.
  if (resultingClientId) await pin(resultingClientId, version).catch(console.warn);
  if (isNavigation) event.waitUntil(deleteUnusedCaches());
  if (version !== cacheName) {
    return (await caches.match(url, { cacheName: version, ignoreSearch: true, ignoreVary: true })) ?? fetch(request);
  }
  const params = precacheRoute.match({ event, request, url, sameOrigin: true });
  return params ? precacheRoute.handler.handle({ event, request, url, params }) : fetch(request);
}

/**
 * Handles a message from `page.js`. Open tabs of any earlier version send these too, so their formats are fixed.
 * @param {ExtendableMessageEvent} event
 */
async function receive({ data, source }) {
  const tab = /** @type {WindowClient} */ (source);
  if (data?.type === 'SKIP_WAITING') {
    await worker.skipWaiting();
  } else if (data?.type === 'CHECK_VERSION') {
    const version = (await pinnedCache(tab.id)) ?? cacheName;
    // A tab that was loaded without a worker has no pin, but the hash in its script's name identifies its version.
    tab.postMessage({ type: 'VERSION', outdated: version !== cacheName || !precache.getCacheKeyForURL(data.script) });
  }
}

// A navigation to an unknown page is left to the browser: it may belong to another site in a subfolder.
registerRoute(
  (options) =>
    options.request.mode === 'navigate'
      ? precacheRoute.match(options)
      : options.url.href.startsWith(worker.registration.scope),
  respond,
);
// If the browser's storage fails, the site still works online.
setCatchHandler(({ request }) => fetch(request));

worker.addEventListener('install', (event) => event.waitUntil(install(event)));
worker.addEventListener('activate', (event) => event.waitUntil(activate()));
worker.addEventListener('message', (event) => event.waitUntil(receive(event)));
