// Tabs share the Lab's storage. A reload must restore a text together with its own stage.
import assert from 'node:assert/strict';
import { editor, setSource, source } from './harness/editor.mjs';
import { eventually } from './harness/patience.mjs';
import { button } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const stored = (page, key) => page.evaluate((key) => localStorage.getItem(key), key);

suite('the Lab in two tabs', (test) => {
  test('with two tabs open, a source is always saved together with the Lab stage that it belongs to', async ({
    page,
    open,
    url,
  }) => {
    await open('lab.html#/lab/');
    const other = await page.context().newPage();
    await other.goto(`${url}lab.html#/stage/collect-votes`);
    await button(other, 'Leave this stage').waitFor();
    const write = async (tab, text, stage) => {
      await setSource(tab, text);
      await eventually(async () => {
        for (const reader of [page, other]) {
          assert.equal(await stored(reader, 'coordinator-lab'), text);
          assert.equal(await stored(reader, 'coordinator-lab-stage'), stage);
        }
      });
    };
    await write(other, 'first answer', 'collect-votes');
    await write(page, 'my own protocol', '');
    await write(other, 'second answer', 'collect-votes');

    await page.reload();
    await eventually(async () => assert.equal(await source(page), 'my own protocol'));
    assert.deepEqual([page.url(), other.url()], [`${url}lab.html#/lab/own`, `${url}lab.html#/stage/collect-votes`]);

    // Without a fragment, the Lab opens the document that was saved last. Switching to one saves it too.
    assert.equal(await stored(page, 'coordinator-lab-solution-collect-votes'), 'second answer');
    await write(other, 'later answer', 'collect-votes');
    await page.goto('about:blank');
    await open('lab.html');
    await button(page, 'Leave this stage').waitFor();
    assert.equal(await source(page), 'later answer');

    // Leaving the stage restores the user's own program, and the other tab keeps its newer solution.
    await write(other, 'third answer', 'collect-votes');
    await button(page, 'Leave this stage').click();
    await button(page, 'Leave this stage').waitFor({ state: 'detached' });
    assert.equal(await source(page), 'my own protocol');
    assert.equal(await source(other), 'third answer');
    assert.equal(await stored(page, 'coordinator-lab-solution-collect-votes'), 'third answer');
  });

  for (const [name, address, key] of [
    ['a stage', 'lab.html#/stage/collect-votes', 'coordinator-lab'],
    ['a saga', 'lab.html#/saga/order', 'coordinator-saga'],
  ]) {
    test(`${name} shows the edits of another tab, and a conflicting edit is saved as a backup`, async ({
      page,
      open,
      url,
    }) => {
      await open(address);
      const other = await page.context().newPage();
      await other.goto(url + address);
      if (key === 'coordinator-lab') for (const tab of [page, other]) await button(tab, 'Leave this stage').waitFor();
      await setSource(other, 'other tab');
      await eventually(async () => assert.equal(await source(page), 'other tab'));

      // A tab gets no event for its own write. The edit follows at once, because the Lab also reads storage after a pause.
      await editor(page).evaluate(({ editorView }, key) => {
        localStorage.setItem(key, 'missed');
        editorView.dispatch({ changes: { from: 0, to: editorView.state.doc.length, insert: 'this tab' } });
      }, key);
      await page.getByText(/^This document was also changed in another tab/).waitFor();
      assert.match(await stored(page, key.replace('coordinator-', 'coordinator-history-')), /missed/);
    });
  }
});
