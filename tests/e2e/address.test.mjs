// The address bar holds the run, the step and the view; a link that cannot be opened says why.
import assert from 'node:assert/strict';
import { MOTION } from './harness/clock.mjs';
import { eventually, settled } from './harness/patience.mjs';
import {
  addressAfter, button, choose, fragment, lastStep, menu, playToEnd, problem, process, said, seek, showPanel, stage, step, tab, told,
} from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

suite('the address', (test) => {
  test('holds the run, the step and the view', async ({ page, open, browserContext }) => {
    await open('#/play/2pc-commit@17');
    await showPanel(page, 'Verdict');
    const before = await addressAfter(page, '#/play/2pc-commit@17');
    await choose(page, process(page, 'p2'), 'Crash here');
    await eventually(async () => assert.match(await said(page), /Payment crashes/));
    await addressAfter(page, before);
    await page.keyboard.press('End');
    await eventually(async () => assert.ok((await step(page)) > 20));
    const here = await told(page);
    await eventually(async () => {
      const other = await (await browserContext()).newPage();
      await other.goto(page.url());
      await stage(other).waitFor();
      assert.deepEqual(await told(other), here);
      assert.equal(await tab(other, 'Is it safe?').getAttribute('aria-selected'), 'true');
      await other.close();
    });
  });

  test('opens what it is changed to before all of the page has come', async ({ page, open }) => {
    let go;
    const gone = new Promise((resolve) => { go = resolve; });
    await page.route('**/split_later.wasm', async (route) => {
      await gone;
      await route.continue();
    });
    await open();
    await page.evaluate(() => { location.hash = '#/play/2pc-abort@6'; });
    go();
    await page.getByRole('button', { name: /One participant votes NO/ }).waitFor();
    await eventually(async () => assert.equal(await step(page), 6));
  });

  test('gets the program that opens a run beside that of the page, and each file once', async ({ page, open }) => {
    const programs = [];
    page.on('request', (request) => {
      if (request.url().endsWith('.wasm')) programs.push(request.url());
    });
    await open('#/play/3pc-commit');
    const first = await page.evaluate(() => performance.getEntriesByType('resource')
      .filter(({ name, initiatorType }) => name.endsWith('.wasm') && initiatorType === 'link').length);
    assert.ok(first > 1, 'the page names them before its program runs');
    await choose(page, process(page, 'p2'), 'Crash here');
    assert.deepEqual(programs, [...new Set(programs)]);
  });

  test('calls a run of the library by its name', async ({ page, open }) => {
    await open('#/play/2pc-partition');
    await seek(page, 12);
    await eventually(async () => assert.equal(await fragment(page), '#/play/2pc-partition@12'));
    // Another panel leaves the name readable.
    await showPanel(page, 'Verdict');
    await eventually(async () => assert.equal(await fragment(page), '#/play/2pc-partition@12/2'));
    await page.reload();
    await eventually(async () => assert.equal(await tab(page, 'Is it safe?').getAttribute('aria-selected'), 'true'));
    assert.equal(await step(page), 12);
  });

  test('follows while the run plays', async ({ page, open }) => {
    await page.addInitScript(() => {
      const replace = history.replaceState;
      window.written = [];
      history.replaceState = function (...args) {
        window.written.push(args[2]);
        return replace.apply(this, args);
      };
    });
    await open('#/play/2pc-abort');
    await button(page, 'Play').click();
    await button(page, 'Pause').waitFor();
    await playToEnd(page);
    const end = await lastStep(page);
    await eventually(async () => assert.equal(await fragment(page), `#/play/2pc-abort@${end}`));
    const steps = await page.evaluate(() => window.written.map((url) => Number(url.split('@')[1])));
    assert.ok(new Set(steps).size > 3, `written were the steps ${steps}`);
  }, MOTION);

  test('holds another run at once, and the way back leads to the one before', async ({ page, open }) => {
    await open('#/play/2pc-commit');
    await seek(page, 12);
    await eventually(async () => assert.equal(await fragment(page), '#/play/2pc-commit@12'));
    await page.getByRole('button', { name: /^Run:/ }).click();
    await page.getByRole('searchbox', { name: 'Find a run' }).fill('x5');
    await settled(page);
    await page.keyboard.press('Enter');
    await eventually(async () => assert.match(await fragment(page), /^#\/play\/3pc-split-brain/));
    await eventually(async () => assert.match(await page.title(), /3PC/));
    await page.goBack();
    await eventually(async () => assert.equal(await step(page), 12));
    await eventually(async () => assert.equal(await fragment(page), '#/play/2pc-commit@12'));
    await eventually(async () => assert.equal(await page.title(), 'Everybody votes YES · 2PC · Coordinator'));
    await page.goForward();
    await eventually(async () => assert.match(await page.title(), /3PC/));
    // Coming and going makes no branches: both runs are there once.
    await button(page, 'Branches').click();
    await eventually(async () => assert.equal(await page.locator('#branches li').count(), 2));
  });

  test('a reload keeps undo, redo and the runs of this visit, also for a run that is opened next', async ({ page, open, url }) => {
    await open('#/play/2pc-commit@17');
    await choose(page, process(page, 'p2'), 'Crash here');
    await seek(page, 10);
    await choose(page, process(page, 'p1'), 'Crash here');
    await button(page, 'Branches').waitFor();
    await button(page, 'Undo').click();
    await eventually(async () => assert.equal(await step(page), 10));
    const before = await told(page);
    await page.reload();
    await eventually(async () => assert.deepEqual(await told(page), before));
    await button(page, 'Branches').click();
    await eventually(async () => assert.equal(await page.locator('#branches li').count(), 2));
    await page.keyboard.press('Escape');
    await button(page, 'Redo').click();
    await eventually(async () => assert.match(await said(page), /Inventory crashes/));
    const redone = await told(page);
    // The same tab comes back from another page, by a link to another run.
    await page.goto('about:blank');
    await page.goto(`${url}#/play/2pc-abort@6`);
    await button(page, 'Branches').click();
    await eventually(async () => assert.equal(await page.locator('#branches li').count(), 3));
    await page.keyboard.press('Escape');
    await button(page, 'Undo').click();
    await eventually(async () => assert.deepEqual(await told(page), redone));
  });

  // `tests/stored_data/links/error_messages.rs` covers the other errors.
  test('explains a link that is half decoded, and the page stays usable', async ({ page, open }) => {
    await open('#/play/1%E0%A4%A');
    await problem(page).getByText(/character.* %/i).waitFor();
    await problem(page).getByRole('button', { name: 'Keep the current run' }).click();
    await problem(page).waitFor({ state: 'detached' });
    await page.keyboard.press('Shift+ArrowRight');
    await eventually(async () => assert.equal(await step(page), 1));
    await eventually(async () => assert.equal(await fragment(page), '#/play/2pc-commit@1'));
  });

  test('explains a link that is unknown in an open page, whose run stays', async ({ page, open, url }) => {
    await open('#/play/2pc-partition@12');
    const before = await told(page);
    await page.goto(`${url}#/play/2pc-comit`);
    await problem(page).getByText(/no run in the library is called 2pc-comit; the nearest name is 2pc-commit/i).waitFor();
    assert.deepEqual(await told(page), before);
    await page.keyboard.press('Escape');
    await problem(page).waitFor({ state: 'detached' });
    await eventually(async () => assert.equal(await fragment(page), '#/play/2pc-partition@12'));
    await process(page, 'p1').click();
    await menu(page).waitFor();
  });

  test('offers the run that a mistyped name may have meant, and has the focus', async ({ page, open }) => {
    await open('#/play/2pc-partitio');
    const offer = problem(page).getByRole('button', { name: 'Open 2pc-partition' });
    await eventually(async () => assert.ok(await offer.evaluate((it) => it === document.activeElement)));
    await page.keyboard.press('Enter');
    await eventually(async () => assert.equal(await fragment(page), '#/play/2pc-partition'));
    await problem(page).waitFor({ state: 'detached' });
  });

  test('what the browser goes back to is not written over', async ({ page, open }) => {
    await open('#/play/2pc-commit');
    await page.getByRole('button', { name: /^Run:/ }).click();
    await page.getByRole('searchbox', { name: 'Find a run' }).fill('x5');
    await settled(page);
    await page.keyboard.press('Enter');
    await button(page, 'Pause').waitFor();
    await page.clock.runFor(5_000);
    await eventually(async () => assert.match(await fragment(page), /3pc-split-brain@\d/));
    // A step is taken between the change of the address and the news of it.
    await page.evaluate(() => {
      location.hash = '#/play/2pc-abort@6';
      document.dispatchEvent(new KeyboardEvent('keydown', { key: 'ArrowRight', bubbles: true }));
      document.body.dispatchEvent(new KeyboardEvent('keydown', { key: 'End', bubbles: true }));
    });
    await eventually(async () => assert.equal(await fragment(page), '#/play/2pc-abort@6'));
    await eventually(async () => assert.equal(await step(page), 6));
  }, MOTION);

  test('says so if a link names a step that the run does not have', async ({ page, open }) => {
    await open('#/play/2pc-commit@4000');
    await page.getByText(/step 4000/).first().waitFor();
    await eventually(async () => assert.equal(await step(page), 39));
  });
});
