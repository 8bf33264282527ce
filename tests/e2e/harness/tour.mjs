// The player of tours, and what a reader sees of a screen.
import { button } from './play.mjs';

/** @typedef {import('playwright-core').Page} Page */

/**
 * Returns the locator of the words below a slide's picture.
 * @param {Page} page
 */
export const words = (page) => page.locator('.slide-words');

/**
 * Returns the locator of the button that moves a tour forward.
 * @param {Page} page
 */
export const forward = (page) => button(page, 'Continue').or(button(page, 'Show me'));

/**
 * Counts the words and the controls in the window, except those in the elements that match `except`.
 * @param {Page} page
 * @param {string} except
 */
export const countOnScreen = (page, except) =>
  page.evaluate((leftOut) => {
    /** @param {Element} element @param {DOMRect} box */
    const isSeen = (element, box) =>
      element.checkVisibility({ visibilityProperty: true, opacityProperty: true }) &&
      !element.closest(`.visually-hidden, ${leftOut}`) &&
      box.width > 0 &&
      box.right > 0 &&
      box.top < innerHeight;

    let count = 0;
    const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
    for (let node = walker.nextNode(); node; node = walker.nextNode()) {
      const range = new Range();
      range.selectNode(node);
      if (node.parentElement && isSeen(node.parentElement, range.getBoundingClientRect())) {
        count += node.textContent?.match(/\S*\p{L}\S*/gu)?.length ?? 0;
      }
    }
    const controls = [...document.querySelectorAll('a, button, input, select, summary, [tabindex="0"]')];
    return { words: count, controls: controls.filter((it) => isSeen(it, it.getBoundingClientRect())).length };
  }, except);
