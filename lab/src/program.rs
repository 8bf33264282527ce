//! A checked program, with its declarations and entry points.

use alloc::{
    format,
    string::{String, ToString},
    vec,
    vec::Vec,
};
use core::{
    fmt,
    hash::{Hash, Hasher},
};

use crate::{
    Context, Decision, Diagnostic, Failure, Input, Judge, Message, MessageInfo, Node, Outbox,
    Outcome, Position, Processes, Reason, Record, RecordInfo, Role, RoleInfo, Span, Standing,
    StateInfo, TimerInfo, Value, Vote,
    check::{self, Checked},
    code::{Event, Expression, RoleCode, StateCode},
    design::Design,
    evaluate::Run,
    lint,
    parser::{self, Tree},
    process::Passed,
    syntax::WorkKind,
    vocabulary::{JUDGES, word},
};

/// A parsed and checked protocol. Two programs are equal if their sources are equal.
#[derive(Clone)]
pub struct Program {
    source: String,
    name: String,
    judge: Judge,
    judge_span: Span,
    messages: Vec<MessageInfo>,
    records: Vec<RecordInfo>,
    roles: Vec<RoleInfo>,
    timers: Vec<TimerInfo>,
    words: Vec<String>,
    warnings: Vec<Diagnostic>,
    /// The `awaits` expression of each timer.
    awaits: Vec<Expression>,
    /// The code of each role.
    pub(crate) code: Vec<RoleCode>,
    pub(crate) design: Design,
}

/// Prints only the name, to keep the output short.
impl fmt::Debug for Program {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Program").field(&self.name).finish()
    }
}

impl PartialEq for Program {
    fn eq(&self, other: &Self) -> bool {
        self.source == other.source
    }
}

impl Eq for Program {}

impl Hash for Program {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.source.hash(state);
    }
}

impl Program {
    /// The version of the language that this crate reads: `lab 1`.
    pub const VERSION: u8 = 1;
    /// The maximum source length, in bytes.
    pub const MAX_LENGTH: usize = 64 * 1024;
    /// The maximum number of errors, and separately of warnings, reported for a program.
    pub const MAX_DIAGNOSTICS: usize = 50;
    /// The greatest number that a variable may hold.
    pub const MAX_NUMBER: u32 = 65_535;

    /// Parses and checks `source`.
    ///
    /// # Errors
    /// Returns the errors in source order, up to `MAX_DIAGNOSTICS`.
    pub fn parse(source: &str) -> Result<Self, Vec<Diagnostic>> {
        if source.len() > Self::MAX_LENGTH {
            let message = format!(
                "The source is {} bytes long, but the limit is {}.",
                source.len(),
                Self::MAX_LENGTH,
            );
            return Err(vec![Diagnostic::error(Span::default(), message)]);
        }

        let Tree { protocol, declarations_are_whole, mut errors, overrides, .. } =
            parser::parse(source);
        // Skip the checks if a declaration failed to parse, since each use of it would be reported
        // as an error.
        let checked = declarations_are_whole.then(|| check::check(&protocol, &mut errors));
        let checked = match checked {
            Some(checked) if errors.is_empty() => checked,
            _ => {
                errors.sort_by_key(|error| error.span.start);
                errors.truncate(Self::MAX_DIAGNOSTICS);
                return Err(errors);
            }
        };

        let Checked {
            name,
            judge,
            judge_span,
            messages,
            records,
            roles,
            timers,
            awaits,
            words,
            code,
            design,
        } = checked;
        let mut program = Self {
            source: source.into(),
            name,
            judge,
            judge_span,
            messages,
            records,
            roles,
            timers,
            words,
            warnings: vec![],
            awaits,
            code,
            design,
        };
        if let Some(error) = program.last_resource_error() {
            return Err(vec![error]);
        }

        program.warnings = lint::warnings(&program, overrides);
        Ok(program)
    }

    /// Returns the source.
    pub fn source(&self) -> &str {
        &self.source
    }

    /// Returns the name given by the `protocol` declaration, such as "Two-phase commit".
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Returns the specification against which the protocol is checked.
    pub const fn judge(&self) -> Judge {
        self.judge
    }

    /// Returns a copy of the program with its `judge` declaration replaced.
    ///
    /// # Errors
    /// Returns the errors of [`Self::parse`] if the source is invalid for the new judge.
    pub fn judged_as(&self, judge: Judge) -> Result<Self, Vec<Diagnostic>> {
        self.edited(self.judge_span, word(JUDGES, &judge))
    }

