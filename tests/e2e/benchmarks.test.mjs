// The benchmarks in `xtask/bench`: their runner, and each of their interactions with a page, once and with a small input.
import assert from 'node:assert/strict';
import { readFileSync, readdirSync } from 'node:fs';
import { describe } from 'node:test';
import { recordFrames } from '../../xtask/bench/frames.mjs';
import { runParts } from '../../xtask/bench/parts.mjs';
import { modelAnswer } from '../../xtask/bench/programs.mjs';
import { BLOCKED, FAMILIES, LONG } from '../../xtask/bench/runs.mjs';
import { source } from '../../xtask/bench/sagas.mjs';
import { MOTION } from './harness/clock.mjs';
import * as measure from './harness/measure.mjs';
import { eventually } from './harness/patience.mjs';
import { card, playToEnd, step } from './harness/play.mjs';
import { RUN } from './harness/runner.mjs';
import { suite } from './harness/suite.mjs';
import { test } from './harness/test.mjs';

const BENCH = new URL('../../xtask/bench/', import.meta.url);

/** Asserts that each value is a duration, without judging its length. */
const assertTimes = (...values) =>
  assert.ok(values.length > 0 && values.every((ms) => ms >= 0), `not durations: ${values}`);

function assertAnswer({ ms, text }, expected) {
  assertTimes(ms);
  assert.match(text, expected);
}

describe('the runner of the benchmarks', () => {
  async function run(...names) {
    const lines = [];
    const parts = {
      first: () => [{ what: 'size', measured: '2', goal: '1', ok: false }],
      async *broken() {
        yield { what: 'early', measured: '3' };
        throw new Error(`thrown after "${lines.at(-1).trim()}"`);
      },
      last: () => [{ what: 'time', measured: '4', goal: '5', ok: true }],
    };
    return { completed: await runParts(parts, names, (line) => lines.push(line)), output: lines.join('\n') };
  }

  test('the benchmark runner prints each result at once, continues after a failure, and prints the command to rerun it', async () => {
    const { completed, output } = await run();
    assert.equal(completed, false);
    assert.match(output, /size: 2 .*FAILED: Error: thrown after "early: 3".*time: 4 .*cargo xtask bench page broken$/s);
  });

  test('the benchmark runner runs only the named parts, and a missed goal does not fail it', async () => {
    const output = 'last\n  time: 4  [ok, goal: 5]\nfirst\n  size: 2  [MISSED, goal: 1]\n\nmissed goals: 1';
    assert.deepEqual(await run('last', 'first'), { completed: true, output });
  });

  test('the benchmark runner lists its parts and runs none if a part name is unknown', async () => {
    const output = 'error: there is no part `toString`; the parts are first, broken, last';
    assert.deepEqual(await run('first', 'toString'), { completed: false, output });
  });

  test('benchmarks drive pages only through functions of measure.mjs, and this file calls each function', () => {
    const direct =
      /\.(goto|locator|getBy\w+|querySelector\w*|waitForSelector|keyboard|mouse)\b|harness\/(play|header|learn|editor|check)\./;
    for (const name of readdirSync(BENCH).filter((name) => name.endsWith('.mjs'))) {
      const [found] = direct.exec(readFileSync(new URL(name, BENCH), 'utf8')) ?? [];
      assert.equal(
        found,
        undefined,
        `xtask/bench/${name} uses "${found}": move that interaction to harness/measure.mjs`,
      );
    }

    const tests = readFileSync(new URL(import.meta.url), 'utf8');
    for (const name of Object.keys(measure))
      assert.ok(tests.includes(`measure.${name}(`), `add a test that calls ${name}`);
  });
});

