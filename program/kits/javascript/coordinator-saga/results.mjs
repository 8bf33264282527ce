// Fills in, classifies and describes the declared results.
import { isObject, partsOf } from './values.mjs';

const MAX_TEXT = 80;
const MAX_DEPTH = 4;

/** Stands for a text that differs for each request, as a result or as a part of one. */
export const newId = Symbol('newId');

/** @param {unknown} value @returns {value is Record<string, unknown>} */
const isPlain = (value) =>
  isObject(value) && (Array.isArray(value) || [Object.prototype, null].includes(Object.getPrototypeOf(value)));

/** Returns a result with an id in place of each `newId`. @param {any} value @param {string} id @returns {unknown} */
export function withId(value, id, depth = MAX_DEPTH) {
  if (value === newId) return id;
  if (!partsOf([value], depth).includes(newId)) return value;
  const fill = (/** @type {unknown} */ part) => withId(part, id, depth - 1);
  if (Array.isArray(value)) return value.map(fill);
  if (value instanceof Set) return new Set([...value].map(fill));
  if (value instanceof Map) return new Map([...value].map(([key, part]) => [key, fill(part)]));
  const fields = Object.entries(value).map(([key, part]) => [key, fill(part)]);
  return Object.assign(Object.create(Object.getPrototypeOf(value)), Object.fromEntries(fields));
}

/** Returns whether a value holds ids and nothing else. @param {unknown} value @returns {boolean} */
const isId = (value, depth = MAX_DEPTH) =>
  value === newId ||
  (depth > 0 &&
    isPlain(value) &&
    Object.keys(value).length > 0 &&
    Object.values(value).every((part) => isId(part, depth - 1)));

/** Returns whether a result is more than nothing or ids, and so can report a failure. @param {unknown} result */
export const hasContent = (result) => result !== undefined && result !== null && !isId(result);

/** Returns whether two results are certainly equal. @param {any} one @param {any} other @returns {boolean} */
export const isSameResult = (one, other, depth = MAX_DEPTH) =>
  one === other ||
  (depth > 0 &&
    isPlain(one) &&
    isPlain(other) &&
    Object.keys({ ...one, ...other }).every((key) => isSameResult(one[key], other[key], depth - 1)));

/** Returns a value much as it is written in code. @param {any} value @returns {string} */
function literal(value, depth = MAX_DEPTH) {
  if (value === newId) return 'newId';
  if (typeof value === 'function') return 'a function of its arguments';
  if (typeof value === 'string') return `'${JSON.stringify(value).slice(1, -1).replaceAll("'", "\\'")}'`;
  if (!isObject(value)) return String(value);
  if (depth === 0) return '...';
  if (Array.isArray(value)) return `[${value.map((item) => literal(item, depth - 1)).join(', ')}]`;

  const fields = Object.entries(value).map(([key, part]) => `${key}: ${literal(part, depth - 1)}`);
  const name = isPlain(value) ? '' : String(value.constructor?.name);
  return [name, fields.length > 0 ? `{ ${fields.join(', ')} }` : ''].join(' ').trim() || '{}';
}

/** Returns the short text of a result or an error for the report. @param {unknown} value @param {string} [helper] The function to which the declaration passes it. */
export function textOf(value, helper) {
  const text = (helper ? `${helper}(${literal(value)})` : literal(value)).replace(/\s/g, ' ');
  return (text.length > MAX_TEXT ? `${text.slice(0, MAX_TEXT - 3)}...` : text).toWellFormed();
}
