import { readFileSync, readdirSync } from 'node:fs';
import { join, sep } from 'node:path';

/** Returns the id under which each exercise of a built site is saved, such as `tasks/saga#break-1`. */
export function exercises(dist) {
  const pages = readdirSync(join(dist, 'learn'), { recursive: true }).filter((path) => path.endsWith('.html'));
  return pages.flatMap((path) => {
    const page = path.replace('.html', '').replaceAll(sep, '/');
    const blocks = readFileSync(join(dist, 'learn', path), 'utf8').matchAll(/ id="([^"]+)"[^<>]* data-block=/g);
    return [...blocks].filter(([, id]) => !/^(run|compare)-/.test(id)).map(([, id]) => `${page}#${id}`);
  });
}
