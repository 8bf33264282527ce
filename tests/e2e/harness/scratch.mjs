// The folder for the files of browsers. A browser that is installed as a snap does not see the system's temporary folder.
import { mkdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const VARIABLE = process.platform === 'win32' ? 'TEMP' : 'TMPDIR';

/** Creates the folder, and returns its path. */
export function scratchFolder() {
  const folder = fileURLToPath(new URL('../../../target/tmp/e2e', import.meta.url));
  mkdirSync(folder, { recursive: true });
  return folder;
}

/**
 * Makes that folder the temporary one while `work` runs. Playwright creates a browser's profile and downloads there.
 * @template T
 * @param {() => Promise<T>} work
 */
export async function withScratchAsTemporary(work) {
  const usual = process.env[VARIABLE];
  process.env[VARIABLE] = scratchFolder();

  try {
    return await work();
  } finally {
    if (usual === undefined) delete process.env[VARIABLE];
    else process.env[VARIABLE] = usual;
  }
}
