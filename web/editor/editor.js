// The Lab's code editor, built on CodeMirror. `lab.html` runs this module before the application, which calls it through
// `web/src/platform/code_editor.rs`. Offsets count UTF-16 code units, and lines count from 1.
import { history, isolateHistory } from '@codemirror/commands';
import { bracketMatching, indentOnInput } from '@codemirror/language';
import { setDiagnostics } from '@codemirror/lint';
import { Compartment, EditorState, Transaction } from '@codemirror/state';
import { EditorView, highlightSpecialChars, lineNumbers, tooltips } from '@codemirror/view';
import { foldSupplied, folding, unfoldLines } from './folds.js';
import { keys } from './keys.js';
import { languageBasics, loadLanguage } from './languages.js';
import { diagnostics, lineAt, marks, setLines, setTokens } from './marks.js';
import { theme } from './theme.js';
import { wrapping } from './wrapping.js';

/**
 * @typedef {object} Source
 * @property {string} text
 * @property {import('./languages.js').Language} language
 * @property {boolean} readOnly
 * @property {boolean} keepsHistory Whether another text is a step that the user can undo.
 * @property {string} label The accessible name.
 * @property {import('./supplied.js').Task | null} task The task that the text solves, whose supplied code is folded.
 * @property {import('./marks.js').Token[]} tokens
 * @property {import('./marks.js').Problem[]} problems
 */

/** The id of the editable element. */
const FIELD = 'program';

class CodeEditor {
  #view;
  #onChange;
  #complete;
  #hint = document.createElement('p');
  #languagePack = new Compartment();
  /** The settings that the current state was created with. */
  #settings = '';
  /** @type {import('./marks.js').Line[]} */
  #lines = [];
  /** @type {import('./marks.js').Line[]} */
  #problemLines = [];
  /**
   * The edited texts that the application has yet to render. A late render of one must not undo the edits after it.
   * @type {Set<string>}
   */
  #unrendered = new Set();

