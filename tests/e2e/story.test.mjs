// The story view: beats and captions, the outcome, and the tabs beside the picture.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { MOTION } from './harness/clock.mjs';
import { DEVICES, SIZES, cardFlaws, overlapping } from './harness/layout.mjs';
import { eventually, settled } from './harness/patience.mjs';
import {
  button,
  cardsShow,
  choose,
  crashMap,
  endsAs,
  fragment,
  lastStep,
  library,
  outcome,
  playToEnd,
  process,
  said,
  seek,
  showCrashMap,
  stage,
  step,
  tab,
} from './harness/play.mjs';
import { STILL, at, centre, preview } from './harness/story.mjs';
import { suite } from './harness/suite.mjs';

/** The stop of each beat of `2pc-commit`. */
const BEATS = [4, 19, 26, 35, 39];
/** The time to read one word, at 300 words a minute. */
const WORD_MS = 200;

const caption = (page) => stage(page).locator('.now-words').textContent();
const diagram = (page) => page.locator('.diagram-zone');
const inspector = (page) => page.locator('.inspector');
const isSelected = (page, name) => tab(page, name).and(page.locator('[aria-selected=true]')).waitFor();
const hasFocus = (page, name) => button(page, name).and(page.locator(':focus')).waitFor();

suite('beats', (test) => {
  test(
    'playback advances one beat at a time, and each caption stays long enough to be read',
    async ({ page, open }) => {
      const TICK_MS = 250;
      await open();
      const frames = new Map();
      for (let cursor = 0; cursor < BEATS.at(-1);) {
        await page.clock.runFor(TICK_MS);
        cursor = await step(page);
        const frame = frames.get(cursor) ?? { text: await caption(page), spoken: await said(page), ms: 0 };
        frames.set(cursor, { ...frame, ms: frame.ms + TICK_MS });
        assert.ok(frames.get(cursor).ms < 20_000, `playback stops at step ${cursor}`);
      }
      assert.deepEqual([...frames.keys()], [0, ...BEATS]);
      assert.equal(new Set([...frames.values()].map(({ text }) => text)).size, frames.size);
      for (const cursor of BEATS.slice(0, -1)) {
        const { text, spoken, ms } = frames.get(cursor);
        assert.equal(spoken, text);
        assert.ok(ms >= WORD_MS * text.split(' ').length, `${ms} ms for “${text}”`);
      }
    },
    MOTION,
  );

  test(
    'a click on the timeline seeks to the end of a beat, and a drag seeks by single steps',
    async ({ page, open }) => {
      await open('#/play/2pc-commit');
      const beats = page.locator('.beats .beat');
      for (const nth of [2, 0, 1]) {
        await page.mouse.click(...(await centre(beats.nth(nth))));
        await at(page, BEATS[nth]);
      }
      const [x, y] = await centre(beats.nth(1));
      await page.mouse.down();
      await page.mouse.move(x + 10, y);
      await eventually(async () => assert.ok((await step(page)) > BEATS[0] && (await step(page)) < BEATS[1]));
      await stage(page)
        .getByText(`Step ${await step(page)} of 39`)
        .waitFor();
      // The drag goes on outside the bar, and ends with the release.
      await page.mouse.move(0, y - 100);
      await at(page, 0);
      await page.mouse.up();
      await page.mouse.move(x, y);
      await settled(page);
      assert.equal(await step(page), 0);
    },
    STILL,
  );
});

