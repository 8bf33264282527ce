// The browser's Back button undoes the edits of a run or a comparison before it leaves the site. The edits share one history entry.
import assert from 'node:assert/strict';
import { MOTION } from './harness/clock.mjs';
import { eventually, settled } from './harness/patience.mjs';
import { addressAfter, button, faultChips, fragment, seek, stage, step } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const entries = (page) => page.evaluate(() => history.length);
const shows = (page, chips) =>
  eventually(async () => assert.deepEqual(await faultChips(page).allTextContents(), chips));
const isAt = (page, url) => eventually(async () => assert.match(await fragment(page), url));
const crash = (scope, name) => button(scope, `Crash ${name}`).first().click();

/** Performs an action, and waits until the URL names another run. */
async function edit(page, act) {
  const run = async () => (await fragment(page)).split('@')[0];
  const before = await run();
  await act();
  await eventually(async () => assert.notEqual(await run(), before));
}

suite('Back', (test) => {
  test('Back undoes all edits of a first visit, and a second Back leaves the site', async ({ page, open }) => {
    await open();
    await settled(page);
    const before = await entries(page);
    await edit(page, () => crash(stage(page), 'Checkout'));
    await edit(page, () => button(page, 'Add a database').click());
    await edit(page, () => page.getByRole('combobox', { name: 'Variant' }).selectOption('Presumed commit'));
    const edited = await fragment(page);
    assert.equal(await entries(page), before + 1);

    await page.goBack();
    await shows(page, []);
    await isAt(page, /^#\/play\/2pc-commit/);
    await page.goForward();
    await shows(page, ['Checkout crashes']);
    assert.equal(await fragment(page), edited);

    await page.goBack();
    await shows(page, []);
    await page.goBack();
    assert.equal(page.url(), 'about:blank');
  });

  test('Back skips edits that were all undone', async ({ page, open }) => {
    await open('#/play/2pc-commit@5');
    await edit(page, () => crash(stage(page), 'Payment'));
    await edit(page, () => button(page, 'Undo').click());

    await page.evaluate(() => history.back());
    await page.waitForURL('about:blank');
  });

  test('all edits of a run share one history entry, even after seeking, a reload or Back', async ({ page, open }) => {
    await open('#/play/2pc-commit@5');
    const before = await entries(page);
    await seek(page, 17);
    await addressAfter(page, '#/play/2pc-commit@5');
    assert.equal(await entries(page), before);

    await edit(page, () => crash(stage(page), 'Payment'));
    const crashed = await fragment(page);
    await page.keyboard.press('End');
    await addressAfter(page, crashed);
    await page.reload();
    await edit(page, () => button(page, 'Add a database').click());
    assert.equal(await entries(page), before + 1);

    for (const name of ['Shipping', 'Inventory']) {
      await page.goBack();
      await shows(page, []);
      assert.equal(await step(page), 17);
      await edit(page, () => crash(stage(page), name));
      assert.equal(await entries(page), before + 1);
    }
  });

  test('Back returns to each run that was opened, in its edited and then its original form', async ({ page, open }) => {
    await open('#/resume');
    await isAt(page, /^#\/play\/2pc-commit/);
    await edit(page, () => crash(stage(page), 'Payment'));
    await page.evaluate(() => {
      location.hash = '#/play/3pc-commit@9';
    });
    await shows(page, []);
    await edit(page, () => crash(stage(page), 'Inventory'));

    for (const [chips, url] of [
      [[], /3pc-commit@9$/],
      [['Payment crashes'], /play\/1/],
      [[], /2pc-commit$/],
    ]) {
      await page.goBack();
      await shows(page, chips);
      await isAt(page, url);
    }
  });

  test(
    'Back undoes the edits of a comparison, even during playback',
    async ({ page, open }) => {
      const restarts = page.getByRole('button', { name: /^Restart / });
      await open('compare.html#/compare/2pc-commit,3pc?at=5');
      const before = await entries(page);
      await edit(page, () => crash(page, 'Payment'));
      await edit(page, () => crash(page, 'Shipping'));
      assert.equal(await entries(page), before + 1);

      await page.goBack();
      await isAt(page, /2pc-commit,3pc\?at=5$/);
      await restarts.first().waitFor({ state: 'detached' });
      await page.goForward();
      await button(page, 'Restart Payment').first().waitFor();
      assert.equal(await entries(page), before + 1);
    },
    MOTION,
  );

  test('Back undoes the edits of the cost view', async ({ page, open }) => {
    const network = (name) => page.getByRole('radio', { name });
    await open('compare.html#/compare?table=cost&n=5');
    const before = await entries(page);
    await edit(page, () => network('One region').check());
    await edit(page, () => page.getByRole('slider', { name: 'Databases' }).fill('10'));
    assert.equal(await entries(page), before + 1);

    await page.goBack();
    await isAt(page, /table=cost&n=5$/);
    await eventually(async () => assert.equal(await network('One region').isChecked(), false));
  });
});