    /// Returns the program with `span`, which must lie within its source, replaced by `text`.
    pub(crate) fn edited(&self, span: Span, text: &str) -> Result<Self, Vec<Diagnostic>> {
        let mut source = self.source.clone();
        source.replace_range(span.start as usize..span.end as usize, text);
        Self::parse(&source)
    }

    /// Returns the warnings, in source order.
    pub fn warnings(&self) -> &[Diagnostic] {
        &self.warnings
    }

    /// Returns the [warnings](Self::warnings) about declarations that give one setting two
    /// different values.
    pub fn overridden_settings(&self) -> impl Iterator<Item = &Diagnostic> {
        // Every other warning is about the protocol, and refers to a concept.
        self.warnings.iter().filter(|warning| warning.concept.is_none())
    }

    /// Returns the messages, in declaration order.
    pub fn messages(&self) -> &[MessageInfo] {
        &self.messages
    }

    /// Returns the records, in declaration order.
    pub fn records(&self) -> &[RecordInfo] {
        &self.records
    }

    /// Returns the roles, in declaration order.
    pub fn roles(&self) -> &[RoleInfo] {
        &self.roles
    }

    /// Returns the timers of all roles, in declaration order.
    pub fn timers(&self) -> &[TimerInfo] {
        &self.timers
    }

    /// Returns the distinct quoted words. A [`Value::Word`] is an index into this list.
    pub fn words(&self) -> &[String] {
        &self.words
    }

    /// Starts a process from its stable log, which is empty on the first boot.
    pub fn boot(&self, context: &Context, log: &[Record], out: &mut Outbox) -> Node {
        let has_role = |role: &RoleInfo| context.with_role(role.role).contains(context.me);
        let role = self.roles.iter().position(has_role).and_then(|role| u8::try_from(role).ok());
        let mut node = Node::new(role.unwrap_or(u8::MAX));

        let result = match self.run(context, &mut node, log, out) {
            Some(run) => run.boot(),
            None => Err(Failure { at: Position::default(), reason: Reason::Foreign }),
        };
        node.failure = result.err();
        node
    }

    /// Handles one input. If the handler fails, its earlier effects remain in `out` and `node` is
    /// marked broken.
    pub fn step(&self, context: &Context, node: &mut Node, input: Input<'_>, out: &mut Outbox) {
        if node.failure.is_some() {
            return;
        }
        let result = self.run(context, node, &[], out).map_or(Ok(()), |run| run.step(input));
        node.failure = result.err();
    }

    /// Returns the processes that `timer` is waiting for.
    pub fn awaits(&self, context: &Context, node: &Node, timer: u8) -> Processes {
        let Some(awaits) = self.awaits.get(usize::from(timer)) else { return Processes::NONE };
        let (mut node, mut out) = (node.clone(), Outbox::new());
        let run = self.run(context, &mut node, &[], &mut out);
        run.and_then(|run| run.processes(awaits).ok()).unwrap_or(Processes::NONE)
    }

