// The editor for a store's script, and the warnings and caveats beside its verdicts.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { startSearch } from './harness/check.mjs';
import { PHONE } from './harness/layout.mjs';
import { eventually } from './harness/patience.mjs';
import { addressAfter, button, endsAs, fragment, outcome, problem, showPanel, stage, tab } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const SCRIPT = 'seats = 3\nT1: r(seats for update) w(seats = seats - 1)\nT2: r(seats)\norder: T2 T1';

/** At snapshot on one shard, T1 inserts a child if its parent exists, and T2 deletes the parent and any child. */
const ORPHAN =
  '1h3txpgYAEWt2LXJlYWQtY29tbWl0dGVkAQECAAIRTW2MSwqAMAxErzLLZpe4bPEWXkD8YEEkFMHrmxaaVXfDvHmjazmeFzMkYbvyvVvkhEUiStAGyVJDhC_0jSCfUJfJlCka94qHGlfNP-gHCzYOnvDG8go';
/** At read committed on two shards, both transactions lock a parent row and then increment `n`. */
const LOCKED_PARENT =
  '1slh_hAUAEWt2LXJlYWQtY29tbWl0dGVkAQIRQY3KsQkAIRBE0VYmdLnkvPDELmxAUMN1WRTbV7EBo4H5T6JmbvB4HfhMsD_UyAmlKrqk2DKtkwnDbMZ4YGnZ79ZOC00OtdPPiw4';
/** At read committed on one shard, both transactions read `ver`, and then write it if it is 0. */
const VERSION_CHECK =
  '18b46dgUAEWt2LXJlYWQtY29tbWl0dGVkAQERMn2KsQ0AIAgEV_lSOrDUuIUrYGJLgeuLsae6y-VcDQPcMaXBiqsRzkNUwV74yhRHzY8LCy0OxfaH8Q0';
/** At read committed on one shard, two transactions lock `a` and `b` in opposite orders. */
const OPPOSITE_ORDERS =
  '1hmUVIQUAEWt2LXJlYWQtY29tbWl0dGVkAQERRGWMOwqAMBBEr_JKUwiuZSS38AIb1FYJitfPFinyqYbHzBslIMtGLLmLJ03KdSe-59D3dMax4d_6gDIjzozVD4v-oTYyCxUOlqbrwgk';

const result = (page) => page.getByRole('region', { name: 'Result' });

suite('the script editor', (test) => {
  test('an invalid script stays in the field, and a valid one is kept in the link', async ({ page, open }) => {
    await open('#/play/kv-lost-update@0');
    await showPanel(page, 'Setup');
    const field = page.locator('#script');
    assert.match(await field.inputValue(), /^balance = \$100\nT1: /);

    const wrong = SCRIPT.replace('seats - 1', 'seat - 1');
    await field.fill(wrong);
    await button(page, 'Run').click();
    await problem(page).getByText('T1, operation 2: the transaction has not read').waitFor();
    assert.equal(await field.inputValue(), wrong);
    await page.getByText('Values, locking reads and order').click();
    await assertAccessible(page);

    const before = await fragment(page);
    await field.fill(SCRIPT.toUpperCase().replaceAll('\n', '; '));
    await field.press('ControlOrMeta+Enter');
    await addressAfter(page, before);
    await page.reload();
    await showPanel(page, 'Setup');
    await eventually(async () => assert.equal(await field.inputValue(), SCRIPT));
  });

  test(
    'an edited script takes effect only on Run, which returns to the story view',
    async ({ page, open }) => {
      await open('#/play/kv-lost-update@0');
      await button(page, 'Edit transactions').click();
      const field = page.locator('#script');
      await field.fill(SCRIPT);
      await field.blur();
      await page.getByRole('combobox', { name: 'Isolation level' }).selectOption('Snapshot');
      await page.getByText('Timestamps', { exact: true }).first().waitFor();
      await page.getByText('Your changes have not been run yet.').waitFor();

      await button(page, 'Run').click();
      await outcome(page)
        .getByText(/wrote seats = 2/)
        .waitFor();
      assert.equal(await field.count(), 0);
    },
    { reducedMotion: 'reduce' },
  );

  test(
    'a script editor that was left open does not hide the story view on the next visit',
    async ({ page, open, url }) => {
      await open('#/play/kv-lost-update@0');
      await button(page, 'Edit transactions').click();
      await page.locator('#script').waitFor();

      await page.goto('about:blank');
      await page.goto(`${url}#/play/kv-write-skew@999`);
      await endsAs(page, 'Write skew');
    },
    { reducedMotion: 'reduce' },
  );
});

