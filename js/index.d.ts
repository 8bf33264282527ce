// The generated declarations use `WebAssembly`, `Response` and `Symbol.dispose`.
/// <reference lib="dom" />
/// <reference lib="esnext.disposable" />

export * from './pkg/coordinator.js';
export { default } from './pkg/coordinator.js';
