// Pictures of the built page, to look at: `node xtask/screens.mjs all target/screens` takes many, in light
// and dark, on a desktop, a laptop and a phone, among them every protocol of the registry with few and with many
// participants; a third word takes only those whose names hold it.
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { launch } from '../tests/e2e/harness/browser.mjs';
import { startSearch } from '../tests/e2e/harness/check.mjs';
import { PHONE, SIZES } from '../tests/e2e/harness/layout.mjs';
import { finishAnimations } from '../tests/e2e/harness/patience.mjs';
import { button, chooseFamily, crashMap, family, showCrashMap, showPanel } from '../tests/e2e/harness/play.mjs';
import { checkSolution } from '../tests/e2e/harness/programs.mjs';
import { serve } from '../tests/e2e/harness/server.mjs';
import { DIST } from '../tests/e2e/harness/suite.mjs';

const DEVICES = { ...SIZES, phone: { ...PHONE, deviceScaleFactor: 2 } };
const openMenu = (name) => async (page) => {
  await page.getByRole('button', { name }).first().focus();
  await page.keyboard.press('Enter');
  await page.getByRole('menu').waitFor();
};
const showHelp = (page) => page.keyboard.press('?');
const showTab = (name) => (page) => showPanel(page, name);
const showCostByN = async (page) => {
  await showTab('Cost by N')(page);
  // The last of the points comes some frames later.
  await page.waitForTimeout(3_000);
};
const seekTo = (part) => async (page) => {
  const slider = page.locator('input[type=range]');
  await slider.fill(String(Math.round(part * Number(await slider.getAttribute('max')))));
};
const playTo = (step) => async (page) => {
  await page.getByRole('button', { name: 'Play', exact: true }).click();
  const slider = page.locator('input[type=range]');
  while (Number(await slider.inputValue()) < step) await page.waitForTimeout(5);
};

const searchUnderWay = async (page) => {
  await startSearch(page);
  await page.getByText(/[1-9][\d,]* states in the current search/).waitFor();
};
const search = async (page) => {
  await startSearch(page);
  await page.getByRole('region', { name: 'Result' }).locator('.covered').first().waitFor();
};
const stopAfterSmallerCase = async (page) => {
  await startSearch(page);
  await page.getByRole('group', { name: 'Smaller cases' }).waitFor({ timeout: 120_000 });
  await page.getByRole('button', { name: 'Stop' }).click();
  await page.getByRole('heading', { name: /^Inconclusive/ }).waitFor();
};

const showLabRun = async (page) => {
  // A phone shows one part of the Lab at a time.
  if (page.viewportSize().width === DEVICES.phone.viewport.width) await page.getByRole('button', { name: 'Run', exact: true }).click();
  await seekTo(0.5)(page);
};

const playMany = async (page) => {
  await page.getByText(/runs completed/).waitFor({ state: 'attached', timeout: 60_000 });
  await page.getByRole('region', { name: 'Many runs' }).scrollIntoViewIfNeeded();
};

const learnLoaded = (page) => page.locator('html[data-live]').waitFor();
const showLiveBlock = (selector) => async (page) => {
  const block = page.locator(selector).first();
  await block.scrollIntoViewIfNeeded();
  await block.and(page.locator('[data-live]')).waitFor();
  await block.evaluate((it) => it.scrollIntoView());
};
const showAnswer = async (page) => {
  await learnLoaded(page);
  await page.locator('.interview-answer > summary').click();
};

