// Check my saga: its first screen, fixes, questions, exports and layout.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { MOTION } from './harness/clock.mjs';
import { editor, markedLines, setSource, source } from './harness/editor.mjs';
import { sharedLink } from './harness/header.mjs';
import { SIZES, clipped } from './harness/layout.mjs';
import { tabTo } from './harness/learn.mjs';
import { eventually, settled } from './harness/patience.mjs';
import { button, stage, step } from './harness/play.mjs';
import { STILL, download, file, showsSource } from './harness/programs.mjs';
import { DEFECTS, PASSED, SAGA, cards, findings, pick, template, verdict } from './harness/saga.mjs';
import { suite } from './harness/suite.mjs';

const TRIP = template('step-functions.asl.json');
const task = (name, rest) => ({ Type: 'Task', Resource: `\${${name}}`, TimeoutSeconds: 5, ...rest });
const ALL = { ErrorEquals: ['States.ALL'] };
/** A saga that has a defect only if Frob has an effect. */
const OPEN = JSON.stringify(
  {
    StartAt: 'Frob',
    States: {
      Frob: task('Frob', { Next: 'ReserveStock' }),
      ReserveStock: task('Reserve', { End: true, Catch: [{ ...ALL, ResultPath: null, Next: 'ReleaseStock' }] }),
      ReleaseStock: task('Release', { Next: 'Failed', Retry: [ALL] }),
      Failed: { Type: 'Fail' },
    },
  },
  null,
  2,
);
const clipboard = (page) => page.evaluate(() => navigator.clipboard.readText());

