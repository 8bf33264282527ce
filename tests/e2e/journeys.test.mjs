// One journey through each page. The quick test command runs only this file, against the unoptimised build, so it may use
// neither the service worker, the prerendered page, Python, the CLI nor the JavaScript package.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { searchInLab, startSearch } from './harness/check.mjs';
import { setSource, source } from './harness/editor.mjs';
import { sharedLink } from './harness/header.mjs';
import { block } from './harness/learn.mjs';
import { eventually } from './harness/patience.mjs';
import {
  button,
  card,
  cardsShow,
  choose,
  counters,
  endsAs,
  lastStep,
  library,
  link,
  onStage,
  revealFault,
  seek,
  showSteps,
  stage,
  step,
} from './harness/play.mjs';
import { check, download, file } from './harness/programs.mjs';
import { DEFECTS, SAGA, UNDECLARED, cards, openRow, pick, template, verdict } from './harness/saga.mjs';
import { DIST, suite } from './harness/suite.mjs';

/** @typedef {import('playwright-core').Page} Page */

/** @type {(actual: () => Promise<unknown>, expected: unknown) => Promise<void>} */
const becomes = (actual, expected) => eventually(async () => assert.deepEqual(await actual(), expected));

/**
 * Waits until the counters of messages, hops and forced writes show these values.
 * @param {Page} page
 * @param {string[]} expected
 */
const countersShow = (page, expected) => becomes(() => counters(page).locator('li > b').allTextContents(), expected);

/**
 * Skips to the end of the run, and waits for its outcome.
 * @param {Page} page
 * @param {string} tag
 */
async function runsTo(page, tag) {
  await page.keyboard.press('End');
  await endsAs(page, tag);
}

/**
 * Chooses an entry of a fault button, and waits until the run has changed.
 * @param {Page} page
 * @param {string} name
 * @param {string} entry
 */
async function inject(page, name, entry) {
  const before = await library(page).textContent();
  await choose(page, await revealFault(page, name), entry);
  await eventually(async () => assert.notEqual(await library(page).textContent(), before));
}

/**
 * Undoes the only fault, and goes to a step of the fault-free run.
 * @param {Page} page
 * @param {number} cursor
 */
async function startOverAt(page, cursor) {
  await button(page, 'Undo').click();
  await becomes(() => lastStep(page), 39);
  await seek(page, cursor);
}

suite('a journey', (test) => {
  test('Play counts the messages, injects a drop, a delay, a partition, a crash and a duplicate, and restores the run from a shared link', async ({
    page,
    open,
  }) => {
    await open();
    await countersShow(page, ['0', '0', '0']);
    const faultFree = () => counters(page).locator('li > small').allTextContents();
    await becomes(faultFree, [
      'Normally 12 (4N), including 3 ACKs',
      'Normally 4, including 1 for ACKs',
      'Normally 7 (2N+1), including 3 after the decision',
    ]);
    await seek(page, 22);
    await countersShow(page, ['6', '2', '3']);
    await runsTo(page, 'Committed');
    await cardsShow(page, 'Committed');
    await countersShow(page, ['12', '4', '7']);

    await seek(page, 22);
    await inject(page, 'Drop', 'YES from Payment to Checkout');
    await stage(page).getByRole('button', { name: 'Message YES from Payment to Checkout, lost: dropped' }).waitFor();
    await runsTo(page, 'Aborted');
    await cardsShow(page, 'Aborted');

    await startOverAt(page, 22);
    await inject(page, 'Delay', 'YES from Payment to Checkout');
    await page.getByRole('heading', { name: 'YES from Payment to Checkout is delayed' }).waitFor();

    await startOverAt(page, 22);
    await inject(page, 'Partition', 'Isolate Checkout');
    await stage(page).getByRole('button', { name: 'Link between Checkout and Inventory, cut' }).waitFor();
    await runsTo(page, 'Blocked');

    await startOverAt(page, 22);
    await inject(page, 'Crash', 'Crash Checkout');
    await runsTo(page, 'Blocked');
    await cardsShow(page, 'Crashed', ['C']);
    await cardsShow(page, 'Blocked');
    await countersShow(page, ['9', '2', '3']);
    await counters(page).getByText('6 retries').waitFor();

    const shown = async () => [await step(page), await lastStep(page), await onStage(page)];
    const [before, shared] = [await shown(), await sharedLink(page)];
    // Without the stored visit, only the link can restore the run.
    await page.addInitScript(
      () => location.protocol === 'about:' || [localStorage, sessionStorage].forEach((it) => it.clear()),
    );
    await page.goto('about:blank');
    await page.goto(shared);
    await becomes(shown, before);
    await endsAs(page, 'Blocked');

    await seek(page, 22);
    await choose(page, await revealFault(page, 'Duplicate'), 'YES from Payment to Checkout');
    await stage(page)
      .getByRole('button', { name: /^Message YES from Payment.*(2 times|1 more)$/ })
      .waitFor();
  });

  test('Check finds a crash that blocks 2PC, and opens that run in Play', async ({ page, open }) => {
    await open('#/check/2pc-commit');
    await startSearch(page);
    await page.getByRole('heading', { name: 'A process can be blocked.' }).waitFor();

    await button(page, 'Open in Play').click();
    await stage(page).waitFor();
    await runsTo(page, 'Blocked');
  });

  test('Compare shows the crash maps, and the outcomes of the same crash in three protocols', async ({
    page,
    open,
  }) => {
    await open('compare.html');
    for (const text of ['24 of 39', 'none of 54', 'none of 43'])
      await page.getByText(`Blocks at ${text} moments`).waitFor();

    await link(page, 'Side by side').click();
    await button(page, 'All measures').click();
    await page
      .getByRole('row', { name: /^Outcome / })
      .filter({ hasText: /undecided.*aborted.*committed/ })
      .waitFor();
  });

  test('a store loses an update at read committed, but not at snapshot isolation', async ({ page, open }) => {
    await open('#/play/kv-lost-update@999');
    await card(stage(page), 's1', 'Lost an update, balance \\$110 Should be \\$120 .*').waitFor();

    await page.getByRole('combobox', { name: 'Isolation level' }).selectOption('Snapshot');
    await page.waitForURL(/kv-first-updater-wins/);
    await seek(page, await lastStep(page));
    await card(stage(page), 'T2', 'Refused.*').waitFor();
    assert.equal(await stage(page).getByText('Lost an update').count(), 0);
  });
});

