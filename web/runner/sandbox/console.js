// Shows what a JavaScript program logs, in about the format of Node.js.
import { write } from './output.js';

const MAX_DEPTH = 4;
const MAX_ITEMS = 100;

/**
 * @param {unknown} value
 * @param {number} depth
 * @returns {string}
 */
function inspect(value, depth) {
  if (typeof value === 'string') return depth === 0 ? value : `'${value}'`;
  if (typeof value === 'function') return `[Function: ${value.name}]`;
  if (typeof value !== 'object' || value === null || value instanceof Error) return String(value);
  const name = value.constructor?.name ?? 'Object';
  if (depth >= MAX_DEPTH) return `[${name}]`;
  /** @param {unknown} item */
  const inner = (item) => inspect(item, depth + 1);
  /** @type {<T>(items: T[], show: (item: T) => string) => string} */
  const list = (items, show) => {
    const rest = items.length > MAX_ITEMS ? [`... ${items.length - MAX_ITEMS} more`] : [];
    return items.length === 0 ? '' : ` ${[...items.slice(0, MAX_ITEMS).map(show), ...rest].join(', ')} `;
  };
  if (Array.isArray(value)) return `[${list(value, inner)}]`;
  if (value instanceof Set) return `Set(${value.size}) {${list([...value], inner)}}`;
  if (value instanceof Map) return `Map(${value.size}) {${list([...value], (pair) => pair.map(inner).join(' => '))}}`;
  const fields = list(Object.entries(value), ([key, item]) => `${key}: ${inner(item)}`);
  return name === 'Object' ? `{${fields}}` : `${name} {${fields}}`;
}

/** @param {unknown[]} values */
function log(...values) {
  const parts = values.map((value) => inspect(value, 0));
  if (typeof values[0] === 'string') {
    const [format] = parts.splice(0, 1);
    parts.unshift(format.replace(/%[sdifoOj]/g, (placeholder) => parts.shift() ?? placeholder));
  }
  write(`${parts.join(' ')}\n`);
}

/** Sends the console's output to the page. */
export function captureConsole() {
  for (const method of ['log', 'info', 'debug', 'warn', 'error', 'trace', 'dir', 'table'])
    Reflect.set(console, method, log);
  console.assert = (condition, ...values) => void (condition || log('Assertion failed', ...values));
}
