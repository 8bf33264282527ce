// Writes the statements that compile only while an item is unchanged. `../../source.rs` defines their macros.
import { isOptional, tagged } from './api.mjs';
import { Inexpressible, Printer, angled, declared } from './syntax.mjs';

/** @typedef {import('./api.mjs').Json} Json */
/** @typedef {{ params: string[], where: string[] }} Generics */

/** Traits that stable Rust cannot name. */
const UNSTABLE = ['Freeze', 'UnsafeUnpin', 'StructuralPartialEq', 'TrivialClone'];
/** The supertraits of `AutoTraits` in `source.rs`. */
const AUTO_TRAITS = ['marker::Send', 'marker::Sync', 'marker::Unpin', 'panic::UnwindSafe', 'panic::RefUnwindSafe'].map((it) => `«std::${it}»`);

/** @type {(...all: Partial<Generics>[]) => Generics} */
function merge(...all) {
  const params = all.flatMap((it) => it.params ?? []);
  const isLifetime = (/** @type {string} */ param) => param.startsWith("'");
  return { params: [...params.filter(isLifetime), ...params.filter((it) => !isLifetime(it))], where: all.flatMap((it) => it.where ?? []) };
}

/** @type {(generics: Generics) => string} */
const whereClause = ({ where }) => (where.length > 0 ? ` where ${where.join(', ')}` : '');
/** @type {(name: string, body: string, generics: Generics) => string} */
const invoke = (name, body, generics) => `${name}!(${body}${generics.params.length > 0 ? `; [${generics.params.join(', ')}]` : ''}${whereClause(generics)});`;
/** @type {(path: string, generics: Json) => string} */
const applied = (path, { params }) => `«${path}»${angled(declared(params).map(({ name }) => name))}`;
/** @type {(index: number) => string} */
const letter = (index) => String.fromCharCode(97 + index);

/** Collects the checks of one crate. */
export class Checks {
  /** @type {{ text: string, optional: boolean }[]} */
  statements = [];
  /** The items that have no check, with the reason. @type {string[]} */
  skipped = [];

  /** @param {Printer} printer */
  constructor(printer) {
    this.printer = printer;
    /** @type {Record<number, Json>} */
    this.index = printer.owner.index;
  }

