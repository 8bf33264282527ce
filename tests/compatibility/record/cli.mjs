// Records what a released CLI writes. Usage: node cli.mjs EXECUTABLE CHECKOUT FIXTURES
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import process from 'node:process';

const [executable, checkout, fixtures] = process.argv.slice(2).map((path) => resolve(path));
const scratch = mkdtempSync(join(tmpdir(), 'coordinator-fixtures-'));

/** Fields whose strings are identifiers. All other strings may be reworded. */
const IDENTIFIERS = /^(id|aliases|protocol|result|ruling|property|blocked|convention|ending|need|class|goal|limit|specification|[A-Z]|[ps]\d)$/;
/** Fields whose numbers depend on the machine or on how a search is implemented. */
const STATISTICS = /^(states|transitions|depth|complete_depth|bytes|bytes_per_state|seconds|searches)$/;

const read = (...path) => readFileSync(join(...path), 'utf8');
const run = (args, input) => spawnSync(executable, args, { input, cwd: scratch, encoding: 'utf8' });
const saveLines = (name, rows) => writeFileSync(join(fixtures, name), rows.map((row) => `${JSON.stringify(row)}\n`).join(''));

/** Replaces prose and statistics by their types, and removes the duplicates that this leaves in arrays. */
function pattern(value, key = '') {
  if (typeof value === 'string') return IDENTIFIERS.test(key) ? value : '<string>';
  if (typeof value === 'number') return STATISTICS.test(key) ? '<number>' : value;
  if (value === null || typeof value === 'boolean') return value;
  if (Array.isArray(value)) return [...new Set(value.map((item) => JSON.stringify(pattern(item, key))))].map((item) => JSON.parse(item));
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, pattern(item, name)]));
}

function command(line) {
  const [words, stdin] = line.split(' < ');
  const args = words.match(/"[^"]*"|\S+/g).map((word) => word.replaceAll('"', ''));
  const { status, stdout, stderr } = run(args, stdin && read(scratch, stdin));
  if (args.includes('--json') && !stdout) throw new Error(`${line}: ${stderr}`);
  return { args, stdin, status, json: args.includes('--json') ? pattern(JSON.parse(stdout)) : undefined };
}

/** Returns a run as a file and as a link. The title makes the link a code with a check value, even for a library run. */
function scenario(title, source, input) {
  const file = { title, ...JSON.parse(run(['export', source, '--format', 'json'], input).stdout) };
  const { link, steps } = JSON.parse(run(['run', '-', '--json'], JSON.stringify(file)).stdout);
  return { file, link, steps };
}

mkdirSync(join(fixtures, 'lab'), { recursive: true });
const templates = run(['lab', 'new']).stdout.match(/^\S+/gm);
for (const id of templates) writeFileSync(join(fixtures, 'lab', `${id}.lab`), run(['lab', 'new', id]).stdout);
cpSync(fixtures, scratch, { recursive: true });

const library = JSON.parse(run(['list', '--json']).stdout).scenarios;
const golden = readdirSync(join(checkout, 'tests/scenarios')).filter((name) => name.endsWith('.txt'));
const examples = [...read(checkout, 'docs/scenario-file.md').matchAll(/```json\n(.*?)```/gs)];
saveLines('runs.jsonl', [
  ...golden.map((name) => {
    const text = read(checkout, 'tests/scenarios', name).split('\n----')[0].replace(/^#.*\n/gm, '');
    const entry = library.find(({ id }) => `${id}.txt` === name);
    return { names: entry && [entry.id, ...entry.aliases], text, ...scenario(name, '-', text) };
  }),
  ...examples.map(([, json], index) => scenario(`example ${index + 1}`, '-', json)),
  ...templates.map((id) => scenario(`${id}.lab`, `lab/${id}.lab`)),
]);
saveLines('commands.jsonl', read(fixtures, 'commands.txt').trim().split('\n').map(command));
rmSync(scratch, { recursive: true });
