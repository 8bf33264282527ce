// The controls of a page before its WebAssembly code has loaded, and after that code fails to download.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { assertAccessible } from './harness/axe.mjs';
import { MOTION } from './harness/clock.mjs';
import { DEVICES, PHONE } from './harness/layout.mjs';
import { eventually, finishAnimations, settled } from './harness/patience.mjs';
import { button, endsAs, faultChips, fragment, process, stage, step } from './harness/play.mjs';
import { DIST, suite } from './harness/suite.mjs';

const IS_RELEASE = existsSync(join(DIST, 'offline.json'));
const MAIN = /app_bg\.wasm$/;
const CHUNKS = /(chunks?|split)[^/]*\.wasm$/;
const CONTROLS =
  '.app :is(button, input, select, summary, [role=button]):not(.skip *, .site-footer *, [popovertarget=screens])';
/** A control belongs to the first region that contains it. */
const REGIONS = ['.top-bar', '.system-row', '.dashboard', '.scene', '.transport', '.app'];
/** The time at which the first messages are in flight. */
const EARLY_MS = 2_000;

/** Holds back the files that match a pattern, and returns the function that ends their wait. */
async function holdBack(page, pattern, end = (route) => route.continue()) {
  let release;
  const released = new Promise((resolve) => {
    release = resolve;
  });
  await page.route(pattern, (route) => released.then(() => end(route)));
  return release;
}

const hasLoaded = (page) => button(page, 'Crash map').waitFor({ state: 'attached' });

async function openEarly(page, url) {
  await page.goto(url);
  await page.locator('body > .app').waitFor();
  await settled(page);
  await page.clock.runFor(EARLY_MS);
  await settled(page);
  await finishAnimations(page);
}

/** Runs in the page. Names each visible control in a way that does not depend on the other controls. */
const describeControls = (controls, regions) =>
  controls.map((control) => {
    const isDimmed = (element) =>
      !!element && (getComputedStyle(element).opacity < 0.7 || isDimmed(element.parentElement));
    return {
      name: `${control.tagName} ${control.ariaLabel ?? control.title ?? ''} ${control.matches('select') ? '' : control.textContent}`,
      region: regions.find((region) => control.closest(region)),
      isVisible:
        control.checkVisibility({ visibilityProperty: true }) && control.getBoundingClientRect().top < innerHeight,
      isDisabled: control.matches(':disabled, [inert] *'),
      isDimmed: isDimmed(control),
    };
  });

const controlsOf = (page) => page.locator(CONTROLS).evaluateAll(describeControls, REGIONS);

/** Presses a control, and returns whether the page's words or position changed. A hover or a pause is no response. */
async function respondsTo(page, name) {
  const control = page
    .locator(CONTROLS)
    .nth((await controlsOf(page)).findIndex((it) => it.isVisible && it.name === name));
  const shown = async () => [await page.locator('body').innerText(), await step(page)].join();
  const before = await shown();
  const { x, y, width, height } = await control.boundingBox();
  // The right end of a vote switch is the answer that is not chosen.
  await page.mouse.click(x + width * 0.75, y + height / 2);
  await settled(page);
  return (await shown()) !== before;
}

/** Describes the run, its position and its open menus. */
async function result(page) {
  await settled(page);
  return `${await fragment(page)} with ${await page.locator('[role=menu], dialog[open], :popover-open').count()} menus`;
}

/** Presses a control on a page without its chunks and on a loaded page, and returns the differences. */
async function flawsOfPress(context, url, name) {
  const [early, loaded] = [await context.newPage(), await context.newPage()];
  const arrive = await holdBack(early, CHUNKS);
  await Promise.all([early.goto(url), loaded.goto(url)]);
  await Promise.all([early.locator('body > .app').waitFor(), hasLoaded(loaded)]);
  await Promise.all([early, loaded].map(settled));
  // The pages of a context share its clock.
  await context.clock.runFor(EARLY_MS);
  for (const page of [early, loaded]) await settled(page).then(() => finishAnimations(page));

  const flaws = [];
  const responses = [await respondsTo(early, name), await respondsTo(loaded, name)];
  if (responses[1] && !responses[0]) flaws.push(`${name} gives no sign`);

  arrive();
  await hasLoaded(early);
  await settled(early);
  await context.clock.runFor(EARLY_MS);
  const [actual, expected] = [await result(early), await result(loaded)];
  if (actual !== expected) flaws.push(`${name} leads to ${actual}, not to ${expected}`);

  await Promise.all([early.close(), loaded.close()]);
  return flaws;
}

const releaseSuite = (name, define) => IS_RELEASE && suite(name, define);

