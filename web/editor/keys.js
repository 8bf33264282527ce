// The editor's key bindings, and the hint that tells screen readers what Tab does.
import {
  acceptCompletion,
  closeCompletion,
  currentCompletions,
  moveCompletionSelection,
  selectedCompletion,
  startCompletion,
} from '@codemirror/autocomplete';
import { defaultKeymap, historyKeymap, indentLess, indentMore, insertNewlineAndIndent } from '@codemirror/commands';
import { forceParsing, indentUnit } from '@codemirror/language';
import { search, searchKeymap } from '@codemirror/search';
import { EditorView, keymap } from '@codemirror/view';
import { selectedFolds } from './folds.js';

/** @typedef {import('@codemirror/state').EditorState} EditorState */

const PARSE_TIMEOUT_MS = 1000;

/**
 * Returns the key bindings. Tab indents, except directly after Escape, when it moves the focus.
 * @param {boolean} readOnly
 * @param {HTMLElement} hint Receives a description of what Tab does.
 */
export function keys(readOnly, hint) {
  // CodeMirror's own escape from Tab expires after two seconds, which is too soon for some users.
  let leaves = false;
  /** @param {EditorState} [state] */
  const describe = (state) => {
    const fold = state && selectedFolds(state).length > 0 ? 'Press Enter to show the supplied code. ' : '';
    const text = fold + (readOnly ? 'This program is read-only.' : tabHint(leaves, state));
    if (hint.textContent !== text) hint.textContent = text;
  };
  describe();
  return [
    EditorView.domEventObservers({
      keydown({ key }, { state }) {
        if (key !== 'Shift' && key !== 'Tab') leaves = key === 'Escape' && currentCompletions(state).length === 0;
        describe(state);
      },
      blur(_, { state }) {
        leaves = false;
        describe(state);
      },
    }),
    EditorView.updateListener.of(({ state }) => describe(state)),
    // Only the visible lines are in the DOM, so the browser's own search would miss the others.
    search({ top: true }),
    keymap.of([
      {
        key: 'Tab',
        run: (view) => !leaves && (complete(view) || indent(view)),
        shift: (view) => !leaves && indentLess(view),
      },
      // No completion is selected at first, so that Enter can still end a line.
      { key: 'Enter', run: (view) => acceptCompletion(view) || newLine(view) },
      { key: 'ArrowDown', run: moveCompletionSelection(true) },
      {
        key: 'ArrowUp',
        run: (view) => selectedCompletion(view.state) !== null && moveCompletionSelection(false)(view),
      },
      { key: 'Escape', run: closeCompletion },
      { key: 'Ctrl-Space', run: startCompletion },
      ...defaultKeymap,
      ...historyKeymap,
      ...searchKeymap,
    ]),
  ];
}

/**
 * @param {boolean} leaves
 * @param {EditorState} [state]
 */
function tabHint(leaves, state) {
  const completion = state && (selectedCompletion(state) ?? currentCompletions(state)[0]);
  if (completion) return `Press Tab to insert ${completion.label}.`;
  return leaves ? 'Tab now moves to the next control.' : 'Tab indents. To leave the editor, press Escape and then Tab.';
}

/**
 * Inserts the selected completion, or else the first one.
 * @param {EditorView} view
 */
function complete(view) {
  if (!selectedCompletion(view.state)) moveCompletionSelection(true)(view);
  return acceptCompletion(view);
}

/**
 * Starts an indented line. The indentation depends on the syntax tree, which may lag behind on a slow device.
 * @param {EditorView} view
 */
function newLine(view) {
  forceParsing(view, view.state.doc.length, PARSE_TIMEOUT_MS);
  return insertNewlineAndIndent(view);
}

/**
 * Indents the selected lines, or inserts one level of indentation at the caret.
 * @param {EditorView} view
 */
function indent(view) {
  const { state } = view;
  if (state.readOnly) return false;
  if (!state.selection.main.empty) return indentMore(view);
  view.dispatch(state.replaceSelection(state.facet(indentUnit)), { scrollIntoView: true, userEvent: 'input' });
  return true;
}
