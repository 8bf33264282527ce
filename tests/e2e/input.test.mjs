// Pointer input: the wheel and a swipe scroll the page, a press outside a menu only closes it, and fault buttons use the selection.
import assert from 'node:assert/strict';
import { DEVICES, SIZES } from './harness/layout.mjs';
import { block } from './harness/learn.mjs';
import { eventually, settled } from './harness/patience.mjs';
import { button, faultButton, faultChips, menu, message, process, revealFault, stage, step } from './harness/play.mjs';
import { suite } from './harness/suite.mjs';

const SCROLL_PX = 120;

/** Returns the centre of an element. */
async function centre(target) {
  await settled(target.page());
  const { x, y, width, height } = await target.boundingBox();
  return [x + width / 2, y + height / 2];
}

/** Presses the place of an element, whatever covers it. */
async function pressAt(target, { hasTouch }) {
  const { mouse, touchscreen } = target.page();
  const [x, y] = await centre(target);
  await (hasTouch ? touchscreen.tap(x, y) : mouse.click(x, y));
}

/** Scrolls back with the wheel or a finger, starting at a point. */
async function scrollBack(page, [x, y], { hasTouch }) {
  if (!hasTouch) {
    await page.mouse.move(x, y);
    return page.mouse.wheel(0, -SCROLL_PX);
  }

  const session = await page.context().newCDPSession(page);
  const touch = (type, touchPoints) => session.send('Input.dispatchTouchEvent', { type, touchPoints });
  await touch('touchStart', [{ x, y }]);
  for (let moved = 20; moved <= SCROLL_PX; moved += 20) await touch('touchMove', [{ x, y: y + moved }]);
  await touch('touchEnd', []);
}

const chipsAre = (page, pattern) =>
  eventually(async () => assert.match((await faultChips(page).allTextContents()).join(), pattern));

suite('the page', (test) => {
  for (const device of ['laptop', 'phone']) {
    test(
      `the page scrolls when a scroll gesture starts on a lesson's picture on a ${device}`,
      async ({ page, open }) => {
        await open('learn/tasks/coordinator-failure.html#break-1');
        const picture = block(page, 'break-1').locator('.stage-slot');
        await picture.evaluate((slot) => slot.scrollIntoView({ block: 'center', behavior: 'instant' }));

        const before = await centre(picture);
        await scrollBack(page, before, SIZES[device]);
        await eventually(async () => assert.ok((await centre(picture))[1] > before[1] + SCROLL_PX / 2));
      },
      SIZES[device],
    );
  }

  test(
    'no element of the main content except menus and dialogs stops a scroll from reaching the page',
    async ({ page, open }) => {
      const traps = () =>
        [...document.querySelectorAll('main *:not(dialog, [popover])')]
          .filter((element) => getComputedStyle(element).overscrollBehaviorY !== 'auto')
          .map((element) => element.className);

      const places = {
        '#/play/2pc-commit@9/9': '.event-list',
        '#/play/2pc-commit@9/1': '.cards',
        '#/check/2pc': '.check-zone',
        'compare.html#/compare/2pc-commit,3pc': '.stage',
        'lab.html#/lab/2pc': '.cm-scroller',
      };
      for (const [address, content] of Object.entries(places)) {
        await open(address);
        await page.locator(content).first().waitFor();
        assert.deepEqual(await page.evaluate(traps), [], address);
      }
    },
    DEVICES.phone,
  );
});

for (const [name, device] of Object.entries(DEVICES)) {
  suite(`on a ${name}`, (test) => {
    test(
      'a press outside a menu closes the menu without activating the control under the pointer',
      async ({ page, open }) => {
        await open('#/play/2pc-commit@19');
        const power = button(stage(page), 'Crash Checkout');
        const menus = page.locator('[role=menu], :popover-open');
        const cases = [
          [async () => process(page, 'p3'), power],
          [async () => page.locator('.fault-buttons > [popovertarget]'), button(stage(page), 'Crash Inventory')],
          [async () => button(page, 'Menu'), button(page, 'Next beat')],
          [() => revealFault(page, 'Drop'), button(page, 'Add a database')],
        ];

        for (const [opener, beneath] of cases) {
          await pressAt(await opener(), device);
          await menus.waitFor();
          await pressAt(beneath, device);
          await menus.waitFor({ state: 'detached' });

          await settled(page);
          assert.deepEqual(
            [await faultChips(page).count(), await process(page, 'p4').count(), await step(page)],
            [0, 0, 19],
          );
        }

        await pressAt(power, device);
        await chipsAre(page, /^Checkout crashes$/);
      },
      device,
    );

    test(
      'the fault buttons act on the selected message',
      async ({ page, open }) => {
        for (const [fault, chip] of [
          ['Drop', /lost/],
          ['Delay', /delayed/],
          ['Duplicate', /duplicated/],
        ]) {
          await page.goto('about:blank');
          await open('#/play/2pc-commit@26');
          if (device.isMobile) {
            // A phone has room only for one label, whose menu lists the messages.
            await pressAt(stage(page).getByText('3 × COMMIT'), device);
            await pressAt(menu(page).getByRole('menuitem', { name: /Payment/ }), device);
          } else {
            await pressAt(message(page, 'COMMIT', 'C', 'p2'), device);
          }
          await menu(page).getByRole('menuitem', { name: /^Drop/ }).waitFor();

          await pressAt(await revealFault(page, fault), device);
          await chipsAre(page, new RegExp(`^COMMIT to Payment ${chip.source}[^,]*$`));
          assert.equal(await menu(page).count(), 0);
        }
      },
      device,
    );
  });
}

suite('a fault button', (test) => {
  test('a fault button asks for a message if its fault cannot apply to the selected message', async ({
    page,
    open,
  }) => {
    await open('#/play/2pc-commit@26');
    await message(page, 'COMMIT', 'C', 'p2').click();
    await faultButton(page, 'Drop').click();
    await chipsAre(page, /lost/);

    await message(page, 'COMMIT', 'C', 'p2').click();
    await faultButton(page, 'Drop').click();
    await page.getByRole('menu', { name: 'Drop a message' }).waitFor();
  });

  test('a fault button of a comparison acts on the selected message', async ({ page, open }) => {
    // In a lower window, the messages of a pane share one label.
    await page.setViewportSize(DEVICES.desktop.viewport);
    await open('compare.html#/compare/2pc-commit,3pc');
    await button(page, 'Next beat').click();
    await page.locator('.flight.is-flying').first().click();
    await menu(page).waitFor();

    await button(page, 'Break it').click();
    await button(page, 'Drop a message').click();
    await page.locator('.fault-chips').getByText(/ lost/).waitFor();
    assert.equal(await menu(page).count(), 0);
  });
});
