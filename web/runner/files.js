// Loads the runner's own files from the site.
import { RunError } from './errors.js';

/**
 * Returns a function that calls `load` once, and again only after it has failed.
 * @template T
 * @param {() => Promise<T>} load
 */
export function once(load) {
  /** @type {Promise<T> | undefined} */
  let result;
  return () =>
    (result ??= load().catch((error) => {
      result = undefined;
      throw error;
    }));
}

/** @param {string} path */
export const urlOf = (path) => new URL(path, import.meta.url).href;

/**
 * Adds the page's build, which is the query of this module's URL, so that no cached file of another build is used.
 * Python's files have their version in the name of their folder.
 * @param {string} path
 */
export const currentUrlOf = (path) => urlOf(path) + (path.includes('/') ? '' : new URL(import.meta.url).search);

/** @param {string} path */
export const downloadFailed = (path) =>
  new RunError(`Could not download runner/${path}. Check your connection and try again, or reload the page.`);

/**
 * Fetches a file from the runner's folder, and reads it with `read`.
 * @template T
 * @param {string} path
 * @param {(response: Response) => Promise<T>} read
 * @param {RequestInit} [options]
 */
export async function download(path, read, options) {
  try {
    const response = await fetch(currentUrlOf(path), options);
    // Some hosts send their home page in place of a missing file.
    if (response.ok && !response.headers.get('content-type')?.startsWith('text/html')) return await read(response);
  } catch {
    options?.signal?.throwIfAborted();
  }
  throw downloadFailed(path);
}

/** The bundle of `sandbox/`. A worker cannot fetch anything itself. */
export const workerScript = once(() => download('sandbox.js', (response) => response.text()));

/**
 * The search's WebAssembly. An engine has another origin, so it can be sent only the bytes. While the page holds the
 * compiled module, however, Chromium gives its optimised code to each engine that compiles the same bytes.
 */
export const searchModule = once(async () => {
  const bytes = await download('runner_bg.wasm', (response) => response.arrayBuffer());
  // The engines report a module that does not compile.
  return { bytes, compiled: WebAssembly.compile(bytes).catch(() => undefined) };
});

/** @param {string} path */
const sagaKit = (path) => once(() => download(path, (response) => response.text()));

/** The kits that record sagas. Python's is a JSON object with the text of each file, by its path. */
export const sagaKits = { python: sagaKit('saga-kit.json'), javascript: sagaKit('saga-kit.js') };

/** The bundle of `typescript.js`. */
export const typescript = sagaKit('typescript.js');
