// Runs the parts of a benchmark, and prints their results.

/**
 * @typedef {object} Row
 * @property {string} what
 * @property {string} measured
 * @property {string} [goal]
 * @property {boolean} [ok] Whether the goal is met.
 */
/** @typedef {() => Iterable<Row> | AsyncIterable<Row>} Part */

/**
 * Formats a result as one line.
 * @param {Row} row
 */
export function line({ what, measured, goal, ok }) {
  const verdict = goal === undefined ? '' : `  [${ok ? 'ok' : 'MISSED'}, goal: ${goal}]`;
  return `  ${what}: ${measured}${verdict}`;
}

/**
 * Runs the parts called `names`, or all of them if there are no names, and prints each result as it arrives.
 * Returns whether every part ran to its end. A missed goal is not a failure, because figures depend on the machine.
 * @param {Record<string, Part>} parts
 * @param {string[]} names
 * @param {(line: string) => void} print
 */
export async function runParts(parts, names, print) {
  const unknown = names.find((name) => !Object.hasOwn(parts, name));
  if (unknown !== undefined) {
    print(`error: there is no part \`${unknown}\`; the parts are ${Object.keys(parts).join(', ')}`);
    return false;
  }

  const failed = [];
  let missed = 0;
  for (const name of names.length > 0 ? new Set(names) : Object.keys(parts)) {
    print(name);
    try {
      for await (const row of parts[name]()) {
        print(line(row));
        if (row.ok === false) missed += 1;
      }
    } catch (error) {
      print(`  FAILED: ${error instanceof Error ? error.stack : error}`);
      failed.push(name);
    }
  }

  print(`\nmissed goals: ${missed}`);
  for (const name of failed)
    print(`error: the part \`${name}\` failed; to run it alone: cargo xtask bench page ${name}`);
  return failed.length === 0;
}

/** @param {number[]} values */
export const median = (values) => values.toSorted((one, other) => one - other)[Math.floor(values.length / 2)];
