//! A checked text: what it declares, and how it answers.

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
    Context, Diagnostic, Failure, Input, Judge, Message, MessageInfo, Node, Outbox, Outcome,
    Position, Processes, Reason, Record, RecordInfo, Role, RoleInfo, Span, StateInfo, TimerInfo,
    Value,
    check::{self, Checked},
    code::{Event, Expression, RoleCode},
    design::Design,
    evaluate::Run,
    lint,
    parser::{self, Tree},
    syntax::WorkKind,
    vocabulary::{JUDGES, word},
};

/// A protocol, read and checked. Two are equal if their texts are.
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
    /// What each timer awaits.
    awaits: Vec<Expression>,
    /// What the processes of each role do.
    pub(crate) code: Vec<RoleCode>,
    pub(crate) design: Design,
}

/// The name alone: the rest would fill pages.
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
    /// The greatest length of a text, in bytes.
    pub const MAX_LENGTH: usize = 64 * 1024;
    /// The most errors, and the most warnings, that are told of one text.
    pub const MAX_DIAGNOSTICS: usize = 50;
    /// The greatest number that a variable may hold.
    pub const MAX_NUMBER: u32 = 65_535;

    /// Reads and checks a text.
    ///
    /// # Errors
    /// Everything that is wrong with it, in the order of the text, up to a bound.
    pub fn parse(source: &str) -> Result<Self, Vec<Diagnostic>> {
        if source.len() > Self::MAX_LENGTH {
            let message = format!(
                "The source is {} bytes long, but the limit is {}.",
                source.len(),
                Self::MAX_LENGTH,
            );
            return Err(vec![Diagnostic::error(Span::default(), message)]);
        }
        let Tree { protocol, declarations_are_whole, mut errors, .. } = parser::parse(source);
        // Where a declaration could not be read, every use of it would seem wrong.
        let checked = declarations_are_whole.then(|| check::check(&protocol, &mut errors));
        let Some(checked) = checked.filter(|_| errors.is_empty()) else {
            errors.sort_by_key(|error| error.span.start);
            errors.truncate(Self::MAX_DIAGNOSTICS);
            return Err(errors);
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
        program.warnings = lint::warnings(&program);
        Ok(program)
    }

    /// The text.
    pub fn source(&self) -> &str {
        &self.source
    }

    /// What the protocol is called: `protocol "Two-phase commit"`.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// What the protocol claims to be.
    pub const fn judge(&self) -> Judge {
        self.judge
    }

    /// The same text with another word behind `judge`.
    ///
    /// # Errors
    /// What the new judge misses in the text, as [`Self::parse`].
    pub fn judged_as(&self, judge: Judge) -> Result<Self, Vec<Diagnostic>> {
        self.edited(self.judge_span, word(JUDGES, &judge))
    }

    /// The program with another text in a place that its own text has.
    pub(crate) fn edited(&self, span: Span, text: &str) -> Result<Self, Vec<Diagnostic>> {
        let mut source = self.source.clone();
        source.replace_range(span.start as usize..span.end as usize, text);
        Self::parse(&source)
    }

    /// What is likely to be a mistake, in the order of the text.
    pub fn warnings(&self) -> &[Diagnostic] {
        &self.warnings
    }

    /// Every message, in the order of declaration.
    pub fn messages(&self) -> &[MessageInfo] {
        &self.messages
    }

    /// Every record, in the order of declaration.
    pub fn records(&self) -> &[RecordInfo] {
        &self.records
    }

    /// Every role, in the order of the text.
    pub fn roles(&self) -> &[RoleInfo] {
        &self.roles
    }

    /// Every timer of every role, in the order of declaration.
    pub fn timers(&self) -> &[TimerInfo] {
        &self.timers
    }

    /// Every word that stands in quotes, each once; a [`Value::Word`] is a place in this list.
    pub fn words(&self) -> &[String] {
        &self.words
    }

    /// Starts a process from what its stable log holds, which is nothing the first time.
    pub fn boot(&self, context: &Context, log: &[Record], out: &mut Outbox) -> Node {
        let has_role = |role: &RoleInfo| context.with_role(role.role).contains(context.me);
        let role = self.roles.iter().position(has_role).and_then(|role| u8::try_from(role).ok());
        let mut node =
            Node { role: role.unwrap_or(u8::MAX), state: 0, values: [].into(), failure: None };
        let result = match self.run(context, &mut node, log, out) {
            Some(run) => run.boot(),
            None => Err(Failure { at: Position::default(), reason: Reason::Foreign }),
        };
        node.failure = result.err();
        node
    }

    /// Consumes one input. A handler that fails leaves the effects before the failure, and a broken node.
    pub fn step(&self, context: &Context, node: &mut Node, input: Input<'_>, out: &mut Outbox) {
        if node.failure.is_some() {
            return;
        }
        let result = self.run(context, node, &[], out).map_or(Ok(()), |run| run.step(input));
        node.failure = result.err();
    }

    /// From whom something is missing when this timer fires.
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

    /// The state that a process is in. A broken one is in the state in which it broke.
    pub fn state(&self, node: &Node) -> Option<&StateInfo> {
        self.roles.get(usize::from(node.role))?.states.get(usize::from(node.state))
    }

    /// Returns whether a role has a state of this name that is declared `keeps`.
    pub fn keeps(&self, role: Role, state: &str) -> bool {
        let roles = self.roles.iter().zip(&self.code).filter(|(info, _)| info.role == role);
        let mut states = roles.flat_map(|(info, code)| info.states.iter().zip(&code.states));
        states.any(|(info, code)| code.keeps && info.name == state)
    }

    /// The variables of a process that hold something, with their values.
    pub fn facts(&self, node: &Node) -> Vec<(&str, Value)> {
        let variables =
            self.roles.get(usize::from(node.role)).map_or(&[][..], |role| &role.variables);
        let names = variables.iter().map(|variable| variable.name.as_str());
        let empty = [Value::Truth(false), Value::Processes(Processes::NONE)];
        names.zip(node.values.iter().copied()).filter(|(_, value)| !empty.contains(value)).collect()
    }

    /// A message as diagrams print it: its name, and what it carries in brackets. Processes are called as
    /// `name` says.
    pub fn message_text(&self, message: &Message, name: &dyn Fn(u8) -> String) -> String {
        let info = self.messages.get(usize::from(message.declaration));
        self.text(info.map_or("?", |info| &info.name), &message.arguments, name)
    }

    /// A record as diagrams print it.
    pub fn record_text(&self, record: &Record, name: &dyn Fn(u8) -> String) -> String {
        let info = self.records.get(usize::from(record.declaration));
        self.text(info.map_or("?", |info| &info.name), &record.arguments, name)
    }

    fn text(&self, word: &str, arguments: &[Value], name: &dyn Fn(u8) -> String) -> String {
        let arguments: Vec<String> =
            arguments.iter().map(|value| self.value_text(*value, name)).collect();
        if arguments.is_empty() { word.into() } else { format!("{word}({})", arguments.join(", ")) }
    }

    /// A value as the language writes it.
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

    /// How the work behind `perform prepare` may end: YES and NO, and READ if a handler answers `prepare read`.
    pub fn votes(&self) -> Vec<Outcome> {
        let read = Event::Finished(WorkKind::Prepare, Outcome::ReadOnly);
        let mut handlers = self.code.iter().flat_map(|code| &code.handlers);
        let reads =
            handlers.any(|handler| handler.body.is_some() && handler.events.contains(&read));
        let votes = [Outcome::Done, Outcome::Refused].into_iter();
        votes.chain(reads.then_some(Outcome::ReadOnly)).collect()
    }

    /// Whether processes of a role behave alike in everything but their names, so that a search may keep one of all
    /// states that differ only in them: no handler or timer asks for an order among processes, and there is no last
    /// resource.
    pub fn interchangeable(&self) -> bool {
        self.code.iter().all(RoleCode::is_symmetric)
            && !self.awaits.iter().any(|awaits| awaits.any(&Expression::orders))
            && self.design.last_resource.is_none()
    }
}
