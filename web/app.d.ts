/** The bindings that wasm-bindgen generates for `src/bin/app.rs`. */
declare module 'app' {
  export default function init(): Promise<{ memory: WebAssembly.Memory }>;
}
