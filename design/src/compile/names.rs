//! The resolution of names.

use alloc::{collections::BTreeSet, format, vec::Vec};

use coordinator_lab::Diagnostic;

use super::{
    Compiled, Compiler, MAX_LOCALS,
    advice::{alternatives, error, fixable, unknown},
    lexer::{Kind, Token},
};
use crate::{Role, code::ExprKind, words::counted};

impl<'a> Compiler<'a> {
    /// Reads a name that is being declared.
    pub(super) fn new_name(&mut self) -> Compiled<&'a str> {
        let Token { text, span, .. } = self.cursor.name("a value")?;
        if self.role.is_some_and(|role| self.value_names(role).any(|it| it == text)) {
            let message = format!("`{text}` is already a value of this role. Choose another name.");
            return Err(error(span, message));
        }
        Ok(text)
    }

    pub(super) fn add_local(&mut self, name: &'a str) -> Compiled {
        let count = self.body.locals.len() - self.body.temporaries.len();
        self.check_room(count, MAX_LOCALS, "parameters and locals in a handler")?;
        self.body.locals.push(name);
        Ok(())
    }

    fn value_names(&self, role: usize) -> impl Iterator<Item = &str> + Clone {
        self.roles[role].variables.iter().map(|it| it.name.as_str())
    }

    /// Reads a name that is being used, or `Role.value` in a rule.
    pub(super) fn reference(&mut self) -> Compiled<ExprKind> {
        let Token { text, span, .. } = self.cursor.peek();
        let is_qualified = self.cursor.ahead(1).text == ".";
        let kind = if is_qualified && self.role.is_none() {
            return self.qualified();
        } else if let Some(depth) = self.body.members.iter().rposition(|it| *it == text) {
            ExprKind::Member(depth)
        } else if let Some(local) = self.body.locals.iter().position(|it| *it == text) {
            if self.body.locals[local + 1..].contains(&text) {
                return Err(error(span, format!("Two parameters are named `{text}`. Rename one.")));
            }
            ExprKind::Local(local)
        } else if let Some(role) = self.role
            && let Some(index) = self.find_value(role, text)
        {
            self.mention(role, index);
            ExprKind::Variable(index)
        } else if is_qualified {
            let message = "Only rules can use `Role.value`. Name this role's values directly, \
                           and `call` another role to learn its values.";
            return Err(error(span, message));
        } else {
            return Err(self.unknown_value());
        };

        self.cursor.advance();
        Ok(kind)
    }

    fn find_value(&self, role: usize, name: &str) -> Option<usize> {
        self.value_names(role).position(|it| it == name)
    }

    fn qualified(&mut self) -> Compiled<ExprKind> {
        let role = find_role(&self.roles, self.cursor.advance())?;
        self.cursor.take(".")?;
        let name = self.cursor.name("a value")?;
        let index = self.find_value(role, name.text).ok_or_else(|| {
            let problem = format!("`{}` has no value `{}`.", self.roles[role].name, name.text);
            unknown(name, self.value_names(role), &problem, "Declare it there with `saved`.")
        })?;
        Ok(ExprKind::Variable(self.mention(role, index)))
    }

    /// Records a mention of a value, and returns its index among the mentions.
    fn mention(&mut self, role: usize, index: usize) -> usize {
        let mentions = &mut self.body.mentions;
        mentions.iter().position(|it| *it == (role, index)).unwrap_or_else(|| {
            mentions.push((role, index));
            mentions.len() - 1
        })
    }

    /// Explains why the next token names no value.
    fn unknown_value(&self) -> Diagnostic {
        let token @ Token { text, span, .. } = self.cursor.peek();
        let Some(role) = self.role else {
            let mut owners =
                (0..self.roles.len()).filter(|&it| self.find_value(it, text).is_some());
            let message =
                |name: &str| format!("A rule names a value with its role. Write `{name}`.");
            let Some(owner) = owners.next() else {
                let message = message(&format!("Role.{text}`, or the word `\"{text}\""));
                return self.cursor.habit().unwrap_or_else(|| error(span, message));
            };
            let name = format!("{}.{text}", self.roles[owner].name);
            return match owners.next() {
                Some(_) => error(span, message(&name)),
                None => fixable(span, message(&name), &name),
            };
        };

        let rest = self.cursor.tokens[self.cursor.index..].windows(3);
        let later = rest.take_while(|it| it[0].text != "role").find(|it| {
            matches!(it[0].text, "saved" | "memory" | ",")
                && it[1].text == text
                && it[2].text == "="
        });
        if let Some(declaration) = later {
            let line = declaration[1].span.at.line;
            let problem = format!("`{text}` is used before its declaration on line {line}.");
            return error(span, problem + " Move the declaration up.");
        }

        self.cursor.habit().unwrap_or_else(|| {
            let locals = self.body.locals.iter().chain(&self.body.members).copied();
            let known = self.value_names(role).chain(locals).chain(["true", "false"]);
            let problem = format!("`{}` has no value `{text}`.", self.roles[role].name);
            let remedy = "Declare it with `saved` or `let`, or put it in quotes if it is a word.";
            unknown(token, known, &problem, remedy)
        })
    }

    /// Returns the handler of a message, or 0 in the first pass.
    pub(super) fn receiver(
        &self,
        role: Token<'_>,
        name: Token<'_>,
        given: usize,
    ) -> Compiled<usize> {
        let Some(outline) = self.outline else { return Ok(0) };

        let handler = self.find_handler(find_role(outline.roles, role)?, name)?;
        let signature = &outline.signatures[handler];
        let (wanted, line) = (signature.parameters, signature.name.span.at.line);
        if wanted == given {
            return Ok(handler);
        }

        let arguments = counted(wanted, "argument");
        let problem = format!("`on {}` on line {line} takes {arguments}", name.text);
        Err(error(
            name.span,
            format!("{problem}, but gets {given} here. Make the two lists match."),
        ))
    }

    /// Returns a role's handler with a name or its job with a label, or 0 in the first pass.
    pub(super) fn find_handler(&self, role: usize, name: Token<'_>) -> Compiled<usize> {
        let Some(outline) = self.outline else { return Ok(0) };
        let all = outline.signatures.iter();
        all.clone().position(|it| it.role == role && it.name.means(name)).ok_or_else(|| {
            let known = all.filter(|it| {
                it.role == role && (self.body.is_in_guard || it.name.kind == Kind::Name)
            });
            let what = if name.kind == Kind::Name { "handler `on " } else { "job `" };
            let problem = format!("`{}` has no {what}{}`.", outline.roles[role].name, name.text);
            unknown(name, known.map(|it| it.name.text), &problem, "Add it to that role.")
        })
    }

    /// Rejects a word that no value can ever equal.
    pub(super) fn check_words(&self, roles: &[Role]) -> Compiled {
        let names = roles.iter().map(|role| role.name.clone());
        let made: BTreeSet<_> = self.made_words.iter().map(Token::content).chain(names).collect();
        let Some(&word) = self.compared_words.iter().find(|it| !made.contains(&it.content()))
        else {
            return Ok(());
        };

        let problem = format!("{} is compared, but never stored, sent or returned.", word.text);
        let remedy = "Correct its spelling, or remove the comparison.";
        let bare = Token { text: word.text.trim_matches('"'), ..word };
        let mut error = unknown(bare, made.iter().map(AsRef::as_ref), &problem, remedy);
        if let Some(fix) = &mut error.fix {
            fix.text = format!("\"{}\"", fix.text);
        }
        Err(error)
    }
}

fn find_role(roles: &[Role], name: Token<'_>) -> Compiled<usize> {
    roles.iter().position(|role| role.name == name.text).ok_or_else(|| {
        let known: Vec<_> = roles.iter().map(|role| role.name.as_str()).collect();
        let remedy = format!("Declare it before the rules, or use {}.", alternatives(&known));
        unknown(name, known.into_iter(), &format!("There is no role `{}`.", name.text), &remedy)
    })
}
