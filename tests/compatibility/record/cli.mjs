// Records what a released CLI writes. Usage: node cli.mjs EXECUTABLE CHECKOUT FIXTURES
// Runs and templates that an earlier release has recorded are left out.
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import process from 'node:process';

const [executable, checkout, fixtures] = process.argv.slice(2).map((path) => resolve(path));
const scratch = mkdtempSync(join(tmpdir(), 'coordinator-fixtures-'));

/** Fields whose strings are identifiers. All other strings may be reworded. */
const IDENTIFIERS = new RegExp(`^(${[
  'id|aliases|protocol|result|ruling|property|blocked|convention|ending|need|class|goal|limit|specification|[A-Z]|[ps]\\d',
  'format|verdict|kind|machine|task|role|undoes|refusals|visited|applied|missing|repeated',
  'ruleId|level|uri|\\$schema',
].join('|')})$`);
/** Fields whose numbers depend on the machine or on how a search is implemented. */
const STATISTICS = /^(states|transitions|depth|complete_depth|bytes|bytes_per_state|seconds|searches|calls)$/;
/** Model answers that use the parts of a kit that two-phase commit does not. */
const ANSWERS = [['13', 'python', 'saga.py'], ['13', 'javascript', 'saga.mjs'], ['5', 'python', 'store.py'], ['5', 'javascript', 'store.mjs']];

/** @type {(...path: string[]) => string} */
const read = (...path) => readFileSync(join(...path), 'utf8');
/** @type {(args: string[], input?: string) => import('node:child_process').SpawnSyncReturns<string>} */
const run = (args, input) => spawnSync(executable, args, { input, cwd: scratch, encoding: 'utf8', env: { ...process.env, COORDINATOR_BASE_URL: '' } });
/** @type {(name: string, rows: unknown[]) => void} */
const saveLines = (name, rows) => writeFileSync(join(fixtures, name), rows.map((row) => `${JSON.stringify(row)}\n`).join(''));
/** @type {(command: string) => string[]} */
const templatesOf = (command) => run([command, 'new']).stdout.match(/^\S+/gm) ?? [];
/** @type {(source: string) => string} */
const withoutComments = (source) => source.replace(/\s*\/\/.*/g, '');

/**
 * Returns the text of a fixture in each earlier release that has it.
 * @param {string} name
 */
function earlier(name) {
  const releases = readdirSync(dirname(fixtures)).map((release) => join(dirname(fixtures), release));
  return releases.filter((release) => release !== fixtures && existsSync(join(release, name))).map((release) => read(release, name));
}

/**
 * Replaces prose and statistics by their types, and removes the duplicates that this leaves in arrays.
 * @param {any} value
 * @returns {unknown}
 */
function pattern(value, key = '') {
  if (typeof value === 'string') return IDENTIFIERS.test(key) ? value : '<string>';
  if (typeof value === 'number') return STATISTICS.test(key) ? '<number>' : value;
  if (value === null || typeof value === 'boolean') return value;
  if (Array.isArray(value)) return [...new Set(value.map((item) => JSON.stringify(pattern(item, key))))].map((item) => JSON.parse(item));
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, pattern(item, name)]));
}

/** @param {string} line */
function command(line) {
  const [words, stdin] = line.split(' < ');
  const args = (words.match(/"[^"]*"|\S+/g) ?? []).map((word) => word.replaceAll('"', ''));
  const { status, stdout, stderr } = run(args, stdin && read(scratch, stdin));
  const isJson = args.includes('--json') || args.includes('--sarif');
  if (isJson && !stdout) throw new Error(`${line}: ${stderr}`);
  if (status === 2) process.stderr.write(`Recorded as bad input: ${line}: ${stderr}`);
  return { args, stdin, status, json: isJson ? pattern(JSON.parse(stdout)) : undefined };
}

/**
 * Returns a run as a file and as a link. The title makes the link a code with a check value, even for a library run.
 * @param {string} title
 * @param {string} source
 * @param {string} [input]
 */
function scenario(title, source, input) {
  const file = { title, ...JSON.parse(run(['export', source, '--format', 'json'], input).stdout) };
  const { link, steps } = JSON.parse(run(['run', '-', '--json'], JSON.stringify(file)).stdout);
  return { file, link, steps };
}

/**
 * Saves the templates of a command that are new or changed, and returns their paths.
 * @param {string} command
 * @param {(id: string, text: string) => string} pathOf
 */
function saveTemplates(command, pathOf) {
  return templatesOf(command).flatMap((id) => {
    const text = run([command, 'new', id]).stdout;
    const path = pathOf(id, text);
    if (earlier(path).map(withoutComments).includes(withoutComments(text))) return [];
    mkdirSync(dirname(join(fixtures, path)), { recursive: true });
    writeFileSync(join(fixtures, path), text);
    return [path];
  });
}

function saveKits() {
  rmSync(join(fixtures, 'kits'), { recursive: true, force: true });
  for (const language of ['python', 'javascript', 'go', 'rust']) {
    run(['program', 'new', '2pc', '--language', language, '--output', join(fixtures, 'kits', language)]);
  }
  for (const [task, language, name] of ANSWERS) {
    run(['program', 'new', '--task', task, '--answer', '--language', language, '--output', `answer-${name}`]);
    cpSync(join(scratch, `answer-${name}`, name.replace(/^\w+/, 'main')), join(fixtures, 'kits', language, name));
  }
}

const sources = saveTemplates('lab', (id) => `lab/${id}.lab`);
saveTemplates('saga', (id, text) => `sagas/${id}.${text.startsWith('{') ? 'json' : 'saga.yaml'}`);
saveKits();
cpSync(fixtures, scratch, { recursive: true });
const commands = read(fixtures, 'commands.txt').trim().split('\n').map(command);
saveLines('commands.jsonl', commands);

/** @type {{ id: string, aliases: string[] }[]} */
const library = JSON.parse(run(['list', '--json']).stdout).scenarios;
const golden = readdirSync(join(checkout, 'tests/scenarios')).filter((name) => name.endsWith('.txt'));
const examples = [...read(checkout, 'docs/scenario-file.md').matchAll(/```json\n(.*?)```/gs)];
// The scenario files that the commands wrote hold recordings and workflow models.
const written = commands.flatMap(({ args }) => args.filter((name, index) => args[index - 1] === '--output' && name.endsWith('.run.json')));
const identity = (/** @type {{ names?: string[], link: string }} */ { names, link }) => `${names} ${link}`;
const known = new Set(earlier('runs.jsonl').flatMap((text) => text.trim().split('\n').map((line) => identity(JSON.parse(line)))));
const runs = [
  ...golden.map((name) => {
    const text = read(checkout, 'tests/scenarios', name).split('\n----')[0].replace(/^#.*\n/gm, '');
    const entry = library.find(({ id }) => `${id}.txt` === name);
    return { names: entry && [entry.id, ...entry.aliases], text, ...scenario(name, '-', text) };
  }),
  ...examples.map(([, json], index) => scenario(`example ${index + 1}`, '-', json)),
  ...[...sources, ...written].map((path) => scenario(path, path)),
];
saveLines('runs.jsonl', runs.filter((row) => !known.has(identity(row))));
rmSync(scratch, { recursive: true });
