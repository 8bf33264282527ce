// Learn: pages that can be read without a script, and worked through without a mouse.
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { assertAccessible } from './harness/axe.mjs';
import { DEVICES, cardFlaws } from './harness/layout.mjs';
import { act, block, exercises, fix, live, predict, prove, reached, record, stepTo } from './harness/learn.mjs';
import { eventually, settled } from './harness/patience.mjs';
import { button, card, showSteps } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const STILL = { reducedMotion: 'reduce' };
/** A process of one of several runs. */
const process = (player, name) => player.getByRole('button', { name: new RegExp(`^Process ${name}, `) });
/** A page of each kind. */
const PAGES = [
  'index', 'search', 'task-builder', 'tasks/index', 'interview/index', 'tasks/two-phase-commit',
  'challenges/hunt-two-phase-commit', 'mistakes/m1-yes-before-force', 'interview/when-does-2pc-block', 'concepts/blocking', 'reference/comparison',
  'reference/isolation-levels', 'reference/common-mistakes',
];
/** The kinds that have other elements on a desktop than on a phone. */
const WIDE_PAGES = ['index', 'tasks/two-phase-commit', 'reference/comparison'];

/**
 * Tasks whose runs need different menu entries, with the actions for each run. The solutions, choices and proofs of all
 * tasks are tested natively, in `web/site/src/tests.rs`.
 */
const BREAKS = {
  partition: [[[25, 'p3', [/^Partition the network/, { role: 'menuitemcheckbox', name: 'Payment' }, /^Create the partition/]]]],
  'paxos-commit': [[[1, 'a2', ['Crash here']], [2, 'a3', ['Crash here']]], [[1, 'p3', ['Crash here']]]],
  idempotency: [[[16, 's2', ['Crash here']], [17, 's2', ['Restart from its log']]]],
};

async function breakRun(page, id, actions) {
  for (const [cursor, name, entries] of actions) {
    await stepTo(page, id, cursor);
    await act(page, id, name, entries);
  }
  await reached(page, id);
}

