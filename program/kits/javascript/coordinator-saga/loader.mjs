// Module hooks of Node.js that load the user's modules a second time, with the declared functions wrapped.
import { instrument } from './replace.mjs';
import { blanked } from './typescript.mjs';
import { globals } from './values.mjs';

/** Distinguishes the second instance of a module from the first. */
export const QUERY = '?second-load';

const BASE64 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';
const INLINE_MAP = /(?<=sourceMappingURL=data:application\/json;base64,)[\w+/=]+(?=\s*$)/;

/** Moves the segments in a line of a source map that start at or after a column. @param {string} line @param {number} column @param {number} growth */
function shifted(line, column, growth) {
  /** @param {number} bits @returns {string} */
  const encode = (bits) => (bits < 32 ? BASE64[bits] : BASE64[32 + (bits % 32)] + encode(bits >> 5));
  let position = 0;
  // The first number of a segment is its distance from the previous one.
  return line.replace(/(?<=^|,)[g-z\d+/]*[A-Za-f]/g, (digits) => {
    const distance = [...digits].reduceRight((bits, digit) => bits * 32 + (BASE64.indexOf(digit) % 32), 0) / 2;
    position += distance;
    return position >= column && position - distance < column ? encode((distance + growth) * 2) : digits;
  });
}

/**
 * Wraps the functions with the given texts. Also corrects an inline source map, because tsx puts a whole module on one line.
 * @param {string} written
 * @param {string | undefined} format The module's format, as Node.js names it.
 * @param {string[]} texts
 */
export function instrumented(written, format, texts) {
  // The text of a function has spaces in place of its types.
  const source = format?.endsWith('typescript') ? blanked(written) : written;

  /** @type {number[][]} */
  const edits = [];
  return instrument(source, texts, (...edit) => edits.unshift(edit)).replace(INLINE_MAP, (text) => {
    const map = JSON.parse(globals.Buffer.from(text, 'base64'));
    const lines = (map.mappings ?? '').split(';');
    for (const [end, growth] of edits) {
      const rows = source.slice(0, end).split('\n');
      lines[rows.length - 1] &&= shifted(lines[rows.length - 1], String(rows.at(-1)).length, growth);
    }
    return globals.Buffer.from(JSON.stringify({ ...map, mappings: lines.join(';') })).toString('base64');
  });
}

/**
 * Returns the hooks for `module.registerHooks`.
 * @param {string[]} texts The source texts of the functions to wrap.
 * @param {string} kit The URL of the kit's folder.
 */
export const hooks = (texts, kit) => ({
  /** @param {string} specifier @param {{ parentURL?: string }} context @param {Function} next */
  resolve(specifier, context, next) {
    const resolved = next(specifier, context);
    const { url } = resolved;
    const isKit = url === `${kit}.mjs` || url.startsWith(`${kit}/`);
    const isOwn = url.startsWith('file:') && !url.includes('/node_modules/') && !url.includes('?') && !isKit;
    return isOwn && context.parentURL?.endsWith(QUERY) ? { ...resolved, url: url + QUERY } : resolved;
  },

  /** @param {string} url @param {object} context @param {Function} next */
  load(url, context, next) {
    const loaded = next(url, context);
    if (!url.endsWith(QUERY) || !loaded.source || !loaded.format?.startsWith('module')) return loaded;
    return { ...loaded, source: instrumented(String(globals.Buffer.from(loaded.source)), loaded.format, texts) };
  },
});
