// Play's protocol selector, fault chips, counters and side column.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { MOTION } from './harness/clock.mjs';
import { DEVICES } from './harness/layout.mjs';
import { eventually, settled } from './harness/patience.mjs';
import {
  button,
  cardsShow,
  counters,
  crashMap,
  endsAs,
  family,
  faultChips,
  fragment,
  lastStep,
  link,
  outcome,
  playToEnd,
  process,
  seek,
  settings,
  showCrashMap,
  step,
  tab,
} from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const MAX_ACTIONS = 4;
/** A stored link to Paxos Commit, whose simulation stops before Inventory retries on the healed network. */
const STOPPED_EARLY = '#/play/1Bwh3OAUADHBheG9zLWNvbW1pdBAGBAABAAcC_QEBAQ8yYigwLCBwcmVwYXJlZCkACgA1CAs2DtCS16AN';

const isChosen = (page, name) =>
  page.locator('.families > [aria-pressed=true]', { hasText: name }).waitFor({ state: 'attached' });
const chosenVariant = (page) => page.locator('#variant option:checked').textContent();
const numbers = (page) => counters(page).locator('> li > b').allTextContents();
const faultFree = (page) => counters(page).locator('small').allTextContents();

const protocol = (page, name) => [page.getByRole('button', { name: /^Protocol: / }), family(page, name)];
const fault = (page, name) => [button(page, 'Break it'), button(page, name)];

/** Performs a new user's actions. Each takes one click or tap, after one on its list if a phone has it there. */
async function perform({ hasTouch }, ...controls) {
  assert.ok(controls.length <= MAX_ACTIONS);
  for (const control of controls) {
    const [list, target] = Array.isArray(control) ? control : [undefined, control];
    if (hasTouch) await list?.tap();
    await target[hasTouch ? 'tap' : 'click']();
  }
}

suite('from the home page, in at most four actions', (test) => {
  for (const [name, device] of Object.entries(DEVICES)) {
    test(
      `Paxos Commit with five databases is at most four actions from the home page on a ${name}`,
      async ({ page, open }) => {
        await open();
        const add = button(page, 'Add a database');
        await perform(device, protocol(page, 'Paxos Commit'), add, add);

        await button(page, 'Pause').waitFor();
        await playToEnd(page);
        await cardsShow(page, 'Committed', ['p1', 'p5']);
        await isChosen(page, 'Paxos Commit');
      },
      { ...device, ...MOTION },
    );

    test(
      `a crash of the coordinator is kept when the user switches to 3PC on a ${name}`,
      async ({ page, open }) => {
        await open();
        await playToEnd(page);
        await perform(
          device,
          fault(page, 'Crash'),
          page.getByRole('menuitem', { name: 'Crash Checkout' }),
          protocol(page, '3PC'),
        );

        await isChosen(page, '3PC');
        await playToEnd(page);
        assert.deepEqual(await faultChips(page).allTextContents(), ['Checkout crashes']);
        await cardsShow(page, 'Aborted');
      },
      { ...device, ...MOTION },
    );

    test(
      `"Edit transactions" opens the script editor in view and focuses it on a ${name}`,
      async ({ page, open }) => {
        await open();
        await perform(device, protocol(page, 'Isolation'), button(page, 'Edit transactions'));

        const editor = page.getByRole('textbox', { name: 'Transactions' });
        await editor.and(page.locator(':focus')).waitFor();
        const box = await editor.boundingBox();
        assert.ok(box.y >= 0 && box.y + box.height <= device.viewport.height);
        assert.equal(await page.getByLabel('Isolation level', { exact: true }).count(), 1);
        await assertAccessible(page);
      },
      device,
    );
  }
});

