// Compare's view of costs, and the switch between the views.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { goTo } from './harness/header.mjs';
import { PHONE } from './harness/layout.mjs';
import { eventually } from './harness/patience.mjs';
import { button, counters, family, fragment, link } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

/** @typedef {import('playwright-core').Page} Page */

const COST = 'compare.html#/compare?table=cost';
const DESKTOP = { viewport: { width: 1280, height: 720 } };

/** @type {(page: Page, protocol: string) => import('playwright-core').Locator} */
const messages = (page, protocol) => page.getByRole('row', { name: protocol }).getByRole('cell').first();

/** @type {(locator: import('playwright-core').Locator, text: string) => Promise<void>} */
const shows = (locator, text) => eventually(async () => assert.equal(await locator.textContent(), text));

/** @type {(page: Page, name: string, text: string) => Promise<void>} */
async function enter(page, name, text) {
  const field = page.getByRole('spinbutton', { name });
  await field.fill(text);
  await field.press('Enter');
}

suite('the costs in Compare', (test) => {
  for (const [device, options] of Object.entries({ desktop: DESKTOP, phone: PHONE })) {
    test(
      `the message counts for 10 databases are at most four actions from the home page on a ${device}`,
      async ({ page, open }) => {
        await open();
        // On a phone this is two actions, because the header's entries are in a list.
        await goTo(page, 'Compare');
        await link(page, 'Cost').click();
        await page.getByRole('slider', { name: 'Databases' }).fill('10');

        await shows(messages(page, 'Two-phase commit'), '30 + 10 ACKs = 40 (4N)');
        await shows(messages(page, 'Three-phase commit'), '50 + 10 DONEs = 60 (6N)');
        await button(page, 'Messages').first().click();
        await page.getByText(/^These formulas are ours.*Three-phase commit/).waitFor();
        await page.keyboard.press('Escape');
        const box = await messages(page, 'Three-phase commit').boundingBox();
        assert.ok(box.y + box.height <= options.viewport.height, 'both are in view without scrolling');
        assert.ok(await page.getByRole('main').evaluate((main) => main.scrollWidth <= main.clientWidth));
        await assertAccessible(page);
      },
      options,
    );
  }

  for (const n of [3, 5]) {
    test(`the cost view, Play and the side-by-side view agree on the costs for ${n} participants`, async ({
      page,
      open,
    }) => {
      const table = { '2PC': [3 * n, 3, n + 1], '3PC': [5 * n, 5, 2 * n + 1], 'Paxos Commit': [4 * n + 1, 4, n + 2] };
      const rows = Object.values(table);
      const leads = (locator, expected, pattern = /^\d+/) =>
        eventually(async () => {
          const texts = await locator.allTextContents();
          assert.deepEqual(
            texts.slice(0, 3).map((text) => Number(text.match(pattern))),
            expected,
          );
        });
      const resize = async () => {
        for (let size = 3; size < n; size += 1)
          await page.getByRole('button', { name: /^Add a (database|participant)/ }).click();
      };

      await open('#/play/2pc-commit');
      await resize();
      const sums = { ...table, '2PC': [4 * n, 4, 2 * n + 1], '3PC': [6 * n, 6, 3 * n + 1] };
      for (const [name, figures] of Object.entries(sums)) {
        await family(page, name).click();
        await leads(counters(page).locator('li > small'), figures, /(?<=^Normally )\d+/);
        await page.keyboard.press('End');
        await leads(counters(page).locator('li > b'), figures);
      }

      await button(page, 'About costs').click();
      await link(page, 'Compare costs').click();
      for (const [nth, figures] of rows.entries())
        await leads(page.locator('.cost-table tbody tr').nth(nth).locator('td'), figures);

      await open('compare.html#/compare/2pc-commit,3pc,paxos-commit-replicated');
      await resize();
      await page.getByText('sends no final ACKs').waitFor();
      await button(page, 'All measures').click();
      for (const [nth, name] of ['Messages', 'Hops in a row', 'Forced writes'].entries()) {
        await leads(
          page.locator(`.measures td[data-of="${name}"]`),
          rows.map((figures) => figures[nth]),
        );
      }
    });
  }

  test('a cost link without settings keeps the default size and counting convention', async ({ page, open }) => {
    await open(COST);
    await shows(messages(page, 'Two-phase commit'), '14 (3N−1)');
  });

  test('a Play link that is opened on compare.html redirects to Play', async ({ page, url }) => {
    await page.goto(`${url}compare.html#/play/saga-events-completed`);
    await page.waitForURL(
      (address) => !address.pathname.endsWith('compare.html') && address.hash.includes('saga-events-completed'),
    );
  });

  test('the cost view keeps an edited latency in the URL, rejects an invalid latency, and opens a row in Play', async ({
    page,
    open,
  }) => {
    await open(COST);
    const time = page.getByRole('definition').first();
    await shows(time, '163 ms');
    await page.getByRole('radio', { name: 'One region' }).check();
    await shows(time, '7 ms');
    await enter(page, 'ms a hop', '2.5');
    await shows(time, '13 ms');
    await enter(page, 'ms a hop', '0');
    await shows(page.getByRole('alert'), 'For a hop, enter 0.1 to 1000 ms, with at most one decimal place.');
    assert.equal(await fragment(page), '#/compare?table=cost&n=5&network=region&region=2.5,1');

    await link(page, 'Watch Paxos Commit').click();
    await page.waitForURL(/#\/play\//);
    await page
      .getByRole('button', { name: /^Process p5, / })
      .first()
      .waitFor();
    await page.goBack();
    await shows(time, '13 ms');
  });

  test('adding presumed abort makes the cost view count acknowledgements, and mark Paxos Commit as not comparable', async ({
    page,
    open,
  }) => {
    await open(COST);
    const chart = page.getByRole('img', { name: /^Messages, as databases are added/ });
    await chart.getByText('Paxos Commit').waitFor();
    await page.getByText('Add a variant').click();
    await page.getByRole('checkbox', { name: '2PC, presumed abort' }).check();
    await shows(messages(page, 'Paxos Commit'), 'Not comparable: it is modelled without acknowledgements');
    await button(page, 'Show an abort').click();

    await page.getByText(/^With 5 databases, presumed abort aborts with 4 fewer messages than 2PC/).waitFor();
    assert.equal(await chart.getByText('Paxos Commit').count(), 0);
    await assertAccessible(page);
  });

  test('the latency chart names the process at which the customer’s wait ends, and follows a change of the counting convention', async ({
    page,
    open,
  }) => {
    const query = `${COST}&n=2&regions=20,16&add=faster-paxos-commit,saga-choreographed`;
    const chart = page.getByRole('region', { name: 'How long does this customer wait?' });
    const blocks = () =>
      chart
        .locator('.cost-hops')
        .evaluateAll((bars) => bars.map((bar) => Number(bar.style.getPropertyValue('--hops'))));

    await open(`${query}&count=outcome`);
    await shows(chart.getByRole('definition').first(), '72 ms');
    assert.deepEqual(await blocks(), [2, 4, 3, 3, 4, 2]);
    await chart
      .getByText(
        /^Until Checkout knows .* Faster Paxos Commit, until the first database does; .* until the order log does\./,
      )
      .waitFor();
    await chart.getByText('saved hop does not show').waitFor();

    await button(page, 'Count as Gray and Lamport do').click();
    await chart.getByText(/^Until the first database knows .* orchestrated saga, until Checkout does;/).waitFor();
    assert.deepEqual(await blocks(), [4, 6, 5, 4, 4, 2]);
    assert.equal(await chart.getByText('saved hop').count(), 0);
    await button(page, 'Show an abort').click();
    await chart.getByText('saves no hop in an abort').waitFor();

    // Presumed commit saves the acknowledgements, for which no customer waits, and forces one more record first.
    await open(`${COST}&add=2pc-pc`);
    await page.getByText('presumed commit commits with 5 fewer messages than 2PC, and 1 ms later.').waitFor();
  });

  test('the cost view shows the throughput limit of a long lock and the drawback of a short lock, and links to a run with a queue', async ({
    page,
    open,
  }) => {
    await open(`${COST}&n=3`);
    const locks = page.getByRole('region', { name: /^How long is the item locked/ }).getByRole('definition');
    await shows(locks.first(), '164 ms: at most 6.1 orders a second');
    await shows(locks.last(), '1 ms, but others see a half-done order for 164\u00a0ms');

    await link(page, 'Watch a queue').click();
    await page.getByRole('heading', { name: 'Three customers queue behind a crashed coordinator' }).waitFor();
    await page.keyboard.press('End');
    await page
      .getByText(/Customers 2, 3 and 4 gave up waiting for stock\.$/)
      .first()
      .waitFor();
  });

  for (const [valid, damaged] of [
    ['table=cost', 'n=8…'],
    ['table=isolation', 'cell=kv-snapshot.WRITE-SK…'],
    ['cell=2pc.F1', 'ref=news'],
  ]) {
    test(`Compare shows a notice that names the invalid URL setting ${damaged} after ${valid}`, async ({
      page,
      open,
    }) => {
      await open(`compare.html#/compare?${valid}&${damaged}`);
      const notice = page.getByRole('alert');
      await notice.getByText(`The setting “${damaged}” in this link is not valid`).waitFor();
      await assertAccessible(page);
      await button(notice, 'Close this message').click();
      await notice.waitFor({ state: 'detached' });

      await page.evaluate((hash) => {
        location.hash = hash;
      }, `#/compare?${valid}&other`);
      await notice.getByText('“other”').waitFor();
    });
  }

  test('the navigation of Compare switches between its four views', async ({ page, open }) => {
    await open(COST);
    const views = page.getByRole('navigation', { name: 'Comparisons' });
    for (const name of ['Side by side', 'Isolation', 'Failures', 'Cost']) {
      await link(views, name).click();
      await shows(views.locator('[aria-current]'), name);
    }
  });
});
