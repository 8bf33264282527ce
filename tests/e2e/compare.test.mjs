// Runs beside each other: they move together, and what is done in one is done in all.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { MOTION } from './harness/clock.mjs';
import { closeShare, compareRun, downloadAs, openShare } from './harness/header.mjs';
import { PHONE } from './harness/layout.mjs';
import { tabTo } from './harness/learn.mjs';
import { eventually, settled } from './harness/patience.mjs';
import { addressAfter, button, card, cardsShow, fragment, link, menu, menuTakesKeys, showPanel, showSteps, tapThrough } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const CRASH = 'compare.html#/compare/2pc-coordinator-crash,3pc,paxos-commit';
const CALM = 'compare.html#/compare/2pc-commit,3pc';

const pane = (page, nth) => page.getByRole('main').getByRole('region').nth(nth);
const process = (page, nth, name) => pane(page, nth).getByRole('button', { name: new RegExp(`^Process ${name}, `) });
const slider = (page) => page.getByRole('slider', { name: 'Position in all runs' });
const details = (page, nth) => page.getByRole('group', { name: /^Details of / }).nth(nth);
const outcomes = (page) => page.getByRole('row', { name: /^Outcome / });

suite('runs beside each other', (test) => {
  test('gives each outcome and its tick', async ({ page, open }) => {
    await open(CRASH);
    await button(page, 'All measures').click();
    await page.getByRole('row', { name: /^Tick of the outcome .*not reached.*\d+.*\d+/ }).waitFor();
    await details(page, 0).getByRole('button', { name: /^Show step / }).click();
    await eventually(async () => assert.notEqual(await slider(page).inputValue(), '0'));
    await slider(page).press('End');
    await cardsShow(pane(page, 0), 'Blocked');
    await outcomes(page).filter({ hasText: /undecided.*aborted.*committed/ }).waitFor();
  }, { reducedMotion: 'reduce' });

  test('shows live counters, the outcomes and Present without scrolling', async ({ page, open }) => {
    await open(CALM);
    const messages = () => page.locator('.pane-rows > :first-child dd').allTextContents();
    assert.deepEqual(await messages(), ['0', '0']);
    assert.equal(await page.getByRole('button', { name: /^Next / }).count(), 1, 'one pair of arrows');
    await page.keyboard.press('End');
    await eventually(async () => assert.deepEqual(await messages(), ['9 + 3 ACKs = 12', '15 + 3 DONEs = 18']));
    await open(`${CRASH}?at=999`);
    const counters = page.locator('.pane-rows').first();
    const [row, main] = [await counters.boundingBox(), await page.getByRole('main').boundingBox()];
    assert.ok(row.y + row.height <= main.y + main.height);
    await button(page, 'Present').waitFor();
    await button(page, 'Help').click();
    await page.getByRole('dialog').waitFor();
  }, { viewport: { width: 1280, height: 720 }, reducedMotion: 'reduce' });

  test('show what a process can know, in each', async ({ page, open }) => {
    await open(CRASH);
    const words = page.getByText(/^\w+ (cannot know|could already know) /);
    await page.keyboard.press('k');
    await eventually(async () => assert.equal(await words.count(), 3));
    await page.keyboard.press('Escape');
    await eventually(async () => assert.equal(await words.count(), 0));
  }, { reducedMotion: 'reduce' });

  test('can be broken with the keyboard alone, in all at once', async ({ page, open }) => {
    await open(CALM);
    for (let step = 0; step < 3; step += 1) await page.keyboard.press('Shift+ArrowRight');
    await eventually(async () => assert.equal(await slider(page).inputValue(), '3'));
    await tabTo(page, pane(page, 1).locator('[tabindex="0"][role=button]').first());
    await tabTo(page, process(page, 1, 'C'), 'ArrowRight');
    await page.keyboard.press('Enter');
    await menuTakesKeys(page);
    await tabTo(page, menu(page).getByRole('menuitem', { name: 'Crash here' }), 'ArrowDown');
    await page.keyboard.press('Enter');
    await menu(page).waitFor({ state: 'detached' });
    for (const nth of [0, 1]) await card(pane(page, nth), 'C', 'Crashed').waitFor();
    await page.keyboard.press('ControlOrMeta+z');
    for (const nth of [0, 1]) await card(pane(page, nth), 'C', 'Crashed').waitFor({ state: 'detached' });
  }, { reducedMotion: 'reduce' });

  test('begins with one crash at the same moment in each, and leads there', async ({ page, open }) => {
    await open('compare.html#/compare/');
    await button(page, 'All measures').click();
    for (const nth of [0, 1, 2]) {
      const moment = details(page, nth).getByRole('listitem').filter({ hasText: /crash [A-Z][a-z]+/ });
      await moment.getByRole('button', { name: /^Show step \d+ \(tick 26\)$/ }).click();
      await card(pane(page, nth), '(C|L)', 'Crashed').waitFor();
    }
  }, { reducedMotion: 'reduce' });

  test('names its scenario, gives each outcome in a sentence, and offers other scenarios', async ({ page, open }) => {
    await open(CRASH);
    await page.getByRole('heading', { name: 'The coordinator crashes after the votes' }).waitFor();
    for (const [nth, sentence] of [/cannot finish/, /is aborted/, /databases committed/].entries()) {
      await pane(page, nth).getByRole('group', { name: 'Outcome' }).locator('summary').getByText(sentence).waitFor();
    }
    await button(page, 'Play').waitFor();
    assert.equal(await slider(page).inputValue(), '0', 'nothing plays under reduced motion');
    await button(page, 'Examples').click();
    await link(page, 'The network splits after the votes').click();
    await page.getByRole('heading', { name: 'The network splits after the votes' }).waitFor();
    await link(page, 'One participant votes NO').waitFor({ state: 'hidden' });
    await open('compare.html#/compare/2pc-coordinator-recovers,3pc');
    await page.getByRole('heading', { name: 'Checkout crashes, then Checkout restarts' }).waitFor();
  }, { reducedMotion: 'reduce' });

  test('plays by itself, unless its link names a position', async ({ page, open }) => {
    await open(CRASH);
    await button(page, 'Pause').waitFor();
    assert.equal(await slider(page).inputValue(), '0');
    await page.clock.runFor(5_000);
    await eventually(async () => assert.notEqual(await slider(page).inputValue(), '0'));
    await open(`${CALM}?at=3`);
    await button(page, 'Play').waitFor();
    assert.equal(await slider(page).inputValue(), '3');
    await open(CALM);
    await button(page, 'Pause').waitFor();
  }, MOTION);

  test('has what its author says of a run', async ({ page, open }) => {
    await open('#/play/2pc-coordinator-crash@23');
    await showPanel(page, 'Notes');
    const note = page.getByRole('textbox', { name: /^Note at step/ });
    await note.fill('Nobody may decide.');
    await note.blur();
    await page.locator('.caption').filter({ hasText: 'Nobody may decide.' }).waitFor();
    await compareRun(page);
    await button(page, 'Checkout crashes').click();
    await pane(page, 0).getByText('Nobody may decide.').waitFor();
    assert.equal(await page.locator('.panes').getByText('Nobody may decide.').count(), 1);
  }, { reducedMotion: 'reduce' });

  test('is all in its link', async ({ page, open, browserContext }) => {
    await open(CALM);
    const before = await fragment(page);
    await process(page, 0, 'p2').click();
    await menu(page).getByRole('menuitem', { name: 'Crash here' }).click();
    await addressAfter(page, before);
    await settled(page);
    const told = (on) => on.getByRole('main').innerText();
    const other = await (await browserContext()).newPage();
    await other.goto(page.url());
    await other.getByRole('main').getByRole('region').first().waitFor();
    await settled(other);
    assert.equal(await told(other), await told(page));
  }, { reducedMotion: 'reduce' });

  test('has a title, and is shown to an audience by keys', async ({ page, open }) => {
    await open(CRASH);
    await openShare(page);
    await page.getByRole('textbox', { name: 'Title of this comparison' }).fill('Who waits, & why?');
    await closeShare(page);
    await button(page, 'Present').click();
    await page.getByRole('heading', { name: 'Who waits, & why?' }).waitFor();
    const runs = page.locator('.shown-run');
    assert.equal(await runs.count(), 3);
    await page.keyboard.press('Shift+ArrowRight');
    await eventually(async () => assert.match(await fragment(page), /[?&]at=1(&|$)/));
    const tick = runs.nth(1).getByText(/^Outcome reached at tick \d+$/);
    assert.equal(await tick.count(), 0, 'it is not told before it is there');
    await page.keyboard.press('End');
    await tick.waitFor();
    const size = (selector) =>
      runs.locator(selector).evaluateAll((all) => {
        const sizes = all.map((element) => {
          const enlarged = element.closest('.stage') ?? element;
          const times = enlarged.getBoundingClientRect().width / enlarged.offsetWidth;
          return times * Number.parseFloat(getComputedStyle(element).fontSize);
        });
        return Math.min(...sizes);
      });
    // As for a run alone: a thirtieth of the height, and for names of processes a fortieth.
    assert.ok((await size('.shown-tick')) >= 720 / 30);
    const names = await size('.node-name');
    assert.ok(names >= 720 / 40, `names are ${names} px high`);
    await assertAccessible(page);
    await page.keyboard.press('Escape');
    await slider(page).waitFor();
    await page.getByRole('heading', { name: 'Who waits, & why?' }).waitFor();
    await page.reload();
    await page.getByRole('heading', { name: 'Who waits, & why?' }).waitFor();
  }, { viewport: { width: 1280, height: 720 }, reducedMotion: 'reduce' });

  test('can be broken while it is presented', async ({ page, open }) => {
    await open(`${CALM}?at=20&screen=present`);
    await button(page, 'Break it').waitFor();
    await page.locator('.shown-run').first().getByText(/^[1-9]\d* messages$/).waitFor();
    await process(page, 1, 'C').click();
    await menu(page).getByRole('menuitem', { name: 'Crash here' }).click();
    await page.getByRole('heading', { level: 1, name: 'Checkout crashes' }).waitFor();
    for (const nth of [0, 1]) await card(page.locator('.shown-run').nth(nth), 'C', 'Crashed').waitFor();
    await assertAccessible(page);
  });

  test('shows display names to an audience, even in four runs', async ({ page, open }) => {
    await open('compare.html#/compare/2pc-commit,3pc,paxos-commit-replicated,saga-orchestrated?screen=present');
    const names = page.locator('.shown-run .node-name', { hasText: 'Inventory' });
    await eventually(async () => assert.equal(await names.count(), 4));
  }, { viewport: { width: 1280, height: 720 } });

  test('cuts off no card of 32 participants', async ({ page, open }) => {
    await open('compare.html#/compare/1rKL23AEBIA,paxos-commit-replicated,saga-orchestrated?at=0');
    const hidden = () => page.locator('.pane .stage-frame').evaluateAll((frames) => frames.map((frame) => frame.scrollHeight - frame.clientHeight));
    await eventually(async () => assert.deepEqual(await hidden(), [0, 0, 0]));
  }, { viewport: { width: 1280, height: 720 } });

  test('is shown on a phone by taps', async ({ page, open }) => {
    await open(CRASH);
    await button(page, 'Menu').tap();
    await button(page, 'Present').tap();
    await tapThrough(page);
    await slider(page).waitFor();
  }, PHONE);

  for (const [device, options] of [['desktop', {}], ['phone', PHONE]]) {
    test(`on a ${device}: is saved as a slide, which leads back`, async ({ page, open, browserContext }) => {
      await open(`${CRASH}?at=60&title=Who+waits?`);
      const save = async (name) => (await downloadAs(page, name)).bytes;
      const png = await save('PNG image');
      assert.deepEqual([png.readUInt32BE(16), png.readUInt32BE(20)], [2560, 1440]);
      const svg = String(await save('SVG image (for browsers)'));
      const picture = await (await browserContext()).newPage();
      await picture.setContent(svg);
      for (const name of ['Who waits?', '2PC', '3PC, elected termination', 'Paxos Commit']) {
        await picture.getByRole('heading', { name, exact: true }).waitFor();
      }
      const back = await picture.getByRole('link').getAttribute('href');
      assert.equal(back, page.url());
      assert.equal(await page.locator('.sheet').count(), 0);
    }, { ...options, reducedMotion: 'reduce' });
  }

  test('is put into a page by the text of the dialog, and plays there', async ({ page, open, url, expectProblem }) => {
    // Only here the page around the frame is of the same origin.
    expectProblem(/can escape its sandboxing/);
    await open(`${CRASH}?at=3`);
    const dialog = await openShare(page, 'Embed');
    await dialog.getByRole('combobox', { name: 'Theme' }).selectOption('Dark');
    const text = dialog.getByRole('textbox', { name: 'HTML to paste into your page' });
    await eventually(async () => assert.match(await text.inputValue(), /at=3&amp;theme=dark/));
    await dialog.frameLocator('iframe').getByRole('slider', { name: 'Position in' }).waitFor();
    const snippet = await text.inputValue();
    assert.ok(snippet.includes(`src="${url}embed.html#/compare/2pc-coordinator-crash,3pc,paxos-commit?`), snippet);

    // The same text in somebody's page.
    await closeShare(page);
    await page.evaluate((html) => { document.body.innerHTML = html; }, snippet);
    const there = page.frameLocator('iframe');
    await showSteps(there);
    await there.getByRole('button', { name: 'Next step' }).click();
    await eventually(async () => assert.equal(await there.getByRole('slider', { name: 'Position in' }).inputValue(), '4'));
    await there.getByRole('button', { name: /^Process p1, / }).first().click();
    assert.equal(await there.getByRole('menu').count(), 0);
    const back = there.getByRole('link', { name: 'Open in Coordinator' });
    assert.match(await back.getAttribute('href'), /^\.\/compare\.html#\/compare\/2pc-coordinator-crash,3pc,paxos-commit\?at=4$/);
  }, { reducedMotion: 'reduce' });

  test('opens from Play, and from an address of the playground', async ({ page, open }) => {
    await open('#/play/2pc-abort');
    await compareRun(page);
    await page.waitForURL(/compare\.html#\/compare\//);
    await button(page, 'All measures').click();
    await outcomes(page).or(page.getByText(/^Identical in all/)).first().waitFor();
    await open('#/compare/2pc-abort,2pc-pa');
    await page.waitForURL(/compare\.html#\/compare\/2pc-abort,2pc-pa/);
  });

  test('says what is wrong with a link, and shows the rest', async ({ page, open }) => {
    await open('compare.html#/compare/2pc-commit,rubbish,3pc');
    await page.getByRole('alert').getByText(/“rubbish” was skipped/).waitFor();
    assert.equal(await page.getByRole('slider', { name: 'Position in' }).count(), 1);
    assert.match(await fragment(page), /rubbish/, 'the address stays until something is done');
    await button(page, 'Close this message').click();
    await addressAfter(page, '#/compare/2pc-commit,rubbish,3pc');
  });

  test('keeps the place on a phone, where one run is in front', async ({ page, open }) => {
    await open(CRASH);
    await slider(page).fill('12');
    const front = page.getByRole('group', { name: 'Visible run' }).getByRole('button');
    await front.nth(1).click();
    await pane(page, 0).waitFor();
    await eventually(async () => assert.equal(await front.nth(1).getAttribute('aria-pressed'), 'true'));
    assert.equal(await slider(page).inputValue(), '12');
    await settled(page);
    const width = await page.evaluate(() => [document.documentElement.scrollWidth, window.innerWidth]);
    assert.ok(width[0] <= width[1], `${width[0]} of ${width[1]}`);
  }, { ...PHONE, reducedMotion: 'reduce' });

  for (const [device, options] of [['desktop', {}], ['phone', PHONE]]) {
    test(`on a ${device}: axe finds nothing`, async ({ page, open }) => {
      await open(CRASH);
      await page.keyboard.press('End');
      await assertAccessible(page);
      await button(page, 'All measures').click();
      await details(page, 0).waitFor();
      await assertAccessible(page);
      if (device === 'phone') return;
      await button(page, 'View').click();
      await page.getByRole('combobox', { name: 'Show' }).selectOption('sequence');
      await assertAccessible(page);
    }, { ...options, reducedMotion: 'reduce' });
  }
});
