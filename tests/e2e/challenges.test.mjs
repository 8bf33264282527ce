// The list of challenges. `web/src/run/challenge/tests.rs` solves each one, and lets the checker try it.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { MOTION } from './harness/clock.mjs';
import { PHONE } from './harness/layout.mjs';
import { settled } from './harness/patience.mjs';
import {
  button,
  cardsShow,
  choose,
  endsAs,
  family,
  faultButton,
  link,
  playToEnd,
  revealFault,
  seek,
  stage,
  tab,
} from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const KEY = 'coordinator-learn';

const list = (page) => page.getByRole('region', { name: 'Challenges' });
const challenge = (page, name) => list(page).getByRole('button', { name });
const stored = (page) => page.evaluate((key) => localStorage.getItem(key), KEY);
const marks = async (page) => JSON.parse(await stored(page))?.challenges;

async function abortTheOrder(page) {
  await choose(page, faultButton(page, 'Vote NO'), /Payment/);
  await page.keyboard.press('End');
  await challenge(page, /order abort.*Solved by you/).waitFor();
}

/** Runs in the page. Returns whether an element is within the window, and nothing covers its top or its bottom. */
function isInSight(element) {
  const { x, y, width, height } = element.getBoundingClientRect();
  return [y + 2, y + height - 2].every((level) => element.contains(document.elementFromPoint(x + width / 2, level)));
}