// Loading a page costs more than most interactions, so each test does several on one page.
suite('the benchmarks', (test) => {
  test('the benchmark helpers time the search for twin runs', async ({ page, url }) => {
    for (const run of Object.values(BLOCKED)) {
      await page.goto('about:blank');
      await measure.openRun(page, url, run);
      assertTimes(await measure.timeTwins(page));
    }
  });

  test('the benchmark helpers time loading, playback and faults in Play and Compare', async ({ page, url }) => {
    const { seen, usable, shift } = await measure.timeLoad(page, url, 'play');
    assertTimes(seen, usable, shift);
    assertTimes((await measure.timeLoad(page, url, 'fault')).crashed);
    assertTimes((await measure.timeLoad(page, url, 'safety')).answered);
    assertTimes(...(await measure.timeCrashMaps(page, url, 1)));

    const scenario = { ...LONG, participants: 1, environment: { ...LONG.environment, 'patience-ticks': 100 } };
    const steps = await measure.openRun(page, url, scenario);
    await eventually(async () => assert.equal(await step(page), 0));
    assert.equal(await measure.hasEnded(page), false);

    const drag = await measure.timelineDragger(page);
    const { task } = await recordFrames(page, () => drag([0, 0.5]));
    assert.ok(task > 0);
    await eventually(async () => assert.notEqual(await step(page), 0));

    await measure.playFast(page);
    await eventually(async () => assert.ok(await measure.hasEnded(page)));
    assert.equal(await step(page), steps);

    await measure.compareWith(page, url, ['3pc']);
    await eventually(async () => assert.equal(await card(page, 'p1', '.*').count(), 2));
    assert.equal(await card(page, 'p2', '.*').count(), 0);
    const crashInAll = await measure.sharedFaultTimer(page);
    assertTimes(await crashInAll(), await crashInAll());
    await page.getByRole('slider', { name: 'Position in' }).fill('0');
    await measure.play(page);
    await eventually(async () =>
      assert.notEqual(await page.getByRole('slider', { name: 'Position in all runs' }).inputValue(), '0'),
    );

    assert.match(await measure.simulateMany(page, url, 1_000), /^1,000 of 1,000 runs, [\d,]+ per second$/);
  });

  test('the benchmark helpers time the crash map, and changes of the protocol and the number of participants', async ({
    page,
    url,
  }) => {
    assertTimes((await measure.timeLoad(page, url, 'map')).mapped);

    const { protocol, add, remove } = await measure.systemTimers(page, url);
    assertTimes(await protocol('3PC'), await protocol('2PC'), await add());
    assert.equal(await card(page, 'p4', '.*').count(), 1);
    assertTimes(await remove());
    assert.equal(await card(page, 'p4', '.*').count(), 0);
  });

  test('the benchmark helpers time the first and final answers of the tab "Is it safe?"', async ({ page, url }) => {
    const time = await measure.safetyTimer(page, url);
    const { first, final } = await time('2PC');
    assertTimes(first, final - first);
    await page.getByText('A crash can block 2PC.').waitFor();
  });

  test('the benchmark helpers time the injection of a crash', async ({ page, url }) => {
    await measure.openRun(page, url, FAMILIES['Paxos Commit']);
    const crash = await measure.faultTimer(page);
    assertTimes(await crash(), await crash());
    assert.notEqual(await step(page), 0);
    assert.equal(await card(page, 'L', 'Crashed').count(), 0);
  });

  test('the benchmark helpers time how long each action of the fault menus blocks the main thread', async ({
    page,
    url,
  }) => {
    const stalls = [];
    for await (const stall of measure.timeFaultMenus(page, url, '2PC', 4)) stalls.push(stall);

    assertTimes(...stalls.map(({ ms }) => ms));
    const actions = stalls.map(({ action }) => action).join('\n');
    for (const action of [
      /^Process C, crash, then End$/m,
      /its crash, recover$/m,
      /^Message .*, drop$/m,
      /^Link .*, partition$/m,
      /^Button .*, vote$/m,
    ]) {
      assert.match(actions, action);
    }
    assert.equal(await card(page, 'p4', '.*').count(), 1);
  });

  test(
    'the benchmark helpers play a visit without input to its end',
    async ({ page, url }) => {
      await measure.visitIdly(page, url, () => playToEnd(page));
      assert.ok(await measure.hasEnded(page));
    },
    MOTION,
  );

  test('the benchmark helpers time each cell of the table of isolation levels', async ({ page, url }) => {
    const { cells, total } = await measure.timeIsolationTable(page, url, 1);
    assert.equal(cells.length, 20);
    assertTimes(total);
    for (const cell of cells) assertAnswer(cell, /: (Occurs|Prevented)$/);
  });

  test('the benchmark helpers time the loading of a lesson and its proof exercise', async ({ page, url }) => {
    const { first, last } = await measure.timeLoad(page, url, 'task');
    assertTimes(first, last);

    const lessons = await measure.taskLessons(page, url);
    assert.equal(new Set(lessons).size, lessons.length);
    const [id] = await measure.openClaims(
      page,
      lessons.find((it) => it.endsWith('/two-phase-commit.html')),
    );
    assertAnswer(await measure.timeProof(page, id), /states explored/);
  });

  test('the benchmark helpers time runs, error messages and checks in the Lab', async ({ page, url }) => {
    const time = await measure.programTimer(page, url, 'javascript');
    assertTimes(await time(await modelAnswer(url, 1, 'javascript'), RUN));

    const misspell = await measure.labErrorTimer(page, url);
    const [misspelt, corrected] = await misspell();
    assertAnswer(misspelt, /\bWAI\b/);
    assert.doesNotMatch(corrected.text, /\bWAI\b/);

    const editStage = await measure.stageTimer(page, url);
    assertAnswer(await editStage(), /^A check failed\./);

    assertAnswer(await measure.timeFullCheck(page, url, '2pc-linear'), /^No property is violated/);

    const editDesign = await measure.designTimer(page, url, 'outbox');
    assertAnswer(await editDesign('written'), /holds?/i);
    assertAnswer(await editDesign('final'), /Both rules hold/);
  });

  test('the benchmark helpers time the check of a file in Check my saga', async ({ page, url }) => {
    const open = await measure.sagaFileTimer(page, url);
    assertAnswer(await open('Small', source('Small', { steps: 3, parallel: [2, 3] })), /^The verdict depends on /);
  });
});
