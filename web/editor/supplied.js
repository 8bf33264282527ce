// Tells the supplied code of a task from the part to write and from the learner's own. Lines count from 1.
//
// A source is split into blocks by its blank lines and indentation, so that an unfinished edit needs no parser. A block is
// supplied only if the starter has exactly the same one, so text that is split in an unexpected way stays in view.

/**
 * @typedef {object} Task
 * @property {string} starter
 * @property {string} answer
 */
/**
 * A top-level statement, or a part of a class: its head, a group of fields or a method.
 * @typedef {object} Block
 * @property {number} first
 * @property {string[]} lines
 * @property {string} owner The name of the class, or an empty string.
 */
/** @typedef {{first: number, last: number}} Lines */

/** The length of the shortest fold. A shorter one would save no room. */
const MIN_FOLD = 6;

const CLASS = /^class (\w+)/;
const FUNCTION = /^(?:def|function) (\w+)/;
const METHOD = /^ {4}def (\w+)|^ {2}(?:get )?(\w+)\(.*\) \{/;
const CONSTANT = /^(?:const )?(\w+)(?::.*)? = /;
const CALL = /^(\w+)\(/;
/** A line that has only a comment or a docstring. A JSDoc comment with types counts as code. */
const PROSE = /^\s*(#|\/\/|"""|\/\*\*[^@]*$)/;
const COMMENT = /(^|\s)(#|\/\/) /;

/**
 * Returns the runs of supplied lines in `text`, and the line at which to start work.
 * @param {string} text
 * @param {Task} task
 */
export function outline(text, task) {
  const blocks = split(text);
  const supplied = suppliedKeys(task);
  const keys = blocks.map(key);
  // Of two equal blocks, one is the learner's copy.
  const isSupplied = (/** @type {string} */ key) => supplied.has(key) && keys.indexOf(key) === keys.lastIndexOf(key);
  const work = blocks.filter((_, index) => !isSupplied(keys[index]));

  const shown = new Set([...work, ...context(blocks, work)]);
  const folds = runs(blocks, (block) => !shown.has(block));

  return { folds: folds.filter(({ first, last }) => last - first + 1 >= MIN_FOLD), start: start(work, task) };
}

/**
 * Returns the blocks that are needed to do the work: the file's comments and constants, the states and fields of the
 * classes that have work, and the classes that those name, such as a base class.
 * @param {Block[]} blocks
 * @param {Block[]} work
 */
function context(blocks, work) {
  const notes = blocks.filter(
    (block) => !block.owner && (code(block) === '' || block.lines.some((line) => CONSTANT.test(line))),
  );

  const owners = new Set(work.map(({ owner }) => owner));
  const heads = blocks.filter((block) => block.owner && owners.has(block.owner) && !isRoutine(block));

  const words = new Set([...work, ...heads].flatMap((block) => code(block).match(/\w+/g) ?? []));
  const named = blocks.filter(({ owner }) => words.has(owner) && !owners.has(owner));
  return [...notes, ...heads, ...named];
}

/**
 * Returns the names of the definitions in some lines. The methods of a class whose head is among them are left out.
 * @param {string[]} lines
 */
export function definitions(lines) {
  const names = new Set();
  let isInside = false;
  for (const line of lines) {
    const found = CLASS.exec(line) ?? FUNCTION.exec(line) ?? CALL.exec(line) ?? (isInside ? null : METHOD.exec(line));
    if (found) names.add(found[1] ?? found[2]);
    if (/^(import|from) /.test(line)) names.add('imports');
    isInside ||= /^\w/.test(line);
  }
  return /** @type {string[]} */ ([...names]);
}

/**
 * Returns the keys of the starter's blocks that the model answer leaves as they are.
 * @param {Task} task
 */
function suppliedKeys({ starter, answer }) {
  const answerKeys = new Set(split(answer).map(key));
  const answerLines = new Set(answer.split('\n'));
  // Outside functions, the starter has comments of its own, such as that a class is complete.
  const isKept = (/** @type {Block} */ block) =>
    isRoutine(block)
      ? answerKeys.has(key(block))
      : block.lines.every((line) => PROSE.test(line) || answerLines.has(line));
  return new Set(split(starter).filter(isKept).map(key));
}

/**
 * Returns the line of the starter's first instruction in a function, or else of the first function that is not supplied.
 * @param {Block[]} work
 * @param {Task} task
 * @returns {number | undefined}
 */
function start(work, { starter, answer }) {
  const answered = new Set(answer.split('\n'));
  const instructions = new Set(starter.split('\n').filter((line) => COMMENT.test(line) && !answered.has(line)));
  const routines = work.filter(isRoutine);

  for (const { first, lines } of routines) {
    const index = lines.findIndex((line) => instructions.has(line));
    if (index >= 0) return first + index;
  }
  return routines[0]?.first;
}

/**
 * Splits a source into blocks, which neither start nor end with a blank line.
 * @param {string} text
 */
function split(text) {
  /** @type {Block[]} */
  const blocks = [];
  const lines = text.split('\n');
  let memberIndent = 0;

  for (const [index, line] of lines.entries()) {
    const indent = line.search(/\S/);
    if (indent < 0) continue;

    const block = blocks.at(-1);
    const owner = block?.owner ?? '';
    const endsClass = owner !== '' && line === '}';
    if (owner && memberIndent === 0) memberIndent = indent;

    if (!block || endsClass || (indent <= memberIndent && lines[index - 1].trim() === '')) {
      blocks.push({ first: index + 1, lines: [line], owner: indent > 0 || endsClass ? owner : '' });
      if (indent === 0) memberIndent = 0;
    } else {
      block.lines.push(...lines.slice(block.first - 1 + block.lines.length, index + 1));
    }
    // A comment may precede the head of a class.
    const name = CLASS.exec(line)?.[1];
    if (name) blocks[blocks.length - 1].owner = name;
  }
  return blocks;
}

/**
 * Returns the lines of each run of consecutive blocks that satisfy a test.
 * @param {Block[]} blocks
 * @param {(block: Block) => boolean} test
 */
function runs(blocks, test) {
  /** @type {Lines[]} */
  const found = [];
  let continues = false;
  for (const block of blocks) {
    const last = block.first + block.lines.length - 1;
    const belongs = test(block);
    if (belongs && continues) found[found.length - 1].last = last;
    else if (belongs) found.push({ first: block.first, last });
    continues = belongs;
  }
  return found;
}

/** @param {Block} block */
const key = ({ owner, lines }) => [owner, ...lines].join('\n');

/** @param {Block} block */
const code = ({ lines }) => lines.filter((line) => !PROSE.test(line)).join('\n');

/** @param {Block} block */
const isRoutine = ({ owner, lines }) => lines.some((line) => (owner ? METHOD : FUNCTION).test(line));