suite('the protocol selector', (test) => {
  test('reducing the number of participants names the faults that it removes, and can be undone', async ({
    page,
    open,
  }) => {
    await open('#/play/2pc-participant-crash');
    await page.getByLabel('Participants').fill('1');
    await page.keyboard.press('Enter');
    await page
      .locator('.notice')
      .getByText(/^Left out, .*: Payment crashes; Payment restarts/)
      .waitFor();
    assert.equal(await faultChips(page).count(), 0);

    await button(page, 'Undo').click();
    await process(page, 'p3').waitFor();
    assert.equal(await faultChips(page).count(), 2);
  });

  test('a number of participants above the limit is rejected, and the run is unchanged', async ({ page, open }) => {
    await open('#/play/2pc-commit');
    await page.getByLabel('Participants').fill('65');
    await page.keyboard.press('Enter');
    await page.locator('.notice').getByText('Enter a whole number from 1 to 64, not 65.').waitFor();
    assert.equal(await page.getByLabel('Participants').inputValue(), '3');
  });

  test('the participants field is reset if the variant does not support the entered number', async ({ page, open }) => {
    await open('#/play/checkout');
    await page.getByLabel('Participants').fill('9');
    await page.keyboard.press('Enter');
    await page
      .locator('.notice')
      .getByText(/a checkout has three steps/)
      .waitFor();
    await eventually(async () => assert.equal(await page.getByLabel('Participants').inputValue(), '3'));
  });

  test(
    'choosing another protocol family plays it from the start with the same crash',
    async ({ page, open }) => {
      await open('#/play/2pc-coordinator-crash@4294967295');
      await family(page, 'Saga').click();

      await button(page, 'Pause').waitFor();
      assert.equal(await step(page), 0);
      assert.deepEqual(await faultChips(page).allTextContents(), ['Checkout crashes']);
    },
    MOTION,
  );

  test('with reduced motion, another protocol family opens paused at its start, and Back returns to each earlier family', async ({
    page,
    open,
  }) => {
    await open('#/play/2pc-lost-vote@12');
    for (const name of ['3PC', 'Isolation']) {
      const before = await fragment(page);
      await family(page, name).click();
      await eventually(async () => assert.notEqual(await fragment(page), before));
      await button(page.getByRole('group', { name: 'Transport' }), 'Play').waitFor();
      assert.equal(await step(page), 0);
    }

    for (const name of ['3PC', '2PC']) {
      await page.goBack();
      await isChosen(page, name);
    }
    assert.equal(await fragment(page), '#/play/2pc-lost-vote@12');
  });

  test('the Saga family has an orchestrated and a choreographed variant', async ({ page, open }) => {
    await open('#/play/2pc-commit');
    await family(page, 'Saga').click();
    await eventually(async () => assert.equal(await chosenVariant(page), 'Orchestrated'));

    await page.getByLabel('Variant').selectOption('Choreographed');
    await process(page, 'O').waitFor({ state: 'detached' });
    await isChosen(page, 'Saga');
  });
});

