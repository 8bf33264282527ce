// Runs a sequential saga directly against services that count effects by key. It shares no code with the kit.

/** Returns services in which one step fails at most, and `choose` decides each outcome. Recovery calls never fail. */
function services(choose, mayBeLate) {
  const state = { charges: new Set(), used: new Set(), held: [], late: [], hasFailed: false };
  const step = (effect) => {
    const outcome = state.hasFailed ? 'done' : choose(['done', 'before', 'after', ...(mayBeLate ? ['late'] : [])]);
    if (outcome === 'late') state.late.push(effect);
    else if (outcome !== 'before') effect();
    state.hasFailed ||= outcome !== 'done';
    if (outcome !== 'done') throw new Error(outcome);
  };
  const shop = {
    async charge(key) {
      step(() => state.used.has(key) || (state.used.add(key) && state.charges.add(key)));
      return { id: `ch:${key}` };
    },
    async refund(id) {
      const key = String(id).replace('ch:', '');
      state.charges.delete(key);
      state.used.add(key);
    },
    find: async (key) => (state.charges.has(key) ? { id: `ch:${key}` } : null),
    screen: async () =>
      choose([
        { verdict: 'allow', flagged: false },
        { verdict: 'block', flagged: true },
      ]),
    hold: async (sku) => step(() => state.held.push(sku)),
    free: async (sku) => state.held.includes(sku) && state.held.splice(state.held.indexOf(sku), 1),
  };
  return { shop, state };
}

/** Returns 'twice' or 'half done' if some run ends so, and otherwise 'sound'. The saga reports a failure by throwing or with `false`. */
export async function audit(body, order, mayBeLate) {
  const saga = new Function('shop', 'order', `'use strict'; return (async () => {\n${body}\n})()`);
  const complete = [Number(body.includes('.charge')), body.includes('.hold') ? order.items.length : 0];
  const paths = [[]];
  for (const path of paths) {
    const taken = [];
    const choose = (options) => {
      if (taken.length >= path.length) paths.push(...options.slice(1).map((_, index) => [...taken, index + 1]));
      taken.push(path[taken.length] ?? 0);
      return options[taken.at(-1)];
    };
    const { shop, state } = services(choose, mayBeLate);
    const hasSucceeded = (await saga(shop, structuredClone(order)).catch(() => false)) !== false;
    for (const effect of state.late) effect();
    if (state.charges.size > 1) return 'twice';
    if (String([state.charges.size, state.held.length]) !== String(hasSucceeded ? complete : [0, 0]))
      return 'half done';
  }
  return 'sound';
}
