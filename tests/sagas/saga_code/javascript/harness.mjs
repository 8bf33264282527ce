// Runs programs that use the JavaScript kit.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const KITS = fileURLToPath(new URL('../../../../program/kits', import.meta.url));
export const folder = mkdtempSync(join(tmpdir(), 'saga-code-'));
cpSync(join(KITS, 'javascript'), folder, { recursive: true });
process.on('exit', () => rmSync(folder, { recursive: true }));

// Tests declare only the results that matter to them. By default, a step returns an id, and any other call nothing.
writeFileSync(
  join(folder, 'defaults.mjs'),
  `import { Saga as Strict, newId } from './coordinator-saga.mjs';
export * from './coordinator-saga.mjs';
export function Saga(saga, options) {
  const { steps, noEffect = [], handovers = [], results } = options;
  const others = [...Object.values(steps), ...noEffect, ...handovers].filter((it) => typeof it === 'string');
  const defaults = [...others.map((name) => [name]), ...Object.keys(steps).map((name) => [name, newId])];
  return new Strict(saga, { ...options, results: { ...Object.fromEntries(defaults), ...results } });
}`,
);

const NAMES = ['reserve', 'release', 'charge', 'refund', 'alert'];
/** A statement that makes `run` fail if it is executed. */
export const REAL = "process.getBuiltinModule('fs').writeSync(1, 'A real step ran')";

/** Returns a program whose function starts on line 1, so that its body starts on line 2. */
export function program(body, { options = '', prefix = 'async', after = '', kit = 'defaults' } = {}) {
  return `${prefix} function checkout(order) {
${body}
}
import { Saga, lookup, newId, oneOf, returns, where } from './${kit}.mjs';
${NAMES.map((name) => `${prefix} function ${name}() { ${REAL}; }`).join('\n')}
${after}
await new Saga(checkout, {
  args: [{ id: 'order-1', amount: 250, items: [{ sku: 'a' }, { sku: 'b' }] }],
  calls: { ${NAMES} },
  steps: { reserve: 'release', charge: 'refund' },
  handovers: ['alert'],
  ${options}
}).record();
`;
}

export function run(command, args, files, variables = {}) {
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const env = { ...process.env, ...variables };
  const result = spawnSync(command, args, { cwd: folder, env, encoding: 'utf8', timeout: 120_000, maxBuffer: 2 ** 26 });
  assert.ifError(result.error);
  assert.doesNotMatch(result.stdout, /A real step ran/);
  return result;
}

/** Returns the recording that a program prints. */
export function record(source, files = {}) {
  const { status, stdout, stderr } = run(process.execPath, ['main.mjs'], { 'main.mjs': source, ...files });
  assert.equal(status, 0, stderr);
  return JSON.parse(stdout.trim().split('\n').at(-1));
}

/** Returns the untried sides of a recording, as `LINE SIDE`. */
export const sidesOf = ({ branches }) => branches.map(({ line, side }) => `${line} ${side}`);

/** Returns the calls and the ending of the run in which the named calls fail, in that order. */
export function follow({ nodes, calls, error }, ...failing) {
  assert.ifError(error);
  const started = [];
  for (let node = nodes[0]; ;) {
    started.push(...node.starts.map((id) => calls[id]).filter(({ name }) => name));
    if (node.end) return { started, names: started.map(({ name }) => name).join(' '), end: node.end };
    const failure = node.edges.find(({ on, call }) =>
      failing[0] === 'timer' ? !calls[call].name : on === 'failure' && calls[call].name === failing[0],
    );
    if (failure) failing.shift();
    node = nodes[(failure ?? node.edges[0]).to];
  }
}
