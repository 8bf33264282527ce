// The time and memory that Python and JavaScript programs take in the tab.
import { readFileSync, readdirSync } from 'node:fs';
import { EXAMPLES, RUN, downloadInPage, executeInPage } from '../../tests/e2e/harness/runner.mjs';

const TASKS = new URL('../../program/tasks/', import.meta.url);
const LANGUAGES = ['javascript', 'python'];
const FULL_CHECK = { check: { participants: 3, query: 'crashes=1&recoveries=1&goal=violated' } };
const ROUNDS = 5;
const GOALS = { start: 5_000, run: 200, check: 2_000, task: 10_000, megabytes: 512 };

export async function measurePrograms(launch, url) {
  const rows = [];
  for (const language of LANGUAGES) {
    // A new browser, so that the peak memory belongs to one language.
    const browser = await launch();
    try {
      rows.push(...(await measureLanguage(browser, url, language)));
    } finally {
      await browser.close();
    }
  }
  return rows;
}

async function measureLanguage(browser, url, language) {
  const page = await browser.newPage({ serviceWorkers: 'block' });
  await page.goto(`${url}lab.html`);
  if (language === 'python') await page.evaluate(downloadInPage);
  const time = async (source, request) => {
    const start = performance.now();
    const { outcome, error } = await page.evaluate(executeInPage, { language, source, request });
    if (error || outcome.task?.passed === false) throw new Error(`${language}, ${JSON.stringify(request)}: ${error?.message ?? 'the answer fails'}`);
    return performance.now() - start;
  };
  const median = async (request) => {
    const times = [];
    for (let round = 0; round < ROUNDS; round += 1) times.push(await time(EXAMPLES[language], request));
    return times.sort((one, other) => one - other)[Math.floor(ROUNDS / 2)];
  };
  const row = (what, measured, goal, unit = 'ms') => ({
    what: `${language}: ${what}`,
    goal: `under ${goal} ${unit}`,
    measured: `${measured.toFixed(0)} ${unit}`,
    ok: measured < goal,
  });

  const rows = [
    row('the first run, which starts both engines', await time(EXAMPLES[language], RUN), GOALS.start),
    row('a later run', await median(RUN), GOALS.run),
    row('a full check of 2PC', await median(FULL_CHECK), GOALS.check),
  ];
  for (const { number, source } of await answers(url, language)) {
    rows.push(row(`the answer to task ${number}`, await time(source, { task: { number, baseline: false } }), GOALS.task));
  }
  if (process.platform === 'linux') rows.push(row('the peak memory of the tab', await peakMegabytes(browser), GOALS.megabytes, 'MB'));
  return rows;
}

/** Returns the model answer of each task, as the site serves it. */
function answers(url, language) {
  const files = readdirSync(TASKS).filter((name) => name.endsWith('.toml'));
  const answer = async (name) => {
    const number = Number.parseInt(name, 10);
    const task = await (await fetch(`${url}learn/programs/${number}.json`)).json();
    return { number, source: task.answer[language] };
  };
  return Promise.all(files.sort().map(answer));
}

/** Returns the highest resident memory that a tab's process has had. Its workers are threads of that process. */
export async function peakMegabytes(browser) {
  const { processInfo } = await (await browser.newBrowserCDPSession()).send('SystemInfo.getProcessInfo');
  const peaks = processInfo
    .filter(({ type }) => type === 'renderer')
    .map(({ id }) => Number(/VmHWM:\s*(\d+) kB/.exec(readFileSync(`/proc/${id}/status`, 'utf8'))[1]));
  return (Math.max(...peaks) * 1024) / 1e6;
}
