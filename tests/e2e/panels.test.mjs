// The panels that compare and explain: counters, sagas, the library.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { pressInMenu } from './harness/header.mjs';
import { PHONE } from './harness/layout.mjs';
import { eventually, settled } from './harness/patience.mjs';
import { button, choose, family, fragment, library, panelButton, pill, process, seek, showPanel, step, tab } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const field = (page) => page.getByRole('searchbox', { name: 'Find a run' });

suite('the panels', (test) => {
  test('the counters draw what is published, and simulate points on it', async ({ page, open }) => {
    await open('#/play/2pc-commit');
    await showPanel(page, 'Cost by N');
    await page.getByRole('img', { name: /^messages by participants/i }).waitFor();
    await page.getByText('Show as a table').click();
    const row = page.getByRole('row').filter({ hasText: '2PC, presumed commit' });
    await eventually(async () => {
      const cells = await row.getByRole('cell').allTextContents();
      assert.deepEqual(cells, ['3', '6', '9', '15', '24', '39', '63', '102', '192']);
    });
    await eventually(async () => assert.ok((await page.locator('.chart circle').count()) > 20));
    // The number of this run is marked, and has a column.
    await page.locator('.chart').getByText('N = 3', { exact: true }).waitFor();
    assert.equal(await page.locator('th.own').textContent(), '3');
    // Another convention is named beside the numbers.
    await page.getByRole('radio', { name: 'Bernstein et al. 1987' }).check();
    await page.getByRole('img', { name: /Bernstein et al\. 1987/ }).waitFor();
  });

  test('a run leads to its protocol, and to the one with which it is to be compared', async ({ page, open }) => {
    await open('#/play/2pc-presumed-abort@0/9');
    const terms = page.locator('.event-terms');
    await terms.getByRole('link', { name: '2PC, presumed abort' }).waitFor();
    await terms.getByRole('link', { name: 'Compare the two runs' }).click();
    await page.waitForURL(/compare\.html#\/compare\/2pc-abort,2pc-presumed-abort/);
  });

  test('after a click on a tab the arrow keys go on stepping through the run', async ({ page, open }) => {
    await open('#/play/2pc-commit@5/9');
    await showPanel(page, 'Verdict');
    await page.keyboard.press('ArrowRight');
    await eventually(async () => assert.equal(await step(page), 19));
    assert.equal(await tab(page, 'Is it safe?').getAttribute('aria-selected'), 'true');
    // With the focus on them they are tabs as any others.
    await tab(page, 'Is it safe?').focus();
    await page.keyboard.press('ArrowRight');
    await eventually(async () => assert.equal(await tab(page, 'Story').getAttribute('aria-selected'), 'true'));
    assert.equal(await step(page), 19);
  });

  test('the verdict says what keeps processes blocked, and does what frees them', async ({ page, open }) => {
    await open('#/play/2pc-coordinator-crash@999');
    await showPanel(page, 'Verdict');
    await page.getByRole('tabpanel').getByText(/Inventory, Payment and Shipping hold their locks\./).waitFor();
    await assertAccessible(page);
    await button(page.getByRole('tabpanel'), 'Restart Checkout').click();
    await page.keyboard.press('End');
    await page.getByRole('heading', { name: 'No process is blocked' }).waitFor();
  });

  test('the cards of the processes contain their text at every width', async ({ page, open }) => {
    for (const run of ['2pc-commit@999', 'paxos-commit-happy@999', '3pc-split-brain@40', 'saga-refused@22', 'kv-lost-update@20']) {
      await open(`#/play/${run}`);
      await showPanel(page, 'Processes');
      const cards = page.locator('.cards .card');

      for (const width of [1920, 1440, 320, 390, 600, 768, 1024, 1280]) {
        await page.setViewportSize({ width, height: 900 });
        await cards.first().waitFor();
        await settled(page);
        const overflowing = await cards.evaluateAll((all) => all.filter((card) => card.scrollWidth > card.clientWidth).length);
        assert.equal(overflowing, 0, `${overflowing} cards of ${run} overflow at ${width} pixels`);
      }
    }
  });

  test('a saga stands beside its compensations, and follows the cursor', async ({ page, open }) => {
    await open('#/play/saga-refused@0');
    await showPanel(page, 'Saga');
    const first = page.getByRole('row').nth(1);
    await eventually(async () => assert.match(await first.textContent(), /T1.*not requested.*C1.*not requested/));
    await seek(page, Number(await page.locator('input[type=range]').getAttribute('max')));
    await eventually(async () => assert.match(await first.textContent(), /T1.*done.*C1.*done/));
    await eventually(async () => assert.match(await page.locator('.sagas h2').textContent(), /compensated/));
  });

  test('a checkout of two shows both sagas, and what the shop holds', async ({ page, open }) => {
    await open('#/play/checkout-last-item@999');
    await showPanel(page, 'Saga');
    await eventually(async () => assert.equal(await page.locator('.sagas table').count(), 2));
    await eventually(async () =>
      assert.match(await page.locator('.sagas').textContent(), /stock: 0.*balance of customer 1/));
  });

  test('commit protocols have no panel of sagas', async ({ page, open }) => {
    await open('#/play/2pc-commit');
    await showPanel(page, 'Processes');
    assert.equal(await panelButton(page, 'Saga').count(), 0);
  });

  test('costs show only what the run has', async ({ page, open }) => {
    await open('#/play/2pc-commit@999');
    await showPanel(page, 'Cost');
    const phases = page.getByRole('table').filter({ hasText: 'By phase' }).getByRole('rowheader');
    const expected = ['voting', 'decision', 'acknowledgement'];
    await eventually(async () => assert.deepEqual(await phases.allTextContents(), expected));
  });

  test('the library is searched and walked with the keyboard', async ({ page, open }) => {
    await open('#/play/2pc-commit');
    await library(page).focus();
    await page.keyboard.press('Enter');
    await eventually(async () => assert.ok(await field(page).evaluate((it) => it === document.activeElement)));
    await page.keyboard.type('m13');
    const runs = page.locator('.library li button');
    await eventually(async () => assert.ok((await runs.count()) < 4));
    await field(page).fill('coordinator crash');
    await runs.first().waitFor();
    await settled(page);
    await page.keyboard.press('ArrowDown');
    const name = await runs.first().getAttribute('title');
    await page.keyboard.press('Enter');
    await eventually(async () => assert.ok((await fragment(page)).includes(name)));
    // Next time it is a list again, and Enter takes the first that is found; the panel stays.
    await showPanel(page, 'Cost');
    await library(page).click();
    await eventually(async () => assert.equal(await field(page).inputValue(), ''));
    await field(page).fill('x12');
    await settled(page);
    await page.keyboard.press('Enter');
    await eventually(async () => assert.match(await library(page).textContent(), /2PC.*The network splits after the votes/));
    await eventually(async () => assert.equal(await runs.count(), 0, 'it is closed'));
    await eventually(async () => assert.equal(await panelButton(page, 'Cost').getAttribute('aria-pressed'), 'true'));
  });

  test('faults by hand keep their meaning among more participants', async ({ page, open }) => {
    await open('#/play/2pc-commit@18');
    await choose(page, pill(page, 'YES', 'p2', 'C'), 'Drop');
    await choose(page, process(page, 'C'), 'Crash here');
    await showPanel(page, 'Setup');
    const faults = page.locator('.fault-words');
    const anchored = [
      'once the 1st YES from p2 to C is in flight: drop the 1st YES from p2 to C',
      'once the 1st YES from p2 to C is in flight: crash C',
    ];
    await eventually(async () => assert.deepEqual(await faults.allTextContents(), anchored));
    await page.getByLabel('Participants', { exact: true }).fill('5');
    await page.keyboard.press('Tab');
    await eventually(async () => assert.match(await library(page).getAttribute('title'), /5 participants, 2 faults$/));
    assert.deepEqual(await faults.allTextContents(), anchored);
    assert.equal(await page.locator('.fault.refused').count(), 0);
    await family(page, 'Paxos Commit').click();
    await page.locator('.fault-words', { hasText: /: drop the 1st .* from p2 to a1$/ }).waitFor();
    assert.equal(await page.locator('.fault.refused').count(), 0);
  });

  test('another protocol says which faults do not happen in it', async ({ page, open }) => {
    await open('#/play/2pc-commit@34');
    await choose(page, pill(page, 'ACK', 'p2', 'C'), 'Drop');
    await choose(page, process(page, 'C'), 'Crash here');
    await showPanel(page, 'Setup');
    await family(page, 'Paxos Commit').click();
    await eventually(async () => assert.match(await library(page).getAttribute('title'), /1 of 2 faults does not happen here$/));
    const why = /^1 of 2 faults does not happen here: ACK from Payment to Checkout lost \(/;
    await page.locator('.notice').getByText(why).waitFor();
    await page.locator('.faults > .remark').getByText(why).waitFor();
    assert.equal(await page.locator('.fault.refused').count(), 1);
  });

  test('another protocol keeps the faults that it has a place for, and says which it has not', async ({ page, open }) => {
    await open('#/play/2pc-coordinator-crash');
    await showPanel(page, 'Setup');
    const protocol = family(page, '3PC');
    await protocol.press('Enter');
    await eventually(async () => assert.match(await library(page).textContent(), /3PC/));
    await page.getByRole('heading', { name: 'Faults in this run' }).waitFor();
    await settled(page);
    assert.ok(await protocol.evaluate((it) => it === document.activeElement), 'the focus stays');
    assert.equal(await page.locator('.fault').count(), 1);
    await family(page, 'Saga').click();
    await page.locator('.fault-words', { hasText: /: crash O$/ }).waitFor();
    await page.getByLabel('Variant').selectOption('Choreographed');
    await page.locator('.notice').getByText(/^Left out, .*: Checkout crashes/).waitFor();
    await button(page, 'Undo').click();
    await eventually(async () => assert.equal(await page.locator('.fault').count(), 1));
    await page.getByRole('button', { name: /^Remove: / }).click();
    await eventually(async () => assert.equal(await page.locator('.fault').count(), 0));
    await eventually(async () => assert.equal(await page.evaluate(() => document.activeElement.id), 'faults'));
  });

  test('a crash shows what was about to happen, and not what was known before', async ({ page, open }) => {
    await open('#/play/2pc-coordinator-crash@22');
    await showPanel(page, 'Processes');
    const card = page.locator('.card').first();
    const tells = async (does) => {
      await eventually(async () => assert.match(await card.textContent(), does));
      await settled(page);
      assert.doesNotMatch(await card.textContent(), /votes missing/);
    };
    await tells(/about toforce-write commit, then send COMMIT to Inventory, Payment, Shipping/);
    await seek(page, 23);
    await tells(/was about toforce-write commit, then send COMMIT to Inventory, Payment, Shipping/);
    await showPanel(page, 'Verdict');
    await page.getByRole('heading', { name: /\(AC4\) .*not applicable/ }).waitFor();
  });

  test('the table of costs counts the hops as the counters do', async ({ page, open }) => {
    await open('#/play/2pc-commit@3');
    await showPanel(page, 'Cost');
    const hops = page.locator('.costs tr').filter({ has: page.getByText('hops in a row', { exact: true }) }).first();
    await eventually(async () => assert.match(await hops.getByRole('cell').first().textContent(), /^1$/));
    await seek(page, 39);
    await eventually(async () => assert.match(await hops.getByRole('cell').first().textContent(), /^3\s\+\s1$/));
  });

  test('a phone has room for a panel, and its menu has what the bar has not', async ({ page, open }) => {
    await open('#/play/2pc-commit@30');
    await showPanel(page, 'Verdict');
    await settled(page);
    const room = await page.locator('#panel').boundingBox();
    assert.ok(room.height > 220, `${room.height} px for the panel`);
    await button(page, 'Menu').click();
    for (const name of ['Redo', 'Present']) await button(page, name).waitFor();
    await settled(page);
    assert.equal(await page.locator('#exports').getByRole('button', { name: 'Branches' }).count(), 0);
    await page.keyboard.press('Escape');
    await library(page).click();
    await field(page).fill('x5');
    await settled(page);
    await page.keyboard.press('Enter');
    await eventually(async () => assert.match(await library(page).textContent(), /the two sides disagree/));
    await button(page, 'Menu').click();
    await page.locator('#exports').getByRole('button', { name: 'Branches' }).click();
    await page.getByRole('heading', { name: 'Runs in this session' }).waitFor();
  }, PHONE);

  test('a screen that is gone to has the focus, though it is still on its way', async ({ page, open }) => {
    let go;
    const gone = new Promise((resolve) => { go = resolve; });
    await page.route('**/split_later.wasm', async (route) => {
      await gone;
      await route.continue();
    });
    await open('#/play/2pc-commit@30');
    await pressInMenu(page, 'Present');
    await page.getByText('Loading…').waitFor();
    go();
    await page.locator('main.present').waitFor();
    await eventually(async () => assert.equal(await page.evaluate(() => document.activeElement.tagName), 'MAIN'));
  });
});
