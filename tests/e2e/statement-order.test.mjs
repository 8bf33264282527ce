// The two controls of a store's run: its isolation level, and whose statement runs next.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { MOTION } from './harness/clock.mjs';
import { PHONE } from './harness/layout.mjs';
import { eventually } from './harness/patience.mjs';
import { button, lastStep, playToEnd, step } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const levels = (page) => page.getByRole('combobox', { name: 'Isolation level' });
const isAt = (page, name) =>
  eventually(async () => assert.equal(await levels(page).locator(':checked').textContent(), name));
const runNext = (page, name) => button(page.getByRole('group', { name: 'Run next' }), name);

suite('a run of the store', (test) => {
  test(
    'the isolation level can be changed by keyboard, and the change can be undone and survives a reload',
    async ({ page, open }) => {
      await open('#/play/kv-lost-update');
      await isAt(page, 'Read committed');
      await levels(page).press('ArrowDown');
      await page.waitForURL(/kv-first-updater-wins/);
      await levels(page).press('ArrowDown');
      await isAt(page, 'Serialisable');
      await page.waitForURL((url) => !url.hash.includes('kv-first-updater-wins'));
      await page.keyboard.press('ControlOrMeta+z');
      await isAt(page, 'Snapshot');
      await levels(page).selectOption('No isolation');
      await page.waitForURL((url) => !url.hash.includes('kv-first-updater-wins'));
      await page.reload();
      await isAt(page, 'No isolation');
      await page.getByRole('heading', { name: 'Two deposits at once' }).waitFor();
      await levels(page).selectOption('Read committed');
      await page.waitForURL(/kv-lost-update/);
    },
    { reducedMotion: 'reduce' },
  );

  test(
    '"Run next" plays the next statement of the chosen client, and then pauses',
    async ({ page, open }) => {
      await open('#/play/kv-for-update@1');
      await runNext(page, 'Client 2').click();
      await button(page, 'Pause').waitFor();
      await playToEnd(page);
      await button(page, 'Play').waitFor();
      assert.ok((await step(page)) < (await lastStep(page)));
      await runNext(page, 'Client 1').click();
      await button(page, 'Pause').waitFor();
      await playToEnd(page);
      await eventually(async () => assert.ok(await runNext(page, 'Client 1').isDisabled(), 'it waits for the lock'));
      assert.ok(await runNext(page, 'Client 2').isEnabled());
    },
    MOTION,
  );

  test(
    'the five isolation levels and their descriptions fit a phone',
    async ({ page, open }) => {
      await open('#/play/kv-write-skew-across-shards');
      const opener = page.getByRole('button', { name: /^Protocol: / });
      await opener.tap();
      await levels(page).selectOption('Global snapshot');
      await opener.getByText('Global snapshot').tap();
      await isAt(page, 'Global snapshot');
      assert.equal(await levels(page).locator('option').count(), 5);

      await button(page, 'About the isolation levels').tap();
      const descriptions = page.locator('#level-help');
      await descriptions.getByText('latest committed value').waitFor();
      const fits = (element) =>
        element.scrollWidth <= element.clientWidth && element.getBoundingClientRect().right <= innerWidth;
      for (const part of [levels(page), descriptions]) assert.ok(await part.evaluate(fits), `${part} fits`);
      await assertAccessible(page);
    },
    PHONE,
  );
});
