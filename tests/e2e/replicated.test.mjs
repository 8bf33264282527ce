// Replicated two-phase commit in Play, and the templates that open there.
// `tests/protocols/properties/replication.rs` judges the protocol itself.
import assert from 'node:assert/strict';
import { assertAccessibleInBothThemes } from './harness/axe.mjs';
import { DEVICES, FONTS, clipped, useFont } from './harness/layout.mjs';
import { card, choose, endsAs, lastStep, process, seek, stage } from './harness/play.mjs';
import { STILL } from './harness/programs.mjs';
import { suite } from './harness/suite.mjs';

const toEnd = async (page) => seek(page, await lastStep(page));

suite('replicated groups', (test) => {
  for (const [device, options] of Object.entries(DEVICES)) {
    test(
      `on a ${device}, a group survives its leader, and blocks the databases once a second replica has crashed`,
      async ({ page, url }) => {
        await page.goto(`${url}#/play/2pc-replicated-crash-after@60`);
        await stage(page).getByText('No leader', { exact: true }).waitFor();
        await toEnd(page);
        await card(stage(page), 'Cb', 'Leader').waitFor();
        await endsAs(page, 'Committed');

        await seek(page, 60);
        await choose(page, process(page, 'Cb'), 'Crash here');
        await stage(page).getByText('No majority', { exact: true }).waitFor();
        await toEnd(page);
        await endsAs(page, 'Blocked');
        await assertAccessibleInBothThemes(page);
      },
      { ...STILL, ...options },
    );

    test(
      `on a ${device}, the cards and a message within a group fit the picture`,
      async ({ page, url }) => {
        await page.goto(`${url}#/play/2pc-replicated-commit@25`);
        const copy = stage(page).getByRole('button', { name: /STORE/ }).first();
        for (const font of FONTS) {
          await useFont(page, font);
          const [picture, label] = [await stage(page).boundingBox(), await copy.boundingBox()];
          assert.ok(label.y + label.height <= picture.y + picture.height, font);
          assert.deepEqual(await clipped(stage(page).locator('.group-name, .group-state')), [], font);
        }
      },
      { ...STILL, ...options },
    );
  }

  test(
    'parallel commits opens in Play, and its story names the commit point',
    async ({ page, url }) => {
      await page.goto(`${url}#/play/parallel-commits-commit@16`);
      await page
        .getByText(/^Shipping logs “intent”\. This is the commit point/)
        .first()
        .waitFor();
      await page.getByRole('link', { name: 'Edit in the Lab' }).waitFor();
    },
    STILL,
  );
});
