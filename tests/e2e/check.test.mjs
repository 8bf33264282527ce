// Every schedule is searched on the page: a query is answered, and a run is minimised.
import assert from 'node:assert/strict';
import { startButton, startSearch } from './harness/check.mjs';
import { openCheck } from './harness/header.mjs';
import { eventually, settled } from './harness/patience.mjs';
import { button, choose, endsAs, fragment, library, link, menu, problem, process, said, showPanel, stage, step } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const answer = (page) => page.getByRole('region', { name: 'Result' });
const faults = (page) => answer(page).getByRole('list', { name: 'Faults' }).getByRole('listitem');
const field = (page, name) => page.getByLabel(name, { exact: true });
const unfold = (page) => page.getByText('Advanced', { exact: true }).click();

/** A search that takes minutes. */
const LONG = '#/check/2pc-commit?crashes=4&recoveries=4&losses=6&duplicates=4&async&goal=violated';

suite('every schedule', (test) => {
  test('a named option limits the search, and is part of the URL', async ({ page, open }) => {
    await open('#/check/2pc-commit?goal=violated&states=10');
    await startSearch(page);
    await answer(page).getByRole('heading', { name: /^Inconclusive: too many states/ }).waitFor();
    await page.getByText('More search options (changed)').click();
    await field(page, 'State limit').fill('1000000');
    await field(page, 'State limit').press('Tab');
    await eventually(async () => assert.match(await fragment(page), /goal=violated&states=1000000$/));
    await answer(page).getByText(/^The form has changed/).waitFor();
    await startSearch(page);
    await answer(page).getByRole('heading', { name: /^No property can be violated/ }).waitFor();
  });

  test('a search fails if its given run does, even with faults outside its bounds', async ({ page, open }) => {
    await open('#/check/m7?recoveries=1&goal=safety');
    await startSearch(page);
    assert.equal(await answer(page).getByRole('heading', { name: /ISO/ }).first().getAttribute('class'), 'answer found');
  });

  test('the word `full` in a URL selects the full check', async ({ page, open }) => {
    await open('#/check/3pc-coordinator-crash?full');
    await startSearch(page);
    await answer(page).getByText(/itself violates no property, but its protocol/).waitFor();
    await answer(page).getByText(/^This run needs a lost or late message/).waitFor();
    assert.equal(await button(page, 'Find another').count(), 0);
  });

  test('a crash that blocks two-phase commit is found, and opens in Play', async ({ page, open }) => {
    await open('#/play/2pc-commit');
    await openCheck(page);
    await startSearch(page);
    await answer(page).getByRole('heading', { name: /^A process can be blocked/ }).waitFor();
    await eventually(async () => assert.equal(await faults(page).count(), 1));
    await answer(page).getByText(/with N = 3, every combination of votes, at most 1 crash, synchronous timing/).waitFor();
    await button(page, 'Open in Play').click();
    await stage(page).waitFor();
    await page.keyboard.press('End');
    await endsAs(page, 'Blocked');
    await eventually(async () => assert.match(await fragment(page), /^#\/play\/1/));
    // The answer is still there.
    await openCheck(page);
    await answer(page).getByRole('heading', { name: /^A process can be blocked/ }).waitFor();
    await answer(page).getByText(/^The form has changed since/).waitFor({ state: 'detached' });
  }, { reducedMotion: 'reduce' });

  // `tests/protocols/conformance/schedule/search.rs` enumerates them all, and `verdicts.test.mjs` shows the end of the list.
  test('another counterexample has its crash elsewhere', async ({ page, open }) => {
    await open('#/check/2pc-commit');
    const seen = [];
    await startButton(page);
    for (const name of ['Start', 'Find another', 'Find another']) {
      await button(page, name).click();
      await eventually(async () => {
        const found = (await faults(page).allTextContents()).join('; ');
        assert.ok(found && !seen.includes(found), found);
        seen.push(found);
      });
    }
    assert.equal(await answer(page).getByText(/^The form has changed since/).count(), 0);
  });

  test('the run that was found is read event by event, and opens at the one that is chosen', async ({ page, open }) => {
    await open('#/check/2pc-commit');
    await startSearch(page);
    const events = answer(page).getByRole('listbox', { name: 'Events of the run' });
    // It begins where the last fault happens.
    const crash = events.getByRole('option', { selected: true });
    await crash.getByText('injected').waitFor();
    const place = Number(await crash.getAttribute('aria-posinset'));
    await events.focus();
    await page.keyboard.press('ArrowDown');
    await eventually(async () => assert.equal(Number(await crash.getAttribute('aria-posinset')), place + 1));
    await page.keyboard.press('Enter');
    await stage(page).waitFor();
    assert.equal(await step(page), place + 1);
    await eventually(async () => assert.match(await fragment(page), /^#\/play\//));
    await page.goBack();
    await events.getByRole('option').filter({ hasText: 'injected' }).click();
    await stage(page).waitFor();
    assert.equal(await step(page), place);
  }, { reducedMotion: 'reduce' });

  test('a protocol chosen anew is its first variant, and faults that are folded away are counted', async ({ page, open }) => {
    await open('#/check/2pc-commit?failed-writes=1');
    await page.getByText('More faults: 1 kind set').waitFor();
    await field(page, 'Protocol').selectOption('Paxos Commit');
    const variant = field(page, 'Variant');
    await eventually(async () => assert.equal(await variant.evaluate((it) => it.selectedOptions[0].text), 'Paxos Commit'));
  });

  test('a search that finds nothing says exactly what it covered', async ({ page, open }) => {
    await open('#/check/2pc-commit');
    await unfold(page);
    await field(page, 'Goal').selectOption('a violated property');
    await startSearch(page);
    await answer(page).getByRole('heading', { name: /^No property can be violated/ }).waitFor();
    const covered = await answer(page).getByText(/all [\d,]+ states explored/).textContent();
    const states = await answer(page).locator('.figures dd').first().textContent();
    for (const part of ['N = 3', 'at most 1 crash', 'synchronous timing', `all ${states} states`]) {
      assert.ok(covered.includes(part), `${part}: ${covered}`);
    }
    await eventually(async () => assert.match(await said(page), /No property can be violated/));
    await field(page, 'Crashes').fill('0');
    await field(page, 'Crashes').press('Tab');
    await answer(page).getByText(/^The form has changed since/).waitFor();
  });

  test('a moment that passes is looked for, and its run opens at it', async ({ page, open }) => {
    await open('#/check/3pc-commit');
    await unfold(page);
    await field(page, 'Goal').selectOption('a process in state PRECOMMITTED');
    await startSearch(page);
    await answer(page).getByRole('heading', { name: 'Reachable: a process in state PRECOMMITTED.' }).waitFor();
    await answer(page).getByText(/^In state PRECOMMITTED: /).waitFor();
    await eventually(async () => assert.match(await fragment(page), /goal=state:PRECOMMITTED$/));
    await button(page, 'Open in Play').click();
    await stage(page).getByText(/Pre-committed/i).first().waitFor();
    await button(page, 'Play').waitFor();
    await eventually(async () => assert.ok((await step(page)) > 0));
    // What another protocol has not is not asked of it.
    await open('#/check/2pc-commit?goal=state:PRECOMMITTED');
    await problem(page).getByText(/does not apply to Two-phase commit/).waitFor();
    await startSearch(page);
    await answer(page).getByRole('heading', { name: /^A process can be blocked/ }).waitFor();
  });

  test('a goal may be an expression, which stands in the address', async ({ page, open }) => {
    await open('#/check/2pc-commit');
    await unfold(page);
    await field(page, 'Goal').selectOption('an expression');
    await page.getByText('Looks for a state in which some process has committed, and some process is down.').waitFor();
    await field(page, 'Expression').fill('blockd(p1) and up(p2)');
    await field(page, 'Expression').press('Tab');
    await page.getByRole('alert').getByText(/unknown condition blockd. Did you mean blocked/).waitFor();
    await field(page, 'Expression').fill('');
    await field(page, 'Expression').press('Enter');
    await page.getByRole('alert').getByText(/^Enter an expression/).waitFor();
    assert.equal(await page.getByText(/in which \./).count(), 0);
    await field(page, 'Expression').fill('blocked(Inventory)');
    await field(page, 'Expression').press('Enter');
    await page.getByText('Looks for a state in which Inventory is blocked.').waitFor();
    await startSearch(page);
    await answer(page).getByRole('heading', { name: 'Reachable: Inventory is blocked.' }).waitFor();
    await field(page, 'Expression').fill('blocked(p1) and up(p2)');
    await field(page, 'Expression').press('Enter');
    await page.getByText('Looks for a state in which p1 is blocked, and p2 is up.').waitFor();
    assert.equal(await page.getByRole('alert').count(), 0);
    await startSearch(page);
    await answer(page).getByRole('heading', { name: 'Reachable: p1 is blocked, and p2 is up.' }).waitFor();
    await eventually(async () => assert.match(await fragment(page), /goal=blocked\(p1\)\+and\+up\(p2\)$/));
    await page.reload();
    await page.getByText('Looks for a state in which p1 is blocked, and p2 is up.').waitFor();
    assert.equal(await field(page, 'Expression').inputValue(), 'blocked(p1) and up(p2)');
    // One that is the name of a goal is that goal.
    await field(page, 'Expression').fill('commit');
    await field(page, 'Expression').press('Tab');
    await field(page, 'Expression').waitFor({ state: 'detached' });
    await eventually(async () => assert.match(await fragment(page), /goal=commit$/));
  });

  test('a search that runs out of memory is inconclusive', async ({ page, open }) => {
    await open(`${LONG}&memory=16`);
    await startSearch(page);
    const headline = answer(page).getByRole('heading', { name: 'Inconclusive: out of memory.' });
    assert.equal(await headline.getAttribute('class'), 'answer limit');
    await answer(page).getByText(/participants reduced from 3 to 2\.$/).waitFor();
    await button(page, 'Search a smaller case').click();
    await answer(page).getByText(/^Search(ing|ed) a smaller case, with .*participants reduced from 3 to 2\.$/).waitFor();
  });

  test('a search shows how far it is, goes on while a run is played, and stops when it is told to', async ({ page, open }) => {
    await open(LONG);
    await startSearch(page);
    await page.getByText(/^[1-9][\d,]* states in the current search$/).waitFor();
    await eventually(async () => assert.match(await said(page), /Searched more than [\d,]+ states|Now checking the next size up/));
    await link(page, 'Play').click();
    await stage(page).waitFor();
    await showPanel(page, 'Verdict');
    await link(page, 'Ask your own question (running)').click();
    await answer(page).waitFor();
    await button(page, 'Stop').click();
    await answer(page).getByRole('heading', { name: 'Inconclusive: the search was stopped early.' }).waitFor();
    await link(page, 'Play').click();
    await openCheck(page);
    const states = Number((await answer(page).locator('.figures dd').first().textContent()).replaceAll(',', ''));
    assert.ok(states > 0, `${states} states`);
    await startButton(page);
  });

  test('a question that contradicts itself is explained beside the form', async ({ page, open }) => {
    await open('#/check/2pc-commit?symmetry');
    await startSearch(page);
    await answer(page).getByRole('alert').getByText(/cannot be combined with a search for blocked processes/).waitFor();
    await page.getByLabel('Symmetry reduction').uncheck();
    await startSearch(page);
    await answer(page).getByRole('heading', { name: /^A process can be blocked/ }).waitFor();
  });

  test('what is asked stands in the address, and its run comes from there', async ({ page, open }) => {
    await open('#/check/2pc-commit');
    await unfold(page);
    await field(page, 'Lost messages').fill('2');
    await field(page, 'Lost messages').press('Tab');
    await field(page, 'Goal').selectOption('a decision to abort');
    await field(page, 'Participants').fill('2');
    await field(page, 'Participants').press('Tab');
    await eventually(async () => assert.match(await fragment(page), /^#\/check\/1.*\?losses=2&goal=abort$/));
    await page.reload();
    await startSearch(page);
    await answer(page).getByText(/with N = 2, at most 1 crash, at most 2 lost messages/).waitFor();
    await answer(page).getByRole('heading', { name: /^A process can decide abort/ }).waitFor();
  });

  test('an address that cannot be opened is explained here too', async ({ page, open }) => {
    await open('#/check/2pc-comit');
    await problem(page).getByText(/the nearest name is 2pc-commit/).waitFor();
    await startButton(page);
  });

  test('keys of the run do nothing where it is not in sight, and all can be reached by keyboard', async ({ page, open }) => {
    await open('#/check/2pc-commit');
    await (await startButton(page)).focus();
    await page.keyboard.press('ArrowRight');
    await page.keyboard.press('Enter');
    await button(page, 'Open in Play').focus();
    await page.keyboard.press('Enter');
    await stage(page).waitFor();
    assert.equal(await step(page), 0);
  }, { reducedMotion: 'reduce' });
});

suite('a run with faults', (test) => {
  test('is shrunk to those that matter, and that can be taken back', async ({ page, open }) => {
    await open('#/play/2pc-coordinator-crash@30');
    await choose(page, process(page, 'p3'), 'Crash here');
    await showPanel(page, 'Setup');
    const listed = page.getByRole('button', { name: /^Remove: / });
    await listed.first().waitFor();
    await settled(page);
    const before = await listed.count();
    assert.ok(before > 1, `${before} faults`);
    await button(page, 'Remove needless faults').click();
    await eventually(async () => assert.match(await said(page), /enough to produce the same outcome/));
    await eventually(async () => assert.ok((await listed.count()) < before));
    await showPanel(page, 'Story');
    await page.keyboard.press('End');
    await endsAs(page, 'Blocked');
    await showPanel(page, 'Setup');
    await button(page, 'Undo').click();
    await eventually(async () => assert.equal(await listed.count(), before));
  });

  test('has the order of events folded away below them', async ({ page, open }) => {
    await open('#/check/m9-aborts-without-acks?crashes=0&losses=1&goal=violated');
    await startSearch(page);
    await button(page, 'Open in Play').waitFor();
    const order = page.locator('summary', { hasText: /^Order of events \(\d+\)$/ });
    assert.deepEqual([await faults(page).count(), await order.count()], [1, 1]);
    await answer(page).getByRole('table').getByText(/^Inventory decided commit .* but Checkout/).waitFor();
    assert.doesNotMatch(await answer(page).locator('.found-words').textContent(), /\bp[12]\b/);
    await button(page, 'Open in Play').click();
    await eventually(async () => assert.match(await library(page).getAttribute('aria-label'), /, 1 fault\. Other examples$/));
    await showPanel(page, 'Setup');
    const listed = page.getByRole('button', { name: /^Remove: / });
    await eventually(async () => assert.equal(await listed.count(), 1));
    await order.click();
    await eventually(async () => assert.ok((await listed.count()) > 2));
  });

  test('leads to the search through every schedule', async ({ page, open }) => {
    await open('#/play/2pc-partition');
    await openCheck(page);
    await startButton(page);
    await eventually(async () => assert.match(await fragment(page), /^#\/check\/./));
    await settled(page);
    assert.equal(await menu(page).count(), 0);
  });
});
