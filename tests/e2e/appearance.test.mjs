// Everybody can use the page: light or dark, on a desktop or a phone, with or without motion.
import assert from 'node:assert/strict';
import { assertAccessibleInBothThemes as assertAccessible } from './harness/axe.mjs';
import { startSearch } from './harness/check.mjs';
import { MOTION, stopClock } from './harness/clock.mjs';
import { pressInMenu } from './harness/header.mjs';
import { DEVICES, SIZES, TALL_PHONE, cardFlaws, clipped, overlapping } from './harness/layout.mjs';
import { live } from './harness/learn.mjs';
import { eventually, settled } from './harness/patience.mjs';
import {
  button, endsAs, firstRunPlayed, library, link, menu, playToEnd, problem, process, seek, showPanel, step, told,
} from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const PANELS = ['Events', 'Processes', 'Verdict', 'Cost', 'Cost by N', 'Setup'];

/** Longer than a message takes to reach its receiver. */
const ARRIVAL_MS = 2_000;

const hasScrollHint = (element) =>
  element.evaluate((it) => {
    const { content, display } = getComputedStyle(it, '::before');
    return content.includes('Scroll sideways') && display !== 'none';
  });

/** Returns the brightness of an element's top left corner as painted, from 0 to 255. */
async function brightness(page, element) {
  const png = [...(await element.screenshot())];
  return page.evaluate(async (bytes) => {
    const canvas = new OffscreenCanvas(8, 8).getContext('2d');
    canvas.drawImage(await createImageBitmap(new Blob([new Uint8Array(bytes)])), 0, 0);
    return Math.max(...canvas.getImageData(6, 6, 1, 1).data.slice(0, 3));
  }, png);
}

