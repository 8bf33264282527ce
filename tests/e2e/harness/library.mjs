// The ids of the library's runs.
import { readFileSync } from 'node:fs';

const LIBRARY = readFileSync(new URL('../../../core/engine/src/scenario/library.txt', import.meta.url), 'utf8');

/** The id of every run. An entry starts with its id, after a blank line. */
export const LIBRARY_RUNS = ['2pc-commit', ...[...LIBRARY.matchAll(/\n\n([a-z0-9][\w-]*)/g)].map(([, id]) => id)];
