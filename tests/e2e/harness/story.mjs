// Helpers for the tests of the story view and its crash map.
import assert from 'node:assert/strict';
import { DEVICES } from './layout.mjs';
import { eventually } from './patience.mjs';
import { step } from './play.mjs';

export const STILL = { ...DEVICES.desktop, reducedMotion: 'reduce' };

/** Waits until the player shows this step. */
export const at = (page, wanted) => eventually(async () => assert.equal(await step(page), wanted));
export const preview = (page) => page.locator('.crash-preview');

/** Returns the coordinates of the centre of an element. */
export async function centre(element) {
  const { x, y, width, height } = await element.boundingBox();
  return [x + width / 2, y + height / 2];
}
