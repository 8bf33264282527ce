// The time and memory that Python and JavaScript programs take in the tab.
import { readFileSync, readdirSync } from 'node:fs';
import { programTimer } from '../../tests/e2e/harness/measure.mjs';
import { EXAMPLES, RUN } from '../../tests/e2e/harness/runner.mjs';
import { median } from './parts.mjs';

const TASKS = new URL('../../program/tasks/', import.meta.url);
const LANGUAGES = ['javascript', 'python'];
const FULL_CHECK = { check: { participants: 3, query: 'crashes=1&recoveries=1&goal=violated' } };
const ROUNDS = 5;
const GOALS = { start: 5_000, run: 200, check: 2_000, task: 10_000, megabytes: 512 };

export async function* measurePrograms(launch, url) {
  for (const language of LANGUAGES) {
    // A new browser, so that the peak memory belongs to one language.
    const browser = await launch();
    try {
      yield* measureLanguage(browser, url, language);
    } finally {
      await browser.close();
    }
  }
}

async function* measureLanguage(browser, url, language) {
  const page = await browser.newPage({ serviceWorkers: 'block' });
  const time = await programTimer(page, url, language);
  const medianTime = async (request) => {
    const times = [];
    for (let round = 0; round < ROUNDS; round += 1) times.push(await time(EXAMPLES[language], request));
    return median(times);
  };
  const row = (what, measured, goal, unit = 'ms') => ({
    what: `${language}: ${what}`,
    goal: `under ${goal} ${unit}`,
    measured: `${measured.toFixed(0)} ${unit}`,
    ok: measured < goal,
  });

  yield row('the first run, which starts both engines', await time(EXAMPLES[language], RUN), GOALS.start);
  yield row('a later run', await medianTime(RUN), GOALS.run);
  yield row('a full check of 2PC', await medianTime(FULL_CHECK), GOALS.check);

  const tasks = readdirSync(TASKS).filter((name) => name.endsWith('.toml'));
  for (const number of tasks.sort().map((name) => Number.parseInt(name, 10))) {
    const source = await modelAnswer(url, number, language);
    yield row(`the answer to task ${number}`, await time(source, { task: { number, baseline: false } }), GOALS.task);
  }
  if (process.platform === 'linux')
    yield row('the peak memory of the tab', await peakMegabytes(browser), GOALS.megabytes, 'MB');
}

/** Returns the model answer of a task, as the site serves it. */
export async function modelAnswer(url, number, language) {
  const task = await (await fetch(`${url}learn/programs/${number}.json`)).json();
  return task.answer[language];
}

/** Returns the highest resident memory that a tab's process has had. Its workers are threads of that process. */
export async function peakMegabytes(browser) {
  const { processInfo } = await (await browser.newBrowserCDPSession()).send('SystemInfo.getProcessInfo');
  const peaks = processInfo
    .filter(({ type }) => type === 'renderer')
    .map(({ id }) => Number(/VmHWM:\s*(\d+) kB/.exec(readFileSync(`/proc/${id}/status`, 'utf8'))[1]));
  return (Math.max(...peaks) * 1024) / 1e6;
}