suite('the outcome', (test) => {
  test(
    'the conclusion appears at the end of a run, links to the step of its cause, and offers to restart the crashed process',
    async ({ page, open }) => {
      await open('#/play/2pc-coordinator-crash@22');
      await button(page, 'Crash map').waitFor();
      assert.equal(await outcome(page).count(), 0);
      await page.keyboard.press('End');
      await endsAs(page, 'Blocked');
      await button(outcome(page), 'Show step 23').first().click();
      await at(page, 23);
      await button(outcome(page), 'Restart Checkout').press('Enter');
      await hasFocus(page, 'Pause');
      await playToEnd(page);
      await endsAs(page, 'Aborted');
      await cardsShow(page, 'Aborted');
    },
    MOTION,
  );

  test('the double charge also happens in a choreography, whose causes are numbered from 1', async ({ page, open }) => {
    await open('#/play/1IlhhUAYAEXNhZ2Etb3JjaGVzdHJhdGVkAgABAggBCgUCAAEAAQIAAQALKA6ftfuLDQ');
    await page.keyboard.press('End');
    const causes = page.locator('.conclusion ol');
    await causes.getByText('Checkout').first().waitFor();
    await page.getByRole('combobox', { name: 'Variant' }).selectOption('Choreographed');
    await causes.getByText('ItemReserved').first().waitFor();
    await stage(page).getByText('$30 + $30').waitFor();

    // The numbers of a list are in the accessibility tree, but not in the document.
    const session = await page.context().newCDPSession(page);
    const { nodes } = await session.send('Accessibility.getFullAXTree');
    assert.equal(nodes.find((node) => node.role?.value === 'ListMarker').name.value, '1. ');
  });

  test(
    'the order log of a choreographed saga is drawn below the services, and can be crashed',
    async ({ page, open }) => {
      await open('#/play/m21-no-outbox@3');
      const [bus, payment] = [process(page, 'bus'), process(page, 's2')];
      await bus.getByText('Records the ending').waitFor();
      assert.doesNotMatch(await bus.innerText(), /bus/i);
      assert.ok((await bus.boundingBox()).y > (await payment.boundingBox()).y);
      assert.equal(await stage(page).getByText('never sent').count(), 0);
      await page.keyboard.press('End');
      await stage(page).getByText('CardCharged: never sent').waitFor();
      assert.deepEqual(await cardFlaws(page), []);
      await assertAccessible(page);
      await choose(page, bus, 'Crash here');
      await bus.getByText('Crashed').waitFor();
    },
    STILL,
  );

  test(
    'the conclusion of a run that a partition blocks offers to heal the network',
    async ({ page, open }) => {
      await open('#/play/2pc-commit@22');
      await choose(page, button(page, 'Partition'), 'Isolate Checkout');
      await page.keyboard.press('End');
      await endsAs(page, 'Blocked');
      await button(outcome(page), 'Heal the network').click();
      await hasFocus(page, 'Play');
      await page.keyboard.press('End');
      await endsAs(page, 'Committed');
      assert.equal(
        await stage(page)
          .getByRole('button', { name: /, cut$/ })
          .count(),
        0,
      );
    },
    STILL,
  );

  test(
    'the conclusion offers the same crash in Paxos Commit, and the switch can be undone',
    async ({ page, open }) => {
      await open('#/play/2pc-coordinator-crash@999');
      await button(outcome(page), 'Same crash in Paxos Commit').click();
      await library(page).filter({ hasText: 'Paxos Commit' }).waitFor();
      await page.getByText('Normally 13 (4N+1); unlike 2PC, no ACKs').waitFor();
      await page.getByText('Normally 5 (N+2); unlike 2PC, none after the decision').waitFor();
      await page.keyboard.press('End');
      await endsAs(page, 'Committed');
      await cardsShow(page, 'Crashed', ['L']);
      await button(page, 'Undo').click();
      await cardsShow(page, 'Blocked');
    },
    STILL,
  );

  test(
    'the conclusion of a mistake links to the fixed run, which names the fix as its safeguard and links back',
    async ({ page, open }) => {
      // A search would not find this safeguard, because the mistake needs no fault.
      await open('#/play/m19-forward-order');
      await seek(page, await lastStep(page));
      await outcome(page).getByText('Undo the steps from last to first').waitFor();
      await button(outcome(page), 'Watch it with the fix').click();
      await eventually(async () => assert.match(await fragment(page), /saga-refused-late/));
      await page.keyboard.press('End');
      await outcome(page).getByText('The orchestrator undoes the steps from last to first.').waitFor();
      await button(outcome(page), 'What if it began with the first?').click();
      await eventually(async () => assert.match(await fragment(page), /m19-forward-order/));
    },
    STILL,
  );

  test(
    'the search for a fix starts after the first render, and the conclusion is hidden until the search ends',
    async ({ page, open }) => {
      await open('#/play/m19-forward-order@0');
      await button(page, 'Crash map').waitFor();
      await page.evaluate(() => {
        new MutationObserver(() => {
          const conclusion = document.querySelector('.conclusion');
          if (!conclusion) return;
          globalThis.first ??= {
            visibility: getComputedStyle(conclusion).visibility,
            hasFix: !!conclusion.querySelector('.conclusion-fix'),
          };
        }).observe(document, { childList: true, subtree: true });
      });

      await page.keyboard.press('End');
      await button(outcome(page), 'Watch it with the fix').waitFor();
      assert.deepEqual(await page.evaluate(() => globalThis.first), { visibility: 'hidden', hasFix: false });
    },
    STILL,
  );

  test(
    'a copy that reaches a busy service is called too early, and a later one charges twice without an inbox',
    async ({ page, open }) => {
      await open('#/play/1ilTARAQAEnNhZ2EtY2hvcmVvZ3JhcGhlZAIDAgoFAQIBAAIBAgEADvTvw_IH');
      await page.keyboard.press('End');
      await outcome(page)
        .getByText(/The copy came too early/)
        .waitFor();
      await button(outcome(page), 'Deliver the copy later').click();
      await page.keyboard.press('End');
      await stage(page).getByText('$30 + $30').waitFor();
    },
    STILL,
  );

  test(
    'the conclusion names the safeguard of a run, and defines the term in a tooltip',
    async ({ page, open }) => {
      await open('#/play/saga-events-outbox@999');
      await button(outcome(page), 'What if there were no outbox?').waitFor();
      assert.match(await outcome(page).getByRole('link', { name: 'outbox' }).getAttribute('title'), /same transaction/);
      await assertAccessible(page);
      await page.evaluate(() => (location.hash = '#/play/saga-duplicate@999'));
      await button(outcome(page), 'What if there were no keys?').waitFor();
      assert.doesNotMatch(await outcome(page).innerText(), /outbox/);
    },
    STILL,
  );
});

