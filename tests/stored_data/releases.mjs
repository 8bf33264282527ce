import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const ROOT = fileURLToPath(new URL('.', import.meta.url));

/**
 * Returns the directory of each release that stores a file.
 * @param {string} name
 */
export function releasesWith(name) {
  const commits = readdirSync(ROOT).filter(
    (commit) => /^[0-9a-f]+$/.test(commit) && existsSync(join(ROOT, commit, name)),
  );
  return commits.sort().map((commit) => {
    const folder = join(ROOT, commit);
    return { commit, folder, read: (/** @type {string} */ file) => readFileSync(join(folder, file), 'utf8') };
  });
}
