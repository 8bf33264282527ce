// Check my saga: opening a definition, its findings and assumptions, and sharing a run.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { editor, markedLines, paste as pasteInto, select, selection, setSource } from './harness/editor.mjs';
import { downloadAs, goTo, sharedLink } from './harness/header.mjs';
import { PHONE } from './harness/layout.mjs';
import { eventually } from './harness/patience.mjs';
import { button, choose, fragment, link, process, seek, showPanel, stage, step } from './harness/play.mjs';
import { STILL, download, file, showsSource } from './harness/programs.mjs';
import { DEFECTS, PASSED, SAGA, cards, findings, pick, template, verdict } from './harness/saga.mjs';
import { suite } from './harness/suite.mjs';

const ORDER = template('order.saga.yaml');
const ARN = 'arn:aws:lambda:eu-west-1:123456789012:function:';
const TRIP = template('step-functions.asl.json').replace(/\$\{(\w+)\}/g, `${ARN}$1`);
const ALERT = /^The verdict depends on /;
const MARKUP = '<img src=x onerror=alert(1)>';

const drop = (target, name, text) =>
  target.evaluate(
    (element, [name, text]) => {
      const dataTransfer = new DataTransfer();
      dataTransfer.items.add(new File([text], name));
      element.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true }));
    },
    [name, text],
  );

