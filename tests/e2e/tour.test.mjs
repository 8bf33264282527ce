// Tours: the first visit's, the lecture, one that a lecturer makes, and the quiet start of Play.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { assertAccessible } from './harness/axe.mjs';
import { MOTION } from './harness/clock.mjs';
import { addToTour, closeShare, openShare } from './harness/header.mjs';
import { FONTS, PHONE, outOfView, useFont } from './harness/layout.mjs';
import { eventually, settled } from './harness/patience.mjs';
import { button, cardsShow, fragment, link, outcome, slider, step } from './harness/play.mjs';
import { download } from './harness/programs.mjs';
import { suite } from './harness/suite.mjs';
import { countOnScreen, forward, words } from './harness/tour.mjs';

const STILL = { reducedMotion: 'reduce' };
const LAPTOP = { viewport: { width: 1366, height: 768 } };
const ways = (page) => page.getByRole('navigation', { name: 'Ways on' });
const heading = (page, name) => page.getByRole('heading', { level: 1, name, exact: true });

/** Moves to the ending with `move`, and calls `look` at each stop before it. */
async function playThrough(page, move, look = () => {}) {
  while ((await ways(page).count()) === 0) {
    await settled(page);
    await look();
    const before = await page.locator('.slide').innerText();
    await move();
    await eventually(async () => assert.notEqual(await page.locator('.slide').innerText(), before));
  }
}

suite('the first tour', (test) => {
  for (const [device, options] of Object.entries({ laptop: LAPTOP, phone: PHONE })) {
    test(
      `every stop fits a ${device} with few words and controls, and the tour ends with three ways on`,
      async ({ page, open }) => {
        await open('learn/task.html#first');
        let told = '';
        await playThrough(
          page,
          () => forward(page).click(),
          async () => {
            told += await words(page).innerText();
            const outside = await countOnScreen(page, '.slide-picture');
            const { controls } = await countOnScreen(page, '.tour-dots, [inert]');
            assert.ok(outside.words <= 60 && controls <= 8, `${outside.words} words, ${controls} controls: ${told}`);
            for (const font of FONTS) {
              await useFont(page, font);
              assert.deepEqual(await page.evaluate(outOfView, ['.slide-picture', '.slide-buttons']), []);
              assert.ok(await words(page).evaluate((it) => it.scrollHeight <= it.clientHeight + 1), told);
            }
          },
        );
        assert.match(told, /12 messages.*blocked.*cannot tell.*18 messages.*Cut the network.*new leader.*refunded/s);
        assert.equal(await ways(page).getByRole('link').count(), 3);
        for (const href of await ways(page)
          .getByRole('link')
          .evaluateAll((all) => all.map((it) => it.href))) {
          assert.equal((await fetch(href)).status, 200, href);
        }
        await assertAccessible(page);
      },
      { ...STILL, ...options },
    );
  }

  test('only the control that a note asks for works, and Play opens the same run', async ({ page, open }) => {
    await open('learn/task.html#first/2');
    await button(page, 'Show me').waitFor();
    await assertAccessible(page);
    await page.locator('.slide [data-target=p1]').click({ force: true });
    assert.equal(await page.getByRole('menu').count(), 0);

    await button(page, 'Checkout crashes').click();
    await words(page).getByText('The databases are blocked.').waitFor();
    await link(page, 'Open in Play').click();
    await cardsShow(page, 'Blocked');
  });

  test(
    'the address names the scene, so that a reload and Back work',
    async ({ page, open }) => {
      await open('learn/task.html#first');
      await button(page, 'Scene 4').click();
      assert.equal(await fragment(page), '#first/4');
      await page.reload();
      await heading(page, 'Three-phase commit').waitFor();
      await page.keyboard.press('PageUp');
      await heading(page, 'Why they cannot decide').waitFor();
      await page.goBack();
      await page.goBack();
      await heading(page, 'A commit').waitFor();
    },
    STILL,
  );
});

