// Prints the types, bounds and generics of rustdoc's JSON as Rust. Each path is enclosed in « and », so that it can be
// shortened when all imports of the file are known.
import { tagged } from './api.mjs';

/** @typedef {import('./api.mjs').Json} Json */

/** The reason why an item cannot be checked from another crate. */
export class Inexpressible extends Error {}

/**
 * Returns `<a, b>`, or nothing if the list is empty.
 * @param {string[]} list
 */
export const angled = (list) => (list.length > 0 ? `<${list.join(', ')}>` : '');

/**
 * Returns the public path of an item in a dependency, given the path of its definition.
 * @param {string[]} path
 */
function externalPath([crate, module, ...rest]) {
  const name = rest.at(-1) ?? module;
  if (['core', 'alloc', 'std'].includes(crate)) return `std::${module}::${name}`;
  return `${crate.replace('serde_core', 'serde')}::${module === 'de' ? 'de::' : ''}${name}`;
}

/** Prints the items of one crate. */
export class Printer {
  /**
   * @param {import('./api.mjs').Api} api
   * @param {Json} owner The crate.
   * @param {{ self?: string, elided?: string, associated?: Map<string, string> }} [scope]
   *   The replacements for `Self`, for elided lifetimes, and for the associated types of `Self`.
   */
  constructor(api, owner, scope = {}) {
    this.api = api;
    this.owner = owner;
    this.scope = scope;
  }

  /** @param {Printer['scope']} scope */
  with(scope) {
    return new Printer(this.api, this.owner, { ...this.scope, ...scope });
  }

  /**
   * @param {Json} path
   * @param {string[]} [constraints] Further arguments, such as `Item = u8`.
   * @returns {string}
   */
  path({ id, path, args }, constraints = []) {
    const defined = this.owner.paths[id]?.path;
    const isOurs = !defined || this.api.crates.has(defined[0]);
    const name = isOurs ? this.api.preferred(this.api.definition(this.owner, id)?.item)?.path : externalPath(defined);
    if (!name) throw new Inexpressible(`\`${path}\` has no public path`);
    return `«${name}»${this.#arguments(args, constraints)}`;
  }

  /**
   * @param {Json} type
   * @returns {string}
   */
  type(type) {
    const [kind, it] = tagged(type);
    switch (kind) {
      case 'resolved_path': return this.path(it);
      case 'primitive': return it === 'never' ? '!' : it;
      case 'generic': return it === 'Self' ? (this.scope.self ?? it) : it;
      case 'tuple': return `(${this.#types(it)}${it.length === 1 ? ',' : ''})`;
      case 'slice': return `[${this.type(it)}]`;
      case 'array': return `[${this.type(it.type)}; ${it.len}]`;
      case 'borrowed_ref': return this.#reference(it);
      case 'impl_trait': return `impl ${this.bounds(it)}`;
      case 'dyn_trait': return `dyn ${[...it.traits.map(this.#trait, this), ...(it.lifetime ? [this.#lifetime(it.lifetime)] : [])].join(' + ')}`;
      case 'function_pointer':
        return this.#binder(it.generic_params) + 'fn' + this.#call(it.sig.inputs.map((/** @type {Json[]} */ pair) => pair[1]), it.sig.output);
      case 'qualified_path': {
        const replacement = it.self_type.generic === 'Self' && this.scope.associated?.get(it.name);
        return replacement || `<${this.type(it.self_type)} as ${this.path(it.trait)}>::${it.name}${this.#arguments(it.args)}`;
      }
      default: throw new Inexpressible(`types of the kind ${kind} are not supported`);
    }
  }

  /** @param {Json[]} bounds */
  bounds(bounds) {
    return bounds.map((bound) => {
      const [kind, it] = tagged(bound);
      if (kind === 'outlives') return this.#lifetime(it);
      if (kind === 'use') return `use<${it.map((/** @type {Json} */ name) => this.#lifetime(tagged(name)[1])).join(', ')}>`;
      return (it.modifier === 'maybe' ? '?' : '') + this.#trait(it);
    }).join(' + ');
  }

  /**
   * Returns the declarations of generic parameters, and the predicates of the `where` clause.
   * @param {Json} generics
   * @returns {{ params: string[], where: string[] }}
   */
  generics({ params, where_predicates: predicates }) {
    /** @type {(name: string, bounds: string) => string} */
    const bounded = (name, bounds) => (bounds ? `${name}: ${bounds}` : name);
    return {
      params: declared(params).map(({ name, kind }) => {
        if (kind.const) return `const ${name}: ${this.type(kind.const.type)}`;
        return bounded(name, kind.type ? this.bounds(kind.type.bounds) : kind.lifetime.outlives.join(' + '));
      }),
      where: predicates.map((/** @type {Json} */ { bound_predicate: it, lifetime_predicate: outliving }) =>
        it ? `${this.#binder(it.generic_params)}${this.type(it.type)}: ${this.bounds(it.bounds)}` : `${outliving.lifetime}: ${outliving.outlives.join(' + ')}`),
    };
  }

  /** @param {Json[]} types */
  #types(types) {
    return types.map((type) => this.type(type)).join(', ');
  }

  /** @param {string} name */
  #lifetime(name) {
    return name === "'_" ? (this.scope.elided ?? name) : name;
  }

  /** @param {Json[]} params */
  #binder(params) {
    return params.length > 0 ? `for${angled(params.map(({ name }) => name))} ` : '';
  }

  /** @param {Json} bound */
  #trait({ trait, generic_params: params }) {
    return this.#binder(params) + this.path(trait);
  }

  /** @param {Json} reference */
  #reference({ lifetime, is_mutable: isMutable, type }) {
    const name = this.#lifetime(lifetime ?? "'_");
    const target = this.type(type);
    const hasSum = (type.dyn_trait || type.impl_trait) && target.includes(' + ');
    return `&${name === "'_" ? '' : `${name} `}${isMutable ? 'mut ' : ''}${hasSum ? `(${target})` : target}`;
  }

  /**
   * Prints `(A, B) -> R`, which has its own elided lifetimes.
   * @param {Json[]} inputs
   * @param {Json | null} output
   */
  #call(inputs, output) {
    const inner = this.with({ elided: undefined });
    return `(${inner.#types(inputs)})${output ? ` -> ${inner.type(output)}` : ''}`;
  }

  /**
   * @param {Json | null} args
   * @param {string[]} [extra]
   */
  #arguments(args, extra = []) {
    if (args?.parenthesized) return this.#call(args.parenthesized.inputs, args.parenthesized.output);
    /** @type {Record<string, Json[]>} */
    const { args: values = [], constraints = [] } = args?.angle_bracketed ?? {};
    return angled([
      ...values.map((it) => (it.lifetime ? this.#lifetime(it.lifetime) : it.const?.expr ?? this.type(it.type))),
      ...constraints.map(({ name, binding }) =>
        binding.equality ? `${name} = ${this.type(binding.equality.type)}` : `${name}: ${this.bounds(binding.constraint)}`),
      ...extra,
    ]);
  }
}

/**
 * Removes the parameters that stand for an `impl Trait` argument or an elided lifetime.
 * @param {Json[]} params
 */
export const declared = (params) => params.filter(({ name, kind }) => !kind.type?.is_synthetic && name !== "'_");
