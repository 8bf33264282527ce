// Many runs of what is compared: chosen, played, stopped, and opened one by one.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { followMenuLink } from './harness/header.mjs';
import { PHONE } from './harness/layout.mjs';
import { tabTo } from './harness/learn.mjs';
import { eventually, settled } from './harness/patience.mjs';
import { button, fragment, link, slider } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const PAIR = 'compare.html#/compare/2pc-commit,3pc?runs=1000&latency=exponential-10&crash=100';

const batch = (page) => page.getByRole('region', { name: 'Many runs' });
const row = (page, name) => batch(page).getByRole('row', { name });
const ending = (page, protocol, name) => batch(page).getByRole('group', { name: protocol }).getByRole('link', { name });
const start = (page) => batch(page).getByRole('button', { name: /^Simulate [\d,]+ runs of each$/ });
const played = (page, runs) => batch(page).getByRole('status').filter({ hasText: `${runs} runs completed.` }).waitFor({ state: 'attached' });

suite('many runs', (test) => {
  test('by default, 3PC sometimes goes wrong, and 2PC and Paxos Commit never do', async ({ page, open }) => {
    await open('compare.html#/compare/?at=0');
    await button(page, 'Many runs').click();
    await played(page, '3,000');
    await batch(page).getByRole('heading', { name: /^Only 3PC went wrong\./ }).waitFor();
    for (const protocol of ['2PC', 'Paxos Commit']) {
      await ending(page, protocol, /% left waiting$/).waitFor();
      assert.equal(await ending(page, protocol, /wrong$/).count(), 0, protocol);
    }
    await ending(page, '3PC', /% went wrong$/).click();
    await page.getByRole('button', { name: /^Run: 3PC/ }).waitFor();
  });

  test('come back after a counted run, even if they were asked for during playback', async ({ page, open }) => {
    await open('compare.html#/compare/2pc-commit,3pc?at=0');
    await button(page, 'Play').click();
    await button(page, 'Many runs').click();
    await played(page, '2,000');
    await eventually(async () => assert.match(await fragment(page), /runs=1000/));
    await ending(page, '3PC', /% went wrong$/).click();
    await page.getByRole('button', { name: /^Run: 3PC/ }).waitFor();
    await page.goBack();
    await ending(page, '3PC', /% went wrong$/).waitFor();
  });

  test('are played and opened with the keyboard alone', async ({ page, open }) => {
    await open(PAIR);
    await played(page, '2,000');
    // Nobody waits for a crashed coordinator in 3PC.
    assert.equal(await ending(page, '3PC', /left waiting$/).count(), 0);
    await tabTo(page, batch(page).getByText('Costs of the finished runs'));
    await page.keyboard.press('Enter');
    await row(page, /^Messages /).getByText('9 + 3 final ACKs').waitFor();
    const bars = row(page, /^Messages /).getByRole('group', { name: 'Histogram of runs' }).first().getByRole('link');
    await tabTo(page, bars.first());
    await tabTo(page, bars.nth(1), 'ArrowRight');
    assert.equal(await page.getByRole('slider', { name: 'Position in' }).inputValue(), '0', 'the runs above stay where they are');
    await page.keyboard.press('Enter');
    await page.waitForURL(/#\/play\//);
    await slider(page).waitFor();
  }, { reducedMotion: 'reduce' });

  test('stop at once, and keep what was counted', async ({ page, open }) => {
    await open(PAIR.replace('runs=1000', 'runs=100000'));
    await start(page).click();
    await ending(page, '2PC', /% committed$/).waitFor();
    await button(page, 'Stop').click();
    await start(page).waitFor();
    await settled(page);
    const counted = await batch(page).getByText(/ of 200,000 runs, /).innerText();
    assert.doesNotMatch(counted, /^(0|200,000) of /);
  });

  test('a search says what they do not show', async ({ page, open }) => {
    await open('compare.html#/compare/3pc?runs=1000&latency=5-to-15&crash=0&loss=1');
    await played(page, '1,000');
    await batch(page).getByRole('heading', { name: /^None of these runs went wrong/ }).waitFor();
    await batch(page).getByText('Search for what random runs miss').click();
    await button(page, 'Search for a violation').click();
    await batch(page).getByText(/^A property can be violated/).waitFor();
    await link(page, 'Open the run').click();
    await page.waitForURL(/#\/play\//);
    await page.getByRole('button', { name: /^Run: 3PC/ }).waitFor();
  });

  test('are chosen in a form, and all of it is in the link', async ({ page, open }) => {
    await open('#/play/2pc-abort');
    await followMenuLink(page, 'Many runs…');
    await page.waitForURL(/compare\.html#\/compare\//);
    await played(page, '1,000');
    await batch(page).getByText('More settings').click();
    await batch(page).getByRole('radio', { name: '10,000', exact: true }).check();
    await page.getByLabel('Message latency').selectOption('uniform');
    await page.getByLabel('Restart delay').fill('-1');
    await page.keyboard.press('Tab');
    await page.getByRole('alert').filter({ hasText: 'from 0 to 10000000, not -1' }).waitFor();
    await batch(page).getByLabel('Losses').selectOption('Losses: 2% of messages');
    await eventually(async () => assert.match(await fragment(page), /\?runs=10000&latency=10-to-30&crash=50&loss=20&partition=250&per=machine&listed=no$/));
    await page.reload();
    await start(page).filter({ hasText: '10,000' }).waitFor();
    assert.equal(await batch(page).getByLabel('Losses').inputValue(), 'Losses: 2% of messages');
  });

  test('on a phone: axe finds nothing, and all has room', async ({ page, open }) => {
    await open(PAIR);
    await played(page, '2,000');
    for (const summary of await batch(page).locator('summary').all()) await summary.click();
    await assertAccessible(page);
    const width = await page.evaluate(() => [document.documentElement.scrollWidth, window.innerWidth]);
    assert.ok(width[0] <= width[1], `${width[0]} of ${width[1]}`);
  }, PHONE);
});
