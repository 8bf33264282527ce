// The steps of `site.mjs` in Check my saga.
import { createHash } from 'node:crypto';
import { button } from '../../e2e/harness/play.mjs';
import { file, showsSource } from '../../e2e/harness/programs.mjs';
import { DEFECTS, PASSED, SAGA, findings, pick, verdict } from '../../e2e/harness/saga.mjs';
import { fixture, input, open, page, read, share, sources } from './visitor.mjs';

/** Shares a finding in code and an open question. Leaves the code and a definition with answers as earlier versions. */
export async function saga() {
  await open(SAGA);
  await pick(page, input('defect.mjs'));
  await verdict(page, DEFECTS);
  await share('code');

  await pick(page, fixture('sagas/open.asl.json'));
  await verdict(page, 'The verdict depends on 2 questions');
  await share('questions');
  const answer = (/** @type {string} */ name) =>
    button(page.getByRole('group', { name: 'Question' }).first(), name).click();
  await answer('No');
  await verdict(page, 'The verdict depends on 1 question');
  await answer('Yes');
  await verdict(page, DEFECTS);
  await button(page, 'What was checked').click();
  await page.getByLabel('Failing compensations').selectOption('2');
  await page.getByLabel(/^Strict/).check();
  await page.getByLabel(/^Outage/).uncheck();
  await page.waitForFunction(() => localStorage.getItem('coordinator-saga')?.includes('"outage":false'));
  await page.locator('.is-stale').first().waitFor({ state: 'detached' });
  await share('saga');
}

/**
 * Accepts the selected defect or caveat, which must be the only one.
 * @param {string} reason
 * @param {string} headline The verdict that follows.
 */
async function accept(reason, headline = 'This saga has 1 accepted defect') {
  await button(page, 'Accept this risk…').click();
  await page.getByLabel('Why is this risk acceptable?').fill(reason);
  await button(page, 'Accept').click();
  await verdict(page, headline);
}

/** Shares an accepted defect of a definition, and leaves that definition open. */
export async function acceptances() {
  await open(SAGA);
  await pick(page, fixture('sagas/invoice.asl.json'));
  await showsSource(page, read('sagas/invoice.asl.json'));
  await page.locator('.is-stale').first().waitFor({ state: 'detached' });
  await accept('Finance voids invoices by hand', 'The verdict depends on 1 question');
  await share('accepted');
  sources[SAGA] = read('sagas/invoice.asl.json');
}

/** Shares a pass with cautions. */
export async function cautions() {
  await open(SAGA);
  await pick(page, input('cautions.mjs'));
  await findings(page).getByRole('group', { name: 'Only you can check these' }).waitFor();
  await share('cautions');
}

/** Shares a check whose link has room only for the number of its caveats. Clears the storage, which would hold the padding. */
export async function omittedCaveats() {
  // Hashes do not compress, so these answers exceed the limit of an attachment.
  const tasks = Array.from({ length: 500 }, (_, index) => createHash('sha256').update(String(index)).digest('hex'));
  const answers = `version: 1\nanswers:\n  StateMachine:\n${tasks.map((task) => `    ${task} has an effect: no\n`).join('')}`;

  await open(SAGA);
  await pick(page, fixture('sagas/ticket.asl.json'), file('ticket.asl.json.assumptions.yaml', answers));
  await verdict(page, /^The verdict depends on /);
  await share('omittedCaveats');

  await open('learn/index.html');
  await page.evaluate(() => [localStorage, sessionStorage].forEach((storage) => storage.clear()));
}

/** Shares a check with caveats of several kinds. Leaves a definition with an accepted caveat as an earlier version. */
export async function caveats() {
  const placeholder = page.getByRole('list', { name: 'Caveats' }).getByText('REPLACE_WITH_YOUR_TOPIC_ARN').first();
  await open(SAGA);
  // The stored definition also breaks the specification, which is an error.
  await pick(page, file('caveats.asl.json', read('sagas/caveats.asl.json').replace(', "Output": {}', '')));
  await placeholder.waitFor();
  await share('caveats');

  // Under another name, the field is not also compared with that of the step.
  const ticket = read('sagas/ticket.asl.json').replace('"ticketId.$": "$.ticketID"', '"id.$": "$.ticketID"');
  await pick(page, file('ticket.asl.json', ticket));
  await placeholder.waitFor({ state: 'detached' });
  await accept('The API always sets it', PASSED);
}

/** Leaves text in the paste box. */
export async function typing() {
  await open(SAGA);
  await button(page, 'Files').click();
  await button(page, 'Paste another definition').click();
  await page.getByPlaceholder(/^Paste JSON/).fill('def unfinished(order):');
  await page.waitForFunction(() => sessionStorage.getItem('coordinator-tab-memory-1')?.includes('def unfinished'));
}
