// Fails if the first visit or a worker exceeds its download budget: `node xtask/bench/budget.mjs`.
import { fileURLToPath } from 'node:url';
import { FIRST_FILE_GZIP, FIRST_SEARCH_GZIP, GOAL_GZIP as BUDGET, firstFile, firstLoad, firstSearch, shown } from './bytes.mjs';

const site = fileURLToPath(new URL('../../dist', import.meta.url));
const files = firstLoad(site);
const total = files.reduce((sum, file) => sum + file.gzip, 0);
const rows = files.map((file) => `  ${file.name}: ${shown(file.gzip)}`).join('\n');
process.stdout.write(`a first visit loads ${shown(total)} bytes, gzipped, and may load ${shown(BUDGET)}:\n${rows}\n`);
const search = firstSearch(site);
process.stdout.write(`the first search loads ${shown(search)} more, and may load ${shown(FIRST_SEARCH_GZIP)}\n`);
const file = firstFile(site);
process.stdout.write(`the first import or export loads ${shown(file)} more, and may load ${shown(FIRST_FILE_GZIP)}\n`);
if (total > BUDGET || search > FIRST_SEARCH_GZIP || file > FIRST_FILE_GZIP) process.exitCode = 1;
