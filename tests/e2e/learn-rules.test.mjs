// The rule sheets in Learn: in a lesson, in the search, on the page of a mistake, and in a bug hunt.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { PHONE } from './harness/layout.mjs';
import { block } from './harness/learn.mjs';
import { eventually, settled } from './harness/patience.mjs';
import { button, choose, faultButton, link } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const LAPTOP = { viewport: { width: 1280, height: 720 }, reducedMotion: 'reduce' };
const LESSON = 'learn/tasks/two-phase-commit.html#the-rules';
const HUNT = 'learn/challenges/hunt-two-phase-commit.html#hunt-1';

const suspect = (hunt, letter) => hunt.getByRole('radio', { name: `Implementation ${letter}` });
const sheet = (hunt) => hunt.locator('.sheet-text:visible');

suite('Learn: rule sheets', (test) => {
  test(
    'the rule sheet of a lesson collapses its rarely used rules, and fits a phone',
    async ({ page, open }) => {
      await open(LESSON);
      const rules = page.locator('.lesson-rules');
      const rare = rules.getByText('A READ vote');
      assert.ok(await rules.getByText('All vote YES').isVisible());
      assert.ok(await rare.isHidden());

      await rules.getByText('2 more').first().click();
      await rare.waitFor();
      assert.ok(await rules.evaluate((figure) => figure.scrollWidth <= figure.clientWidth));
    },
    PHONE,
  );

  test(
    'the search finds a rule sheet, which links to the Rules tab in Play',
    async ({ page, open }) => {
      await open('learn/search.html');
      await page.getByRole('searchbox', { name: 'Ask a question' }).fill('2PC algorithm');
      const first = page.locator('.found a').first();
      await eventually(async () => assert.match(await first.textContent(), /The rules of two-phase commit/));
      await first.click();
      await page.waitForURL(`**/${LESSON}`);

      await link(page, 'Watch and change these rules in Play').click();
      await page.getByRole('tab', { name: 'Rules', selected: true }).waitFor();
    },
    LAPTOP,
  );

  test(
    'the page of a mistake shows the faulty and the corrected rule once, and its conclusion does not repeat them',
    async ({ page, open }) => {
      await open('learn/mistakes/m2-commit-before-force.html#run-1');
      const figure = block(page, 'run-1');
      await button(figure, 'Skip to end').click();
      await figure.locator('.conclusion summary').first().click();
      await figure.locator('.conclusion-fix').waitFor();

      assert.equal(await page.locator('.conclusion-rules:visible').count(), 0);
      assert.deepEqual(await page.locator('.rule-fix dd').allTextContents(), [
        'Send COMMIT, then log “commit” and its recipients →\u00a0Committed',
        'Log “commit” and its recipients, then send COMMIT →\u00a0Committed',
      ]);
    },
    LAPTOP,
  );

  test(
    'a bug hunt shows the rule sheet of the chosen implementation, without controls or marks that reveal the bug',
    async ({ page, open }) => {
      await open(HUNT);
      const hunt = block(page, 'hunt-1');
      for (const letter of 'ABCDE') {
        await suspect(hunt, letter).check();
        await hunt.getByText(`The rules of implementation ${letter}`).waitFor();
        assert.equal(await sheet(hunt).count(), 1);
        assert.equal(
          await sheet(hunt)
            .getByText(/^Abort alone/)
            .count(),
          letter === 'B' ? 1 : 0,
        );
        assert.equal(await sheet(hunt).locator('button, select, a, details[open]').count(), 0);
      }
      await assertAccessible(page);
    },
    LAPTOP,
  );

  test(
    'a bug hunt hides the later beats and events of a run until the run is played',
    async ({ page, open }) => {
      await open('learn/challenges/hunt-sagas.html#hunt-1');
      const hunt = block(page, 'hunt-1');
      await suspect(hunt, 'D').check();
      await settled(page);
      // This suspect skips every compensation, so one refusal exposes it.
      await choose(page, faultButton(hunt, 'Refuse'), /Shipping/);

      assert.equal(await hunt.locator('.beat, .beats-outline').count(), 0);
      await button(hunt, 'Sequence diagram').click();
      const cover = hunt.locator('.st-future');
      assert.equal(await cover.evaluate((element) => getComputedStyle(element).opacity), '1');
      assert.equal(await cover.evaluate((element) => element.offsetTop), 0, 'it covers the titles of the beats too');

      await button(hunt, 'Skip to end').click();
      await hunt.getByText('Bugs found: 1 of 4.').waitFor();
      await hunt.locator('.beat.is-fault').waitFor();
    },
    LAPTOP,
  );
});
