// Routes and browser storage from earlier releases. See tests/stored_data/README.md.
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { exercises } from '../stored_data/exercises.mjs';
import { paneRun } from '../stored_data/panes.mjs';
import { STILL, becomes, read, restoreStorage, shows, slider } from './harness/stored-data.mjs';
import { releasesWith } from '../stored_data/releases.mjs';
import { source } from './harness/editor.mjs';
import { eventually } from './harness/patience.mjs';
import { button, cardsShow, endsAs, faultChips, process, seek, showPanel } from './harness/play.mjs';
import { file, showsSource } from './harness/programs.mjs';
import { SAGA, UNDECLARED, verdict } from './harness/saga.mjs';
import { DIST, suite } from './harness/suite.mjs';
import { test as nodeTest } from './harness/test.mjs';
import './stored-data/early-releases.mjs';
import './stored-data/exported-work.mjs';

async function loadEngine() {
  const engine = await import('../../js/pkg/coordinator.js');
  await engine.default({ module_or_path: readFileSync(new URL('../../js/pkg/coordinator_bg.wasm', import.meta.url)) });
  return engine;
}

nodeTest('every released page, exercise and interview question still exists', () => {
  const sites = releasesWith('site.json').map((release) => JSON.parse(release.read('site.json')));
  const progress = JSON.parse(read('e5ffda5/coordinator-progress.json'));
  const questions = Object.keys(progress.cards).map((id) => `learn/interview/${id}.html`);
  assert.deepEqual(
    [...sites.flatMap((it) => it.pages), ...questions].filter((path) => !existsSync(join(DIST, path))),
    [],
  );
  const current = exercises(DIST);
  assert.deepEqual(
    [...progress.solved, ...sites.flatMap((it) => it.exercises ?? [])].filter((id) => !current.includes(id)),
    [],
  );
});

/** Waits for the pasted function that the releases left open, which is followed by its roles and the reason for its defect. */
async function showsPastedDraft(page, text) {
  await verdict(page, UNDECLARED);
  await showsSource(
    page,
    `${text}
// Your saved roles and accepted defects.
// They apply once you declare them.
// In checkout:
// - pricing.total cannot fail, and has no effect
// - stock.hold has an effect
// - payments.charge has an effect
// - payments.refund undoes payments.charge
// - operators.alert alerts a person
// - loyalty.reward has an optional effect
// - mail.send leaves nothing to undo
// - \`if (receipt.declined) {\` finds a refusal
// - \`return false;\` reports a failure
// - \`return true;\` reports success
// - payments.refund may have another amount
// - Accepted no-compensation (stock.hold):
//   A hold expires
`,
  );
}

suite('data saved by 0.1.5', (test) => {
  const text = (name) => read(`00fc7335/${name}`).toString();
  const { links, sources, local, session } = JSON.parse(text('site.json'));
  const ACCEPTED = 'This saga has 1 accepted defect';
  const DESIGN = 'lab.html#/design';

  const accepted = (page) => page.getByRole('list', { name: 'Accepted defects' });

  test(
    'links of 0.1.5 open with their design, script, isolation cell or accepted defect',
    async ({ page, url }) => {
      await page.goto(url + links.design);
      await showsSource(page, sources[DESIGN]);
      await shows(page, 'The run that breaks the rule');

      for (const [name, task, headline] of [
        // This saga's compensation alerts nobody, and the link has no answer about an alarm.
        ['accepted', 'CreateInvoice', 'The verdict depends on 1 question'],
        ['pasted', 'stock.hold', ACCEPTED],
      ]) {
        await page.goto(url + links[name]);
        await accepted(page).getByText(task).first().waitFor();
        await verdict(page, headline);
      }

      await page.goto(url + links.script);
      await becomes(() => slider(page).inputValue(), '5');
      await showPanel(page, 'Setup');
      const script = 'cash = $100\nT1: r(cash for update) w(cash = cash - 80 if cash >= 80)\nT2: r(cash)\norder: T2 T1';
      await becomes(() => page.locator('#script').inputValue(), script);

      await page.goto(url + links.isolation);
      await page.getByRole('button', { name: '2 shards', pressed: true }).waitFor();
      await page.getByRole('heading', { name: /read skew.*snapshot per shard/ }).waitFor();
    },
    STILL,
  );

  test(
    'designs, call roles and accepted defects saved by 0.1.5 are restored completely',
    async ({ page, url }) => {
      await restoreStorage(page, { local, session });
      for (const path of [DESIGN, `${DESIGN}/inbox`]) {
        await page.goto(url + path);
        await showsSource(page, sources[path]);
        await button(page, 'Files').click();
        await page.getByRole('button', { name: /^Earlier/ }).click();
        await eventually(async () => assert.match(await source(page), /^design 1 "Earlier"/));
      }

      await page.goto(url + SAGA);
      await showsPastedDraft(page, sources[SAGA]);

      await button(page, 'Files').click();
      await page.getByRole('button', { name: /^invoice\.asl\.json/ }).click();
      await showsSource(page, text('sagas/invoice.asl.json'));
      await accepted(page).getByText('Finance voids invoices by hand').waitFor();
    },
    STILL,
  );
});

