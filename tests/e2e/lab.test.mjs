// A protocol of one's own: written, played, searched and sent, by keyboard.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { assertAccessible } from './harness/axe.mjs';
import { searchInLab } from './harness/check.mjs';
import { caretAfter, editor, markedLines, select, selection, setSource, source } from './harness/editor.mjs';
import { sharedLink } from './harness/header.mjs';
import { PHONE } from './harness/layout.mjs';
import { live, record, tabTo } from './harness/learn.mjs';
import { eventually, settled } from './harness/patience.mjs';
import { button, endsAs, fragment, lastStep, slider, stage } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const problems = (page) => page.getByRole('region', { name: 'Errors and warnings' });
const check = (page) => page.getByRole('region', { name: 'Check' });

/** Opens another text by the menu. */
async function begin(page, name) {
  await button(page, 'Files').focus();
  await page.keyboard.press('Enter');
  await tabTo(page, page.getByRole('button', { name }));
  await page.keyboard.press('Enter');
}

suite('the Lab', (test) => {
  test('plays what one writes, and leads to what is wrong, with the keyboard alone', async ({ page, open }) => {
    await open('lab.html#/lab/');
    await tabTo(page, editor(page));
    await caretAfter(page, 'goto WAIT');
    await page.keyboard.press('Backspace');
    const error = problems(page).getByRole('button', { name: /^Error, line \d+.*WAI/ });
    await error.waitFor();
    await page.getByText(/^The source has errors\. This run uses the last valid version of “Two-phase commit”/).waitFor();
    await page.keyboard.press('Escape');
    await tabTo(page, error);
    await page.keyboard.press('Enter');
    await eventually(async () => assert.equal(await selection(page), 'WAI'));
    await page.keyboard.type('WAIT');
    await problems(page).getByText('No errors').waitFor();
    await page.getByText(/^The source has errors/).waitFor({ state: 'detached' });
  }, { reducedMotion: 'reduce' });

  test('finds a run that violates a property, and marks its cause', async ({ page, open }) => {
    await open('lab.html#/lab/');
    await tabTo(page, editor(page));
    // A decision that is not written down is forgotten in a crash.
    const at = (await source(page)).indexOf('force commit');
    await select(page, at, at + 'force commit'.length);
    await page.keyboard.type('append commit');
    await problems(page).getByText(/^\d+ warnings?$/).waitFor();
    await page.keyboard.press('Escape');
    await tabTo(page, button(page, 'Check'));
    await page.keyboard.press('Enter');
    await check(page).getByText(/^A property can be violated/).waitFor();
    await endsAs(page, 'Went wrong');
    await eventually(async () => assert.ok((await markedLines(page, 'is-cause')).length > 0));
    // The text stays where it was edited.
    const seen = await page.locator('.cm-line', { hasText: 'append commit' }).first().evaluate((line) =>
      new Promise((resolve) => {
        new IntersectionObserver(([entry]) => resolve(entry.isIntersecting)).observe(line);
      }));
    assert.ok(seen, 'the line that was edited is in sight');
  }, { reducedMotion: 'reduce' });

  test('the size control resizes the run and the check, and its advice can be followed', async ({ page, open }) => {
    await open('lab.html#/lab/');
    const at = (await source(page)).indexOf('force commit');
    await select(page, at, at + 'force commit'.length);
    await page.keyboard.insertText('if count(participants) > 1 { force commit }');
    await button(page, 'Remove a participant').click();
    await eventually(async () => assert.equal(await stage(page).getByText('p3', { exact: true }).count(), 0));
    await button(page, 'Check').click();
    await check(page).getByText(/^No property is violated by/).waitFor();
    const advice = await page.locator('main').textContent();
    assert.match(advice, /set N to 1/);
    assert.doesNotMatch(advice, /--participants|in Play/);

    await page.getByRole('spinbutton', { name: 'Participants' }).fill('1');
    await page.keyboard.press('Tab');
    await button(page, 'Check').click();
    await check(page).getByText(/^A property can be violated/).waitFor();
    await assertAccessible(page);
  }, { reducedMotion: 'reduce' });

  test('a stage shows the caveat of an orchestrator that records the effects, and stays unsolved', async ({ page, open }) => {
    await open('lab.html#/stage/write-a-saga');
    await eventually(async () => assert.match(await source(page), /judge saga/));
    await setSource(page, readFileSync(new URL('../protocols/verdicts/textbook/saga-log.lab', import.meta.url), 'utf8'));
    await page.getByRole('button', { name: /^Check/ }).first().click();
    await page.getByText(/The orchestrator writes a record that/).waitFor();
    assert.equal(await page.getByText(/Solved/).count(), 0);
  }, { reducedMotion: 'reduce' });

  test('loses no text: not by a reload, nor by a wrong key, nor by a template', async ({ page, open }) => {
    await open('lab.html#/lab/');
    await caretAfter(page, 'protocol "Two-phase commit');
    await page.keyboard.type(', mine');
    await eventually(async () => assert.match(await source(page), /commit, mine"/));
    await page.reload();
    await eventually(async () => assert.match(await source(page), /commit, mine"/));
    await editor(page).focus();
    await page.keyboard.press('ControlOrMeta+a');
    await page.keyboard.press('Delete');
    assert.equal(await source(page), '');
    await page.reload();
    await eventually(async () => assert.equal(await source(page), ''));
    await begin(page, /^Two-phase commit, mine, /);
    await eventually(async () => assert.match(await source(page), /commit, mine"/));
    await begin(page, 'Three-phase commit');
    await eventually(async () => assert.match(await source(page), /"Three-phase commit"/));
    await page.keyboard.press('ControlOrMeta+z');
    await eventually(async () => assert.match(await source(page), /commit, mine"/));
  }, { reducedMotion: 'reduce' });

  test('indents like an editor, and lets go of the focus after Escape', async ({ page, open }) => {
    await open('lab.html#/lab/');
    await caretAfter(page, 'on start in INITIAL {');
    await page.keyboard.press('Enter');
    await page.keyboard.type('print');
    assert.match(await source(page), /on start in INITIAL \{\n {4}print\n/);
    await page.keyboard.press('Tab');
    assert.match(await source(page), /print {2}\n/);
    await page.keyboard.press('Escape');
    await page.getByRole('status').filter({ hasText: 'Tab now moves to the next control.' }).waitFor({ state: 'attached' });
    const before = await source(page);
    await page.keyboard.press('Tab');
    assert.ok(await editor(page).evaluate((field) => field !== document.activeElement));
    assert.equal(await source(page), before);
  }, { reducedMotion: 'reduce' });

  test('completes a word that has begun', async ({ page, open }) => {
    await open('lab.html#/lab/');
    await caretAfter(page, 'on start in INITIAL {');
    await page.keyboard.press('Enter');
    await page.keyboard.type('rep');
    await page.getByRole('listbox', { name: 'Completions' }).getByRole('option', { name: 'repeat' }).waitFor();
    await page.keyboard.press('Tab');
    await page.keyboard.type(' VOT');
    await page.getByRole('option', { name: 'VOTE-REQ' }).waitFor();
    await page.keyboard.press('ArrowDown');
    await page.keyboard.press('Enter');
    await page.keyboard.type(' to participants');
    await eventually(async () => assert.match(await source(page), /\n {4}repeat VOTE-REQ to participants\n/));
    await problems(page).getByText('No errors').waitFor();
  }, { reducedMotion: 'reduce' });

  test('draws the states, with who is where, and leads to the handlers', async ({ page, open }) => {
    await open('lab.html#/lab/');
    await button(page, 'States').click();
    const coordinator = page.getByRole('region', { name: 'States of the coordinator' });
    await coordinator.getByRole('listitem').filter({ hasText: /^INITIAL\s*C$/ }).waitFor();
    await page.keyboard.press('End');
    await coordinator.getByRole('listitem').filter({ hasText: /^END\s*C$/ }).waitFor();
    await coordinator.getByRole('button', { name: /^INITIAL to WAIT on start, line / }).click();
    await eventually(async () => assert.equal(await selection(page), '  on start in INITIAL {'));
    await assertAccessible(page);
  }, { reducedMotion: 'reduce' });

  test('opens a link to read, and makes it ours only when told to', async ({ page, open, url }) => {
    await open('lab.html#/lab/');
    await caretAfter(page, 'protocol "Two-phase commit');
    await page.keyboard.type(', mine');
    await eventually(async () => assert.match(await source(page), /commit, mine"/));
    // Leaves the page, since only another fragment would not.
    await page.goto('about:blank');
    await page.goto(`${url}#/lab/3pc`);
    await page.waitForURL(/lab\.html#\/lab\/3pc/);
    await button(page, 'Edit a copy').waitFor();
    assert.match(await source(page), /"Three-phase commit"/);
    await editor(page).focus();
    await page.keyboard.type('x');
    assert.match(await source(page), /"Three-phase commit"/);
    await button(page, 'Back to my program').click();
    await eventually(async () => assert.match(await source(page), /commit, mine"/));
    await eventually(async () => assert.equal(await fragment(page), '#/lab/own'));
    await page.goBack();
    await button(page, 'Edit a copy').click();
    await eventually(async () => assert.equal(await editor(page).getAttribute('aria-readonly'), null));
    await eventually(async () => assert.equal(await fragment(page), '#/lab/own'));
    await page.reload();
    await eventually(async () => assert.match(await source(page), /"Three-phase commit"/));
    await button(page, 'Files').click();
    await page.getByRole('button', { name: /^Two-phase commit, mine, / }).waitFor();
  }, { reducedMotion: 'reduce' });

  test('sends a text with its run as a link', async ({ page, open, browserContext }) => {
    await open('lab.html#/lab/');
    await caretAfter(page, 'protocol "Two-phase commit');
    await page.keyboard.type(', mine');
    await eventually(async () => assert.ok((await lastStep(page)) > 0));
    await slider(page).fill('9');
    const link = await sharedLink(page, /^The link opens this program/);
    const other = await (await browserContext()).newPage();
    await other.goto(link);
    await button(other, 'Edit a copy').waitFor();
    assert.equal(await source(other), await source(page));
    assert.equal(await slider(other).inputValue(), '9');
  }, { reducedMotion: 'reduce' });

  test('has its parts one by one on a phone', async ({ page, open }) => {
    await open('lab.html#/lab/');
    await editor(page).waitFor();
    await button(page, 'Run').click();
    await stage(page).waitFor();
    assert.ok(!(await editor(page).isVisible()));
    const parts = page.getByRole('group', { name: 'Lab panels' });
    await parts.getByRole('button', { name: 'Check' }).click();
    await check(page).getByRole('button', { name: 'Check' }).click();
    await check(page).getByText(/^No property is violated by/).waitFor();
    await settled(page);
    const width = await page.evaluate(() => [document.documentElement.scrollWidth, window.innerWidth]);
    assert.ok(width[0] <= width[1], `${width[0]} of ${width[1]}`);
  }, { ...PHONE, reducedMotion: 'reduce' });

  test('marks what no schedule runs, and the log writes that nobody misses', async ({ page, open }) => {
    await open('lab.html#/lab/');
    await searchInLab(page, { Crashes: '1', Recoveries: '1' });
    await check(page).getByText(/^No property can be violated/).waitFor();
    const remarks = problems(page).getByRole('button', { name: /^Note, line \d+/ });
    await remarks.filter({ hasText: 'This code never ran during the check.' }).first().waitFor();
    const unreached = await remarks.count();
    assert.equal((await markedLines(page, 'has-remark')).length, unreached);
    await check(page).getByLabel('Lost logs').waitFor();
    await button(page, 'Is each log write needed?').click();
    await remarks.filter({ hasText: /force abort.*Not needed/ }).first().waitFor();
    await assertAccessible(page);
    // They are about the text as it was.
    await caretAfter(page, 'protocol "Two-phase commit');
    await page.keyboard.type('!');
    await eventually(async () => assert.equal(await remarks.count(), 0));
  }, { reducedMotion: 'reduce' });

  test('leads through a stage of Learn, with the keyboard alone', async ({ page, open }) => {
    const press = async (name) => {
      await caretAfter(page, 'protocol');
      await page.keyboard.press('Escape');
      await tabTo(page, page.getByRole('button', { name, exact: typeof name === 'string' }));
      await page.keyboard.press('Enter');
    };
    /** Replaces the line that ignores votes, or what was written instead of it. */
    const write = async (handlers) => {
      const [text, before] = [await source(page), 'send VOTE-REQ to participants\n  }\n'];
      await select(page, text.indexOf(before) + before.length, text.indexOf('}\n\nrole participant'));
      await page.keyboard.insertText(handlers);
      await problems(page).getByText(/^(No errors|\d+ warnings?)$/).waitFor();
    };
    await open('learn/stages/collect-votes.html');
    await live(page);
    await tabTo(page, page.getByRole('link', { name: 'Start in the Lab' }));
    await page.keyboard.press('Enter');
    await page.getByRole('heading', { name: 'Task 1: Collect votes' }).waitFor();
    await eventually(async () => assert.match(await source(page), /ignore YES, NO \/\/ count them here/));
    await press('Check');
    await check(page).getByText('A check failed.').waitFor();
    await press('Show a hint');
    await check(page).getByText('Who should tell them the outcome?').waitFor();
    // The mistake is known, by the run that it leads to.
    await write(`  on YES from who in WAIT {
    yes += who
    goto COMMITTED
    send COMMIT to all - me
  }
  on NO in WAIT { goto ABORTED; send ABORT to participants }
  ignore YES, NO
`);
    await press('Check');
    await check(page).getByText('The coordinator commits after the first YES').waitFor();
    await endsAs(page, 'Went wrong');
    await eventually(async () => assert.ok((await markedLines(page, 'is-cause')).length > 0));
    await assertAccessible(page);
    await write(`  on YES from who in WAIT {
    yes += who
    if yes == participants { goto COMMITTED; send COMMIT to participants }
  }
  on NO in WAIT { goto ABORTED; send ABORT to participants }
  ignore YES, NO
`);
    await press('Check');
    await check(page).getByText(/^Solved/).waitFor();
    await eventually(async () => assert.deepEqual((await record(page))?.solved, ['stages/collect-votes#write-1']));
    await press(/^Continue with this code in Task 2, part 1/);
    await page.getByRole('heading', { name: /^Task 2, part 1/ }).waitFor();
    assert.match(await source(page), /on YES from who in WAIT/, 'one goes on with one’s own text');
    await page.reload();
    await page.getByRole('heading', { name: /^Task 2, part 1/ }).waitFor();
    assert.match(await source(page), /on YES from who in WAIT/);
  }, { reducedMotion: 'reduce' });

  test('plays the same faults on the model answer, and marks where the two part', async ({ page, open }) => {
    await open('lab.html#/stage/survive-a-participant');
    await check(page).getByRole('button', { name: 'Check' }).click();
    await check(page).getByText('A check failed.').waitFor();
    const same = button(page, 'Run the model answer with the same faults');
    await caretAfter(page, 'protocol');
    await page.keyboard.press('Escape');
    await tabTo(page, same);
    await page.keyboard.press('Enter');
    const own = page.getByRole('button', { name: /^Yours: \w+ is ready to vote YES\. \w+ sends YES to Checkout\./ });
    const model = page.getByRole('button', { name: /^The model answer: \w+ is ready to vote YES\. \w+ force-writes “prepare” to its log\./ });
    await own.waitFor();
    await model.waitFor();
    assert.equal(await page.locator('.st-parting').count(), 2);
    assert.doesNotMatch(await source(page), /log has prepare/, 'its text is no part of it');
    await assertAccessible(page);
    // Both runs have one cursor.
    const parted = await slider(page).inputValue();
    await slider(page).press('Home');
    await eventually(async () => assert.equal(await page.locator('.parting.is-seen').count(), 0));
    await model.click();
    await eventually(async () => assert.equal(await slider(page).inputValue(), parted));
    assert.equal(await page.locator('.parting.is-seen').count(), 2);
    await button(page, 'Story').click();
    await stage(page).waitFor();
  }, { reducedMotion: 'reduce' });

  test('says the same of a solved stage and of the run below, and leads on', async ({ page, open }) => {
    await open('lab.html#/stage/survive-the-coordinator');
    const press = (name) => check(page).getByRole('button', { name }).click();
    await press('Check');
    await check(page).getByText('A check failed.').waitFor();
    await check(page).getByText('Start over, or see an answer').click();
    await press('Show an answer');
    await check(page).getByText('The program or settings have changed').waitFor();
    await check(page).getByText('Instructions').click();
    await press('Check');
    await check(page).getByText(/^Solved/).waitFor();
    await eventually(async () => assert.equal(await page.getByText('Went wrong').count(), 0));
    await check(page).getByText('Task 2 complete.').waitFor();
    await press(/^Continue with this code/);
    await page.getByRole('heading', { name: 'Task 2, extra: Ask each other' }).waitFor();
    await check(page).getByText(/The other participant is blocked/).waitFor();
  }, { reducedMotion: 'reduce' });

  test('offers the previous program when a stage is first opened', async ({ page, open }) => {
    await open('lab.html#/lab/');
    await page.getByRole('link', { name: 'choose something else to write' }).waitFor();
    await caretAfter(page, 'protocol "Two-phase commit');
    await page.keyboard.type(', mine');
    await open('lab.html#/stage/collect-votes');
    await button(page, 'Use it for this stage').click();
    await eventually(async () => assert.match(await source(page), /commit, mine"/));
    await button(page, 'Use it for this stage').waitFor({ state: 'detached' });
  }, { reducedMotion: 'reduce' });

  test('keeps the line that one writes, and the words for it, in sight', async ({ page, open }) => {
    await open('lab.html#/lab/');
    await editor(page).waitFor();
    const sheet = page.locator('.editor');
    await caretAfter(page, 'timer acknowledgements awaits silent');
    await sheet.locator('.cm-line', { hasText: 'timer acknowledgements' }).evaluate((line) => line.scrollIntoView({ block: 'end' }));
    await page.keyboard.press('Enter');
    await page.keyboard.type('on YES from p in WA');
    const word = page.getByRole('option', { name: 'WAIT' });
    await word.waitFor();
    await eventually(async () => {
      const [inner, outer] = [await word.boundingBox(), await sheet.boundingBox()];
      assert.ok(inner.y + inner.height <= outer.y + outer.height, `${inner.y} in ${outer.y} + ${outer.height}`);
    });
  }, { reducedMotion: 'reduce', viewport: { width: 1280, height: 692 } });

  for (const [device, options] of [['desktop', {}], ['phone', PHONE]]) {
    test(`on a ${device}: axe finds nothing`, async ({ page, open }) => {
      await open('lab.html#/lab/');
      await caretAfter(page, 'goto WAIT');
      await page.keyboard.press('Backspace');
      await problems(page).getByRole('button').first().waitFor();
      await assertAccessible(page);
      await page.keyboard.press('ControlOrMeta+z');
      for (const part of device === 'phone' ? ['Run', 'Check'] : []) {
        await page.getByRole('group', { name: 'Lab panels' }).getByRole('button', { name: part }).click();
        await assertAccessible(page);
      }
    }, { ...options, reducedMotion: 'reduce' });
  }
});