  /**
   * Checks an item under one of its paths, except for its `impl` blocks.
   * @param {string} path
   * @param {Json} item
   */
  item(path, item) {
    const [kind, it] = tagged(item.inner);
    const preferred = this.printer.api.preferred(item)?.path ?? path;
    this.#attempt(path, item, () => {
      if (kind === 'module' || kind === 'variant') return [];
      if (kind === 'function') return [signature(this.printer, `«${path}»`, it, merge())];
      if (kind === 'constant' || kind === 'static') return [`constant!(«${path}», ${this.printer.with({ elided: "'static" }).type(it.type)});`];
      if (!it.generics) throw new Inexpressible(`items of the kind ${kind} are not supported`);
      const generics = this.printer.generics(it.generics);
      const type = applied(path, it.generics);
      if (kind === 'trait') return path === preferred ? this.#trait(type, it) : [invoke('implements', `This, [${type}]`, merge(generics, { params: [`This: ${applied(preferred, it.generics)}`] }))];
      if (kind === 'type_alias') return [invoke('same_type', `${type}, ${this.printer.type(it.type)}`, merge(generics, { where: impliedBounds(this.printer, it.type) }))];
      if (path !== preferred) return [invoke('same_type', `${type}, ${applied(preferred, it.generics)}`, generics)];
      return this.#fields(path, item, type, generics);
    });
  }

  /**
   * Checks the members of inherent `impl` blocks, and the traits that the other blocks implement.
   * @param {string} label
   * @param {Json[]} blocks
   */
  impls(label, blocks) {
    /** @type {Map<string, string[]>} */
    const traits = new Map();
    for (const block of blocks) {
      const it = block.inner.impl;
      if (it.blanket_impl || it.is_negative || UNSTABLE.includes(it.trait?.path.split('::').at(-1))) continue;
      this.#attempt(`${label}: impl ${it.trait?.path ?? ''}`.trim(), block, () => {
        const header = this.printer.with({ elided: "'impl_" });
        const self = header.type(it.for);
        const printer = this.printer.with({ self });
        /** @type {Json[]} */
        const members = it.items.map((/** @type {number} */ id) => this.index[id]);
        const types = members.filter(({ inner }) => inner.assoc_type)
          .flatMap(({ name, inner }) => this.#report(`the type ${label}::${name}`, () => [`${name} = ${printer.type(inner.assoc_type.type)}`]));
        const trait = it.trait ? header.with({ self }).path(it.trait, types) : '';
        const own = printer.generics(it.generics);
        // The block that rustdoc shows for an auto trait lacks the bounds of the type.
        const inherited = it.is_synthetic && printer.generics(tagged(this.index[it.for.resolved_path.id].inner)[1].generics);
        const generics = merge(inherited || own, { params: (self + trait).includes("'impl_") ? ["'impl_"] : [], where: inherited ? own.where : [] });
        if (trait) {
          const template = invoke('implements', `${self}, [%]`, generics);
          traits.set(template, [...(traits.get(template) ?? []), trait]);
        } else {
          const parent = /^«[^»]*»$/.test(self) ? self : `<${self}>`;
          for (const member of members) this.#attempt(`${label}::${member.name}`, member, () => [memberCheck(printer, parent, member, generics)]);
        }
        return [];
      });
    }
    for (const [template, all] of traits) {
      const hasAll = AUTO_TRAITS.every((it) => all.includes(it));
      const bounds = hasAll ? ['AutoTraits', ...all.filter((it) => !AUTO_TRAITS.includes(it))] : all;
      this.statements.push({ text: template.replace('%', bounds.join(' + ')), optional: false });
    }
  }

  /**
   * @param {string} label
   * @param {Json} item
   * @param {() => string[]} write
   */
  #attempt(label, item, write) {
    for (const text of this.#report(label, write)) this.statements.push({ text, optional: isOptional(item) });
  }

  /**
   * Returns the result of `write`, or reports why there is none.
   * @param {string} label
   * @param {() => string[]} write
   */
  #report(label, write) {
    try {
      return write();
    } catch (error) {
      if (!(error instanceof Inexpressible)) throw error;
      this.skipped.push(`${label.replace(/[«»]/g, '')}: ${error.message}`);
      return [];
    }
  }

  /**
   * Matches every variant and field of a type, with a wildcard only where a client of the release needed one.
   * @param {string} path
   * @param {Json} item
   * @param {string} type
   * @param {Generics} generics
   */
  #fields(path, item, type, generics) {
    const printer = this.printer.with({ self: type });
    /** @type {Json[] | undefined} */
    const variants = item.inner.enum?.variants.map((/** @type {number} */ id) => this.index[id]);
    const arms = variants?.map((it) => this.#arm(printer, `«${path}»::${it.name}`, it)) ?? [this.#arm(printer, `«${path}»`, item)];
    if (variants && isOpen(item)) arms.push('_ => []');
    return [invoke('fields', `${type}, {${arms.length === 1 ? ` ${arms[0]} ` : `\n${arms.map((arm) => `    ${arm},\n`).join('')}`}}`, generics)];
  }

  /**
   * @param {Printer} printer
   * @param {string} path
   * @param {Json} item A struct or a variant.
   */
  #arm(printer, path, item) {
    const [shape, it] = tagged(tagged(item.inner)[1].kind);
    /** @type {(number | null)[]} */
    const ids = shape === 'tuple' ? it : (it?.fields ?? []);
    const fields = ids.flatMap((id, index) => (id === null ? [] : [{ field: this.index[id], name: shape === 'tuple' ? letter(index) : this.index[id].name }]));
    const types = fields.flatMap(({ field, name }) =>
      this.#report(`the type of ${path}::${field.name}`, () => [`${name}: ${printer.type(field.inner.struct_field)}`]));
    const names = fields.map(({ name }) => name);
    let pattern = shape === 'tuple' ? `(${names.join(', ')})` : ` { ${names.join(', ')} }`;
    if (isOpen(item) || it?.has_stripped_fields || ids.includes(null)) {
      pattern = ` { ${[...fields.map(({ field, name }) => (name === field.name ? name : `${field.name}: ${name}`)), '..'].join(', ')} }`;
    } else if (!it) {
      // A struct's bare name would become a binding if it were no longer a unit, so its path is not shortened.
      return `${item.inner.struct ? path.slice(1, -1) : path} => []`;
    }
    return `${path}${pattern} => [${types.join(', ')}]`;
  }

  /**
   * Uses every member of a trait, and implements it with the required members only.
   * @param {string} trait
   * @param {Json} it
   */
  #trait(trait, it) {
    const printer = this.printer.with({ self: 'This' });
    const generics = merge(printer.generics(it.generics), { params: [`This: ${trait}`] });
    /** @type {Json[]} */
    const members = it.items.map((/** @type {number} */ id) => this.index[id]);
    const uses = members.map((member) => memberCheck(printer, `<This as ${trait}>`, member, generics));
    if (it.bounds.length > 0) uses.push(invoke('implements', `This, [${printer.bounds(it.bounds)}]`, generics));

    // Each associated type is a parameter of the implementation, so that a new bound on it is an error.
    const types = members.filter(({ inner }) => inner.assoc_type);
    const associated = new Map(types.map(({ name }) => [name, `The${name}`]));
    const implementer = this.printer.with({ associated });
    const params = types.map(({ name, inner }) => `The${name}: ${implementer.bounds(inner.assoc_type.bounds)}`.replace(/: $/, ''));
    const where = it.bounds.length > 0 ? [`Self: ${implementer.bounds(it.bounds)}`] : [];
    const header = merge(implementer.generics(it.generics), { params: ['This', ...params], where });
    const lines = members.flatMap((member) => requiredMember(implementer, member)).map((line) => `    ${line}\n`);
    uses.push(`impl${angled(header.params)} ${trait} for Implementer<(${['This', ...associated.values()].join(', ')},)>${whereClause(header)} {\n${lines.join('')}}`);

    if (it.is_dyn_compatible) {
      const bindings = [...associated].map(([name, param]) => `${name} = ${param}`);
      const object = trait.endsWith('>') ? trait.replace(/>$/, `${bindings.map((it) => `, ${it}`).join('')}>`) : trait + angled(bindings);
      uses.push(invoke('implements', `&dyn ${object}, [Sized]`, merge(implementer.generics(it.generics), { params })));
    }
    return uses;
  }
}

