// A run that is shown to others: with notes, before an audience, in a frame of another page.
import assert from 'node:assert/strict';
import { statSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { assertAccessible } from './harness/axe.mjs';
import { stopClock } from './harness/clock.mjs';
import { closeShare, downloadAs, openShare, pressInMenu } from './harness/header.mjs';
import { PHONE } from './harness/layout.mjs';
import { eventually, settled } from './harness/patience.mjs';
import { addressAfter, button, fragment, outcome, process, seek, showPanel, showSteps, slider, step, tapThrough } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const caption = (page) => page.locator('.caption');
const note = (page) => page.getByRole('textbox', { name: /^Note at step/ });

/** Writes a note at a step. */
async function write(page, at, text) {
  await seek(page, at);
  await note(page).fill(text);
  await note(page).blur();
  await eventually(async () => assert.equal(await caption(page).textContent(), text));
}

suite('a run that is shown to others', (test) => {
  test('has a title and notes, in its link and in its history', async ({ page, open }) => {
    await open('#/play/2pc-commit@4');
    await showPanel(page, 'Notes');
    await page.getByRole('textbox', { name: 'Title' }).fill('Why it blocks');
    await write(page, 4, 'The coordinator asks.');
    await write(page, 9, 'All have voted.');
    await page.getByRole('button', { name: /^Run: .*Why it blocks/ }).waitFor();
    await assertAccessible(page);
    const before = await fragment(page);
    await button(page, 'Step 4').click();
    await eventually(async () => assert.equal(await caption(page).textContent(), 'The coordinator asks.'));

    const address = await addressAfter(page, before);
    await button(page, 'Undo').click();
    await page.getByRole('listitem').filter({ hasText: 'All have voted.' }).waitFor({ state: 'detached' });

    await open('#/play/3pc-commit');
    await open(address);
    await eventually(async () => assert.equal(await caption(page).textContent(), 'The coordinator asks.'));
  });

  test('stops at a note when it plays', async ({ page, open }) => {
    await stopClock(page.context());
    await open('#/play/2pc-commit@0');
    await showPanel(page, 'Notes');
    await write(page, 6, 'Look.');
    await seek(page, 2);
    await button(page, 'Play').click();
    await button(page, 'Pause').waitFor();
    await page.clock.runFor(30_000);
    await eventually(async () => assert.equal(await step(page), 6));
    await button(page, 'Play').waitFor();
  });

  test('fills the screen before an audience, and is moved by keys', async ({ page, open }) => {
    await open('#/play/2pc-coordinator-crash@3');
    await pressInMenu(page, 'Present');
    const keys = page.locator('.present-keys');
    await keys.filter({ hasText: 'previous or next beat' }).waitFor();
    await page.keyboard.press('ArrowRight');
    await keys.waitFor({ state: 'detached' });
    await eventually(async () => assert.equal(await step(page), 4));
    await page.keyboard.press('PageDown');
    await eventually(async () => assert.ok((await step(page)) > 4));
    await page.keyboard.press('[');
    await page.getByText('speed ½×').waitFor();
    await page.keyboard.press('Escape');
    await page.locator('main.play').waitFor();
    assert.match(await fragment(page), /^#\/play\//);
  }, { viewport: { width: 1280, height: 720 } });

  test('names its protocol or level on every slide, and a store’s anomaly on the last', async ({ page, open }) => {
    await open('#/present/paxos-commit-leader-crash@0');
    await page.getByText('Paxos Commit, started by Inventory · 3 databases').waitFor();

    await open('#/present/kv-write-skew@0');
    await page.getByText('Isolation level: Snapshot · 1 shard').waitFor();
    await page.keyboard.press('End');
    await outcome(page).locator('.tag', { hasText: 'Write skew' }).first().waitFor();
    await outcome(page).getByText('Why?').click();
    await outcome(page).getByText('Snapshot allows this.').waitFor();
  }, { viewport: { width: 1280, height: 720 } });

  test('keeps the outcome from the audience until the run ends', async ({ page, open }) => {
    await open('#/present/2pc-coordinator-crash@999');
    await page.getByRole('heading', { level: 1, name: /crash/i }).waitFor();
    await page.keyboard.press('Home');
    await page.getByRole('heading', { level: 1, name: '2PC · 3 databases', exact: true }).waitFor();
    assert.doesNotMatch(`${await page.title()} ${await page.locator('main').innerText()}`, /crash|block|\d \/ \d/i);
  }, { viewport: { width: 1280, height: 720 } });

  test('takes faults before an audience, and shows why the databases cannot decide', async ({ page, open }) => {
    await open('#/present/2pc-commit@22');
    await page.getByRole('list', { name: 'Counters' }).waitFor();
    await process(page, 'p1').click();
    await page.getByRole('menu').waitFor();
    assert.equal(await page.getByRole('group', { name: 'Inspect' }).count(), 0);
    await page.keyboard.press('Escape');
    await page.getByRole('menu').waitFor({ state: 'detached' });
    assert.equal(await step(page), 22);

    const place = await process(page, 'p1').boundingBox();
    await button(page, 'Crash Checkout').click();
    await button(page, 'Restart Checkout').waitFor();
    await eventually(async () => {
      await page.keyboard.press('PageDown');
      assert.ok(await outcome(page).isVisible());
    });
    assert.deepEqual(await process(page, 'p1').boundingBox(), place);

    await button(page, "Why can't they just decide?").click();
    await page.locator('.node.is-hidden', { hasText: 'Decided to abort' }).waitFor();
    await assertAccessible(page);
    await button(page, 'Back to your run').click();
    await outcome(page).waitFor();
    await page.keyboard.press('Control+z');
    await button(page, 'Crash Checkout').waitFor();
    assert.match(await fragment(page), /^#\/present\//);
  }, { viewport: { width: 1280, height: 720 } });

  test('is partitioned by a drag in its enlarged picture', async ({ page, open }) => {
    await open('#/present/2pc-commit@22');
    const [above, below] = await Promise.all(['C', 'p2'].map((name) => process(page, name).boundingBox()));
    const y = (above.y + above.height + below.y) / 2;
    await page.mouse.move(20, y);
    await page.mouse.down();
    await page.mouse.move(1260, y, { steps: 4 });
    const stroke = await page.locator('.cut-stroke').boundingBox();
    assert.ok(Math.abs(stroke.y - y) < 8, `the stroke is at ${stroke.y}, and the pointer at ${y}`);
    await page.mouse.up();
    await page.locator('.wall-button').first().waitFor({ state: 'attached' });
  }, { viewport: { width: 1280, height: 720 } });

  test('is presented on a phone by taps', async ({ page, open }) => {
    await open('#/play/2pc-coordinator-crash@0');
    await button(page, 'Menu').tap();
    await button(page, 'Present').tap();
    await tapThrough(page);
    await page.locator('main.play').waitFor();
  }, PHONE);

  test('can be read from the last row', async ({ page, open }) => {
    await open('#/present/2pc-coordinator-crash@22');
    const size = (selector) =>
      page.locator(selector).first().evaluate((element) => {
        const drawn = element.getBoundingClientRect().width / element.offsetWidth;
        return drawn * Number.parseFloat(getComputedStyle(element).fontSize);
      });
    // A thirtieth of the height, as for subtitles; and nothing that names a process below the fortieth.
    await eventually(async () => assert.ok((await size('.present .now-words')) >= 720 / 30));
    assert.ok((await size('.present .node-name')) >= 720 / 40);
    await assertAccessible(page);
  }, { viewport: { width: 1280, height: 720 } });

  test('is put into a page by the text of the dialog, and plays there', async ({ page, open, url, expectProblem }) => {
    // Only here the page around the frame is of the same origin.
    expectProblem(/can escape its sandboxing/);
    await open('#/play/2pc-coordinator-crash@0');
    const dialog = await openShare(page, 'Embed');
    await dialog.getByRole('spinbutton', { name: 'To step' }).fill('12');
    await dialog.getByRole('spinbutton', { name: 'To step' }).blur();
    await dialog.getByRole('combobox', { name: 'Theme' }).selectOption('Dark');
    const text = dialog.getByRole('textbox', { name: 'HTML to paste into your page' });
    await eventually(async () => assert.match(await text.inputValue(), /to=12&amp;theme=dark/));
    const frame = dialog.frameLocator('iframe');
    await frame.getByRole('slider', { name: 'Position in' }).waitFor();
    await assertAccessible(page);
    const snippet = await text.inputValue();
    assert.ok(snippet.includes(`src="${url}embed.html#/embed/2pc-coordinator-crash?`), snippet);

    // The same text in somebody's page.
    await closeShare(page);
    await page.evaluate((html) => {
      document.body.innerHTML = html;
      window.heights = [];
      addEventListener('message', ({ data }) => window.heights.push(data));
    }, snippet);
    const there = page.frameLocator('iframe');
    await eventually(async () => assert.equal(await there.getByRole('slider', { name: 'Position in' }).getAttribute('max'), '12'));
    await showSteps(there);
    await there.getByRole('button', { name: 'Next step' }).click();
    await eventually(async () => assert.equal(await there.getByRole('slider', { name: 'Position in' }).inputValue(), '1'));
    await eventually(async () => {
      const last = await page.evaluate(() => window.heights.at(-1));
      assert.equal(last.type, 'coordinator:height');
      assert.ok(last.height > 300, JSON.stringify(last));
    });
    const back = there.getByRole('link', { name: 'Open in Coordinator' });
    assert.match(await back.getAttribute('href'), /^\.\/#\/play\/2pc-coordinator-crash@1$/);
  });

  test('comes to a phone as a QR code, if its link is short', async ({ page, open }) => {
    await open('#/play/2pc-commit@7');
    await openShare(page, 'QR code');
    await page.getByRole('img', { name: 'QR code of the link' }).waitFor();
    await page.getByRole('dialog').getByRole('link', { name: /#\/play\/2pc-commit@7$/ }).waitFor();
    await assertAccessible(page);
    await closeShare(page);
    await showPanel(page, 'Notes');
    await write(page, 7, 'Very long. '.repeat(27).trim());
    await openShare(page, 'QR code');
    await page.getByText(/more than 400 characters are hard to scan/).waitFor();
  });

  test('is saved as a picture in pixels', async ({ page, open }) => {
    await open('#/play/2pc-commit');
    const { name, bytes: png } = await downloadAs(page, 'PNG image');
    assert.equal(name, '2pc-commit.png');
    assert.deepEqual([...png.subarray(1, 4)], [...Buffer.from('PNG')]);
    // Width and height stand in the first chunk, in twice the pixels of the drawing; it fits a slide.
    const [width, height] = [png.readUInt32BE(16), png.readUInt32BE(20)];
    assert.ok(width > 1000 && width <= 4 * height, `${width} by ${height}`);
    assert.equal((await downloadAs(page, 'PNG image of this step')).name, '2pc-commit-step.png');
  });

  test('has all of a long note in the picture of its step', async ({ page, open, browserContext }) => {
    await open('#/play/2pc-commit');
    await showPanel(page, 'Notes');
    await write(page, 7, 'Very long. '.repeat(27).trim());
    // The PNG is drawn from an SVG, whose layout can be measured.
    await page.evaluate(() => {
      HTMLImageElement.prototype.decode = new Proxy(HTMLImageElement.prototype.decode, {
        apply(decode, image) {
          window.drawn = image.src;
          return Reflect.apply(decode, image, []);
        },
      });
    });
    await downloadAs(page, 'PNG image of this step');

    const picture = await (await browserContext({ viewport: page.viewportSize() })).newPage();
    await picture.goto(await page.evaluate(() => window.drawn));
    const bottom = (selector) => picture.evaluate((it) => document.querySelector(it).getBoundingClientRect().bottom, selector);
    assert.ok((await bottom('.caption')) <= (await bottom('foreignObject')));
    assert.match(await picture.evaluate(() => document.querySelector('h2').textContent), /\(2PC\)$/);
    assert.equal(await bottom('.power'), 0, 'a picture has no buttons');
  }, { viewport: { width: 1280, height: 720 } });

  test('is one HTML file, which plays from disk', async ({ page, open, browserContext, expectProblem }) => {
    expectProblem(/request to another origin: file:/);
    await open('#/play/2pc-coordinator-crash@7');
    await openShare(page, 'Embed');
    const stated = await page.getByText(/^The file is [\d.]+ MB/).innerText();
    const [download] = await Promise.all([page.waitForEvent('download'), button(page, 'Save as HTML').click()]);
    assert.equal(download.suggestedFilename(), '2pc-coordinator-crash.html');
    const context = await browserContext({ offline: true });
    const file = await context.newPage();
    // A browser takes a file for a page by its name.
    const path = `${await download.path()}.html`;
    await download.saveAs(path);
    assert.ok(Math.abs(statSync(path).size / 1e6 - Number(stated.split(' ')[3])) <= 0.1, stated);
    await file.goto(pathToFileURL(path).href);
    await file.getByRole('slider', { name: 'Position in' }).waitFor();
    await showSteps(file);
    await file.getByRole('button', { name: 'Previous step' }).click();
    await eventually(async () => assert.equal(await file.getByRole('slider', { name: 'Position in' }).inputValue(), '6'));
    assert.ok(await file.title());
    const back = file.getByRole('link', { name: 'Open in Coordinator' });
    assert.match(await back.evaluate((link) => link.href), /^http.*#\/play\/2pc-coordinator-crash@6$/);
  });

  test('in a frame nothing can be done to it, and nothing is kept', async ({ page, open }) => {
    await open('embed.html#/embed/2pc-commit?from=3&show=both&theme=light');
    await page.getByRole('button', { name: /^Process p1, / }).click();
    await settled(page);
    assert.equal(await page.getByRole('menu').count(), 0);
    assert.equal(await slider(page).getAttribute('min'), '3');
    assert.equal(await page.evaluate(() => localStorage.length), 0);
    await assertAccessible(page);
  });

  test('an address that a frame cannot read is explained', async ({ page, open }) => {
    await open('embed.html#/embed/2pc-commit?show=all');
    await page.getByRole('alert').getByText(/`show` must be one of/).waitFor();
  });
});
