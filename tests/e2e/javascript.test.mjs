// The engine for JavaScript, as the plain page beside it uses it.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { eventually } from './harness/patience.mjs';
import { button, problem } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const ENGINE = {
  folder: fileURLToPath(new URL('../../js', import.meta.url)),
  needs: 'pkg/coordinator.js',
  step: 'js',
};
const EXAMPLE = 'example/index.html';

const run = (page) => page.getByRole('region', { name: 'Run' });
const scenario = (page) => page.getByLabel('Run: a link, a name, or a scenario file');
const progress = (page) => page.getByRole('status');

/** Opens the plain page and waits for the engine. */
async function ready(page, open) {
  await open(EXAMPLE);
  await page.locator('html[data-ready]').waitFor();
}

/** What an expression of the engine's names comes to, or the message of what it throws. */
const evaluate = (page, expression) =>
  page.evaluate(async (code) => {
    const engine = await import('../pkg/coordinator.js');
    try {
      return new Function('engine', `with (engine) { return (${code}); }`)(engine);
    } catch (error) {
      return { thrown: error.message, isError: error instanceof Error };
    }
  }, expression);

suite(
  'the engine for JavaScript',
  (test) => {
    test('declares each type once, because TypeScript would merge unrelated ones', () => {
      const declarations = readFileSync(`${ENGINE.folder}/pkg/coordinator.d.ts`, 'utf8');
      const names = [...declarations.matchAll(/^export (?:type|interface) (\w+)/gm)].map(([, name]) => name);
      const repeated = names.filter((name, index) => names.indexOf(name) !== index);
      // The second declaration of `Limits` adds a field for each kind of fault.
      assert.deepEqual(repeated, ['Limits']);
    });

    test('reports a checksum that it waives', async ({ page, open }) => {
      await ready(page, open);
      // Endless retries, as release 0.1.9 linked them: at step 200,000.
      const released = '#/play/1VtdzpgYAEXNhZ2Etb3JjaGVzdHJhdGVkAQIDAQEKBQEAAQALAQALwJoMDtCBhosC';
      const current = await evaluate(page, `simulate('${released}').link`);
      for (const call of ['simulate', 'explain', "(link => crash_map(link, { process: 'O' }))"]) {
        assert.match(await evaluate(page, `${call}('${released}').notice`), /repeat forever/);
        assert.equal(await evaluate(page, `'notice' in ${call}('${current}')`), false);
      }
    });

    test('checks a service design, and replays its counterexample', async ({ page, open }) => {
      await ready(page, open);
      const checked = (/** @type {string} */ id) =>
        `check_design(${JSON.stringify(readFileSync(new URL(`../../design/patterns/${id}.design`, import.meta.url), 'utf8'))})`;
      const { result, rules, run: { link, file } } = await evaluate(page, checked('outbox-dual-write'));
      assert.deepEqual([result, rules[0].counterexample, rules[1].result, file], ['broken', null, 'broken', null]);
      assert.equal(await evaluate(page, `explain('${link}').result`), 'violated');
      assert.match((await evaluate(page, `check('${link}')`)).thrown, /design/);
      assert.equal((await evaluate(page, checked('outbox'))).result, 'holds');
      assert.match((await evaluate(page, "check_design('role A {}')")).thrown, /^1:1: /);
      assert.match((await evaluate(page, 'check_design()')).thrown, /must be a string/);
    });

    test('gives each check the status that the command line prints', async ({ page, open }) => {
      await ready(page, open);
      const design = (/** @type {string} */ rule) =>
        `check_design('design 1 "T" role A { saved n = 0 once "go" { n = 1 } } always "R": ${rule}')`;
      const locked = 'T1: r(x for update) w(y); T2: r(x for update) r(y) w(y)';
      for (const [expression, expected] of [
        ["check('2pc', { participants: 1 })", ['pass', false]],
        ["check('3pc', { participants: 2 })", ['fail', undefined]],
        ["check('m6')", ['fail', undefined]],
        ["check('2pc', { states: 10 })", ['inconclusive', undefined]],
        ["check('3pc', { participants: 2, crashes: 0 })", ['pass', true]],
        ["check('3pc', { participants: 2, timing: 'sync' })", ['pass', false]],
        ["check('2pc-unilateral', { participants: 2, crashes: 1 })", ['fail', undefined]],
        ["check('2pc', { crashes: 1, states: 10 })", ['inconclusive', undefined]],
        ["check('2pc', { participants: 1, goal: 'blocked' })", [null, undefined]],
        [`check('kv-read-committed', { script: '${locked}' })`, ['pass', false]],
        [`check('kv-read-committed', { script: '${locked}', participants: 3 })`, ['fail', undefined]],
        [design('A.n <= 1'), ['inconclusive', undefined]],
        [design('A.n == 0'), ['fail', undefined]],
      ]) {
        const { check_status: status, has_caveats: hasCaveats } = await evaluate(page, expression);
        assert.deepEqual([status, hasCaveats], expected, expression);
      }
    });

    test('runs the full check unless an option asks one question', async ({ page, open }) => {
      await ready(page, open);
      const scope = (/** @type {string} */ options) => evaluate(page, `check('2pc', { participants: 1, ${options} }).scope`);
      for (const options of ['', "votes: ['yes']", "goal: 'violated'", 'states: 100000', 'memory: 64', 'unbounded: false']) {
        assert.equal(await scope(options), 'full', options);
      }
      for (const options of ['crashes: 0', 'losses: 1', 'timeouts: 1', "timing: 'sync'", 'unbounded: true', "goal: 'safety'"]) {
        assert.equal(await scope(options), 'single', options);
      }

      const program = readFileSync(new URL('../protocols/full_check/bugs/prepare-not-forced.lab', import.meta.url), 'utf8');
      const file = JSON.stringify({ coordinator: 1, protocol: 'lab', program, participants: 3 });
      const { check_status: status, link } = await evaluate(page, `check(${file})`);
      assert.equal(status, 'fail');
      const { properties } = await evaluate(page, `simulate(${JSON.stringify(link)})`);
      assert.ok(properties.some(({ ruling }) => ruling === 'violated'));
    });

    test('plays a run on a plain page, and says what is wrong with another', async ({ page, open }) => {
      await ready(page, open);
      await button(page, 'Play').click();
      await run(page).getByText('C undecided, p1 undecided, p2 undecided, p3 undecided').waitFor();
      await run(page).getByText('0: The transaction begins.').waitFor();
      await run(page).getByText(/^AC1 holds: /).waitFor();

      await scenario(page).fill('2pc-comit');
      await button(page, 'Play').click();
      assert.match(await problem(page).textContent(), /no run in the library is called `2pc-comit`/);
      await run(page).waitFor({ state: 'hidden' });

      await scenario(page).fill('2pc-commit');
      await button(page, 'Play').click();
      await run(page).getByText('12 messages, 7 forced writes').waitFor();
      await problem(page).waitFor({ state: 'hidden' });
    });

    test('searches on a plain page, to the end or until it is stopped', async ({ page, open }) => {
      await ready(page, open);
      await button(page, 'Search').click();
      await eventually(async () => assert.match(await progress(page).textContent(), /^Not found: all \d+ states/));
      await page.getByRole('list', { name: 'Verdict' }).getByText('(AC5): holds').waitFor();
      await page.getByRole('list', { name: 'Bounds' }).getByText(/^Votes: /).waitFor();
      await page.getByLabel('Goal').selectOption('blocked');
      await button(page, 'Search').click();
      await eventually(async () => assert.match(await progress(page).textContent(), /^Found in .* crash C/));

      await page.getByLabel('Goal').selectOption('violated');
      await page.getByLabel('Crashes').fill('4');
      await page.getByLabel('Recoveries').fill('4');
      await button(page, 'Search').click();
      await eventually(async () => assert.match(await progress(page).textContent(), /^\d+ states$/));
      await button(page, 'Stop').click();
      await eventually(async () => assert.match(await progress(page).textContent(), /^Inconclusive: stopped after \d+ states/));
    });

    test('gives a script what the command line gives', async ({ page, open }) => {
      await ready(page, open);
      const played = await evaluate(page, "simulate('2pc-commit@5')");
      assert.deepEqual(Object.keys(played), [
        'protocol', 'steps', 'story', 'decisions', 'blocked', 'properties', 'measures', 'link',
      ]);
      assert.equal(played.link, '#/play/2pc-commit@5');
      assert.deepEqual([played.steps, played.story.length], [5, 5]);
      assert.deepEqual(played.story[0], {
        tick: 0,
        sentence: 'The transaction begins.',
        events: ['The transaction begins.'],
      });

      const file = "{ coordinator: 1, protocol: '2pc-unilateral', participants: 2 }";
      const found = await evaluate(page, `check(${file}, { crashes: 1 })`);
      assert.deepEqual([found.result, found.property, found.faults.length > 0], ['found', 'AC1', true]);
      const broken = await evaluate(page, `simulate(${JSON.stringify(found.link)})`);
      assert.deepEqual(broken.properties.find(({ id }) => id === 'AC1').holds, false);
      assert.deepEqual(await evaluate(page, `simulate(JSON.stringify(${file})).decisions`), {
        C: 'commit', p1: 'commit', p2: 'commit',
      });

      const limited = await evaluate(page, "check('2pc-commit', { crashes: 1, states: 100 })");
      assert.deepEqual([limited.result, limited.link], ['limit', null]);
      const slices = await evaluate(page, `((search) => {
        const before = search.answer;
        while (!search.advance(500).done);
        return [before, search.answer.result, search.answer.states, search.progress.frontier];
      })(new Search(${file}, { crashes: 0 }))`);
      const whole = await evaluate(page, `check(${file}, { crashes: 0 })`);
      assert.deepEqual(slices, [undefined, whole.result, whole.states, 0]);
      const full = await evaluate(page, `((search) => {
        while (!search.advance(500).done);
        return search.answer;
      })(new Search(${file}))`);
      assert.deepEqual(full, await evaluate(page, `check(${file})`));
    });

    test('gives a verdict for each property, with its run and the bounds', async ({ page, open }) => {
      await ready(page, open);
      const termination = ({ properties }) => properties.find(({ id }) => id === 'S5');
      const found = await evaluate(page, "check('m21-no-outbox', { crashes: 1, recoveries: 1 })");
      assert.deepEqual([found.result, termination(found).result], ['found', 'violated']);
      assert.match(found.bounds.find(({ name }) => name === 'Faults').value, /1 crash/);
      const replayed = await evaluate(page, `simulate(${JSON.stringify(termination(found).link)})`);
      assert.equal(termination(replayed).ruling, 'violated');
      const safety = await evaluate(page, "check('m21-no-outbox', { crashes: 1, recoveries: 1, goal: 'safety' })");
      assert.deepEqual([safety.result, termination(safety).result], ['none', 'not checked']);
    });

    test('proves safety for any number of faults, and searches without reductions', async ({ page, open }) => {
      await ready(page, open);
      const proved = await evaluate(page, "check('2pc', { participants: 2, unbounded: true, timing: 'async' })");
      assert.deepEqual([proved.result, proved.smaller_cases], ['none', []]);
      assert.match(proved.bounds.find(({ name }) => name === 'Faults').value, /^any number of crashes/);
      const found = await evaluate(page, "check('2pc-unilateral', { participants: 2, unbounded: true })");
      assert.equal(found.result, 'found');

      const reduced = await evaluate(page, "check('2pc-commit', { crashes: 1, recoveries: 1, reduction: true })");
      const exact = await evaluate(page, "check('2pc-commit', { crashes: 1, recoveries: 1, reduction: false })");
      assert.deepEqual(reduced.properties, exact.properties);
      assert.ok(reduced.states < exact.states, `${reduced.states} and ${exact.states} states`);
    });

    test('reports the smaller cases of an inconclusive search', async ({ page, open }) => {
      await ready(page, open);
      const [answer, cases] = await evaluate(page, `((search) => {
        while (!search.advance(10000).done);
        return [search.answer, search.smaller_cases];
      })(new Search('2pc-commit', { participants: 7, crashes: 1, recoveries: 1, goal: 'blocked', states: 60000 }))`);
      assert.equal(answer.result, 'limit');
      assert.deepEqual(answer.smaller_cases.map(({ size, result }) => [size, result]), [['2 participants', 'found']]);
      assert.deepEqual(cases, answer.smaller_cases);
      assert.notDeepEqual(await evaluate(page, `simulate(${JSON.stringify(cases[0].link)}).blocked`), []);
    });

    test('takes a protocol name, a size and votes', async ({ page, open }) => {
      await ready(page, open);
      for (const [expression, expected] of [
        ["simulate('2pc-pa').protocol", '2pc-pa'],
        ["simulate('2pc', { participants: 1 }).decisions", { C: 'commit', p1: 'commit' }],
        ["simulate('2pc', { votes: ['no'] }).decisions", { C: 'abort', p1: 'abort' }],
        ["simulate('2pc-cooperative').link.split('@')[0]", '#/play/2pc-cooperative'],
        ["['2pc', '3pc'].map(simulate).length", 2],
        ["explain('2pc-coordinator-crash').outcome", 'The transaction cannot finish: all three participants are blocked, and keep their locks.'],
        ["explain('m21-no-outbox').fix.link", '#/play/saga-events-outbox'],
        ["explain('saga-events-outbox').safeguards.map((it) => it.mistake)", ['M21', 'M14']],
        ["explain('2pc-commit').fix", null],
        ["explain('2pc-coordinator-crash').beats.map((beat) => beat.first_step)", [1, 8, 23, 24]],
        ["crash_map('2pc-commit', { process: 'C' }).moments[9].result", 'blocked'],
        ["crash_map('2pc-commit', { process: 'C', restart: true }).moments[9].result", 'aborted'],
        ["check('2pc', { goal: 'abort', participants: 2 }).result", 'found'],
        ["check('2pc', { goal: 'abort', votes: ['yes', 'yes'] }).result", 'none'],
        ["check('2pc-commit', { goal: 'abort' }).result", 'none'],
        ["check('2pc-commit', { goal: 'abort', votes: 'all' }).result", 'found'],
        ["check('2pc-commit', { goal: 'abort', work_failures: 1 }).result", 'found'],
      ]) {
        assert.deepEqual(await evaluate(page, expression), expected, expression);
      }
    });

    test('plays and searches a protocol that is written as a text', async ({ page, open }) => {
      await ready(page, open);
      const program = readFileSync(new URL('../../lab/templates/2pc.lab', import.meta.url), 'utf8');
      const file = JSON.stringify({ coordinator: 1, protocol: 'lab', program, participants: 2 });
      const played = await evaluate(page, `simulate(${file})`);
      assert.deepEqual(played.decisions, { C: 'commit', p1: 'commit', p2: 'commit' });
      const found = await evaluate(page, `check(${file}, { crashes: 1, goal: 'blocked' })`);
      assert.equal(found.result, 'found');
    });

    test('throws an error with a sentence, whatever it is given', async ({ page, open }) => {
      await ready(page, open);
      for (const [expression, said] of [
        ["simulate('')", /contains no run/],
        ['simulate(undefined)', /^a scenario must be a link, a code/],
        ['simulate(7)', /^a scenario must be a link, a code/],
        ['simulate(() => 1)', /^a scenario must be a link, a code/],
        ['simulate([])', /this is not a valid scenario file/],
        ["simulate('{')", /this is not a valid scenario file/],
        ["simulate({ coordinator: 1, protocol: '4pc' })", /there is no protocol `4pc`/],
        ["simulate({ coordinator: 1, protocol: '2pc', participants: 4e9 })", /participants/],
        ["simulate({ coordinator: 1, protocol: '2pc', seed: 1n })", /^a scenario must be a link, a code/],
        ["simulate('2pc-commit@4000')", /points to step 4000, but this run has only 39 steps/],
        ["simulate('2pc', { votes: 'all' })", /a run has one set of votes/],
        ["simulate('2pc', 'yes')", /^the run options must be an object/],
        ["crash_map('2pc-commit')", /^the options must be an object/],
        ["crash_map('2pc-commit', {})", /missing field `process`/],
        ["crash_map('2pc-commit', { process: 'p9' })", /unknown process `p9`/],
        ["check('2pc', { votes: ['maybe'] })", /`votes` must be an array of 'yes'/],
        ["check('2pc', { participants: 4e9 })", /supports 1 to 64 participants/],
        ["check('2pc-commit', 3)", /^the search limits must be an object/],
        ["check('2pc-commit', [])", /^the search limits must be an object/],
        ["check('2pc-commit', { crash: 1 })", /unknown field `crash`, expected one of `crashes`/],
        ["check('2pc-commit', { crashes: -1 })", /-1 is not a whole number/],
        ["check('2pc-commit', { crashes: 0.5 })", /0.5 is not a whole number/],
        ["check('2pc-commit', { crashes: 300 })", /at most 255 crashes/],
        ["check('2pc-commit', { goal: 'fame' })", /goal `fame`: column 1: unknown condition `fame`/],
        ["check('2pc-commit', { goal: 'messages > 3' })", /`messages` is a total for a whole run/],
        ["check('2pc-commit', { goal: 'blocked', timeouts: 1 })", /needs unlimited timeouts/],
        ["check('2pc', { unbounded: true, reduction: false })", /remove `reduction: false` or `unbounded`/],
        ["check('2pc', { crashes: 1, unbounded: true })", /remove `crashes` or `unbounded`/],
        ["check('2pc', { unbounded: true, timeouts: 1 })", /remove `timeouts` or `unbounded`/],
        ["check('2pc', { unbounded: true, timing: 'sync' })", /uses asynchronous timing/],
        ["check('2pc', { unbounded: true, grain: 'step' })", /remove `grain: 'step'`/],
        ["check('2pc', { unbounded: true, work_failures: 2 })", /use `work_failures: 1`/],
        ["check('2pc', { unbounded: true, goal: 'blocked' })", /checks only safety/],
        ["check('2pc', { reduction: 'no' })", /expected a boolean/],
        ["check('2pc-commit', { memory: 4096 })", /the limit in WebAssembly is 2048/],
        ["check({ coordinator: 1, protocol: '2pc', participants: 40 })", /a search supports at most 30 processes/],
        ["new Search('2pc-commit').advance(-1)", /`states` must be a whole number from 1/],
        ["new Search('2pc-commit').advance(NaN)", /`states` must be a whole number from 1/],
      ]) {
        const { thrown, isError } = await evaluate(page, expression);
        assert.ok(isError, expression);
        assert.match(thrown, said, expression);
      }
      const { result } = await evaluate(page, "check('2pc-commit', { states: 0, memory: 0 })");
      assert.equal(result, 'limit');
    });
  },
  ENGINE,
);
