// Downloads Pyodide and keeps it in a cache of its own, which the service worker leaves alone.
import { RunError } from './errors.js';
import { download, once, urlOf } from './files.js';

/**
 * @typedef {{ name: string, bytes: number, sha256?: string }} PythonFile
 * @typedef {{ folder: string, files: PythonFile[] }} Manifest
 */

// The space separates copies of the site in nested folders.
const PREFIX = `coordinator-python ${urlOf('..')} `;

/** The files that the browser refused to cache, as in a private window or on a full disk. They last as long as the tab. */
const uncached = /** @type {Map<string, Response>} */ (new Map());

/** Returns whether this is iOS or iPadOS 18.0 to 18.5, where Pyodide never loads or crashes the tab. */
function isUnsupportedSystem() {
  const { userAgent, maxTouchPoints } = navigator;
  // An iPad may pose as a Mac, which has no touch screen. Safari then has the version of the system.
  const posesAsMac = userAgent.includes('Macintosh') && maxTouchPoints > 1;
  return (posesAsMac ? /Version\/18\.[0-5]\b/ : /CPU (iPhone )?OS 18_[0-5]\D/).test(userAgent);
}

/**
 * Returns the list of Python's files, which every use of Python needs first.
 * @type {() => Promise<Manifest>}
 */
const manifest = once(async () => {
  if (isUnsupportedSystem()) {
    throw new RunError(
      'Python crashes the browser on iOS and iPadOS 18.0 to 18.5. Choose JavaScript, or update the system.',
    );
  }
  // The browser's cached copy may name a folder that a deployment has removed.
  return download('python.json', (response) => response.json(), { cache: 'no-cache' });
});

/** @param {PythonFile[]} files */
const sizeOf = (files) => files.reduce((sum, { bytes }) => sum + bytes, 0);

/**
 * Returns a file that was downloaded earlier.
 * @param {string} folder
 * @param {string} name
 */
async function saved(folder, name) {
  const url = urlOf(`${folder}/${name}`);
  const cached = await globalThis.caches?.match(url, { cacheName: PREFIX + folder }).catch(() => undefined);
  return cached ?? uncached.get(url)?.clone();
}

/**
 * @param {string} folder
 * @param {string} name
 * @param {Blob} content
 */
async function save(folder, name, content) {
  const url = urlOf(`${folder}/${name}`);
  try {
    await (await caches.open(PREFIX + folder)).put(url, new Response(content));
  } catch {
    uncached.set(url, new Response(content));
  }
}

/**
 * Returns the names of the caches that hold other versions of Python.
 * @param {string} folder
 */
async function otherVersions(folder) {
  const names = (await globalThis.caches?.keys().catch(() => undefined)) ?? [];
  return names.filter((name) => name.startsWith(PREFIX) && name !== PREFIX + folder);
}

/**
 * Reads a response, and reports the number of bytes read so far.
 * @param {Response} response
 * @param {(bytes: number) => void} onRead
 */
async function readBody(response, onRead) {
  const reader = /** @type {ReadableStream<Uint8Array<ArrayBuffer>>} */ (response.body).getReader();
  const chunks = [];
  let bytes = 0;
  for (let next = await reader.read(); !next.done; next = await reader.read()) {
    chunks.push(next.value);
    bytes += next.value.length;
    onRead(bytes);
  }
  return new Blob(chunks);
}

/**
 * Keeps a damaged file out of the cache. Text files have no checksum, because a host may rewrite them.
 * @param {PythonFile} file
 * @param {Blob} content
 */
async function verify({ name, sha256 }, content) {
  // Without HTTPS there is no `crypto.subtle`, but no cache either.
  if (!sha256 || !crypto.subtle) return;
  const digest = await crypto.subtle.digest('SHA-256', await content.arrayBuffer());
  if (btoa(String.fromCharCode(...new Uint8Array(digest))) !== sha256) {
    throw new RunError(`The download of Python is damaged: ${name} does not match its checksum. Try again.`);
  }
}

/** Returns whether this version of Python has been downloaded, whether another version has, and the uncompressed size. */
export async function pythonStatus() {
  const { folder, files } = await manifest();
  const found = await Promise.all(files.map(({ name }) => saved(folder, name)));
  const outdated = (await otherVersions(folder)).length > 0;
  return { cached: found.every(Boolean), outdated, bytes: sizeOf(files) };
}

/**
 * Downloads the files of Python that are not cached yet, and deletes other versions.
 * @param {(loaded: number, total: number) => void} [onProgress] Receives uncompressed bytes.
 * @param {AbortSignal} [signal]
 */
export async function downloadPython(onProgress, signal) {
  const { folder, files } = await manifest();
  const total = sizeOf(files);
  let loaded = 0;
  onProgress?.(loaded, total);
  for (const file of files) {
    if (!(await saved(folder, file.name))) {
      /** @param {number} bytes */
      const onRead = (bytes) => onProgress?.(loaded + Math.min(bytes, file.bytes), total);
      const content = await download(`${folder}/${file.name}`, (response) => readBody(response, onRead), { signal });
      await verify(file, content);
      await save(folder, file.name, content);
    }
    loaded += file.bytes;
    onProgress?.(loaded, total);
  }
  // Only now, because an old tab's download fails, and must not delete the version of a new tab.
  await Promise.allSettled((await otherVersions(folder)).map((name) => caches.delete(name)));
}

/** Returns the downloaded files by name. Never starts a download. */
export async function pythonFiles() {
  const { folder, files } = await manifest();
  /** @type {Record<string, ArrayBuffer>} */
  const contents = {};
  for (const { name } of files) {
    const response = await saved(folder, name);
    if (!response) throw new RunError('Download Python to run this program.', { name: 'PythonMissing' });
    contents[name] = await response.arrayBuffer();
  }
  return contents;
}
