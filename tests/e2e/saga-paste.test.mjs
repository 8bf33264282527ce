// Check my saga with pasted functions that do not declare their steps. If `COORDINATOR` names the CLI, the CLI checks the copied tests.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inflateRawSync } from 'node:zlib';
import { assertAccessible } from './harness/axe.mjs';
import { markedLines, setSource } from './harness/editor.mjs';
import { sharedLink } from './harness/header.mjs';
import { DEVICES, clipped } from './harness/layout.mjs';
import { PASTED } from './harness/pasted.mjs';
import { eventually } from './harness/patience.mjs';
import { button, stage } from './harness/play.mjs';
import { STILL, showsSource } from './harness/programs.mjs';
import { DEFECTS, GUESSED, SAGA, calls, failures, findings, openRow, paste, verdict } from './harness/saga.mjs';
import { suite } from './harness/suite.mjs';

const SOUND = `async function pay(order) {
  if (false) {
    console.info(order.id);
  }
  try {
    await payments.charge(order.id, 'hunter2');
  } catch (error) {
    await payments.refund(order.id).catch(() => operators.alert(order.id));
    throw error;
  }
}
`;
const METHODS = `  async cancel(id: string) {
    await this.rooms.release(id);
  }

  async book(id: string) {
    await this.rooms.reserve(id);
    await this.cards.charge(id);
  }
`;
const DOUBTFUL = `async function sell(order) {
  await db.one('SELECT price FROM shows');
  await file.seek(0);
  await axios.post('/payments', order.id);
  await tickets.create(order.id);
}
`;

const caveat = (page) => findings(page).getByText('This result rests on proposed roles.');
const unsettled = (page) => verdict(page, 'Confirm the roles to finish the check');
/** Waits for the best result of pasted code, which has no tick. */
const finished = (page) => page.locator('h1.tried, h1.limit').filter({ hasNotText: /^Confirm the roles/ }).waitFor();

async function accept(page, reason) {
  await button(page, 'Accept this risk…').click();
  await page.getByLabel('Why is this risk acceptable?').fill(reason);
  await button(page, /^Accept$/).click();
  await page.getByRole('list', { name: 'Accepted defects' }).getByText(reason).first().waitFor();
}

async function start(page, open, text) {
  await open(SAGA);
  await page.getByLabel(/^Paste a Step Functions/).fill(text);
  await button(page, /^Check$/).click();
}

/** Pastes the first example of the manual, and compares the headline and the table with those that it quotes. */
async function checkManual(page) {
  const manual = readFileSync(new URL('../../docs/saga-paste.md', import.meta.url), 'utf8');
  const [, source, headline, table] = manual.match(/```python\n(.*?)```\s+The page answers "(.*?)".*?\n\n(.*?)\n\n/s);
  const quoted = table.split('\n').slice(2).flatMap((row) => row.slice(2, -2).split(' | '));

  await paste(page, source);
  await showsSource(page, source);
  await verdict(page, headline);
  await eventually(async () => {
    const cells = await failures(page).locator('.saga-case > *').allTextContents();
    // A cell starts with the name of its column, for the layout in which the rows are stacked.
    assert.deepEqual(cells.map((cell) => cell.replace(/^(\S+: |The caller gets )/, '')), quoted);
  });
}

/** Returns the text in a link, including that of the compressed parts, wherever they start. */
function contents(link) {
  const codes = link.split('#')[1].match(/[\w-]+/g).flatMap((it) => [0, 1, 2, 3].map((start) => Buffer.from(it.slice(start), 'base64url')));
  const inflated = (bytes) => {
    try {
      return inflateRawSync(bytes);
    } catch {
      return '';
    }
  };
  return codes.flatMap((bytes) => [bytes, ...Array.from(bytes, (_, start) => inflated(bytes.subarray(start)))]).join('');
}