  /**
   * @param {HTMLElement} parent
   * @param {(text: string) => void} onChange
   * @param {import('./languages.js').Complete} complete
   */
  constructor(parent, onChange, complete) {
    this.#onChange = onChange;
    this.#complete = complete;
    this.#view = new EditorView({ parent });
    Object.assign(this.#hint, { id: `${FIELD}-keys`, className: 'visually-hidden', role: 'status' });
    parent.append(this.#hint);
    // Only the visible lines are in the DOM, so tests and benchmarks read the view instead.
    Object.assign(this.#view.contentDOM, { editorView: this.#view });
  }

  /**
   * Shows a source. If its text or settings are not the editor's own, the undo history starts again, unless the
   * source keeps it.
   * @param {string} json A {@link Source}.
   */
  setSource(json) {
    const source = /** @type {Source} */ (JSON.parse(json));
    const text = source.text.replace(/\r\n?/g, '\n');
    const settings = JSON.stringify([source.language, source.readOnly, source.label]);
    const isCurrent = settings === this.#settings && text === this.#view.state.doc.toString();
    if (!isCurrent) {
      if (settings === this.#settings && this.#unrendered.has(text)) return;
      const isStep = source.keepsHistory && settings === this.#settings;
      this.#settings = settings;
      if (isStep) this.#adopt(text);
      else this.#open(source);
    }
    const { state } = this.#view;
    const found = diagnostics(state.doc, source.problems);
    this.#problemLines = found.map(({ from, severity }) => [state.doc.lineAt(from).number, `has-${severity}`]);
    unfoldLines(
      this.#view,
      this.#problemLines.map(([line]) => line),
    );
    this.#view.dispatch(setDiagnostics(state, found), {
      effects: [setTokens.of(source.tokens), this.#markLines()],
      // After an edit, a longer list of problems may have taken the space of the caret's line.
      scrollIntoView: isCurrent && this.#unrendered.size > 0,
    });
    this.#unrendered.clear();
  }

  /** @param {string} json The lines to mark, as an array of `Line`. */
  setLines(json) {
    this.#lines = JSON.parse(json);
    unfoldLines(
      this.#view,
      this.#lines.map(([line]) => line),
    );
    this.#view.dispatch({ effects: this.#markLines() });
  }

  /**
   * Replaces a range as one step that the user can undo.
   * @param {number} from
   * @param {number} to
   * @param {string} text
   */
  replace(from, to, text) {
    const { state } = this.#view;
    if (state.readOnly) return;
    const changes = state.changes({ from: this.#clamp(from), to: this.#clamp(to), insert: text });
    const selection = { anchor: changes.mapPos(this.#clamp(to), 1) };
    this.#view.dispatch({ changes, selection, scrollIntoView: true, annotations: isolateHistory.of('full') });
    this.#view.focus();
  }

  /** @param {string} text The text that replaces the selection, as one step that the user can undo. */
  replaceSelection(text) {
    const { from, to } = this.#view.state.selection.main;
    this.replace(from, to, text);
  }

  /** Returns whether there is nothing but white space outside the selection. */
  isAllSelected() {
    const { state } = this.#view;
    const { from, to } = state.selection.main;
    return (state.sliceDoc(0, from) + state.sliceDoc(to)).trim() === '';
  }

  /**
   * Focuses the editor, selects a range and scrolls to it.
   * @param {number} from
   * @param {number} to
   */
  select(from, to) {
    const selection = { anchor: this.#clamp(from), head: this.#clamp(to) };
    this.#view.dispatch({ selection, effects: this.#scrollTo(selection.anchor) });
    this.#view.focus();
  }

  /** @param {number} line */
  selectLine(line) {
    unfoldLines(this.#view, [line]);
    const { from, to } = lineAt(this.#view.state.doc, line);
    this.select(from, to);
  }

  /**
   * Scrolls to a line, unless the user is editing.
   * @param {number} line
   */
  follow(line) {
    if (this.#view.dom.contains(document.activeElement)) return;
    this.#view.dispatch({ effects: this.#scrollTo(lineAt(this.#view.state.doc, line).from) });
  }

  /**
   * Centres a line, unless the user is editing or the line is well in view.
   * @param {number} line
   */
  centre(line) {
    unfoldLines(this.#view, [line]);
    if (this.#view.dom.contains(document.activeElement)) return;
    const { from } = lineAt(this.#view.state.doc, line);
    const [place, pane] = [this.#view.coordsAtPos(from), this.#view.scrollDOM.getBoundingClientRect()];
    // The margin leaves room for banners, which may not be drawn yet.
    const margin = Math.max(80, pane.height / 4);
    if (place && place.top > pane.top + margin && place.bottom < pane.bottom - margin) return;
    this.#view.dispatch({ effects: EditorView.scrollIntoView(from, { y: 'center' }) });
  }

  /**
   * Centres a line and puts the caret at its end, without taking the focus. Returns false if the editor is hidden.
   * @param {number} line
   */
  reveal(line) {
    unfoldLines(this.#view, [line]);
    const { from, to } = lineAt(this.#view.state.doc, line);
    this.#view.dispatch({ selection: { anchor: to }, effects: EditorView.scrollIntoView(from, { y: 'center' }) });
    return this.#view.dom.clientHeight > 0;
  }

  destroy() {
    this.#settings = '';
    this.#view.destroy();
    this.#hint.remove();
  }

  /**
   * Replaces only the part of the text that differs, which keeps the caret and the scroll position.
   * @param {string} text
   */
  #adopt(text) {
    const old = this.#view.state.doc.toString();
    const most = Math.min(old.length, text.length);
    let [from, end] = [0, 0];
    while (from < most && old[from] === text[from]) from += 1;
    while (from + end < most && old.at(-1 - end) === text.at(-1 - end)) end += 1;
    const changes = { from, to: old.length - end, insert: text.slice(from, text.length - end) };
    this.#view.dispatch({ changes, annotations: [isolateHistory.of('full'), Transaction.remote.of(true)] });
  }

  /** @param {Source} source */
  #open(source) {
    this.#view.setState(EditorState.create({ doc: source.text, extensions: this.#extensions(source) }));
    if (source.task) foldSupplied(this.#view, source.task);
    const settings = this.#settings;
    // If the download fails, the editor still works, without highlighting.
    loadLanguage(source.language)?.then((pack) => {
      if (settings === this.#settings) this.#view.dispatch({ effects: this.#languagePack.reconfigure(pack) });
    }, console.warn);
  }

  /** @param {Source} source */
  #extensions({ language, readOnly, label, task }) {
    return [
      keys(readOnly, this.#hint),
      languageBasics(language, this.#complete),
      this.#languagePack.of([]),
      history(),
      lineNumbers(),
      language === 'python' || language === 'javascript' ? wrapping : EditorView.lineWrapping,
      highlightSpecialChars(),
      indentOnInput(),
      bracketMatching(),
      marks,
      task ? folding(task) : [],
      theme,
      tooltips({ tooltipSpace: (view) => view.dom.getBoundingClientRect() }),
      EditorState.tabSize.of(language === 'python' ? 4 : 2),
      EditorState.readOnly.of(readOnly),
      EditorView.contentAttributes.of({
        id: FIELD,
        tabindex: '0',
        inputmode: readOnly ? 'none' : 'text',
        'aria-label': label,
        'aria-describedby': this.#hint.id,
        'data-opens-links': '',
      }),
      EditorView.updateListener.of(({ docChanged, state, transactions }) => {
        if (!docChanged || transactions.some((it) => it.annotation(Transaction.remote))) return;
        const text = state.doc.toString();
        this.#unrendered.add(text);
        this.#onChange(text);
      }),
    ];
  }

  #markLines() {
    return setLines.of([...this.#lines, ...this.#problemLines]);
  }

  /** @param {number} offset */
  #clamp(offset) {
    return Math.min(offset, this.#view.state.doc.length);
  }

  /** @param {number} offset */
  #scrollTo(offset) {
    return EditorView.scrollIntoView(offset, { yMargin: Math.min(60, this.#view.dom.clientHeight / 3) });
  }
}

Object.assign(globalThis, { CodeEditor });
