import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const ROOT = fileURLToPath(new URL('.', import.meta.url));
/** The list of a release's kit files, in the format of `sha256sum`. */
export const KIT_LIST = 'kits.sha256';

/**
 * Returns the fixture directory of each release that stores a file.
 * @param {string} name
 */
export function releasesWith(name) {
  const commits = readdirSync(ROOT).filter((commit) => /^[0-9a-f]+$/.test(commit) && existsSync(join(ROOT, commit, name)));
  return commits.sort().map((commit) => {
    const folder = join(ROOT, commit);
    return { commit, folder, read: (/** @type {string} */ file) => readFileSync(join(folder, file), 'utf8') };
  });
}

/**
 * Returns the kit files that all releases list. Of those with the same hash, only one exists.
 * @returns {{ folder: string, name: string, hash: string }[]}
 */
export function kitFiles() {
  return releasesWith(KIT_LIST).flatMap(({ folder, read }) => {
    const rows = read(KIT_LIST).trim().split('\n').map((line) => line.split('  '));
    return rows.map(([hash, name]) => ({ folder, name, hash }));
  });
}

/**
 * Returns the path at which a fixture is stored, or `undefined` if the release lacks it.
 * @param {string} folder The release's directory.
 * @param {string} name
 * @returns {string | undefined}
 */
export function storedPath(folder, name) {
  const files = kitFiles();
  const listed = files.find((file) => file.folder === folder && file.name === name);
  const candidates = listed ? files.filter(({ hash }) => hash === listed.hash) : [{ folder, name }];
  return candidates.map((file) => join(file.folder, file.name)).find((path) => existsSync(path));
}
