// The entry point for Node.js, whose `fetch` cannot read the WebAssembly file from disk.
import { readFile } from 'node:fs/promises';
import instantiate from './pkg/coordinator.js';

export * from './pkg/coordinator.js';

/** @type {ReturnType<typeof instantiate> | undefined} */
let loading;

/**
 * Loads the engine, by default from the package's own WebAssembly file.
 * @param {Parameters<typeof instantiate>[0]} [source]
 * @returns {ReturnType<typeof instantiate>}
 */
export default function init(source) {
  if (source !== undefined) return instantiate(source);
  // Concurrent calls share one instance; a second one would invalidate existing searches.
  loading ??= readFile(new URL('pkg/coordinator_bg.wasm', import.meta.url)).then((bytes) =>
    instantiate({ module_or_path: bytes }),
  );
  return loading;
}
