// Runs the JavaScript client of a release against that release. Usage: node javascript.mjs MODULE_FOLDER FIXTURES
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import { pathToFileURL } from 'node:url';
import { releasesWith } from '../releases.mjs';

const [folder, fixtures] = process.argv.slice(2);
const engine = await import(pathToFileURL(join(folder, 'coordinator.js')).href);
await engine.default({ module_or_path: readFileSync(join(folder, 'coordinator_bg.wasm')) });

/** The exports that clients have read, and the two with which wasm-bindgen starts the module. @type {Set<string | symbol>} */
const used = new Set(['default', 'initSync']);
const watched = new Proxy(engine, { get: (exports, name) => used.add(name) && exports[name] });
for (const release of releasesWith('client.mjs')) {
  const { default: client } = await import(pathToFileURL(join(release.folder, 'client.mjs')).href);
  client(watched);
}
const unused = Object.keys(engine).filter((name) => !used.has(name));
if (unused.length > 0) throw new Error(`No client uses these exports. Add them to ${join(fixtures, 'client.mjs')}: ${unused.join(', ')}`);