suite('Learn', (test) => {
  for (const [device, options] of Object.entries(DEVICES)) {
    test(`on a ${device}: no page has a violation that axe sees, and nothing is cut off`, async ({ page, open }) => {
      for (const name of PAGES) {
        await open(`learn/${name}.html`);
        await live(page);
        if (device === 'phone' || WIDE_PAGES.includes(name)) await assertAccessible(page);
        const [width, room] = await page.evaluate(() => [document.documentElement.scrollWidth, window.innerWidth]);
        assert.ok(width <= room, `${name}: ${width} of ${room}`);
      }
    }, { ...options, ...STILL });
  }

  for (const [device, options] of Object.entries(DEVICES)) {
    test(`a run that is played in its place is legible, on a ${device}`, async ({ page, open }) => {
      await open('learn/tasks/two-phase-commit.html');
      await live(page);
      await page.getByRole('button', { name: /^▶ Play these runs/ }).click();
      const players = page.locator('.block:not(.fix)').getByRole('group', { name: 'Player', exact: true });
      await eventually(async () => assert.equal(await players.count(), 3));
      if (device === 'desktop') await assertAccessible(page);
      await settled(page);
      assert.deepEqual(await cardFlaws(page), []);
    }, { ...options, ...STILL });
  }

  test('every kind of page reads without a script: text, pictures, answers, ways on', async ({ page, url }) => {
    await page.goto(`${url}learn/tasks/two-phase-commit.html`);
    await page.getByRole('heading', { level: 1, name: '1. Two-phase commit' }).waitFor();
    const picture = page.getByRole('group', { name: 'Sequence diagram' }).first().locator('img:visible');
    await picture.scrollIntoViewIfNeeded();
    await eventually(async () => assert.ok(await picture.evaluate((it) => it.complete && it.naturalWidth > 100)));
    const prediction = block(page, 'predict-1');
    const answer = prediction.locator('strong').getByText('12', { exact: true });
    assert.ok(!(await answer.isVisible()), 'the answer is a click away');
    await prediction.getByText('Show the answer', { exact: true }).click();
    await answer.waitFor();
    const broken = block(page, 'break-1');
    await broken.getByText('Inventory, Payment and Shipping are blocked').waitFor();
    await broken.getByText('Show a solution', { exact: true }).click();
    const solution = broken.getByRole('link', { name: 'Open in Play' }).last();
    assert.match(await solution.getAttribute('href'), /index\.html#\/play\/|^\.\.\/\.\.\/#\/play\//);
    await page.getByRole('link', { name: /^Next: 2/ }).click();
    await page.getByRole('heading', { level: 1, name: /^2\. / }).waitFor();
  }, { javaScriptEnabled: false });

  test('a picture has narrow rows on a phone, and fits', async ({ page, open }) => {
    await open('learn/concepts/blocking.html');
    // What is live takes the place of what stood there.
    await live(page);
    const picture = page.getByRole('group', { name: 'Sequence diagram' }).first();
    const image = picture.locator('img:visible');
    await image.scrollIntoViewIfNeeded();
    await eventually(async () => assert.match(await image.evaluate((it) => it.complete && it.currentSrc), /-narrow\.svg#light$/));
    assert.ok(await picture.evaluate((it) => it.scrollWidth <= it.clientWidth));
  }, DEVICES.phone);

  test('a run that ends short of its goal says what happened instead', async ({ page, open }) => {
    await open('learn/tasks/two-phase-commit.html');
    await live(page);
    const broken = block(page, 'break-1');
    await broken.getByRole('button', { name: 'Skip to end' }).click();
    await broken.getByText('Goal not reached. In your run, Inventory, Payment and Shipping committed; Checkout is still up.').waitFor();
  }, STILL);

  test('two-phase-commit is worked through by keyboard alone, and its answers survive a reload', async ({ page, open }) => {
    await open('learn/tasks/two-phase-commit.html');
    await live(page);
    const ids = await exercises(page);
    const of = (kind) => ids.filter((id) => id.startsWith(kind));
    await breakRun(page, 'break-1', [[22, 'C', ['Crash here']]]);
    for (const id of of('predict')) await predict(page, id);
    await fix(page, 'fix-1', /tells everyone that all voted YES/);
    await page.locator('summary', { hasText: 'Extra search' }).press('Enter');
    for (const id of of('prove')) await prove(page, id);
    const tally = /^\d+ of \d+ done, \d+ to retry$/;
    await eventually(async () => assert.equal(Object.keys((await record(page)).answers).length, ids.length));
    const feedback = () => page.locator('.predict .unmet, .exercise-title span, .rail-tally').allTextContents();
    await block(page, ids.at(-1)).locator('.solved').waitFor();
    const [saved, shown] = [await record(page), await feedback()];
    await page.reload();
    await live(page);
    await page.locator('summary', { hasText: 'Extra search' }).press('Enter');
    await eventually(async () => assert.deepEqual(await feedback(), shown));
    await button(block(page, 'break-1'), 'Reopen').press('Enter');
    await block(page, 'break-1').getByText('You reached the goal.').and(page.locator('strong')).waitFor();
    assert.deepEqual(await record(page), saved);
    await assertAccessible(page);
    await open('learn/index.html');
    await page.getByText(tally).waitFor();
    await page.getByRole('link', { name: /^Continue: 2\./ }).waitFor();
  }, STILL);

  for (const [task, runs] of Object.entries(BREAKS)) {
    test(`the runs of ${task} are broken by keyboard alone`, async ({ page, open }) => {
      // The link unfolds the section of the last exercise.
      await open(`learn/tasks/${task}.html#break-${runs.length}`);
      await live(page);
      await block(page, 'break-1').getByRole('slider', { name: 'Position in the run' }).focus();
      const ids = (await exercises(page)).filter((id) => id.startsWith('break'));
      assert.equal(ids.length, runs.length);
      for (const [nth, id] of ids.entries()) await breakRun(page, id, runs[nth]);
      const solved = ids.map((id) => `tasks/${task}#${id}`);
      await eventually(async () => assert.deepEqual((await record(page))?.solved, solved));
    }, STILL);
  }

  test('keys and acts stay within their run where a page has several', async ({ page, open }) => {
    await open('learn/tasks/two-phase-commit.html');
    await live(page);
    await page.getByRole('button', { name: /^▶ Play these runs/ }).click();
    const players = page.locator('.block:not(.fix)').getByRole('group', { name: 'Player', exact: true });
    await eventually(async () => assert.equal(await players.count(), 3));
    const [first, second] = [players.nth(1), players.nth(2)];
    const slider = (player) => player.getByRole('slider', { name: 'Position in the run' });
    for (const player of [first, second]) await button(player, 'Sequence diagram').click();
    await settled(page);
    const wide = (player) => player.locator('.st-sheet').evaluate((it) => it.clientWidth);
    const [before, beside, place] = [await wide(first), await wide(second), await slider(second).inputValue()];
    await first.getByRole('button', { name: 'Play', exact: true }).focus();
    await page.keyboard.press('+');
    await page.keyboard.press('Home');
    await eventually(async () => assert.equal(await slider(first).inputValue(), '0'));
    await eventually(async () => assert.ok((await wide(first)) > before));
    assert.deepEqual([await wide(second), await slider(second).inputValue()], [beside, place]);

    await showSteps(first);
    await first.getByRole('button', { name: 'Next step' }).focus();
    await page.keyboard.press('Enter');
    await process(first, 'p1').press('Enter');
    await page.getByRole('menuitem', { name: 'Crash here' }).press('Enter');
    await card(first, 'p1', 'Crashed').waitFor();
    await first.getByRole('button', { name: 'Start again' }).press('Enter');
    await card(first, 'p1', 'Crashed').waitFor({ state: 'detached' });
    const kept = () => first.evaluate((it) => it.contains(document.activeElement));
    await eventually(async () => assert.ok(await kept(), 'the focus stays in the run'));
    await page.keyboard.press('ControlOrMeta+z');
    await card(first, 'p1', 'Crashed').waitFor();
  }, STILL);

  test('what cannot be kept is said, beside what was solved', async ({ page, open }) => {
    await page.addInitScript(() => {
      Object.defineProperty(window, 'localStorage', { get: () => { throw new DOMException('denied', 'SecurityError'); } });
    });
    await open('learn/tasks/two-phase-commit.html');
    await live(page);
    await predict(page, 'predict-1');
    await block(page, 'predict-1').getByRole('alert').getByText('Browser storage is full or unavailable').waitFor();
  }, STILL);

  test('with full storage, each unsaved exercise has a warning in view until a save succeeds', async ({ page, open }) => {
    await open('learn/tasks/two-phase-commit.html');
    await live(page);
    await page.evaluate(fillStorage);
    const warning = (id) => block(page, id).getByRole('alert');
    const isOnTop = (it) => {
      const { x, y, height } = it.getBoundingClientRect();
      return document.elementFromPoint(x + 20, y + height / 2) === it;
    };
    for (const id of ['predict-1', 'predict-2']) {
      await predict(page, id);
      await block(page, id).getByText('Not saved', { exact: true }).waitFor();
      await block(page, id).evaluate((it) => scrollBy(0, it.getBoundingClientRect().top + 60));
      assert.ok(await warning(id).evaluate(isOnTop), id);
    }

    await page.evaluate(() => localStorage.removeItem('ballast'));
    await block(page, 'predict-2').locator('[type=submit]').click();
    await warning('predict-1').waitFor({ state: 'detached' });
    assert.match(JSON.stringify(await record(page)), /predict-1/);
  }, STILL);
});

/** Runs in the page. */
function fillStorage() {
  let ballast = '';
  for (let size = 2 ** 23; size >= 1; size /= 2) {
    try {
      localStorage.setItem('ballast', ballast + 'x'.repeat(size));
      ballast += 'x'.repeat(size);
    } catch {
      // A smaller piece may still fit.
    }
  }
}

/** What is said of the last change to the progress. */
const told = (page) => page.getByRole('region', { name: 'Your progress' }).getByRole('status');

/** Opens what the bar of progress has to offer. */
async function carry(page) {
  await page.getByText('Export, import or reset your progress').click();
}

async function keep(page, kept) {
  await page.addInitScript((text) => {
    if (localStorage.getItem('coordinator-learn') === null) localStorage.setItem('coordinator-learn', text);
  }, JSON.stringify(kept));
}

const SOME = { version: 1, solved: ['tasks/saga#break-1', 'tasks/saga#fix-1'], cards: { 'saga-or-2pc': { box: 2, seen: 20000 } }, answers: { 'tasks/saga#fix-1': { value: '1', grade: 'done' } } };

suite('progress in Learn', (test) => {
  test('goes to another browser as a file, and a reset is undone', async ({ page, open, browserContext, url }) => {
    await keep(page, SOME);
    await open('learn/index.html');
    await carry(page);
    await page.getByText('You have solved 2 exercises.').waitFor();
    const downloading = page.waitForEvent('download');
    await button(page, 'Save as a file').click();
    const text = await readFile(await (await downloading).path(), 'utf8');
    assert.deepEqual(JSON.parse(text), SOME);

    const other = await (await browserContext()).newPage();
    await keep(other, { version: 1, solved: ['tasks/unblocking#prove-1'] });
    await other.goto(`${url}learn/index.html`);
    await carry(other);
    await other.getByLabel('Import a file').setInputFiles({ name: 'mine.json', mimeType: 'application/json', buffer: Buffer.from(text) });
    await told(other).getByText('Imported 2 solved exercises and 1 interview question from mine.json.').waitFor();
    assert.deepEqual((await record(other)).solved, [...SOME.solved, 'tasks/unblocking#prove-1']);
    await other.getByText(/^2 of \d+ done$/).waitFor();
    await button(other, 'Undo').click();
    await eventually(async () => assert.deepEqual((await record(other)).solved, ['tasks/unblocking#prove-1']));

    await button(page, 'Reset').click();
    await page.getByText('You have solved 0 exercises.').waitFor();
    await page.reload();
    await carry(page);
    await button(page, 'Undo').click();
    await page.getByText('You have solved 2 exercises.').waitFor();
    assert.deepEqual(await record(page), SOME);
    await eventually(async () => assert.equal(await button(page, 'Undo').count(), 0));
    assert.ok(await told(page).evaluate((it) => it === document.activeElement), 'the focus is not lost');
  });

  test('goes to another browser as a link', async ({ page, open, context, browserContext, url }) => {
    await context.grantPermissions(['clipboard-read', 'clipboard-write']);
    await keep(page, SOME);
    await open('learn/index.html');
    await carry(page);
    await button(page, 'Copy as a link').click();
    await told(page).getByText('Link copied').waitFor();
    const link = await page.evaluate(() => navigator.clipboard.readText());
    const other = await (await browserContext()).newPage();
    await other.goto(link);
    await told(other).getByText('Imported 2 solved exercises').waitFor();
    assert.deepEqual(await record(other), SOME);
    assert.equal(other.url(), `${url}learn/index.html`);

    // In a tab that already shows the page, only the fragment changes.
    await other.goto(link);
    await told(other).getByText('the link has nothing new').waitFor();
  });

  test('stays as it was after a broken file or link, which is said', async ({ page, open }) => {
    await keep(page, SOME);
    await open('learn/index.html');
    await carry(page);
    for (const [text, why] of [
      ['{"version":1,"solv', /^Nothing was imported from mine\.json: it is cut short/],
      ['{"version":7}', /^Nothing was imported from mine\.json: the record has version 7, but this page only supports version 1\.$/],
    ]) {
      await page.getByLabel('Import a file').setInputFiles({ name: 'mine.json', mimeType: 'application/json', buffer: Buffer.from(text) });
      await told(page).getByText(why).waitFor();
      assert.deepEqual(await record(page), SOME);
    }
    await open('learn/tasks/index.html');
    await open('learn/index.html#progress=%7B%22version%22%3A1%2C%22sol');
    await told(page).getByText(/^Nothing was imported from the link: it is cut short/).waitFor();
    assert.deepEqual(await record(page), SOME);
  });

  test('that cannot be read is left alone until the visitor deletes it', async ({ page, open }) => {
    await keep(page, { version: 9, stars: 3 });
    await open('learn/tasks/two-phase-commit.html');
    await live(page);
    await predict(page, 'predict-1');
    await page.getByRole('alert').getByText('the record has version 9').waitFor();
    assert.deepEqual(await record(page), { version: 9, stars: 3 });
    await open('learn/index.html');
    await carry(page);
    await button(page, 'Delete saved progress and start over').click();
    await page.getByText('You have solved 0 exercises.').waitFor();
  }, STILL);
});

suite('the interview drill', (test) => {
  test('asks, hides the answer, and brings back what was missed', async ({ page, open }) => {
    await page.clock.install({ time: new Date('2026-03-01T12:00:00') });
    await open('learn/interview/index.html');
    const drill = page.getByRole('region', { name: 'Drill' });
    const questions = await page.locator('.question').count();
    await drill.getByText(`${questions} of ${questions} questions left to review.`).waitFor();
    const focused = () => page.evaluate(() => document.activeElement.textContent);
    const asked = async () => {
      const words = await drill.getByRole('heading', { level: 3 }).first().textContent();
      await eventually(async () => assert.equal(await focused(), words));
      return words;
    };
    await button(drill, 'Ask me a question').press('Enter');
    const first = await asked();
    assert.equal(first, await page.locator('[data-number="1"]').textContent());
    assert.equal(await drill.locator('.drill-answer').count(), 0, 'the answer is hidden');
    await button(drill, 'Show the answer').press('Enter');
    const short = await drill.locator('.drill-short').boundingBox();
    const grade = await button(drill, 'I knew it').boundingBox();
    const gap = grade.y - short.y - short.height;
    assert.ok(short.height < 120 && gap >= 0 && gap < 40, `the buttons are ${gap} px below an answer of ${short.height} px`);
    assert.ok(await drill.locator('.drill-answer').isHidden(), 'the long answer is folded');
    await drill.getByText(/^Full answer/).click();
    await drill.getByRole('group', { name: 'Player', exact: true }).waitFor();
    await assertAccessible(page);
    await button(drill, 'I missed it').press('Enter');
    await drill.getByText('You will see this question again soon.').waitFor();
    assert.ok(await drill.locator('.drill-answer').isVisible(), 'the answer stays open after grading');
    await drill.getByText(`${questions} of ${questions} questions left to review.`).waitFor();
    await button(drill, 'Next question').press('Enter');
    const second = await asked();
    assert.notEqual(second, first);
    await button(drill, 'Show the answer').press('Enter');
    await button(drill, 'I knew it').press('Enter');
    await drill.getByText('You will see this question again in 2 days.').waitFor();

    await page.clock.setSystemTime(new Date('2026-03-02T12:00:00'));
    await page.reload();
    await drill.getByText(`${questions - 1} of ${questions} questions left to review.`).waitFor();
    await page.clock.setSystemTime(new Date('2026-03-03T00:01:00'));
    await page.reload();
    await drill.getByText(`${questions} of ${questions} questions left to review.`).waitFor();

    const sagas = await page.locator('[data-topic=Sagas]').allTextContents();
    await drill.getByLabel('Topic').selectOption('Sagas');
    await drill.getByText(`${sagas.length} of ${sagas.length} questions left to review.`).waitFor();
    await button(drill, 'Ask me a question').press('Enter');
    assert.equal(await asked(), sagas[0]);

    const path = page.getByRole('region', { name: 'Prepare in 30 minutes' });
    assert.ok((await path.boundingBox()).y < (await drill.boundingBox()).y);
    await drill.getByLabel('Topic').selectOption('The 30-minute path');
    await drill.getByText('12 of 12 questions left to review.').waitFor();
  }, STILL);

  test('folds the answers to follow-up questions, except in print', async ({ page, url }) => {
    await page.goto(`${url}learn/interview/explain-two-phase-commit.html`);
    await page.getByText('Show the answer').press('Enter');
    const [first, second] = await page.locator('.follow-up > p').all();
    assert.ok(await first.isHidden());
    await page.locator('.follow-up > summary').first().press('Enter');
    await first.waitFor();
    assert.ok(await second.isHidden());
    await page.emulateMedia({ media: 'print' });
    assert.ok(await second.evaluate((answer) => answer.checkVisibility()));
  }, { javaScriptEnabled: false });

  test('simulates the choices of a design, and saves them for both of its URLs', async ({ page, open }) => {
    const ids = async () => Object.keys((await record(page)).answers);
    await open('learn/interview/design-a-checkout.html#fix-1');
    await live(page);
    await fix(page, 'fix-1', /^Save the key/);
    await open('learn/30-minutes/design-a-checkout.html#fix-1');
    await block(page, 'fix-1').getByText('Correct.', { exact: true }).waitFor();
    await live(page);
    await fix(page, 'fix-2', /^Send Refund/);
    assert.deepEqual(await ids(), ['interview/design-a-checkout#fix-1', 'interview/design-a-checkout#fix-2']);
  }, STILL);

  test('has a sheet that prints on one page', async ({ page, open }) => {
    await open('learn/reference/interview-sheet.html');
    await button(page, 'Print this sheet').waitFor();
    for (const format of ['A4', 'Letter']) {
      const pdf = await page.pdf({ format, margin: { top: '1cm', right: '1cm', bottom: '1cm', left: '1cm' } });
      assert.match(pdf.toString('latin1'), /\/Type \/Pages\s+\/Count 1\s/, format);
    }
  });

  test('asks on where nothing is due', async ({ page, open }) => {
    await page.clock.install({ time: new Date('2026-03-01T12:00:00') });
    await open('learn/interview/index.html');
    const names = await page.locator('.question > summary').evaluateAll((all) => all.map((one) => one.dataset.name));
    const today = Date.UTC(2026, 2, 1) / 86_400_000;
    const cards = Object.fromEntries(names.map((name) => [name, { box: 3, seen: today - 1 }]));
    await page.evaluate((text) => localStorage.setItem('coordinator-learn', text), JSON.stringify({ version: 1, solved: [], cards }));
    await page.reload();
    const drill = page.getByRole('region', { name: 'Drill' });
    await drill.getByText('Your next review is in 7 days').waitFor();
    await button(drill, 'Ask me a question').click();
    await button(drill, 'Show the answer').click();
    await button(drill, 'I knew it').click();
    await drill.getByText('You have finished these questions for today.').waitFor();
    await drill.getByText('You will see this question again in 7 days.').waitFor();
  }, STILL);
});
