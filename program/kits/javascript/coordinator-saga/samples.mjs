// Supplies placeholders for the results that are not declared, and finds the other values that the code may expect.
import { NAME, framesOf, placeholder } from './values.mjs';

/** @import { Call, Execution } from './execution.mjs' */
/** @import { Recorder } from './recorder.mjs' */

/** @typedef {{ path: string, name: string, fields: string[], lines: Set<number>, hasFields: boolean }} Part A result, or a field of one. */

const LARGE = 1e13;
const MAX_LITERALS = 30;
const MAX_FIELD_DEPTH = 8;
/** The names of fields on which code usually branches. */
const STATUS =
  /^(is_?)?(ok|success(ful)?|succeeded|failed|failure|status(_?code)?|errors?|state|outcome|approved|accepted|declined|rejected|valid)$/i;
const LITERAL = String.raw`['"\x60][^'"\x60\n]*['"\x60]|-?\b\d[\d.]*|\bnull\b|\bundefined\b`;
const OPERATOR = String.raw`(?:[=!]==?(?!=)|\s[<>]=?\s|\sinstanceof\s)`;
/** The arguments of a call, with up to three further levels of parentheses. */
const ARGUMENTS = String.raw`\((?:[^()]|\((?:[^()]|\((?:[^()]|\([^()]*\))*\))*\))*\)`;
/** Captures a variable, and the value that it receives or stores, unless that value is awaited. */
const ASSIGNMENT = new RegExp(String.raw`([${NAME}]+)(?:\s*\+?=(?![=>]|\s*await\b)|\.(?:push|add|set)\()([^;]*)`, 'g');

/** Returns whether code compares an operand, other than with null, or looks it up in a table. @param {string} code @param {string} operand A pattern. */
function compares(code, operand) {
  const left = String.raw`${operand}\s*${OPERATOR}(?!\s*(?:null|undefined)\b)`;
  const right = String.raw`(?:${OPERATOR}|['"] in |(?:\bswitch|\.includes|\.has|\.test)\s*\()\s*${operand}(?![${NAME}.]|\?\.)`;
  const index = String.raw`[${NAME})]\[${operand}(?<![iI]d)\](?!\s*=[^=])`;
  return new RegExp(`${left}|${right}|${index}`).test(code.replace(/(^|\s)\/\/.*/, ''));
}

/** @param {string} name */
const escaped = (name) => name.replace(/\W/g, '\\$&');

