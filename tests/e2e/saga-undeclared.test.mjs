// Check my saga with functions that do not declare their steps.
import assert from 'node:assert/strict';
import { assertAccessibleInBothThemes } from './harness/axe.mjs';
import { setSource, source } from './harness/editor.mjs';
import { DEVICES, clipped } from './harness/layout.mjs';
import { button } from './harness/play.mjs';
import { STILL, showsSource } from './harness/programs.mjs';
import { DEFECTS, SAGA, UNDECLARED, failures, findings, openRow, paste, verdict } from './harness/saga.mjs';
import { suite } from './harness/suite.mjs';

const PYTHON = `def checkout(order):
    reserve(order)
    charge(order)

def reserve(order): ...
def release(order): ...
def charge(order): ...
`;
const TYPESCRIPT = `async function checkout(order: string): Promise<void> {
  await reserve(order);
  await charge(order);
}
async function reserve(order: string) {}
async function release(order: string) {}
async function charge(order: string) {}
`;

/** Replaces the names in capitals, as the page asks. `charge` is a second step, which nothing undoes. */
const filled = (declaration) =>
  declaration
    .replace('YOUR_FUNCTION', 'checkout')
    .replace('SAMPLE_ARGUMENT', '"order-1"')
    .replace('{STEP: COMPENSATION}', '{reserve: release, charge: None}')
    .replace('{STEP: RESULT, COMPENSATION: RESULT}', '{reserve: new_id, release: None, charge: None}')
    .replace('{ STEP: RESULT, COMPENSATION: RESULT }', '{ reserve: newId, release: undefined, charge: undefined }')
    .replace('{ STEP, COMPENSATION }', '{ reserve, release, charge }')
    .replace("{ STEP: 'COMPENSATION' }", "{ reserve: 'release', charge: null }");

async function copyDeclaration(page) {
  await button(page, 'Copy the declaration').click();
  await page.getByText(/^Copied the declaration/).waitFor();
  return page.evaluate(() => navigator.clipboard.readText());
}

suite('a function without a declaration', (test) => {
  for (const [language, text] of [
    ['TypeScript', TYPESCRIPT],
    ['Python', PYTHON],
  ]) {
    test(
      `${language} keeps its text and gets no verdict until the offered declaration is filled in`,
      async ({ page, open }) => {
        await open(SAGA);
        await page.getByLabel(/^Paste a Step Functions/).fill(text);
        await button(page, /^Check$/).click();
        await verdict(page, UNDECLARED);
        await page.reload();
        await verdict(page, UNDECLARED);
        await showsSource(page, text);
        assert.equal(await page.locator('iframe').count(), 0, 'the code is not run');
        assert.ok(await button(page, 'Copy report').isDisabled());
        await assertAccessibleInBothThemes(page);

        const declaration = await copyDeclaration(page);
        await setSource(page, `${text}\n${declaration}`);
        if (language === 'Python') await button(page, /^Download Python/).click();
        await verdict(page, 'The file cannot be checked');
        await findings(page)
          .getByText(/YOUR_FUNCTION/)
          .waitFor();

        await setSource(page, `${text}\n${filled(declaration)}`);
        await verdict(page, DEFECTS);
        await openRow(page).locator('td .violation', { hasText: 'reserve' }).waitFor();

        await setSource(page, text);
        await verdict(page, UNDECLARED);
        await failures(page).waitFor({ state: 'detached' });
      },
      STILL,
    );
  }

  test(
    'saved roles and reasons become one comment, in the open draft and in an earlier version',
    async ({ page, open }) => {
      const stored = (name, reason) => {
        const accepted = [{ kind: 'no-compensation', tasks: ['charge'], reason }];
        const roles = {
          lines: [],
          functions: [{ function: 'checkout', accepted, answers: [[{ call: 'release' }, { undoes: ['reserve'] }]] }],
        };
        return JSON.stringify({ name, source: TYPESCRIPT, assumptions: '', roles: JSON.stringify(roles) });
      };
      await open('');
      await page.evaluate(
        ([draft, text]) => {
          localStorage.setItem('coordinator-saga', draft);
          localStorage.setItem('coordinator-saga-versions', JSON.stringify([{ text, at: 1 }]));
        },
        [stored('main.ts', "It expires\u2028throw new Error('ran')"), stored('earlier.ts', 'Finance voids it')],
      );

      await open(SAGA);
      await verdict(page, UNDECLARED);
      const migrated = await source(page);
      assert.ok(migrated.startsWith(TYPESCRIPT));
      assert.match(migrated, /^\/\/ - release undoes reserve\n.*no-compensation \(charge\):\n\/\/ +It expires/m);
      await page.reload();
      await showsSource(page, migrated);

      const declared = `${migrated}\n${filled(await copyDeclaration(page))}`;
      await setSource(page, declared);
      await verdict(page, DEFECTS);
      await page.reload();
      await showsSource(page, declared);

      await button(page, 'Files').click();
      await button(page, /^earlier\.ts/).click();
      await verdict(page, UNDECLARED);
      assert.match(await source(page), /^\/\/ +Finance voids it$/m);
    },
    STILL,
  );

  test(
    'a Step Functions definition inside a function gets a note',
    async ({ page, open }) => {
      const note = findings(page).locator('.saga-card', { hasText: 'A Step Functions definition starts here' });
      await open(SAGA);
      await page.getByLabel(/^Paste a Step Functions/).waitFor();
      await paste(page, TYPESCRIPT);
      await verdict(page, UNDECLARED);
      assert.equal(await note.count(), 0);

      await paste(
        page,
        TYPESCRIPT.replace('\n', "\n  const flow = { StartAt: 'A', States: { A: { Type: 'Succeed' } } };\n"),
      );
      await button(note, /line 2$/i).waitFor();
    },
    STILL,
  );

  test(
    'on a phone, neither the declaration nor the failure table is clipped',
    async ({ page, open }) => {
      await open(`${SAGA}/javascript`);
      await openRow(page).waitFor();
      assert.deepEqual(await clipped(page.locator('main, .saga-failures')), []);

      await paste(page, TYPESCRIPT);
      await page.getByRole('group', { name: 'Declaration' }).waitFor();
      assert.deepEqual(await clipped(page.locator('main, .saga-code')), []);
    },
    { ...STILL, ...DEVICES.phone },
  );
});
