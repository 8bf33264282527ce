// Window sizes, and checks for text that is clipped or covered.

export const DEVICES = {
  desktop: { viewport: { width: 1440, height: 900 } },
  phone: { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true },
};
export const SIZES = { ...DEVICES, laptop: { viewport: { width: 1280, height: 720 } } };

/** Returns the text of each element that does not fit its box. */
export const clipped = (elements) =>
  elements.evaluateAll((all) =>
    all.filter((it) => it.scrollWidth > it.clientWidth || it.scrollHeight > it.clientHeight + 2).map((it) => it.textContent));

/** Returns the texts of each pair of overlapping elements. */
export const overlapping = (elements) =>
  elements.evaluateAll((all) => {
    const overlap = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
    return all.flatMap((one, index) =>
      all
        .slice(0, index)
        .filter((other) => overlap(one.getBoundingClientRect(), other.getBoundingClientRect()))
        .map((other) => [other.textContent, one.textContent]));
  });

/** Describes each text on a process's card that is truncated, leaves its card, or overlaps another text. */
export const cardFlaws = (page) =>
  page.locator('.node').evaluateAll((cards) => {
    // The box of a line of text is taller than its letters.
    const LEADING = 3;
    const overlap = (a, b) => a.left < b.right - 1 && b.left < a.right - 1 && a.top < b.bottom - LEADING && b.top < a.bottom - LEADING;
    const within = (a, b) => a.left > b.left - 0.5 && a.right < b.right + 0.5 && a.top > b.top - LEADING && a.bottom < b.bottom + LEADING;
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
        const frame = parent.closest('.node-id, .node-note, .vote-cell, .vote-promise') ? card.closest('.stage') : card;
        if (!within(box, parent.getBoundingClientRect())) flaws.push(`“${data}” is truncated`);
        else if (!within(box, frame.getBoundingClientRect())) flaws.push(`“${data}” is outside its card`);
        for (const other of seen.filter((it) => overlap(it.box, box))) flaws.push(`“${data}” overlaps “${other.data}”`);
        seen.push({ data, box });
      }
    }
    return flaws;
  });