/** A name, an address, and what to do before the picture is taken. */
const SCENES = [
  ['first-visit', '', (page) => page.getByRole('group', { name: 'Outcome' }).waitFor({ timeout: 60_000 })],
  ['blocked', '#/play/2pc-coordinator-crash@50', showCrashMap],
  ['waiting', '#/play/2pc-lost-vote@22'],
  ['crash-map', '#/play/2pc-commit@22', (page) => showCrashMap(page).then(() => crashMap(page).hover())],
  ['split-brain', '#/play/3pc-split-brain@62'],
  ['no-quorum', '#/play/paxos-commit-majority-down@30'],
  ['sequence-diagram', '#/play/2pc-coordinator-crash@30/5'],
  ['votes-under-way', '#/play/2pc-commit@14', playTo(19)],
  ['coordinator-crash', '#/play/2pc-coordinator-crash@30'],
  ['partition', '#/play/2pc-partition@24'],
  ['menu-of-a-process', '#/play/2pc-commit@6', openMenu(/^Process p1/)],
  ['menu-of-a-message', '#/play/2pc-commit@4', openMenu(/^Message /)],
  ['menu-of-a-fault-button', '#/play/2pc-commit@4', openMenu(/^Drop$/)],
  ['broken-link', '#/play/2pc-comit'],
  ['help', '#/play/2pc-commit', showHelp],
  ['library', '#/play/2pc-commit', (page) => page.getByRole('button', { name: /^Run:/ }).click()],
  ['compare-overview', 'compare.html#/compare'],
  ['compare', 'compare.html#/compare/2pc-coordinator-crash,3pc,paxos-commit?at=40'],
  ['compare-diagrams', 'compare.html#/compare/saga-refused-late,saga-choreographed?at=30&view=diagram'],
  ['many-runs', 'compare.html#/compare/2pc-commit,3pc,paxos-commit?runs=1000&latency=exponential-10&crash=50', playMany],
  ['many-runs-of-one', 'compare.html#/compare/2pc-partition?runs=1000&latency=exponential-10&crash=50'],
  ['lab-choice', 'lab.html', (page) => page.locator('.lab-options').waitFor()],
  ['lab', 'lab.html#/lab/', showLabRun],
  ['lab-states', 'lab.html#/lab/', async (page) => {
    await showLabRun(page);
    await page.getByRole('button', { name: 'States' }).dispatchEvent('click');
  }],
  ['lab-checked', 'lab.html#/lab/', async (page) => {
    await page.locator('.lab-front button', { hasText: 'Check' }).dispatchEvent('click');
    await page.locator('.lab-check').getByRole('button', { name: 'Check', exact: true }).click();
    await page.getByText(/^No property is violated by/).waitFor();
    await page.getByRole('button', { name: 'Is each log write needed?' }).dispatchEvent('click');
    await page.getByText(/could be removed/).waitFor();
  }],
  ['lab-stage', 'lab.html#/stage/collect-votes', (page) => button(page, 'Leave this stage').waitFor()],
  ['lab-stage-fails', 'lab.html#/stage/survive-a-participant', async (page) => {
    await button(page, 'Leave this stage').waitFor();
    await page.getByRole('button', { name: 'Check', exact: true }).last().click();
    await page.getByRole('button', { name: 'Show a hint' }).click();
  }],
  ['task', 'lab.html#/program/task/2/javascript', checkSolution],
  ['my-saga-start', 'lab.html#/saga', (page) => page.locator('.saga-start').waitFor()],
  ['my-saga', 'lab.html#/saga/step-functions', (page) => button(page, 'Apply fix').waitFor()],
  ['my-saga-code', 'lab.html#/saga/javascript', (page) => button(page, 'Watch it').waitFor()],
  ['my-saga-run', 'lab.html#/saga/step-functions', (page) => button(page, 'Watch this run').click()],
  ['lab-from-a-link', 'lab.html#/lab/3pc'],
  ['check', '#/check/2pc-commit'],
  ['check-found', '#/check/2pc-commit', search],
  ['check-nothing', '#/check/2pc-commit?goal=violated', search],
  ['check-running', '#/check/2pc-commit?crashes=4&recoveries=4&losses=6&async&goal=violated', searchUnderWay],
  ['check-smaller-cases', '#/check/paxos-commit-happy?recoveries=1&goal=safety', stopAfterSmallerCase],
  ['check-unbounded', '#/check/2pc-commit?goal=safety&unbounded', search],
  ['fault-matrix', '#/table/2pc-commit'],
  ['fault-matrix-cell', '#/table/2pc-commit?cell=3pc.F1'],
  ['violated', '#/play/m1-yes-before-force@999'],
  ['cost-by-n', '#/play/2pc-commit', showCostByN],
  ['cost-by-n-of-sagas', '#/play/saga-refused', showCostByN],
  ['saga', '#/play/saga-refused@22', showTab('Saga')],
  ['checkout', '#/play/checkout-last-item@30', showTab('Saga')],
  ['embed', 'embed.html#/embed/2pc-coordinator-crash?from=20', (page) => page.locator('.node').first().waitFor()],
  ['learn', 'learn/', learnLoaded],
  ['learn-task', 'learn/tasks/two-phase-commit.html', learnLoaded],
  ['learn-figure', 'learn/tasks/paxos-commit.html', showLiveBlock('.block.run')],
  ['learn-exercise', 'learn/tasks/two-phase-commit.html', showLiveBlock('[data-block]:not(.run)')],
  ['learn-mistakes', 'learn/reference/common-mistakes.html', learnLoaded],
  ['learn-comparison', 'learn/reference/comparison.html', learnLoaded],
  ['learn-interview', 'learn/interview/', learnLoaded],
  ['learn-interview-answer', 'learn/interview/when-does-2pc-block.html', showAnswer],
  ...['Events', 'Processes', 'Verdict', 'Cost', 'Setup'].map((tab) => [
    `panel-${tab.toLowerCase()}`,
    '#/play/2pc-coordinator-crash@30',
    showTab(tab),
  ]),
];
const PARTICIPANTS = [3, 32];

