// Module hooks of Node.js that load the user's modules a second time, with the declared functions wrapped.
import { instrument } from './replace.mjs';
import { globals } from './values.mjs';

/** Distinguishes the second instance of a module from the first. */
export const QUERY = '?second-load';

/** @type {{ texts: string[], kit: string }} */
let settings;

/** @param {typeof settings} given */
export function initialize(given) {
  settings = given;
}

/** @param {string} specifier @param {{ parentURL?: string }} context @param {Function} next */
export async function resolve(specifier, context, next) {
  const resolved = await next(specifier, context);
  const { url } = resolved;
  const isKit = url === `${settings.kit}.mjs` || url.startsWith(`${settings.kit}/`);
  const isOwn = url.startsWith('file:') && !url.includes('/node_modules/') && !url.includes('?') && !isKit;
  return isOwn && context.parentURL?.endsWith(QUERY) ? { ...resolved, url: url + QUERY } : resolved;
}

/** @param {string} url @param {object} context @param {Function} next */
export async function load(url, context, next) {
  const loaded = await next(url, context);
  if (!url.endsWith(QUERY) || !loaded.source || !loaded.format.startsWith('module')) return loaded;
  return { ...loaded, source: instrument(String(globals.Buffer.from(loaded.source)), settings.texts) };
}
