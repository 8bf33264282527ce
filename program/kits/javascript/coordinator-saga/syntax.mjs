// Parses JavaScript into a tree of expressions. The engine has accepted the code, so the parser checks nothing, and skips what
// it does not know. It is part of the kit, because the kit is copied into projects and can have no dependency.

/**
 * | type | text | parts |
 * | --- | --- | --- |
 * | name, literal | the token | |
 * | group | `(`, `[`, `{` or a backquote | the items, statements or substitutions |
 * | member | the field | the object |
 * | index, call | | the object, and the group |
 * | prefix, binary | the operator | the operands |
 * | conditional | | the test, and both values |
 * | property | the key, or a label | the value |
 * | declaration | `const`, `let` or `var` | the declarators. A named function or class is assigned to a `const` |
 * | function | | the parameters, and the body |
 * | class | | the body, whose fields and methods are properties, and any base class |
 * | control | `if`, `for`, `while`, `switch` or `catch` | the head, and the body |
 *
 * @typedef {'name' | 'literal' | 'group' | 'member' | 'index' | 'call' | 'prefix' | 'binary' | 'conditional' | 'property' | 'declaration' | 'function' | 'class' | 'control'} Type
 * @typedef {{ type: Type, text: string, parts: Node[], start: number, end: number, parent?: Node }} Node
 */

