// The figures of a lesson, and the life cycle of its exercises.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { MOTION } from './harness/clock.mjs';
import { PHONE } from './harness/layout.mjs';
import { block, record } from './harness/learn.mjs';
import { eventually, settled } from './harness/patience.mjs';
import { button, card, faultButton, link } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const STILL = { reducedMotion: 'reduce' };
const TASK_1 = 'learn/tasks/two-phase-commit.html';
const TASK_2 = 'learn/tasks/coordinator-failure.html';

suite('a lesson', (test) => {
  test(
    'a lesson shows the failed order, highlighted code and a crash map without JavaScript',
    async ({ page, url }) => {
      await page.goto(url + TASK_1);
      assert.deepEqual(await page.locator('.order li b:visible').allTextContents(), [
        'Stock reserved',
        '$30 charged',
        'Never shipped',
      ]);
      const harm = await page.getByText('Never shipped', { exact: true }).first().boundingBox();
      assert.ok(harm.y + harm.height < page.viewportSize().height, 'the harm is on the first screen');
      await page.locator('.language-sql .code-keyword', { hasText: 'PREPARE' }).first().waitFor();
      assert.deepEqual(await page.locator('.crash-maps .map-bar a').allTextContents(), ['Aborts', 'Blocks', 'Commits']);
    },
    { javaScriptEnabled: false },
  );

  test(
    'the animation of three uncoordinated COMMITs can be replayed, and stops at the scene that the reader selects',
    async ({ page, open }) => {
      await open(TASK_1);
      const states = () => page.locator('.order li b:visible').allTextContents();
      const statesAt = async (time) => {
        await page.locator('.order').evaluate((figure, time) => {
          for (const animation of figure.getAnimations({ subtree: true })) {
            animation.pause();
            animation.currentTime = time;
          }
        }, time);
        return states();
      };

      await page.getByRole('radio', { name: 'COMMIT 2' }).check();
      assert.deepEqual(await states(), ['Stock reserved', '$30 charged', 'Not yet']);
      await button(page, '▶ Play again').press('Enter');
      assert.deepEqual(await statesAt(0), ['Not yet', 'Not yet', 'Not yet']);
      assert.deepEqual(await statesAt(3_000), ['Stock reserved', 'Not yet', 'Not yet']);
      assert.deepEqual(await statesAt(8_000), ['Stock reserved', '$30 charged', 'Never shipped']);
      await button(page, '▶ Play again').press('Enter');
      assert.deepEqual(await statesAt(0), ['Not yet', 'Not yet', 'Not yet']);
      assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
    },
    { ...MOTION, viewport: PHONE.viewport },
  );

  test(
    'a lesson passes the accessibility check in the dark theme, and a segment of a crash map opens its run',
    async ({ page, open }) => {
      await open(TASK_2);
      await assertAccessible(page);
      await link(page, 'Goes wrong').first().click();
      await card(page, 'C', 'crashed').waitFor();
    },
    { ...STILL, colorScheme: 'dark' },
  );
});

suite('a lesson on a phone', (test) => {
  test(
    'on a phone, a lesson opens with an order that is half committed, and wraps its code',
    async ({ page, url }) => {
      await page.goto(url + TASK_2);
      assert.deepEqual(await page.locator('.order li span').allTextContents(), [
        'Inventory committed',
        'Payment aborted',
      ]);
      await page.goto(`${url}learn/tasks/paxos-commit.html`);
      await page.getByRole('heading', { name: 'The rules as code' }).click();
      const hidden = await page
        .locator('.folded[open] > pre:has(.language-python)')
        .evaluateAll((all) => all.map((it) => it.scrollWidth - it.clientWidth));
      assert.deepEqual(hidden, [0, 0]);
    },
    { javaScriptEnabled: false, viewport: PHONE.viewport },
  );
});

