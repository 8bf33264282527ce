// Serves the extracted archive of the site from a subfolder.
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { process } from '../e2e/harness/play.mjs';
import { suite } from '../e2e/harness/suite.mjs';
import { ROOT, VERSION, scratch, unpack } from './harness.mjs';

const parent = scratch();
unpack(`coordinator-site-${VERSION}.tar.gz`, parent);
const folder = join(parent, `coordinator-site-${VERSION}`);

suite(
  'the archive of the site',
  (test) => {
    test('has every file and the licences', () => {
      const list = (path) => readdirSync(path, { recursive: true });
      assert.deepEqual(new Set(list(folder)), new Set([...list(join(ROOT, 'dist')), 'LICENSE-APACHE', 'LICENSE-MIT']));
    });

    for (const route of ['#/play/2pc-coordinator-crash@3', 'lab.html#/lab/2pc']) {
      test(`plays ${route}`, async ({ page, open }) => {
        await open(route);
        await process(page, 'p3').waitFor();
      });
    }
  },
  { folder, needs: 'index.html', step: 'page' },
);