suite('the retry of a refused client', (test) => {
  for (const [name, viewport] of Object.entries({ laptop: { width: 1280, height: 720 }, phone: PHONE.viewport })) {
    test(
      `the retry of a refused client ends with the correct balance on a ${name}, also after a reload`,
      async ({ page, open }) => {
        await open('#/play/kv-first-updater-wins@0');
        await page.keyboard.press('End');
        await button(page, 'Play Client 2’s retry').click();
        await stage(page).getByText('Client 2 (retry)').first().waitFor();
        await page.waitForURL((url) => !url.hash.includes('kv-first-updater-wins'));

        await page.reload();
        await stage(page).getByText('Client 2 (retry)').first().waitFor();
        await page.keyboard.press('End');
        await outcome(page).getByText('Client 2 retries and commits, which leaves balance = $120.').waitFor();
        await endsAs(page, 'Committed');
      },
      { viewport, reducedMotion: 'reduce' },
    );
  }
});

suite('the verdict of a script', (test) => {
  test('a missing transaction label and a misspelt key get warnings, also after a reload', async ({ page, open }) => {
    await open('#/play/kv-lost-update@0');
    await showPanel(page, 'Setup');
    const before = await fragment(page);
    await page.locator('#script').fill('seats = 1; T1: r(seats); w(seat)');
    await button(page, 'Run').click();
    await addressAfter(page, before);

    await page.reload();
    await showPanel(page, 'Setup');
    const editor = page.locator('.script-editor');
    await editor.getByText('starts another transaction, T2').waitFor();
    await editor.getByText('Did you mean “seats”?').waitFor();
  });

  test(
    'a script that passes only as written fails, shows the cause in the headline, and offers its run',
    async ({ page, open }) => {
      await open(`#/check/${ORPHAN}?crashes=0&goal=violated(SER)`);
      await startSearch(page);
      const headline = result(page).getByRole('heading', {
        name: /^Fail\. .* Client 2's write of child matches no row/,
      });
      assert.equal(await headline.getAttribute('class'), 'answer found');
      await result(page).getByText('Properties: 1 violated').waitFor();
      await result(page).getByText("This property can be violated if Client 2's write").waitFor({ state: 'attached' });
      assert.doesNotMatch(await page.locator('main').innerText(), /\bT[12]\b/);

      await button(page, 'Play the run').click();
      await stage(page).waitFor();
      await page.keyboard.press('End');
      await outcome(page).getByText('Write skew', { exact: true }).first().waitFor();
    },
    { reducedMotion: 'reduce' },
  );

  test(
    'an anomaly that needs several shards offers to open the script on a single database',
    async ({ page, open }) => {
      await open(`#/check/${LOCKED_PARENT}?crashes=0&goal=violated(LOST-UPDATE)`);
      await startSearch(page);
      await result(page)
        .getByRole('heading', { name: /but it needs several shards/ })
        .waitFor();
      await outcome(page).getByText('Lost update across shards').waitFor();

      await button(page, 'Open on one database').click();
      await stage(page).waitFor();
      await eventually(async () => assert.equal(await page.getByLabel('Participants').inputValue(), '1'));
    },
    { reducedMotion: 'reduce' },
  );

  test(
    'Check reports a deadlock in a note, whose link opens the run at the deadlock',
    async ({ page, open }) => {
      await open(`#/check/${OPPOSITE_ORDERS}?crashes=0`);
      await startSearch(page);
      const note = result(page).getByRole('note').filter({ hasText: 'can deadlock without a fault' });
      await note
        .getByText(
          /one lock order in every transaction: a, then b\..* In one run, Client 1 waits for Client 2's lock on b/,
        )
        .waitFor();

      await note.getByRole('link', { name: 'Play the run with the deadlock' }).click();
      await page
        .getByText(/lock on a: a deadlock/)
        .filter({ visible: true })
        .first()
        .waitFor();
    },
    { reducedMotion: 'reduce' },
  );

  test(
    'the tab "Is it safe?" reports a deadlock in a single note, whose link opens the run at the deadlock',
    async ({ page, open }) => {
      await open(`#/play/${OPPOSITE_ORDERS}`);
      await tab(page, 'Is it safe?').click();
      await page.getByRole('heading', { name: 'Can it block? Yes', exact: true }).waitFor();
      const note = page.getByRole('note').filter({ hasText: 'can deadlock without a fault' });
      await eventually(async () => assert.equal(await note.count(), 1));
      await assertAccessible(page);

      await note.getByRole('link', { name: 'Play the run with the deadlock' }).click();
      await button(page, 'Back to your run').waitFor();
      await page
        .getByText(/lock on a: a deadlock/)
        .filter({ visible: true })
        .first()
        .waitFor();
    },
    { reducedMotion: 'reduce' },
  );

  test('a script whose version check loses an update links to the design of optimistic locking', async ({
    page,
    open,
  }) => {
    await open(`#/check/${VERSION_CHECK}?crashes=0&goal=violated(LOST-UPDATE)`);
    await startSearch(page);
    const note = result(page).getByRole('note').filter({ hasText: "the client's copy of ver" });
    await note.getByRole('link', { name: 'Open the design' }).click();
    await page.waitForURL(/lab\.html#\/design\/optimistic-locking$/);
    await page.getByText('Both rules hold').filter({ visible: true }).first().waitFor();
  });
});
