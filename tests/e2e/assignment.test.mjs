// An assignment of three goals, from the builder to the CSV file.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { eventually } from './harness/patience.mjs';
import { button, choose, link } from './harness/play.mjs';
import { download } from './harness/programs.mjs';
import { suite } from './harness/suite.mjs';

const GOALS = ['down(C)', 'down(p1)', 'down(p2)'];
const goal = (page) => page.getByLabel('Goal', { exact: true });

async function crash(page, name) {
  await choose(page, page.getByRole('button', { name: new RegExp(`^Process ${name}, `) }), 'Crash here');
  await page.waitForURL(/~/);
}

/** Returns the link that the form gives for a name. */
async function handIn(page, name) {
  const field = page.getByLabel('Link to hand in');
  await page.getByLabel('Your name').fill('');
  await field.waitFor({ state: 'detached' });
  await page.getByLabel('Your name').fill(name);
  return field.inputValue();
}

suite('an assignment', (test) => {
  test(
    'is set, survives a reload, and is graded for a class of 60',
    async ({ page, open, browserContext }) => {
      await open('learn/task-builder.html');
      for (const [index, text] of GOALS.entries()) {
        if (index > 0) await button(page, 'Add a scene').click();
        await eventually(async () => assert.equal(await goal(page).inputValue(), ''));
        await goal(page).fill(text);
        await page.getByLabel('Points').fill(String(index + 2));
        if (index === 0) await page.getByLabel('Question to answer in words').fill('Why?');
      }
      await link(page, 'Open the answer key').waitFor();
      const tour = await link(page, 'Open the tour').getAttribute('href');
      const grader = await link(page, 'grade the submissions').getAttribute('href');
      await goal(page).fill('down(p3)');
      await eventually(async () => assert.notEqual(await link(page, 'Open the tour').getAttribute('href'), tour));
      const editedTour = await link(page, 'Open the tour').getAttribute('href');

      const student = await (await browserContext()).newPage();
      await student.goto(tour);
      await crash(student, 'C');
      const secondTab = await student.context().newPage();
      await secondTab.goto(tour);
      await secondTab.getByLabel('Why?').fill('It is "down",\nso they wait.');
      await eventually(async () => assert.match(await student.getByLabel('Why?').inputValue(), /they wait/));
      await secondTab.close();
      assert.equal(await button(student, 'Show me').count(), 0);
      await assertAccessible(student);
      await button(student, 'Start again').click();
      await student.getByText(/^Your earlier run reaches the goal/).waitFor();
      await student.reload();
      await button(student, 'Continue').click();
      await crash(student, 'p1');
      await student.reload();
      await button(student, 'Hand in').click();
      await student.getByText('You have not made a run yet.').waitFor();
      const partial = await handIn(student, '=1+1');
      await assertAccessible(student);
      await link(student, 'Scene 3').click();
      await crash(student, 'p2');
      await button(student, 'Continue').click();

      const names = Array.from({ length: 56 }, (_, index) => `Student ${index}`);
      const links = [];
      for (const name of names) links.push(await handIn(student, name));
      await handIn(student, 'Zoë');
      const file = await download(student, button(student, 'Save as a file'));
      await student.goto(`${editedTour}/4`);
      await student.reload();
      const edited = await handIn(student, 'Editor');

      links[1] = links[1].replace(/.{1,60}/g, '> $&\n').trimEnd();
      await page.goto(grader);
      await page.getByLabel('Answer links').fill([partial, edited, ...links, links[0]].join('\n'));
      const buffer = Buffer.from(file.text);
      await page.getByLabel('Add hand-in files').setInputFiles({ name: 'a.txt', mimeType: 'text/plain', buffer });
      await page.getByLabel('List of the class').fill([...names, '=1+1', 'Editor', 'Zoë', 'Absent, Al'].join('\n'));
      await page.getByText('Passed: 57 · Partly passed: 1 · Different task: 1 · Missing: 1').waitFor();
      await page.getByText('Nothing was handed in under these names: Absent, Al.').waitFor();
      await page.getByText(/^The points are final/).waitFor({ state: 'detached' });
      await assertAccessible(page);

      const rows = (await download(page, button(page, 'Save as CSV'))).text.trimEnd().split('\r\n');
      assert.equal(rows.length, 61);
      const written = '"It is ""down"", so they wait."';
      assert.ok(rows[1].startsWith(`"1","'=1+1","Partly passed","2","1",${written},"3","1","0","","5",`), rows[1]);
      assert.ok(rows[2].startsWith('"2","Editor","Different task","","","","","","","","",'), rows[2]);
      assert.match(rows[3], /"Student 0","Passed",.*,"9","Handed in again on line/);
      assert.match(rows[4], /"Student 1","Passed",.*,"9",/);
    },
    { reducedMotion: 'reduce' },
  );
});
