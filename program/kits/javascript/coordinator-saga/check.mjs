// Runs `coordinator saga check` for `Saga.check`. Its new processes load the module that creates the saga, without running its tests.
import { digest, framesOf, globals, isObject, partsOf } from './values.mjs';

/**
 * The flags of `coordinator saga check`.
 * @typedef {{ stepFailures?: number, compensationFailures?: number, outage?: boolean, strict?: boolean, baseUrl?: string, execTimeout?: number }} Flags
 */

const { process } = globals;
const [assert, processes] = await Promise.all(
  ['assert', 'child_process'].map(async (name) => (await import(`node:${name}`)).default),
);

const FLAGS = ['stepFailures', 'compensationFailures', 'outage', 'strict', 'baseUrl', 'execTimeout'];
const TOP_LEVEL =
  'check() cannot create the saga again in a new process; write `new Saga` at the top level of a module, outside any test';
/** The saga that this process was started to record. */
const wanted = process.env.COORDINATOR_SAGA;
/** @type {Map<string, number>} The number of sagas that each place has created. */
const created = new Map();

if (wanted)
  process.once('beforeExit', () =>
    globals.console.info(`\n${JSON.stringify({ 'saga-code': 3, error: { message: TOP_LEVEL } })}`),
  );

/** @param {Flags} flags */
function argumentsOf(flags) {
  return Object.entries(flags).flatMap(([key, value]) => {
    if (!FLAGS.includes(key))
      throw new TypeError(`\`${key}\` is not an option of check(); the options are ${FLAGS.join(', ')}`);
    if (key === 'outage') return value === false ? ['--no-outage'] : [];
    const flag = `--${key.replace(/[A-Z]/g, '-$&').toLowerCase()}`;
    return value === undefined || value === false ? [] : [value === true ? flag : `${flag}=${value}`];
  });
}

/** @param {unknown} stack Where the saga is created. @param {unknown} options @param {(url: string) => string} fileOf */
export function checker(stack, options, fileOf) {
  // The frames below those of Node.js belong to whatever has imported the module.
  const frames = framesOf(String(stack).split(/\n.*\bnode:internal/)[0])
    .map(({ url, line }) => ({ file: fileOf(url), line }))
    .filter(({ file }) => file);
  const place = digest(frames);
  created.set(place, (created.get(place) ?? 0) + 1);
  const id = `${place}-${created.get(place)}`;
  const state = () => partsOf([Object(options).args]).filter((part) => !isObject(part));
  const original = state();
  /** @param {Flags} flags */
  const check = async (flags) => {
    if (wanted) return id === wanted ? new Promise(() => {}) : undefined;
    assert.deepStrictEqual(
      state(),
      original,
      '`args` has changed since the saga was created, which a new process would miss; create another saga',
    );
    const program = process.env.COORDINATOR || 'coordinator';
    const kept = process.execArgv
      .join('\0')
      .replace(/(^|\0)--(test|watch|inspect)[^\0]*(\0[^-][^\0]*)?/g, '')
      .split('\0')
      .filter(Boolean);
    const command = [
      'saga',
      'check',
      ...argumentsOf(flags),
      '--exec',
      '--',
      process.execPath,
      ...kept,
      '--test-name-pattern=(?!)',
      frames.at(-1)?.file,
    ];
    const env = { ...process.env, COORDINATOR_SAGA: id, NODE_TEST_CONTEXT: undefined, NODE_V8_COVERAGE: '' };
    const [error, output, errors] = await new Promise((resolve) => {
      processes.execFile(program, command, { env, maxBuffer: 2 ** 26 }, (/** @type {unknown[]} */ ...ended) =>
        resolve(ended),
      );
    });
    if (typeof error?.code === 'string')
      assert.fail(`cannot run \`${program}\` (${error.code}); add it to the PATH, or set COORDINATOR`);
    if (error) assert.fail(`the saga did not pass its check\n\n${output}${errors}`.trimEnd());
  };
  return { isWanted: id === wanted, check };
}