suite('an exercise', (test) => {
  test(
    'a proof exercise shows no verdict until "Check my answer", and its report uses display names instead of short names',
    async ({ page, open }) => {
      await open(`${TASK_1}#prove-1`);
      const exercise = block(page, 'prove-1');
      await exercise.getByRole('radio', { name: /^No/ }).check();
      await button(exercise, 'Try it by hand').click();
      await button(exercise, 'Crash').waitFor();
      assert.equal(await button(exercise, 'Drop').count(), 0, 'the search loses no message');
      assert.doesNotMatch(await exercise.innerText(), /Not quite|Correct|can block/);
      await exercise.getByRole('radio', { name: /^Yes/ }).check();
      await button(exercise, 'Check my answer').click();
      await exercise.getByText('Correct. A single crash can block 2PC.').waitFor();
      const report = (await exercise.locator('.answered > p').allTextContents()).join(' ');
      assert.match(report, /Inventory|Payment|Shipping/);
      assert.doesNotMatch(report, /\b(C|p\d)\b/);
    },
    STILL,
  );

  test(
    'an exercise disables faults at the end of its run, offers Restart after a crash, and offers a solution after two tries',
    async ({ page, open }) => {
      await open(`${TASK_2}#break-1`);
      const exercise = block(page, 'break-1');
      await button(exercise, 'Skip to end').click();
      await eventually(async () => assert.ok(await button(exercise, 'Crash').isDisabled()));
      assert.ok(await button(exercise, 'Restart').isDisabled());
      await exercise.getByRole('slider', { name: 'Position in the run' }).fill('23');
      await button(exercise, 'Crash').click();
      await page.getByRole('menuitem', { name: 'Crash Checkout' }).click();
      await faultButton(exercise, 'Restart Checkout').waitFor();
      assert.equal(await exercise.getByText('Show a solution').count(), 0);
      await faultButton(exercise, 'Restart Checkout').click();
      await exercise.getByText('Show a solution').waitFor();
      await button(exercise, 'Skip to end').click();
      await exercise.getByText('You reached the goal.').waitFor();
    },
    STILL,
  );

  test(
    'an exercise explains a wrong choice, and a fix exercise shows the broken run above its choices',
    async ({ page, open }) => {
      await open(`${TASK_1}#predict-4`);
      const exercise = block(page, 'predict-4');
      await exercise.getByRole('radio', { name: /^Payment waits/ }).check();
      await button(exercise, 'Check my answer').click();
      await exercise.getByText(/Only one message is lost\..* In this run, Payment aborted\./).waitFor();
      await button(exercise, 'Show the answer and the run').click();
      await exercise.locator('.player').waitFor();

      const fix = block(page, 'fix-1');
      await fix.scrollIntoViewIfNeeded();
      const [run, choices] = [
        await fix.locator('.player').boundingBox(),
        await fix.getByRole('radiogroup').boundingBox(),
      ];
      assert.ok(run.y < choices.y);
      assert.equal(await fix.locator('.conclusion').count(), 0, 'the conclusion would name the fix');
    },
    STILL,
  );

  test(
    'the verdict of a fix comes into view if its button is at the bottom of the window',
    async ({ page, open }) => {
      await open(`${TASK_1}#fix-1`);
      const fix = page.locator('#fix-1[data-live]');
      await fix.getByRole('radio').first().check();
      await button(fix, 'Check my answer').evaluate((submit) => submit.scrollIntoView({ block: 'end' }));
      await button(fix, 'Check my answer').click();
      await eventually(async () => {
        const { y, height } = await button(fix, 'Watch the replay').boundingBox();
        assert.ok(y > 0 && y + height <= page.viewportSize().height);
      });
    },
    STILL,
  );

  test(
    'a figure of one moment plays its run when asked to',
    async ({ page, open }) => {
      await open('learn/concepts/in-doubt.html');
      const figure = page.locator('[data-block*="2pc-commit"]').first();
      await figure.scrollIntoViewIfNeeded();
      await figure.getByRole('button', { name: /Play this run/ }).click();
      await button(figure, 'Pause').waitFor();
    },
    MOTION,
  );

  test(
    'a link to an exercise expands the collapsed section that contains it',
    async ({ page, open }) => {
      await open('learn/tasks/paxos-commit.html#break-2');
      await button(block(page, 'break-2'), 'Crash').waitFor();
      assert.ok(await block(page, 'prove-1').isHidden());
      await page.getByRole('link', { name: /^Exercise 8: Prove it,/ }).click();
      await button(block(page, 'prove-1'), 'Try it by hand').waitFor();
    },
    STILL,
  );

  test(
    'a prediction hides its answer until the second wrong try, and collapses when solved without moving the text',
    async ({ page, open }) => {
      await open(`${TASK_1}#predict-1`);
      const exercise = block(page, 'predict-1');
      const guess = async (number) => {
        await exercise.getByRole('textbox').fill(number);
        await button(exercise, 'Check my answer').click();
      };
      await guess('7');
      await exercise.getByText('7 is too few. In message 8, Checkout sends COMMIT to Payment.').waitFor();
      assert.doesNotMatch(await exercise.innerText(), /12/);
      await guess('8');
      await exercise.getByText('The answer is 12, not 8.').waitFor();
      await button(exercise, 'Try again').click();
      await guess('12');
      await button(exercise, 'Fold').waitFor();
      await exercise.getByText('Correct: 12.').waitFor();

      const heading = page.getByRole('heading', { name: 'The price of a promise' });
      const top = await heading.evaluate((it) => {
        it.scrollIntoView();
        return it.getBoundingClientRect().top;
      });
      await button(exercise, 'Reopen').waitFor();
      await settled(page);
      assert.ok((await exercise.boundingBox()).height < 130);
      assert.ok(Math.abs((await heading.boundingBox()).y - top) < 2, 'the text stays in place');
      await button(exercise, 'Reopen').click();
      await exercise.getByText('Correct: 12.').waitFor();
    },
    STILL,
  );
});