suite('the details', (test) => {
  test(
    'the detail tabs are closed at first, and the next visit restores the selected tab',
    async ({ page, open }) => {
      const visit = async () => {
        await page.goto('about:blank');
        await open('#/play/2pc-abort');
        await button(page, 'Crash map').waitFor();
      };
      const details = diagram(page).or(inspector(page)).or(button(page, 'Next step')).or(page.getByLabel('Speed'));
      const urlEnds = (suffix) => eventually(async () => assert.match(await fragment(page), suffix));
      await visit();
      await isSelected(page, 'Story');
      assert.equal(await details.count(), 0);

      await tab(page, 'Story').focus();
      for (const [name, suffix] of [
        ['Rules', /\/10$/],
        ['Diagram', /\/5$/],
      ]) {
        await page.keyboard.press('ArrowRight');
        await tab(page, name).and(page.locator(':focus')).waitFor();
        await urlEnds(suffix);
      }
      await visit();
      await isSelected(page, 'Diagram');
      await eventually(async () => assert.equal(await details.count(), 3));

      await tab(page, 'Story').click();
      await urlEnds(/2pc-abort(@0)?$/);
      await visit();
      await isSelected(page, 'Story');
      assert.equal(await details.count(), 0);
    },
    STILL,
  );

  test(
    'a stored link opens the tab that it names, regardless of the saved tab',
    async ({ page, open }) => {
      await page.addInitScript(
        () => location.protocol === 'about:' || localStorage.setItem('coordinator-details', '4'),
      );
      await open('#/play/2pc-commit@12/2');
      await isSelected(page, 'Is it safe?');
      await inspector(page).waitFor();
      assert.equal(await diagram(page).count(), 0);
      await page.goto('about:blank');
      await open('#/play/2pc-commit@12/5');
      await diagram(page).locator('svg').first().waitFor();
      assert.equal(await inspector(page).count(), 0);
    },
    STILL,
  );
});

