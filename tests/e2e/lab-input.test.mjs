// Text that is pasted or opened in the wrong place, or with a Markdown fence or invisible characters.
import assert from 'node:assert/strict';
import { editor, paste, select, setSource, source } from './harness/editor.mjs';
import { importRun, sharedLink } from './harness/header.mjs';
import { button, link, problem } from './harness/play.mjs';
import { STILL, showsSource } from './harness/programs.mjs';
import { SAGA, UNDECLARED, verdict } from './harness/saga.mjs';
import { suite } from './harness/suite.mjs';

const DESIGN = 'design 1 "One"\nrole A {\n  saved n = 0\n  once "go" { n = 1 }\n}\nalways "small": A.n <= 1\n';
const FUNCTION = `async function checkout(order) {
  const hold = await stock.reserve(order);
  try { await cards.charge(order); } catch (error) { await stock.release(hold); throw error; }
}`;
/** @param {string} text */
const fenced = (text) => `\`\`\`\n${text}\n\`\`\``;

suite('input in the wrong place or form', (test) => {
  test(
    'a design that is pasted into the protocol editor does not replace the source, and can be opened as a design',
    async ({ page, open }) => {
      await open('lab.html#/lab/');
      const mine = `${await source(page)}// Mine.\n`;
      await setSource(page, mine);
      await select(page, 0, mine.length);
      await paste(editor(page), fenced(DESIGN));
      await page.getByText(/^This is a service design\./).waitFor();
      assert.equal(await source(page), mine);
      await button(page, 'Open it as a design').click();
      await showsSource(page, `\n${DESIGN}\n`);

      await setSource(page, fenced(DESIGN.replaceAll('  ', '\u00a0\u200b ').trimEnd()));
      await button(page, 'Remove them').click();
      await showsSource(page, `\n${DESIGN}`);

      await select(page, 0, DESIGN.length + 1);
      await paste(editor(page), '{ "coordinator": 1, "protocol": "3pc" }');
      await button(page, 'Use it here anyway').click();
      await showsSource(page, '{ "coordinator": 1, "protocol": "3pc" }');
      await paste(page.getByRole('main'), '{ "coordinator": 1, "protocol": "3pc" }');
      await button(page, 'Open it').click();
      await page.getByRole('button', { name: /^Run: 3PC/ }).waitFor();
      await open('lab.html#/lab/');
      await showsSource(page, mine);
    },
    STILL,
  );

  test(
    'Play offers to open an imported design in the Lab, and Check my saga accepts code in a Markdown fence',
    async ({ page, open }) => {
      await open('#/play/2pc-commit');
      await importRun(page, 'one.design', DESIGN);
      await problem(page)
        .getByText(/this is a service design/)
        .waitFor();
      await button(page, 'Open it as a design').click();
      await showsSource(page, DESIGN);

      await open(SAGA);
      await paste(page.getByLabel(/^Paste a Step Functions/), fenced(FUNCTION));
      await showsSource(page, `\n${FUNCTION}\n`);
      await verdict(page, UNDECLARED);
    },
    STILL,
  );

  test(
    'the editors report the pasted lines that they ignore outside a Markdown fence',
    async ({ page, open }) => {
      const notice = page.getByRole('alert').filter({ hasText: 'outside the Markdown fence' });
      await open('lab.html#/design/inbox-marks-first');
      await select(page, 0, (await source(page)).length);
      await paste(editor(page), `Here it is:\n${fenced(DESIGN)}`);
      await notice.getByText(/^In the pasted text, the editor ignored line 1, which/).waitFor();
      await notice.getByRole('button', { name: 'Close' }).click();
      await notice.waitFor({ state: 'detached' });

      await open(SAGA);
      const saga = 'version: 1\nsteps:\n  ReserveBike: { compensation: ReleaseBike }';
      await paste(page.getByLabel(/^Paste a Step Functions/), `${fenced(saga)}\n  UnlockBike:`);
      await showsSource(page, `\n${saga}\n\n`);
      await notice.getByText(/ignored line 6, which/).waitFor();
    },
    STILL,
  );

  test(
    'Compare and an embed reject the run of a Lab program, and link to the Lab',
    async ({ page, open }) => {
      await open('lab.html#/lab/');
      const [, code] = (await sharedLink(page, /opens this program/)).split('#/lab/');
      for (const url of [`compare.html#/compare/${code},2pc`, `embed.html#/embed/${code}`]) {
        await open(url);
        await problem(page)
          .getByText(/is a run of a Lab program/)
          .waitFor();
        assert.equal(await link(page, 'Open it in the Lab').getAttribute('href'), `lab.html#/lab/${code}`);
      }
    },
    STILL,
  );
});
