// Window sizes, and checks for text that is clipped or covered.

/** The page that a browser's bars leave of a phone's screen of 390×844. */
export const PHONE = { viewport: { width: 390, height: 664 }, hasTouch: true, isMobile: true };
export const SMALL_PHONE = { ...PHONE, viewport: { ...PHONE.viewport, width: 360 } };
/** A phone whose picture is high enough to label each message of a broadcast. */
export const TALL_PHONE = { ...PHONE, viewport: { ...PHONE.viewport, height: PHONE.viewport.height + 200 } };
export const LANDSCAPE = { ...PHONE, viewport: { width: 750, height: 342 } };

export const DEVICES = { desktop: { viewport: { width: 1440, height: 900 } }, phone: PHONE };
export const SIZES = { ...DEVICES, laptop: { viewport: { width: 1280, height: 720 } } };

/** A narrow font and a wide one. */
export const FONTS = ['Roboto', 'DejaVu Sans'];

/**
 * Sets the font of the page.
 * @param {import('playwright-core').Page} page
 * @param {string} font
 */
export const useFont = (page, font) =>
  page.evaluate((name) => document.documentElement.style.setProperty('--font', `"${name}", sans-serif`), font);

/** Returns the text of each element that does not fit its box. */
export const clipped = (elements) =>
  elements.evaluateAll((all) =>
    all
      .filter((it) => it.scrollWidth > it.clientWidth || it.scrollHeight > it.clientHeight + 2)
      .map((it) => it.textContent),
  );

/** Returns the texts of each pair of overlapping elements. */
export const overlapping = (elements) =>
  elements.evaluateAll((all) => {
    const overlap = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
    return all.flatMap((one, index) =>
      all
        .slice(0, index)
        .filter((other) => overlap(one.getBoundingClientRect(), other.getBoundingClientRect()))
        .map((other) => [other.textContent, one.textContent]),
    );
  });

/** Describes each text on a process's card that is truncated, leaves its card, or overlaps another text. */
export const cardFlaws = (page) =>
  page.locator('.node').evaluateAll((cards) => {
    // The box of a line of text is taller than its letters.
    const LEADING = 3;
    const overlap = (a, b) =>
      a.left < b.right - 1 && b.left < a.right - 1 && a.top < b.bottom - LEADING && b.top < a.bottom - LEADING;
    const within = (a, b) =>
      a.left > b.left - 0.5 && a.right < b.right + 0.5 && a.top > b.top - LEADING && a.bottom < b.bottom + LEADING;
    const flaws = cards.length ? [] : ['there are no cards'];
    const seen = [];
    for (const card of cards) {
      const texts = document.createTreeWalker(card, NodeFilter.SHOW_TEXT);
      while (texts.nextNode()) {
        const { data, parentElement: parent } = texts.currentNode;
        if (!data.trim()) continue;
        const range = document.createRange();
        range.selectNode(texts.currentNode);
        const box = range.getBoundingClientRect();
        // Play hides the short names, and Paxos Commit hides the logs.
        if (parent.closest('.node-id, .paxos') && !parent.checkVisibility()) continue;
        // A badge sits on the border of its card, and an acceptor's votes are beside it.
        const frame = parent.closest('.node-id, .node-note, .is-badge, .vote-cell, .vote-promise')
          ? card.closest('.stage')
          : card;
        if (!within(box, parent.getBoundingClientRect())) flaws.push(`“${data}” is truncated`);
        else if (!within(box, frame.getBoundingClientRect())) flaws.push(`“${data}” is outside its card`);
        for (const other of seen.filter((it) => overlap(it.box, box))) flaws.push(`“${data}” overlaps “${other.data}”`);
        seen.push({ data, box });
      }
    }
    return flaws;
  });

/**
 * Describes each label or control in a network view that covers another one, a card's text or a card other than its
 * own, each that a tap on its centre would miss, and each label that crosses the wall of a partition.
 */
