// Finds and names the functions that a user may choose to check.
import { BARE_CLASS, isFunction, nodesOf, unwrapped } from './parse.js';

/** @import { Node } from './parse.js' */
/** @import { Entry } from '../../../program/kits/javascript/coordinator-saga/pasted-values.mjs' */

/** The wrappers that run their function once, and pass on how it ends. */
const ROUTING = /^(?!.*(retr[yi]|timeout|transaction)).*(handler|catchAsync\w*|wrapAsync|asyncWrap\w*|auth|useCallback|\bserve|\.(get|post|put|patch|delete|use|mutation))$/i;
/** The decorators that only register or describe their code, or check access. */
const REGISTERING = /^@(?!.*(retr[yi]|timeout|transaction))((get|post|put|patch|delete|mutation|query|resolver|service|inject|injectable|httpCode|public)$|api|.*(controller|route|guard|auth|roles|permission))/i;
const IDLE = /^((console|Math|Date|JSON|Promise)\b.*|Error|setTimeout|sleep|delay|resolve|reject)$/;

/** Returns the names in an expression, as in `db.orders.where.update`. @param {Node} given @returns {string} */
export function pathOf(given) {
  const node = unwrapped(given);
  if (node.type === 'MemberExpression') return [pathOf(node.object), node.computed ? '' : node.property.name].filter(Boolean).join('.');
  const inner = node.callee ?? node.tag ?? node.argument ?? node.left;
  return inner ? pathOf(inner) : node.name === BARE_CLASS ? '' : (node.name ?? '');
}

/** @param {Node} node @returns {Node | undefined} */
const enclosing = ({ parent }) => parent && (isFunction(parent) ? parent : enclosing(parent));

/** Returns the name that the surroundings give to a value. @param {Node} node @returns {string} */
function nameOf(node) {
  const { parent, id } = node;
  if (id && !parent.key) return pathOf(id);
  if (parent.key) {
    const owner = parent.type === 'Property' ? parent.parent : parent.parent.parent;
    return [nameOf(owner), parent.key.name ?? parent.key.value].filter(Boolean).join('.');
  }
  if (parent.type === 'VariableDeclarator') return pathOf(parent.id);
  if (parent.type === 'AssignmentExpression') return pathOf(parent.left).replace(/^(module\.)?exports\b\.?|prototype\./, '');
  if (parent.type === 'CallExpression' && parent.parent.type === 'ExpressionStatement') {
    const route = parent.arguments[0]?.value;
    return typeof route === 'string' ? `${pathOf(parent.callee)} ${route}` : pathOf(parent.callee);
  }
  return /^(Call|New|Parenthesized|Array)Expression$/.test(parent.type) ? nameOf(parent) : '';
}

/** Returns the name of each parameter, or null for one that keeps its default number of attempts or delay. @param {Node} [node] @returns {(string | null)[]} */
const parametersOf = (node) => node?.params.map((/** @type {Node} */ it) => (typeof it.right?.value === 'number' && /retr[yi]|attempt|tries|delay|timeout|ms$/i.test(pathOf(it)) ? null : pathOf(it))) ?? [];

/** Returns whether an inner function is what its outer one exists to create. @param {Node} node @param {Node} outer */
function isProduct(node, outer) {
  if (outer.body === node || node.parent.type === 'ReturnStatement' || / \//.test(nameOf(node))) return true;
  return node.async && !outer.async && (!node.parent.callee || /^use[A-Z]/.test(pathOf(node.parent.callee)));
}

/** Returns whether a function only pretends to be a service, by logging or waiting. @param {Node} node */
export function isMock(node) {
  const inner = nodesOf(node.body);
  const calls = inner.filter((it) => it.callee || it.tag).map(pathOf);
  const isIdle = calls.every((it) => IDLE.test(it)) && !inner.some((it) => /^(Assignment|Update)Expression/.test(it.type));
  const pretends = inner.length === 1 || calls.some((it) => /^(console\.|setTimeout|sleep|delay)/.test(it));
  return node.async && !node.expression && isIdle && pretends && !/sleep|delay|wait|pause|backoff|timeout/i.test(nameOf(node));
}

/** Returns the calls that receive a function where it is defined, and may change what it does. @param {Node} node @param {Node[]} nodes */
function wrappersOf(node, nodes) {
  /** @type {(it: Node) => Node[]} */
  const around = (it) => (it.parent.arguments?.includes(it) ? [it.parent, ...around(it.parent)] : unwrapped(it.parent) === it.parent ? [] : around(it.parent));
  const name = nameOf(node);
  const calls = nodes.filter((it) => (it === node || it.name === name) && enclosing(it) === enclosing(node)).flatMap(around).filter((it) => !ROUTING.test(pathOf(it)));
  return calls.map((it) => ({ name: pathOf(it), line: it.loc.start.line, isPasted: nodes.some((other) => isFunction(other) && other !== node && nameOf(other) === pathOf(it)) }));
}

/** Returns the decorators that may change what code does, with the lines of that code. @param {{ name: string, line: number, target: number }[]} decorators @param {Node[]} nodes */
export function unknownDecorators(decorators, nodes) {
  const targets = nodes.filter((it) => /^(Class(Declaration|Expression)|(Method|Property)Definition)$/.test(it.type) && it.id?.name !== BARE_CLASS && nodesOf(it).some(isFunction));
  return decorators.filter((it) => !REGISTERING.test(it.name)).flatMap(({ name, line, target }) => {
    const node = targets.find((it) => it.loc.start.line === target);
    return node ? [{ name, line, end: node.loc.end.line }] : [];
  });
}

/** @param {Node} tree */
export function functionsOf(tree) {
  /** @type {Map<Node, Entry>} */
  const found = new Map();
  const nodes = nodesOf(tree);
  for (const node of nodes.filter(isFunction)) {
    const { parent, loc } = node;
    const outer = enclosing(node);
    const isEnum = parent.parent?.callee === parent && parent.parent.arguments[0]?.operator === '||';
    if (isEnum || node.generator || parent.computed || /^(constructor|get|set)$/.test(parent.kind) || parent.key?.type === 'PrivateIdentifier') continue;
    // A short callback at the top level, such as a rule of a schema, is no saga.
    if (parent.callee && !node.async && !nodesOf(node).some((it) => it.callee && !IDLE.test(pathOf(it)))) continue;
    if (outer && !(found.has(outer) && isProduct(node, outer))) continue;
    const factory = found.get(outer);
    if (factory && (outer.body === node || parent.type === 'ReturnStatement')) factory.isHidden = true;
    const base = nameOf(node) || factory?.name || 'handler';
    let name = base;
    for (let count = 2; [...found.values()].some((it) => it.name === name && !it.isHidden); count += 1) name = `${base} ${count}`;
    const members = parent.parent?.type === 'ClassBody' && !parent.static ? parent.parent.body : undefined;
    found.set(node, {
      id: found.size,
      name,
      line: loc.start.line,
      end: loc.end.line,
      parameters: parametersOf(node),
      wrappers: wrappersOf(node, nodes),
      isHidden: isMock(node),
      isAsync: nodesOf(node).some((it) => it.async || /^(Promise|then|catch)$/.test(it.name)),
      factory: factory?.id,
      key: parent.key?.name ?? parent.key?.value,
      constructs: members && parametersOf(members.find((/** @type {Node} */ it) => it.kind === 'constructor')?.value),
    });
  }
  return found;
}