// The first part that `cargo xtask serve` builds has only the pages above.
if (!process.env.ONLY_PLAY)
  suite('a journey', (test) => {
    test('a single search in the Lab passes a correct protocol, and the full check finds a violation after a forced write is made lazy', async ({
      page,
      open,
    }) => {
      await open('lab.html#/lab/');
      await searchInLab(page);
      await check(page)
        .getByText(/^No property can be violated/)
        .waitFor();
      await check(page)
        .getByText(/^This was a single search/)
        .waitFor();

      await setSource(page, (await source(page)).replace('force commit', 'append commit'));
      await check(page).getByText('The program or settings have changed').waitFor();
      await button(check(page), 'Check').click();
      await check(page)
        .getByText(/^A property can be violated/)
        .waitFor();
      await endsAs(page, 'Went wrong');
      // The counterexample has two participants, but the next check has all three.
      assert.equal(await page.getByRole('spinbutton', { name: 'Participants' }).inputValue(), '3');
    });

    test('the Lab finds a broken rule in a dual-write design, and passes the outbox design', async ({ page, open }) => {
      const says = (text) => page.locator('.design-verdict', { hasText: text }).waitFor({ state: 'attached' });
      await open('lab.html#/design/outbox-dual-write');
      await says('Broken: Every order ships');
      await page.locator('.design-unsent', { hasText: 'never sent' }).waitFor();

      await open('lab.html#/design/outbox');
      await says('Both rules hold');
    });

    test('Check my saga imports Step Functions, YAML and Seata definitions, and applies the fix for a defect', async ({
      page,
      open,
    }) => {
      await open(SAGA);
      await pick(page, file('trip.asl.json', template('step-functions.asl.json')));
      await verdict(page, DEFECTS);
      const uncaught = cards(page).getByText(/stays? applied: the timeout of BookHotel is not caught/);
      await uncaught.waitFor();
      await button(page, 'Apply fix').click();
      await verdict(page, /^The verdict depends on /);
      assert.equal(await uncaught.count(), 0);

      await pick(page, file('order.saga.yaml', template('order.saga.yaml')));
      await verdict(page, 'No run within the bounds ends half done');

      await pick(page, file('seata.json', template('seata.json')));
      await cards(page)
        .getByText(/Withdraw stays applied: the refusal of Deposit is ignored/)
        .waitFor();
    });

    test('Check my saga finds a call that stays applied in TypeScript, and asks for a missing declaration', async ({
      page,
      open,
    }) => {
      await open(`${SAGA}/javascript`);
      await verdict(page, DEFECTS);
      const declared = await source(page);

      await setSource(page, 'async function checkout(orderId: string) {\n  await charge(orderId);\n}\n');
      await verdict(page, UNDECLARED);
      await setSource(page, declared.replace('checkout(orderId)', 'checkout(orderId: string)'));
      await verdict(page, DEFECTS);
      await openRow(page).locator('td .violation', { hasText: 'charge' }).waitFor();
    });

    test('Learn grades a prediction, and the manual links to the source archive if the site has the archive', async ({
      page,
      open,
    }) => {
      await open('learn/tasks/two-phase-commit.html#predict-1');
      const exercise = block(page, 'predict-1');
      await exercise.getByRole('textbox').fill('12');
      await button(exercise, 'Check my answer').click();
      await exercise.getByText('Correct: 12.').waitFor();

      await open('learn/manual/install.html');
      const archive = 'coordinator-source.tar.gz';
      if (existsSync(join(DIST, archive))) {
        const { name, text } = await download(page, link(page, archive));
        assert.deepEqual([name, text[0]], [archive, '\x1f'], 'a gzip file');
      } else {
        await page.getByText(`${archive} (which this copy of the site lacks)`).waitFor();
        assert.equal(await link(page, archive).count(), 0);
      }
    });

    test('an embedded run can be stepped to its end', async ({ page, open }) => {
      await open('embed.html#/embed/2pc-abort');
      await showSteps(page);
      await button(page, 'Next step').click();
      await becomes(() => step(page), 1);

      await page.keyboard.press('End');
      await cardsShow(page, 'Aborted');
    });
  });
