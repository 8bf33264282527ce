// Records what a released CLI writes. Usage: node cli.mjs EXECUTABLE CHECKOUT PYTHON_FOLDER FIXTURES
// The `python3` in PYTHON_FOLDER must have Temporal's SDK.
// Runs and templates that an earlier release has recorded are left out.
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import process from 'node:process';
import { releasesWith } from '../releases.mjs';
import { unusedFlags } from './flags.mjs';
import { storeKits } from './kits.mjs';

const [executable, checkout, python, fixtures] = process.argv.slice(2).map((path) => resolve(path));
const scratch = mkdtempSync(join(tmpdir(), 'coordinator-fixtures-'));
const env = { ...process.env, COORDINATOR_BASE_URL: '', PYTHONDONTWRITEBYTECODE: '1', PATH: python + delimiter + process.env.PATH };

/** Fields whose strings are identifiers. All other strings may be reworded. */
const IDENTIFIERS = new RegExp(`^(${[
  'id|aliases|protocol|result|ruling|property|blocked|convention|ending|need|class|goal|limit|specification|[A-Z]|[ps]\\d',
  'format|verdict|kind|machine|task|role|undoes|refusals|visited|applied|missing|repeated|kit|file|process|claim|interrupt',
  'ruleId|level|uri|\\$schema|tasks|mistake|rule|check_status|checker',
].join('|')})$`);
/** Fields whose numbers depend on the machine or on how a search is implemented. */
const STATISTICS = /^(states|transitions|depth|complete_depth|bytes|bytes_per_state|seconds|searches|calls)$/;
/** Fields that tell a run to a person. A later release may choose other steps and lines. */
const NARRATIVES = /^(cause|beats|marks|counterexample|broken_rule|warning|table|twins|fired)$/;
/** Model answers that use the parts of a kit that two-phase commit does not. */
const ANSWERS = [['13', 'python', 'saga.py'], ['13', 'javascript', 'saga.mjs'], ['5', 'python', 'store.py'], ['5', 'javascript', 'store.mjs']];
/** A task for each judge. Its answer in Rust is a crate that uses the typed interface, which the example does not. */
const RUST_ANSWERS = { commit: '2', saga: '13', store: '5' };
/** The rules of every task, which no specification file lists. */
const CLOSING_RULES = ['nothing-else', 'silence'];
/** Starts a line of `commands.txt` whose flag the command always refuses. It is not run, so a later release may accept it. */
const REFUSED = '# refused: ';
/** The interpreter of each saga kit. @type {Record<string, string>} */
const SAGA_KITS = { python: 'python3', javascript: 'node', temporal: 'python3' };

/** @type {(...path: string[]) => string} */
const read = (...path) => readFileSync(join(...path), 'utf8');
/** @type {(args: string[], input?: string) => import('node:child_process').SpawnSyncReturns<string>} */
const run = (args, input) => spawnSync(executable, args, { input, cwd: scratch, encoding: 'utf8', env, maxBuffer: Infinity });
/** @type {(name: string, rows: unknown[]) => void} */
const saveLines = (name, rows) => writeFileSync(join(fixtures, name), rows.map((row) => `${JSON.stringify(row)}\n`).join(''));
/** @type {(command: string) => string[]} */
const templatesOf = (command) => (run([command, 'new']).stdout.match(/^\S+/gm) ?? []).filter((id) => !(id in SAGA_KITS));
/** @type {(text: string) => any[]} */
const rowsOf = (text) => text.trim().split('\n').map((line) => JSON.parse(line));
/** @type {(items: unknown[]) => unknown[]} */
const distinct = (items) => [...new Set(items.map((item) => JSON.stringify(item)))].map((item) => JSON.parse(item));
/** @type {(source: string) => string} */
const withoutComments = (source) => source.replace(/\s*\/\/.*/g, '');

/**
 * Returns the text of a fixture in each earlier release that has it.
 * @param {string} name
 */
const earlier = (name) => releasesWith(name).filter(({ folder }) => folder !== fixtures).map((it) => it.read(name));

/**
 * Replaces prose and statistics by their types, and removes the duplicates that this leaves in arrays.
 * @param {any} value
 * @returns {any}
 */
