// Paths are relative to the workspace root, where `npm run lint` starts ESLint.
import js from '@eslint/js';
import globals from 'globals';

import { UNCHECKED } from './unchecked.js';

const PAGE_SCRIPT = 'web/offline/page.js';

export default [
  { ignores: UNCHECKED },
  js.configs.recommended,
  {
    files: ['web/**/*.js', 'xtask/src/**/*.js'],
    ignores: ['web/runner/sandbox/*.js', 'web/offline/*.js', `!${PAGE_SCRIPT}`],
    languageOptions: { globals: globals.browser },
  },
  { files: ['web/offline/*.js'], ignores: [PAGE_SCRIPT], languageOptions: { globals: globals.serviceworker } },
  { files: ['web/runner/sandbox/*.js'], languageOptions: { globals: { ...globals.worker, port: 'readonly' } } },
  // Programs run in Node.js and in browsers. A handler need not use the parameters that the kit passes to it.
  { files: ['program/**/*.mjs', 'target/tasks/*.mjs'], rules: { 'no-unused-vars': ['error', { args: 'none' }] } },
  { files: ['program/kits/javascript/saga.mjs'], languageOptions: { globals: { console: 'readonly' } } },
  { files: ['js/**/*.{js,mjs}', 'web/runner/bytecode/*.mjs'], languageOptions: { globals: globals.nodeBuiltin } },
  // Tests and benchmarks run in Node.js and pass functions to the browser.
  {
    files: ['tests/**/*.{js,mjs}', 'xtask/**/*.mjs'],
    languageOptions: { globals: { ...globals.nodeBuiltin, ...globals.browser } },
  },
];
