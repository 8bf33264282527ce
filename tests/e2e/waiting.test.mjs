// The picture shows what a process waits for.
import assert from 'node:assert/strict';
import { MOTION } from './harness/clock.mjs';
import { SIZES, cardFlaws } from './harness/layout.mjs';
import { button, card, message, process, seek, stage } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

/** The step after which Checkout has the two votes that were not lost. */
const WAITING = 22;

suite('waiting', (test) => {
  test('a lost vote leaves an empty slot until the timer runs out', async ({ page, open }) => {
    await open(`#/play/2pc-lost-vote@${WAITING}`);
    const checkout = process(page, 'C');
    const lost = stage(page).locator('.flight.is-lost');

    await stage(page).getByText('Checkout receives YES from Inventory and Shipping, and waits for Payment.').waitFor();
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
  }, { ...SIZES.laptop, ...MOTION });
});
