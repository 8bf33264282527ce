// Records the README's animation, in which the coordinator of 2PC crashes: `node xtask/readme_picture.mjs FILE`.
import { writeFileSync } from 'node:fs';
import { animatedPng } from '../tests/e2e/harness/animation.mjs';
import { launch } from '../tests/e2e/harness/browser.mjs';
import { settled } from '../tests/e2e/harness/patience.mjs';
import { button, faultChips, outcome, step } from '../tests/e2e/harness/play.mjs';
import { serve } from '../tests/e2e/harness/server.mjs';
import { DIST } from '../tests/e2e/harness/suite.mjs';

const RUN = '#/play/2pc-coordinator-crash@0';
const BEAT_MS = 1800;
/** The step at which the votes are in flight. Playback skips their arrivals, which fill the tally. */
const VOTES_SENT = 19;
const VOTES = 3;
const VOTE_MS = 900;
const END_MS = 6000;
const MAX_BYTES = 1_000_000;

/**
 * Takes a screenshot at each stop of playback, and as each vote arrives.
 * @param {import('playwright-core').Page} page
 */
async function record(page) {
  // The system's font differs between machines. If Roboto is missing, the usual fallback applies.
  await page.evaluate(() => document.documentElement.style.setProperty('--font', 'Roboto, system-ui, sans-serif'));
  await faultChips(page).waitFor();

  const frames = [];
  while (await button(page, 'Next beat').isEnabled()) {
    const arrived = (await step(page)) - VOTES_SENT;
    const isVote = arrived >= 0 && arrived < VOTES;
    await page.keyboard.press(isVote ? 'Shift+ArrowRight' : 'ArrowRight');
    await settled(page);

    const isLast = (await outcome(page).count()) > 0;
    const ms = isVote ? VOTE_MS : BEAT_MS;
    frames.push({ png: await page.screenshot(), ms: isLast ? END_MS : ms });
  }
  return frames;
}

const [file] = process.argv.slice(2);
if (!file) throw new Error('name the file to write, such as docs/screenshot.png');

const server = await serve(DIST, '/coordinator/');
const browser = await launch();
try {
  const page = await browser.newPage({
    viewport: { width: 1280, height: 720 },
    colorScheme: 'light',
    reducedMotion: 'reduce',
  });
  await page.goto(server.url + RUN);

  const picture = animatedPng(await record(page));
  if (picture.length > MAX_BYTES)
    throw new Error(`the animation has ${picture.length} bytes, but may have only ${MAX_BYTES}`);
  writeFileSync(file, picture);
  process.stdout.write(`${file}: ${picture.length} bytes\n`);
} finally {
  await browser.close();
  await server.close();
}