function pattern(value, key = '', isNarrative = false) {
  if (typeof value === 'string') return IDENTIFIERS.test(key) ? value : '<string>';
  if (typeof value === 'number') return isNarrative || STATISTICS.test(key) ? '<number>' : value;
  if (value === null || typeof value === 'boolean') return value;
  if (Array.isArray(value)) return distinct(value.map((item) => pattern(item, key, isNarrative)));
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, pattern(item, name, isNarrative || NARRATIVES.test(name))]));
}

/**
 * Splits a pattern into one pattern for each of its innermost values, which therefore need not stay together or in order.
 * @param {unknown} value
 * @returns {unknown[]}
 */
function leaves(value) {
  if (value === null || typeof value !== 'object' || Object.keys(value).length === 0) return [value];
  if (Array.isArray(value)) return distinct(value.flatMap(leaves)).map((leaf) => [leaf]);
  return Object.entries(value).flatMap(([name, item]) => leaves(item).map((leaf) => ({ [name]: leaf })));
}

/**
 * Returns the part of a command's JSON that later releases must keep, as `subset.rs` reads it.
 * @param {string[]} args
 * @param {string} stdout
 * @returns {unknown}
 */
function promised(args, stdout) {
  const json = pattern(JSON.parse(stdout));
  // A later release may split and reorder the lines of a sheet or a checklist, and name another of the rules that a program breaks.
  if (args[0] === 'rules') json.roles = { '<all>': leaves(json.roles) };
  if (json.task?.lines) json.task.lines = { '<all>': leaves(json.task.lines) };
  if (json.task?.broken_rule) json.task.broken_rule.rule = '<string>';
  return json;
}