releaseSuite('a page whose chunks have not loaded', (test) => {
  for (const region of REGIONS) {
    test(
      `before the chunks load, each control in ${region} either responds to a press or looks disabled`,
      async ({ page, browserContext, url }) => {
        await holdBack(page, CHUNKS);
        await openEarly(page, url);
        const controls = (await controlsOf(page)).filter((control) => control.isVisible && control.region === region);
        assert.notDeepEqual(controls, []);
        const flaws = controls.filter((it) => it.isDisabled && !it.isDimmed).map(({ name }) => `${name} looks enabled`);

        const context = await browserContext();
        for (const { name } of controls.filter(({ isDisabled }) => !isDisabled))
          flaws.push(...(await flawsOfPress(context, url, name)));
        assert.deepEqual(flaws, []);
      },
      { ...DEVICES.desktop, ...MOTION },
    );
  }

  test(
    'a crash that is tapped before the chunks load pauses the run, and applies without the chunk of the menus',
    async ({ page, url }) => {
      const arrive = await holdBack(page, CHUNKS);
      await holdBack(page, /split_later\.wasm$/);
      await openEarly(page, url);
      const pressedAt = await step(page);

      await stage(page).locator('.power').first().tap();
      await page
        .locator('.notice')
        .getByText(/^Loading/)
        .waitFor();
      await page.clock.runFor(EARLY_MS);
      assert.equal(await step(page), pressedAt);
      await assertAccessible(page);

      arrive();
      await page.locator('.node.is-down').waitFor();
      await button(page, 'Pause').waitFor();
      assert.equal(await page.locator('.notice').count(), 0);
    },
    { ...PHONE, ...MOTION },
  );

  test(
    'a failed chunk download offers a retry, which applies the crash that was tapped meanwhile',
    async ({ page, url, expectProblem }) => {
      expectProblem(/\.wasm/);
      await page.route(CHUNKS, (route) => route.abort());
      await openEarly(page, url);
      await button(page, 'Try again').waitFor();
      await stage(page).locator('.power').first().tap();
      await assertAccessible(page);

      await page.unroute(CHUNKS);
      await button(page, 'Try again').tap();
      await faultChips(page).getByText('Checkout crashes').waitFor();
    },
    { ...PHONE, ...MOTION },
  );

  test('"Try again" reloads the page if a new deployment has removed a chunk', async ({ page, url, expectProblem }) => {
    expectProblem(/\.wasm|WebAssembly/);
    await page.route(/split_later\.wasm$/, (route) => route.fulfill({ status: 404 }), { times: 1 });
    await page.goto(`${url}#/play/2pc-abort@99`);
    await Promise.all([page.waitForEvent('load'), button(page, 'Try again').click()]);
    await endsAs(page, 'Aborted');
  });
});

releaseSuite('a page without its main module', (test) => {
  for (const [device, options] of Object.entries(DEVICES)) {
    test(
      `before its main module loads, the home page shows a loading message and ignores clicks on a ${device}`,
      async ({ page, url }) => {
        const arrive = await holdBack(page, MAIN);
        await page.goto(url, { waitUntil: 'domcontentloaded' });
        await finishAnimations(page);
        const { y, height } = await page.getByText('Loading the playground…').boundingBox();
        assert.ok(y > 0 && y + height <= options.viewport.height);
        // The picture stays legible, and has no switches yet.
        const controls = (await controlsOf(page)).filter(({ isVisible, region }) => isVisible && region !== '.scene');
        assert.deepEqual(
          controls.filter((it) => !it.isDisabled || !it.isDimmed),
          [],
        );

        await page.locator('.first-visit .node:visible').first().click({ force: true });
        arrive();
        await hasLoaded(page);
        assert.equal(await page.getByRole('menu').count(), 0);
      },
      options,
    );
  }

  const PAGES = {
    'a shared link': {
      path: '#/play/2pc-abort@99',
      notice: (page) => page.locator('body').innerText(),
      hasStarted: (page) => process(page, 'C').waitFor(),
    },
    'a lesson': {
      path: 'learn/tasks/two-phase-commit.html',
      notice: (page) =>
        page.locator('#break-1 > .exercise-title').evaluate((it) => getComputedStyle(it, '::after').content),
      hasStarted: (page) => page.locator('html[data-live]').waitFor(),
    },
  };
  for (const [name, { path, notice, hasStarted }] of Object.entries(PAGES)) {
    test(`${name} shows a loading message, and offers a retry if the main module fails to download`, async ({
      page,
      url,
      expectProblem,
    }) => {
      expectProblem(/request failed: .*app_bg\.wasm|ERR_FAILED/);
      const fail = await holdBack(page, MAIN, (route) => route.abort());
      await page.goto(url + path, { waitUntil: 'domcontentloaded' });
      await eventually(async () => assert.match(await notice(page), /loading/i));

      fail();
      await button(page, 'Try again').waitFor();
      await page.unroute(MAIN);
      await button(page, 'Try again').click();
      await hasStarted(page);
    });
  }
});
