// Helpers for the tests of stored links and storage.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { eventually } from './patience.mjs';

/**
 * Returns the bytes of a fixture.
 * @param {string} path A path in `tests/stored_data`.
 */
export const read = (path) => readFileSync(new URL(`../../stored_data/${path}`, import.meta.url));

export const STILL = { reducedMotion: 'reduce' };

export const slider = (page) => page.getByRole('slider', { name: 'Position in' }).first();
export const shows = (page, text) => page.getByText(text).and(page.locator(':visible')).first().waitFor();
export const becomes = (actual, expected) => eventually(async () => assert.deepEqual(await actual(), expected));
export const stored = (page, key) => page.evaluate((name) => localStorage.getItem(name), key);

/** Fills the storage before the first page loads. */
export const restoreStorage = (page, storage) =>
  page.addInitScript((saved) => {
    if (location.protocol === 'about:' || localStorage.length > 0) return;
    Object.assign(localStorage, saved.local);
    Object.assign(sessionStorage, saved.session);
  }, storage);
