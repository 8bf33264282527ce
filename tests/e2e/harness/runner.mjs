// Calls the program runner from a page of the site, without its views.
import { readFileSync } from 'node:fs';

const read = (path) => readFileSync(new URL(`../../../program/${path}`, import.meta.url), 'utf8');

/** The two-phase commit that comes with each kit. */
export const EXAMPLES = { python: read('kits/python/2pc.py'), javascript: read('kits/javascript/2pc.mjs') };

export const RUN = { run: { link: null, participants: 2 } };
export const CHECK = { check: { participants: 2, query: 'crashes=1&recoveries=1&goal=violated' } };

/** An endless loop in JavaScript that first prints `looping`. */
export const LOOP = "console.info('looping'); for (;;);";

/**
 * Runs in the page. Returns the outcome or the error, together with everything that was reported on the way.
 * The time limits in `onceLooping` apply after the program has printed `looping`.
 */
export async function executeInPage({ language, source, owner, request, abortIn, onceLooping }) {
  const { execute } = await import(new URL('runner/client.js', location.href));
  const [printed, phases, controller] = [[], new Set(), new AbortController()];
  const onProgress = ({ phase }) => {
    phases.add(phase);
    if (phase === abortIn) controller.abort();
  };
  const limits = globalThis.coordinatorTimeLimits;
  const onPrint = (line) => {
    printed.push(line);
    if (line === 'looping') globalThis.coordinatorTimeLimits = { ...limits, ...onceLooping };
  };
  const result = await execute({
    language,
    source,
    owner,
    request,
    onProgress,
    onPrint,
    signal: controller.signal,
  }).then(
    (outcome) => ({ outcome }),
    ({ name, message, line }) => ({ error: { name, message, line } }),
  );
  globalThis.coordinatorTimeLimits = limits;
  return { ...result, printed, phases: [...phases] };
}

/** Runs in the page. Downloads Python, and returns the reports of progress. */
export async function downloadInPage() {
  const { downloadPython } = await import(new URL('runner/client.js', location.href));
  const reports = [];
  await downloadPython((loaded, total) => reports.push({ loaded, total }));
  return reports;
}

/** Inserts `text` before the first line of `source` that contains `marker`. Returns the result and the line of `text`. */
export function insert(source, marker, text) {
  const lines = source.split('\n');
  const index = lines.findIndex((line) => line.includes(marker));
  if (index < 0) throw new Error(`the program has no line with ${marker}`);
  const indent = /^ */.exec(lines[index])[0];
  lines.splice(index, 0, ...text.split('\n').map((line) => indent + line));
  return { source: lines.join('\n'), line: index + 1 };
}
