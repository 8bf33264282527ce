//! Parses declarations of messages, records, roles and role members.

use alloc::{format, vec, vec::Vec};

use super::{MAX_TIMEOUTS, Parsed, Parser};
use crate::{
    Diagnostic, Fix, Judge, Kind, Phase, Program, Severity, Span, Standing,
    lexer::TokenKind,
    syntax::{
        Event, EventKind, Expression, Function, Handler, MessageDeclaration, Name, Parameter,
        Protocol, RecordDeclaration, RoleDeclaration, StateDeclaration, TimerDeclaration, Variable,
        WorkKind,
    },
    vocabulary::{
        DECISIONS, DESIGN_SECTIONS, JUDGES, KINDS, MEMBERS, PHASES, PURPOSES, ROLES, SECTIONS,
        STATE_CLAUSES, STATEMENTS, STEP_OUTCOMES, VOTE_OUTCOMES, VOTES, WORKS, meaning,
    },
};

impl<'a> Parser<'a> {
    pub(super) fn protocol(&mut self) -> Protocol<'a> {
        let mut protocol = Protocol::default();
        self.version();

        while self.peek().kind != TokenKind::End {
            let begin = self.place;
            self.begin_item();
            if self.section(&mut protocol).is_err() {
                self.skip(begin);
                // `skip` stops before `}` and `;`, so consume them to make progress.
                let _ = self.eat("}") || self.eat(";");
            }
        }

