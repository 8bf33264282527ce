// Python and JavaScript programs in the Lab: editing, running, checking and recordings.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { searchInLab } from './harness/check.mjs';
import { editor, paste, select, selection, setSource } from './harness/editor.mjs';
import { downloadAs } from './harness/header.mjs';
import { tabTo } from './harness/learn.mjs';
import { eventually } from './harness/patience.mjs';
import { button, choose, fragment, lastStep, link, process, seek, stage, step } from './harness/play.mjs';
import {
  STILL,
  actingLine,
  check,
  download,
  file,
  restoreBackup,
  run,
  share,
  showsSource,
  variables,
} from './harness/programs.mjs';
import { EXAMPLES, LOOP, insert } from './harness/runner.mjs';
import { suite } from './harness/suite.mjs';

const JAVASCRIPT = 'lab.html#/program/javascript';
const EXAMPLE = EXAMPLES.javascript;
/** The coordinator forgets its decision in a crash. */
const FORGETFUL = EXAMPLE.replace("this.force('commit')", "this.append('commit')");
const ON_START = "this.state = 'WAIT'";

const error = (page) => page.getByRole('region', { name: 'Editor' }).getByRole('alert');

/** Returns a link to the fault-free run of the example. */
async function recording(page, open) {
  await open(JAVASCRIPT);
  await run(page);
  return share(page);
}