/** @param {Json} item */
const isOpen = (item) => item.attrs.includes('non_exhaustive');

/**
 * Returns the bounds that a type needs for its parameters, which an alias of it does not declare.
 * @param {Printer} printer
 * @param {Json | undefined} type
 * @returns {string[]}
 */
function impliedBounds(printer, type) {
  const { resolved_path: path, qualified_path: projection } = type ?? {};
  if (projection) return [`${printer.type(projection.self_type)}: ${printer.path(projection.trait)}`];
  /** @type {Json[]} */
  const args = path?.args?.angle_bracketed?.args ?? [];
  const nested = args.flatMap((arg) => impliedBounds(printer, arg.type));
  const target = path && printer.api.definition(printer.owner, path.id);
  if (!target || args.length === 0) return nested;
  // This assumes that an alias gives its parameters the same names as its target.
  const inner = new Printer(printer.api, target.owner);
  const { generics, type: aliased } = tagged(target.item.inner)[1];
  return [...nested, ...inner.generics(generics).params.filter((it) => it.includes(': ')), ...impliedBounds(inner, aliased)];
}

/**
 * Checks a function, constant or type in an `impl` block or a trait.
 * @param {Printer} printer
 * @param {string} parent
 * @param {Json} member
 * @param {Generics} generics
 */
function memberCheck(printer, parent, { name, inner }, generics) {
  const path = `${parent}::${name}`;
  if (inner.function) return signature(printer, path, inner.function, generics);
  if (inner.assoc_const) return invoke('constant', `${path}, ${printer.with({ elided: "'static" }).type(inner.assoc_const.type)}`, generics);
  return invoke('implements', `${path}, [${printer.bounds(inner.assoc_type.bounds) || 'Sized'}]`, generics);
}

/**
 * Returns the definition of a trait's member, or nothing if the trait provides one.
 * @param {Printer} printer
 * @param {Json} member
 */
function requiredMember(printer, { name, inner }) {
  if (inner.assoc_type) return [`type ${name} = The${name};`];
  if (inner.assoc_const) return inner.assoc_const.value ? [] : [`const ${name}: ${printer.type(inner.assoc_const.type)} = unreachable!();`];
  const { sig, generics, has_body: hasBody } = inner.function;
  if (hasBody) return [];
  const own = printer.generics(generics);
  const inputs = sig.inputs.map((/** @type {any[]} */ [name, type]) => `${name === 'self' ? name : '_'}: ${printer.type(type)}`);
  return [`fn ${name}${angled(own.params)}(${inputs.join(', ')})${sig.output ? ` -> ${printer.type(sig.output)}` : ''}${whereClause(own)} { unreachable!() }`];
}

/**
 * Checks the signature of a function.
 * @param {Printer} printer
 * @param {string} path
 * @param {Json} it
 * @param {Generics} outer The generics of its `impl` block or trait.
 */
function signature(printer, path, { sig, generics, header }, outer) {
  if (header.is_async || header.is_unsafe) throw new Inexpressible('async and unsafe functions are not supported');
  // Outside a method, the lifetime that the result takes from `&self` needs a name.
  const receiver = sig.inputs[0]?.[0] === 'self' ? sig.inputs[0][1].borrowed_ref : undefined;
  const output = sig.output ? ` -> ${printer.with({ elided: receiver && (receiver.lifetime ?? "'this") }).type(sig.output)}` : '';
  const borrows = output.includes("'this");
  const inputs = sig.inputs.map((/** @type {Json[]} */ pair, /** @type {number} */ index) =>
    `${letter(index)}: ${printer.with({ elided: borrows && index === 0 ? "'this" : undefined }).type(pair[1])}`);
  const explicit = declared(generics.params).filter(({ kind }) => !kind.lifetime).map(({ name }) => name);
  const callee = explicit.length > 0 ? `${path}::${angled(explicit)}` : path;
  const type = `${header.is_const ? 'const ' : ''}fn(${inputs.join(', ')})${output}`;
  const all = merge(outer, printer.generics(generics), { params: borrows ? ["'this"] : [] });
  return invoke(/\bimpl /.test(type) ? 'callable' : 'function', `${callee}, ${type}`, all);
}