/** @param {string} line */
function command(line) {
  const [words, stdin] = line.split(' < ');
  const args = (words.match(/"[^"]*"|\S+/g) ?? []).map((word) => word.replaceAll('"', ''));
  const { status, stdout, stderr } = run(args, stdin && read(scratch, stdin));
  const isJson = args.includes('--json') || args.includes('--sarif');
  if (isJson && !stdout) throw new Error(`${line}: ${stderr}`);
  if (status === 2) process.stderr.write(`Recorded as bad input: ${line}: ${stderr}`);
  return { row: { args, stdin, status, json: isJson ? promised(args, stdout) : undefined }, stdout };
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

/**
 * Runs a command that writes a folder, and returns that folder.
 * @param {string[]} args
 */
function written(...args) {
  const folder = join(mkdtempSync(join(scratch, 'new-')), 'output');
  const { status, stderr } = run([...args, '--output', folder]);
  if (status !== 0) throw new Error(`${args.join(' ')}: ${stderr}`);
  return folder;
}

/** Saves each kit with its example and any programs that were written for it. The scratch folder keeps the whole kits. */
function saveKits() {
  const copy = (/** @type {string} */ from, /** @type {string[]} */ ...to) => cpSync(from, join(scratch, 'kits', ...to), { recursive: true });
  if (existsSync(join(fixtures, 'kits'))) copy(join(fixtures, 'kits'));
  for (const language of ['python', 'javascript', 'go', 'rust']) copy(written('program', 'new', '2pc', '--language', language), language);
  for (const [task, language, name] of ANSWERS) {
    copy(join(written('program', 'new', '--task', task, '--answer', '--language', language), name.replace(/^\w+/, 'main')), language, name);
  }
  for (const [judge, task] of Object.entries(RUST_ANSWERS)) {
    const crate = written('program', 'new', '--task', task, '--answer', '--language', 'rust');
    for (const name of ['Cargo.toml', 'coordinator.rs', 'main.rs']) copy(join(crate, name), `rust-${judge}`, name);
  }
  for (const kit of Object.keys(SAGA_KITS)) copy(written('saga', 'new', kit), `saga-${kit}`);

  storeKits(scratch, fixtures);
}

/** Saves the recording that each program of a saga kit prints, as `recordings/KIT/PROGRAM.json`. */
function saveRecordings() {
  for (const [kit, interpreter] of Object.entries(SAGA_KITS)) {
    const [cwd, folder] = [join(scratch, 'kits', `saga-${kit}`), join(fixtures, 'recordings', kit)];
    mkdirSync(folder, { recursive: true });
    for (const name of readdirSync(cwd).filter((it) => !/^(coordinator|test_)/.test(it))) {
      const { stdout, stderr } = spawnSync(interpreter, [name], { cwd, env, encoding: 'utf8', maxBuffer: Infinity });
      const recording = stdout?.match(/^\{"saga-code":.*/m);
      if (!recording) throw new Error(`${join(cwd, name)} printed no recording: ${stderr}`);
      writeFileSync(join(folder, `${name}.json`), `${recording[0]}\n`);
    }
  }
}

/** Saves the course's task files that are new or changed, and the ids of its rules. */
function saveTasks() {
  const folder = join(checkout, 'program/tasks');
  const names = readdirSync(folder).filter((name) => name.endsWith('.toml'));
  for (const name of names.filter((it) => !earlier(`tasks/${it}`).includes(read(folder, it)))) {
    cpSync(join(folder, name), join(fixtures, 'tasks', name));
  }

  const lists = names.flatMap((name) => [...read(folder, 'specifications', name).matchAll(/^rules = (\[.*\])$/gm)]);
  const ids = distinct([...CLOSING_RULES, ...lists.flatMap(([, list]) => JSON.parse(list))]);
  writeFileSync(join(fixtures, 'rules.txt'), `${ids.sort().join('\n')}\n`);
}

const lines = read(fixtures, 'commands.txt').trim().split('\n');
const allLines = [...lines, ...earlier('commands.txt').flatMap((text) => text.split('\n'))];
const unused = unusedFlags((args) => run(args).stdout, allLines.map((line) => line.replace(REFUSED, '').split(' ')));
if (unused.length > 0) throw new Error(`No release has a command with these flags. Add them to commands.txt:\n${unused.join('\n')}`);

const sources = saveTemplates('lab', (id) => `lab/${id}.lab`);
saveTemplates('saga', (id, text) => `sagas/${id}.${text.startsWith('{') ? 'json' : 'saga.yaml'}`);
saveTemplates('design', (id) => `designs/${id}.design`);
saveKits();
saveRecordings();
saveTasks();
cpSync(fixtures, scratch, { recursive: true });
const results = lines.filter((line) => !line.startsWith(REFUSED)).map(command);
const commands = results.map(({ row }) => row);
saveLines('commands.jsonl', commands);

/** @type {{ id: string, aliases: string[] }[]} */
const library = JSON.parse(run(['list', '--json']).stdout).scenarios;
// An earlier release has its golden runs directly in `tests`.
const scenarios = existsSync(join(checkout, 'tests/protocols')) ? 'tests/protocols/scenarios' : 'tests/scenarios';
const golden = readdirSync(join(checkout, scenarios)).filter((name) => name.endsWith('.txt'));
// An earlier release has all its examples in the manual.
const exampleFolder = join(checkout, 'tests/stored_data/links/examples');
const exampleFiles = existsSync(exampleFolder) ? readdirSync(exampleFolder).filter((name) => name.endsWith('.json')).sort() : [];
const examples = [
  ...[...read(checkout, 'docs/scenario-file.md').matchAll(/```json\n(.*?)```/gs)].map(([, json]) => json),
  ...exampleFiles.map((name) => read(exampleFolder, name)),
];
// The scenario files that the commands wrote hold recordings, workflow models, designs and scripts.
const files = commands.flatMap(({ args }) => args.filter((name, index) => args[index - 1] === '--output' && name.endsWith('.run.json')));
// Saga code has no `saga run`, so its models come from the first link of each report.
const links = results.filter(({ row }) => row.args.includes('--exec') && row.args.includes('--json'))
  .flatMap(({ row, stdout }) => stdout.match(/#\/play\/[^"]+/)?.map((link) => scenario(row.args[row.args.length - 1], link)) ?? []);
const identity = (/** @type {{ names?: string[], link: string }} */ { names, link }) => `${names} ${link}`;
const known = new Set(earlier('runs.jsonl').flatMap(rowsOf).map(identity));
const runs = [
  ...golden.map((name) => {
    const text = read(checkout, scenarios, name).split('\n----')[0].replace(/^#.*\n/gm, '');
    const entry = library.find(({ id }) => `${id}.txt` === name);
    return { names: entry && [entry.id, ...entry.aliases], text, ...scenario(name, '-', text) };
  }),
  ...examples.map((json, index) => scenario(`example ${index + 1}`, '-', json)),
  ...[...sources, ...files].map((path) => scenario(path, path)),
  ...links,
];
const added = runs.filter((row) => !known.has(identity(row)));
// Its readers refuse an empty file.
if (added.length > 0) saveLines('runs.jsonl', added);
rmSync(scratch, { recursive: true });
