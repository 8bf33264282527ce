// Records the files and runs that a released CLI writes. Usage: node files.mjs EXECUTABLE CHECKOUT PYTHON_FOLDER FIXTURES
// The `python3` in PYTHON_FOLDER must have Temporal's SDK.
// Runs and templates that an earlier release has recorded are left out.
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import process from 'node:process';
import { releasesWith } from '../releases.mjs';

const [executable, checkout, python, fixtures] = process.argv.slice(2).map((path) => resolve(path));
const scratch = mkdtempSync(join(tmpdir(), 'coordinator-fixtures-'));
const env = {
  ...process.env,
  COORDINATOR_BASE_URL: '',
  PYTHONDONTWRITEBYTECODE: '1',
  PATH: python + delimiter + process.env.PATH,
};

/** The rules of every task, which no specification file lists. */
const CLOSING_RULES = ['nothing-else', 'silence'];
/** The command that runs the example of each saga kit. @type {Record<string, [string, string]>} */
const SAGA_KITS = {
  python: ['python3', 'main.py'],
  javascript: ['node', 'main.mjs'],
  temporal: ['python3', 'main.py'],
};

/** @type {(...path: string[]) => string} */
const read = (...path) => readFileSync(join(...path), 'utf8');
/** @type {(args: string[], input?: string) => import('node:child_process').SpawnSyncReturns<string>} */
const run = (args, input) =>
  spawnSync(executable, args, { input, cwd: scratch, encoding: 'utf8', env, maxBuffer: Infinity });
/** @type {(name: string, rows: unknown[]) => void} */
const saveLines = (name, rows) =>
  writeFileSync(join(fixtures, name), rows.map((row) => `${JSON.stringify(row)}\n`).join(''));
/** @type {(command: string) => string[]} */
const templatesOf = (command) =>
  (run([command, 'new']).stdout.match(/^\S+/gm) ?? []).filter((id) => !(id in SAGA_KITS));
/** @type {(text: string) => any[]} */
const rowsOf = (text) =>
  text
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
/** @type {(source: string) => string} */
const withoutComments = (source) => source.replace(/\s*\/\/.*/g, '');

/**
 * Returns the text of a fixture in each earlier release that has it.
 * @param {string} name
 */
const earlier = (name) =>
  releasesWith(name)
    .filter(({ folder }) => folder !== fixtures)
    .map((it) => it.read(name));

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

/** Saves the recording that the example of each saga kit prints, as `recordings/KIT/PROGRAM.json`. */
function saveRecordings() {
  for (const [kit, [interpreter, name]] of Object.entries(SAGA_KITS)) {
    const cwd = written('saga', 'new', kit);
    const { stdout, stderr } = spawnSync(interpreter, [name], { cwd, env, encoding: 'utf8', maxBuffer: Infinity });
    const recording = stdout?.match(/^\{"saga-code":.*/m);
    if (!recording) throw new Error(`The example of the kit ${kit} printed no recording: ${stderr}`);

    const folder = join(fixtures, 'recordings', kit);
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, `${name}.json`), `${recording[0]}\n`);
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
  const ids = new Set([...CLOSING_RULES, ...lists.flatMap(([, list]) => JSON.parse(list))]);
  writeFileSync(join(fixtures, 'rules.txt'), `${[...ids].sort().join('\n')}\n`);
}

const sources = saveTemplates('lab', (id) => `lab/${id}.lab`);
saveTemplates('saga', (id, text) => `sagas/${id}.${text.startsWith('{') ? 'json' : 'saga.yaml'}`);
saveTemplates('design', (id) => `designs/${id}.design`);
saveRecordings();
saveTasks();
cpSync(fixtures, scratch, { recursive: true });

/** @type {{ id: string, aliases: string[] }[]} */
const library = JSON.parse(run(['list', '--json']).stdout).scenarios;
const scenarios = 'tests/protocols/scenarios';
const golden = readdirSync(join(checkout, scenarios)).filter((name) => name.endsWith('.txt'));
const exampleFolder = join(checkout, 'tests/stored_data/links/examples');
const exampleFiles = readdirSync(exampleFolder)
  .filter((name) => name.endsWith('.json'))
  .sort();
const examples = [
  ...[...read(checkout, 'docs/scenario-file.md').matchAll(/```json\n(.*?)```/gs)].map(([, json]) => json),
  ...exampleFiles.map((name) => read(exampleFolder, name)),
];
const identity = (/** @type {{ names?: string[], link: string }} */ { names, link }) => `${names} ${link}`;
const known = new Set(earlier('runs.jsonl').flatMap(rowsOf).map(identity));
const runs = [
  ...golden.map((name) => {
    const text = read(checkout, scenarios, name)
      .split('\n----')[0]
      .replace(/^#.*\n/gm, '');
    const entry = library.find(({ id }) => `${id}.txt` === name);
    return { names: entry && [entry.id, ...entry.aliases], text, ...scenario(name, '-', text) };
  }),
  ...examples.map((json, index) => scenario(`example ${index + 1}`, '-', json)),
  ...sources.map((path) => scenario(path, path)),
];
const added = runs.filter((row) => !known.has(identity(row)));
// Its readers refuse an empty file.
if (added.length > 0) saveLines('runs.jsonl', added);
rmSync(scratch, { recursive: true });
