// The caveats of a design, the progress of its check, and the hints of an exercise.
import assert from 'node:assert/strict';
import { assertAccessibleInBothThemes as assertAccessible } from './harness/axe.mjs';
import { markedLines, setSource, source } from './harness/editor.mjs';
import { DEVICES } from './harness/layout.mjs';
import { eventually } from './harness/patience.mjs';
import { suite } from './harness/suite.mjs';

/** @typedef {import('playwright-core').Page} Page */

const OVERSELL = `design 1 "The last item"
role Shop {
  saved stock = 1
  may "buy" { if stock > 0 { stock -= 1 } }
}
always "Never oversold": Shop.stock >= 0
`;
const ENDLESS = `design 1 "Clock"
role Clock {
  saved ticks = 0
  every "tick" { ticks += 1 }
}
always "Time goes forward": Clock.ticks >= 0
`;
const GREEN = '.design-verdict.is-commit, :is(.design-rules, .design-brief, .about) .tag.commit';

/** @type {(page: Page, text: string | RegExp) => Promise<void>} */
const says = (page, text) => page.locator('.design-verdict', { hasText: text }).waitFor();
/** @type {(page: Page, name: string) => Promise<void>} */
const press = (page, name) => page.getByRole('button', { name, exact: true }).click();

/**
 * Keeps final reports from the page while its global `withholds` is true, so that a check stays unfinished.
 * @param {Page} page
 */
const withholdReports = (page) =>
  page.addInitScript(() => {
    globalThis.withholds = true;
    globalThis.Worker = class extends Worker {
      constructor(/** @type {string} */ url, /** @type {WorkerOptions} */ options) {
        super(url, options);
        this.addEventListener('message', (event) => {
          const body = event.data?.body;
          const isReport = body instanceof Uint8Array && new TextDecoder().decode(body).includes('{"Ok":{"title"');
          if (isReport && globalThis.withholds) event.stopImmediatePropagation();
        });
      }
    };
  });

suite('the check of a design', (test) => {
  test(
    'a caveat shows a run of the weakened design, while a reload and a shared link keep the original source',
    async ({ page, open }) => {
      const weakened = page.getByText('A run of the weakened design');
      await open('lab.html#/design');
      await setSource(page, OVERSELL);
      await weakened.waitFor();
      await says(page, /Fail\. .*overlap.*Broken: .*Fix: .*In the weakened design/);
      assert.equal(await page.locator(GREEN).count(), 0);
      await eventually(async () => assert.ok((await markedLines(page, 'is-cause')).includes(4)));
      await assertAccessible(page);

      await page.reload();
      await weakened.waitFor();
      assert.equal(await source(page), OVERSELL);

      await press(page, 'Share');
      await page.goto(await page.getByRole('textbox', { name: 'Link' }).inputValue());
      await page.getByText('A design from a link').waitFor();
      await weakened.waitFor();
      assert.equal(await source(page), OVERSELL);
    },
    DEVICES.desktop,
  );

  test(
    'a design is not shown as passed before the search for caveats has finished, even after Stop',
    async ({ page, open }) => {
      const next = page.getByRole('link', { name: 'Next bug' });
      const assertUnfinished = async () =>
        assert.deepEqual([await page.locator(GREEN).count(), await next.count()], [0, 0]);
      await withholdReports(page);
      await open('lab.html#/design/inbox-marks-first');
      await says(page, 'Checking');
      await setSource(
        page,
        OVERSELL.replace('{ if stock > 0 { stock -= 1 } }', '{ transaction { if stock > 0 { stock -= 1 } } }'),
      );
      await says(page, 'other weaknesses…');
      await assertUnfinished();

      await press(page, 'Stop');
      await says(page, 'The check was stopped');
      await assertUnfinished();

      await page.evaluate(() => {
        globalThis.withholds = false;
      });
      await press(page, 'Check again');
      await next.waitFor();
    },
    DEVICES.desktop,
  );

  test(
    'the check of a design shows its number of states, and Stop terminates its worker',
    async ({ page, open }) => {
      await withholdReports(page);
      await page.addInitScript((text) => localStorage.setItem('coordinator-design', text), ENDLESS);
      await open('lab.html#/design');
      await says(page, /\d states so far/);
      assert.notEqual(page.workers().length, 0);

      await press(page, 'Stop');
      await says(page, 'there is no verdict');
      await eventually(async () => assert.equal(page.workers().length, 0));
    },
    DEVICES.desktop,
  );

  test(
    'the hint for a design with a check-then-insert race suggests a transaction',
    async ({ page, open }) => {
      const transaction = page.locator('.design-hint code', { hasText: 'transaction' }).first();
      await open('lab.html#/design/idempotency-key-not-passed-on');
      await page.getByRole('heading', { name: 'A customer was charged twice' }).waitFor();
      await says(page, 'Broken: Charged at most once');
      assert.equal(await page.locator('.design-fix, .design-hint p').count(), 0);

      const handler = 'saved seen = {}\n  on CHARGE(key) { if key not in seen { seen += key; charges += 1 } }';
      await setSource(
        page,
        (await source(page)).replace('call CHARGE', 'call CHARGE(key)').replace(/on CHARGE .*/, handler),
      );
      await press(page, 'Hint for your version');
      await transaction.waitFor();

      await press(page, 'Next hint');
      await page.getByText('Hint 1 of 4').waitFor();
      await press(page, 'Next hint');
      await page.getByText('Hint 2 of 4').waitFor();
      await transaction.waitFor();
    },
    DEVICES.desktop,
  );
});
