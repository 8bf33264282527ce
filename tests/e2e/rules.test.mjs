// The Rules tab: its marks, its menus, and the reason under the caption.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { FONTS, SIZES, overlapping } from './harness/layout.mjs';
import { eventually, settled } from './harness/patience.mjs';
import {
  button,
  cardsShow,
  chooseFamily,
  faultChips,
  fragment,
  lastStep,
  settings,
  showPanel,
  slider,
  stage,
  step,
  tab,
} from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const sheet = (page) => page.getByRole('region', { name: 'Rule sheet' });
const line = (page, when) =>
  sheet(page)
    .locator('.rule')
    .filter({ has: page.getByRole('term').getByText(when, { exact: true }) });

async function chooseRule(page, when, then) {
  await line(page, when).getByRole('button').first().click();
  await page.getByRole('list', { name: when }).getByRole('button', { name: then }).click();
}

const isInSheet = (element) => {
  const [own, room] = [element, element.closest('.rule-sheet')].map((part) => part.getBoundingClientRect());
  return own.top >= room.top - 1 && own.bottom <= room.bottom + 1;
};

/** The runs whose rules need no scrolling in each window. */
const FITTING = {
  laptop: ['2pc-commit', '2pc-coordinator-crash'],
  desktop: [
    '2pc-commit',
    '3pc-commit',
    '3pc-quorum-commit',
    'paxos-commit-replicated-happy',
    'saga-completed',
    'saga-events-completed',
  ],
};
/** 3PC with 32 databases, of which one crashes. */
const LARGE = '1xY7XcAUAAzNwYwEgCgEUBAcLngQO0bDohQw';

const overflowIn = (element, font) => {
  document.documentElement.style.setProperty('--font', `'${font}', sans-serif`);
  return element.scrollHeight - element.clientHeight;
};

