// The preset questions of Check, and the collapsed form for a custom search.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { limitFullCheck } from './harness/check.mjs';
import { eventually, settled } from './harness/patience.mjs';
import { button, endsAs, fragment, said, stage } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const SAFE = /^Is it safe\?/;
const BLOCK = /^Can it block\?/;

const result = (page) => page.getByRole('region', { name: 'Result' });
const headline = (page, name) => result(page).getByRole('heading', { name });
const ask = (page, name) => page.getByRole('button', { name }).click();
const field = (page, name) => page.getByLabel(name, { exact: true });

suite('a preset question', (test) => {
  test('a preset question ignores the form, answers yes with its bounds, and collapses its verdict table', async ({
    page,
    open,
  }) => {
    await open('#/check/2pc-commit?crashes=0&async&symmetry&skip=3&goal=commit');
    await ask(page, BLOCK);
    await headline(page, 'Yes. A crash can block 2PC.').waitFor();
    await ask(page, SAFE);
    const yes = headline(page, /^Yes\. No property is violated by the faults tried with 3 participants\.$/);
    await result(page)
      .getByText('Proved with 3 participants: safety without rivals, for any number of faults.')
      .waitFor();
    assert.equal(await yes.getAttribute('class'), 'answer none');
    await eventually(async () => assert.match(await said(page), /^Yes\. No property is violated/));
    assert.ok(!(await page.getByRole('table', { name: 'Properties' }).isVisible()));
    await page.getByText('Properties and bounds').click();
    await page.getByRole('row', { name: /AC1 holds$/ }).waitFor();
    await assertAccessible(page);
    assert.match(await fragment(page), /goal=commit/);

    await field(page, 'Protocol').selectOption('Three-phase commit');
    await result(page)
      .getByText(/^The run has changed since this answer/)
      .waitFor();
    assert.equal(await yes.getAttribute('class'), 'answer limit');
  });

  test(
    'a preset question that is answered no names the fault, and its counterexample opens in Play',
    async ({ page, open }) => {
      await open('#/check/3pc');
      await ask(page, SAFE);
      await headline(page, 'No. A partition can split 3PC.').waitFor();
      await assertAccessible(page);
      await button(page, 'Open in Play').click();
      await stage(page).waitFor();
      await page.keyboard.press('End');
      await endsAs(page, 'Went wrong');
      await page.goBack();
      await headline(page, 'No. A partition can split 3PC.').waitFor();
    },
    { reducedMotion: 'reduce' },
  );

  test('"Is it safe?" finds a mistake that the current run shows, and a mistake that needs a rival transaction', async ({
    page,
    open,
  }) => {
    await open('#/check/m7');
    await ask(page, SAFE);
    await result(page)
      .getByText(/^The current run shows it/)
      .waitFor();

    await page.goto('about:blank');
    await open('#/check/2pc');
    await page.getByText('Advanced', { exact: true }).click();
    await page.getByRole('combobox', { name: /mistake/i }).selectOption('Restart without locks');
    await ask(page, SAFE);
    await headline(page, /^No\. .*a rival transaction.* can break this variant of 2PC/i).waitFor();
  });

  test('a preset question can be stopped, and its answer says if it covers only a smaller case', async ({
    page,
    open,
  }) => {
    await open('#/check/paxos-commit');
    await ask(page, SAFE);
    await page.getByText(/^[1-9][\d,]* states in the current search$/).waitFor();
    await button(page, 'Stop').click();
    await headline(page, 'Inconclusive. The search was stopped early.').waitFor();
    await ask(page, BLOCK);
    await headline(
      page,
      'Yes. A partition can block Paxos Commit. With 2 participants and one ballot per leader, one crash cannot.',
    ).waitFor();
    await result(page)
      .getByText(/ballots per leader reduced from 3 to 1\.$/)
      .waitFor();
  });

  test('an inconclusive preset question has a button that checks a smaller case', async ({ page, open }) => {
    await limitFullCheck(page);
    await open('#/check/3pc');
    await ask(page, SAFE);
    await headline(page, /^Inconclusive\. .* did not finish/).waitFor();
    await button(page, 'Check a smaller case').click();
    await headline(page, 'No. A partition can split 3PC.').waitFor();
    await result(page)
      .getByText(/about a smaller one, with participants reduced from 3 to 2\.$/)
      .waitFor();
  });

  test('the Start button appears only while Advanced is open or a custom search has a result', async ({
    page,
    open,
  }) => {
    const advanced = page.getByText('Advanced', { exact: true });
    await open('#/check/2pc');
    await advanced.waitFor();
    assert.equal(await button(page, 'Start').count(), 0);
    await advanced.click();
    await button(page, 'Start').click();
    await headline(page, /^A process can be blocked/).waitFor();
    await advanced.click();
    await settled(page);
    assert.ok(await button(page, 'Start').isVisible(), 'the result of a custom search keeps the bar');
    await ask(page, BLOCK);
    await headline(page, 'Yes. A crash can block 2PC.').waitFor();
    await button(page, 'Start').waitFor({ state: 'detached' });
  });

  test('the Advanced form is collapsed unless the URL has search settings', async ({ page, open }) => {
    await open('#/check/2pc');
    await field(page, 'Protocol').waitFor();
    assert.ok(!(await field(page, 'Crashes').isVisible()));
    await open('#/check/2pc?crashes=2');
    await field(page, 'Crashes').fill('1');
    await field(page, 'Crashes').press('Tab');
    await eventually(async () => assert.doesNotMatch(await fragment(page), /crashes/));
    await settled(page);
    assert.ok(await field(page, 'Crashes').isVisible());
  });
});
