//! Parses JSONata by the precedence of its operators. A method returns `None` for a syntax error.

use super::{MAX_NESTING, Operand, Typing};
use crate::step_functions::data::{
    kinds::{ARRAY, FUNCTION, Kinds, NUMBER, STRING},
    paths,
    signatures::{Parameter, Signature},
    value::Value,
};

/// The operators that follow an operand, with their precedence. None comes after its own prefix.
const OPERATORS: [(&str, u8); 10] = [
    ("( [ @ #", 80),
    ("..", 20),
    (".", STEP),
    ("{", SIGN),
    ("* / %", 60),
    ("+ - &", 50),
    ("= != <= >= < > in ^ ?? ?: ~>", CHAIN),
    ("and", 30),
    ("or", 25),
    ("?", 20),
];
const STEP: u8 = 75;
const SIGN: u8 = 70;
const CHAIN: u8 = 40;

fn is_letter(letter: char) -> bool {
    letter.is_alphanumeric() || "_$".contains(letter)
}

/// Returns the arguments with which a built-in function calls a function that it gets after `first`.
fn passed_on<'a>(name: &str, first: Operand<'a>) -> Vec<Operand<'a>> {
    let item = Operand { kinds: first.kinds.item(), ..first };
    match name {
        "$map" | "$filter" | "$single" => vec![item],
        "$each" | "$sift" => vec![Operand { kinds: first.kinds.field(), ..first }],
        "$sort" => vec![item, item],
        "$reduce" => vec![Operand::default(), item],
        _ => Vec::new(),
    }
}

impl<'a> Typing<'a> {
    pub(super) fn jsonata(&mut self) -> Kinds {
        // The parentheses around the whole expression have been removed.
        let mut whole = self.any();
        while whole.is_some() && self.eat(";") && !self.rest.trim().is_empty() {
            whole = self.any();
        }

        let whole = whole.filter(|_| self.rest.trim().is_empty());
        if whole.is_none() {
            self.unevaluated();
        }
        whole.unwrap_or_default()
    }