suite('the Rules tab', (test) => {
  for (const size of ['laptop', 'phone']) {
    test(
      `a mistaken rule unblocks the current run, and "Watch it break" shows a run that it breaks, on a ${size}`,
      async ({ page, open }) => {
        await open('#/play/2pc-coordinator-crash@50/10');
        await line(page, 'All vote YES').getByText('Checkout crashed before logging “commit”').waitFor();
        await line(page, 'The decision is overdue').getByText('All three databases wait here').waitFor();

        await chooseRule(page, 'The decision is overdue', /^Abort alone/);
        await sheet(page).getByText('Your run blocked. Now it aborts.').waitFor();
        await line(page, 'The decision is overdue').getByText('Now: all three databases').waitFor();
        await cardsShow(page, 'Aborted');
        assert.equal(await faultChips(page).count(), 1);
        await assertAccessible(page);

        await button(page, 'Watch it break').click();
        await sheet(page).getByText('This run breaks a guarantee').waitFor();
        await eventually(async () =>
          assert.ok((await page.locator('.stage-slot').boundingBox()).y > -1, 'the picture is above the screen'),
        );
        await button(page, 'Back to your run').click();
        await cardsShow(page, 'Aborted');

        await button(sheet(page), 'Undo').click();
        await cardsShow(page, 'Blocked');
        await eventually(async () => assert.match(await fragment(page), /2pc-coordinator-crash/));
      },
      SIZES[size],
    );
  }

  for (const [size, runs] of Object.entries(FITTING)) {
    test(
      `the rule sheet fits a ${size} without scrolling, and keeps the same rows during playback`,
      async ({ page, open }) => {
        for (const run of runs) {
          await open(`#/play/${run}@0/10`);
          await sheet(page).locator('.rule').first().waitFor();
          const rows = await sheet(page).getByRole('term').allTextContents();
          await slider(page).fill('0');
          await page.locator('main').focus();

          while ((await step(page)) < (await lastStep(page))) {
            await page.keyboard.press('ArrowRight');
            assert.deepEqual(await sheet(page).getByRole('term').allTextContents(), rows);
            for (const font of FONTS)
              assert.equal(await page.locator('.rule-sheet').evaluate(overflowIn, font), 0, `${run} in ${font}`);
          }
        }
      },
      SIZES[size],
    );
  }

  for (const size of ['desktop', 'phone']) {
    test(
      `the rules keep their heights while the highlight moves between them, on a ${size}`,
      async ({ page, open }) => {
        const heights = () =>
          sheet(page)
            .locator('.rule')
            .evaluateAll((rules) => rules.map((rule) => rule.offsetHeight));
        await open('#/play/2pc-commit@0/10');
        await sheet(page).locator('.rule').first().waitFor();
        const before = await heights();

        const lit = new Set();
        while ((await step(page)) < (await lastStep(page))) {
          await button(page, 'Next beat').click();
          await settled(page);
          assert.deepEqual(await heights(), before);
          for (const condition of await sheet(page).locator('.rule.acts > dt').allTextContents()) lit.add(condition);
        }
        assert.ok(lit.size > 2);
      },
      SIZES[size],
    );
  }

  test(
    'the state diagram shows the current state of the databases, and fits a phone with 32 databases',
    async ({ page, open }) => {
      await open('#/play/2pc-coordinator-crash@50/10');
      await sheet(page)
        .getByRole('img', { name: /All three databases are in Prepared\. Last move: Working to Prepared/ })
        .waitFor();

      await open(`#/play/${LARGE}`);
      await tab(page, 'Rules').click();
      await slider(page).fill(String(await lastStep(page)));
      const diagram = sheet(page).getByRole('img', { name: /^State diagram/ });
      await diagram.getByText('×1 crashed').waitFor();
      assert.deepEqual(await overlapping(diagram.locator('text:not(:empty)')), []);
      assert.ok(await diagram.evaluate((svg) => svg.getBoundingClientRect().right <= innerWidth));
    },
    SIZES.phone,
  );

  test('the rule sheet states its assumptions, and warns about a rule that gives up a property', async ({
    page,
    open,
  }) => {
    await open('#/play/2pc-commit/10');
    await sheet(page).getByText('Assumptions').click();
    await sheet(page).getByText('These rules assume').waitFor();
    await button(page, '3 more: Prepared').click();
    await chooseRule(page, 'The decision is overdue', /^Wait, and ask nobody\s*Warning:/);
    await line(page, 'The decision is overdue').locator('dd > .rule-warning').getByText('can wait forever').waitFor();
  });

  test('"Watch it break" is not offered if the current run already shows the harm of the mistake', async ({
    page,
    open,
  }) => {
    await open('#/play/m16-key-after-effect@999/10');
    await sheet(page).getByText('” is a mistake.').waitFor();
    assert.equal(await button(page, 'Watch it break').count(), 0);
  });

  test(
    'the runs before and after a rule change open side by side, and the rule can be changed back afterwards',
    async ({ page, open }) => {
      await open('#/play/2pc-coordinator-crash@50/10');
      await chooseRule(page, 'All vote YES', /^Send COMMIT, then log/);
      await sheet(page).getByText('Your run blocked. Now it commits.').waitFor();

      await sheet(page).getByRole('link', { name: 'Side by side' }).click();
      await page.locator('.pane').nth(1).waitFor();
      await page.keyboard.press('End');
      for (const [place, outcome] of ['Blocked', 'Committed'].entries()) {
        await page.locator('.pane').nth(place).getByText(outcome).filter({ visible: true }).first().waitFor();
      }

      await page.goBack();
      await chooseRule(page, 'All vote YES', /^If all agree, log/);
      await sheet(page).getByText('Your run committed. Now it blocks.').waitFor();
    },
    SIZES.laptop,
  );

  test('"Watch it break" says if its run uses other settings than the user’s run', async ({ page, open }) => {
    await open('#/play/saga-refused/10');
    await button(page, /^Show all/).click();
    await chooseRule(page, 'The step’s “done” is overdue, and no retry is left', /^Never undo an unanswered step/);
    await button(page, 'Watch it break').click();
    await sheet(page).getByText('other settings than yours').waitFor();
  });

  test('the caption of the first run gives the reason for the decision, and links to the rule', async ({
    page,
    open,
  }) => {
    await open();
    await button(page, 'Crash map').waitFor();
    for (const key of ['Home', 'ArrowRight', 'ArrowRight', 'ArrowRight']) await page.keyboard.press(key);
    await stage(page).getByText('Checkout had a YES from every database.').waitFor();

    await button(stage(page), 'Rules').click();
    await line(page, 'All vote YES').getByText('Now: Checkout').waitFor();
  });

  test('a rule can be changed by keyboard, and keeps the focus afterwards', async ({ page, open }) => {
    await open('#/play/2pc-commit/10');
    await button(page, /^Show all/).press('Enter');
    const opener = line(page, 'INQUIRY').filter({ hasText: 'Answer ABORT' }).getByRole('button').first();
    await opener.press('Enter');
    for (const key of ['Tab', 'Tab', 'Tab', 'Enter']) await page.keyboard.press(key);

    await sheet(page).locator('.rule-button:focus').getByText('Answer COMMIT').waitFor();
    await line(page, 'An order arrives').getByText('Changed').waitFor();
  });

  test(
    'the rule sheet hides the rules that a run never uses, and keeps the highlighted rule in view',
    async ({ page, open }) => {
      await open('#/play/paxos-commit-two-leaders/10');
      await line(page, 'A leader’s new proposal, in the promised ballot or a higher one').waitFor();
      const unused = line(page, 'It restarts with an empty log');
      assert.equal(await unused.count(), 0);

      for (let stop = 0; stop < 20; stop += 1) {
        await page.keyboard.press('ArrowRight');
        const lit = sheet(page).locator('.rule.acts').first();
        await eventually(async () => assert.ok((await lit.count()) === 0 || (await lit.evaluate(isInSheet))));
      }

      await button(page, /^Show all/).click();
      await unused.waitFor();
      await chooseFamily(page, '3PC');
      await button(page, /^Show all/).waitFor();
    },
    SIZES.laptop,
  );

  test('the Rules tab replaces the Mistake setting, except for a store, which has no rule sheet', async ({
    page,
    open,
  }) => {
    await open('#/play/2pc-commit');
    await showPanel(page, 'Setup');
    assert.equal(await settings(page).getByLabel('Mistake').count(), 0);
    await button(page, 'Make a mistake in the rules').click();
    await sheet(page).waitFor();

    await chooseFamily(page, 'Isolation');
    await tab(page, 'Rules').waitFor({ state: 'detached' });
    assert.equal(await tab(page, 'Story').getAttribute('aria-selected'), 'true');
    await showPanel(page, 'Setup');
    await settings(page).getByLabel('Mistake').waitFor();
  });
});
