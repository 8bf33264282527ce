// The lessons' Break it exercises, solved as their last hints say, and without single steps.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { PHONE } from './harness/layout.mjs';
import { block } from './harness/learn.mjs';
import { settled } from './harness/patience.mjs';
import { button, choose, faultButton } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const LAPTOP = { viewport: { width: 1280, height: 720 }, reducedMotion: 'reduce' };
const RAIL_HEIGHT = 48;
const LESSONS = new URL('../../learn/course/tasks/', import.meta.url);

const press = async (control) => {
  await control.click();
  await settled(control.page());
};
const skip = async (exercise) => {
  if (await button(exercise, 'Skip to end').isEnabled()) await press(button(exercise, 'Skip to end'));
};
/** Presses the forward arrow until the caption includes `words`. The arrow is disabled at the end, which fails the test. */
const until = (words) => async (exercise) => {
  while (!(await exercise.locator('.now-words').textContent()).includes(words))
    await press(button(exercise, 'Next beat'));
};
const power = (name) => (exercise) => press(button(exercise, name).and(exercise.locator('.power')));
const fault = (name, entry) => (exercise) => choose(exercise.page(), faultButton(exercise, name), entry);
const isolate = (name) => fault('Partition', `Isolate ${name}`);
const message = (label, entry) => (exercise) =>
  choose(exercise.page(), exercise.locator('.flight', { hasText: label }), entry);

const SOLUTIONS = {
  'two-phase-commit#break-1': [until('vote YES'), power('Crash Checkout')],
  'coordinator-failure#break-1': [until('COMMIT to Inventory'), power('Crash Checkout'), power('Restart Checkout')],
  'three-phase-commit#break-1': [until('PRE-COMMIT to Shipping'), power('Crash Checkout')],
  'saga#break-1': [until('Payment charges'), power('Crash Checkout')],
  'transactional-store#break-1': [until('receives YES from Shard 2'), power('Crash Client 2')],
  'three-phase-commit-in-full#break-1': [until('send ACK'), isolate('Checkout')],
  'unblocking#break-1': [until('vote YES'), power('Crash Checkout')],
  'partition#break-1': [until('sends PRE-COMMIT'), isolate('Shipping')],
  'two-or-three-phases#break-1': [until('vote YES'), power('Crash Checkout')],
  'two-or-three-phases#break-2': [until('sends PRE-COMMIT'), isolate('Shipping')],
  'paxos-commit#break-1': [until('sends PREPARE'), power('Crash Acceptor 2'), power('Crash Acceptor 3')],
  'paxos-commit#break-2': [power('Crash Shipping')],
  'saga-with-compensation#break-1': [until('Payment charges'), message('Charge done', 'Drop')],
  'choreography#break-1': [until('writes “Charge”'), power('Crash Payment'), power('Restart Payment')],
  'orchestration#break-1': [until('Payment charges'), power('Crash Payment'), skip, power('Restart Payment')],
  'idempotency#break-1': [until('writes “Charge, no key”'), power('Crash Payment'), power('Restart Payment')],
  'checkout#break-1': [until('Checkout 1 sends Charge'), fault('Delay', 'Charge from Checkout 1')],
};

/** Asserts that the goal, the picture, the result and the playback controls fit below the rail, and that no text covers another. */
async function assertFits(exercise) {
  const box = (selector) => exercise.locator(selector).boundingBox();
  const [goal, caption, result, controls] = await Promise.all(
    ['.goal', '.now-words', '.player-result p', '.player-controls .stepper'].map(box),
  );

  const height = controls.y + controls.height - goal.y;
  assert.ok(height <= exercise.page().viewportSize().height - RAIL_HEIGHT, `it needs ${height} pixels`);
  const isCovered = (await exercise.locator('.now-words').isVisible()) && caption.y + caption.height > result.y + 1;
  assert.ok(!isCovered, 'the result covers the caption');
}

