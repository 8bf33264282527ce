// Checks that the browser isolates this worker. It needs the real APIs, so it runs before `globals.js` removes them.

/**
 * Returns whether a request fails with the named error. For a missing API it must not fail, since that proves nothing.
 * @param {() => unknown} request
 * @param {string} name
 */
async function isRefused(request, name) {
  try {
    await request();
    return false;
  } catch (error) {
    return /** @type {Error} */ (error).name === name;
  }
}

/** Returns whether the site's caches are out of reach. */
async function areCachesHidden() {
  // A site without HTTPS has no caches.
  if (!('caches' in globalThis)) return true;

  try {
    // WebKit gives an opaque origin empty caches of its own.
    return (await caches.keys()).length === 0;
  } catch (error) {
    // The refusals of Chromium and Firefox.
    return ['SecurityError', 'NS_ERROR_FAILURE'].includes(/** @type {Error} */ (error).name);
  }
}

/** Returns whether the browser has applied the frame's policy and denied access to the site's storage. */
export async function isIsolated() {
  const results = await Promise.all([
    // Only the policy can make this fail, and it sends no request. WebKit has no event for a violation in a worker.
    isRefused(() => globalThis.fetch?.('data:,'), 'TypeError'),
    isRefused(() => globalThis.indexedDB?.databases?.(), 'SecurityError'),
    areCachesHidden(),
  ]);
  return origin === 'null' && results.every(Boolean);
}