suite('saga definitions in the Lab', (test) => {
  test('a dropped saga file shows its first defect, is checked again after an edit, and is never sent to a server', async ({
    page,
    open,
  }) => {
    const requests = [];
    page.context().on('request', (it) => requests.push(`${it.method()} ${it.url()}`));
    await open('lab.html#/lab/');
    await page.getByLabel('Language').selectOption('Saga');
    await drop(page.getByLabel(/^Paste a Step Functions/), 'trip.asl.json', TRIP);
    await showsSource(page, TRIP);
    await cards(page)
      .first()
      .getByText(/stays? applied: the timeout of BookHotel is not caught/)
      .waitFor();
    await page.locator('.editor .is-cause').waitFor();
    const [line] = await markedLines(page, 'is-cause');
    await button(cards(page).first(), `Line ${line}`).click();
    await eventually(async () => assert.match(await selection(page), /BookHotel/));
    await button(page, 'Watch this run').click();
    await eventually(async () => assert.ok((await step(page)) > 0));
    await button(page, 'Back to the findings').click();

    await setSource(page, TRIP.replace('States.TaskFailed', 'States.ALL'));
    await verdict(page, ALERT);
    await setSource(page, TRIP);
    assert.equal(await page.getByRole('heading', { name: ALERT }).count(), 0, 'the old verdict is withdrawn at once');
    await verdict(page, DEFECTS);
    await button(page, 'What was checked').click();
    await page.getByLabel('Failing steps').selectOption('0');
    await findings(page).getByText('No forward task fails').waitFor();
    await verdict(page, 'This check lets no step fail');
    assert.deepEqual(
      requests.filter((it) => !it.startsWith('GET ') || /Book|trip/.test(it)),
      [],
    );
  });

  test(
    'a saga that is pasted over the source gets neither the name nor the answers of the one before',
    async ({ page, open }) => {
      const question = page.getByRole('group', { name: 'Question' });
      const sound = TRIP.replace('States.TaskFailed', 'States.ALL');
      await open(SAGA);
      await pick(page, file('mine.asl.json', sound));
      await button(question, 'Yes').click();
      await question.waitFor({ state: 'detached' });

      await select(page, 0, sound.length);
      await pasteInto(editor(page), sound.replaceAll('Hotel', 'Room'));
      await question.waitFor();
      await page
        .getByText(/^saga\.json, /)
        .first()
        .waitFor();
    },
    STILL,
  );

  test(
    'a dropped Windows-1252 file is refused, and replaces nothing',
    async ({ page, open }) => {
      await open(`${SAGA}/order`);
      await verdict(page, PASSED);
      await findings(page).evaluate(
        (element, bytes) => {
          const dataTransfer = new DataTransfer();
          dataTransfer.items.add(new File([new Uint8Array(bytes)], 'stay.saga.yaml'));
          element.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true }));
        },
        [...Buffer.from(`# Stay\r\n# Séjour\r\n${ORDER}`, 'latin1')],
      );
      await page.getByText(/Could not open stay\.saga\.yaml\. Line 2: .* save the file as UTF-8/).waitFor();
      await showsSource(page, ORDER);
    },
    STILL,
  );

  test(
    'assumptions are edited, saved, loaded again and kept over a reload',
    async ({ page, open }) => {
      await open(SAGA);
      const fixed = TRIP.replace('States.TaskFailed', 'States.ALL');
      await pick(page, file('trip.asl.json', fixed));
      await verdict(page, ALERT);
      await button(page, 'What was checked').click();
      const role = page.getByLabel('Role: CancelHotel');
      await role.selectOption('No effect');
      await verdict(page, DEFECTS);
      await assertAccessible(page);
      const saved = await download(page, button(page, 'Save the assumptions'));
      assert.equal(saved.name, 'trip.asl.json.assumptions.yaml');
      await page.reload();
      await showsSource(page, fixed);
      await verdict(page, DEFECTS);

      await button(page, 'What was checked').click();
      await button(page, 'Reset to inferred').click();
      await verdict(page, ALERT);
      await drop(findings(page), saved.name, saved.text);
      await verdict(page, DEFECTS);
      assert.equal(await role.inputValue(), 'No effect');
      await pick(page, file('other.json', fixed), file('other.json.assumptions.yaml', 'version: 1\nmachine:\n'));
      await verdict(page, 'The assumptions file cannot be read');
    },
    STILL,
  );

  test(
    'an invalid saga file gets an error with its line, and the previous source can be restored',
    async ({ page, open }) => {
      await open(`${SAGA}/order`);
      await verdict(page, PASSED);
      await eventually(async () => assert.equal(await fragment(page), '#/saga'));
      const mine = `${ORDER}# Mine.\n`;
      await setSource(page, mine);
      await pick(page, file('bad.json', TRIP.replace('"Next": "Booked"', '"Next": "Nowhere"')));
      await findings(page)
        .getByText(/Nowhere/)
        .waitFor();
      await button(findings(page), /^Line/).click();
      await eventually(async () => assert.match(await selection(page), /Nowhere/));
      assert.equal((await markedLines(page, 'has-error')).length, 1);
      await pick(page, file('picture.png', 'PNG\0\0'));
      await page.getByText(/Could not open picture\.png\. .* save the file as UTF-8/).waitFor();

      await page.reload();
      await button(page, 'Files').click();
      await page.getByRole('button', { name: /^saga\.yaml, / }).click();
      await showsSource(page, mine);
      await button(page, 'Files').click();
      assert.deepEqual(await download(page, button(page, 'Save as saga.yaml')), { name: 'saga.yaml', text: mine });
    },
    STILL,
  );

  test(
    'each state machine of a file has its own result',
    async ({ page, open }) => {
      const machine = (definition) => ({
        Type: 'AWS::Serverless::StateMachine',
        Properties: { Definition: definition },
      });
      const task = { Type: 'Task', Resource: `${ARN}report`, End: true };
      const query = { StartAt: 'GetReport', States: { GetReport: task } };
      await open(SAGA);
      await pick(
        page,
        file(
          'template.json',
          JSON.stringify({ Resources: { Report: machine(query), Trip: machine(JSON.parse(TRIP)) } }),
        ),
      );
      await cards(page)
        .getByText(/BookHotel/)
        .first()
        .waitFor();
      await page.getByLabel('State machine (0 of 2 passed)').selectOption('Report: not a saga');
      await verdict(page, 'This does not look like a saga');
    },
    STILL,
  );

  test(
    'a shared link has the model, fixes and assumptions but no ARN, and markup in a step name stays plain text',
    async ({ page, open, browserContext }) => {
      await open(SAGA);
      await pick(page, file('secret-name.json', TRIP.replaceAll('"BookHotel"', JSON.stringify(`BookHotel ${MARKUP}`))));
      await cards(page).getByText(MARKUP).first().waitFor();
      const url = await sharedLink(page, /but not your file/);

      const other = await (await browserContext()).newPage();
      await other.goto(url);
      await cards(other).getByRole('button', { name: MARKUP, pressed: true }).waitFor();
      await other
        .getByRole('region', { name: 'Steps' })
        .getByRole('button', { name: /^BookFlight,.*stays applied/ })
        .waitFor();
      assert.equal(await editor(other).count(), 0);
      await cards(other)
        .getByText(/^Fix: .*Catch/)
        .waitFor();
      await button(other, 'What was checked').click();
      await other.getByRole('table', { name: 'Assumptions' }).getByText('Undoes BookFlight').waitFor();
      await button(other, 'Back to the findings').click();
      const { text } = await downloadAs(other, 'JSON file of the run');
      assert.ok(text.includes('BookFlight'));
      assert.doesNotMatch(text, /arn:|123456789012|secret-name|Books a flight/);

      await button(other, 'Watch this run').click();
      await seek(other, 1);
      await choose(other, process(other, 's1'), /^Crash here/);
      await other.getByText('You have changed this run').waitFor();
      await link(other, 'Play').click();
      await showPanel(other, 'Verdict');
      await link(other, 'Check every failure').waitFor();
      await other.goto(
        other
          .url()
          .replace('#/play/', '#/check/')
          .replace(/[@?].*/, ''),
      );
      await link(other, 'Open its steps and findings in the Lab').waitFor();
      await other.getByRole('button', { name: /^Is it safe/ }).click();
      await verdict(other, DEFECTS);
      for (const one of [page, other]) assert.equal(await one.locator('img[src=x]').count(), 0);
    },
    STILL,
  );

  test(
    'a defect that appears only with changed settings is kept after a visit to Play and in a shared link',
    async ({ page, open, browserContext }) => {
      const source =
        'version: 1\ndefaults: { timeout: 30s, retries: 1 }\nsteps:\n  Reserve: { compensation: Release }\n  Pay: { compensation: Refund }\n';
      await open('lab.html#/lab/');
      await drop(editor(page), 'fragile.yaml', source);
      await button(page, 'Open it in Check my saga').click();
      await verdict(page, ALERT);
      await button(page, 'What was checked').click();
      await page.getByLabel(/^Strict/).check();
      await page.getByLabel('Failing compensations').selectOption('2');
      await verdict(page, DEFECTS);
      await link(page, 'Play').click();
      await page.waitForURL(/#\/play\//);
      await goTo(page, 'Lab');
      await link(page, 'Check my saga').click();
      await showsSource(page, source);
      await verdict(page, DEFECTS);
      const url = await sharedLink(page, /but not your file/);

      await drop(findings(page), 'notes.txt', 'Milk\nEggs\n');
      await page.getByText(/^Replaced fragile\.yaml/).waitFor();
      await button(page.getByRole('alert'), 'Undo').click();
      await showsSource(page, source);

      const other = await (await browserContext()).newPage();
      await other.goto(url);
      await verdict(other, DEFECTS);
    },
    STILL,
  );

  test(
    'a search that is stopped gives no verdict',
    async ({ page, open }) => {
      const steps = Array.from({ length: 24 }, (_, index) => `  Do${index}: { after: [], compensation: Undo${index} }`);
      await open(SAGA);
      await pick(
        page,
        file('wide.yaml', `version: 1\ndefaults: { timeout: 30s, retries: 2 }\nsteps:\n${steps.join('\n')}`),
      );
      await button(page, 'Stop').click();
      await verdict(page, 'The check stopped before it had tried every run');
    },
    STILL,
  );

  test(
    'a phone shows one pane at a time',
    async ({ page, open }) => {
      await open(`${SAGA}/parallel`);
      await button(page, 'Apply fix').waitFor();
      await button(page, 'Watch this run').tap();
      await stage(page).waitFor();
      await button(page, 'Back to the findings').tap();
      await button(cards(page).first(), /^Line/).tap();
      await eventually(async () => assert.notEqual(await selection(page), ''));
      assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 390);
    },
    { ...STILL, hasTouch: true, viewport: PHONE.viewport },
  );
});