suite('the page in every appearance', (test) => {
  for (const [device, options] of Object.entries(DEVICES)) {
    test(`on a ${device} a run with faults has no violation that axe sees`, async ({ page, open }) => {
      await open('#/play/2pc-coordinator-crash@30');
      for (const panel of device === 'phone' ? ['Events'] : PANELS) {
        await showPanel(page, panel);
        await assertAccessible(page);
      }
    }, options);

    test(`on a ${device} a menu, the help and the library have none`, async ({ page, open }) => {
      await open('#/play/2pc-commit@6');
      await process(page, 'C').click();
      await menu(page).waitFor();
      await assertAccessible(page);
      await page.keyboard.press('Escape');
      await menu(page).waitFor({ state: 'detached' });
      await pressInMenu(page, 'Help');
      await page.getByRole('dialog').waitFor();
      await assertAccessible(page);
      await page.keyboard.press('Escape');
      await page.getByRole('button', { name: /^Run:/ }).click();
      await page.getByRole('heading', { level: 2 }).first().waitFor();
      await assertAccessible(page);
    }, options);

    test(`on a ${device} a query, its result and the fault matrix have none, and nothing is cut off`, async ({ page, open }) => {
      await open('#/check/2pc-commit');
      await startSearch(page);
      await button(page, 'Open in Play').waitFor();
      await assertAccessible(page);
      await link(page, 'Fault matrix').click();
      await button(page, /^safe, blocking: 2pc under crash-stop/).click();
      await page.getByRole('region', { name: 'Selected cell' }).waitFor();
      await assertAccessible(page);
      await settled(page);
      const width = await page.evaluate(() => [document.documentElement.scrollWidth, window.innerWidth]);
      assert.ok(width[0] <= width[1], `${width[0]} of ${width[1]}`);
    }, options);
  }

  test('the panels of a saga have none', async ({ page, open }) => {
    await open('#/play/checkout-last-item@30');
    for (const panel of ['Saga', 'Cost', 'Cost by N']) {
      await showPanel(page, panel);
      await assertAccessible(page);
    }
  }, DEVICES.desktop);

  test('an explained link has none', async ({ page, open }) => {
    await open('#/play/2pc-comit');
    await problem(page).waitFor();
    await assertAccessible(page);
  }, DEVICES.phone);

  for (const [device, options] of Object.entries(DEVICES)) {
    test(`a ${device} shows the words of every state whole`, async ({ page, open }) => {
      for (const run of ['2pc-commit', '2pc-abort', '2pc-coordinator-crash', 'saga-refused', 'paxos-commit-two-leaders']) {
        await page.goto('about:blank');
        await open(`#/play/${run}`);
        await page.getByRole('button', { name: /^Process / }).first().waitFor();
        for (let beats = 0; beats < 8; beats += 1) {
          await settled(page);
          assert.deepEqual(await cardFlaws(page), [], `${run} after ${await step(page)} steps`);
          await page.keyboard.press('ArrowRight');
        }
      }
    }, { ...options, reducedMotion: 'reduce' });
  }

  test('takes the colours of the system, and of the reader', async ({ page, open }) => {
    await page.emulateMedia({ colorScheme: 'light' });
    await open('#/play/2pc-commit');
    const ground = () => page.evaluate(() => getComputedStyle(document.body).backgroundColor);
    const light = await ground();
    await page.emulateMedia({ colorScheme: 'dark' });
    await eventually(async () => assert.notEqual(await ground(), light));
    await pressInMenu(page, 'Theme: system');
    await eventually(async () => assert.equal(await ground(), light));
    await page.reload();
    await button(page, 'Menu').click();
    await page.getByRole('button', { name: /^Theme: light/ }).waitFor();
    await eventually(async () => assert.equal(await ground(), light));
  });

  for (const [device, options] of Object.entries(DEVICES)) {
    test(`shows every process whole, and nothing is wider than a ${device}`, async ({ page, open }) => {
      await open('#/play/2pc-coordinator-crash@30');
      await settled(page);
      const room = await page.evaluate(() => [document.documentElement.scrollWidth, window.innerWidth]);
      assert.ok(room[0] <= room[1], `${room[0]} pixels on ${room[1]}`);
      for (const name of ['C', 'p1', 'p2', 'p3']) {
        const seen = await process(page, name).evaluate(
          (it) =>
            new Promise((resolve) => {
              new IntersectionObserver(([entry]) => resolve(entry.intersectionRatio)).observe(it);
            }),
        );
        assert.ok(seen > 0.98, `${Math.round(seen * 100)} % of ${name} is seen`);
      }
    }, options);
  }

  test('with less motion has the same content, and nothing that moves', async ({ page, open, browserContext }) => {
    await open('#/play/2pc-coordinator-crash');
    const still = await (await browserContext({ reducedMotion: 'reduce' })).newPage();
    await stopClock(still.context());
    await still.goto(page.url());
    await process(still, 'C').waitFor();
    for (const cursor of [0, 4, 9, 18, 23, 30, 50]) {
      await seek(page, cursor);
      await page.clock.runFor(ARRIVAL_MS);
      await seek(still, cursor);
      assert.deepEqual(await told(still), await told(page), `after ${cursor} steps`);
    }
    await seek(still, 0);
    await button(still, 'Play').click();
    const moving = () =>
      still.evaluate(() => document.getAnimations().filter((it) => it.playState === 'running').length);
    for (const cursor of [4, 19, 23]) {
      await eventually(async () => {
        await still.clock.runFor(1_000);
        assert.ok((await step(still)) >= cursor);
      });
      assert.equal(await moving(), 0, 'nothing moves');
    }
  }, MOTION);

  test('with less motion shows the outcome of the first run as well', async ({ page, open }) => {
    await stopClock(page.context());
    await open();
    await button(page, 'Play').click();
    await button(page, 'Pause').waitFor();
    await playToEnd(page);
    await endsAs(page, 'Committed');
  }, { reducedMotion: 'reduce' });
});