suite('the page Check my saga', (test) => {
  test(
    'Check my saga opens with a paste box, and an example loses its name and label when its text is replaced',
    async ({ page, open }) => {
      await open(SAGA);
      await verdict(page, 'Can your saga end half done?');
      await assertAccessible(page);
      await page.getByRole('button', { name: /^An order saga/ }).click();
      await verdict(page, PASSED);
      await page.getByText('Example', { exact: true }).waitFor();
      await setSource(page, OPEN);
      await page.getByText(/^saga\.json, AWS Step Functions/).waitFor();
      assert.equal(await page.getByText('Example', { exact: true }).count(), 0);

      await button(page, 'Files').click();
      await button(page, 'Paste another definition').click();
      await page.evaluate((text) => navigator.clipboard.writeText(text), TRIP);
      await page.getByLabel(/^Paste a Step Functions/).press('ControlOrMeta+V');
      await showsSource(page, TRIP);
      await verdict(page, DEFECTS);
    },
    STILL,
  );

  test(
    'a fix is previewed in the editor, can be applied by keyboard, and can be undone',
    async ({ page, open }) => {
      await open(`${SAGA}/step-functions`);
      await button(page, 'Apply fix').waitFor();
      await eventually(async () => assert.notDeepEqual(await markedLines(page, 'adds'), []));
      assert.equal(await source(page), TRIP);
      const uncaught = cards(page).getByText(/the timeout of BookHotel is not caught/);
      await tabTo(page, button(page, 'Apply fix'));
      await page.keyboard.press('Enter');
      await uncaught.waitFor({ state: 'detached' });
      await button(page.getByRole('alert'), 'Undo').click();
      await showsSource(page, TRIP);

      await button(page, 'Apply fix').click();
      await uncaught.waitFor({ state: 'detached' });
      await editor(page).press('ControlOrMeta+Z');
      await showsSource(page, TRIP);
      await uncaught.waitFor();
    },
    STILL,
  );

  test(
    '"Watch this run" plays the run of a defect',
    async ({ page, open }) => {
      await open(`${SAGA}/step-functions`);
      // The check starts on a timer.
      await eventually(async () => {
        await page.clock.runFor(250);
        assert.equal(await button(page, 'Apply fix').count(), 1);
      });

      await button(page, 'Watch this run').click();
      await button(page, 'Pause').waitFor();
      const first = await step(page);
      await page.clock.runFor(5_000);
      await eventually(async () => assert.ok((await step(page)) > first));
    },
    MOTION,
  );

  test(
    'after a fix is applied, the page shows the repaired run before the next finding',
    async ({ page, open }) => {
      const repaired = page.getByRole('group', { name: 'Repaired run' });
      await open(`${SAGA}/step-functions`);
      await button(page, 'Apply fix').click();
      await repaired.getByText(/When: BookHotel/).waitFor();
      assert.equal(await button(page, 'Apply fix').count(), 0);
      await assertAccessible(page);
      await button(page, 'Watch the repaired run').click();
      await page
        .getByRole('region', { name: 'Run', exact: true })
        .getByText('With the fix, this run leaves nothing half done.')
        .waitFor();
      await button(page, 'Back to the findings').click();
      await tabTo(page, button(page, 'Next finding'));
      await page.keyboard.press('Enter');
      await page.getByText('Does an alarm watch failed executions?').waitFor();
      await page
        .getByRole('button', { name: /^Someone must be alerted/ })
        .first()
        .click();
      await button(page, 'Apply fix').click();
      await repaired.getByText('asks a person to take over').waitFor();
      await button(page.getByRole('alert'), 'Undo').click();
      await repaired.waitFor({ state: 'detached' });
    },
    STILL,
  );

  test(
    'the answer to a question about a step is saved, and a link that was shared earlier keeps the question unanswered',
    async ({ page, open }) => {
      await open(SAGA);
      await pick(page, file('open.json', OPEN));
      await verdict(page, 'The verdict depends on 1 question');
      await assertAccessible(page);
      const url = await sharedLink(page);
      await button(page.getByRole('group', { name: 'Question' }), 'Yes').click();
      await verdict(page, DEFECTS);
      await page.reload();
      await button(page, 'What was checked').click();
      await page.getByLabel('Frob has an effect').selectOption('No');
      await eventually(async () => assert.notEqual(await page.getByLabel('Role: Frob').inputValue(), 'Uncertain'));
      await verdict(page, 'The verdict depends on 1 question');
      assert.match((await download(page, button(page, 'Save the assumptions'))).text, /"Frob has an effect": no/);
      await page.getByLabel('Frob has an effect').selectOption('Ask again');
      await eventually(async () => assert.equal(await page.getByLabel('Role: Frob').inputValue(), 'Uncertain'));
      await verdict(page, 'The verdict depends on 1 question');
      assert.equal(await page.getByLabel('Idempotent: Frob').count(), 0);

      await page.goto(url);
      await findings(page).getByText('An answer needs the definition').waitFor();
      await verdict(page, 'The verdict depends on 1 question');
      await findings(page).getByText('Does Frob change something').waitFor();
    },
    STILL,
  );

  test(
    'the report is copied as Markdown, and the graph is saved as a self-contained SVG or as PNG',
    async ({ page, open }) => {
      await open(SAGA);
      await pick(page, file('trip.json', TRIP.replaceAll('"Booked"', '"<Booked & paid>"')));
      await button(page, 'Apply fix').waitFor();
      await button(page, 'Copy report').click();
      await page.getByText('Copied the report as Markdown.').waitFor();
      assert.match(await clipboard(page), /^## This saga can end half done.*BookHotel.*```diff/s);
      const { text } = await download(page, button(page, 'Save the graph as SVG'));
      assert.doesNotMatch(text, /var\(|class=|foreignObject/);
      const names = await page.evaluate(
        (svg) =>
          [...new DOMParser().parseFromString(svg, 'image/svg+xml').querySelectorAll('parsererror, text[fill]')].map(
            (it) => it.textContent,
          ),
        text,
      );
      assert.ok(names.includes('<Booked & paid>') && !/error on line/.test(names.join()), names.join());
      assert.match((await download(page, button(page, 'Save the graph as PNG'))).text, /^.PNG/);
    },
    STILL,
  );

  for (const [device, options] of Object.entries(SIZES)) {
    test(
      `Check my saga fits a ${device}, and shows a run only after "Watch this run"`,
      async ({ page, open }) => {
        const press = (name) => (options.hasTouch ? button(page, name).tap() : button(page, name).click());
        const fits = async () => {
          await (device === 'desktop' ? settled : assertAccessible)(page);
          assert.deepEqual(await clipped(page.locator('main, .saga-head, .saga-card, .saga-run-title')), []);
        };
        await open(`${SAGA}/step-functions`);
        await button(page, 'Apply fix').waitFor();
        await fits();
        assert.equal(await stage(page).count(), 0);
        await press('Watch this run');
        await stage(page).getByText('Hotel', { exact: true }).waitFor();
        assert.equal(await stage(page).getByText('s1', { exact: true }).isVisible(), false);
        await fits();
        await press('Back to the findings');
        await press(/requirements on your services/);
        await page
          .getByRole('list', { name: 'Hotel' })
          .getByText(/CancelHotel is retried/)
          .waitFor();
      },
      { ...STILL, ...options, colorScheme: device === 'laptop' ? 'dark' : 'light' },
    );
  }

  test(
    "the browser's Back button returns from a run to the findings",
    async ({ page, open }) => {
      await open('#/play/2pc-commit');
      await open(`${SAGA}/step-functions`);
      await button(page, 'Watch this run').click();
      await stage(page).waitFor();
      await page.goBack();
      await button(page, 'Apply fix').waitFor();
      await page.goForward();
      // The page's own button removes the run's entry, so that Back then leaves the page.
      await button(page, 'Back to the findings').click();
      await page.waitForFunction(() => history.state === null);
      await page.goBack();
      await page.waitForURL(/#\/play\//);
    },
    STILL,
  );
});
