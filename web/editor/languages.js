// Indentation, completion and highlighting for each language.
import { autocompletion } from '@codemirror/autocomplete';
import { indentService, indentUnit, syntaxHighlighting, syntaxTree } from '@codemirror/language';
import { EditorState } from '@codemirror/state';
import { tagHighlighter, tags } from '@lezer/highlight';

/** @typedef {'lab' | 'design' | 'python' | 'javascript' | 'typescript' | 'yaml'} Language */
/**
 * Takes a Lab source split at the caret. Returns JSON: null, or the offset of the word there and its completions.
 * @typedef {(before: string, after: string) => string} Complete
 */

/** The classes are those of the Lab's tokens, so that all languages share one palette. */
const highlighter = tagHighlighter([
  { tag: tags.keyword, class: 'is-keyword' },
  { tag: [tags.function(tags.definition(tags.variableName)), tags.definition(tags.propertyName)], class: 'is-message' },
  { tag: [tags.className, tags.typeName], class: 'is-state' },
  { tag: [tags.literal, tags.null], class: 'is-literal' },
  { tag: tags.comment, class: 'is-comment' },
]);

/**
 * Returns the support for a language that needs no download.
 * @param {Language} language
 * @param {Complete} complete
 */
export function languageBasics(language, complete) {
  return [
    indentUnit.of(language === 'python' ? '    ' : '  '),
    autocompletion({
      defaultKeymap: false,
      selectOnOpen: false,
      icons: false,
      maxRenderedOptions: 6,
      activateOnTypingDelay: 0,
      interactionDelay: 0,
    }),
    language === 'lab' ? lab(complete) : syntaxHighlighting(highlighter),
    // A design has the braces and comments of the Lab's language, but not its words.
    language === 'design' ? lab(() => 'null') : [],
    language === 'python' ? members('self') : [],
    language === 'javascript' || language === 'typescript' ? members('this') : [],
  ];
}

/**
 * Downloads the parser of a language. The Lab's language has none, because the application supplies its tokens.
 * @param {Language} language
 */
export function loadLanguage(language) {
  if (language === 'python') return import('@codemirror/lang-python').then((pack) => pack.python());
  if (language === 'javascript') return import('@codemirror/lang-javascript').then((pack) => pack.javascript());
  if (language === 'typescript')
    return import('@codemirror/lang-javascript').then((pack) => pack.javascript({ typescript: true }));
  // JSON is a subset of YAML.
  if (language === 'yaml') return import('@codemirror/lang-yaml').then((pack) => pack.yaml());
  return undefined;
}

/**
 * Completes a method's receiver and those of its members that the source already uses. The language packs do neither.
 * @param {'self' | 'this'} receiver
 */
function members(receiver) {
  /** @type {import('@codemirror/autocomplete').CompletionSource} */
  const autocomplete = (context) => {
    const word = context.matchBefore(/[\w.]+/);
    if (!word || /Comment|String/.test(syntaxTree(context.state).resolveInner(context.pos, -1).name)) return null;
    if (receiver.startsWith(word.text)) return { from: word.from, options: [{ label: receiver, boost: 99 }] };
    if (!word.text.startsWith(`${receiver}.`)) return null;
    const uses = [...context.state.doc.toString().matchAll(new RegExp(`\\b${receiver}\\.(\\w+)`, 'g'))];
    const names = new Set(uses.filter(({ index }) => index !== word.from).map(([, name]) => name));
    return {
      from: word.from + receiver.length + 1,
      options: [...names].map((label) => ({ label })),
      validFor: /^\w*$/,
    };
  };
  const data = [{ autocomplete }];
  return EditorState.languageData.of(() => data);
}

/** @param {Complete} complete */
function lab(complete) {
  /**
   * @param {import('@codemirror/autocomplete').CompletionContext} context
   * @returns {import('@codemirror/autocomplete').CompletionResult | null}
   */
  const autocomplete = ({ state, pos }) => {
    const found = /** @type {[number, string[]] | null} */ (
      JSON.parse(complete(state.sliceDoc(0, pos), state.sliceDoc(pos)))
    );
    if (!found) return null;
    const [from, words] = found;
    // With `update`, the list follows each key at once, so that a quick Tab finds it.
    return {
      from,
      options: words.map((label) => ({ label })),
      filter: false,
      update: (...args) => autocomplete(args[3]),
    };
  };
  const data = [{ autocomplete, commentTokens: { line: '//' }, indentOnInput: /^\s*\}$/ }];
  return [EditorState.languageData.of(() => data), indentService.of(indentByBraces)];
}

/**
 * Indents a line like the previous one: one level more after an opening brace, and one less for a closing brace.
 * @param {import('@codemirror/language').IndentContext} context
 * @param {number} offset
 */
function indentByBraces(context, offset) {
  const line = context.lineAt(offset);
  if (line.from === 0 && context.simulatedBreak === null) return 0;
  let previous = context.lineAt(line.from === context.simulatedBreak ? line.from : line.from - 1, -1);
  while (previous.from > 0 && !previous.text.trim()) previous = context.lineAt(previous.from - 1, -1);
  const opens = /\{\s*(\/\/.*)?$/.test(previous.text);
  const closes = /^\s*\}/.test(context.textAfterPos(offset));
  return Math.max(0, context.lineIndent(previous.from, -1) + (Number(opens) - Number(closes)) * context.unit);
}
