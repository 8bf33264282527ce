// Supplies placeholders for the results that are not declared, and finds the other values that the code may expect.
import { Flow } from './flow.mjs';
import { Origins } from './origins.mjs';
import { Program } from './program.mjs';
import { NAME, framesOf, partsOf, placeholder } from './values.mjs';

/** @import { Source } from './browser.mjs' */
/** @import { Declared } from './declaration.mjs' */
/** @import { Call, Execution, Site } from './execution.mjs' */
/** @import { Recorder } from './recorder.mjs' */
/** @import { Node } from './syntax.mjs' */

/**
 * A result, or a field of one.
 * @typedef {object} Part
 * @property {string} path
 * @property {string} name The name of the call.
 * @property {string[]} fields
 * @property {Set<number>} lines The lines of the function's file that make the call or read the field.
 * @property {Set<number>} reached The lines of that file to which it flows from there.
 * @property {boolean} hasFields
 */

const LARGE = 1e13;
const MAX_LITERALS = 30;
const MAX_ARGUMENTS = 20;
const MAX_FIELD_DEPTH = 8;
/** The names of fields on which code usually branches. */
const STATUS =
  /^(is_?)?(ok|success(ful)?|succeeded|failed|failure|status(_?code)?|errors?|state|outcome|approved|accepted|declined|rejected|valid)$/i;
const LITERAL = String.raw`['"\x60][^'"\x60\n]*['"\x60]|-?\b\d[\d.]*|\bnull\b|\bundefined\b`;
/** Captures a variable, and the value that it receives or stores, unless that value is awaited. */
const ASSIGNMENT = new RegExp(String.raw`([${NAME}]+)(?:\s*\+?=(?![=>]|\s*await\b)|\.(?:push|add|set)\()([^;]*)`, 'g');

/** @param {string} name */
const escaped = (name) => name.replace(/\W/g, '\\$&');

