// The saga kit as one module, which the sandbox links to both of its paths.
export * from '../../../program/kits/javascript/coordinator-saga.mjs';
export { Pasted, survey } from '../../../program/kits/javascript/coordinator-saga/pasted.mjs';
