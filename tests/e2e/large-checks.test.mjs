// Checks with any number of faults, and the smaller cases of a large check.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { searchInLab, startSearch, unfoldFaults } from './harness/check.mjs';
import { eventually } from './harness/patience.mjs';
import { button, endsAs, fragment, process, said } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const UNBOUNDED = 'Any number of faults (safety only)';
const PROVED = /^No safety property can be violated by any number of crashes/;
const STILL = { reducedMotion: 'reduce' };

const answer = (page) => page.getByRole('region', { name: 'Result' });
const cases = (page) => page.getByRole('group', { name: 'Smaller cases' });
const field = (page, name) => page.getByLabel(name, { exact: true });

async function setParticipants(page, count) {
  await field(page, 'Participants').fill(String(count));
  await field(page, 'Participants').press('Tab');
  await eventually(async () => assert.match(await fragment(page), /^#\/check\/1/));
}

suite('a check with any number of faults', (test) => {
  test('the option "Any number of faults" hides the settings that it overrides, and is kept in the URL', async ({
    page,
    open,
  }) => {
    await open('#/check/2pc?losses=2&symmetry&skip=1');
    await field(page, UNBOUNDED).press('Space');
    await eventually(async () => assert.match(await fragment(page), /goal=safety.*unbounded/));
    await page.reload();
    assert.ok(await field(page, UNBOUNDED).isChecked());
    for (const name of ['Crashes', 'Timing', 'Symmetry reduction'])
      assert.equal(await field(page, name).count(), 0, name);
    await startSearch(page);
    await answer(page).getByRole('heading', { name: PROVED }).waitFor();
    assert.equal(
      await answer(page)
        .getByText(/^The form has changed/)
        .count(),
      0,
    );
    assert.equal(await answer(page).getByText('Depth', { exact: true }).count(), 0);
    await assertAccessible(page);
    await field(page, UNBOUNDED).uncheck();
    assert.equal(await field(page, 'Lost messages').inputValue(), '2');
  });

  test('a check with any number of faults finds a counterexample, and does not offer "Find another"', async ({
    page,
    open,
  }) => {
    await open('#/check/m1-yes-before-force?unbounded');
    await startSearch(page);
    await answer(page).getByRole('list', { name: 'Faults' }).waitFor();
    assert.equal(await button(page, 'Find another').count(), 0);
  });

  test('the Lab can check a protocol with any number of faults', async ({ page, open }) => {
    await open('lab.html#/lab/2pc');
    const panel = page.getByRole('region', { name: 'Check' });
    await unfoldFaults(page);
    await field(page, UNBOUNDED).selectOption('yes');
    await field(page, 'Crashes').waitFor({ state: 'detached' });
    await searchInLab(page);
    await panel.getByText(PROVED).waitFor();
  });
});

suite('the smaller cases of a large check', (test) => {
  test('results for smaller cases appear during a large check, remain after Stop, and are not shown as a pass', async ({
    page,
    open,
  }) => {
    await open('#/check/paxos-commit-happy?recoveries=1&goal=safety');
    await startSearch(page);
    const first = cases(page).getByText(/^2 participants, ballots per leader: 1\. No safety property can be violated/);
    await first.waitFor();
    await cases(page)
      .getByText(/^Now checking the next size up/)
      .waitFor();
    assert.match(await said(page), /^Result for a smaller case only/);
    await button(page, 'Stop').click();
    const headline = answer(page).getByRole('heading', { name: /^Inconclusive/ });
    assert.equal(await headline.getAttribute('class'), 'answer limit');
    await first.waitFor();
    assert.equal(await answer(page).getByText('holds', { exact: true }).count(), 0);
    await assertAccessible(page);
  });

  test('the Lab lists the results for smaller cases until the settings change', async ({ page, open }) => {
    await open('lab.html#/lab/2pc');
    const panel = page.getByRole('region', { name: 'Check' });
    await searchInLab(page, { Crashes: '1', Recoveries: '1', 'Lost messages': '2' });
    await cases(page)
      .getByText(/^2 participants\. No property can be violated/)
      .waitFor();
    await button(panel, 'Stop').click();
    await cases(page).getByText('Results for smaller cases only').waitFor();
    await field(page, 'Crashes').selectOption('0');
    await cases(page).waitFor({ state: 'detached' });
  });

  test(
    'the result for a smaller case links to its counterexample',
    async ({ page, open }) => {
      await open('#/check/3pc-commit?crashes=0&cuts=1&goal=safety');
      await setParticipants(page, 7);
      await startSearch(page);
      await cases(page).getByRole('link', { name: 'Play the run with 2 participants' }).click();
      await page.getByRole('button', { name: 'Play', exact: true }).waitFor();
      await page.keyboard.press('End');
      await endsAs(page, 'Went wrong');
      assert.equal(await process(page, 'p3').count(), 0);
    },
    STILL,
  );
});
