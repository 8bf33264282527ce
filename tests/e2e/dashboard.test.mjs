// Play's counters, fault buttons and tabs, and navigation between Play and the other pages.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { button, choose, lastStep, link, menuTakesKeys, seek, showPanel, stage, told } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const STILL = { reducedMotion: 'reduce' };
const PHONE = { ...STILL, viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };
const counters = (page) => page.locator('.live-counters dd').allTextContents();

suite('the Play screen', (test) => {
  test('shows formulas until a fault makes them inapplicable', async ({ page, open }) => {
    await open('#/play/2pc-commit');
    assert.equal((await counters(page))[0], '0 of 4N = 12');
    await seek(page, await lastStep(page));
    assert.equal((await counters(page))[0], '12 of 4N = 12');
    await choose(page, button(page, 'Crash'), 'Crash C');
    for (const text of await counters(page)) assert.match(text, /^(\d+ of \d+|– no decision)$/);
    await seek(page, await lastStep(page));
    await stage(page).getByText('blocked: p1, p2, p3').waitFor();
  }, STILL);

  test('injects a fault by keyboard, resumes playback and restores the focus', async ({ page, open }) => {
    await open('#/play/2pc-commit');
    await button(page, 'Drop').press('Enter');
    await menuTakesKeys(page);
    await assertAccessible(page);
    await page.keyboard.press('Enter');
    await button(page, 'Pause').waitFor();
    await button(page, 'Drop').and(page.locator(':focus')).waitFor();
  });

  test('fits its name, purpose, counters and fault buttons on a phone', async ({ page, open }) => {
    await open();
    const bottom = (await page.locator('.transport').boundingBox()).y;
    for (const part of [link(page, 'Coordinator'), link(page, 'Start the course'), page.locator('.dashboard')]) {
      const box = await part.boundingBox();
      assert.ok(box.width > 50 && box.y + box.height <= bottom, `${part} is in view`);
    }
    assert.deepEqual(await page.getByRole('tab').allTextContents(), ['Events', 'State', 'Results', 'Setup']);
    await button(page, 'Partition').tap();
    await page.getByRole('menuitem', { name: 'Choose the two sides' }).tap();
    await page.getByRole('menuitem', { name: 'Create the partition' }).tap();
    await choose(page, button(page, 'Partition'), 'Heal the network');
  }, PHONE);

  test('names the values of saga options', async ({ page, open }) => {
    await open('#/play/checkout-last-item');
    await showPanel(page, 'Setup');
    assert.equal(await page.locator('#pivot :checked').textContent(), 'none');
    assert.equal(await page.locator('#declined :checked').textContent(), 'customer 1');
  });

  test('restores an edited run after a visit to Learn or the Lab', async ({ page, open }) => {
    await open('#/play/2pc-commit@6');
    await choose(page, button(page, 'Crash'), 'Crash p2');
    const before = await told(page);
    const screens = page.getByRole('navigation', { name: 'Screens' });
    for (const other of ['Learn', 'Lab']) {
      await link(screens, other).click();
      await page.waitForURL(new RegExp(`/${other}`, 'i'));
      await link(screens, 'Play').click();
      if (other === 'Lab') await link(page, 'Play a built-in protocol').click();
      await page.waitForURL(/#\/play\//);
      assert.deepEqual(await told(page), before);
    }
  }, STILL);

  test('opens Lab links in the Lab', async ({ page, open, url }) => {
    await open('#/resume');
    await page.waitForURL(/#\/play\/2pc-commit/);
    await page.evaluate((text) => {
      const clipboardData = new DataTransfer();
      clipboardData.setData('text/plain', text);
      document.body.dispatchEvent(new ClipboardEvent('paste', { clipboardData, bubbles: true }));
    }, `${url}lab.html#/lab/3pc`);
    await page.waitForURL(/lab\.html/);
    await page.getByRole('textbox', { name: 'Protocol' }).waitFor();
    await open('#/play/2pc-commit');
    await page.evaluate(() => { location.hash = '#/stage/collect-votes'; });
    await page.waitForURL(/lab\.html#\/stage\/collect-votes/);
    await page.getByRole('heading', { name: /^1\. / }).waitFor();
  });
});
