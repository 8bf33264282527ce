// Removes the types from TypeScript under Node.js, because the kit's patterns match only JavaScript.
import { NAME, globals } from './values.mjs';

/** @import { Source } from './browser.mjs' */

const ENUM = new RegExp(String.raw`\b(?:(?:export|declare|const)\s+)*enum\s+[${NAME}]+\s*\{[^}]*\}`, 'g');
/** A modifier that can make a constructor's parameter a property. */
const MODIFIER = new RegExp(
  String.raw`(?<![${NAME}.])(?:public|protected|private|override|readonly)[ \t]+(?!(?:as|in|instanceof|of|satisfies)\b)(?=[${NAME}])`,
  'g',
);
/** The text before parentheses that belong to neither a call nor a statement. */
const BEFORE_OPERAND = String.raw`(?:^|[^${NAME})\].\s]|\b(?:await|case|in|of|return|throw|typeof|yield)\s)\s*`;
/** The parentheses that an assertion leaves around a name, or around other parentheses. */
const REDUNDANT = new RegExp(String.raw`(?<=${BEFORE_OPERAND})\(([${NAME}.?]+|\((?:[^()]|\([^()]*\))*\))\)`, 'g');

/** Returns the code that Node.js runs, which has spaces in place of the types. @param {string} text @returns {string} */
export const blanked = (text) => globals.process.getBuiltinModule('node:module').stripTypeScriptTypes(text);

/** Returns a text that Node.js accepts, and the result of `blanked` for it. @param {string} text */
function accepted(text) {
  try {
    return [text, blanked(text)];
  } catch {
    // Node.js refuses enums and parameter properties, which a compiled project may have.
    const erasable = text.replace(ENUM, (it) => it.replace(/.+/g, '')).replace(MODIFIER, '');
    return [erasable, blanked(erasable)];
  }
}

/** Removes the spaces that stand for types from a line. @param {string} code @param {string} written */
function tightened(code, written) {
  return code.replace(/\s+/g, (spaces, offset) => {
    const removed = written.slice(offset, offset + spaces.length);
    if (removed === spaces) return spaces;
    return /\s$/.test(removed) ? ' ' : '';
  });
}

/** @param {string} line @returns {string} */
function withoutRedundantParentheses(line) {
  const shorter = line.replace(REDUNDANT, '$1');
  return shorter === line ? line : withoutRedundantParentheses(shorter);
}

/** Returns the lines without their types. If a type separates two lines, each gets the code of both. @param {string} text */
function linesWithoutTypes(text) {
  // Node.js drops a byte order mark, which would shift the first line.
  const [written, code] = accepted(text.replace(/^\ufeff/, '')).map((it) => it.split('\n'));
  const lines = code.map((line, row) => tightened(line, written[row]));

  const rows = [...code.keys()].filter((row) => code[row].trim());
  for (const [index, row] of rows.slice(1).entries()) {
    const above = rows[index];
    const opensType = code[above].trimEnd().length < written[above].trimEnd().length;
    const closesType = code[row].search(/\S/) > written[row].search(/\S/);
    if (opensType && closesType) lines[above] = lines[row] = lines[above].trimEnd() + lines[row].trimStart();
  }
  return lines.map(withoutRedundantParentheses);
}

/** @param {string} file @param {string} text @returns {Source} */
export function sourceOf(file, text) {
  try {
    return { text, lines: /\.([cm]?ts|tsx)$/.test(file) ? linesWithoutTypes(text) : text.split('\n') };
  } catch (error) {
    const reason = /** @type {Error} */ (error).message;
    const problem = `the types of ${file} can hide a comparison, and Node.js cannot remove them (${reason}); move that syntax to another file`;
    return { text, lines: text.split('\n'), problem };
  }
}
