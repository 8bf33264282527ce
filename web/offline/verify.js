// Keeps stale files out of the cache. During a deployment, a host may send the new `sw.js` together with old files.
//
// The browser verifies the files that have an `integrity` in the manifest. A host may rewrite the others, for example
// by adding a script to each page, so they are rejected only if they are known to belong to another version.

/** The query parameter in which Workbox's cache keys hold the revision. Files with a hash in their path have none. */
const REVISION = '__WB_REVISION__';

/**
 * Returns the cache key that `response` would have in the version that it belongs to.
 * @param {string} expectedKey
 * @param {Response} response
 */
async function actualKey(expectedKey, response) {
  const key = new URL(expectedKey);
  if (!key.searchParams.has(REVISION)) return expectedKey;
  // The same revision as in xtask/src/page/release.rs.
  const digest = await crypto.subtle.digest('SHA-256', await response.clone().arrayBuffer());
  key.searchParams.set(REVISION, new DataView(digest).getBigUint64(0).toString(16).padStart(16, '0'));
  return key.href;
}

/**
 * Returns a plugin that copies a file from another version's cache if its content has the required revision.
 * @param {string} cacheName
 * @returns {import('workbox-core').WorkboxPlugin}
 */
export const reuseUnchangedFiles = (cacheName) => ({
  async cachedResponseWillBeUsed({ request, cachedResponse }) {
    const response = cachedResponse ?? (await caches.match(request));
    if (!response || (await actualKey(request.url, response)) !== request.url) return undefined;
    if (!cachedResponse) await (await caches.open(cacheName)).put(request, response.clone());
    return response;
  },
});

/**
 * Returns a plugin that fails the installation if a download is another cached revision or names another assets folder.
 * @param {import('workbox-precaching').PrecacheController} precache
 * @returns {import('workbox-core').WorkboxPlugin}
 */
export const rejectStaleFiles = (precache) => ({
  async fetchDidSucceed({ request, response }) {
    const expected = precache.getCacheKeyForURL(request.url) ?? request.url;
    const actual = await actualKey(expected, response);
    if (actual === expected) return response;
    const assets = /assets-[0-9a-f]{16}\//.exec(await response.clone().text())?.[0];
    const namesOtherAssets = assets && !precache.getCachedURLs().some((url) => url.includes(assets));
    if (namesOtherAssets || (await caches.match(actual))) {
      throw new Error(`The host sent another version of ${request.url}. The next visit will try again.`);
    }
    return response;
  },
});