/** Returns the names under which the source may call a declared function. @param {Declared} call */
const namesOf = ({ key, real }) => [key, real.name];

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
  /** @type {Map<Source, Origins>} */
  #parsed = new Map();
  /** @type {Set<string>} The parts that have been followed, each with the place from which. */
  #followed = new Set();
  /** @type {Set<string>} The constants that the search has left to the replays. */
  #constants = new Set();
  /** @type {unknown[]} The texts and numbers in the function's arguments. */
  #arguments = [];

  /** @param {Recorder} recorder */
  constructor(recorder) {
    this.recorder = recorder;
    this.sources = recorder.host.sources();
    this.code = `${recorder.declaration.succeeded ?? ''}\n${recorder.declaration.saga}`;
  }

  /** Returns the values with which the function itself, or code that gets a placeholder, compares something. @returns {unknown[]} */
  compared() {
    return [...literalsIn(this.code, '==|!=|case'), ...[...this.#constants].flatMap((it) => literalsIn(it, '^'))];
  }

  /** @param {unknown[]} args The arguments of the function. */
  started(args) {
    const scalars = partsOf(args).filter((it) => typeof it === 'string' || typeof it === 'number');
    this.#arguments = [...new Set(scalars)].slice(0, MAX_ARGUMENTS);
  }

  /** Returns the result of a call without a declared one. @param {Execution} execution @param {string} name @param {string} key @param {Site} site */
  result({ trace: { variation, inputs } }, name, key, site) {
    const isVaried = variation && 'value' in variation && (variation.at ?? inputs.length - 1) === inputs.length - 1;
    /** @type {Map<string, unknown>} */
    const created = new Map();
    /** @param {string[]} fields @returns {unknown} */
    const part = (fields) => {
      const path = [`${name}:${site.line}`, ...fields].join('.');
      if (!variation) this.#use(path, name, fields, site);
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

  /** Notes that the code has got a part. @param {string} path @param {string} name @param {string[]} fields @param {Site} site */
  #use(path, name, fields, site) {
    const { recorder } = this;
    const field = fields.at(-1);
    const stack = field ? String(new Error().stack) : site.stack;
    this.uses.add(field ? path + stack : path);
    if (this.#followed.has(path + stack)) return;
    this.#followed.add(path + stack);

    const line = (field && recorder.lineIn(stack)) || site.line;
    const part = this.#parts.get(path) ?? {
      path,
      name,
      fields,
      lines: new Set(),
      reached: new Set(),
      hasFields: false,
    };
    this.#parts.set(path, part);
    part.lines.add(line);

    const compared = this.#follow(part, stack, line);
    const tested = STATUS.test(field ?? '') ? line : compared;
    if (tested !== undefined) recorder.problem(tested, this.problem(path).message);
    if (field && field !== 'id')
      recorder.notes.add(
        `The result of \`${name}\` is not declared, and is assumed to have every field that the code reads`,
      );
  }

  /** @param {Source} source @param {Part} part */
  #flowIn(source, { fields }) {
    const origins = this.#parsed.get(source) ?? new Origins(new Program(source.lines));
    this.#parsed.set(source, origins);
    const declared = [...this.recorder.declaration.calls.values()].flatMap(namesOf);
    return new Flow(origins, new Set(declared), fields.at(-1) ?? '');
  }

  /**
   * Follows a part through the user's frames of a stack, from the innermost, and returns the line of its first comparison.
   * @param {Part} part @param {string} stack @param {number} line The line that stands for the places in other files.
   */
  #follow(part, stack, line) {
    const { host, place, declaration } = this.recorder;
    const frames = framesOf(stack).flatMap(({ url, line }) => {
      const source = host.fileOf(url) === place.file ? place : this.sources.get(host.fileOf(url));
      return source ? { source, line } : [];
    });
    const flows = new Map(frames.map(({ source }) => [source, this.#flowIn(source, part)]));

    const isField = part.fields.length > 0;
    const names = new Set(isField ? [] : namesOf(/** @type {Declared} */ (declaration.calls.get(part.name))));
    for (const [index, frame] of frames.entries()) {
      const flow = /** @type {Flow} */ (flows.get(frame.source));
      if (isField && index === 0) flow.fromReads(frame.line);
      else flow.fromCalls(names, frame.line);
      // Within a file, the flow itself finds the callers.
      if (frames[index + 1]?.source !== frame.source) for (const name of flow.returnedBy) names.add(name);
    }
    if ([...flows.values()].every(({ uses }) => uses.size === 0))
      for (const flow of flows.values()) flow.fromFunctions(names);

    const compared = [];
    for (const [source, flow] of flows) {
      const lineOf = (/** @type {Node} */ node) => (source === place ? flow.program.lineOf(node) : line);
      for (const node of flow.uses) part.reached.add(lineOf(node));
      for (const node of flow.compared) compared.push(lineOf(node));
      for (const text of flow.constants) this.#constants.add(text);
      if (source.problem) this.recorder.problem(line, source.problem);
      if (flow.isCutOff)
        this.recorder.problem(
          line,
          `the result of \`${part.name}\` goes to too many places to follow; declare its \`results\``,
        );
    }
    return compared.sort((a, b) => a - b).at(0);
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
    const constants = literalsIn(all, String.raw`\b[A-Z]\w*\s*[=:]|= (?:new Set\s*\()?\[`);
    const literals = [...new Set([...this.compared(), ...literalsIn(all, '==|!=|case'), ...constants])].slice(
      0,
      MAX_LITERALS,
    );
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
        ...this.#arguments,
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
    const lines = [...part.lines, ...part.reached].sort((a, b) => a - b);
    const line = lines.find((it) => isTest(this.recorder.place.lines[it - 1])) ?? [...part.lines][0];
    const subject = `${part.fields.length > 0 ? `\`${part.fields.join('.')}\` of ` : ''}the result of \`${part.name}\``;
    return {
      line,
      message: `the code depends on ${subject}, which is only a placeholder; declare \`results\` with oneOf(a, b), or \`refusals\` with returns(value)`,
    };
  }
}
