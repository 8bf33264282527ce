// Keeps every file of the page in the browser, so that it opens without a network. The build writes BUILD, which is
// another one for other files, and FILES, above this.
const NAME = `coordinator ${registration.scope}`;
const KEPT = `${NAME} ${BUILD}`;

// A file with a hash in its name may come from the browser's own cache; of any other that may hold an old one.
const request = (file) => new Request(file, { cache: /-[0-9a-f]{15,16}[._]/.test(file) ? 'default' : 'no-cache' });

// All or nothing: a page of which a part is missing would break where nobody can mend it.
const keep = async () => (await caches.open(KEPT)).addAll(FILES.map(request));

const forgetOthers = async () => {
  const old = (await caches.keys()).filter((name) => name.startsWith(NAME) && name !== KEPT);
  await Promise.all(old.map((name) => caches.delete(name)));
};

const answer = async (asked) => {
  // A folder and its first page are one file.
  const address = asked.url.replace(/[?#].*$/, '').replace(/index\.html$/, '');
  const kept = await caches.open(KEPT).then((cache) => cache.match(address)).catch(() => undefined);
  return kept ?? fetch(asked);
};

addEventListener('install', (event) => event.waitUntil(keep()));
addEventListener('activate', (event) => event.waitUntil(forgetOthers()));
addEventListener('fetch', (event) => {
  const { method, url } = event.request;
  if (method === 'GET' && url.startsWith(registration.scope)) event.respondWith(answer(event.request));
});
// Until a page asks for it a new version waits, so that no page gets files of two.
addEventListener('message', ({ data }) => data === 'take over' && skipWaiting());