suite('programs in the Lab', (test) => {
  test(
    'a language is chosen, run and checked with the keyboard alone',
    async ({ page, open }) => {
      await open('lab.html#/lab/');
      await tabTo(page, page.getByLabel('Language'));
      await page.keyboard.press('End');
      await showsSource(page, EXAMPLE);
      assert.equal(await fragment(page), '#/program/javascript');
      await eventually(async () => assert.equal(await page.evaluate(() => document.activeElement.id), 'lab-language'));
      await assertAccessible(page);
      await tabTo(page, button(page, 'Run'));
      await page.keyboard.press('Enter');
      await stage(page)
        .getByText(/committed/i)
        .first()
        .waitFor();
      await page.keyboard.press('Home');
      await page.keyboard.press('Shift+ArrowRight');
      await variables(page)
        .getByText(/at step 1\b/)
        .waitFor();
      await tabTo(page, editor(page));
      await page.keyboard.press('Escape');
      await tabTo(page, button(page, 'Check'));
      await page.keyboard.press('Enter');
      await check(page)
        .getByText(/^No property is violated by/)
        .waitFor();
      await assertAccessible(page);
      await page.getByLabel('Language').selectOption('Lab language');
      await button(page, 'Format').waitFor();
    },
    STILL,
  );

  test(
    'the size control sets the number of participants of a run and a check',
    async ({ page, open }) => {
      await open(JAVASCRIPT);
      await setSource(
        page,
        insert(EXAMPLE, ON_START, "if (this.participants.length === 2) throw new Error('two');").source,
      );
      await searchInLab(page);
      await check(page)
        .getByText(/^No property can be violated/)
        .waitFor();
      await button(page, 'Remove a participant').click();
      await check(page)
        .getByText(/settings have changed/)
        .waitFor();
      await button(page, 'Run').click();
      await error(page).getByText(/two/).waitFor();
      await button(page, 'Check').click();
      await check(page)
        .getByText(/^A property can be violated/)
        .waitFor();
    },
    STILL,
  );

  test('a counterexample highlights the executing source line, and is marked as outdated after an edit', async ({
    page,
    open,
  }) => {
    await open(JAVASCRIPT);
    await setSource(page, FORGETFUL);
    await button(page, 'Check').click();
    await check(page)
      .getByText(/^A property can be violated/)
      .waitFor();
    await stage(page).waitFor();
    const lines = [];
    for (let cursor = 1; cursor <= (await lastStep(page)) && !lines.includes("this.append('commit');"); cursor += 1) {
      await seek(page, cursor);
      lines.push(await actingLine(page));
    }
    assert.ok(lines.includes("this.append('commit');"), lines.join('\n'));
    assert.match(await variables(page).textContent(), /^Checkout \(C\) at step.*yes.*p1/);

    await setSource(page, EXAMPLE);
    await check(page)
      .getByText(/^The program or settings have changed/)
      .waitFor();
    assert.equal(await check(page).getByRole('table').count(), 0);
    await eventually(async () => assert.equal(await actingLine(page), undefined));
    await button(page, 'Run with the same faults').click();
    await page.getByText('The source has changed since this run.').waitFor({ state: 'detached' });
  });

  test(
    'injecting a new fault runs the program again, and can be undone',
    async ({ page, open }) => {
      await open(JAVASCRIPT);
      await run(page);
      const steps = await lastStep(page);
      await seek(page, 12);
      await choose(page, process(page, 'C'), 'Crash here');
      await stage(page)
        .getByRole('button', { name: /^Process C, .*(down|crashed)/ })
        .waitFor();
      assert.equal(await step(page), 13);
      await seek(page, await lastStep(page));
      await stage(page)
        .getByText(/blocked/i)
        .first()
        .waitFor();
      await page.keyboard.press('ControlOrMeta+z');
      await eventually(async () => assert.equal(await lastStep(page), steps));
    },
    STILL,
  );

  test(
    'the output of a program is shown as plain text, and an exception links to its line',
    async ({ page, open }) => {
      await open(JAVASCRIPT);
      const { source, line } = insert(EXAMPLE, ON_START, "console.info('<b>hello</b>'); this.missing.add(1);");
      await setSource(page, source);
      await run(page);
      await page.getByRole('group', { name: 'Output' }).getByText('<b>hello</b>').waitFor();
      await error(page)
        .getByText(/TypeError/)
        .waitFor();
      await assertAccessible(page);
      await button(page, `Go to line ${line}`).click();
      await eventually(async () => assert.match(await selection(page), /this\.missing\.add/));
    },
    STILL,
  );

  test(
    'Stop or the time limit ends an endless loop, and the source survives a reload',
    async ({ page, open }) => {
      await page.clock.install();
      await open(JAVASCRIPT);
      const { source } = insert(EXAMPLE, ON_START, LOOP);
      await setSource(page, source);
      await button(page, 'Check').click();
      await button(page, 'Stop').click();
      await check(page).getByText('The check was stopped, so it has no result.').waitFor();
      await setSource(page, source.replace('looping', 'again'));
      await button(page, 'Run').click();
      await page.getByRole('group', { name: 'Output' }).getByText('again').waitFor();
      // The program is in its loop, so the limits that users get can apply.
      await page.evaluate(() => delete globalThis.coordinatorTimeLimits);
      await page.clock.runFor(5_250);
      await error(page)
        .getByText(/within 5 s .* endless loop/)
        .waitFor();
      await page.reload();
      await showsSource(page, source.replace('looping', 'again'));
    },
    STILL,
  );

  test(
    'a file is saved and opened, and the code that it replaces is backed up',
    async ({ page, open }) => {
      await open(JAVASCRIPT);
      await setSource(page, FORGETFUL);
      await button(page, 'Files').click();
      assert.deepEqual(await download(page, button(page, 'Save as main.mjs')), { name: 'main.mjs', text: FORGETFUL });
      const input = page.getByLabel('Open a program or a recorded run');
      await input.setInputFiles(file('main.py', 'pass'));
      await page.getByText(/^main.py is Python code/).waitFor();
      await input.setInputFiles(file('big.mjs', '/'.repeat(65_537)));
      await page.getByText(/^big.mjs is larger than 64 KiB/).waitFor();
      await input.setInputFiles(file('other.mjs', '// other\r\n'));
      await showsSource(page, '// other\n');
      await page.reload();
      await restoreBackup(page);
      await showsSource(page, FORGETFUL);
    },
    STILL,
  );

  test(
    'two tabs share their edits of a program, and a conflicting edit is saved as a backup',
    async ({ page, open, context, url }) => {
      await open(JAVASCRIPT);
      await showsSource(page, EXAMPLE);
      const other = await context.newPage();
      await other.goto(url + JAVASCRIPT);
      await setSource(other, '// from the other tab');
      await showsSource(page, '// from the other tab');

      // A tab gets no event for its own write, so this is an edit that it has missed.
      const missed = JSON.stringify({ source: '// missed', passed: false, edited: 1 });
      await page.evaluate((text) => localStorage.setItem('coordinator-program-javascript', text), missed);
      await setSource(page, '// from this tab');
      await page.getByText(/^This document was also changed in another tab/).waitFor();
      await showsSource(other, '// from this tab');
      await restoreBackup(page);
      await showsSource(page, '// missed');
    },
    STILL,
  );

  test(
    'Python is downloaded only on request, and then runs',
    async ({ page, open }) => {
      const requests = [];
      page.on('request', (request) => requests.push(request.url()));
      await open('lab.html#/program/python');
      await showsSource(page, EXAMPLES.python);
      const start = page.getByRole('button', { name: /^Download Python \(\d+\.\d MB\)$/ });
      await start.waitFor();
      assert.ok(await button(page, 'Run').isDisabled());
      assert.deepEqual(
        requests.filter((url) => /pyodide|stdlib/.test(url)),
        [],
      );
      await start.click();
      await run(page);
      await eventually(async () => assert.match(await actingLine(page), /self/));
      await page.reload();
      await eventually(async () => assert.ok(await button(page, 'Run').isEnabled()));
    },
    STILL,
  );
});

