// How long the reader of a task waits for the checker: every claim of every task, asked in its page.
import { PATIENCE_MS } from '../../tests/e2e/harness/patience.mjs';

const GOAL_MS = 2_000;
/** So many of the slowest are named. */
const NAMED = 5;

export async function measureProofs(browser, url) {
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  page.setDefaultTimeout(PATIENCE_MS);
  await page.goto(`${url}learn/tasks/index.html`);
  const tasks = await page.locator('.pages a').evaluateAll((all) => all.map((one) => one.getAttribute('href')));
  const answers = [];
  for (const task of tasks) {
    await page.goto(`${url}learn/tasks/${task}`);
    for (const claim of await page.locator('.prove').all()) {
      await claim.scrollIntoViewIfNeeded();
      await claim.getByRole('radio').first().check();
      await claim.getByRole('button', { name: 'Test my prediction' }).click();
      await claim.getByRole('button', { name: 'Search every schedule' }).waitFor();
      const time = await claim.evaluate(answered);
      answers.push({ time, name: `${task.replace('.html', '')}#${await claim.getAttribute('id')}` });
    }
  }
  await page.close();
  answers.sort((one, other) => other.time - one.time);
  const late = answers.filter(({ time }) => time >= GOAL_MS).length;
  return [
    {
      what: `${answers.length} claims of ${tasks.length} tasks, answered by the checker in the page`,
      goal: `each under ${GOAL_MS / 1_000} s`,
      measured: `${late} later`,
      ok: late === 0,
    },
    ...answers.slice(0, NAMED).map(({ time, name }) => ({ what: `  ${name}`, measured: `${(time / 1_000).toFixed(2)} s` })),
  ];
}

/** Runs in the page: presses the button of a claim, and tells after how many milliseconds the answer stands there. */
function answered(claim) {
  return new Promise((resolve) => {
    const begun = performance.now();
    new MutationObserver((_, observer) => {
      if (!claim.querySelector('.covered')) return;
      observer.disconnect();
      resolve(performance.now() - begun);
    }).observe(claim, { childList: true, subtree: true });
    [...claim.querySelectorAll('button')].find((button) => button.textContent === 'Search every schedule').click();
  });
}