suite('the picture', (test) => {
  test(
    'the network view draws a wall between the sides of a partition',
    async ({ page, open }) => {
      await open('#/play/3pc-split-brain');
      const wall = stage(page).locator('.wall');
      assert.equal(await wall.count(), 0);
      await page.keyboard.press('End');
      await endsAs(page, 'Went wrong');
      await stage(page).getByText('Partition: tap to heal').waitFor();
      await settled(page);
      /** Returns whether the straight line between two cards crosses the wall. */
      const separates = async (one, other) =>
        wall.evaluate(
          (path, [[x1, y1], [x2, y2]]) => {
            const toPath = path.getScreenCTM().inverse();
            const parts = Array.from({ length: 1_000 }, (_, nth) => nth / 1_000);
            return parts.some((it) =>
              path.isPointInStroke(new DOMPoint(x1 + it * (x2 - x1), y1 + it * (y2 - y1)).matrixTransform(toPath)),
            );
          },
          [await centre(process(page, one)), await centre(process(page, other))],
        );
      assert.deepEqual(
        [await separates('p1', 'p2'), await separates('C', 'p3'), await separates('p2', 'p3')],
        [true, true, false],
      );
    },
    STILL,
  );

  for (const [device, options] of Object.entries(DEVICES)) {
    test(
      `the network view shows the acceptors' votes, and pressing a vote opens the menu of its acceptor, on a ${device}`,
      async ({ page, open }) => {
        await open('#/play/paxos-commit-two-leaders@999');
        await process(page, 'a2').filter({ hasText: 'Abort' }).waitFor();
        assert.deepEqual(await cardFlaws(page), []);
        await seek(page, 0);
        const cell = process(page, 'a2').locator('.vote-chip').first();
        await (options.hasTouch ? cell.tap() : cell.click());
        await page
          .getByRole('menuitem', { name: /^Crash/ })
          .first()
          .click();
        await process(page, 'a2').filter({ hasText: 'Crashed' }).waitFor();
        await process(page, 'a2').focus();
        // After a tap, the arrow keys move between the cards only once Tab has been used.
        for (const key of ['Tab', 'Shift+Tab', 'ArrowDown', 'Enter']) await page.keyboard.press(key);
        await page
          .getByRole('menuitem', { name: /^Crash/ })
          .first()
          .click();
        await process(page, 'a3').filter({ hasText: 'Crashed' }).waitFor();
      },
      { ...STILL, ...options },
    );
  }

  test(
    'the network view says when the acceptors have no quorum',
    async ({ page, open }) => {
      await open('#/play/paxos-commit-majority-down');
      await page.locator('.quorum').waitFor({ state: 'attached' });
      assert.ok(await page.locator('.quorum').isHidden(), 'every acceptor is up');
      await seek(page, 3);
      await stage(page).getByText('No quorum: 1 of 3 acceptors up, 2 needed').click();
      await stage(page)
        .getByText(/^Acceptors are servers .* A standby is/)
        .waitFor();
      await assertAccessible(page);
    },
    STILL,
  );

  for (const [device, options] of Object.entries(SIZES)) {
    test(
      `the process cards are legible with 1, 3, 5 and 32 participants on a ${device}`,
      async ({ page, open }) => {
        await open('#/play/2pc-coordinator-crash');
        const flaws = new Set();
        for (const participants of [1, 3, 5, 32]) {
          await page.getByLabel('Participants', { exact: true }).fill(String(participants));
          await page.keyboard.press('Tab');
          await eventually(async () => assert.equal(await page.locator('.node').count(), participants + 1));
          for (const key of ['Home', 'ArrowRight', 'ArrowRight', 'End']) {
            await page.keyboard.press(key);
            await settled(page);
            const covered = await overlapping(page.locator('.node, .flight:not(.is-dot) .pill'));
            covered.push(...(await overlapping(page.locator('.stage-frame, .now-words'))));
            for (const flaw of [...(await cardFlaws(page)), ...covered]) flaws.add(`N = ${participants}: ${flaw}`);
          }
        }
        assert.deepEqual([...flaws], []);
      },
      { ...STILL, ...options },
    );
  }

  const RUNS = {
    desktop: ['3pc-split-brain@999', '2pc-commit@22'],
    phone: ['2pc-coordinator-crash@999', 'paxos-commit-majority-down@30'],
  };
  for (const [device, options] of Object.entries(DEVICES)) {
    test(
      `axe finds no accessibility violation while a conclusion or a crash preview is shown on a ${device}`,
      async ({ page, open }) => {
        for (const run of RUNS[device]) {
          await page.goto('about:blank');
          await open(`#/play/${run}`);
          await showCrashMap(page);
          await crashMap(page).focus();
          await preview(page).waitFor();
          await assertAccessible(page);
        }
      },
      { ...STILL, ...options },
    );
  }
});