suite('the network view', (test) => {
  test('a fault chip seeks to its crash, and removing the chip also removes the restart', async ({ page, open }) => {
    await open('#/play/2pc-participant-crash@0');
    await button(page, 'Payment crashes').click();
    await cardsShow(page, 'Crashed', ['p2']);

    await button(page, 'Remove “Payment crashes”').click();
    await eventually(async () => assert.equal(await faultChips(page).count(), 0));
    await button(page, 'Crash').and(page.locator(':focus')).waitFor();
  });

  test('the counters show the costs so far beside the fault-free values and their formulas', async ({ page, open }) => {
    const expected = [
      'Normally 12 (4N), including 3 ACKs',
      'Normally 4, including 1 for ACKs',
      'Normally 7 (2N+1), including 3 after the decision',
    ];
    await open('#/play/2pc-commit@7');
    assert.deepEqual([await numbers(page), await faultFree(page)], [['3', '1', '0'], expected]);

    await open('#/play/2pc-coordinator-crash@999');
    await endsAs(page, 'Blocked');
    assert.deepEqual([await numbers(page), await faultFree(page)], [['9', '2', '3'], expected]);
    await button(page, 'About costs').click();
    assert.match(await link(page, 'Compare costs').getAttribute('href'), /^\.\/compare\.html#.*cost/);
  });

  for (const [way, press] of Object.entries({
    keyboard: (label) => label.press('Enter'),
    touch: (label) => label.tap(),
  })) {
    test(
      `the definitions of the counters open by ${way}`,
      async ({ page, open }) => {
        await open('#/play/2pc-commit');
        await press(button(page, 'About costs'));
        const definition = page.locator('.definition:popover-open');
        await definition.getByText('Hops in a row.').waitFor();
        await definition.getByText('Final acknowledgements.').waitFor();

        const box = await definition.boundingBox();
        assert.ok(box.x >= 0 && box.y >= 0 && box.x + box.width <= page.viewportSize().width);
        await assertAccessible(page);
      },
      way === 'touch' ? DEVICES.phone : {},
    );
  }

  test('the crash map appears on request, stays after a crash is chosen on it, and is hidden for the next run', async ({
    page,
    open,
  }) => {
    await open('#/play/2pc-commit');
    await showCrashMap(page);
    await crashMap(page).click();
    await faultChips(page).waitFor();
    await crashMap(page).waitFor();

    await open('#/play/2pc-lost-vote@999');
    await endsAs(page, 'Aborted');
    assert.equal(await crashMap(page).count(), 0);
    await showCrashMap(page);
    assert.equal(await page.locator('#crash-map-process option:checked').textContent(), 'What if Checkout crashes?');
  });
});

suite('the side column', (test) => {
  test('the side column lists the beats so far, and replaces them with the conclusion at the end', async ({
    page,
    open,
  }) => {
    await open('#/play/2pc-coordinator-crash@0');
    const beats = page.getByRole('list', { name: 'The story so far' }).getByRole('button');
    await button(page, 'Next beat').click();
    await beats.waitFor();
    const first = await step(page);

    await button(page, 'Next beat').click();
    await beats.nth(1).waitFor();
    await beats.first().click();
    await eventually(async () => assert.equal(await step(page), first));

    await seek(page, await lastStep(page));
    await outcome(page).waitFor();
    assert.equal(await beats.count(), 0);
    await page.getByRole('heading', { name: /^The coordinator crashes before it decides/ }).waitFor();
  });

  test('the conclusion stays when one of its links seeks to a step, and stepping brings back the list of beats', async ({
    page,
    open,
  }) => {
    await open('#/play/2pc-coordinator-crash@4294967295');
    await outcome(page)
      .getByRole('button', { name: /^Show step/ })
      .first()
      .click();
    await eventually(async () => assert.ok((await step(page)) < (await lastStep(page))));
    await endsAs(page, 'Blocked');

    await button(page, 'Next beat').click();
    await page.getByRole('list', { name: 'The story so far' }).waitFor();
    assert.equal(await outcome(page).count(), 0);
  });

  test('Continue extends a simulation that stopped early', async ({ page, open }) => {
    await open(STOPPED_EARLY);
    const end = await lastStep(page);
    await seek(page, end);
    await button(outcome(page), 'Continue').and(page.locator('.primary')).click();

    await eventually(async () => assert.ok((await lastStep(page)) > end));
    await seek(page, await lastStep(page));
    await cardsShow(page, 'Committed');
  });

  test('stored panel numbers in a URL open the corresponding tab or content', async ({ page, open }) => {
    const diagram = page.getByRole('region', { name: 'Sequence diagram' });
    const contents = [
      [9, 'Diagram', page.locator('.event-list')],
      [1, 'Diagram', page.locator('.cards')],
      [2, 'Is it safe?', page.locator('.safety')],
      [5, 'Diagram', diagram],
      [4, null, settings(page).getByLabel('Timeout', { exact: true })],
      [8, null, settings(page).getByText('Notes in this run')],
      [18, 'Is it safe?', page.locator('.safety')],
    ];
    for (const [number, name, content] of contents) {
      await open(`#/play/2pc-commit@5/${number}`);
      await content.waitFor();
      if (name) await tab(page, name).and(page.locator('[aria-selected=true]')).waitFor();
      await settled(page);
      assert.equal(await diagram.count(), [5, 18].includes(number) ? 1 : 0, `panel ${number}`);
    }
  });
});
