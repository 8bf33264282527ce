// Put in the place of `sw.js` on the host, this takes offline use back: browsers forget the files that they keep.
const forget = async () => {
  // The prefixes of `versions.js`. The final space excludes deployments in subfolders.
  const prefixes = [`coordinator-site ${registration.scope} `, `coordinator ${registration.scope} `];
  const kept = (await caches.keys()).filter((name) => prefixes.some((prefix) => name.startsWith(prefix)));
  await Promise.all(kept.map((name) => caches.delete(name)));
  // An open page goes on; the next visit comes from the host.
  await registration.unregister();
};
addEventListener('install', () => skipWaiting());
addEventListener('activate', (event) => event.waitUntil(forget()));
// A page that registers its worker at this very moment brings it back, without another activation.
addEventListener('fetch', (event) => event.waitUntil(forget()));
