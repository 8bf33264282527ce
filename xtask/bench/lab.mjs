// How long one who writes a protocol waits: from a key to its errors, and from a change to the verdict on a stage.
import { labErrorTimer, stageTimer, timeFullCheck } from '../../tests/e2e/harness/measure.mjs';
import { PATIENCE_MS } from '../../tests/e2e/harness/patience.mjs';
import { median } from './parts.mjs';

const VIEWPORT = { width: 1280, height: 800 };
const ROUNDS = 9;
const TEMPLATES = ['2pc', '3pc', 'tcc'];
const ERRORS_GOAL_MS = 50;
const VERDICT_GOAL_MS = 1_000;

export async function* measureLab(browser, url) {
  const timesOf = async (timer) => {
    const page = await browser.newPage({ viewport: VIEWPORT });
    page.setDefaultTimeout(PATIENCE_MS);
    const edit = await timer(page, url);

    const answers = [];
    for (let round = 0; round < ROUNDS; round += 1) answers.push(await edit());
    await page.close();
    return answers.flat().map(({ ms }) => ms);
  };

  yield row('the Lab: from a key to its errors', await timesOf(labErrorTimer), ERRORS_GOAL_MS);
  yield row('the Lab: from a change to the verdict on the first stage', await timesOf(stageTimer), VERDICT_GOAL_MS);

  for (const id of TEMPLATES) {
    const page = await browser.newPage({ viewport: VIEWPORT });
    page.setDefaultTimeout(PATIENCE_MS);
    const { ms } = await timeFullCheck(page, url, id);
    yield { what: `the Lab: the full check of the template ${id}`, measured: `${(ms / 1_000).toFixed(1)} s` };
    await page.close();
  }
}

function row(what, times, goal) {
  const measured = `${median(times).toFixed(0)} ms, ${Math.max(...times).toFixed(0)} ms at most`;
  return { what, goal: `under ${goal} ms`, measured, ok: median(times) < goal };
}
