// Draws seeded mutants of a definition, each with one edit. The order of the edits decides what a seed draws.

const branchesOf = (state) => state.Branches ?? [state.ItemProcessor].filter(Boolean);

/** Returns the name, the fields and the enclosing branch of every state. */
export function statesOf(branch) {
  return Object.entries(branch.States).flatMap(([name, state]) => [
    [name, state, branch],
    ...branchesOf(state).flatMap(statesOf),
  ]);
}

/** Returns each path that a state reads, with the object and the keys that lead to it. */
function readsOf(node, trail = []) {
  return Object.entries(node ?? {}).flatMap(([key, value]) => {
    if (['Branches', 'ItemProcessor', 'Catch', 'Retry', 'ResultPath'].includes(key)) return [];
    if (typeof value === 'object') return readsOf(value, [...trail, key]);
    return String(value).includes('$') ? [{ node, key, value, trail: [...trail, key] }] : [];
  });
}

function rename(node, from, to) {
  node[to] = node[from];
  delete node[from];
}

function editsOfState([name, state, branch], paths) {
  const edits = [];
  const add = (kind, change, apply) => edits.push({ kind, description: `${name}: ${change}`, apply });
  const set = (kind, node, key, value, place = key) => {
    if (node[key] !== value) add(kind, `${place} = ${value}`, () => (node[key] = value));
  };

  if ('ResultPath' in state) {
    for (const path of [undefined, null, '$.other']) set('result-path', state, 'ResultPath', path);
  }
  for (const key of ['ResultSelector', 'ItemSelector', 'OutputPath', 'ItemsPath'])
    set('drop-field', state, key, undefined);
  if (state.Type === 'Task') {
    set('add-filter', state, 'OutputPath', '$.Payload');
    set('add-filter', state, 'InputPath', '$.customer');
  }

  for (const { node, key, value, trail } of readsOf(state)) {
    const place = trail.join('/');
    set('misspell', node, key, value.replace(/(\$\.\w+)/, '$1x'), place);
    set('misspell', node, key, value.replace(/(\.\w+.*\.\w+)$/, '$1x'), place);
    set(
      'wrong-level',
      node,
      key,
      value
        .replace(/^\$\.\w+\./, '$.')
        .replace('$$', '$')
        .replace(/^\$\[0/, '$[1'),
      place,
    );
    if (!key.endsWith('.$')) continue;

    add('no-dollar', `${place} loses .$`, () => rename(node, key, key.slice(0, -2)));
    // A service, unlike a later state, would notice a renamed parameter.
    if (trail[0] !== 'Parameters' || state.Type === 'Pass')
      add('rename-key', `${place} is renamed`, () => rename(node, key, `x${key}`));
  }

  const template = state.ItemSelector ?? state.Parameters?.Payload;
  for (const path of template ? [...paths, '$.error.Error', 'States.StringToJson($.error.Cause)'] : []) {
    set('add-read', template, 'extra.$', path);
  }

  for (const catcher of state.Catch ?? []) {
    for (const path of [undefined, null, '$.orderId'])
      set('catch-path', catcher, 'ResultPath', path, 'Catch/ResultPath');
    for (const error of ['States.TaskFailed', 'States.Timeout']) set('narrow-catch', catcher, 'ErrorEquals', [error]);
    const targets = [branch.States[catcher.Next].Next, state.Next].filter(Boolean);
    for (const target of new Set(targets)) set('redirect', catcher, 'Next', target, 'Catch/Next');
  }
  for (const key of ['Catch', 'Retry', 'Default']) set('drop-handler', state, key, undefined);
  return edits;
}

function editsOf(definition) {
  const states = statesOf(definition);
  const paths = states.flatMap(([, state]) => readsOf(state.Parameters)).map((read) => read.value);
  const inputPaths = [...new Set(paths.filter((path) => path.startsWith('$.')))];
  return states.flatMap((state) => editsOfState(state, inputPaths));
}

function removeUnreachable(branch) {
  const reached = new Set([branch.StartAt]);
  for (const name of reached) {
    const state = branch.States[name];
    const targets = [state, ...(state.Catch ?? []), ...(state.Choices ?? [])].map((rule) => rule.Next);
    for (const target of [...targets, state.Default].filter(Boolean)) reached.add(target);
    branchesOf(state).forEach(removeUnreachable);
  }
  for (const name of Object.keys(branch.States)) {
    if (!reached.has(name)) delete branch.States[name];
  }
}

/** Draws a kind of edit and then a place, without replacement. */
export function* mutantsOf(definition, seed, count) {
  let random = seed;
  const pick = (items) => {
    random = (Math.imul(random, 1664525) + 1013904223) >>> 0;
    return items[Math.floor((random / 2 ** 32) * items.length)];
  };

  let left = editsOf(definition).map((edit, index) => ({ ...edit, index }));
  for (let drawn = 0; drawn < count && left.length > 0; drawn += 1) {
    const kind = pick([...new Set(left.map((edit) => edit.kind))]);
    const { index, description } = pick(left.filter((edit) => edit.kind === kind));
    left = left.filter((edit) => edit.index !== index);

    const mutant = structuredClone(definition);
    editsOf(mutant)[index].apply();
    removeUnreachable(mutant);
    yield { edit: description, definition: JSON.parse(JSON.stringify(mutant)) };
  }
}
