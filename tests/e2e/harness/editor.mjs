// Reads and edits the source in the Lab's editor. Only its visible lines are in the DOM, so these use CodeMirror's view.

/** @typedef {import('playwright-core').Page} Page */

/**
 * Returns the editable element.
 * @param {Page} page
 */
export const editor = (page) => page.locator('#program');

/** @param {Page} page */
const editable = (page) => page.locator('#program:not([aria-readonly])');

/** @param {Page} page */
export const source = (page) => editor(page).evaluate(({ editorView }) => editorView.state.doc.toString());

/**
 * Returns the selected text.
 * @param {Page} page
 */
export const selection = (page) =>
  editor(page).evaluate(({ editorView: { state } }) =>
    state.sliceDoc(state.selection.main.from, state.selection.main.to),
  );

/**
 * Focuses the editor and replaces its source in one edit.
 * @param {Page} page
 * @param {string} text
 */
export const setSource = (page, text) =>
  editable(page).evaluate(({ editorView }, insert) => {
    editorView.focus();
    editorView.dispatch({ changes: { from: 0, to: editorView.state.doc.length, insert } });
  }, text);

/**
 * Focuses the editor, selects a range and scrolls to it.
 * @param {Page} page
 * @param {number} anchor
 * @param {number} [head]
 */
export const select = (page, anchor, head = anchor) =>
  editable(page).evaluate(
    ({ editorView }, selection) => {
      editorView.focus();
      editorView.dispatch({ selection, scrollIntoView: true });
    },
    { anchor, head },
  );

/**
 * Puts the caret after the first occurrence of a text.
 * @param {Page} page
 * @param {string} text
 */
export async function caretAfter(page, text) {
  await editable(page).waitFor();
  const start = (await source(page)).indexOf(text);
  if (start < 0) throw new Error(`the source does not contain "${text}"`);
  await select(page, start + text.length);
}

/**
 * Returns the numbers of the lines that have a class, such as `acts`, including those that are scrolled out of view.
 * @param {Page} page
 * @param {string} name
 */
export const markedLines = (page, name) =>
  editor(page).evaluate(({ editorView: { state, constructor } }, name) => {
    const lines = [];
    for (const set of state.facet(constructor.decorations)) {
      set.between?.(0, state.doc.length, (from, _, { spec }) => {
        if (spec.class === name) lines.push(state.doc.lineAt(from).number);
      });
    }
    return lines;
  }, name);

/**
 * Pastes a text into an element.
 * @param {import('playwright-core').Locator} target
 * @param {string} text
 */
export const paste = (target, text) =>
  target.evaluate((element, text) => {
    const clipboardData = new DataTransfer();
    clipboardData.setData('text/plain', text);
    element.dispatchEvent(new ClipboardEvent('paste', { clipboardData, bubbles: true, cancelable: true }));
  }, text);
