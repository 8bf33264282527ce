// Removes the types from TypeScript under Node.js, because the kit parses only JavaScript.
import { NAME, globals } from './values.mjs';

/** @import { Source } from './browser.mjs' */

const ENUM = new RegExp(String.raw`\b(?:(?:export|declare|const)\s+)*enum\s+[${NAME}]+\s*\{[^}]*\}`, 'g');
/** A modifier that can make a constructor's parameter a property. */
const MODIFIER = new RegExp(
  String.raw`(?<![${NAME}.])(?:public|protected|private|override|readonly)[ \t]+(?!(?:as|in|instanceof|of|satisfies)\b)(?=[${NAME}])`,
  'g',
);

/** Returns the code that Node.js runs, which has spaces in place of the types. @param {string} text @returns {string} */
export const blanked = (text) => globals.process.getBuiltinModule('node:module').stripTypeScriptTypes(text);

/** Also removes what Node.js refuses, but a compiled project may have: enums and parameter properties. @param {string} text */
function withoutTypes(text) {
  try {
    return blanked(text);
  } catch {
    return blanked(text.replace(ENUM, (it) => it.replace(/.+/g, '')).replace(MODIFIER, ''));
  }
}

/** @param {string} file @param {string} text @returns {Source} */
export function sourceOf(file, text) {
  try {
    return { text, lines: (/\.([cm]?ts|tsx)$/.test(file) ? withoutTypes(text) : text).split('\n') };
  } catch (error) {
    const reason = /** @type {Error} */ (error).message;
    const problem = `the types of ${file} can hide a comparison, and Node.js cannot remove them (${reason}); move that syntax to another file`;
    return { text, lines: text.split('\n'), problem };
  }
}
