// Reads a JSON array of samples from standard input. Prints for each the sound sagas and their mutants, with the results of running them.
import process from 'node:process';
import { json } from 'node:stream/consumers';
import { mutantsOf } from './mutants/edits.mjs';
import { judge } from './mutants/execute.mjs';
import { SAGAS } from './mutants/sagas.mjs';

const results = [];
for (const { seed, count } of await json(process.stdin)) {
  const rows = [];
  for (const [place, [name, saga]] of Object.entries(SAGAS).entries()) {
    const mutants = mutantsOf(saga.definition, seed * 7919 + place * 104729, count);
    for (const { edit, definition } of [{ edit: null, definition: saga.definition }, ...mutants]) {
      // As text, the definition keeps the order of its states.
      rows.push({ saga: name, edit, source: JSON.stringify(definition, null, 2), ...(await judge(saga, definition)) });
    }
  }
  results.push(rows);
}
process.stdout.write(JSON.stringify(results));