suite('a Break it exercise', (test) => {
  test('this file has a solution for every Break it exercise of the lessons', () => {
    const written = readdirSync(LESSONS)
      .filter((file) => file.endsWith('.md'))
      .flatMap((file) => {
        const blocks = readFileSync(new URL(file, LESSONS), 'utf8').match(/^```break/gm) ?? [];
        return blocks.map((_, index) => `${file.replace('.md', '')}#break-${index + 1}`);
      });
    assert.deepEqual(Object.keys(SOLUTIONS).sort(), written.sort());
  });

  for (const [size, options] of Object.entries({ phone: PHONE, laptop: LAPTOP })) {
    for (const [name, moves] of Object.entries(SOLUTIONS)) {
      test(
        `the exercise ${name} offers a hint after a failed attempt, can be solved, and fits a ${size} screen`,
        async ({ page, open }) => {
          const [lesson, id] = name.split('#');
          await open(`learn/tasks/${lesson}.html#${id}`);
          const exercise = block(page, id);

          await skip(exercise);
          await exercise.getByText('Goal not reached.').waitFor();
          await button(exercise, 'Show a hint').waitFor();
          await assertFits(exercise);

          await exercise.getByRole('slider', { name: 'Position in the run' }).fill('0');
          await settled(page);
          for (const move of [...moves, skip]) await move(exercise);
          await exercise.getByText('You reached the goal.').waitFor();
          await assertFits(exercise);
        },
        options,
      );
    }
  }

  test(
    'an exercise has its heading before it becomes interactive, and states its goals in words instead of formulas',
    async ({ page, open }) => {
      await open('learn/tasks/two-phase-commit.html#break-1');
      const distant = block(page, 'prove-1');
      await distant.getByRole('heading', { level: 3, name: /^Exercise \d+: Prove it$/ }).waitFor();
      assert.equal(await distant.getAttribute('data-live'), null);

      const exercise = block(page, 'break-1');
      await exercise.locator('.player').waitFor();
      assert.deepEqual(await exercise.getByRole('heading').allTextContents(), ['Exercise 1: Break it']);
      const goals = await exercise.getByRole('list', { name: 'Goal' }).ariaSnapshot();
      assert.match(goals, /Inventory, Payment and Shipping are blocked/);
      assert.doesNotMatch(goals, /blocked\(|met/);
    },
    LAPTOP,
  );

  test(
    'a failed attempt in a bug hunt does not reveal the name of the mistake',
    async ({ page, open }) => {
      await open('learn/challenges/hunt-two-phase-commit.html#hunt-1');
      const exercise = block(page, 'hunt-1');
      await skip(exercise);
      await exercise.getByText('not met:').first().waitFor({ state: 'attached' });
      assert.doesNotMatch(await exercise.ariaSnapshot(), /FORGET/);
      assert.ok(await exercise.locator('.now-words').isVisible());
    },
    PHONE,
  );

  test(
    '"Start again" keeps the general hints, and removes the hint about the previous attempt',
    async ({ page, open }) => {
      await open('learn/tasks/two-phase-commit.html#break-1');
      const exercise = block(page, 'break-1');
      const hints = exercise.locator('.hints-live li');
      for (const move of [power('Crash Inventory'), skip]) await move(exercise);
      for (const name of ['Show a hint', 'Show another hint', 'Show another hint']) await press(button(exercise, name));
      const [nudge, ...advice] = await hints.allTextContents();
      assert.match(nudge, /crashed participant/);

      await press(button(exercise, 'Start again'));
      assert.deepEqual(await hints.allTextContents(), advice);
    },
    LAPTOP,
  );

  test(
    'dropping a reply in the ungraded player of the idempotency lesson charges the customer twice',
    async ({ page, open }) => {
      await open('learn/tasks/idempotency.html');
      const figure = block(page, 'run-1');

      await choose(page, figure.locator('.flight', { hasText: 'Charge done' }), 'Drop');
      await button(figure, 'Skip to end').tap();
      await figure.getByText(/twice/).first().waitFor();
    },
    PHONE,
  );
});
