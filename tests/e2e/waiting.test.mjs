// The network view shows the messages and timers that a process waits for.
import assert from 'node:assert/strict';
import { MOTION } from './harness/clock.mjs';
import { SIZES, cardFlaws } from './harness/layout.mjs';
import { settled } from './harness/patience.mjs';
import { button, card, cardsShow, message, process, seek, stage } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

/** The step after which Checkout has the two votes that were not lost. */
const WAITING = 22;
/** Runs of 2PC in which Checkout crashes before and after it has logged its decision. */
const CRASHES = { before: '1X2S-eQMKBwADBAALMg6_8tv6DA', after: '12Us37gMKAwABBAALMw6z6PetBw' };
const TIMEOUTS = {
  '2PC, when Checkout crashes and restarts': '1ZA1QfAQKBwADBAAKADIFAAtLDp3U9pYD',
  '2PC, when COMMIT is lost': '1aBIPIQMQBQADAQABAAMBAAEGQ09NTUlUAQZDT01NSVQLMQ6NoKO7Dg',
  '2PC, when Checkout is cut off': '1w31i1wMQBQMAAQAHAQ4BAQNZRVMAC08O1Lmprwg',
  '3PC, when Checkout crashes': '1RtglrAQAAzNwYxAGAQABAAQAAQNBQ0sACzoOgM3_wwU',
};

/** Returns the accessible names of the cards whose processes time out according to the caption. */
async function timedOut(page) {
  const caption = await stage(page).locator('.now-words').filter({ visible: true }).allInnerTexts();
  const who = caption.join(' ').match(/(All three databases|\w+(?: and \w+)?) times? out/)?.[1] ?? '';
  const labels = await stage(page)
    .locator('.node')
    .evaluateAll((cards) => cards.map((it) => it.ariaLabel));
  return labels.filter((label) =>
    who.startsWith('All') ? label.startsWith('Process p') : who.includes(label.split(', ')[1]),
  );
}

suite('waiting', (test) => {
  test(
    'the card of the coordinator shows a lost vote as missing until its timer expires',
    async ({ page, open }) => {
      await open(`#/play/2pc-lost-vote@${WAITING}`);
      const checkout = process(page, 'C');
      const lost = stage(page).locator('.flight.is-lost');

      await stage(page)
        .getByText('Checkout receives YES from Inventory and Shipping, and waits for Payment.')
        .waitFor();
      assert.deepEqual(await checkout.locator('.slot').allInnerTexts(), ['Inv. YES', 'Pay. ?', 'Ship. YES']);
      await card(page, 'C', 'Votes missing: Payment, Timer for votes: 34 ticks left').waitFor();
      await message(page, 'YES', 'p2', 'C').and(lost).waitFor();
      assert.deepEqual(await cardFlaws(page), []);

      await button(page, 'Next beat').click();
      await card(page, 'C', 'Waiting for Payment, .*Timer for votes: 0 ticks left').waitFor();
      await page.clock.runFor(1000);
      await card(page, 'C', 'aborted, .*Timer for votes: 0 ticks left').waitFor();
      assert.equal(await lost.count(), 0);

      await seek(page, WAITING);
      await button(page, 'Crash Checkout').click();
      await card(page, 'C', 'crashed').waitFor();
      assert.equal(await checkout.locator('.tally, .timer-ring').count(), 0);
    },
    { ...SIZES.laptop, ...MOTION },
  );

  for (const [name, link] of Object.entries(TIMEOUTS)) {
    test(
      `the card of a process that has timed out shows no remaining ticks in ${name}`,
      async ({ page, open }) => {
        await open(`#/play/${link}`);
        await cardsShow(page, '.*');
        await seek(page, 0);

        const labels = [];
        while (await button(page, 'Next beat').isEnabled()) {
          await button(page, 'Next beat').click();
          await settled(page);
          labels.push(...(await timedOut(page)));
        }
        assert.notDeepEqual(labels, []);
        assert.deepEqual(
          labels.filter((label) => / [1-9]\d* ticks? left/.test(label)),
          [],
        );
      },
      SIZES.laptop,
    );
  }

  for (const [size, options] of Object.entries(SIZES)) {
    test(
      `on a ${size}, the log on Checkout's card shows whether Checkout crashed before or after its decision`,
      async ({ page, open }) => {
        for (const [link, log] of [
          [CRASHES.before, /^Log empty\s*$/],
          [CRASHES.after, /^Log commit\s*$/],
        ]) {
          await open(`#/play/${link}`);
          await process(page, 'C').locator('.node-log').filter({ hasText: log }).waitFor();
          await cardsShow(page, 'Blocked');
          assert.deepEqual(await cardFlaws(page), []);
        }
      },
      options,
    );
  }
});