const SPACE = /(?:\s|\/\/.*|^#!.*|\/\*[^]*?\*\/)*/y;
const NAME = /#?[\p{ID_Start}$_\\][\p{ID_Continue}$\\]*/uy;
const LITERAL =
  /'[^'\\\n]*(?:\\\r?[^][^'\\\n]*)*'|"[^"\\\n]*(?:\\\r?[^][^"\\\n]*)*"|0[box]\w+|(?:\d[\d_]*\.?|\.\d)(?:e[+-]|\w)*/iy;
const OPERATOR = /\.\.\.|=>|\?\.(?!\d)|\+\+|--|[=!]==?|(?:>>>|<<|>>|\*\*|&&|\|\||\?\?|[-+*/%&|^<>])=?|[^]/y;
const REGULAR_EXPRESSION = /\/(?:\\.|\[(?:\\.|[^\]\\\n])*\]|[^/[\\\n])+\/\w*/y;
const TEMPLATE_TEXT = /(?:\\[^]|\$(?!\{)|[^`$\\]+)*/y;

const CLOSERS = new Map(['()', '[]', '{}'].map(([open, close]) => [open, close]));
export const ASSIGNMENT = /^(?:>>>|<<|>>|\*\*|&&|\|\||\?\?|[-+*/%&|^])?=$/;
/** The binary operators, from the lowest precedence to the highest. */
const LEVELS = [
  '?? ||',
  '&&',
  '|',
  '^',
  '&',
  '=== !== == !=',
  '< > <= >= instanceof in',
  '<< >> >>>',
  '+ -',
  '* / %',
  '**',
];
const PRECEDENCE = new Map(LEVELS.flatMap((level, index) => level.split(' ').map((it) => [it, index])));
const UNARY = ['!', '~', '+', '-', '++', '--', 'await', 'delete', 'new', 'typeof', 'void'];
/** The prefixes whose operand is a whole expression. */
const CLAUSES = ['...', 'case', 'return', 'throw', 'yield'];
const CONTROLS = ['catch', 'for', 'if', 'switch', 'while'];
/** The keywords that say nothing about the flow of values, and that would look like a call before parentheses. */
const IGNORED = /else(?![\p{ID_Continue}$])|async(?=\s*[(/]|\s+[\p{ID_Start}$_])/uy;

class Parser {
  /** The next token, which is empty at the end of the source. */
  #token = '';
  /** @type {'name' | 'literal' | undefined} */
  #type;
  #start = 0;
  /** The end of the previous token. */
  #end = 0;

  /** @param {string} source */
  constructor(source) {
    this.source = source;
    this.#moveTo(0);
  }

  /** @param {RegExp} pattern @param {number} offset */
  #match(pattern, offset) {
    pattern.lastIndex = offset;
    return pattern.exec(this.source)?.[0] ?? '';
  }

  /** Reads the first token after an offset. @param {number} offset */
  #moveTo(offset) {
    this.#end = offset;
    this.#start = offset + this.#match(SPACE, offset).length;
    const [name, literal] = [NAME, LITERAL].map((it) => this.#match(it, this.#start));
    this.#token = name || literal || this.#match(OPERATOR, this.#start);
    this.#type = name ? 'name' : literal ? 'literal' : undefined;
  }

  #take() {
    const token = this.#token;
    this.#moveTo(this.#start + token.length);
    return token;
  }

  /** Takes the next token if it has this text. @param {string} token */
  #accept(token) {
    return this.#token === token && Boolean(this.#take());
  }

  #isOnNewLine() {
    return this.source.slice(this.#end, this.#start).includes('\n');
  }

  /** @param {Type} type @param {string} text @param {Node[]} parts @returns {Node} */
  #node(type, text, parts, start = parts[0].start) {
    const node = { type, text, parts, start, end: this.#end };
    for (const part of parts) part.parent = node;
    return node;
  }

  /** Returns the node for something that is left out, such as a hole in an array. */
  #nothing() {
    return this.#node('literal', '', [], this.#end);
  }

  module() {
    return this.#node('group', '{', this.#items(''), 0);
  }

  /** Parses everything before a closing bracket. @param {string} closer */
  #items(closer) {
    const items = [];
    while (this.#token && this.#token !== closer) {
      const start = this.#start;
      items.push(this.#item());
      if (this.#start === start || this.#token === ',' || this.#token === ';') this.#take();
    }
    return items;
  }

  #group() {
    const start = this.#start;
    const opener = this.#take();
    const items = this.#items(String(CLOSERS.get(opener)));
    this.#take();
    return this.#node('group', opener, items, start);
  }

  /** Parses a statement, an argument, or a member of an object or a class. @returns {Node} */
  #item() {
    const start = this.#start;
    const isKey = this.#type && this.source[this.#after(this.#token)] === ':';
    const head = isKey ? this.#node('literal', this.#take(), [], start) : this.#expression();
    if (this.#accept(':')) {
      if (isKey) return this.#node('property', unquoted(head.text), [this.#item()], start);
      // The other kind of head is a computed key.
      return head.text === 'case' ? head : this.#node('binary', ':', [head, this.#item()]);
    }
    if (this.#accept('of')) return this.#node('binary', 'of', [head, this.#expression()]);
    if (head.type !== 'call' || this.#token !== '{') return head;

    const [name, parameters] = head.parts;
    return this.#node('property', name.text, [this.#node('function', '', [parameters, this.#group()])], start);
  }

  /** Returns the offset of the token that follows the next one. @param {string} token */
  #after(token) {
    const end = this.#start + token.length;
    return end + this.#match(SPACE, end).length;
  }

  /** @returns {Node} */
  #expression() {
    const left = this.#binary(0);
    if (this.#accept('=>')) return this.#node('function', '', [left, this.#body(() => this.#expression())]);
    if (ASSIGNMENT.test(this.#token)) return this.#node('binary', this.#take(), [left, this.#expression()]);
    if (!this.#accept('?')) return left;

    const first = this.#expression();
    this.#accept(':');
    return this.#node('conditional', '', [left, first, this.#expression()]);
  }

  /** Parses a block, which no operator continues, or else the short form of a body. @param {() => Node} short */
  #body(short) {
    return this.#token === '{' ? this.#group() : short();
  }

  /** Parses the operators of at least one precedence. @param {number} lowest @returns {Node} */
  #binary(lowest) {
    for (let left = this.#unary(); ;) {
      const precedence = PRECEDENCE.get(this.#token) ?? -1;
      // After a block, a slash starts a regular expression.
      if (precedence < lowest || (this.#token === '/' && endsWithBlock(left))) return left;
      left = this.#node('binary', this.#take(), [left, this.#binary(precedence + 1)]);
    }
  }

  /** @returns {Node} */
  #unary() {
    const [token, start] = [this.#token, this.#start];
    if (this.#match(IGNORED, start)) {
      this.#take();
      return this.#unary();
    }
    if (UNARY.includes(token)) return this.#node('prefix', this.#take(), [this.#unary()], start);
    if (CLAUSES.includes(token)) {
      this.#take();
      const isEmpty = token === 'return' && this.#isOnNewLine();
      return this.#node('prefix', token, [isEmpty ? this.#nothing() : this.#expression()], start);
    }
    if (CONTROLS.includes(token)) return this.#control();
    if (['const', 'let', 'var'].includes(token)) return this.#declaration();
    if (token === 'class') return this.#class();

    const operand = token === 'function' ? this.#function() : this.#primary();
    // A bracket after a block usually starts the next statement.
    const isAttached = this.#token === (token === 'function' ? '(' : '[') && !this.#isOnNewLine();
    const endsStatement = endsWithBlock(operand) && !['.', '?.'].includes(this.#token) && !isAttached;
    return endsStatement || this.#start === start ? operand : this.#chain(operand);
  }

  #control() {
    const start = this.#start;
    const keyword = this.#take();
    this.#accept('await');
    const head = this.#token === '(' ? this.#group() : this.#nothing();
    return this.#node('control', keyword, [head, this.#body(() => this.#item())], start);
  }

  #declaration() {
    const start = this.#start;
    const keyword = this.#take();
    const declarators = [this.#item()];
    while (this.#accept(',')) declarators.push(this.#item());
    return this.#node('declaration', keyword, declarators, start);
  }

  #function() {
    const start = this.#start;
    this.#take();
    this.#accept('*');
    const name = this.#type === 'name' ? this.#primary() : undefined;
    return this.#named(name, this.#node('function', '', [this.#primary(), this.#primary()], start));
  }

  #class() {
    const start = this.#start;
    this.#take();
    const name = this.#type === 'name' && this.#token !== 'extends' ? this.#primary() : undefined;
    const base = this.#accept('extends') ? [this.#unary()] : [];
    const body = this.#primary();
    for (const field of body.parts.filter(({ text, parts }) => text === '=' && parts[0].type === 'name'))
      Object.assign(field, { type: 'property', text: field.parts[0].text, parts: [field.parts[1]] });
    return this.#named(name, this.#node('class', '', [body, ...base], start));
  }

  /** Declares a function or a class, if it has a name. @param {Node | undefined} name @param {Node} value */
  #named(name, value) {
    return name ? this.#node('declaration', 'const', [this.#node('binary', '=', [name, value])], value.start) : value;
  }

  /** @returns {Node} */
  #primary() {
    const start = this.#start;
    if (this.#type) return this.#node(this.#type, this.#take(), [], start);
    if (CLOSERS.has(this.#token)) return this.#group();
    if (this.#token === '`') return this.#template();

    const pattern = this.#match(REGULAR_EXPRESSION, start);
    if (!pattern) return this.#nothing();
    this.#moveTo(start + pattern.length);
    return this.#node('literal', pattern, [], start);
  }

  #template() {
    const start = this.#start;
    const substitutions = [];
    for (;;) {
      // The next token is the opening backquote, or the brace that closes a substitution.
      const end = this.#start + 1 + this.#match(TEMPLATE_TEXT, this.#start + 1).length;
      const continues = this.source[end] === '$';
      this.#moveTo(end + (continues ? 2 : 1));
      if (!continues) return this.#node('group', '`', substitutions, start);
      substitutions.push(...this.#items('}'));
    }
  }

  /** Parses the fields and calls that follow an operand. @param {Node} operand */
  #chain(operand) {
    for (let node = operand; ;) {
      const isMember = this.#accept('.') || this.#accept('?.');
      if (this.#token === '(') node = this.#node('call', '', [node, this.#group()]);
      else if (this.#token === '`') node = this.#node('call', '', [node, this.#template()]);
      else if (this.#token === '[') node = this.#index(node);
      else if (isMember) node = this.#node('member', this.#take(), [node]);
      else if (['++', '--'].includes(this.#token) && !this.#isOnNewLine()) this.#take();
      else return node;
    }
  }

  /** Parses `object[key]`, which is a member if the key is a literal. @param {Node} object */
  #index(object) {
    const group = this.#group();
    const [key] = group.parts;
    return key?.type === 'literal'
      ? this.#node('member', unquoted(key.text), [object])
      : this.#node('index', '', [object, group]);
  }
}

/** @param {string} token */
const unquoted = (token) => token.replace(/^['"]|['"]$/g, '');

/** @param {Node} node @returns {boolean} */
function endsWithBlock({ type, text, parts }) {
  if (type === 'class') return true;
  return type === 'group'
    ? text === '{'
    : parts.length > 0 && type !== 'member' && endsWithBlock(parts[parts.length - 1]);
}

/** Returns every node of a source, each before its parts. The first is the module. @param {string} source */
export function parse(source) {
  const nodes = [new Parser(source).module()];
  for (const { parts } of nodes) for (const part of parts) nodes.push(part);
  return nodes;
}
