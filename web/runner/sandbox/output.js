// Posts the program's output to the page, one line at a time.

/** Slightly more than `client.js` shows, so that it notices the excess. */
const LIMIT = { lines: 1_001, characters: 102_000 };

let left = { ...LIMIT };
let partialLine = '';

export function resetOutput() {
  left = { ...LIMIT };
  partialLine = '';
}

/** @param {string} text */
function post(text) {
  if (left.lines > 0) port.postMessage({ kind: 'print', text });
  left.lines -= 1;
}

/** @param {string} text */
export function write(text) {
  if (left.lines <= 0 || left.characters <= 0) return;
  const lines = (partialLine + text.slice(0, left.characters)).split('\n');
  left.characters -= text.length;
  partialLine = lines.pop() ?? '';
  for (const line of lines) post(line);
  if (left.characters <= 0) flush();
}

/** Posts a line that has no line break yet. */
export function flush() {
  if (partialLine) post(partialLine);
  partialLine = '';
}