export const stageFlaws = (stage) =>
  stage.evaluate((view) => {
    // Rounded corners and the leading of text may touch.
    const SLACK = 2;
    const overlap = (a, b) =>
      Math.min(a.right, b.right) - Math.max(a.left, b.left) > SLACK &&
      Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > SLACK;
    const shown = (selector) => [...view.querySelectorAll(selector)].filter((element) => element.checkVisibility());
    const part = (element) => {
      const button = element.closest('[role=button], button');
      return { button, name: button?.ariaLabel ?? element.textContent, box: element.getBoundingClientRect() };
    };

    const labels = shown('.pill, .link-word, .saga-arrow-label > *, .store-wait-label > *').map(part);
    const controls = shown('.power, .vote-switch').map(part);
    const cards = shown('.node').map(part);
    const texts = cards.flatMap(({ button }) => {
      const walker = document.createTreeWalker(button, NodeFilter.SHOW_TEXT);
      const lines = [];
      while (walker.nextNode()) {
        const range = document.createRange();
        range.selectNode(walker.currentNode);
        const name = walker.currentNode.data.trim();
        if (name) lines.push(...[...range.getClientRects()].map((box) => ({ name, box })));
      }
      return lines;
    });

    const flaws = cards.length ? [] : ['there are no cards'];
    const covers = ({ button, box }, other) => {
      if (!button?.matches('.power')) return overlap(box, other);
      // A power button is a circle, so the corners of its box cover nothing.
      const [x, y] = [box.x + box.width / 2, box.y + box.height / 2];
      const distance = Math.hypot(
        Math.max(other.left - x, 0, x - other.right),
        Math.max(other.top - y, 0, y - other.bottom),
      );
      return overlap(box, other) && distance < box.width / 2 - SLACK;
    };
    const report = (one, others) =>
      flaws.push(
        ...others.filter((other) => covers(one, other.box)).map((other) => `“${one.name}” covers “${other.name}”`),
      );
    [...labels, ...controls].forEach((one, index, all) => report(one, [...all.slice(0, index), ...texts]));
    for (const label of labels) report(label, cards);

    // A wall consists of horizontal and vertical lines.
    const walls = shown('.wall').flatMap((wall) => {
      const { x, y } = wall.ownerSVGElement.getBoundingClientRect();
      const half = parseFloat(getComputedStyle(wall).strokeWidth) / 2;
      return wall
        .getAttribute('d')
        .split('M')
        .slice(1)
        .map((line) => {
          const [left, top, right, bottom] = line.split(/[ L]/).map(Number);
          return {
            name: 'the wall',
            box: { left: x + left - half, top: y + top - half, right: x + right + half, bottom: y + bottom + half },
          };
        });
    });
    for (const label of shown('.pill, .link-word').map(part)) report(label, walls);

    for (const control of controls) {
      // A control may touch one card, which is its own. The processes of one machine can share it.
      const touched = cards.filter((card) => overlap(control.box, card.box));
      if (touched.some((card) => card.box.top !== touched[0].box.top || card.box.left !== touched[0].box.left))
        report(control, touched);
    }

    for (const { button, name, box } of [...shown('.pill').map(part), ...controls]) {
      const hit = document.elementFromPoint(box.x + box.width / 2, box.y + box.height / 2);
      if (view.contains(hit) && !button.contains(hit)) flaws.push(`a tap on “${name}” hits “${part(hit).name}”`);
    }
    return flaws;
  });

/** Returns the top left corner and the width of each card, in page coordinates. */
export const cardPlaces = (stage) =>
  stage.locator('.node').evaluateAll((cards) =>
    cards.map((card) => {
      const box = card.getBoundingClientRect();
      // On a phone, the main element scrolls in place of the window.
      const y = box.y + scrollY + card.closest('main').scrollTop;
      return [box.x + scrollX, y, box.width].map(Math.round).join(' ');
    }),
  );

/**
 * Runs in the page. Returns those of the selectors whose first element is not wholly in view: it is missing, it
 * leaves the window, a scrolling area cuts it off, or something lies over its upper or lower edge.
 * @param {string[]} selectors
 */
export function outOfView(selectors) {
  const isInView = (element) => {
    const boxes = [...element.getClientRects()];
    const isInWindow = ({ left, top, right, bottom }) =>
      left > -1 && top > -1 && right < innerWidth + 1 && bottom < innerHeight + 1;
    const isOnTop = ({ x, top, bottom, width }) =>
      [top + 2, bottom - 2].every((y) => element.contains(document.elementFromPoint(x + width / 2, y)));
    return boxes.length > 0 && boxes.every((box) => isInWindow(box) && isOnTop(box));
  };
  return selectors.filter((selector) => {
    const element = document.querySelector(selector);
    return !element || !isInView(element);
  });
}
