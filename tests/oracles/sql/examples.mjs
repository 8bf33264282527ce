// Extracts the SQL examples of a Markdown page and compares them with psql's output.
import assert from 'node:assert/strict';

const EXAMPLE = /^```sql\n(.*?)^```$(?:\s*^```text\n(.*?)^```$)?/gms;
const RESTART = /^-- Restart the server\.$/m;
const ERROR = /^(ERROR:|FATAL:|psql:|invalid command)/m;
const END = '<end of example>';

/** Returns each `sql` fence with its place and the `text` fence that directly follows it, if any. */
export function examplesOf(markdown, path = 'the page') {
  const text = markdown.replaceAll('\r\n', '\n');
  const examples = [...text.matchAll(EXAMPLE)].map((match) => ({
    path,
    line: text.slice(0, match.index).split('\n').length,
    sql: match[1],
    expected: match[2],
  }));
  const fences = text.match(/^[> ]*```sql/gm) ?? [];
  assert.equal(examples.length, fences.length, 'an sql fence must start in column 1 and be closed');
  return examples;
}

const trimmed = (output) => output.replace(/ +$/gm, '').replace(/^\n+|\n+$/g, '');

/** Runs the examples in a fresh database. They share one session until the server restarts. */
export function checkExamples(server, examples) {
  server.reset();
  const sessions = examples
    .map(({ sql }) => `${sql};\n\\echo '${END}'\n`)
    .join('')
    .split(RESTART);
  const outputs = sessions
    .map((sql, index) => {
      if (index > 0) server.crashAndRestart();
      return server.psql(sql);
    })
    .join('')
    .split(`${END}\n`);
  assert.equal(outputs.length, examples.length + 1, 'psql did not finish every example; check for an unclosed quote');
  assert.equal(outputs.at(-1), '', 'the last statement is incomplete');
  for (const [index, { path, line, expected }] of examples.entries()) {
    const output = trimmed(outputs[index]);
    const message = `unexpected output from the example in ${path} at line ${line}:\n${output}`;
    if (expected === undefined) assert.doesNotMatch(output, ERROR, message);
    else assert.equal(output, trimmed(expected), message);
  }
}
