// Compares the flags in a CLI's help with those in the recorded command lines.

/** The flags that every command has. One use covers them. */
const GLOBAL = ['--help', '--base-url', '--links'];

/**
 * Returns each command that no command line runs, and each flag that none passes to its command.
 * @param {(args: string[]) => string} output Returns what the CLI prints.
 * @param {string[][]} lines
 * @param {string[]} command The command whose flags and subcommands are compared.
 * @returns {string[]}
 */
export function unusedFlags(output, lines, command = []) {
  const own = lines.filter((args) => command.every((word, index) => args[index] === word));
  // The words after `--` belong to a user's program.
  const used = new Set(own.flatMap((args) => (args.includes('--') ? args.slice(0, args.indexOf('--')) : args)));
  const help = output([...command, '--help']);
  const flags = [...help.matchAll(/^ {2}(?:-\w, | {4})(--[\w-]+)/gm)].map(([, flag]) => flag);
  const unused = flags.filter((flag) => !used.has(flag) && !GLOBAL.includes(flag));
  const children = help.split('\n\n').find((it) => it.startsWith('Commands:'))?.match(/(?<=^ {2})[\w-]+/gm) ?? [];
  return [
    ...(unused.length > 0 || own.length === 0 ? [[...command, ...unused].join(' ')] : []),
    ...children.filter((name) => name !== 'help').flatMap((name) => unusedFlags(output, lines, [...command, name])),
  ];
}
