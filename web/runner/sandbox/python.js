// Runs Python programs in Pyodide, which starts from the files that the page has posted.
import { Failure } from './failure.js';
import HOST from './host.py';
import { moduleUrl } from './modules.js';
import { write } from './output.js';

/** @import { Host, Setup } from './types.d.ts' */

/** The folder in which Pyodide looks for its files. No request is sent to it. */
const INDEX_URL = 'posted://pyodide/';

// A program may replace `JSON`.
const { stringify } = JSON;

/** @param {Setup} setup */
async function startPyodide({ files, hashSeed }) {
  const [{ loadPyodide }, { default: createPyodideModule }] = await Promise.all(
    ['pyodide.mjs', 'pyodide.asm.mjs'].map((name) => import(moduleUrl(files[name]))),
  );
  // Pyodide has no option that takes the contents of these files.
  const { fetch, console } = globalThis;
  globalThis.fetch = async (url) =>
    new Response(files[String(url).slice(INDEX_URL.length)], { headers: { 'content-type': 'application/wasm' } });
  try {
    return await new Promise((resolve, reject) => {
      // If its WebAssembly does not compile, Pyodide only logs the error, and never finishes loading.
      globalThis.console = { ...console, warn: (cause) => cause instanceof Error && reject(cause) };
      const env = { PYTHONHASHSEED: String(hashSeed), PYTHONUNBUFFERED: '1' };
      loadPyodide({ indexURL: INDEX_URL, createPyodideModule, env, stdin: () => null }).then(resolve, reject);
    });
  } finally {
    Object.assign(globalThis, { fetch, console });
  }
}

/**
 * @param {string} kit
 * @param {Setup} setup
 * @returns {Promise<Host>}
 */
export async function pythonHost(kit, setup) {
  const pyodide = await startPyodide(setup);
  const decoder = new TextDecoder();
  const stream = {
    /** @param {Uint8Array} bytes */
    write(bytes) {
      write(decoder.decode(bytes, { stream: true }));
      return bytes.length;
    },
  };
  pyodide.setStdout(stream);
  pyodide.setStderr(stream);

  /** @type {Error | undefined} */
  let error;
  /** @type {(...report: ConstructorParameters<typeof Failure>) => void} */
  const report = (...details) => void (error = new Failure(...details));
  /**
   * Returns the result of a call to `host.py`, unless that call has reported a failure.
   * @template T
   * @param {T} result
   */
  const checked = (result) => {
    const reported = error;
    error = undefined;
    if (reported) throw reported;
    return result;
  };

  const globals = pyodide.toPy({ __name__: 'coordinator_host' });
  pyodide.runPython(HOST, { globals, filename: 'host.py' });
  const host = globals.get('Host')(kit, report);
  const ask = host.ask.copy();
  return {
    load: async (source, { load, reply }) =>
      checked(host.load(source, load, reply)) ? (request) => checked(ask(request)) : undefined,
    record: async (job) => checked(host.record(stringify(job))),
    memoryBytes: () => pyodide._module.HEAPU8.length,
  };
}
