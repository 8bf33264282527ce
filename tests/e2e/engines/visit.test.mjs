// What a visitor does first, in the other engines that people have: those of Firefox and Safari.
import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe } from 'node:test';
import { ENGINES, OLDEST_FIREFOX, SIZE, stop } from './drivers.mjs';
import { chromiumExport } from './export.mjs';
import { LANDSCAPE, PHONE, outOfView } from '../harness/layout.mjs';
import { eventually } from '../harness/patience.mjs';
import { serve } from '../harness/server.mjs';
import { DIST } from '../harness/suite.mjs';
import { test } from '../harness/test.mjs';

const END = '\uE010';
const ESCAPE = '\uE00C';
/**
 * What a driver says once its browser has crashed. WebKitGTK does so on a busy machine now and then, in its own code: it
 * may try once more.
 */
const GONE = /invalid session id/;
/** The folder for a picture of each screen, to be looked at; without one none is taken. */
const { PICTURES } = process.env;

if (!OLDEST_FIREFOX) test('a visit with the oldest Firefox', (context) => context.skip('OLDEST_FIREFOX is not set'));

for (const { name, isOldest, start } of ENGINES) {
  describe(`a visit with ${name}`, () => {
    let server;
    let visit;
    let missing;
    before(async () => {
      server = await serve(DIST, '/');
      // A machine may lack what the browser needs to start: that says nothing of the page.
      visit = await start().catch((error) => { missing = `${name} does not start here: ${error.message}`; });
    });
    after(async () => {
      await stop();
      await server?.close();
    });
    const screen = (title, address, act, restore) => test(title, async (context) => {
      if (missing && process.env.REQUIRE_ENGINES) assert.fail(missing);
      if (missing) return context.skip(missing);
      if (restore) context.after(restore);
      const visited = async () => {
        await visit.open(server.url + address);
        await act();
      };
      await visited().catch(async (error) => {
        if (!GONE.test(error.message)) throw error;
        await stop();
        visit = await start();
        await visited();
      });
      assert.equal(await visit.run(() => document.querySelector('[role=alert]')?.textContent ?? ''), '');
      if (PICTURES) await writeFile(join(PICTURES, `${name}, ${title}.png`), await visit.screenshot());
    });
    const position = () => visit.run(() => Number(document.querySelector('[aria-label="Position in the run"]')?.value ?? 0));

    if (isOldest) {
      screen('the README names this version', 'learn/index.html', async () => {
        const readme = await readFile(new URL('../../../README.md', import.meta.url), 'utf8');
        const agent = await visit.run(() => navigator.userAgent);
        assert.equal(/Firefox\/(\d+)/.exec(agent)[1], /Firefox (\d+)/.exec(readme)?.[1]);
      });
    }
    screen('a menu is shown only after a click', '#/play/3pc-commit', async () => {
      // A browser that does not know popovers shows them all.
      const shown = () => visit.run(() => {
        const menus = [...document.querySelectorAll('.popover')];
        return menus.filter((menu) => menu.getClientRects().length > 0).map((menu) => menu.id);
      });
      await visit.sees('Checkout');
      assert.deepEqual(await shown(), []);

      await visit.click('button', 'Menu');
      await eventually(async () => assert.deepEqual(await shown(), ['exports']));
      await visit.press(ESCAPE);
      await eventually(async () => assert.deepEqual(await shown(), []));
    });
    screen('a link opens its run', '#/play/2pc-coordinator-crash', async () => {
      await visit.sees('The coordinator crashes before it decides');
      assert.ok(await visit.run(() => matchMedia('(prefers-reduced-motion: reduce)').matches), 'runs would play by themselves');
      await visit.press(END);
      await visit.sees('Restart Checkout');
    });
    screen('a run plays', '#/play/3pc-commit@0', async () => {
      await visit.click('button', 'Play');
      await eventually(async () => assert.ok(await position() > 2));
    });
    screen('a process crashes by its menu', '#/play/2pc-commit@20', async () => {
      await visit.click('[role=button]', 'Process C');
      await visit.click('[role=menuitem]', 'Crash here');
      await visit.press(END);
      await visit.sees('Restart Checkout');
    });
    screen('a typed note and a crash both stay', '?note#/play/2pc-commit@19/8', async () => {
      await visit.click('label', 'Note at step 19');
      for (const letter of 'look') await visit.press(letter);
      await visit.click('.power', 'Crash Checkout');
      const listed = () => visit.run(() => ['.notes li p', '.fault-chips li'].map((it) => document.querySelector(it)?.textContent));
      await eventually(async () => assert.match((await listed()).join(), /^look,.*Checkout/));
    });
    for (const [shape, { viewport }] of Object.entries({ narrow: PHONE, low: LANDSCAPE })) {
      // The query makes the browser load the page afresh, without the previous scroll position.
      screen(`a ${shape} window explains a run, and plays it under the rules`, `?${shape}#/play/2pc-coordinator-crash@50`, async () => {
        const shows = (...parts) => eventually(async () => assert.deepEqual(await visit.run(outOfView, parts), []));
        await visit.resize(viewport);
        await shows('.stage-slot', '.is-stacked .conclusion-outcome', '.conclusion-reasons li', '.play-button');

        // These buttons arrive with later chunks, and move the tabs down.
        await visit.sees("Why can't they just decide?");
        await visit.sees('Change the waiting rule');

        await visit.click('.conclusion button', 'Show step');
        await eventually(async () => assert.ok(await position() < 50));
        const atCause = await position();

        await visit.click('[role=tab]', 'Rules');
        await visit.click('summary', 'Assumptions');
        await shows('.rule-sheet summary', '.play-button');
        await visit.click('button', 'Next beat');
        await eventually(async () => assert.ok(await position() > atCause));
      }, () => visit.resize(SIZE));
    }
    screen('a search finds a run', '#/check/2pc-commit', async () => {
      await visit.click('summary', 'Advanced');
      await visit.click('button', 'Start');
      await visit.sees('A process can be blocked.');
    });
    screen('a task is live', 'learn/tasks/two-phase-commit.html', async () => {
      // A block becomes live only near the viewport, and the lesson opens with a static picture.
      await eventually(async () => assert.ok(await visit.run(() => {
        document.querySelector('[data-block]')?.scrollIntoView();
        return document.querySelector('[data-block][data-live]') !== null;
      })));
    });
    screen('the protocols are compared', 'compare.html', () => visit.sees('Blocks at 24 of 39 moments'));
    screen('a saga gets a fix', 'lab.html#/saga/step-functions', () => visit.sees('Apply fix'));
    screen('an export from Chromium is imported whole', 'learn/index.html', async () => {
      const { text, documents } = await chromiumExport(server.url);
      await visit.click('summary', 'Export, import or reset your progress');
      await eventually(() => visit.run((text) => {
        const files = new DataTransfer();
        files.items.add(new File([text], 'work.json'));
        const input = Object.assign(document.querySelector('input[type=file]'), { files: files.files });
        return input.dispatchEvent(new Event('change', { bubbles: true }));
      }, text));
      await visit.sees(`Imported ${documents.length} documents.`);

      for (const { address, source } of documents) {
        await visit.open(server.url + address);
        await visit.sees(source);
      }
      // The next screen expects the Lab's template.
      await visit.open(`${server.url}learn/index.html`);
      await visit.run(() => localStorage.clear() ?? true);
    });
    screen('the Lab checks a program', 'lab.html#/lab/', async () => {
      await visit.sees('protocol "Two-phase commit"');
      await visit.click('button', 'Check');
      await visit.sees('No property is violated by');
    });
  });
}
