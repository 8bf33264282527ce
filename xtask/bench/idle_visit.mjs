// Everything that the home page downloads without a click. The server counts, so the requests of workers are included.
import { visitIdly } from '../../tests/e2e/harness/measure.mjs';
import { PATIENCE_MS } from '../../tests/e2e/harness/patience.mjs';
import { serve } from '../../tests/e2e/harness/server.mjs';
import { DIST } from '../../tests/e2e/harness/suite.mjs';
import { IDLE_VISIT_GZIP, downloaded, shown } from './bytes.mjs';

const BASE = '/coordinator/';

/** @param {import('playwright-core').Browser} browser */
export async function* measureIdleVisit(browser) {
  /** @type {string[]} */
  const paths = [];
  const server = await serve(DIST, BASE, { onRequest: (path) => paths.push(path) });
  try {
    const page = await browser.newPage();
    page.setDefaultTimeout(PATIENCE_MS);
    await visitIdly(page, server.url);
  } finally {
    await server.close();
  }

  const bytes = downloaded(DIST, BASE, paths);
  yield {
    what: 'an idle visit to the home page',
    goal: `under ${shown(IDLE_VISIT_GZIP)} gzip`,
    measured: `${shown(bytes)} gzip in ${paths.length} requests`,
    ok: bytes < IDLE_VISIT_GZIP,
  };
}