/** What the registry has, as the page itself says it: the protocols, and the variants of each. */
async function registry() {
  const page = await (await browser.newContext(DEVICES.desktop)).newPage();
  await page.goto(`${server.url}#/play/2pc-commit`);
  await family(page, '2PC').waitFor();
  const choices = (id) => page.locator(`#${id} option`).allTextContents();
  const found = [];
  for (const protocol of await page.getByRole('group', { name: 'Protocol' }).getByRole('button').allTextContents()) {
    await family(page, protocol).click();
    await family(page, protocol).and(page.locator('[aria-pressed=true]')).waitFor();
    for (const variant of await choices('variant')) found.push([protocol, variant]);
  }
  await page.context().close();
  return found;
}

/** A failure-free run with that many participants half way, and the same after its first process crashed. */
const choose = (protocol, variant, participants, crashes) => async (page) => {
  await chooseFamily(page, protocol);
  await page.locator('#variant').selectOption(variant, { force: true });
  await page.locator('#participants').fill(String(participants));
  await page.locator('#participants').blur();
  // What the protocol does not take is said, and changes nothing.
  if (await page.locator('.notice').isVisible()) return;
  await seekTo(0.4)(page);
  if (!crashes) return;
  await page.getByRole('button', { name: /^Process / }).first().focus();
  await page.keyboard.press('Enter');
  await page.getByRole('menuitem', { name: 'Crash here' }).click();
  await seekTo(1)(page);
};

async function everyProtocol() {
  const scenes = [];
  for (const [protocol, variant] of await registry()) {
    for (const participants of PARTICIPANTS) {
      for (const crashes of [false, true]) {
        const name = `protocol ${protocol} ${variant} ${participants}${crashes ? ' crash' : ''}`;
        const file = name.toLowerCase().replace(/[^a-z0-9]+/g, '-');
        scenes.push([file, '#/play/2pc-commit', choose(protocol, variant, participants, crashes)]);
      }
    }
  }
  return scenes;
}


const [, target, wanted = ''] = process.argv.slice(2);
const server = await serve(DIST, '/coordinator/');
const browser = await launch();
try {
  await all();
} finally {
  await browser.close();
  await server.close();
}

async function all() {
  mkdirSync(target, { recursive: true });
  const scenes = [...SCENES, ...(await everyProtocol())];
  for (const device of Object.keys(DEVICES)) {
    for (const colorScheme of ['light', 'dark']) {
      for (const [name, address, prepare] of scenes) {
        const picture = `${name}-${device}-${colorScheme}.png`;
        if (!picture.includes(wanted)) continue;
        const file = join(target, picture);
        await take({ device, colorScheme, address, prepare, file });
      }
    }
  }
}

async function take({ device, colorScheme, address, prepare, file }) {
  const context = await browser.newContext({ ...DEVICES[device], colorScheme });
  context.setDefaultTimeout(10_000);
  try {
    const page = await context.newPage();
    await page.goto(server.url + address);
    await page.locator('main').waitFor();
    await prepare?.(page);
    await finishAnimations(page);
    // Two frames: by then what the last act has changed is painted.
    await page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));
    await page.screenshot({ path: file });
    process.stdout.write(`${file}\n`);
  } catch (error) {
    process.stderr.write(`${file}: ${error.message.split('\n')[0]}\n`);
    process.exitCode = 1;
  } finally {
    await context.close();
  }
}
