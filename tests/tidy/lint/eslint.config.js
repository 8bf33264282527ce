// Paths are relative to the workspace root, where `npm run lint` starts ESLint.
import js from '@eslint/js';
import globals from 'globals';

/** Files that predate the lint. Do not add to this list. */
const EXEMPT = [
  'tests/e2e/address.test.mjs',
  'tests/e2e/appearance.test.mjs',
  'tests/e2e/breaking.test.mjs',
  'tests/e2e/causal-past.test.mjs',
  'tests/e2e/check.test.mjs',
  'tests/e2e/compare.test.mjs',
  'tests/e2e/engines/drivers.mjs',
  'tests/e2e/engines/visit.test.mjs',
  'tests/e2e/files.test.mjs',
  'tests/e2e/first-visit.test.mjs',
  'tests/e2e/harness.test.mjs',
  'tests/e2e/harness/axe.mjs',
  'tests/e2e/harness/browser.mjs',
  'tests/e2e/harness/learn.mjs',
  'tests/e2e/harness/patience.mjs',
  'tests/e2e/harness/play.mjs',
  'tests/e2e/harness/problems.mjs',
  'tests/e2e/harness/server.mjs',
  'tests/e2e/harness/suite.mjs',
  'tests/e2e/javascript.test.mjs',
  'tests/e2e/lab.test.mjs',
  'tests/e2e/learn-finding.test.mjs',
  'tests/e2e/learn.test.mjs',
  'tests/e2e/many-runs.test.mjs',
  'tests/e2e/offline.test.mjs',
  'tests/e2e/page.test.mjs',
  'tests/e2e/panels.test.mjs',
  'tests/e2e/showing.test.mjs',
  'tests/e2e/slow-device.test.mjs',
  'tests/e2e/transport.test.mjs',
  'web/offline/retired.js',
  'web/src/first_paint.js',
  'xtask/bench/budget.mjs',
  'xtask/bench/bytes.mjs',
  'xtask/bench/compared.mjs',
  'xtask/bench/first_load.mjs',
  'xtask/bench/frames.mjs',
  'xtask/bench/lab.mjs',
  'xtask/bench/main.mjs',
  'xtask/bench/memory.mjs',
  'xtask/bench/page.mjs',
  'xtask/bench/proofs.mjs',
  'xtask/bench/runs.mjs',
  'xtask/bench/steps.mjs',
  'xtask/screens.mjs',
];
const GENERATED = ['target/', 'dist/', 'dist.*/', 'js/pkg/', 'js/pkg.*/'];
/** Unmodified copies of released scripts. */
const RELEASED_KITS = ['tests/kits/'];
const PAGE_SCRIPT = 'web/offline/page.js';

export default [
  { ignores: [...EXEMPT, ...GENERATED, ...RELEASED_KITS] },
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