    pub(crate) fn run<'a>(
        &'a self,
        context: &'a Context,
        node: &'a mut Node,
        log: &'a [Record],
        out: &'a mut Outbox,
    ) -> Option<Run<'a>> {
        let role = usize::from(node.role);
        let role = (self.roles.get(role)?, self.code.get(role)?);
        Some(Run::new(self, role, context, node, log, out))
    }

    /// Returns the state of a process. A broken process remains in the state in which it failed.
    pub fn state(&self, node: &Node) -> Option<&StateInfo> {
        self.roles.get(usize::from(node.role))?.states.get(usize::from(node.state))
    }

    /// Removes and returns the states that count although the last handler has left them again: its
    /// last decided state, and the last state with a presumption after that.
    pub fn take_passed_states(
        &self,
        node: &mut Node,
    ) -> impl Iterator<Item = &StateInfo> + use<'_> {
        let role = self.roles.get(usize::from(node.role));
        let Passed { decided, presuming } = core::mem::take(&mut node.passed);
        decided.into_iter().chain(presuming).filter_map(move |it| role?.states.get(usize::from(it)))
    }

    /// Returns whether a decision stands if its handler goes on to end in the state `last`. Otherwise
    /// it was only a default.
    pub(crate) fn decision_stands(&self, role: Role, last: &StateInfo, votes_read: bool) -> bool {
        match last.standing {
            Standing::Decided(_) => false,
            // An orchestrator may return to any state after the end of its saga.
            _ if self.judge == Judge::Saga && role == Role::Orchestrator => true,
            // A READ voter has no part in the outcome.
            Standing::NotInvolved => !votes_read,
            Standing::Undecided | Standing::InDoubt | Standing::Parked => false,
        }
    }

    /// Returns whether a message is a READ vote.
    pub(crate) fn is_read_vote(&self, message: u8) -> bool {
        self.messages.get(usize::from(message)).is_some_and(|info| info.vote == Some(Vote::Read))
    }

    /// Returns whether a role has a state of this name that is declared `keeps`.
    pub fn keeps(&self, role: Role, state: &str) -> bool {
        self.state_code(role, state).is_some_and(|code| code.keeps)
    }

    /// Returns whether a role's state of this name is `parked`.
    pub fn is_parked(&self, role: Role, state: &str) -> bool {
        let mut states =
            self.roles.iter().filter(|info| info.role == role).flat_map(|info| &info.states);
        states.any(|info| *info.name == *state && info.standing == Standing::Parked)
    }

    /// Returns the outcome that a role's state of this name `presumes`.
    pub fn presumption(&self, role: Role, state: &str) -> Option<Decision> {
        self.state_code(role, state)?.presumes
    }

    fn state_code(&self, role: Role, state: &str) -> Option<&StateCode> {
        let (info, code) = self.roles.iter().zip(&self.code).find(|(info, _)| info.role == role)?;
        code.states.get(info.states.iter().position(|info| info.name == state)?)
    }

    /// Returns the names and values of the variables of `node`, omitting `false` and empty sets.
    pub fn facts(&self, node: &Node) -> Vec<(&str, Value)> {
        let variables =
            self.roles.get(usize::from(node.role)).map_or(&[][..], |role| &role.variables);
        let names = variables.iter().map(|variable| variable.name.as_str());
        let empty = [Value::Truth(false), Value::Processes(Processes::NONE)];
        names.zip(node.values.iter().copied()).filter(|(_, value)| !empty.contains(value)).collect()
    }

    /// Formats a message for diagrams, with its arguments in parentheses. `name` supplies the
    /// process names.
    pub fn message_text(&self, message: &Message, name: &dyn Fn(u8) -> String) -> String {
        let info = self.messages.get(usize::from(message.declaration));
        self.text(info.map_or("?", |info| &info.name), &message.arguments, name)
    }

    /// Formats a record for diagrams.
    pub fn record_text(&self, record: &Record, name: &dyn Fn(u8) -> String) -> String {
        let info = self.records.get(usize::from(record.declaration));
        self.text(info.map_or("?", |info| &info.name), &record.arguments, name)
    }

    fn text(&self, word: &str, arguments: &[Value], name: &dyn Fn(u8) -> String) -> String {
        let arguments: Vec<String> =
            arguments.iter().map(|value| self.value_text(*value, name)).collect();
        if arguments.is_empty() { word.into() } else { format!("{word}({})", arguments.join(", ")) }
    }

    /// Formats a value in source syntax.
    pub fn value_text(&self, value: Value, name: &dyn Fn(u8) -> String) -> String {
        match value {
            Value::Truth(truth) => truth.to_string(),
            Value::Number(number) => number.to_string(),
            Value::Word(place) => self.words.get(usize::from(place)).cloned().unwrap_or_default(),
            Value::Process(process) => name(process),
            Value::Processes(set) => {
                let names: Vec<String> = set.into_iter().map(name).collect();
                format!("{{{}}}", names.join(", "))
            }
        }
    }

    /// Returns the possible results of `perform prepare`: YES, NO and, if `prepare read` has a
    /// handler, READ.
    pub fn votes(&self) -> Vec<Outcome> {
        let read = Event::Finished(WorkKind::Prepare, Outcome::ReadOnly);
        let mut handlers = self.code.iter().flat_map(|code| &code.handlers);
        let reads =
            handlers.any(|handler| handler.body.is_some() && handler.events.contains(&read));
        let votes = [Outcome::Done, Outcome::Refused].into_iter();
        votes.chain(reads.then_some(Outcome::ReadOnly)).collect()
    }

    /// Returns whether the processes of a role differ only in name, so that a search may use
    /// symmetry reduction. This holds if no handler or timer depends on process order and there is
    /// no last resource.
    pub fn interchangeable(&self) -> bool {
        self.code.iter().all(RoleCode::is_symmetric)
            && !self.awaits.iter().any(|awaits| awaits.any(&Expression::orders))
            && self.design.last_resource.is_none()
    }
}
