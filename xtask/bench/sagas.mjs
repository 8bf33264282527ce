// The time from opening a saga file or pasting a function to its verdict, and the memory that the check takes.
import { PATIENCE_MS } from '../../tests/e2e/harness/patience.mjs';
import { cards, paste } from '../../tests/e2e/harness/saga.mjs';
import { peakMegabytes } from './programs.mjs';

const VIEWPORT = { width: 1280, height: 800 };
const ROUNDS = 3;
const CASES = [
  { what: '10 steps, three of them in parallel', steps: 10, parallel: [4, 5, 6], milliseconds: 1_000 },
  { what: '100 sequential steps', steps: 100, parallel: [], milliseconds: 10_000, megabytes: 512 },
];
const PASTE_GOAL_MS = 3_000;
/** Each returns a function that registers a compensation only after its step, which is a defect. */
const FUNCTIONS = {
  Python: (services) => `def checkout(order):
    undo = []
    try:
${services.map((it) => `        ${it}.reserve(order.id)\n        undo.append(lambda: ${it}.release(order.id))`).join('\n')}
    except Exception:
        for step in reversed(undo):
            step()
        raise
`,
  TypeScript: (services) => `async function checkout(order: Order) {
  const undo = [];
  try {
${services.map((it) => `    await ${it}.reserve(order.id);\n    undo.push(() => ${it}.release(order.id));`).join('\n')}
  } catch (error) {
    for (const step of undo.reverse()) await step();
    throw error;
  }
}
`,
};

export async function measureSagas(launch, url) {
  const rows = [];
  const files = CASES.map((saga) => (browser) => measureSaga(browser, url, saga));
  const functions = Object.keys(FUNCTIONS).map((language) => (browser) => measurePaste(browser, url, language));
  for (const measure of [...files, ...functions]) {
    // A new browser, so that the peak memory belongs to one case.
    const browser = await launch();
    try {
      rows.push(...(await measure(browser)));
    } finally {
      await browser.close();
    }
  }
  return rows;
}

async function measurePaste(browser, url, language) {
  const page = await browser.newPage({ viewport: VIEWPORT, serviceWorkers: 'block' });
  page.setDefaultTimeout(PATIENCE_MS);
  // An example loads the interpreter.
  await page.goto(`${url}lab.html#/saga/${language === 'Python' ? 'python' : 'javascript'}`);
  if (language === 'Python') await page.getByRole('button', { name: /^Download Python/ }).click();
  await cards(page).first().waitFor();
  const times = [];
  for (let round = 1; round <= ROUNDS; round += 1) {
    const services = ['flights', 'hotels', 'cars', 'tables', 'seats'].map((it) => it + round);
    const start = performance.now();
    await paste(page, FUNCTIONS[language](services));
    await page.waitForFunction((name) => document.querySelector('.saga-finding')?.textContent?.includes(name), services[0]);
    times.push(performance.now() - start);
  }
  const median = times.sort((one, other) => one - other)[Math.floor(ROUNDS / 2)];
  const what = `a ${language} function of 5 steps: from pasting it to its findings`;
  return [{ what, goal: `under ${PASTE_GOAL_MS} ms`, measured: `${median.toFixed(0)} ms`, ok: median < PASTE_GOAL_MS }];
}

async function measureSaga(browser, url, saga) {
  const page = await browser.newPage({ viewport: VIEWPORT, serviceWorkers: 'block' });
  page.setDefaultTimeout(PATIENCE_MS);
  await page.goto(`${url}lab.html#/saga/order`);
  await page.locator('.step-graph').waitFor();
  await verdict(page, '');
  const times = [];
  for (let round = 1; round <= ROUNDS; round += 1) {
    const name = `Round ${round}`;
    const file = { name: `round-${round}.saga.yaml`, mimeType: 'text/yaml', buffer: Buffer.from(source(name, saga)) };
    const start = performance.now();
    await page.getByLabel('Open another file').setInputFiles(file);
    const answer = await verdict(page, name);
    times.push(performance.now() - start);
    if (!/^No (defect|run)/.test(answer)) throw new Error(`${saga.what}: ${answer}`);
  }
  const row = (what, measured, goal, unit) => ({
    what: `a saga of ${saga.what}: ${what}`,
    goal: `under ${goal} ${unit}`,
    measured: `${measured.toFixed(0)} ${unit}`,
    ok: measured < goal,
  });
  const median = times.sort((one, other) => one - other)[Math.floor(ROUNDS / 2)];
  const rows = [row('from the file to the verdict', median, saga.milliseconds, 'ms')];
  if (saga.megabytes && process.platform === 'linux') {
    rows.push(row('the peak memory of the tab', await peakMegabytes(browser), saga.megabytes, 'MB'));
  }
  return rows;
}

/** Waits for a verdict beside the graph of a saga whose name starts with `name`, and returns it. */
async function verdict(page, name) {
  const answer = await page.waitForFunction(
    (graph) => document.querySelector(graph) && document.querySelector('.saga-title .answer:not(.pending)')?.textContent,
    `.step-graph [aria-label^="Steps of ${name}"]`,
  );
  return answer.jsonValue();
}

/** Returns a correct saga in which every step has a compensation. The steps in `parallel` are numbered from 1. */
function source(name, { steps, parallel }) {
  const lines = ['version: 1', `name: ${name}`, 'defaults: { timeout: 30s, retries: 2 }', 'steps:'];
  for (let step = 1; step <= steps; step += 1) {
    lines.push(`  Step${step}:`, `    service: Service${step % 10}`, `    compensation: Undo${step}`);
    if (parallel.includes(step)) lines.push(`    after: [Step${parallel[0] - 1}]`);
  }
  return `${lines.join('\n')}\n`;
}