suite('recordings', (test) => {
  test(
    'a shared recording runs no code until "Edit a copy", which backs up the user’s own program',
    async ({ page, open, browserContext, url }) => {
      const shared = await recording(page, open);
      const reader = await (await browserContext()).newPage();
      await reader.goto(url + JAVASCRIPT);
      await setSource(reader, '// my own work');
      await reader.goto('about:blank');
      const requests = [];
      reader.on('request', (request) => requests.push(request.url()));
      await reader.goto(shared);
      await reader.getByText(/^This is a recorded run/).waitFor();
      await showsSource(reader, EXAMPLE);
      assert.equal(await editor(reader).getAttribute('aria-readonly'), 'true');
      await check(reader)
        .getByText(/cannot be checked/)
        .waitFor();
      await assertAccessible(reader);
      const steps = await lastStep(reader);
      await seek(reader, 12);
      assert.ok(await actingLine(reader));
      await choose(reader, process(reader, 'C'), 'Crash here');
      await stage(reader)
        .getByText(/^This recording does not cover that change/)
        .waitFor();
      assert.equal(await lastStep(reader), steps);
      assert.deepEqual(
        requests.filter((it) => it.includes('runner')),
        [],
      );

      await button(reader, 'Edit a copy').click();
      await reader.getByText(/^Your previous code is saved under Files/).waitFor();
      assert.equal(await fragment(reader), '#/program/javascript');
      await choose(reader, process(reader, 'C'), 'Crash here');
      await eventually(async () => assert.notEqual(await lastStep(reader), steps));
      await restoreBackup(reader);
      await showsSource(reader, '// my own work');
    },
    STILL,
  );

  test(
    'a copied or pasted Python program does not share a worker with the user’s own program',
    async ({ page, open }) => {
      const visitor = (name) =>
        `${EXAMPLES.python}\nimport js\njs.seen = getattr(js, "seen", "seen:") + " ${name}"\nprint(js.seen)\n`;
      const printed = async (pattern) => {
        await run(page);
        await eventually(async () => assert.match(await page.locator('.program-output').innerText(), pattern));
      };
      await open('lab.html#/program/python');
      await page.getByRole('button', { name: /^Download Python/ }).click();
      await setSource(page, visitor('stranger'));
      await run(page);
      const shared = await share(page);
      await page.keyboard.press('Escape');
      await setSource(page, visitor('mine'));
      await printed(/seen:( stranger)+ mine/);

      await page.evaluate((hash) => (location.hash = hash), new URL(shared).hash);
      await button(page, 'Edit a copy').click();
      await printed(/seen:( stranger)+$/m);
      await restoreBackup(page);
      await printed(/seen: mine$/m);

      await select(page, 0, visitor('mine').length);
      await paste(editor(page), visitor('pasted'));
      await printed(/seen: pasted$/m);
    },
    STILL,
  );

  test(
    'a recording opens from a file, from a Play, Check or embed URL, and by pasting into the Lab, Compare or Play',
    async ({ page, open }) => {
      const shared = await recording(page, open);
      const code = shared.split('#/lab/')[1];
      const isOpen = () => page.getByText(/^This is a recorded run/).waitFor();
      const { text } = await downloadAs(page, 'JSON file of the run');
      await page.getByLabel('Open a program or a recorded run').setInputFiles(file('run.json', text));
      await isOpen();
      for (const url of [`#/play/${code}`, `#/check/${code}?crashes=1`]) {
        await open(url);
        await isOpen();
      }
      for (const [url, pasted] of [
        ['lab.html', shared],
        ['compare.html', shared],
        ['#/play/2pc-commit', text],
      ]) {
        await open(url);
        await eventually(async () => {
          if (!(await fragment(page)).startsWith('#/lab/1')) await paste(page.locator('body'), pasted);
          assert.match(await fragment(page), /^#\/lab\/1/);
        });
        await isOpen();
      }
      await open(`embed.html#/embed/${code}`);
      await page.getByRole('heading', { name: /^Two-phase commit \(recorded\)/ }).waitFor();

      const cutOff = { ...JSON.parse(text), votes: ['no', 'yes', 'yes'] };
      await open(JAVASCRIPT);
      await page.getByLabel('Open a program or a recorded run').setInputFiles(file('run.json', JSON.stringify(cutOff)));
      await page.getByText(/its recording does not cover its votes and faults/).waitFor();
    },
    STILL,
  );

  test(
    'Compare shows a recording, and rejects faults that the recording does not cover',
    async ({ page, open }) => {
      await recording(page, open);
      const url = await link(page, 'Compare this run').getAttribute('href');
      await open(url);
      const [recorded, builtIn] = [page.locator('.pane').first(), page.locator('.pane').last()];
      assert.equal(await recorded.getAttribute('aria-label'), 'Two-phase commit (recorded)');
      await page.getByText(/cannot be searched or simulated with random faults/).waitFor();
      const picture = await downloadAs(page, 'SVG image (for browsers)');
      assert.doesNotMatch(picture.text, /#\/compare\//, 'the picture has no link to the program');
      for (const pane of [recorded, builtIn]) {
        await page.getByRole('slider', { name: 'Position in' }).fill('3');
        await choose(page, pane.getByRole('button', { name: /^Process C, / }), 'Crash here');
        await page
          .getByRole('alert')
          .getByText(/^A recording does not cover that change/)
          .waitFor();
        assert.ok(await button(page, 'Undo').isDisabled());
      }
      await open(`compare.html#/compare/2pc-coordinator-crash,${url.split('#/compare/')[1]}`);
      await page
        .getByRole('alert')
        .getByText(/its recording does not cover the faults of this comparison/)
        .waitFor();
    },
    STILL,
  );
});
