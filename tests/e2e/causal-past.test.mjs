// What a process can know at a step.
import assert from 'node:assert/strict';
import { assertAccessible } from './harness/axe.mjs';
import { PHONE } from './harness/layout.mjs';
import { eventually, settled } from './harness/patience.mjs';
import { button, choose, process } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const words = (page) => page.getByText(/^\w+ (cannot yet know|could already know) /);
const tells = (page, expected) => eventually(async () => assert.equal(await words(page).textContent(), expected));
/** The step at which a decision is made and no participant has heard of it. */
const DECIDED = '#/play/2pc-commit@23';

suite('what a process can know', (test) => {
  test('is asked for in its menu, and stays while the run goes on', async ({ page, open }) => {
    await open(DECIDED);
    await choose(page, process(page, 'p2'), 'Show only the events it could know about');
    await tells(page, 'Payment cannot yet know that Checkout decided to commit or that Inventory and Shipping voted YES.');
    await settled(page);
    await assertAccessible(page);
    await page.keyboard.press('End');
    await tells(page, 'Payment cannot yet know that Inventory and Shipping decided to commit.');
    await page.keyboard.press('Escape');
    await words(page).waitFor({ state: 'detached' });
  });

  test('is shown and closed by a key', async ({ page, open }) => {
    await open(DECIDED);
    await page.keyboard.press('k');
    await tells(page, 'Checkout could already know about all decisions and crashes so far.');
    await page.keyboard.press('k');
    await words(page).waitFor({ state: 'detached' });
  });

  test('brings the diagram to the front on a phone', async ({ page, open }) => {
    await open(DECIDED);
    await choose(page, process(page, 'p2'), 'Show only the events it could know about');
    await words(page).waitFor({ state: 'visible' });
    await eventually(async () => assert.ok((await words(page).boundingBox()).y < PHONE.viewport.height));
    await button(page, 'Show all events').click();
    await words(page).waitFor({ state: 'detached' });
  }, PHONE);
});
