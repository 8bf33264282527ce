// Folds the supplied code of a task. A fold covers whole lines, and opens before its text can be selected or deleted.
import { codeFolding, foldEffect, foldedRanges, unfoldAll, unfoldEffect } from '@codemirror/language';
import { EditorState, Prec } from '@codemirror/state';
import { EditorView, keymap } from '@codemirror/view';
import { lineAt } from './marks.js';
import { definitions, outline } from './supplied.js';

/** @typedef {import('./supplied.js').Task} Task */
/** @typedef {{from: number, to: number}} Range */
/** @typedef {{lines: number, names: string[], indent: number}} Label */

/** The number of definitions that a fold names. */
const MAX_NAMES = 4;

/**
 * Returns the extensions for the source of a task.
 * @param {Task} task
 */
export function folding(task) {
  return [
    codeFolding({ preparePlaceholder: label, placeholderDOM: placeholder }),
    EditorState.transactionFilter.of(guard),
    EditorState.transactionExtender.of(openTouched),
    EditorView.scrollHandler.of(scrollWithin),
    Prec.high(
      keymap.of([
        { key: 'Enter', run: openAtCaret },
        { key: 'Ctrl-Alt-]', run: unfoldAll },
        { key: 'Ctrl-Alt-[', run: (view) => foldSupplied(view, task) },
      ]),
    ),
  ];
}

/**
 * Folds the supplied code, and puts the caret in the part to write without taking the focus.
 * @param {EditorView} view
 * @param {Task} task
 */
export function foldSupplied(view, task) {
  const { doc } = view.state;
  const { folds, start } = outline(doc.toString(), task);
  const effects = folds.map(({ first, last }) => foldEffect.of({ from: doc.line(first).from, to: doc.line(last).to }));

  const { from, to } = doc.line(start ?? 1);
  view.dispatch({ effects: [...effects, EditorView.scrollIntoView(from, { y: 'center' })], selection: { anchor: to } });
  return true;
}

/**
 * Opens the folds that hide any of some lines.
 * @param {EditorView} view
 * @param {number[]} lines
 */
export function unfoldLines(view, lines) {
  const hiding = lines.flatMap((line) => foldsAt(view.state, lineAt(view.state.doc, line)));
  if (hiding.length > 0) view.dispatch({ effects: opening(hiding) });
}

/**
 * Returns the folds that the selection touches.
 * @param {EditorState} state
 */
export const selectedFolds = (state) => foldsAt(state, state.selection.main);

/**
 * Returns the folds that overlap or adjoin a range.
 * @param {EditorState} state
 * @param {Range} range
 */
function foldsAt(state, range) {
  /** @type {Range[]} */
  const folds = [];
  foldedRanges(state).between(range.from, range.to, (from, to) => void folds.push({ from, to }));
  return folds;
}

/** @param {Range[]} folds */
const opening = (folds) => folds.map((fold) => unfoldEffect.of(fold));

/** @param {EditorView} view */
function openAtCaret(view) {
  const folds = selectedFolds(view.state);
  if (folds.length > 0) view.dispatch({ effects: opening(folds), scrollIntoView: true });
  return folds.length > 0;
}

/**
 * Turns a deletion in or beside a fold into opening it.
 * @param {import('@codemirror/state').Transaction} transaction
 */
function guard(transaction) {
  // A phone's keyboard may report Backspace as typing.
  if (!transaction.isUserEvent('delete') && !transaction.isUserEvent('input.type')) return transaction;

  /** @type {Range[]} */
  const folds = [];
  transaction.changes.iterChangedRanges((from, to) => {
    if (from < to) folds.push(...foldsAt(transaction.startState, { from, to }));
  });
  return folds.length > 0 ? { effects: opening(folds), scrollIntoView: true } : transaction;
}

/**
 * Opens the folds that a transaction edits or selects.
 * @param {import('@codemirror/state').Transaction} transaction
 */
function openTouched({ startState, changes, selection }) {
  const selected = selection?.main;
  /** @type {Range[]} */
  const touched = [];
  foldedRanges(startState).between(0, startState.doc.length, (oldFrom, oldTo) => {
    const from = changes.mapPos(oldFrom, 1);
    const to = changes.mapPos(oldTo, -1);
    const isSelected = selected && selected.from < to && selected.to > from;
    if (from < to && (isSelected || changes.touchesRange(oldFrom, oldTo))) touched.push({ from, to });
  });
  return touched.length > 0 ? { effects: opening(touched) } : null;
}

/**
 * Centres a line by scrolling the editor alone. CodeMirror would also scroll the page.
 * @param {EditorView} view
 * @param {import('@codemirror/state').SelectionRange} range
 * @param {{y: string}} options
 */
function scrollWithin(view, range, { y }) {
  if (y !== 'center') return false;
  const { top, height } = view.lineBlockAt(range.head);
  view.scrollDOM.scrollTop = view.documentPadding.top + top - Math.max(0, view.scrollDOM.clientHeight - height) / 2;
  return true;
}

/**
 * @param {EditorState} state
 * @param {Range} range
 * @returns {Label}
 */
function label(state, { from, to }) {
  const lines = state.sliceDoc(from, to).split('\n');
  return { lines: lines.length, names: definitions(lines), indent: lines[0].search(/\S/) };
}

/**
 * @param {EditorView} _view
 * @param {(event: Event) => void} open
 * @param {Label} label
 */
function placeholder(_view, open, { lines, names, indent }) {
  const shown = names.length > MAX_NAMES ? names.slice(0, MAX_NAMES - 1) : names;
  const listed = shown.join(', ') + (shown === names ? '' : ` and ${names.length - shown.length} more`);

  const button = document.createElement('button');
  // Tab belongs to the editor, so the keyboard reaches a fold with the caret.
  Object.assign(button, {
    type: 'button',
    className: 'supplied',
    tabIndex: -1,
    title: names.join(', '),
    onclick: open,
  });
  button.textContent = `Show ${lines} supplied lines${listed && `: ${listed}`}`;
  button.style.setProperty('--indent', `${indent}`);
  // The button is about to disappear, so it must not take the focus.
  button.onmousedown = (event) => event.preventDefault();
  return button;
}
