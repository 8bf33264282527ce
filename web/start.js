// The entry point of a release build: starts the application, then offline support.
import init from 'app';
import { start } from './offline/page.js';

// The chunk loader always compiles while streaming, which fails if a host sends `.wasm` with another media type.
const { instantiateStreaming } = WebAssembly;
WebAssembly.instantiateStreaming = async (source, imports) => {
  const response = await source;
  return response.headers.get('content-type') === 'application/wasm'
    ? instantiateStreaming(response, imports)
    : WebAssembly.instantiate(await response.arrayBuffer(), imports);
};

/** The application's memory, which the benchmarks measure. */
export const { memory } = await init();
start(new URL('..', import.meta.url));