suite('the challenges', (test) => {
  for (const [device, options] of [
    ['a desktop', {}],
    ['a phone', PHONE],
  ]) {
    test(
      `the first challenge is marked as solved once a NO vote has aborted the run on ${device}`,
      async ({ page, open }) => {
        await open();
        // A first visit shows the challenges only once its run has ended.
        await page.locator('.challenges li').first().waitFor({ state: 'attached' });
        await choose(page, await revealFault(page, 'Vote NO'), /Payment/);
        await button(page, 'Pause').waitFor();
        assert.equal(await marks(page), undefined, 'the abort is not on screen yet');

        await playToEnd(page);
        await challenge(page, /order abort.*Solved by you/).waitFor();
        assert.deepEqual(await marks(page), { '2pc/abort': 'solved' });
      },
      { ...MOTION, ...options },
    );

    test(
      `a failed attempt at a challenge offers the checker, and the hint stays closed, on ${device}`,
      async ({ page, open }) => {
        const hint = list(page).getByText('Checkout needs a YES');
        const checker = button(page, 'Let the checker try');
        await open('#/play/2pc-commit@99');
        await challenge(page, 'Make the order abort').click();
        await settled(page);
        assert.deepEqual([await hint.count(), await checker.count()], [0, 0]);

        await choose(page, await revealFault(page, 'Duplicate'), 'VOTE-REQ from Checkout to Payment');
        await page.keyboard.press('End');
        await checker.waitFor();
        await settled(page);
        // A phone's first screen belongs to the outcome and its causes.
        if (options.isMobile) await checker.scrollIntoViewIfNeeded();
        assert.ok(await checker.evaluate(isInSight), 'the offer is in sight');
        assert.equal(await hint.count(), 0);
        await assertAccessible(page);

        await checker.click();
        await challenge(page, /order abort.*Solved by the checker/).waitFor();
        await endsAs(page, 'Aborted');
        assert.equal(await hint.count(), 0);

        await challenge(page, /order abort/).click();
        await challenge(page, 'Hint').click();
        await hint.waitFor();
      },
      options,
    );
  }

  test('a library run solves no challenge, and solved marks and the hidden list survive a reload', async ({
    page,
    open,
  }) => {
    await open('#/play/2pc-abort@99');
    await endsAs(page, 'Aborted');
    await settled(page);
    assert.equal(await list(page).getByRole('listitem').count(), 1, 'the cause has the room');
    assert.equal(await marks(page), undefined);

    await challenge(page, 'Make the order abort').click();
    await abortTheOrder(page);
    await button(page, 'Next challenge').click();
    await button(page, 'Hide challenges').click();
    await button(page, 'Show challenges').waitFor();
    await page.waitForURL(/2pc-commit/);

    await page.reload();
    await button(page, 'Show challenges').click();
    await challenge(page, /order abort.*Solved by you/).waitFor();
  });

  for (const [device, options] of [
    ['a laptop', { viewport: { width: 1280, height: 720 } }],
    ['a phone', PHONE],
  ]) {
    test(
      `following the suggested actions solves no challenge, and each suggested run states its problem on ${device}`,
      async ({ page, open }) => {
        async function showsProblem(words) {
          const text = page.getByText(words);
          // A phone states the problem in the tab Story, below the causes.
          if (options.isMobile) await text.scrollIntoViewIfNeeded();
          const { y, height } = await text.boundingBox();
          assert.ok(await text.evaluate(isInSight), words);
          if (!options.isMobile) assert.ok(y + height < page.viewportSize().height / 2, words);
        }

        await open('#/play/2pc-commit@99');
        await button(page, 'Now crash Checkout').click();
        await page.keyboard.press('End');
        await endsAs(page, 'Blocked');
        await settled(page);
        assert.equal(await marks(page), undefined);
        await showsProblem('must commit in every database or in none');

        await button(page, 'Same crash in Paxos Commit').click();
        await showsProblem('acceptors store the votes, and any majority');
        await page.keyboard.press('End');
        await endsAs(page, 'Committed');
        await settled(page);
        assert.equal(await marks(page), undefined);
        assert.doesNotMatch(await list(page).innerText(), /\d\/\d/);
      },
      options,
    );
  }

  test('the checker shows that a challenge is impossible, and the page then offers a mistake that makes it possible', async ({
    page,
    open,
  }) => {
    await open('#/play/2pc-commit@0');
    await challenge(page, 'Make two of them disagree').click();
    await choose(page, faultButton(page, 'Vote NO'), /Payment/);
    await page.keyboard.press('End');
    await button(page, 'Let the checker try').click();
    await list(page).getByText('No run reaches this goal with 3 databases and any number of crashes').waitFor();
    await assertAccessible(page);

    await challenge(page, /^What if/).click();
    await challenge(page, 'Split impatient databases').waitFor();
    await challenge(page, 'Hint').click();
    await button(page, 'Let the checker try').click();
    await challenge(page, /Solved by the checker/).waitFor();
    await endsAs(page, 'Went wrong');
    assert.deepEqual(await marks(page), {
      '2pc/abort': 'solved',
      '2pc/disagree': 'ruled-out',
      '2pc/disagree/m4': 'shown',
    });
  });

  test('a fault of the user solves a challenge after the "What if" button enables a mistake', async ({
    page,
    open,
  }) => {
    await open('#/play/saga-completed@99');
    await choose(page, await revealFault(page, 'Duplicate'), 'Charge from Checkout to Payment');
    await page.keyboard.press('End');
    await button(page, 'What if there were no keys?').click();
    await page.keyboard.press('End');

    await challenge(page, /Repeat a step without keys.*Solved by you/).waitFor();
    assert.deepEqual(await marks(page), { 'saga/twice/m14': 'solved' });
  });

  test('the challenge list names the assumption that a run breaks, and marks nothing as solved', async ({
    page,
    open,
  }) => {
    await open('#/play/paxos-commit-happy@999');
    await choose(page, faultButton(page, 'Partition'), 'Isolate Inventory');
    await page.keyboard.press('End');

    await list(page).getByText('assumes that the network never splits').waitFor();
    assert.equal(await marks(page), undefined);
  });

  test('the challenge list says that a run with a changed rule does not count', async ({ page, open }) => {
    await open('#/play/2pc-commit@0');
    await abortTheOrder(page);
    await seek(page, 19);
    await button(stage(page), 'Crash Checkout').click();
    await page.keyboard.press('End');
    await button(page, 'Change the waiting rule').click();
    await page.getByRole('button', { name: /^Commit alone/ }).click();
    await tab(page, 'Story').click();

    const disagree = list(page).getByRole('listitem').filter({ hasText: 'Make two of them disagree' });
    await disagree.getByText('This run shows the goal, but you changed a rule.').waitFor();
  });

  test('a challenge says that it was solved in an earlier run if the current run does not count', async ({
    page,
    open,
  }) => {
    const progress = { version: 1, solved: [], challenges: { 'paxos-commit/block': 'solved' } };
    await page.addInitScript(([key, text]) => localStorage.setItem(key, text), [KEY, JSON.stringify(progress)]);
    await open('#/play/paxos-commit-happy@0');
    await challenge(page, /Solved by you$/).click();
    await list(page).locator('[aria-current]').getByText('Solved by you', { exact: true }).waitFor();
    await page.keyboard.press('End');
    await endsAs(page, 'Committed');

    await choose(page, faultButton(page, 'Partition'), 'Isolate Inventory');
    await page.keyboard.press('End');
    await list(page).getByText('This run does not count').waitFor();
    await challenge(page, /Solved by you in an earlier run$/).waitFor();
  });

  test('solving a challenge does not overwrite saved progress that cannot be read', async ({ page, open }) => {
    await open('#/play/2pc-commit@19');
    await page.evaluate((key) => localStorage.setItem(key, '{"version":9}'), KEY);
    await button(stage(page), 'Crash Checkout').click();
    await page.keyboard.press('End');
    await cardsShow(page, 'Blocked');

    await challenge(page, /blocked.*Solved by you/).waitFor();
    await list(page).getByText('cannot be read').waitFor();
    assert.equal(await stored(page), '{"version":9}');
  });

  test('after the third challenge of each protocol family, a link leads to harder challenges in Learn', async ({
    page,
    open,
  }) => {
    const thirds = {
      '2PC': '2pc/disagree',
      '3PC': '3pc/disagree',
      'Paxos Commit': 'paxos-commit/disagree',
      Saga: 'saga/twice',
      Isolation: 'isolation/write-skew',
    };
    const challenges = Object.fromEntries(Object.values(thirds).map((id) => [id, 'shown']));
    await page.addInitScript(
      ([key, text]) => localStorage.setItem(key, text),
      [KEY, JSON.stringify({ version: 1, solved: [], challenges })],
    );
    await open('#/play/2pc-commit@0');

    for (const name of Object.keys(thirds)) {
      await family(page, name).click();
      await list(page).getByRole('heading', { name }).waitFor();
      const url = new URL(await link(page, 'Harder challenges in Learn').getAttribute('href'), page.url());
      assert.ok((await (await fetch(url)).text()).includes(`<h2 id="${url.hash.slice(1)}">`), url.href);
    }
  });
});
