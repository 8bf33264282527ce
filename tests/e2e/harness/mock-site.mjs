// A tiny site with the layout of the real one and its real service worker. Every file states its version.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { mkdir, readFile, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { DIST } from './suite.mjs';

const read = (path) => readFile(new URL(path, import.meta.url), 'utf8');
const hash = (text) => createHash('sha256').update(text).digest('hex').slice(0, 16);
const isHashed = (name) => /-[0-9a-f]{16}\./.test(name);

/**
 * Replaces the site in `folder`.
 * `replaced` maps file names to content that the host sends in place of what the manifest describes.
 */
export async function deploy(folder, version, { replaced = {} } = {}) {
  const script = `${await read('../../../web/offline/page.js')}\nstart(new URL('.', import.meta.url));`;
  // The mock site has no downloads for the registration to wait for.
  const files = siteFiles(version, script.replace('3_000', '0'));
  files['sw.js'] = await builtWorker(files);
  files['offline.json'] = JSON.stringify({ bytes: 1_200_000 });
  await mkdir(join(folder, 'learn'), { recursive: true });
  for (const name of (await readdir(folder)).filter(isHashed)) await rm(join(folder, name));
  for (const [name, text] of Object.entries({ ...files, ...replaced })) await writeFile(join(folder, name), text);
}

/** Replaces the worker in `folder` with the one that turns offline use off, but leaves `offline.json` in place. */
export const retire = async (folder) => writeFile(join(folder, 'sw.js'), await read('../../../web/offline/retired.js'));

function siteFiles(version, script) {
  const [start, chunk] = [`start-${hash(version)}.js`, `chunk-${hash(version)}.txt`];
  const html = (title, { mounts = title, root = './', starts = true } = {}) => `<!doctype html>
    <html data-version="${version}" data-root="${root}" data-chunk="${chunk}" data-mounts="${mounts}">
    <title>${title}</title><link rel="icon" href="data:,"><textarea></textarea><footer class="site-footer"></footer>
    ${starts ? `<script type="module" src="${root}${start}"></script>` : ''}`;
  return {
    'index.html': html('play', { mounts: '' }),
    'lab.html': html('lab'),
    'embed.html': html('embed', { starts: false }),
    'learn/index.html': html('learn', { root: '../' }),
    'learn/task.html': html('task', { root: '../' }),
    'learn/directory.txt': version,
    'unchanged.txt': 'the same in every version',
    'worker.js': `onmessage = async () =>
      postMessage(['${version}', await fetch('worker.txt').then((response) => response.text(), String)]);`,
    'worker.txt': version,
    'worker_bg.wasm': version,
    [start]: script,
    [chunk]: version,
  };
}

async function builtWorker(files) {
  const manifest = Object.entries(files).map(([url, text]) => ({
    url,
    revision: isHashed(url) ? null : hash(text),
    integrity: url.endsWith('.wasm') ? `sha256-${createHash('sha256').update(text).digest('base64')}` : undefined,
  }));
  const built = await readFile(join(DIST, 'sw.js'), 'utf8');
  assert.ok(built.startsWith('self.__WB_MANIFEST'), 'sw.js is not built: cargo xtask test page');
  return built.replace(/.*/, `self.__WB_MANIFEST = ${JSON.stringify(manifest)};`);
}

/**
 * Returns the distinct versions that a tab sees in its HTML, a lazy chunk, a file without a hash, a new web worker, and
 * the web worker that the first call started.
 */
export const versionsIn = (tab) =>
  tab.evaluate(async () => {
    const { version, root, chunk } = document.documentElement.dataset;
    const text = (file) => fetch(root + file).then((response) => response.text(), String);
    const ask = (worker) =>
      new Promise((resolve) => {
        worker.onmessage = ({ data }) => resolve(data);
        worker.onerror = () => resolve('the web worker did not load');
        worker.postMessage('version');
      });
    window.running ??= new Worker(`${root}worker.js`);
    const fresh = new Worker(`${root}worker.js`);
    const seen = await Promise.all([
      version,
      text(chunk),
      text('learn/directory.txt'),
      ask(window.running),
      ask(fresh),
    ]);
    fresh.terminate();
    return [...new Set(seen.flat())];
  });
