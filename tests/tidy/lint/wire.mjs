// Validates each line of standard input against docs/wire.schema.json, and prints `valid` or `invalid` for it.
// A line starts with `> ` if it goes to the program and with `< ` if it comes from the program, as in `--trace-wire`.
import { readFileSync } from 'node:fs';
import { Ajv2020 } from 'ajv/dist/2020.js';

const schema = JSON.parse(readFileSync(new URL('../../../docs/wire.schema.json', import.meta.url), 'utf8'));
const ajv = new Ajv2020({ strict: true, schemas: { wire: schema } });

for (const line of readFileSync(0, 'utf8').trimEnd().split('\n')) {
  const direction = line.startsWith('> ') ? 'toProgram' : 'fromProgram';
  const value = JSON.parse(line.slice(2));
  const isValid = ajv.validate(`wire#/$defs/${direction}`, value) && ajv.validate('wire', value);
  process.stdout.write(isValid ? 'valid\n' : 'invalid\n');
}
