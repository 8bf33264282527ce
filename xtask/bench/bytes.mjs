// The size of the built page: as it is, and as a web host sends it. What is fetched once the page can
// be used, or when somebody asks for it, does not count for the first visit.
import { existsSync, readFileSync, readdirSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { brotliCompressSync, constants, gzipSync } from 'node:zlib';

export const GOAL_GZIP = 410_000;
/** The budget for everything that the home page downloads without a click. */
export const IDLE_VISIT_GZIP = 1_850_000;
/** The budget for the worker that the first search downloads. */
export const FIRST_SEARCH_GZIP = 1_400_000;
/** The budget for the worker that the first import, export or check of a design downloads. */
export const FIRST_FILE_GZIP = 1_320_000;
/** The number of files outside the first load that are listed. */
const LARGEST = 10;

export function* measureBytes(folder) {
  const names = firstNames(folder);
  const first = [...names].map((name) => ({ name, ...sizes(readFileSync(join(folder, name))) }));
  const total = sum('first load', first);
  yield* first.map(row);
  yield { ...row(total), goal: `under ${shown(GOAL_GZIP)} gzip`, ok: total.gzip < GOAL_GZIP };

  const gzip = firstSearch(folder);
  yield { ...row({ name: 'first search', gzip }), goal: `under ${shown(FIRST_SEARCH_GZIP)} gzip`, ok: gzip < FIRST_SEARCH_GZIP };
  const ofFiles = firstFile(folder);
  yield { ...row({ name: 'first file', gzip: ofFiles }), goal: `under ${shown(FIRST_FILE_GZIP)} gzip`, ok: ofFiles < FIRST_FILE_GZIP };

  const files = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath ?? entry.path, entry.name))
    .map((file) => ({ name: relative(folder, file), raw: statSync(file).size }))
    .sort((one, other) => other.raw - one.raw);
  // Brotli's best level would take minutes for these.
  for (const file of files.filter(({ name }) => !names.has(name)).slice(0, LARGEST)) {
    yield row({ ...file, gzip: gzipped(readFileSync(join(folder, file.name))) });
  }
  yield row({ name: `all ${files.length} files`, raw: files.reduce((bytes, { raw }) => bytes + raw, 0) });
}

// The files of a first visit and their sizes, the greatest first.
export function firstLoad(folder) {
  return [...firstNames(folder)]
    .map((name) => ({ name, gzip: gzipped(readFileSync(join(folder, name))) }))
    .sort((one, other) => other.gzip - one.gzip);
}

/**
 * Returns the gzipped size of the responses to some requests. A file that was requested twice counts twice.
 * @param {string} folder
 * @param {string} base The path under which the folder is served.
 * @param {string[]} paths
 */
export function downloaded(folder, base, paths) {
  const files = paths.filter((path) => path.startsWith(base)).map((path) => join(folder, path.slice(base.length) || 'index.html'));
  return files.filter((file) => existsSync(file)).reduce((bytes, file) => bytes + gzipped(readFileSync(file)), 0);
}

/** Returns the gzipped size of the search worker. */
export const firstSearch = (/** @type {string} */ folder) => downloaded(folder, '', ['worker_loader.js', 'worker_bg.wasm']);

/** Returns the gzipped size of the worker for files and designs. */
export const firstFile = (/** @type {string} */ folder) => downloaded(folder, '', ['file_worker_loader.js', 'file_worker_bg.wasm']);

/** Returns the page and the files that its head refers to. Scripts are bundled, and import nothing. */
function firstNames(folder) {
  const named = readFileSync(join(folder, 'index.html'), 'utf8').matchAll(/(?:src|href)="\.\/([\w/-]+\.(?:js|wasm|css))"/g);
  return new Set(['index.html', ...[...named].map(([, name]) => name)]);
}

const row = (file) => ({
  what: file.name.replace(/-[0-9a-f]{15,16}/, ''),
  measured: ['raw', 'gzip', 'brotli'].filter((form) => form in file).map((form) => `${shown(file[form])} ${form}`).join(', '),
});

const sum = (name, files) => files.reduce(
  (total, file) => ({ name, raw: total.raw + file.raw, gzip: total.gzip + file.gzip, brotli: total.brotli + file.brotli }),
  { name, raw: 0, gzip: 0, brotli: 0 },
);

function sizes(bytes) {
  const quality = { params: { [constants.BROTLI_PARAM_QUALITY]: 11 } };
  return {
    raw: bytes.length,
    gzip: gzipped(bytes),
    brotli: brotliCompressSync(bytes, quality).length,
  };
}

const gzipped = (bytes) => gzipSync(bytes, { level: 9 }).length;
export const shown = (count) => count.toLocaleString('en');