    fn peek(&self, token: &str) -> Option<&'a str> {
        let rest = self.rest.trim_start().strip_prefix(token)?;
        (!token.ends_with(is_letter) || !rest.starts_with(is_letter)).then_some(rest)
    }

    fn eat(&mut self, token: &str) -> bool {
        self.peek(token).map(|rest| self.rest = rest).is_some()
    }

    fn word(&mut self) -> &'a str {
        let text = self.rest.trim_start();
        let (word, rest) = text.split_at(text.find(|it| !is_letter(it)).unwrap_or(text.len()));
        self.rest = rest;
        word
    }

    /// Returns the text that has been parsed since `start` was the rest.
    fn since(&self, start: &'a str) -> &'a str {
        start[..start.len() - self.rest.len()].trim()
    }

    /// Parses the operators that bind tighter than `least`. If the expression is a function, it is
    /// called with `applied`.
    fn expression(&mut self, least: u8, applied: &[Operand<'a>]) -> Option<Operand<'a>> {
        if self.depth == MAX_NESTING {
            return None;
        }
        self.depth += 1;

        let start = self.rest;
        let kinds = self.operand(applied)?;
        let mut left = Operand { text: self.since(start), kinds };
        let operators =
            || OPERATORS.iter().flat_map(|(all, power)| all.split(' ').map(move |it| (it, *power)));
        while let Some((operator, power)) = operators().find(|it| self.peek(it.0).is_some())
            && power > least
        {
            self.eat(operator);
            let kinds = self.infix(left, operator, power)?;
            left = Operand { text: self.since(start), kinds };
        }

        self.depth -= 1;
        Some(left)
    }

    /// Parses an expression that is evaluated for each item of `items`.
    fn step(
        &mut self,
        items: Kinds,
        parse: impl FnOnce(&mut Self) -> Option<Kinds>,
    ) -> Option<Kinds> {
        let outer = self.context.replace(items.item());
        let kinds = parse(self);
        self.context = outer;
        kinds
    }

    fn any(&mut self) -> Option<Kinds> {
        Some(self.expression(0, &[])?.kinds)
    }

    /// Parses items and their separators, up to and including `end`.
    fn list(
        &mut self,
        [separator, end]: [&str; 2],
        mut item: impl FnMut(&mut Self) -> Option<Kinds>,
    ) -> Option<Vec<Kinds>> {
        let mut items = Vec::new();
        while !self.eat(end) {
            items.push(item(self)?);
            (self.eat(separator) || self.peek(end).is_some()).then_some(())?;
        }
        Some(items)
    }

    fn object(&mut self) -> Option<Kinds> {
        let values = self.list([",", "}"], |it| {
            let key = it.expression(0, &[])?;
            it.expect(key, Parameter("s"));
            it.eat(":").then(|| it.any())?
        })?;
        Some(Kinds::from_iter(values).in_object())
    }

    fn infix(&mut self, left: Operand<'a>, operator: &str, power: u8) -> Option<Kinds> {
        Some(match operator {
            "(" => self.arguments(left, Vec::new())?,
            "." => self.step(left.kinds, |it| Some(it.expression(STEP, &[])?.kinds))?,
            "{" => self.step(left.kinds, Self::object)?,
            "[" if self.eat("]") => left.kinds.inside(ARRAY),
            "[" => {
                self.step(left.kinds, Self::any)?;
                self.eat("]").then(|| left.kinds.item())?
            }
            "@" | "#" => {
                let text = Some(self.word()).filter(|it| it.starts_with('$'))?;
                let kinds = if operator == "#" { Kinds::new(NUMBER) } else { left.kinds.item() };
                self.locals.push(Operand { text, kinds });
                left.kinds
            }
            "^" if self.eat("(") => {
                let key = |it: &mut Self| {
                    _ = it.eat("<") || it.eat(">");
                    let key = it.expression(0, &[])?;
                    it.expect(key, Parameter("sn"));
                    Some(key.kinds)
                };
                self.list([",", ")"], |it| it.step(left.kinds, key))?;
                left.kinds
            }
            "^" => return None,
            "?" => self.any()? | if self.eat(":") { self.any()? } else { Kinds::default() },
            "~>" => self.chain(left)?,
            _ => {
                let right = self.expression(power, &[])?;
                self.operate(operator, left, right)
            }
        })
    }

    /// Parses the right side of `~>`.
    fn chain(&mut self, left: Operand<'a>) -> Option<Kinds> {
        let start = self.rest;
        let name = self.word();
        if name.starts_with('$') && self.eat("(") {
            let mut kinds = self.arguments(self.variable(name), vec![left])?;
            while let Some((operator, power)) =
                [("[", 80), (".", STEP)].into_iter().find(|it| self.eat(it.0))
            {
                kinds = self.infix(Operand { text: self.since(start), kinds }, operator, power)?;
            }
            return Some(kinds);
        }

        self.rest = start;
        // Two functions are composed, and not called.
        let is_composed = left.kinds.own == FUNCTION;
        let applied = if is_composed { Operand::default() } else { left };
        let right = self.expression(CHAIN, &[applied])?;
        self.expect(right, Parameter("f"));
        Some(match right.kinds {
            kinds if kinds.own != FUNCTION => Kinds::default(),
            kinds if is_composed => kinds,
            kinds => kinds.item(),
        })
    }

    /// Parses the rest of a call, which has some arguments already.
    fn arguments(&mut self, callee: Operand<'a>, mut all: Vec<Operand<'a>>) -> Option<Kinds> {
        let mut is_partial = false;
        self.list([",", ")"], |it| {
            let applied = all.first().map_or_default(|first| passed_on(callee.text, *first));
            let is_open = it.eat("?");
            is_partial |= is_open;
            all.push(if is_open { Operand::default() } else { it.expression(0, &applied)? });
            Some(Kinds::default())
        })?;

        let is_own = self.local(callee.text).is_some() || callee.text.ends_with([')', '}']);
        let result = if is_own { self.call_own(callee, &all) } else { self.call(callee.text, all) };
        Some(if is_partial { result.inside(FUNCTION) } else { result })
    }

    /// Checks the call of a function that the expression defines. Its body has been checked only
    /// for unknown arguments.
    fn call_own(&mut self, callee: Operand<'a>, arguments: &[Operand<'a>]) -> Kinds {
        self.expect(callee, Parameter("f"));
        if arguments.iter().any(|it| it.kinds != Kinds::default()) {
            self.unevaluated();
        }
        callee.kinds.item()
    }

    fn local(&self, name: &str) -> Option<Operand<'a>> {
        self.locals.iter().rfind(|it| it.text == name).copied()
    }

    fn variable(&self, text: &'a str) -> Operand<'a> {
        self.local(text).unwrap_or_else(|| Operand { text, kinds: Kinds::default() })
    }

    fn operand(&mut self, applied: &[Operand<'a>]) -> Option<Kinds> {
        self.rest = self.rest.trim_start();
        let (start, outer) = (self.rest, self.locals.len());
        let context = self.context.unwrap_or_default();
        let first = start.chars().next()?;
        if first.is_ascii_digit() {
            // The digits before a point, an exponent's sign or a range are one word.
            while self.word().ends_with(['e', 'E']) && (self.eat("-") || self.eat("+"))
                || self.peek("..").is_none() && self.eat(".")
            {}
            return Some(Kinds::new(NUMBER));
        }
        if is_letter(first) {
            return self.name(applied);
        }

        self.rest = &start[first.len_utf8()..];
        Some(match first {
            '\'' | '"' | '`' => {
                self.rest = paths::code(start).next().map_or("", |(end, _)| &start[end..]);
                if self.rest.starts_with(is_letter) && self.since(start) == "''" {
                    // These are the flags of a regular expression.
                    self.word();
                }
                if first == '`' { context.field() } else { Kinds::new(STRING) }
            }
            '(' => {
                let last = self.list([";", ")"], Self::any)?.pop();
                self.locals.truncate(outer);
                last.unwrap_or_default()
            }
            '[' => Kinds::from_iter(self.list([",", "]"], Self::any)?).inside(ARRAY),
            '{' => self.object()?,
            '-' => {
                let number = self.expression(SIGN, &[])?;
                self.operate("-", Operand::default(), number)
            }
            '*' | '%' => {
                self.rest = self.rest.strip_prefix('*').unwrap_or(self.rest);
                context.field()
            }
            '|' => {
                for _ in 0..2 {
                    self.list([",", "|"], |it| it.step(Kinds::default(), Self::any))?;
                }
                Kinds::new(FUNCTION)
            }
            _ => return None,
        })
    }

    /// Parses an operand that starts with a word.
    fn name(&mut self, applied: &[Operand<'a>]) -> Option<Kinds> {
        let (start, name) = (self.rest, self.word());
        if ["function", "λ"].contains(&name) && self.eat("(") {
            return self.function(applied);
        }
        if !name.starts_with('$') {
            let constant = paths::constant(name).map(|it| Kinds::of(&it));
            return Some(constant.unwrap_or_else(|| self.context.unwrap_or_default().field()));
        }
        if name == "$" && self.rest.starts_with('{') {
            // A deployment replaces this placeholder.
            self.rest = self.rest.split_once('}')?.1;
            return Some(Kinds::default());
        }
        if name == "$" {
            return Some(self.context.unwrap_or_default());
        }

        if self.eat(":=") {
            // A function may call itself.
            self.locals.push(self.variable(name));
            let kinds = self.any()?;
            self.locals.push(Operand { text: name, kinds });
            return Some(kinds);
        }
        let is_passed = !applied.is_empty() && self.peek("(").is_none();
        if let Some(local) = self.local(name) {
            if is_passed && local.kinds.own == FUNCTION {
                self.call_own(local, applied);
            }
            return Some(local.kinds);
        }
        if is_passed && self.value(name) == Value::Absent && Signature::of(name).is_some() {
            return Some(self.call(name, applied.to_vec()).inside(FUNCTION));
        }

        if let Some((_, rest)) = paths::prefix(start, true).filter(|it| !it.1.starts_with('(')) {
            self.rest = rest;
        }
        Some(Kinds::of(&self.value(self.since(start))))
    }

    /// Parses a function after its opening parenthesis.
    fn function(&mut self, applied: &[Operand<'a>]) -> Option<Kinds> {
        let (outer, mut applied) = (self.locals.len(), applied.iter());
        self.list([",", ")"], |it| {
            let text = Some(it.word()).filter(|it| it.starts_with('$'))?;
            let kinds = applied.next().map_or_default(|it| it.kinds);
            it.locals.push(Operand { text, kinds });
            Some(kinds)
        })?;

        // A signature may come before the body.
        self.rest = self.rest.split_once('{')?.1;
        let body = self.any()?;
        self.locals.truncate(outer);
        self.eat("}").then(|| body.inside(FUNCTION))
    }
}