suite('a lecturer’s tour', (test) => {
  test(
    'five scenes are collected, reordered, presented in full screen and opened in a second profile',
    async ({ page, open, browserContext, url }) => {
      const runs = ['2pc-commit', '2pc-abort', 'checkout', '3pc-split-brain', '2pc-coordinator-crash'];
      const addresses = [...runs.map((run) => `#/play/${run}@3`), 'compare.html#/compare/2pc-lost-vote,3pc?at=2'];
      for (const [index, address] of addresses.entries()) {
        await page.goto('about:blank');
        await open(address);
        await addToTour(page);
        await page.getByLabel('Heading of the scene').fill(`<b>${index}</b>`);
      }
      page.on('dialog', (dialog) => dialog.accept());
      await button(page, 'Delete scene 2').click();
      await button(page, 'Move scene 5 up').click();
      await assertAccessible(page);
      const file = await download(page, button(page, 'Save as a file'));
      const address = await link(page, 'Open the tour').getAttribute('href');
      await page.goto(address);

      await button(page, 'Full screen').click();
      await page.waitForFunction(() => document.fullscreenElement);
      const seen = new Set();
      await playThrough(
        page,
        () => page.keyboard.press('PageDown'),
        async () => seen.add(await page.locator('.slide h1').innerText()),
      );
      assert.deepEqual([...seen], ['<b>0</b>', '<b>2</b>', '<b>3</b>', '<b>5</b>', '<b>4</b>']);
      assert.ok(await page.evaluate(() => Boolean(document.fullscreenElement)));

      const other = await (await browserContext()).newPage();
      await other.goto(`${address}/4`);
      await link(other, 'Open in Compare').waitFor();
      await other.goto(`${url}learn/task.html`);
      const buffer = Buffer.from(`\ufeff${file.text.replace('\n', '\r\n')}`, 'utf16le');
      await other.getByLabel('Open a tour’s file').setInputFiles({ name: 'tour.txt', mimeType: 'text/plain', buffer });
      await heading(other, '<b>0</b>').waitFor();
    },
    STILL,
  );

  test(
    'the lecture opens with one click, and its copy keeps the earlier draft',
    async ({ page, open }) => {
      await open('learn/task-builder.html');
      await page.getByLabel('Title').fill('Mine');
      await open('learn/reference/lecture.html');
      await link(page, 'Open the lecture').click();
      await heading(page, 'Two-phase commit').waitFor();
      await page.goBack();

      await link(page, 'copy the lecture and change it').click();
      await page.getByLabel(/^Note at step/).fill('Who decides?');
      await page.keyboard.press('Tab');
      await page.reload();
      await link(page, 'Open the tour').click();
      await forward(page).click();
      await words(page).getByText('Who decides?').waitFor();
      await page.goBack();
      await button(page, 'Switch to another draft').click();
      await eventually(async () => assert.equal(await page.getByLabel('Title').inputValue(), 'Mine'));
    },
    STILL,
  );

  test(
    'the dialog says that a tour contains source',
    async ({ page, open }) => {
      await open('#/play/2pc-commit');
      const dialog = await addToTour(page);
      await link(dialog, 'Open the tour').waitFor();
      assert.equal(await dialog.getByText(/the full source/).count(), 0);
      await closeShare(page);
      const kinds = readFileSync(new URL('../protocols/run_kinds.txt', import.meta.url), 'utf8');
      await page.goto('about:blank');
      await open(`#/play/${kinds.split('design #/play/')[1].trim()}`);
      await addToTour(page);
      await page.getByText(/each scene’s run, and therefore the full source/).waitFor();
    },
    STILL,
  );
});

suite('Play starts quietly', (test) => {
  const challenges = (page) => page.locator('.challenges');

  test(
    'a first visit has at most 140 words, and the rest appears at the end of its run without a move',
    async ({ page, open }) => {
      await open();
      await challenges(page).locator('li').first().waitFor({ state: 'attached' });
      await settled(page);
      const count = await countOnScreen(page, 'style');
      assert.ok(count.words <= 140, `${count.words} words`);
      const parts = [challenges(page), page.locator('.stage-counters small').first()];
      for (const part of parts) assert.equal(await part.isVisible(), false);

      const places = () =>
        Promise.all(['.stage', '.cost-row', '.start-tour'].map((it) => page.locator(it).boundingBox()));
      const before = await places();
      await slider(page).press('End');
      for (const part of parts) await part.waitFor();
      assert.deepEqual(await places(), before);
      await outcome(page).locator('.actions .primary').waitFor();
      assert.equal(await outcome(page).locator('.actions button:not(.plain)').count(), 1);
    },
    { ...STILL, ...LAPTOP },
  );

  test(
    'a link waits without a challenge, and one that plays from the start is paused after a reload',
    async ({ page, open }) => {
      await open('#/play/2pc-lost-vote');
      await page.locator('.awaits-play .challenges').waitFor({ state: 'attached' });
      assert.equal(await challenges(page).isVisible(), false);

      const dialog = await openShare(page);
      await dialog.getByLabel('Play from the start').check();
      const field = dialog.getByRole('textbox', { name: 'Link', exact: true });
      await eventually(async () => assert.match(await field.inputValue(), /#\/play\/2pc-lost-vote\?autoplay$/));
      const address = await field.inputValue();
      await page.goto('about:blank');
      await page.goto(address);
      await eventually(async () => {
        await page.clock.runFor(1000);
        assert.ok((await step(page)) > 0);
      });
      await page.reload();
      await button(page, 'Play').waitFor();
      assert.doesNotMatch(page.url(), /autoplay/);
    },
    MOTION,
  );
});
