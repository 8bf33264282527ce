// Follows the manual's tutorials for the browser, and compares the page with their quotations.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { openShare } from './harness/header.mjs';
import { eventually } from './harness/patience.mjs';
import { button, endsAs, link as linkNamed, onStage, stage, step, tab as tabNamed } from './harness/play.mjs';
import { STILL, check } from './harness/programs.mjs';
import { suite } from './harness/suite.mjs';
import { TASK_TUTORIAL, checkFirstAttempt, checkFix } from './harness/task-tutorial.mjs';
import {
  abortAlone,
  askWhy,
  crashCheckout,
  restartCheckout,
  showVotes,
  tryAbortAndReturn,
  tryPaxosCommit,
  trySaga,
  watchMistakeAndUndo,
} from './harness/tutorial.mjs';

const TEXT = readFileSync(new URL('../../docs/tutorial-break-a-protocol.md', import.meta.url), 'utf8');
const matches = (pattern) => [...TEXT.matchAll(pattern)].map(([, text]) => text);

suite('the first tutorial', (test) => {
  test(
    'the steps and quotations of the tutorial on breaking a protocol match the page',
    async ({ page, context, open }) => {
      const quotations = matches(/^> (.+)/gm);
      const quotedSteps = [
        showVotes,
        crashCheckout,
        askWhy,
        (page) => tryAbortAndReturn(page).then(() => abortAlone(page)),
        (page) => watchMistakeAndUndo(page).then(() => tryPaxosCommit(page)),
        trySaga,
      ];
      assert.equal(quotations.length, quotedSteps.length);
      assert.deepEqual(matches(/\*(.+?)\*/g), [
        'Saga', // Only on a phone.
        "Why can't they just decide?",
        'Abort anyway?',
        'Back to your run',
        'Rules',
        'Abort alone',
        'Watch it break',
        'Back to your run',
        'Undo',
        'Story',
        'Same crash in Paxos Commit',
        'Saga',
        'Restart Checkout',
        'Share',
        'Copy link',
        'Embed',
        'Save as HTML',
      ]);

      await open(new URL(matches(/`(http:.+?)`/g)[0]).hash);
      for (const [index, follow] of quotedSteps.entries()) {
        await follow(page);
        await page.getByRole('main').getByText(quotations[index]).filter({ visible: true }).first().waitFor();
      }
      await restartCheckout(page);
      const shown = { step: await step(page), stage: await onStage(page) };

      const clipboard = () => page.evaluate(() => navigator.clipboard.readText());
      await page.evaluate(() => navigator.clipboard.writeText(''));
      await button(await openShare(page), 'Copy link').click();
      await eventually(async () => assert.match(await clipboard(), /#\/play\//));
      const link = await clipboard();
      await button(page, 'Embed').click();
      await button(page, 'Save as HTML').waitFor();

      const tab = await context.newPage();
      await tab.goto(link);
      await endsAs(tab, 'Completed');
      await eventually(async () => assert.deepEqual({ step: await step(tab), stage: await onStage(tab) }, shown));
    },
    { permissions: ['clipboard-read', 'clipboard-write'] },
  );
});

suite('the tutorial on solving a task', (test) => {
  test(
    'the first attempt of the task tutorial fails and its fix passes, with the messages that the tutorial quotes',
    async ({ page, open }) => {
      const [failure, pass] = [...TASK_TUTORIAL.matchAll(/^> (.+)/gm)].map(([, text]) => text);
      await open('lab.html');
      await linkNamed(page, 'Task 1 in JavaScript').click();

      await checkFirstAttempt(page);
      await check(page).getByText(failure).waitFor();
      await button(page, 'Watch it happen').click();
      await stage(page).waitFor();
      await tabNamed(page, 'Rules').click();
      await button(page, 'Show a hint').click();

      await checkFix(page);
      await check(page).getByText(pass).waitFor();
    },
    STILL,
  );
});
