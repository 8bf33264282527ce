// The verdict table on Check, in the Lab and in Learn, and the votes, sizes and faults that a verdict covers.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { searchInLab, startSearch } from './harness/check.mjs';
import { MOTION } from './harness/clock.mjs';
import { setSource, source } from './harness/editor.mjs';
import { openCheck } from './harness/header.mjs';
import { PHONE } from './harness/layout.mjs';
import { block, live, prove, tabTo } from './harness/learn.mjs';
import { eventually } from './harness/patience.mjs';
import {
  button,
  cardsShow,
  choose,
  endsAs,
  fragment,
  lastStep,
  onStage,
  outcome,
  playToEnd,
  process,
  seek,
  step,
} from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const STILL = { reducedMotion: 'reduce' };
const PASSES = /^No property can be violated/;
const FAILS = /^A property can be violated/;

const field = (page, name) => page.getByRole('combobox', { name, exact: true });
const headline = (page, name) => page.getByRole('heading', { name });
const results = (page, result) => page.getByRole('table', { name: 'Properties' }).getByText(result, { exact: true });
const bounds = (page) => page.getByRole('group', { name: 'Bounds' });
const counterexample = (page) => page.getByRole('link', { name: /^Play the run that violates/ }).first();
const panel = (page) => page.getByRole('region', { name: 'Check' });
const colour = (element) => element.evaluate((it) => getComputedStyle(it).color);

const assertChosen = (page, name, text) =>
  eventually(async () =>
    assert.equal(await page.getByRole('combobox', { name, exact: true, includeHidden: true }).inputValue(), text),
  );

/** Applies `[old, new]` replacements to the source in the Lab's editor. */
async function edit(page, ...replacements) {
  let text = await source(page);
  for (const [before, after] of replacements) {
    assert.ok(text.includes(before), before);
    text = text.replace(before, after);
  }
  await setSource(page, text);
}

async function openTemplate(page, open, id) {
  await open(`lab.html#/lab/${id}`);
  await button(page, 'Edit a copy').click();
}

async function checkInLab(page, expected) {
  await button(panel(page), 'Check').click();
  await panel(page).getByText(expected).waitFor();
}

suite('a verdict on Check', (test) => {
  test(
    'choosing a protocol makes Check cover all votes, so that it finds a mistake that needs a refusal',
    async ({ page, open }) => {
      await open('#/check/2pc-commit');
      await page.getByText('Advanced', { exact: true }).click();
      await assertChosen(page, 'Votes', 'this run’s votes');
      await field(page, 'Protocol').selectOption('Saga, orchestrated');
      await assertChosen(page, 'Votes', 'every combination');
      await page.getByRole('combobox', { name: /mistake/i }).selectOption('Take an undo for a repeat');
      await field(page, 'Goal').selectOption('a violated property');
      await button(page, 'Start').tap();
      await headline(page, FAILS).waitFor();
      await bounds(page).getByText(/M15/).waitFor();
      await assertAccessible(page);
      await counterexample(page).tap();
      await seek(page, await lastStep(page));
      await endsAs(page, 'Went wrong');
      // The counterexample has other votes than the run that was checked, but the verdict still applies.
      await page.goBack();
      await headline(page, FAILS).waitFor();
      assert.equal(await page.getByText(/^The form has changed/).count(), 0);
    },
    { ...PHONE, ...STILL },
  );

  test('the verdict for a library run states the votes that it assumes', async ({ page, open }) => {
    await open('#/check/2pc-abort?goal=violated');
    await startSearch(page);
    await headline(page, /^No property can be violated.*votes.*NO/).waitFor();
    await page.getByRole('row', { name: /^[A-Z][a-z].* AC1 holds$/ }).waitFor();
  });

  test('a search that has skipped every counterexample is not shown as a pass', async ({ page, open }) => {
    await open('#/check/2pc-unilateral?goal=violated&step&skip=99');
    await startSearch(page);
    assert.match(await headline(page, /^No other run/).getAttribute('class'), /limit/);
  });

  test('a search that finds no blocking is not shown as a pass if the current run violates a property', async ({
    page,
    open,
  }) => {
    await open('#/check/3pc-split-brain?crashes=0');
    await startSearch(page);
    await page.getByText(/^The current run violates .*, which this check does not look for/).waitFor();
    assert.match(await headline(page, /^No process can be blocked/).getAttribute('class'), /limit/);
  });

  test('a verdict is marked as outdated when another run of the same protocol is opened', async ({ page, open }) => {
    await open('#/check/3pc-commit?crashes=0&goal=violated');
    await startSearch(page);
    await headline(page, PASSES).waitFor();
    await page.evaluate(() => location.assign('#/check/3pc-only-slow?crashes=0&goal=violated'));
    await page.getByText(/^The form has changed/).waitFor();
  });

  test('Check covers all votes if the URL names a protocol instead of a run', async ({ page, open }) => {
    await open('#/check/2pc');
    await assertChosen(page, 'Votes', 'every combination');
    await open('#/check/paxos-commit');
    await assertChosen(page, 'Protocol', 'Paxos Commit');
    await eventually(async () => assert.match(await fragment(page), /\?votes=all$/));
    await page.reload();
    await assertChosen(page, 'Votes', 'every combination');
    await page.goBack();
    await assertChosen(page, 'Protocol', 'Two-phase commit');
  });

  test('Check covers all votes when it is opened from Play', async ({ page, open }) => {
    await open('#/play/2pc-abort');
    await openCheck(page);
    await assertChosen(page, 'Votes', 'every combination');
  });

  test('a safety search reports termination as not checked, and lists the additional faults in its bounds', async ({
    page,
    open,
  }) => {
    await open('#/check/2pc-commit?crashes=0&cuts=1&goal=safety');
    await page.getByText('More faults').click();
    await page.getByRole('spinbutton', { name: 'Work failures' }).fill('1');
    await page.getByLabel('Partial partitions').check();
    await eventually(async () => assert.match(await fragment(page), /work-failures=1.*partial-cuts/));
    await startSearch(page);
    await page.getByRole('row', { name: /AC5 not checked$/ }).waitFor();
    await bounds(page)
      .getByText(/1 work failure/)
      .waitFor();
  });

  test('an inconclusive search marks only the properties that a separate proof covers as holding', async ({
    page,
    open,
  }) => {
    await open('#/check/2pc?crashes=4&recoveries=4&losses=6&async&goal=violated&memory=16');
    await startSearch(page);
    await headline(page, /^Inconclusive/).waitFor();
    await results(page, 'not checked').first().waitFor();
    await bounds(page)
      .getByText(/^AC1, AC2, AC3 also hold with any number of crashes/)
      .waitFor();
    assert.equal(await results(page, 'holds').count(), 3);
    assert.equal(await headline(page, /^Inconclusive/).getAttribute('class'), 'answer limit');
  });
});

