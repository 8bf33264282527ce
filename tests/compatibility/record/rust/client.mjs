// Reads a generated client, to find the checks that a later one need not repeat.

/** @param {string} path */
export const lastSegment = (path) => path.slice(path.lastIndexOf(':') + 1);

/**
 * Returns a statement as Rust. Each path in «» is written in full, unless it is imported.
 * @param {string} statement
 * @param {Set<string>} imported
 */
export const shortened = (statement, imported) => statement.replace(/«(.*?)»/g, (_, path) => (imported.has(path) ? lastSegment(path) : path));

/** One file of a generated client. */
export class Client {
  /** Every imported path, preceded by the attribute of its declaration. @type {Set<string>} */
  #paths = new Set();
  /** The paths whose names are in scope. @type {Set<string>} */
  #inScope = new Set();
  #text;

  /** @param {string} text */
  constructor(text) {
    this.#text = text;
    for (const [, attribute = '', module, names] of text.matchAll(/^(#\[.*\] )?use ([\w:#]+)::\{?([^:;}]+)\}?;$/gm)) {
      for (const entry of names.split(/,\s+/)) {
        const [name, alias] = entry.split(' as ');
        this.#paths.add(`${attribute}${module}::${name}`);
        if (!alias) this.#inScope.add(`${module}::${name}`);
      }
    }
  }

  /**
   * Returns whether the client imports a path under this attribute.
   * @param {string} attribute
   * @param {string} path
   */
  imports(attribute, path) {
    return this.#paths.has(attribute + path);
  }

  /**
   * Returns whether the client has exactly this statement, whose paths are in «».
   * @param {string} statement
   */
  has(statement) {
    return this.#text.includes(`\n${shortened(statement, this.#inScope)}\n`);
  }
}