suite('data saved by 0.1.6', (test) => {
  const { links, attachments, sources, local, session } = JSON.parse(read('d49b9469/site.json'));

  test(
    'links of 0.1.6 open with their cost settings or saga cautions',
    async ({ page, url }) => {
      await page.goto(url + links.cost);
      await becomes(() => page.getByRole('spinbutton', { name: 'ms a hop' }).inputValue(), '2.5');
      const databases = page.getByRole('slider', { name: 'Databases' });
      await becomes(() => databases.inputValue(), '3');
      await databases.fill('4');
      await becomes(() => page.url(), `${url}compare.html${links.cost.replace('n=3', 'n=4')}`);

      await page.goto(url + links.cautions);
      for (const { message } of attachments.cautions.cautions) await shows(page, message.replaceAll('`', ''));
    },
    STILL,
  );

  test(
    'a link to pasted code from 0.1.6 opens with a warning',
    async ({ page, url }) => {
      await page.goto(url + links.pasted);
      await verdict(page, 'This saga has 1 accepted defect');
      await shows(page, 'This result is for pasted code');
    },
    STILL,
  );

  test(
    'the text of the paste box, the saga and the fast-track choice saved by 0.1.6 are restored',
    async ({ page, url }) => {
      await restoreStorage(page, { local, session });
      await page.goto(url + SAGA);
      const box = page.getByPlaceholder(/^Paste JSON/);
      await becomes(() => box.inputValue(), session['coordinator-saga-typed']);
      await box.fill('');
      await page.reload();
      await showsPastedDraft(page, sources[SAGA]);

      await page.goto(`${url}learn/index.html`);
      await page.getByRole('link', { name: /^Continue: / }).click();
      await page.waitForURL(/fast-track\//);
    },
    STILL,
  );
});

suite('data saved by 0.1.7', (test) => {
  const text = (name) => read(`c4e6ebd8/${name}`).toString();
  const { comparisons, local, session } = JSON.parse(text('site.json'));

  async function showsMarks(page) {
    const challenge = (name) => page.getByRole('region', { name: 'Challenges' }).getByRole('button', { name });
    await challenge(/order abort.*Solved by you/).waitFor();
    await challenge(/disagree.*No run within the bounds/).click();
    await challenge(/^What if/).click();
    await challenge(/Solved by the checker/).waitFor();
  }

  /** Returns every step of a run. `simulate` stops at a link's position, so Play first moves that to the end. */
  async function wholeStory(page, link) {
    const { explain, simulate } = await loadEngine();
    const end = explain(link).beats.at(-1).last_step;
    await page.goto('about:blank');
    await page.goto(link);
    await seek(page, end);
    await becomes(() => simulate(page.url()).steps, end);
    return simulate(page.url()).story;
  }

  // Each owner is also in a `runs.jsonl`, so `links.rs` compares its trace with the released one.
  test(
    'in a comparison link of 0.1.7, the run that defines the shared faults keeps its trace',
    async ({ page, url }) => {
      assert.ok(comparisons.length > 0);
      for (const { link, owner } of comparisons) {
        await page.goto('about:blank');
        await page.goto(url + link);
        const pane = await paneRun(page, Number(/faults=(\d)/.exec(link)?.[1] ?? 1));
        assert.deepEqual(await wholeStory(page, url + pane), await wholeStory(page, url + owner), link);
      }
    },
    STILL,
  );

  test(
    'challenges that were hidden and solved in 0.1.7 stay hidden and solved',
    async ({ page, url }) => {
      // The open sequence diagram would take the place of the challenges.
      const entries = Object.entries(local).filter(([key]) => key !== 'coordinator-details');
      await restoreStorage(page, { local: Object.fromEntries(entries), session });
      await page.goto(`${url}#/play/2pc-commit@0`);
      await button(page, 'Show challenges').click();
      await showsMarks(page);
    },
    STILL,
  );

  test(
    'importing a progress file of 0.1.7 restores the solved challenges',
    async ({ page, url }) => {
      await page.goto(`${url}learn/index.html`);
      await page.getByText('Export, import or reset your progress').click();
      await page.getByLabel('Import a file').setInputFiles(file('progress.json', text('coordinator-progress.json')));
      await shows(page, /Imported/);
      await page.goto(`${url}#/play/2pc-commit@0`);
      await showsMarks(page);
    },
    STILL,
  );
});

suite('data saved by 0.1.8', (test) => {
  /** @type {(name: string) => string} */
  const text = (name) => read(`cd698573/${name}`).toString();
  const { links, attachments, local } = JSON.parse(text('site.json'));

  /** @param {import('playwright-core').Page} page */
  const caveats = (page) => page.getByRole('list', { name: 'Caveats' }).getByRole('listitem');

  test(
    'a comparison link of 0.1.8 keeps its faults and its `origins` parameter',
    async ({ page, url }) => {
      const origins = (/** @type {string} */ link) => new URLSearchParams(link.split('?')[1]).get('origins');
      await page.goto(url + links.origins);
      const faults = page.getByRole('list', { name: 'Faults in these runs' }).locator('li:not(.is-rule)');
      await eventually(async () =>
        assert.match((await faults.allTextContents()).join('|'), /^Checkout[^|]*\|Acceptor 2[^|]*$/),
      );

      // After a move, the page writes the URL from what it has read.
      await slider(page).fill('2');
      await page.waitForURL(/at=2\b/);
      assert.equal(origins(page.url()), origins(links.origins));
    },
    STILL,
  );

  test(
    'links of 0.1.8 open with their caveats, or with the number of omitted caveats',
    async ({ page, url }) => {
      await page.goto(url + links.caveats);
      await verdict(page, /^The verdict depends on /);
      await becomes(() => caveats(page).count(), attachments.caveats.caveats.length);

      await page.goto(url + links.omittedCaveats);
      await caveats(page).getByText(`${attachments.omittedCaveats.omitted_caveats} caveat`).waitFor();
      await verdict(page, /^The verdict depends on /);
    },
    STILL,
  );

  test(
    'a saga saved by 0.1.8 keeps its accepted caveat',
    async ({ page, url }) => {
      await restoreStorage(page, { local, session: {} });
      await page.goto(url + SAGA);
      await button(page, 'Files').click();
      await page.getByRole('button', { name: /^ticket\.asl\.json/ }).click();
      await showsSource(page, text('sagas/ticket.asl.json'));
      await caveats(page).getByText('The API always sets it').waitFor();
    },
    STILL,
  );
});

suite('data saved by 0.1.9', (test) => {
  const { links, local } = JSON.parse(read('6c311567/site.json'));

  test(
    'a "Many runs" link of 0.1.9 keeps its number of machines and its random fault settings',
    async ({ page, url }) => {
      await page.goto(url + links.manyRuns);
      await page
        .getByRole('region', { name: 'Many runs' })
        .getByRole('group', { name: 'Paxos Commit' })
        .getByText('6 machines')
        .waitFor();
      await becomes(() => page.getByLabel('Partitions').inputValue(), 'Partitions: 50% of runs');

      // After a move, the page writes the URL from what it has read.
      await slider(page).fill('2');
      await becomes(() => page.url(), url + links.manyRuns.replace('?', '?at=2&'));
    },
    STILL,
  );

  test(
    'a cost link of 0.1.9 keeps its counting convention',
    async ({ page, url }) => {
      await page.goto(url + links.outcomeCost);
      await shows(page, /^Counted up to the outcome/);
      await page.getByRole('slider', { name: 'Databases' }).fill('4');
      await becomes(() => page.url(), url + links.outcomeCost.replace('n=3', 'n=4'));
    },
    STILL,
  );

  test(
    'a task that was marked as passed in 0.1.9 stays marked',
    async ({ page, url }) => {
      await restoreStorage(page, { local, session: {} });
      await page.goto(`${url}learn/tasks/orchestration.html#implement-it`);
      await button(page, 'Remove the mark').waitFor();
    },
    STILL,
  );
});

suite('data saved by 0.1.10', (test) => {
  const { links, local } = JSON.parse(read('61d0cad4/site.json'));

  /** @param {import('playwright-core').Page} page */
  const showsRules = (page) => page.getByRole('tab', { name: 'Rules', selected: true }).waitFor();

  test(
    'links of 0.1.10 open a twin run at the linked step, with a button back to the original run',
    async ({ page, open }) => {
      for (const [link, state] of [
        [links.firstTwin, 'Decided to abort'],
        [links.secondTwin, 'Decided to commit'],
      ]) {
        await open(link);
        await process(page, 'C').getByText(state).waitFor();
        await page.goto('about:blank');
      }

      await open(links.twinStep);
      await becomes(() => slider(page).inputValue(), '5');
      await button(page, 'Back to your run').click();
      await endsAs(page, 'Blocked');
    },
    STILL,
  );

  test(
    'a link of 0.1.10 keeps its changed rule, its fault and the open Rules tab',
    async ({ page, open }) => {
      await open(links.changedRule);
      await showsRules(page);
      await becomes(() => faultChips(page).count(), 1);
      await slider(page).press('End');
      // With the correct rule, this run blocks.
      await cardsShow(page, 'Aborted');
    },
    STILL,
  );

  test(
    'the Rules tab is selected if storage of 0.1.10 says that it was open',
    async ({ page, open }) => {
      await restoreStorage(page, { local, session: {} });
      await open('#/play/2pc-commit');
      await showsRules(page);
    },
    STILL,
  );
});

suite('data saved by 0.1.14', (test) => {
  const { sources, local } = JSON.parse(read('4eb60bd6/site.json'));

  test(
    'the reactions that were shown in 0.1.14 stay shown',
    async ({ page, open }) => {
      await restoreStorage(page, { local, session: {} });
      await open('lab.html#/program/task/4/javascript');
      await button(page, 'Fold them again').waitFor();
      assert.equal(await page.getByText('Show the reaction').count(), 0);
    },
    STILL,
  );

  test(
    'the pasted function saved by 0.1.14 is restored with its roles and its reason',
    async ({ page, url }) => {
      await restoreStorage(page, { local, session: {} });
      await page.goto(url + SAGA);
      await showsPastedDraft(page, sources[SAGA]);
    },
    STILL,
  );

  test(
    'the Lab sources, programs and designs saved by 0.1.14 are restored',
    async ({ page, url }) => {
      await restoreStorage(page, { local, session: {} });
      for (const [path, text] of Object.entries(sources).filter(([path]) => path !== SAGA)) {
        await page.goto(url + path);
        await showsSource(page, text);
      }
    },
    STILL,
  );
});
