// Tracks which version of the site each tab uses, and deletes the versions that are no longer in use.
//
// Each version has its own cache. A "pin" maps a holder to the name of such a cache. The holder is the ID of a client
// (a tab, frame or web worker) or a stage of the service worker life cycle. Pins are stored in a cache of their own,
// because the browser stops an idle service worker and because the next version must be able to read them.
const worker = /** @type {ServiceWorkerGlobalScope} */ (/** @type {unknown} */ (self));
const { scope } = worker.registration;

// The space after the scope separates `/a/` from `/a/preview/`. The first word differs from the legacy one, because a
// legacy worker in a parent folder deletes every cache that starts with its own prefix. `retired.js` repeats both.
const PREFIX = `coordinator-site ${scope} `;
const LEGACY_PREFIX = `coordinator ${scope} `;
const PINS = `${PREFIX}pins`;
const STAGES = ['installing', 'waiting', 'active'];

/**
 * Returns the name of the cache for the version that a manifest describes.
 * @param {object[]} manifest
 */
export function cacheNameFor(manifest) {
  // FNV-1a: the name is needed synchronously, which rules out `crypto.subtle`.
  let hash = 0x811c9dc5;
  for (const character of JSON.stringify(manifest)) hash = Math.imul(hash ^ character.charCodeAt(0), 0x01000193);
  return PREFIX + (hash >>> 0).toString(16);
}

/** @param {string} holder */
const keyFor = (holder) => `${scope}?${new URLSearchParams({ holder })}`;

/**
 * Records that `holder` uses the given cache.
 * @param {string} holder
 * @param {string} cacheName
 */
export async function pin(holder, cacheName) {
  const pins = await caches.open(PINS);
  await pins.put(keyFor(holder), new Response(cacheName));
}

/**
 * Returns the name of the cache that `holder` uses, if one is recorded.
 * @param {string} holder
 */
export async function pinnedCache(holder) {
  const response = await caches.match(keyFor(holder), { cacheName: PINS });
  return response?.text();
}

/** Deletes the pins of closed clients, and then every cache of this deployment that has no pin. */
export async function deleteUnusedCaches() {
  // Listed before the pins are read, so that a cache which another worker creates meanwhile is not deleted.
  const names = (await caches.keys()).filter((name) => name.startsWith(PREFIX) || name.startsWith(LEGACY_PREFIX));
  const pins = await caches.open(PINS);
  const used = new Set([PINS]);
  for (const key of await pins.keys()) {
    const holder = new URL(key.url).searchParams.get('holder') ?? '';
    const isOpen = STAGES.includes(holder) || (await worker.clients.get(holder));
    const name = isOpen && (await pinnedCache(holder));
    if (name) used.add(name);
    else await pins.delete(key);
  }
  await Promise.all(names.filter((name) => !used.has(name)).map((name) => caches.delete(name)));
}