/** Copies the test, runs the commands that the page shows, and compares their result with the page's. */
async function checkCopiedTest(page, status) {
  const headline = await page.locator('h1.answer').textContent();
  await button(page, 'Copy as a test').click();
  await page.getByText('Copied the test.').waitFor();
  const test = await page.evaluate(() => navigator.clipboard.readText());
  assert.match(test, /Pasted\(/);
  const [create, check] = (await findings(page).locator('pre').allTextContents()).map((it) => it.split(' ').slice(1));
  await button(page, 'Back to the findings').click();
  const cli = process.env.COORDINATOR;
  if (!cli) return;
  const cwd = mkdtempSync(join(tmpdir(), 'coordinator-'));
  try {
    spawnSync(cli, create, { cwd });
    writeFileSync(join(cwd, check.at(-1)), test);
    const result = spawnSync(cli, check.toSpliced(2, 0, '--json'), { cwd, encoding: 'utf8' });
    assert.equal(result.status, status, result.stderr);
    const [machine] = JSON.parse(result.stdout).machines;
    assert.equal(machine.headline, headline);
    assert.equal(machine.defects.length > 0, (await failures(page).locator('.is-harmful').count()) > 0);
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

suite('a pasted function', (test) => {
  test('a function that contains a Step Functions definition keeps its verdict, and gets a note about the definition', async ({ page, open }) => {
    const note = findings(page).getByText('A Step Functions definition starts here');
    await start(page, open, SOUND);
    await unsettled(page);
    assert.equal(await note.count(), 0);

    const definition = "  const flow = { StartAt: 'A', States: { A: { Type: 'Succeed' } } };\n";
    await paste(page, SOUND.replace('\n', `\n${definition}`));
    await note.waitFor();
    await unsettled(page);
    await button(findings(page).locator('.saga-card', { hasText: 'starts here' }), /line 2$/i).waitFor();
  });

  test('pasted JavaScript, TypeScript and Python functions get findings without any edit', async ({ page, open }) => {
    await start(page, open, PASTED['booking.py']);
    await button(page, /^Download Python/).click();
    await verdict(page, DEFECTS);
    await checkManual(page);
    for (const [name, text] of Object.entries(PASTED)) {
      await paste(page, text);
      await showsSource(page, text);
      await verdict(page, DEFECTS);
      await caveat(page).waitFor();
      const language = { js: 'JavaScript', ts: 'TypeScript', py: 'Python' }[name.slice(-2)];
      await page.getByText(`, ${language}. Its calls are replaced`).waitFor();
      await openRow(page).locator('td .violation').first().waitFor();
      await eventually(async () => assert.equal((await markedLines(page, 'crashed')).length, 1));
      await checkCopiedTest(page, 1);
    }
    await assertAccessible(page);
    await page.getByRole('group', { name: 'Only you can check these' }).waitFor();
    await button(failures(page), /^Nothing fails/).click();
    await button(openRow(page), /^Nothing fails/).waitFor();
    await button(page, 'Watch it').click();
    await stage(page).waitFor();
  }, STILL);

  test('a pasted function is marked experimental, and the page asks to confirm the guessed roles behind its defects', async ({ page, open }) => {
    await start(page, open, DOUBTFUL);
    await verdict(page, GUESSED);
    await page.locator('h1.limit').waitFor();
    await page.getByText('Experimental', { exact: true }).waitFor();
    await findings(page).getByText('Taken to leave nothing to undo: db.one (a SELECT, line 2).').waitFor();
    await failures(page).getByRole('columnheader', { name: 'axios.post /payments' }).waitFor();
    await assertAccessible(page);

    const seek = page.getByRole('group', { name: 'Guessed roles' }).getByLabel(/^file\.seek/);
    await seek.selectOption({ label: 'Cannot fail, has no effect' });
    await seek.waitFor({ state: 'detached' });
    await verdict(page, GUESSED);
    await button(page, 'Keep these roles').click();
    await verdict(page, DEFECTS);
  }, STILL);

  test('a pasted function is fully checked only after its roles are confirmed, and each function needs its own confirmation', async ({ page, open, browserContext }) => {
    await start(page, open, SOUND);
    await verdict(page, 'Confirm the roles to finish the check');
    const other = await (await browserContext()).newPage();
    const link = await sharedLink(page);
    assert.match(contents(link), /payments\.refund/);
    assert.doesNotMatch(contents(link), /hunter2|order\.id|await /);
    await other.goto(link);
    await other.locator('h1.limit').waitFor();

    await button(page, 'Review the roles').press('Enter');
    await calls(page).and(page.locator(':focus')).waitFor();
    await button(page, 'These are right').press('Enter');
    await finished(page);
    await page.reload();
    await finished(page);
    await showsSource(page, SOUND);
    assert.equal(await page.locator('h1.none').count(), 0);
    await checkCopiedTest(page, 0);
    await button(page, 'What was checked').click();
    await findings(page).getByText(/line 3\b/i).waitFor();
    await button(page, 'Back to the findings').click();

    for (const text of [SOUND.replace('pay(', 'tip('), SOUND.replaceAll('order', 'bill')]) {
      await setSource(page, text);
      await unsettled(page);
      await caveat(page).waitFor();
      await setSource(page, `// An edit.\n${SOUND}`);
      await finished(page);
    }
  }, STILL);

  test('typed text survives a reload, and editing every call keeps an accepted risk but resets the confirmation of the roles', async ({ page, open }) => {
    const text = 'async function pay(order) {\n  await stock.reserve(order.id);\n  await payments.charge(order.id);\n}\n';
    await open(SAGA);
    await page.getByLabel(/^Paste a Step Functions/).fill(text);
    await page.reload();
    await eventually(async () => assert.equal(await page.getByLabel(/^Paste a Step Functions/).inputValue(), text));
    await button(page, /^Check$/).click();
    await accept(page, 'Finance reconciles it');
    await button(page, 'Review the roles').click();
    await button(page, 'These are right').click();
    await caveat(page).waitFor({ state: 'detached' });
    await setSource(page, text.replaceAll('order.id', 'order.id, order.total'));
    await caveat(page).waitFor();
    await findings(page).getByText('Finance reconciles it').first().waitFor();

    await failures(page).getByLabel('Role of stock.reserve').selectOption({ label: 'Leaves nothing to undo' });
    await findings(page).getByText(/^Calls taken as harmless: stock\.reserve/).waitFor();
  }, STILL);

  test('another function of the file can be chosen after the first choice could not be checked', async ({ page, open }) => {
    const sums = Array.from({ length: 251 }, (_, index) => `    format${index}(id);\n`).join('');
    await start(page, open, `${METHODS}\n  async large(id: string) {\n${sums}  }\n`);
    await button(page, /large, line 10$/).click();
    await verdict(page, 'The file cannot be checked');
    await page.reload();
    await verdict(page, 'The file cannot be checked');
    await button(page, /book, line 5$/).click();
    await verdict(page, DEFECTS);
  }, STILL);

  test('on a phone, a function is chosen among several, its accepted risk survives a reload, and its roles can be edited', async ({ page, open }) => {
    await start(page, open, METHODS);
    await verdict(page, 'Which function is the saga?');
    await button(page, /book, line 5$/).tap();
    await accept(page, 'It "expires"');
    assert.deepEqual(await clipped(page.locator('main, .saga-failures')), []);
    await page.reload();
    await findings(page).getByText('It "expires"').first().waitFor();
    await button(page, 'Withdraw').first().tap();
    await page.getByRole('list', { name: 'Accepted defects' }).waitFor({ state: 'detached' });
    await verdict(page, DEFECTS);
    await button(page, 'Review the roles').tap();
    for (const call of [/^rooms\.reserve/, /^cards\.charge/]) await calls(page).getByLabel(call).selectOption({ label: 'Leaves nothing to undo' });
    await button(page, 'Findings').tap();
    await findings(page).getByText(/no call has an effect/i).first().waitFor();
  }, { ...STILL, ...DEVICES.phone });

  test('the findings name a compensation that only logs, because the check replaces it with a stub that succeeds', async ({ page, open }) => {
    await start(page, open, `async function refund(order) { console.warn('cannot refund'); }
async function checkout(order) {
  try {
    await payments.charge(order.id);
    await shipping.create(order.id);
  } catch (error) {
    await refund(order.id);
    throw error;
  }
}`);
    await findings(page).getByText(/^Replaced by stand-ins, .*: refund\.$/).waitFor();
  }, STILL);
});
