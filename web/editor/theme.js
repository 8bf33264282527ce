// The editor's styles. The colours are the page's variables, so they follow its light or dark theme.
import { EditorView } from '@codemirror/view';

/** @param {string} colour */
const underline = (colour) => ({
  backgroundImage: 'none',
  paddingBottom: 0,
  textDecoration: `underline wavy var(${colour}) 1px`,
  textUnderlineOffset: '3px',
});
/** @param {string} colour */
const tinted = (colour) => ({ background: `var(${colour}-soft)`, color: `var(${colour})`, fontWeight: 700 });
/** @param {string} colour */
const bar = (colour) => ({ background: `var(${colour}-soft)`, boxShadow: `inset 3px 0 var(${colour})` });
const control = {
  minHeight: '28px',
  border: '1px solid var(--line-strong)',
  borderRadius: 'var(--radius-small)',
  background: 'var(--raised)',
  color: 'var(--ink)',
  fontSize: 'inherit',
};

export const theme = EditorView.theme({
  '&': { height: '100%', color: 'var(--ink)' },
  // The surrounding `.editor` shows the focus.
  '&.cm-focused, .cm-content': { outline: 'none' },
  '.cm-scroller': { font: 'inherit', overflow: 'auto' },
  '.cm-content': { padding: 'var(--gap-2) 0 var(--gap-6)', caretColor: 'var(--ink)' },
  '.cm-line': { padding: '0 var(--gap-4) 0 calc(1ch + var(--hang, 0ch))', textIndent: 'calc(-1 * var(--hang, 0ch))' },
  '.cm-content ::selection': { background: 'color-mix(in srgb, var(--accent) 30%, transparent)' },
  '.cm-specialChar': { color: 'var(--violation)' },
  '&.cm-focused .cm-matchingBracket': { background: 'none', outline: '1px solid var(--line-strong)' },
  '&.cm-focused .cm-nonmatchingBracket': { background: 'none' },

  '.is-keyword': { color: 'var(--voting)', fontWeight: 600 },
  '.is-message': { color: 'var(--decision)' },
  '.is-state': { color: 'var(--commit)' },
  '.is-literal': { color: 'var(--pre-commit)' },
  '.is-comment': { color: 'var(--ink-soft)', fontStyle: 'italic' },

  '.cm-gutters': { border: 'none', background: 'var(--surface)', color: 'var(--ink-soft)' },
  '.cm-lineNumbers .cm-gutterElement': { position: 'relative', padding: '0 1ch 0 1.75ch' },
  '.is-cause, .crashed, .never-ran': { background: 'var(--violation-soft)' },
  '.never-ran::after': {
    content: 'attr(data-never-ran)',
    marginLeft: '3ch',
    color: 'var(--violation)',
    font: '600 13px var(--font)',
  },
  '.cm-line.crashed::after': { content: '"✕ " attr(data-crashed)' },
  '.cm-line.banner::before': { content: '"✕ " attr(data-banner)' },
  '.number-banner': { display: 'flex', alignItems: 'end', justifyContent: 'end' },
  '.cm-line.crashed::after, .cm-line.banner::before': {
    display: 'block',
    margin: '0 calc(-1 * var(--gap-4)) 0 -1ch',
    padding: '2px var(--gap-2)',
    background: 'var(--violation)',
    color: 'var(--surface)',
    font: '600 13px/20px var(--font)',
  },
  // The preview of a fix. The signs take the place of a line's padding.
  '.cm-line.removes': { color: 'var(--ink-soft)', textDecoration: 'line-through' },
  '.cm-line.removes::before': {
    content: '"−"',
    display: 'inline-block',
    width: '1ch',
    marginLeft: '-1ch',
    color: 'var(--violation)',
  },
  '.cm-line.adds::after': {
    content: 'attr(data-adds)',
    // Unlike a block, an inline block does not inherit the line through a removed line.
    display: 'inline-block',
    width: 'calc(100% + 1ch + var(--gap-4))',
    margin: '0 calc(-1 * var(--gap-4)) 0 -1ch',
    background: 'var(--commit-soft)',
    color: 'var(--ink)',
    verticalAlign: 'top',
  },
  '.acts': { background: 'var(--accent-soft)' },
  '.to-edit': { background: 'var(--doubt-soft)' },
  '.number-acts': bar('--accent'),
  '.number-to-edit': bar('--doubt'),
  '.number-has-remark': { color: 'var(--ink)', fontWeight: 700 },
  '.number-has-remark::before': { content: '"◦"', position: 'absolute', left: '0.6ch' },
  '.number-has-warning': tinted('--doubt'),
  '.number-has-error': tinted('--violation'),
  '@media (forced-colors: active)': { '.acts, .to-edit, .is-cause, .crashed': { outline: '1px solid Highlight' } },

  '.supplied': {
    // A column of code is 0.6em wide. The spare one keeps the caret on the same line.
    maxWidth: 'calc(100% - (var(--indent) + 1) * 0.6em)',
    minHeight: '24px',
    margin: '0 0 0 calc(var(--indent) * 0.6em)',
    padding: '0 var(--gap-2)',
    border: '1px dashed var(--line-strong)',
    borderRadius: 'var(--radius-small)',
    background: 'var(--sunken)',
    color: 'var(--ink-soft)',
    font: '1em/22px var(--font)',
    textAlign: 'left',
    verticalAlign: 'top',
    cursor: 'pointer',
  },
  '.supplied:hover': { borderColor: 'var(--accent)', color: 'var(--ink)' },

  '.cm-lintRange-warning': underline('--doubt'),
  '.cm-lintRange-error': underline('--violation'),
  '.cm-lintPoint:after': { borderBottomColor: 'var(--violation)' },
  '.cm-lintPoint-warning:after': { borderBottomColor: 'var(--doubt)' },
  '.cm-diagnostic': { maxWidth: 'min(32rem, 80vw)', font: 'var(--text-small) var(--font)' },
  '.cm-diagnostic-warning': { borderLeftColor: 'var(--doubt)' },
  '.cm-diagnostic-error': { borderLeftColor: 'var(--violation)' },

  '.cm-tooltip': {
    border: '1px solid var(--line-strong)',
    borderRadius: 'var(--radius-small)',
    background: 'var(--raised)',
    boxShadow: 'var(--shadow)',
    overflow: 'hidden',
  },
  '.cm-tooltip.cm-tooltip-autocomplete > ul': { minWidth: '10em', maxHeight: 'none', fontFamily: 'inherit' },
  '.cm-tooltip.cm-tooltip-autocomplete > ul > li': { padding: '2px var(--gap-2)', lineHeight: 'inherit' },
  '.cm-tooltip.cm-tooltip-autocomplete > ul > li:is(:hover, [aria-selected])': {
    background: 'var(--accent-soft)',
    color: 'inherit',
  },

  '.cm-panels': { zIndex: 1, background: 'var(--sunken)', color: 'var(--ink)', fontFamily: 'var(--font)' },
  '.cm-panels-top': { borderBottom: '1px solid var(--line)' },
  '.cm-textfield, .cm-button, .cm-button:active': control,
  '.cm-panel.cm-search': { paddingRight: '32px' },
  '.cm-panel.cm-search label': { display: 'inline-flex', alignItems: 'center', gap: '2px', fontSize: 'inherit' },
  // It selects every match, but the editor has one selection.
  '.cm-panel.cm-search [name=select]': { display: 'none' },
  '.cm-panel.cm-search [name=close]': { minWidth: '24px', minHeight: '24px' },
  '.cm-searchMatch': { background: 'var(--doubt-soft)' },
  '.cm-searchMatch-selected': { outline: '1px solid var(--doubt)' },
});