        protocol
    }

    /// Parses the `lab 1` header. Parsing stops if the version is unsupported.
    fn version(&mut self) {
        let span = self.peek().span;
        self.begin_item();
        if let Some(control) = self.peek().text.chars().next().filter(|it| it.is_control()) {
            let message = format!(
                "The character U+{:04X} can only be in quotes or a comment. Delete it, and any colour code that it starts.",
                u32::from(control)
            );
            self.errors.push(Diagnostic::error(span, message));
            self.place = self.tokens.len() - 1;
            self.whole = false;
            return;
        }
        if !self.eat("lab") {
            let message = "A program must begin with the language version: `lab 1`.";
            let fix = Fix { span: Span { end: span.start, ..span }, text: "lab 1\n".into() };
            self.errors.push(Diagnostic { fix: Some(fix), ..Diagnostic::error(span, message) });
            return;
        }

        let span = self.peek().span;
        if self.number().is_ok_and(|version| version != u32::from(Program::VERSION)) {
            self.place = self.tokens.len() - 1;
            self.whole = false;
            let message = format!(
                "Unsupported language version: only version {} is supported.",
                Program::VERSION,
            );
            self.errors.push(Diagnostic::error(span, message));
        }
    }

    fn section(&mut self, protocol: &mut Protocol<'a>) -> Parsed<()> {
        if self.strayed && self.eat("}") {
            return Ok(());
        }

        let word = self.name("`messages`, `records` or `role`")?;
        match word.text {
            "protocol" if protocol.name.is_none() => {
                let span = self.peek().span;
                let name = self.quoted();
                protocol.name = Some(Name { text: name.unwrap_or("?"), span });
                if name.is_none() {
                    return self.missing("the name of the protocol in quotes");
                }
            }
            "judge" if protocol.judge.is_none() => {
                let span = self.peek().span;
                // Set a default first, so that a misspelt judge is not also reported as missing.
                protocol.judge = Some((Judge::AtomicCommit, span));
                protocol.judge = Some((self.choose("judge", JUDGES)?, span));
            }
            "protocol" | "judge" => {
                return self.fail(Diagnostic::error(
                    word.span,
                    "This declaration appears twice: remove one.",
                ));
            }
            "messages" => self.declarations(|this| this.message(&mut protocol.messages))?,
            "records" => self.declarations(|this| this.record(&mut protocol.records))?,
            "assume" => protocol.assumptions.extend(self.list(Self::assumption)?),
            "steps" => self.declarations(|this| this.steps(&mut protocol.steps))?,
            "last" => self.last_resource(word.span, protocol)?,
            "role" => match self.role(word.span) {
                Ok(role) => protocol.roles.push(role),
                Err(skip) => {
                    self.whole = false;
                    return Err(skip);
                }
            },
            _ => return self.stray(word, protocol),
        }

        Ok(())
    }

    /// Parses a member that an extra brace left outside its role, as if the brace were absent.
    fn stray(&mut self, word: Name<'a>, protocol: &mut Protocol<'a>) -> Parsed<()> {
        let role = match protocol.roles.last_mut() {
            Some(role) if MEMBERS.contains(&word.text) => role,
            _ => {
                self.whole = false;
                let known = SECTIONS.into_iter().chain(DESIGN_SECTIONS);
                return self.fail(Diagnostic::unknown("section", word, known));
            }
        };

        if !self.strayed {
            let message =
                format!("`{}` belongs in a role. Check for an extra `}}` above.", word.text);
            self.errors.push(Diagnostic::error(word.span, message));
            self.strayed = true;
        }

        self.place -= 1;
        self.member_of(role)
    }

    fn parameter(&mut self) -> Parsed<Parameter<'a>> {
        let name = self.name("the name of a parameter")?;
        self.expect(":")?;
        let kind: Kind = self.choose("kind", KINDS)?;
        Ok(Parameter { name, kind })
    }

    /// Parses a list such as `commit(told: processes), abort` and its colon.
    ///
    /// `label` and `example` describe the text after the colon, for error messages.
    pub(super) fn declared(
        &mut self,
        what: &str,
        label: &str,
        example: &str,
    ) -> Parsed<Vec<(Name<'a>, Vec<Parameter<'a>>)>> {
        let names = self.list(|this| Ok((this.name(what)?, this.bracketed(Self::parameter)?)))?;
        if let Some((last, _)) = names.last()
            && self.ends_item()
            && !self.sees(":")
        {
            let message = format!(
                "Missing {label} after `{0}`. Add one after a colon, as in `{0}: {example}`.",
                last.text
            );
            return self.fail(Diagnostic::error(self.end_of_last(), message));
        }

        self.expect(":")?;
        Ok(names)
    }

    pub(super) fn message(&mut self, messages: &mut Vec<MessageDeclaration<'a>>) -> Parsed<()> {
        let names = self.declared("the name of a message", "protocol phase", "recovery")?;

        let mut phase = None;
        let mut vote = None;
        self.list(|this| {
            let start = this.peek().span;
            if this.eat("vote") {
                let value = this.choose("vote", VOTES)?;
                this.set(&mut vote, value, "vote", start);
            } else {
                let value = this.phase()?;
                this.set(&mut phase, value, "phase", start);
            }
            Ok(())
        })?;

        let phase = phase.unwrap_or(Phase::Voting);
        messages.extend(names.into_iter().map(|(name, parameters)| MessageDeclaration {
            name,
            parameters,
            phase,
            vote,
        }));
        Ok(())
    }

    /// Stores the value of the clause that began at `start`, with a warning if it replaces a
    /// different one.
    fn set<T: Copy + PartialEq>(
        &mut self,
        slot: &mut Option<T>,
        value: T,
        what: &str,
        start: Span,
    ) {
        if slot.replace(value).is_some_and(|earlier| earlier != value) {
            let message = format!(
                "This declaration has more than one {what}, and only the last applies: remove the others."
            );
            let error = Diagnostic::error(self.span_from(start), message);
            self.overrides.push(Diagnostic { severity: Severity::Warning, ..error });
        }
    }

    fn phase(&mut self) -> Parsed<Phase> {
        let word = self.name("a phase")?;
        let known = || PHASES.iter().map(|(known, _)| *known).chain(["vote yes", "vote no"]);
        let phase = meaning(PHASES, word.text);
        phase.map_or_else(|| self.fail(Diagnostic::unknown("phase", word, known())), Ok)
    }

    pub(super) fn record(&mut self, records: &mut Vec<RecordDeclaration<'a>>) -> Parsed<()> {
        let names = self.declared("the name of a record", "record purpose", "prepare")?;
        let purpose = self.choose("purpose", PURPOSES)?;
        records.extend(names.into_iter().map(|(name, parameters)| RecordDeclaration {
            name,
            parameters,
            purpose,
        }));
        Ok(())
    }

    fn role(&mut self, span: Span) -> Parsed<RoleDeclaration<'a>> {
        let mut role = RoleDeclaration {
            role: self.choose("role", ROLES)?,
            span: self.span_from(span),
            states: vec![],
            variables: vec![],
            timers: vec![],
            handlers: vec![],
            functions: vec![],
        };
        self.braced(&SECTIONS, |this| this.member_of(&mut role))?;
        Ok(role)
    }

    /// Parses a role member. An invalid one may have declared a name that is used elsewhere.
    fn member_of(&mut self, role: &mut RoleDeclaration<'a>) -> Parsed<()> {
        let word = self.peek().text;
        let declares = !["on", "ignore"].contains(&word) && !STATEMENTS.contains(&word);
        let member = self.member(role);
        self.whole &= member.is_ok() || !declares;
        member
    }

    fn member(&mut self, role: &mut RoleDeclaration<'a>) -> Parsed<()> {
        self.operators = 0;

        let word = self.name("`states`, `var`, `timer`, `on`, `ignore` or `fn`")?;
        match word.text {
            "states" => return self.declarations(|this| this.state(&mut role.states)),
            "var" => {
                let name = self.name("the name of a variable")?;
                self.expect("=")?;
                role.variables.push(Variable { name, initial: self.expression()? });
            }
            "timer" => {
                let timer = self.timer()?;
                role.timers.push(timer);
            }
            "on" => {
                let handler = self.handler(word.span)?;
                role.handlers.push(handler);
            }
            "ignore" => {
                let (events, states) = (self.list(Self::event)?, self.states()?);
                let span = self.span_from(word.span);
                let handler = Handler { span, events, from: None, states, guard: None, body: None };
                role.handlers.push(handler);
            }
            "fn" => {
                let name = self.name("the name of a function")?;
                let parameters = self.bracketed(Self::parameter)?;
                let body = self.block()?;
                role.functions.push(Function { name, parameters, body });
            }
            "assume" | "steps" | "last" => {
                let section = if word.text == "last" { "last resource" } else { word.text };
                let message =
                    format!("`{section}` describes the whole protocol: move it out of the role.");
                return self.fail(Diagnostic::error(word.span, message));
            }
            statement if STATEMENTS.contains(&statement) && statement != "let" => {
                let message =
                    format!("`{statement}` belongs in a handler. Check for an extra `}}` above.");
                return self.fail(Diagnostic::error(word.span, message));
            }
            _ => return self.fail(Diagnostic::unknown("role declaration", word, MEMBERS)),
        }

        Ok(())
    }

    pub(super) fn state(&mut self, states: &mut Vec<StateDeclaration<'a>>) -> Parsed<()> {
        let names = self.list(|this| this.name("the name of a state"))?;
        let mut state = StateDeclaration {
            name: names[0],
            standing: None,
            locks: false,
            keeps: false,
            presumes: None,
        };

        let says_more = self.peek().kind == TokenKind::Name && !self.ends_line();
        if says_more || self.sees(":") {
            self.expect(":")?;
            self.list(|this| this.state_clause(&mut state))?;
        }

        states.extend(names.into_iter().map(|name| StateDeclaration { name, ..state }));
        Ok(())
    }

    fn state_clause(&mut self, state: &mut StateDeclaration<'a>) -> Parsed<()> {
        let word = self.name("the outcome for this state")?;
        let standing = match word.text {
            "undecided" => Standing::Undecided,
            "in" => self.expect("doubt").map(|()| Standing::InDoubt)?,
            "decided" => Standing::Decided(self.choose("decision", DECISIONS)?),
            "not" => self.expect("involved").map(|()| Standing::NotInvolved)?,
            "parked" => Standing::Parked,
            _ => return self.state_modifier(word, state),
        };
        self.set(&mut state.standing, standing, "outcome", word.span);
        Ok(())
    }

    fn state_modifier(&mut self, word: Name<'a>, state: &mut StateDeclaration<'a>) -> Parsed<()> {
        match word.text {
            "locks" => state.locks = true,
            "keeps" => state.keeps = true,
            "presumes" => {
                let decision = self.choose("decision", DECISIONS)?;
                self.set(&mut state.presumes, decision, "presumption", word.span);
            }
            _ => return self.fail(Diagnostic::unknown("standing", word, STATE_CLAUSES)),
        }
        Ok(())
    }

    pub(super) fn timer(&mut self) -> Parsed<TimerDeclaration<'a>> {
        let name = self.name("the name of a timer")?;
        self.expect("awaits")?;
        let awaits = self.expression()?;

        let mut timeouts = 1;
        if self.eat("for") {
            let span = self.peek().span;
            // A number that does not fit becomes 0, which is also out of range.
            let number = u8::try_from(self.number()?).unwrap_or(0);
            if !(1..=MAX_TIMEOUTS).contains(&number) {
                let message = format!(
                    "A timer's duration must be between 1 and {MAX_TIMEOUTS} times the run's timeout."
                );
                return self.fail(Diagnostic::error(span, message));
            }
            timeouts = number;
            self.expect("timeouts")?;
        }

        Ok(TimerDeclaration { name, awaits, timeouts })
    }

    /// Parses `on YES from p in WAIT when … { … }` after its first word.
    pub(super) fn handler(&mut self, span: Span) -> Parsed<Handler<'a>> {
        let mut events = self.list(Self::event)?;
        let from = if self.eat("from") { Some(self.name("a name for the sender")?) } else { None };
        let states = self.states()?;
        let guard = if self.eat("when") { self.guard(&mut events)? } else { None };
        let span = self.span_from(span);

        if !self.sees("{") && !self.ends_line() {
            return self.missing(match (from, &*states) {
                (_, [_, ..]) => "`when` or `{`",
                (Some(_), []) => "`in`, `when` or `{`",
                (None, []) => "`from`, `in`, `when` or `{`",
            });
        }

        let body = Some(self.block()?);
        Ok(Handler { span, events, from, states, guard, body })
    }

    /// Parses the condition after `when`. A leading `log is empty` selects another input, because a
    /// restart with an empty log runs no other `on boot` handler.
    fn guard(&mut self, events: &mut [Event<'a>]) -> Parsed<Option<Expression<'a>>> {
        let is_log_test = self.sees("log") && self.tokens[self.place + 1].text == "is";
        let ([Event { kind: kind @ EventKind::Boot, .. }], true) = (events, is_log_test) else {
            return self.expression().map(Some);
        };

        self.place += 2;
        self.expect("empty")?;
        *kind = EventKind::EmptyBoot;
        self.eat("and").then(|| self.conjunction()).transpose()
    }

    fn states(&mut self) -> Parsed<Vec<Name<'a>>> {
        if self.eat("in") { self.list(|this| this.name("a state")) } else { Ok(vec![]) }
    }

    fn event(&mut self) -> Parsed<Event<'a>> {
        let word =
            self.name("a message, `boot`, `start`, `timeout`, `prepare`, `step` or `compensate`")?;

        let mut arguments = vec![];
        let kind = match word.text {
            "boot" => EventKind::Boot,
            "start" => EventKind::Start,
            "timeout" => EventKind::Timeout(self.timer_name()?),
            _ => {
                arguments = self.bracketed(|this| this.name("a name for the value"))?;
                match meaning(WORKS, word.text) {
                    Some(WorkKind::Prepare) => {
                        EventKind::Finished(WorkKind::Prepare, self.choose("vote", VOTE_OUTCOMES)?)
                    }
                    Some(of_step) => {
                        EventKind::Finished(of_step, self.choose("outcome", STEP_OUTCOMES)?)
                    }
                    None => EventKind::Message(word),
                }
            }
        };

        Ok(Event { span: self.span_from(word.span), kind, arguments })
    }
}
