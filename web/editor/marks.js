// Draws what the application knows about a source: its tokens, its problems and its marked lines.
import { RangeSet, StateEffect, StateField } from '@codemirror/state';
import { Decoration, EditorView, GutterMarker, gutterLineClass } from '@codemirror/view';

/** @typedef {import('@codemirror/state').Text} Text */
/** @typedef {[from: number, to: number, className: string]} Token */
/** @typedef {[line: number, className: string, note?: string | null]} Line */
/** @typedef {({from: number, to: number} | {line: number}) & {severity: 'error' | 'warning', message: string}} Problem */

/** @type {import('@codemirror/state').StateEffectType<Token[]>} */
export const setTokens = StateEffect.define();
/** @type {import('@codemirror/state').StateEffectType<Line[]>} */
export const setLines = StateEffect.define();

/**
 * Returns the line with a number, or the nearest one.
 * @param {Text} doc
 * @param {number} line
 */
export const lineAt = (doc, line) => doc.line(Math.max(1, Math.min(line, doc.lines)));

/**
 * Converts problems to CodeMirror's diagnostics.
 * @param {Text} doc
 * @param {Problem[]} problems
 * @returns {import('@codemirror/lint').Diagnostic[]}
 */
export function diagnostics(doc, problems) {
  return problems.map((problem) => {
    const { from, to } = 'line' in problem ? codeOf(lineAt(doc, problem.line)) : problem;
    const { severity, message } = problem;
    return { from: Math.min(from, doc.length), to: Math.min(to, doc.length), severity, message };
  });
}

/**
 * Returns the range of a line without its indentation.
 * @param {import('@codemirror/state').Line} line
 */
const codeOf = ({ to, text }) => ({ from: to - text.trimStart().length, to });

/**
 * Defines decorations that an effect replaces, and that move with the text until then.
 * @template T
 * @param {import('@codemirror/state').StateEffectType<T[]>} type
 * @param {(item: T, doc: Text) => import('@codemirror/state').Range<Decoration> | []} decorate
 */
function decorations(type, decorate) {
  return StateField.define({
    create: () => Decoration.none,
    update(previous, { effects, changes, newDoc }) {
      const items = /** @type {T[] | undefined} */ (effects.find((effect) => effect.is(type))?.value);
      return items
        ? Decoration.set(
            items.flatMap((item) => decorate(item, newDoc)),
            true,
          )
        : previous.map(changes);
    },
    provide: (field) => EditorView.decorations.from(field),
  });
}

const tokens = decorations(setTokens, ([from, to, name], doc) =>
  from < to && to <= doc.length ? Decoration.mark({ class: name }).range(from, to) : [],
);
// A note is an attribute that the theme displays, so it is never part of the text.
const lines = decorations(setLines, ([line, name, note], doc) =>
  line >= 1 && line <= doc.lines
    ? Decoration.line({ class: name, attributes: note ? { [`data-${name}`]: note } : {} }).range(doc.line(line).from)
    : [],
);

class NumberClass extends GutterMarker {
  /** @param {string} name */
  constructor(name) {
    super();
    this.elementClass = `number-${name}`;
  }

  /** @param {GutterMarker} other */
  eq(other) {
    return this.elementClass === other.elementClass;
  }
}

/** Repeats the classes of a line on its number, with the prefix `number-`. */
const numbers = gutterLineClass.compute([lines], (state) => {
  /** @type {import('@codemirror/state').Range<GutterMarker>[]} */
  const markers = [];
  state.field(lines).between(0, state.doc.length, (from, _, { spec }) => {
    markers.push(new NumberClass(spec.class).range(from));
  });
  return RangeSet.of(markers, true);
});

export const marks = [tokens, lines, numbers];
