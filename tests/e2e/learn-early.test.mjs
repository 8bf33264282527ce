// Input to an exercise before the application has loaded.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { PHONE } from './harness/layout.mjs';
import { block, record } from './harness/learn.mjs';
import { eventually, settled } from './harness/patience.mjs';
import { button } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const CHECK = 'Check my answer';

/** Opens task 1 at an exercise, and holds the application back. `load` lets it through, and waits until it has started. */
async function openEarly(page, url, id) {
  let arrive;
  const arrived = new Promise((resolve) => {
    arrive = resolve;
  });
  await page.route('**/app_bg.wasm', async (route) => {
    await arrived;
    await route.continue();
  });
  await page.goto(`${url}learn/tasks/two-phase-commit.html#${id}`, { waitUntil: 'domcontentloaded' });
  // `early.js` is asynchronous, so it may run after that event.
  await page.locator('html[data-listening]').waitFor();

  const load = async () => {
    arrive();
    await page.locator('html[data-live]').waitFor();
  };
  return { exercise: block(page, id), load };
}

suite('an exercise that is not ready', (test) => {
  test('a choice that is submitted with the mouse before the application loads is graded after it loads', async ({
    page,
    url,
  }) => {
    const { exercise, load } = await openEarly(page, url, 'predict-4');
    await exercise.getByText(/^Payment waits/).click();
    await button(exercise, CHECK).click();
    await exercise.getByRole('status').getByText('will be checked').waitFor();
    await assertAccessible(page);

    await load();
    await exercise.getByRole('radio', { name: /^Payment waits/, checked: true }).waitFor();
    await exercise.getByText('Not quite.').waitFor();
  });

  test(
    'a proof answer that is tapped before the application loads is checked after it loads',
    async ({ page, url }) => {
      const { exercise, load } = await openEarly(page, url, 'prove-1');
      await exercise.getByRole('radio', { name: /^Yes/ }).tap();
      await button(exercise, CHECK).tap();

      await load();
      await exercise.getByText('Correct. A single crash can block 2PC.').waitFor();
    },
    { hasTouch: true, viewport: PHONE.viewport },
  );

  test('a number that is submitted before the application loads is graded even if the learner has scrolled away', async ({
    page,
    url,
  }) => {
    const { exercise, load } = await openEarly(page, url, 'predict-1');
    await exercise.getByRole('textbox').pressSequentially('12');
    await page.keyboard.press('Enter');
    await page.locator('.site-footer').scrollIntoViewIfNeeded();

    await load();
    await eventually(async () => assert.deepEqual((await record(page))?.solved, ['tasks/two-phase-commit#predict-1']));
  });

  test('a partly typed number and the focus are kept when the application loads, and nothing is graded', async ({
    page,
    url,
  }) => {
    const { exercise, load } = await openEarly(page, url, 'predict-1');
    await exercise.getByRole('textbox').pressSequentially('1');

    await load();
    assert.equal(await record(page), null);
    await page.keyboard.type('2');
    await page.keyboard.press('Enter');
    await exercise.getByText('Correct: 12.').waitFor();
  });

  test('an empty answer that is submitted before the application loads does not count as a second wrong answer', async ({
    page,
    url,
  }) => {
    const first = await openEarly(page, url, 'predict-1');
    await first.exercise.getByRole('textbox').fill('2');
    await page.keyboard.press('Enter');
    await first.load();
    await first.exercise.getByText('Try once more').waitFor();

    await page.goto('about:blank');
    const { exercise, load } = await openEarly(page, url, 'predict-1');
    await button(exercise, CHECK).click();
    await load();
    await settled(page);
    assert.ok(await exercise.getByText('Try once more').isVisible());
  });

  for (const device of ['mouse', 'keyboard']) {
    test(`a ${device} press submits the answer even if the application loads between the press and the release`, async ({
      page,
      url,
    }) => {
      const { exercise, load } = await openEarly(page, url, 'fix-1');
      await exercise.getByRole('radio').first().check();
      await button(exercise, CHECK).hover();
      await button(exercise, CHECK).focus();
      const key = device === 'keyboard' ? 'Space' : undefined;

      await page[device].down(key);
      await load();
      await page[device].up(key);
      await exercise
        .getByRole('status')
        .getByText(/^(Correct|Not quite)\./)
        .first()
        .waitFor();
    });
  }

  test('an answer that was revealed before the application loads stays open', async ({ page, url }) => {
    const { exercise, load } = await openEarly(page, url, 'predict-1');
    await exercise.getByText('Show the answer', { exact: true }).click();

    await load();
    await exercise.and(page.locator('[data-live]')).locator('strong').getByText('12', { exact: true }).waitFor();
  });
});