suite('a verdict in the Lab', (test) => {
  test(
    'the Lab plays a counterexample that depends on `attempt`, and its link opens the same run',
    async ({ page, open, browserContext }) => {
      await openTemplate(page, open, 'saga-orchestrated');
      await edit(page, ['tries < 2', 'attempt < 2'], ['tries += 1', ''], ['compensate(step + 1)', 'compensate(0)']);
      // The Lab reads the source after a pause in typing.
      await page.clock.runFor(1_000);
      await checkInLab(page, FAILS);
      await assertAccessible(page);
      await tabTo(page, counterexample(page));
      await page.keyboard.press('Enter');
      await button(page, 'Pause').waitFor();
      const end = await lastStep(page);
      assert.ok((await step(page)) < end);
      await playToEnd(page);
      await eventually(async () => assert.equal(await step(page), end));
      await endsAs(page, 'Went wrong');

      const other = await (await browserContext({ reducedMotion: 'reduce' })).newPage();
      await other.goto(await counterexample(page).evaluate((it) => it.href));
      await button(other, 'Edit a copy').waitFor();
      assert.equal(await lastStep(other), end);
      await seek(other, end);
      await endsAs(other, 'Went wrong');
      // A card's name depends on its size, so the pages are compared by their messages and their outcome.
      const story = async (it) => [
        (await onStage(it)).filter((name) => name.startsWith('Message')),
        await outcome(it).locator('.conclusion-outcome').textContent(),
      ];
      await cardsShow(other, 'Reserved, never released', ['s1']);
      assert.deepEqual(await story(other), await story(page));
    },
    MOTION,
  );

  test(
    'a pass in the Lab is not green with a warning, or above a run that violates a property',
    async ({ page, open }) => {
      const search = async (expected) => {
        await searchInLab(page);
        await panel(page).getByText(expected).waitFor();
      };
      await openTemplate(page, open, 'saga-orchestrated');
      await search(PASSES);
      const green = await colour(panel(page).getByText(PASSES));

      await edit(page, ['compensate(step + 1)', 'compensate(0)']);
      await panel(page)
        .getByText(/^The program or settings have changed/)
        .waitFor();
      await search(PASSES);
      assert.notEqual(await colour(panel(page).getByText(PASSES)), green, 'an early timeout is a warning');
      await choose(page, process(page, 's2'), 'Crash here');
      await panel(page)
        .getByText(/^The current run violates .*\(S1\)\. The run has changed/)
        .waitFor();
      assert.notEqual(await colour(panel(page).getByText(PASSES)), green);
      await field(page, 'Timing').selectOption('asynchronous');
      await bounds(page).waitFor({ state: 'detached' });
      await field(page, 'Partitions').selectOption('1');
      await field(page, 'Partial partitions').selectOption('yes');
      await search(FAILS);
      await bounds(page)
        .getByText(/^asynchronous/i)
        .waitFor();
      await bounds(page)
        .getByText(/partitions may affect only some links/)
        .waitFor();
    },
    STILL,
  );

  test(
    'the Lab rejects a solution of stage 1 that commits on two votes out of three',
    async ({ page, open }) => {
      await open('lab.html#/stage/collect-votes');
      await panel(page)
        .getByText(/^Each check.*with two and three participants/)
        .waitFor();
      await edit(page, [
        'ignore YES, NO // count them here',
        `on YES from who in WAIT {
    yes += who
    if count(yes) == 2 { goto COMMITTED; send COMMIT to participants }
  }
  on NO in WAIT { goto ABORTED; send ABORT to participants }
  ignore YES, NO //`,
      ]);
      await checkInLab(page, 'A check failed.');
      await endsAs(page, 'Went wrong');
      await process(page, 'p3').waitFor();
      await edit(page, ['count(yes) == 2', 'yes == participants']);
      await checkInLab(page, /^Solved.*two and three participants/);
    },
    STILL,
  );
});

suite('the scope of other results', (test) => {
  test(
    'a proof in Learn lists its properties and covers all votes',
    async ({ page, open }) => {
      await open('learn/tasks/two-phase-commit.html');
      await live(page);
      await prove(page, 'prove-2');
      await results(block(page, 'prove-2'), 'holds').first().waitFor();
      await bounds(page)
        .getByText(/every combination/i)
        .waitFor();
      await assertAccessible(page);
    },
    STILL,
  );

  test(
    'the fault matrix defines "safe"',
    async ({ page, open }) => {
      await open('#/table/2pc-commit');
      await page.getByText(/safety properties hold when every participant votes YES/).waitFor();
    },
    STILL,
  );
});
