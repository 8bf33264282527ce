// The header's entries, the footer, and the Share dialog.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { addToTour, closeShare, entries, goTo, openCheck, openShare, sharedLink } from './harness/header.mjs';
import { DEVICES } from './harness/layout.mjs';
import { eventually, settled } from './harness/patience.mjs';
import { button, link, showPanel } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const STILL = { reducedMotion: 'reduce' };
const NAMES = ['Learn', 'Play', 'Compare', 'Lab'];

suite('the header', (test) => {
  for (const [device, options] of Object.entries(DEVICES)) {
    test(
      `the header has the same four navigation entries in Learn, Compare and the Lab on a ${device}`,
      async ({ page, open }) => {
        await open('#/play/2pc-commit');
        for (const name of ['Learn', 'Compare', 'Lab']) {
          await goTo(page, name);
          await page.locator('.screens [aria-current="page"]', { hasText: name }).waitFor({ state: 'attached' });
          await button(page, 'Help').waitFor();
          assert.deepEqual(await page.locator('.screens a').allTextContents(), NAMES, name);
          assert.equal(await entries(page).isVisible(), device === 'desktop', name);
          const overflow = await page.locator('.top-bar').evaluate((bar) => bar.scrollWidth - innerWidth);
          assert.ok(overflow <= 0, `${name} overflows by ${overflow} px`);
        }
      },
      { ...options, ...STILL },
    );
  }

  test(
    'the Check page has a link to share, and its header leads back to Play',
    async ({ page, open }) => {
      await open('#/play/2pc-abort');
      await openCheck(page);
      await button(page, 'Screen: Check').waitFor();
      assert.match(await sharedLink(page), /#\/check\/2pc-abort\?/);
      await goTo(page, 'Play');
      await button(page, 'Screen: Play').waitFor();
      assert.ok(await entries(page).isHidden(), 'the list has closed');
    },
    { ...DEVICES.phone, ...STILL },
  );
});

suite('the footer', (test) => {
  test(
    'Play, Check, Compare, the Lab and Learn have the footer and their links to the manual resolve, but presentations and embeds have no footer',
    async ({ page, open, url }) => {
      const footer = page.locator('.site-footer');
      const linked = new Set();
      const screens = [
        '#/play/2pc-commit',
        '#/check/2pc',
        'compare.html',
        'lab.html#/saga/step-functions',
        'compare.html#/compare/2pc-commit,3pc',
        'lab.html#/program/javascript',
        'learn/tasks/two-phase-commit.html',
      ];
      for (const address of screens) {
        await open(address);
        await button(page, 'Help').or(button(page, 'Menu')).waitFor();
        await footer.waitFor({ state: 'attached' });
        await settled(page);
        const targets = await footer.locator('a').evaluateAll((all) => all.map((it) => [it.textContent, it.href]));
        const expected = [
          ['Manual', `${url}learn/manual/index.html`],
          ['Install', `${url}learn/manual/install.html`],
        ];
        assert.deepEqual(targets.slice(0, 2), expected, address);
        for (const href of await page.locator('a[href*="manual/"]').evaluateAll((all) => all.map((it) => it.href)))
          linked.add(href);
      }
      for (const name of ['cli', 'programs', 'sagas']) assert.ok(linked.has(`${url}learn/manual/${name}.html`), name);
      for (const href of linked) assert.equal((await fetch(href)).status, 200, href);
      for (const address of ['#/present/2pc-commit', 'embed.html#/embed/2pc-abort']) {
        await page.goto(url + address);
        await page.locator('main:is(.present, .embed)').waitFor();
        assert.equal(await footer.count(), 0, address);
      }
    },
    STILL,
  );
});

suite('the Share dialog', (test) => {
  test(
    'the Share dialog copies the link, and lists the less common formats under "More formats"',
    async ({ page, open, url }) => {
      await open('#/play/2pc-commit@7');
      const dialog = await openShare(page);
      await page.keyboard.press('Enter');
      await dialog.getByText('Copied.').waitFor();
      assert.equal(await page.evaluate(() => navigator.clipboard.readText()), `${url}#/play/2pc-commit@7`);
      await assertAccessible(page);
      const csv = button(dialog, 'CSV table of the steps');
      assert.equal(await csv.count(), 0);
      await dialog.getByText('More formats').click();
      const [file] = await Promise.all([page.waitForEvent('download'), csv.click()]);
      assert.equal(file.suggestedFilename(), '2pc-commit.csv');
      await eventually(async () =>
        assert.equal(await page.evaluate(() => document.activeElement.textContent), 'Share'),
      );
    },
    { ...STILL, permissions: ['clipboard-read', 'clipboard-write'] },
  );

  test(
    'the Tour tab previews a custom task without the title of the run, and keeps the draft when it is closed',
    async ({ page, open }) => {
      await open('#/play/2pc-commit@4');
      await showPanel(page, 'Notes');
      await page.getByRole('textbox', { name: 'Title' }).fill('Crash Checkout');
      const dialog = await addToTour(page);
      await button(dialog, 'Inventory is blocked').click();
      await dialog.getByRole('region', { name: 'Preview' }).getByText('Custom task', { exact: true }).waitFor();
      await dialog.getByLabel('Title', { exact: true }).fill('Why it <b>blocks</b>');
      await dialog.getByLabel('Instructions').fill('Use one crash.');
      const preview = dialog.getByRole('region', { name: 'Preview' });
      for (const text of ['Why it <b>blocks</b>', 'Use one crash.', 'Goal: Inventory is blocked.']) {
        await preview.getByText(text, { exact: true }).waitFor();
      }
      await preview.frameLocator('iframe').getByRole('slider', { name: 'Position in' }).waitFor();
      await closeShare(page);
      await openShare(page, 'Tour');
      await link(dialog, 'Open the task').click();
      await page.getByRole('heading', { level: 1, name: 'Why it <b>blocks</b>' }).waitFor();
      await page.getByText('Use one crash.').waitFor();
    },
    STILL,
  );

  test(
    'pressing a selected goal condition again removes it from the homework',
    async ({ page, open }) => {
      await open('#/play/2pc-commit');
      const dialog = await addToTour(page);
      const condition = button(dialog, 'Inventory is blocked');

      for (const goal of ['blocked(p1)', '']) {
        await condition.click();
        await eventually(async () => assert.equal(await dialog.getByLabel('Goal', { exact: true }).inputValue(), goal));
        assert.equal(await condition.getAttribute('aria-pressed'), String(goal !== ''));
      }
    },
    STILL,
  );

  test(
    'homework gets an answer key from the worker, and a goal without one can still be set',
    async ({ page, open }) => {
      await open('#/play/2pc-commit');
      const dialog = await addToTour(page);
      const goal = dialog.getByLabel('Goal', { exact: true });
      await goal.fill('violated(AC1) and faults = 0');
      await dialog.getByText('No solution was found.').waitFor();
      await link(dialog, 'Open the task').waitFor();

      await goal.fill('blocked(p1) and faults <= 1');
      const key = await link(dialog, 'Open the answer key').getAttribute('href');
      assert.equal(await dialog.getByRole('textbox', { name: 'Tour link' }).inputValue(), key.split('~')[0]);
      await page.goto(key);
      await page.getByText('You reached the goal.').waitFor();
      await page.getByText('You may do anything but delay a message or fire a timer.').waitFor();
    },
    STILL,
  );

  test(
    'a challenge of the course can be set as homework and graded',
    async ({ page, open }) => {
      await open('learn/challenges/block-two-phase-commit.html');
      await page.getByText('Set as homework').click();
      await link(page, 'grade the submissions').click();
      await page.getByLabel('Answer links').fill('> A https://example.org/#/play/2pc-coordi\n> nator-crash');
      await page.getByText('Passed: 1', { exact: true }).waitFor();
      await page.getByText(/^This is the library’s run/).waitFor();
    },
    STILL,
  );

  test(
    'a stored homework link whose goal repeats a condition still opens',
    async ({ page, open }) => {
      await open(
        'learn/task.html#1KgSvDgoycGMtY29tbWl0G2Jsb2NrZWQocDEpIGFuZCBibG9ja2VkKHAxKQAARXZlcnlib2R5IHZvdGVzIFlFUw',
      );
      await page.locator('.goal li', { hasText: 'Inventory is blocked' }).first().waitFor();
    },
    STILL,
  );
});
