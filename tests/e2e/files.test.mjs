// A run leaves the page as a file, and comes back.
import assert from 'node:assert/strict';
import { downloadAs, importRun, openShare } from './harness/header.mjs';
import { eventually, settled } from './harness/patience.mjs';
import { button, choose, onStage, problem, process, said, told } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

async function broken(page, open) {
  await open('#/play/2pc-commit@20');
  await choose(page, process(page, 'C'), 'Crash here');
  await eventually(async () => assert.match(await said(page), /Checkout crashes/));
}

suite('files', (test) => {
  test('a run saved as JSON opens as the same run', async ({ page, open, browserContext, url }) => {
    await broken(page, open);
    const { name, text } = await downloadAs(page, 'JSON file of the run');
    assert.match(name, /\.json$/);
    await page.keyboard.press('End');
    const here = await told(page);
    const other = await (await browserContext()).newPage();
    await other.goto(`${url}#/play/2pc-partition`);
    await process(other, 'C').waitFor();
    await importRun(other, name, text);
    await process(other, 'p3').waitFor();
    await other.keyboard.press('Escape');
    await other.keyboard.press('End');
    await eventually(async () => {
      const there = await told(other);
      assert.deepEqual([there.step, there.stage], [here.step, here.stage]);
    });
  });

  test('a file or a link is dropped on the page or pasted', async ({ page, open }) => {
    const give = (type, kind, text) =>
      page.evaluate(
        ([type, kind, text]) => {
          const data = new DataTransfer();
          if (kind === 'file') data.items.add(new File([text], 'run.json', { type: 'application/json' }));
          else data.setData('text/plain', text);
          const event = type === 'paste'
            ? new ClipboardEvent(type, { clipboardData: data, bubbles: true, cancelable: true })
            : new DragEvent(type, { dataTransfer: data, bubbles: true, cancelable: true });
          document.body.dispatchEvent(event);
        },
        [type, kind, text],
      );
    await open('#/play/2pc-commit');
    // What takes them comes after the page: until then a drop is tried again.
    await eventually(async () => {
      await give('dragover', 'text', '');
      await page.getByText('Drop a link or a JSON file to open the run').waitFor({ timeout: 200 });
    });
    await give('drop', 'file', '{"coordinator": 1, "protocol": "3pc"}');
    await page.getByRole('button', { name: /^Run: 3PC/ }).waitFor();
    await give('paste', 'text', 'https://example.org/#/play/2pc-partition');
    await page.getByRole('button', { name: /^Run: 2PC/ }).waitFor();
    await give('paste', 'text', 'a shopping list');
    await page.getByText('The pasted text is neither a link to a run nor a run in JSON format.').first().waitFor();
  });

  test('runs of the reader are kept, and one that is removed comes back', async ({ page, open }) => {
    await broken(page, open);
    const own = page.getByRole('button', { name: /^(?!Remove).* · 2PC, 1 fault$/ });
    await open('#/play/3pc-commit');
    await page.reload();
    await page.getByRole('button', { name: /^Run:/ }).click();
    await own.waitFor();
    await page.getByRole('button', { name: /^Remove .* · 2PC/ }).click();
    await own.waitFor({ state: 'detached' });
    await page.locator('#picker').getByRole('button', { name: 'Undo', exact: true }).click();
    await own.click();
    await process(page, 'C').filter({ hasText: 'C' }).waitFor();
    await eventually(async () => assert.match(await page.getByRole('button', { name: /^Run:/ }).textContent(), /1 fault/));
  });

  test('a picture of a run is a well-formed SVG with every process in it, or a Mermaid diagram', async ({ page, open }) => {
    await broken(page, open);
    const { name, text } = await downloadAs(page, 'SVG picture');
    assert.match(name, /\.svg$/);
    const read = await page.evaluate((source) => {
      const parsed = new DOMParser().parseFromString(source, 'image/svg+xml');
      const root = parsed.documentElement;
      return { wrong: parsed.querySelector('parsererror')?.textContent, root: root.nodeName, words: root.textContent };
    }, text);
    assert.deepEqual([read.wrong, read.root], [undefined, 'svg']);
    for (const name of [/C/, /p1|Inventory/, /p2|Payment/, /p3|Shipping/]) assert.match(read.words, name);
    assert.match((await downloadAs(page, 'Mermaid sequence diagram')).text, /^sequenceDiagram/m);
  });

  test('an animation draws the run again and again, unless no motion is wanted', async ({ page, open, browserContext }) => {
    await broken(page, open);
    const { name, text } = await downloadAs(page, 'Animation (SVG)');
    assert.match(name, /\.animated\.svg$/);
    const shown = async (reducedMotion) => {
      const other = await (await browserContext({ reducedMotion })).newPage();
      await other.setContent(text);
      return other;
    };
    /** How far the first row is uncovered at a moment of the loop: not before 0, wholly at 1. */
    const uncovered = (other, moment) =>
      other.evaluate((part) => {
        for (const animation of document.getAnimations()) {
          animation.pause();
          animation.currentTime = part * animation.effect.getTiming().duration;
        }
        const row = document.querySelector('svg.moving:has(.now)');
        const moved = new DOMMatrix(getComputedStyle(row.firstElementChild).transform).m41;
        return moved / Number(row.getAttribute('width'));
      }, moment);
    const moving = await shown('no-preference');
    assert.ok((await uncovered(moving, 0)) <= 0);
    const early = await uncovered(moving, 0.1);
    assert.ok(early > 0 && early < 1, `${early}`);
    assert.equal(await uncovered(moving, 0.99), 1);
    const still = await shown('reduce');
    assert.equal(await still.evaluate(() => document.getAnimations().length), 0);
    assert.ok(await still.locator('.moving').first().isHidden());
  });

  test('a file with a mistake says where, and the run stays', async ({ page, open }) => {
    await open('#/play/2pc-commit@20');
    const before = await told(page);
    await importRun(page, 'mine.json', '{ "coordinator": 1, "protocol": "4pc" }');
    await problem(page).getByText(/mine\.json: .*no protocol 4pc/i).waitFor();
    assert.deepEqual(await told(page), before);
  });

  test('a file that is no JSON says where it breaks, and another one opens after it', async ({ page, open }) => {
    await open('#/play/2pc-commit@20');
    await importRun(page, 'torn.json', '{ "coordinator": 1,');
    await problem(page).getByText(/torn\.json: .*line 1 column/i).waitFor();
    await page.getByRole('button', { name: 'Keep the current run' }).click();
    await importRun(page, 'whole.json', '{ "coordinator": 1, "protocol": "2pc", "participants": 5 }');
    await process(page, 'p5').waitFor();
  });

  // A browser may keep the worker of an older page, whose address is the same. `tests/browser/messages.rs` has more invalid replies.
  const WORKERS = [
    ['of another version', 'postMessage({ version: 99, ticket: 0, body: "Ready" })', /different versions \(99 and \d+\); reload the page/],
    ['that speaks another language', 'postMessage({ ready: true })', /sent an invalid reply; reload the page/],
    ['that does not start', 'throw new Error("too old")', /could not start the background worker/],
  ];
  for (const [kind, script, words] of WORKERS) {
    test(`a worker ${kind} loses nothing`, async ({ page, open, expectProblem }) => {
      if (script.startsWith('throw')) expectProblem(/too old/);
      await page.route('**/file_worker_loader.js*', (route) => route.fulfill({ contentType: 'text/javascript', body: script }));
      await broken(page, open);
      await settled(page);
      const before = await onStage(page);
      await openShare(page);
      await button(page, 'JSON file of the run').click();
      await eventually(async () => assert.match(await said(page), words));
      assert.match(await said(page), /Could not save 2pc\.json/);
      await settled(page);
      assert.deepEqual(await onStage(page), before);
      await page.unroute('**/file_worker_loader.js*');
      const { text } = await downloadAs(page, 'JSON file of the run');
      assert.equal(JSON.parse(text).coordinator, 1);
    });
  }
});

suite('a file saved on Windows', (test) => {
  test('opens although it is UTF-16', async ({ page, open }) => {
    await open('#/play/2pc-commit@0');
    const text = '\ufeff{"coordinator": 1, "protocol": "2pc", "votes": ["yes", "yes", "yes", "yes", "no"]}\r\n';
    await importRun(page, 'run.json', Buffer.from(text, 'utf16le'));
    await process(page, 'p5').waitFor();
  });
});