suite('an exercise that must not reveal its answer', (test) => {
  const EVENTS = 'learn/tasks/choreography.html';

  test(
    'a fix exercise hides the correct fix, grades only on request, and replays the chosen fix in the same player',
    async ({ page, open }) => {
      await open(`${EVENTS}#fix-1`);
      const exercise = block(page, 'fix-1');
      await exercise.locator('.now-words').waitFor();
      assert.doesNotMatch(await exercise.ariaSnapshot(), /outbox|Open in Play/i);
      assert.equal(await button(exercise, 'Next step').count(), 0, 'a player starts with one pair of arrows');

      await button(exercise, 'Check my answer').click();
      await exercise.getByRole('alert').getByText('Choose an answer first').waitFor();
      await exercise.getByRole('radio').first().press('ArrowDown');
      await exercise.getByRole('radio', { name: /^Make Inventory cancel/, checked: true }).waitFor();
      assert.equal(await record(page), null);

      await page.keyboard.press('Enter');
      await exercise.getByText('Not quite.').waitFor();
      assert.doesNotMatch(await exercise.ariaSnapshot(), /outbox|Open in Play/i);
      await exercise.getByRole('radio', { name: /^Save the event/ }).check();
      await exercise.getByText('Not quite.').waitFor({ state: 'detached' });
      assert.deepEqual((await record(page)).answers['tasks/choreography#fix-1'], { value: '1', grade: 'wrong' });

      await button(exercise, 'Check my answer').click();
      await exercise.getByText('Correct.', { exact: true }).waitFor();
      await link(exercise, 'Open in Play').waitFor();
      assert.equal(await exercise.locator('.player').count(), 1);
      await button(exercise, 'Watch the replay').click();
      await eventually(async () => assert.ok((await exercise.locator('.stage-slot').boundingBox()).y >= 0));
      await button(exercise, 'Show the original run').click();
      await exercise.getByText('This run misses the goal.').waitFor();
    },
    STILL,
  );

  test(
    'a choice is saved by its index in the lesson source, not by its displayed position',
    async ({ page, open }) => {
      await open(`${TASK_2}#fix-1`);
      const exercise = block(page, 'fix-1');
      await exercise.getByRole('radio').first().check();
      await button(exercise, 'Check my answer').click();
      await exercise.getByText('Correct.', { exact: true }).waitFor();
      assert.equal((await record(page)).answers['tasks/coordinator-failure#fix-1'].value, '3');
    },
    STILL,
  );

  test(
    'without JavaScript, an exercise contains no link that would reveal its answer',
    async ({ page, url }) => {
      for (const [name, id] of [
        [EVENTS, 'fix-1'],
        [EVENTS, 'prove-1'],
        ['learn/challenges/hunt-sagas.html', 'hunt-1'],
      ]) {
        await page.goto(url + name);
        await block(page, id).getByText('Show the answer').waitFor();
        assert.equal(await block(page, id).getByRole('link').count(), 0, id);
      }
    },
    { javaScriptEnabled: false },
  );

  test(
    'a figure that reveals the answer to a prediction is collapsed, except in print',
    async ({ page, url }) => {
      await page.goto(`${url}learn/tasks/saga.html`);
      const fold = page.locator('.spoiler').first();
      const caption = fold.getByText('Checkout runs the three steps in order.');
      await caption.waitFor({ state: 'hidden' });
      await page.emulateMedia({ media: 'print' });
      await caption.waitFor();
      await page.emulateMedia({ media: 'screen' });
      await fold.getByText('Show a diagram that explains the answer').click();
      await caption.waitFor();
    },
    { javaScriptEnabled: false },
  );

  test(
    'a proof exercise whose answer the page has revealed offers a search instead of a choice',
    async ({ page, open }) => {
      await open('learn/mistakes/m21-no-outbox.html#prove-1');
      const exercise = block(page, 'prove-1');
      await button(exercise, 'Search every schedule').click();
      await exercise.getByText('The search confirms the claim.').waitFor();
      assert.equal(await exercise.getByRole('radio').count(), 0);
      assert.deepEqual((await record(page)).solved, ['mistakes/m21-no-outbox#prove-1']);
    },
    STILL,
  );

  test(
    'the store view numbers a delayed read after the write whose value it returns',
    async ({ page, open }) => {
      await open('learn/tasks/transactional-store.html#fix-1');
      const number = async (words) =>
        Number(
          await block(page, 'fix-1').locator('.store-entry', { hasText: words }).locator('.store-prefix').textContent(),
        );
      assert.ok((await number('Write checking')) < (await number('Read checking')));
    },
    STILL,
  );
});
