import { createHash } from 'node:crypto';
import { cpSync, readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { KIT_LIST, kitFiles } from '../releases.mjs';

/**
 * Lists every file of a release's kits with its hash, and stores those whose bytes are new.
 * @param {string} source The folder that has the whole of `kits`.
 * @param {string} fixtures The release's directory.
 */
export function storeKits(source, fixtures) {
  const stored = new Set(kitFiles().filter(({ folder }) => folder !== fixtures).map(({ hash }) => hash));
  const paths = readdirSync(join(source, 'kits'), { recursive: true, encoding: 'utf8' });
  const names = paths.map((path) => `kits/${path.replaceAll(sep, '/')}`).filter((name) => statSync(join(source, name)).isFile());

  let list = '';
  for (const name of names.sort()) {
    const hash = createHash('sha256').update(readFileSync(join(source, name))).digest('hex');
    if (!stored.has(hash)) cpSync(join(source, name), join(fixtures, name));
    stored.add(hash);
    list += `${hash}  ${name}\n`;
  }
  writeFileSync(join(fixtures, KIT_LIST), list);
}
