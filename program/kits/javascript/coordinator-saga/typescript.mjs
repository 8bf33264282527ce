// Removes the types from TypeScript under Node.js, because the kit's patterns match only JavaScript.
import { globals } from './values.mjs';

/** @import { Source } from './browser.mjs' */

const ENUM = /^([ \t]*(?:export[ \t]+)?)((?:const[ \t]+)?enum\s)/gm;
/** The modifiers that make a constructor's parameter a property. */
const MODIFIERS = /(?<=[(),]\s*)(?:(?:public|protected|private|override|readonly)[ \t]+)+(?=[\w$])/g;
/** The parentheses that an assertion such as `(paid as Receipt)` leaves behind. */
const PARENTHESISED_NAME = /(?<![\w$)\]]\s*)\(([\w$.]+)\)/g;

/** Returns the code that Node.js runs, which has spaces in place of the types. @param {string} text @returns {string} */
export const blanked = (text) => globals.process.getBuiltinModule('node:module').stripTypeScriptTypes(text);

/** Returns code for searches, which has the same lines and reads as if it never had types. @param {string} text */
function withoutTypes(text) {
  // Node.js refuses enums and parameter properties, which a compiled project may have.
  const erasable = text.replace(ENUM, '$1declare $2').replace(MODIFIERS, '');

  /** @param {string} spaces @param {number} offset */
  const closed = (spaces, offset) => {
    const written = erasable.slice(offset, offset + spaces.length);
    if (written === spaces) return spaces;
    return /\s$/.test(written) ? ' ' : '';
  };
  return blanked(erasable)
    .replace(/[^\S\r\n]+/g, closed)
    .replace(PARENTHESISED_NAME, '$1');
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
