// Downloads and compiles the application's WebAssembly files, each once. `xtask/src/page/split.rs` makes the chunk
// loader use this.

/** `start.js` and `precompile.js` are bundled separately and run in either order, so they share this through a global. */
const shared =
  /** @type {{ coordinatorModules?: Map<string, Promise<WebAssembly.Module>>, coordinatorRetry?: Promise<boolean> }} */ (
    globalThis
  );
const modules = (shared.coordinatorModules ??= new Map());

/**
 * Asks whether to repeat the downloads that have failed. One answer applies to all of them.
 * @returns {Promise<boolean>}
 */
function askToRetry() {
  shared.coordinatorRetry ??= new Promise((resolve) => {
    const note = Object.assign(document.createElement('div'), { className: 'page-note', role: 'alert' });
    const button = (/** @type {string} */ textContent, /** @type {boolean} */ retries) => {
      const onclick = () => {
        note.remove();
        shared.coordinatorRetry = undefined;
        resolve(retries);
      };
      return Object.assign(document.createElement('button'), { type: 'button', textContent, onclick });
    };
    note.append(
      'Part of the page failed to download. Check your connection.',
      button('Try again', true),
      button('Close', false),
    );
    // A lesson starts its downloads before it has a body.
    (document.body ?? document.documentElement).append(note);
  });
  return shared.coordinatorRetry;
}

/**
 * Downloads a module, and repeats a failed download for as long as the user asks for that.
 * @param {URL} url
 * @returns {Promise<WebAssembly.Module>}
 */
async function download(url) {
  let response;
  try {
    response = await fetch(url);
    // Compiling while streaming fails if a host sends `.wasm` with another media type.
    return await (response.headers.get('content-type') === 'application/wasm'
      ? WebAssembly.compileStreaming(response)
      : WebAssembly.compile(await response.arrayBuffer()));
  } catch (error) {
    if (!(await askToRetry())) throw error;
    if (response?.status !== 404) return download(url);

    // A deployment has replaced the file, and only a new page knows the new name.
    location.reload();
    throw error;
  }
}

/**
 * Returns the module in a file. After a failure, the next call tries again.
 * @param {URL} url
 * @returns {Promise<WebAssembly.Module>}
 */
export function compile(url) {
  let module = modules.get(url.href);
  if (!module) {
    module = download(url);
    modules.set(url.href, module);
    module.catch(() => modules.delete(url.href));
  }
  return module;
}

/**
 * Returns one of the small chunks that share a file, each as a custom section.
 * @param {URL} url
 * @param {string} name
 */
export async function compilePacked(url, name) {
  const [bytes] = WebAssembly.Module.customSections(await compile(url), name);
  return WebAssembly.compile(bytes);
}