suite('labels', (test) => {
  for (const [device, options] of Object.entries(SIZES)) {
    test(`a ${device} shows the longest run title in full`, async ({ page, open }) => {
      await open('#/play/2pc-cooperative');
      const headline = page.getByRole('heading', { name: /unblocks the rest/ });
      await headline.waitFor();
      assert.deepEqual(await clipped(headline), []);
      // Check has no headline, so its picker must show the title.
      await open('#/check/2pc-cooperative');
      await page.getByText('Advanced', { exact: true }).waitFor();
      await page.getByRole('button', { name: /^Run:.*unblocks the rest/ }).waitFor();
      await settled(page);
      assert.deepEqual(await clipped(page.locator('.picker-run > *')), []);
    }, options);

    test(`a ${device} shows the longest steps in full, in the event list and above the transport`, async ({ page, open }) => {
      for (const [run, cursor] of [['paxos-commit-partition', 31], ['checkout-last-item', 33]]) {
        await page.goto('about:blank');
        await open(`#/play/${run}@${cursor}/9`);
        await page.locator(`#event-${cursor - 1}.current`).waitFor();
        await settled(page);
        assert.deepEqual(await clipped(page.locator('.event-row, .event-words, .now-words')), []);
        await seek(page, cursor + 1);
        assert.deepEqual(await clipped(page.locator('.event-row, .event-words')), []);
      }
    }, options);

    test(`a ${device} does not split the names and states in the saga table`, async ({ page, open }) => {
      await open('#/play/checkout-last-item@30');
      await showPanel(page, 'Saga');
      await page.locator('.saga-name').first().waitFor();
      for (const cursor of [30, 36, 60]) {
        await seek(page, cursor);
        const split = await page.locator('.saga-name, .saga-state').evaluateAll((all) =>
          all
            .filter((it) => !it.textContent.includes(' ') && it.clientHeight > 1.5 * parseFloat(getComputedStyle(it).lineHeight))
            .map((it) => it.textContent));
        assert.deepEqual(split, []);
        assert.deepEqual(await clipped(page.locator('.sagas section')), []);
      }
    }, options);

    test(`on a ${device} the outcome of the first run covers no process`, async ({ page, open }) => {
      await firstRunPlayed(page, open);
      await eventually(async () => assert.deepEqual(await overlapping(page.locator('.node, .conclusion')), []));
    }, options);
  }

  test('messages that travel together come to rest apart', async ({ page, open }) => {
    await open('#/play/2pc-commit');
    await button(page, 'Next beat').click();
    await page.locator('.flight').nth(2).waitFor();
    await settled(page);
    assert.deepEqual(await overlapping(page.locator('.flight .pill, .node')), []);
  }, { ...TALL_PHONE, ...MOTION });

  test('a wide figure says that it scrolls, and scrolls with the keyboard', async ({ page, open }) => {
    await open('learn/concepts/network-partition.html');
    await live(page);
    const figures = page.getByRole('group', { name: 'Sequence diagram' });
    const figure = figures.filter({ has: page.locator('img[src*="paxos-commit-partition.svg"]') });
    await eventually(async () => assert.ok(await hasScrollHint(figure), 'the hint is shown'));
    await figure.press('ArrowRight');
    await eventually(async () => assert.ok(await figure.evaluate((it) => it.scrollLeft > 0)));
    await open('learn/concepts/blocking.html');
    await live(page);
    assert.ok(!(await hasScrollHint(figures.first())), 'a figure that fits has no hint');
  }, { ...DEVICES.phone, reducedMotion: 'reduce' });

  test('the fault matrix says that it scrolls only while columns are hidden', async ({ page, open }) => {
    await open('#/table/2pc-commit');
    const cells = page.getByRole('region', { name: 'Cells' });
    await eventually(async () => assert.ok(await hasScrollHint(cells), 'the hint is shown'));
    await page.setViewportSize(DEVICES.desktop.viewport);
    await eventually(async () => assert.ok(!(await hasScrollHint(cells)), 'the hint is hidden'));
  }, { viewport: DEVICES.phone.viewport });

  test("on a phone the library's filters scroll out of the way", async ({ page, open }) => {
    await open('#/play/2pc-commit');
    await library(page).click();
    await page.getByRole('button', { name: /^All \d+ runs$/ }).click();
    await page.locator('.library-groups').waitFor();
    await page.locator('.library li button').last().scrollIntoViewIfNeeded();
    await settled(page);
    const { y, height } = await page.locator('.library-head').boundingBox();
    assert.ok(y + height <= 0, `the filters end at ${y + height} px`);
  }, DEVICES.phone);

  test("a figure follows the system's theme and the reader's", async ({ page, open }) => {
    await open('learn/concepts/blocking.html');
    await live(page);
    const image = page.getByRole('group', { name: 'Sequence diagram' }).first().locator('img:visible');
    await image.scrollIntoViewIfNeeded();
    await eventually(async () => assert.ok(await image.evaluate((it) => it.complete)));
    const isDark = (wanted) => eventually(async () => assert.equal((await brightness(page, image)) < 128, wanted));
    await isDark(true);
    await page.getByRole('button', { name: /^Theme: system/ }).click();
    await isDark(false);
    await page.emulateMedia({ colorScheme: 'light' });
    await page.getByRole('button', { name: /^Theme: light/ }).click();
    await isDark(true);
  }, { ...DEVICES.desktop, colorScheme: 'dark', reducedMotion: 'reduce' });
});