/** @param {string} literal */
const valueOf = (literal) =>
  /^['"`]/.test(literal) ? literal.slice(1, -1) : /\d/.test(literal) ? Number(literal) : { null: null }[literal];

/** Returns the literals that follow a pattern. @param {string} code @param {string} before */
const literalsIn = (code, before) =>
  [...code.matchAll(new RegExp(String.raw`(?:${before})\s*(${LITERAL})`, 'g'))].map((it) => valueOf(it[1]));

export class Samples {
  /** @type {Map<string, Part>} */
  #parts = new Map();
  /** @type {Set<string>} */
  uses = new Set();

  /** @param {Recorder} recorder */
  constructor(recorder) {
    this.recorder = recorder;
    this.sources = recorder.host.sources();
    this.code = `${recorder.declaration.succeeded ?? ''}\n${recorder.declaration.saga}`;
    /** @type {unknown[]} */
    this.compared = literalsIn(this.code, '==|!=|case');
  }

  /** Returns the result of a call without a declared one. @param {Execution} execution @param {string} name @param {string} key @param {number} line */
  result({ trace: { variation, inputs } }, name, key, line) {
    const isVaried = variation && 'value' in variation && (variation.at ?? inputs.length - 1) === inputs.length - 1;
    /** @type {Map<string, unknown>} */
    const created = new Map();
    /** @param {string[]} fields @returns {unknown} */
    const part = (fields) => {
      const path = [`${name}:${line}`, ...fields].join('.');
      if (!variation) this.#use(path, name, fields, line);
      if (isVaried && (variation.path ? variation.path === path : this.#parts.get(path)?.hasFields === false)) {
        // Large numbers differ from each other, so that their differences are large too.
        return [LARGE, -LARGE].includes(variation.value)
          ? variation.value * ([...this.#parts.keys()].indexOf(path) + 1)
          : variation.value;
      }
      /** @param {string} field */
      const read = (field) => {
        // The kit itself reads these two.
        if (field === 'emit' || field === 'constructor' || fields.length === MAX_FIELD_DEPTH) return created.get(path);
        if (!variation) /** @type {Part} */ (this.#parts.get(path)).hasFields = true;
        return part([...fields, field]);
      };
      if (!created.has(path)) created.set(path, placeholder(key, read));
      return created.get(path);
    };
    return part([]);
  }

  /** Reports a comparison that the source shows, because no replay may guess the other operand. @param {string} path @param {string} name @param {string[]} fields @param {number} callLine */
  #use(path, name, fields, callLine) {
    const { recorder } = this;
    const field = fields.at(-1);
    const stack = field ? new Error().stack : '';
    if (this.uses.has(path + stack)) return;
    this.uses.add(path + stack);
    const line = recorder.lineIn(stack) || callLine;
    const part = this.#parts.get(path) ?? { path, name, fields, lines: new Set(), hasFields: false };
    this.#parts.set(path, part);
    part.lines.add(line);

    const frames = framesOf(stack).map((it) => ({ ...it, source: this.sources.get(recorder.host.fileOf(it.url)) }));
    const reader = frames.find((it) => it.source?.lines[it.line - 1]);
    const text = reader?.source?.lines[reader.line - 1] ?? recorder.place.lines[line - 1] ?? '';
    const unreadable = reader?.source?.problem ?? recorder.place.problem;
    if (unreadable) recorder.problem(line, unreadable);

    const variable = this.#variable(part, line);
    const isTested = STATUS.test(field ?? '') || compares(text, this.#operand(part));
    const tested = isTested ? line : variable && this.#lineAfter(line, (it) => compares(it, variable));
    if (tested) recorder.problem(tested, this.problem(path).message);
    if (field && field !== 'id')
      recorder.notes.add(
        `The result of \`${name}\` is not declared, and is assumed to have every field that the code reads`,
      );
  }

  /** Returns a pattern for the expression that yields a part. @param {Part} part */
  #operand({ name, fields }) {
    const call = String.raw`(?:await )?[${NAME}.]*(?<![${NAME}])${escaped(this.recorder.declaration.calls.get(name)?.key ?? name)}${ARGUMENTS}`;
    return fields.length > 0
      ? String.raw`(?:[${NAME}.?]*|\(${call}\)[${NAME}.?]*)\.${escaped(String(fields.at(-1)))}`
      : String.raw`(?:${call}|\(${call}\))`;
  }

  /** Returns a pattern for the variable to which a line assigns a part, if it does. @param {Part} part @param {number} line */
  #variable(part, line) {
    const assigned = String.raw`([${NAME}]+)\s*=\s*${this.#operand(part)}\s*(?:;|$)`;
    const destructured = String.raw`[{,]\s*(?=${escaped(part.fields.at(-1) ?? '=')}(?![${NAME}]))(?:[${NAME}]+:\s*)?([${NAME}]+)[^=;]*\}\s*=[^=>]`;

    // A formatter may break an assignment after its `=`, and between its arguments.
    const { lines } = this.recorder.place;
    const [above = '', own = ''] = [lines[line - 2], lines[line - 1]];
    const start = /=\s*$/.test(above) ? above + own : own;
    const assignment = new RegExp(assigned, 'm').exec([start, ...lines.slice(line)].join('\n'));
    const name =
      assignment && assignment.index < start.length ? assignment[1] : new RegExp(destructured).exec(start)?.[1];
    return name && String.raw`(?<![${NAME}.])${escaped(name)}`;
  }

  /** Returns the first line that passes a test, from this one to the end of its top-level block, or 0. @param {number} line @param {(text: string) => boolean} test */
  #lineAfter(line, test) {
    const rest = this.recorder.place.lines.slice(line - 1);
    const index = rest.findIndex((text) => /^\};?\s*$/.test(text) || test(text));
    return index >= 0 && test(rest[index]) ? line + index : 0;
  }

  /** Returns the parts of a call's result that the code may use. @param {Call} call */
  partsOf({ declared, line }) {
    const parts = [...this.#parts.values()].filter(({ path }) => `${path}.`.startsWith(`${declared.name}:${line}.`));
    const seemsUnused =
      parts.length === 1 && /^\s*await [^()=]+\([^()]*\)(\.catch\(.*)?;/.test(this.recorder.place.lines[line - 1]);
    return parts.map((part) => ({ ...part, seemsUnused }));
  }

  /** Returns the values that take the place of a placeholder in replays. */
  alternatives() {
    const sources = [this.recorder.place, ...this.sources.values()];
    // The written text has the constants of enums and types, and the lines show those that follow an annotation.
    const all = [this.code, ...sources.flatMap(({ text, lines }) => [text, ...lines])].join('\n');
    const constants = literalsIn(all, String.raw`\b[A-Z]\w*\s*[=:]|= (?:new Set\()?\[`);
    const literals = [...new Set([...literalsIn(all, '==|!=|case'), ...constants])].slice(0, MAX_LITERALS);
    // A result that is spread into another object has no field that is read.
    const fields = [
      ...this.code.matchAll(new RegExp(String.raw`\.(?!then|to[A-Z])(\w+)\b(?!\()(?:\s*[=!]==?\s*(${LITERAL}))?`, 'g')),
    ];
    const record = Object.fromEntries(fields.map(([, key, literal]) => [key, literal ? valueOf(literal) : true]));
    return [
      ...new Set([
        false,
        undefined,
        true,
        LARGE,
        -LARGE,
        ['item'],
        new Error('failed'),
        () => true,
        record,
        ...literals,
      ]),
    ];
  }

  /** Returns a problem for a branch that no replay has taken either, if its test computes with a field of a placeholder. @param {{ line: number, test: string }[]} exits */
  untaken(exits) {
    const { host, place } = this.recorder;
    const remaining = exits.length > 0 ? (host.unreached?.().exits ?? []) : [];
    for (const { line, test } of remaining.filter(
      (it) => /[\w)\]][([]/.test(it.test) && exits.some((other) => other.line === it.line),
    )) {
      for (const { path, fields, lines } of this.#parts.values()) {
        if (/^(_?id)?$/.test(fields.at(-1) ?? '') || Math.min(...lines) > line) continue;
        const names = [escaped(String(fields.at(-1)))];
        const depends = (/** @type {string} */ text) =>
          new RegExp(String.raw`(?<![${NAME}])(${names.join('|')})(?![${NAME}])`).test(text);
        for (const text of place.lines.slice(Math.min(...lines) - 1, line)) {
          for (const [, name, value] of text.matchAll(ASSIGNMENT)) if (depends(value)) names.push(escaped(name));
        }
        if (depends(test)) return { line, message: `no run takes this branch, and ${this.problem(path).message}` };
      }
    }
    return undefined;
  }

  /** @param {string} path */
  problem(path) {
    const part = /** @type {Part} */ (this.#parts.get(path));
    const isTest = (/** @type {string} */ text) => /\b(if|while|switch)\b|&&|\|\||\?\s/.test(text);
    const lines = [...part.lines];
    const variable = this.#variable(part, lines[0]);
    const later =
      variable &&
      this.#lineAfter(lines[0], (text) => isTest(text) && new RegExp(`${variable}(?![${NAME}])`).test(text));
    const line = later || (lines.find((it) => isTest(this.recorder.place.lines[it - 1])) ?? lines[0]);
    const subject = `${part.fields.length > 0 ? `\`${part.fields.join('.')}\` of ` : ''}the result of \`${part.name}\``;
    return {
      line,
      message: `the code depends on ${subject}, which is only a placeholder; declare \`results\` with oneOf(a, b), or \`refusals\` with returns(value)`,
    };
  }
}
