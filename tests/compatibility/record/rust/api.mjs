// Finds the public paths of the items in rustdoc's JSON.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The version of rustdoc's JSON that these scripts understand, written by Rust 1.95. */
const FORMAT = 57;

/**
 * A node of rustdoc's JSON. The crate `rustdoc-types` documents the format.
 * @typedef {Record<string, any>} Json
 */
/**
 * A public path. `item` is missing if it names an item of a dependency.
 * @typedef {{ path: string, item?: Json, owner?: Json, optional: boolean }} Export
 */

/**
 * Returns the tag and the content of an enum value.
 * @param {Json | string} value
 * @returns {[string, any]}
 */
export const tagged = (value) => (typeof value === 'string' ? [value, undefined] : Object.entries(value)[0]);

/**
 * Returns whether an item needs the feature `reference-model`.
 * @param {Json} item
 */
export const isOptional = (item) => JSON.stringify(item.attrs).includes('reference-model');

/** The documented crates of a release. */
export class Api {
  /** @type {Map<string, Json>} */
  crates = new Map();
  /** @type {Map<string, { item: Json, owner: Json }>} */
  #definitions = new Map();
  /** @type {Map<Json, Export>} */
  #preferred = new Map();

  /**
   * @param {string} directory
   * @param {string[]} names
   */
  constructor(directory, names) {
    for (const name of names) {
      const owner = { name, ...JSON.parse(readFileSync(join(directory, `${name}.json`), 'utf8')) };
      if (owner.format_version !== FORMAT) throw new Error(`${name}.json has format ${owner.format_version}, not ${FORMAT}; use Rust 1.95`);
      this.crates.set(name, owner);
      for (const [id, { kind, path, crate_id: crate }] of Object.entries(owner.paths)) {
        if (crate === 0 && owner.index[id]) this.#definitions.set(`${kind} ${path.join('::')}`, { item: owner.index[id], owner });
      }
    }
    for (const name of names) {
      for (const found of this.exports(name)) {
        if (!found.item || found.owner?.name !== name) continue;
        const best = this.#preferred.get(found.item);
        if (!best || rank(found) < rank(best)) this.#preferred.set(found.item, found);
      }
    }
  }

  /**
   * Returns every public path of a crate, including re-exports.
   * @param {string} name
   * @returns {Export[]}
   */
  exports(name) {
    const owner = /** @type {Json} */ (this.crates.get(name));
    const all = this.#descendants({ path: name, item: owner.index[owner.root], owner, optional: false }, []);
    return all.sort((a, b) => (a.path < b.path ? -1 : Number(a.path > b.path)));
  }

  /**
   * Returns the path under which clients normally import an item, if it has one.
   * @param {Json | undefined} item
   */
  preferred(item) {
    return item && this.#preferred.get(item);
  }

  /**
   * Returns the item that an id in `owner` refers to, which may be in another crate of the release.
   * @param {Json} owner
   * @param {number} id
   */
  definition(owner, id) {
    if (owner.index[id]?.crate_id === 0) return { item: owner.index[id], owner };
    const summary = owner.paths[id];
    return summary && this.#definitions.get(`${summary.kind} ${summary.path.join('::')}`);
  }

  /**
   * @param {Export} parent
   * @param {Json[]} ancestors
   * @returns {Export[]}
   */
  #descendants(parent, ancestors) {
    const { item } = parent;
    if (!item?.inner.module || ancestors.includes(item)) return [];
    return this.#children(parent).flatMap((child) => [child, ...this.#descendants(child, [...ancestors, item])]);
  }

  /**
   * Returns the names in a module or an enum. A name that is given explicitly shadows one from a glob.
   * @param {Export} parent
   * @returns {Export[]}
   */
  #children({ path, item, owner, optional }) {
    if (!item || !owner) throw new Error(`${path} has a glob import from a crate that is not documented`);
    /** @type {Export[]} */
    const named = [];
    /** @type {Export[]} */
    const globbed = [];
    for (const id of item.inner.module?.items ?? item.inner.enum.variants) {
      const child = owner.index[id];
      const { use, module, impl } = child.inner;
      if (impl || module?.is_stripped || use?.name === '_') continue;
      const found = { ...this.definition(owner, use ? use.id : id), optional: optional || isOptional(child) };
      if (use?.is_glob) globbed.push(...this.#children({ ...found, path }));
      else named.push({ ...found, path: `${path}::${use?.name ?? child.name}` });
    }
    const taken = new Set(named.map(key));
    return [...named, ...globbed.filter((it) => !taken.has(key(it)) && taken.add(key(it)))];
  }
}

/**
 * Returns a path with its namespace, since a function may have the name of a module.
 * @param {Export} found
 */
const key = ({ path, item }) => `${path} ${Boolean(item?.inner.function ?? item?.inner.constant)}`;

/**
 * Orders the paths of one item. The path that has most in common with its definition comes first.
 * @param {Export} found
 */
function rank({ path, item, owner }) {
  const defined = owner?.paths[item?.id]?.path ?? [];
  const segments = path.split('::');
  const shared = segments.findIndex((segment, index) => segment !== defined[index]);
  return (segments.at(-1) === item?.name ? 0 : 1000) - 10 * (shared < 0 ? segments.length : shared) + segments.length;
}
