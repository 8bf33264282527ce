//! The interpreter, which runs the first handler that matches an input.

mod expression;
mod fixed;

use alloc::{vec, vec::Vec};

use crate::{
    Context, Effect, Emitted, Failure, Input, Judge, Message, Node, Note, Outbox, Position,
    Processes, Program, Purpose, Reason, Record, Role, RoleInfo, Standing, Value, Work,
    code::{Event, Expression, Handler, Place, RoleCode, Statement, StatementKind},
    coverage::Reached,
    process::Passed,
    syntax::WorkKind,
};

/// The per-input limits on statements and operations, and on effects.
const MAX_OPERATIONS: u32 = 100_000;
const MAX_EFFECTS: usize = 1_000;

/// The interpreter's state while a process handles one input.
pub(crate) struct Run<'a> {
    program: &'a Program,
    role: &'a RoleInfo,
    code: &'a RoleCode,
    context: &'a Context,
    node: &'a mut Node,
    /// The stable log, which is read only during boot.
    log: &'a [Record],
    out: &'a mut Outbox,
    /// The number of times the current timer has fired before.
    attempt: u8,
    /// The locals of the handler and of all active function calls.
    locals: Vec<Value>,
    /// The index of the current function's first local.
    frame: usize,
    operations: u32,
    /// Whether the handler has sent a READ vote.
    votes_read: bool,
    /// The position of the current statement.
    at: Position,
    /// The coverage, if it is being recorded.
    reached: Option<&'a mut Reached>,
}

type Result<T = ()> = core::result::Result<T, Failure>;

impl<'a> Run<'a> {
    pub(crate) const fn new(
        program: &'a Program,
        (role, code): (&'a RoleInfo, &'a RoleCode),
        context: &'a Context,
        node: &'a mut Node,
        log: &'a [Record],
        out: &'a mut Outbox,
    ) -> Self {
        Self {
            program,
            role,
            code,
            context,
            node,
            log,
            out,
            attempt: 0,
            locals: vec![],
            frame: 0,
            operations: 0,
            votes_read: false,
            at: Position { line: 0, column: 0 },
            reached: None,
        }
    }

    /// Records every executed handler and statement in `reached`.
    pub(crate) fn watched(self, reached: &'a mut Reached) -> Self {
        Self { reached: Some(reached), ..self }
    }

    fn goes_to(&mut self, at: Position) {
        self.at = at;
        if let Some(reached) = &mut self.reached {
            reached.insert(at);
        }
    }

    /// Initialises the variables, then recovers from the log.
    pub(crate) fn boot(mut self) -> Result {
        let mut values = Vec::with_capacity(self.code.initial.len());
        for (at, initial) in &self.code.initial {
            self.at = *at;
            // Later variables may read earlier ones.
            self.node.values = values.as_slice().into();
            values.push(self.value(initial)?);
        }
        self.node.values = values.into();

        // An empty log may be that of the first boot, so `Input::EmptyRestart` follows a restart.
        if self.log.is_empty() { Ok(()) } else { self.handle(Event::Boot, &[], None) }
    }

    pub(crate) fn step(mut self, input: Input<'_>) -> Result {
        match input {
            Input::Start => self.handle(Event::Start, &[], None),
            Input::EmptyRestart => self.handle(Event::EmptyBoot, &[], None),
            Input::Message { from, message } => {
                self.handle(Event::Message(message.declaration), &message.arguments, Some(from))
            }
            Input::Finished { work, outcome } => {
                let (work, step) = match work {
                    Work::Prepare => (WorkKind::Prepare, None),
                    Work::Step(step) => (WorkKind::Step, Some(step)),
                    Work::Compensate(step) => (WorkKind::Compensate, Some(step)),
                };
                let step = step.map(|step| Value::Number(step.into()));
                self.handle(Event::Finished(work, outcome), step.as_slice(), None)
            }
            Input::Timeout { timer, attempt } => {
                self.attempt = attempt;
                self.handle(Event::Timeout(timer), &[], None)
            }
        }
    }

    /// Evaluates an expression to a set of processes.
    pub(crate) fn processes(mut self, expression: &Expression) -> Result<Processes> {
        self.set(expression)
    }

    /// Runs the first matching handler, if any.
    fn handle(&mut self, event: Event, arguments: &[Value], from: Option<u8>) -> Result {
        let state = 1_u64 << (self.node.state % 64);
        let code = self.code;
        for handler in &code.handlers {
            if handler.events.contains(&event)
                && handler.states & state != 0
                && self.accepts(handler, arguments, from)?
            {
                self.goes_to(handler.span.at);
                self.node.passed = Passed::default();
                let result = self.block(handler.body.as_deref().unwrap_or_default());
                self.settle_passed_states();
                return result;
            }
        }

        Ok(())
    }

    /// Keeps the states that the handler has passed through only if its decision stands.
    fn settle_passed_states(&mut self) {
        let last = self.node.state;
        self.node.passed.presuming.take_if(|state| *state == last);

        let stands = |info| self.program.decision_stands(self.role.role, info, self.votes_read);
        if !self.role.states.get(usize::from(last)).is_some_and(stands) {
            self.node.passed = Passed::default();
        }
    }

    /// Binds the handler's arguments and evaluates its guard.
    fn accepts(
        &mut self,
        handler: &Handler,
        arguments: &[Value],
        from: Option<u8>,
    ) -> Result<bool> {
        self.at = handler.span.at;
        self.locals.clear();
        if handler.names_arguments {
            self.locals.extend(arguments);
        }
        if handler.names_sender {
            self.locals.extend(from.map(Value::Process));
        }

        handler.guard.as_ref().map_or(Ok(true), |guard| self.truth(guard))
    }

    fn fail<T>(&self, reason: Reason) -> Result<T> {
        Err(Failure { at: self.at, reason })
    }

    fn count_operation(&mut self) -> Result {
        self.operations += 1;
        if self.operations > MAX_OPERATIONS { self.fail(Reason::TooLong) } else { Ok(()) }
    }
}

/// Statement execution.
impl Run<'_> {
    fn block(&mut self, statements: &[Statement]) -> Result {
        for statement in statements {
            self.goes_to(statement.span.at);
            self.count_operation()?;
            self.statement(&statement.kind)?;
        }
        Ok(())
    }

    fn statement(&mut self, statement: &StatementKind) -> Result {
        match statement {
            StatementKind::Send { again, message, arguments, to } => {
                let (again, arguments) = (*again, self.values(arguments)?);
                for to in self.set(to)? {
                    let message = Message { declaration: *message, arguments: arguments.clone() };
                    self.votes_read |= self.program.is_read_vote(message.declaration);
                    self.emit(Effect::Send { to, message, again })?;
                }
                Ok(())
            }
            StatementKind::Write { forced, record, arguments } => {
                let record = Record { declaration: *record, arguments: self.values(arguments)? };
                let note = self.note_of(&record)?;
                self.emit(if *forced { Effect::Force(record) } else { Effect::Append(record) })?;
                note.map_or(Ok(()), |note| self.emit(Effect::Note(note)))
            }
            StatementKind::Perform { work, step } => {
                let step = step.as_ref().map_or(Ok(0), |step| self.step_number(step))?;
                self.emit(Effect::Perform(match work {
                    WorkKind::Prepare => Work::Prepare,
                    WorkKind::Step => Work::Step(step),
                    WorkKind::Compensate => Work::Compensate(step),
                }))
            }
            StatementKind::Arm { timer, again } => {
                let attempt = if *again { self.attempt.saturating_add(1) } else { 0 };
                self.emit(Effect::Arm { timer: *timer, attempt })
            }
            StatementKind::Disarm(timer) => self.emit(Effect::Disarm(*timer)),
            StatementKind::Goto(state) => self.enter(*state),
            StatementKind::Assign { place, value } => {
                let value = self.value(value)?;
                self.assign(*place, value)
            }
            StatementKind::If { condition, then, otherwise } => {
                let block = if self.truth(condition)? { then } else { otherwise };
                self.block(block)
            }
            StatementKind::For { local, set, body } => {
                for process in self.set(set)? {
                    self.assign(Place::Local(*local), Value::Process(process))?;
                    self.block(body)?;
                }
                Ok(())
            }
            StatementKind::Call { function, arguments } => self.call(*function, arguments),
        }
    }

    fn call(&mut self, function: u8, arguments: &[Expression]) -> Result {
        let arguments = self.values(arguments)?;
        let Some(function) = self.code.functions.get(usize::from(function)) else {
            return self.fail(Reason::Foreign);
        };

        let caller = core::mem::replace(&mut self.frame, self.locals.len());
        self.locals.extend(arguments);
        self.block(function)?;
        self.locals.truncate(self.frame);
        self.frame = caller;
        Ok(())
    }

    fn emit(&mut self, effect: Effect) -> Result {
        if self.out.len() >= MAX_EFFECTS {
            return self.fail(Reason::TooManyEffects);
        }
        self.out.push(Emitted { effect, at: self.at });
        Ok(())
    }

    /// Returns the note that writing `record` emits, if any.
    fn note_of(&self, record: &Record) -> Result<Option<Note>> {
        let info = self.program.records().get(usize::from(record.declaration));
        let note = match info.map(|info| info.purpose) {
            Some(Purpose::Applies) => Note::Applied,
            Some(Purpose::Compensates) => Note::Compensated,
            Some(Purpose::Refuses) => Note::Refused,
            Some(Purpose::Settles) => Note::Settled,
            Some(Purpose::Reserves) => Note::Reserved,
            Some(Purpose::Releases) => Note::Released,
            _ => return Ok(None),
        };

        match record.arguments.first() {
            Some(Value::Number(step)) => Ok(Some(note(self.bounded_step(*step)?))),
            _ => self.fail(Reason::Foreign),
        }
    }

    /// Enters a state and emits its notes.
    fn enter(&mut self, state: u8) -> Result {
        self.node.state = state;
        let place = usize::from(state);
        let (Some(info), Some(code)) = (self.role.states.get(place), self.code.states.get(place))
        else {
            return self.fail(Reason::Foreign);
        };

        if matches!(info.standing, Standing::Decided(_)) {
            self.node.passed = Passed { decided: Some(state), presuming: None };
        } else if code.presumes.is_some() && self.node.passed.decided.is_some() {
            self.node.passed.presuming = Some(state);
        }

        let ends = self.program.judge() == Judge::Saga && self.role.role == Role::Orchestrator;
        let notes = [
            code.keeps.then_some(Note::Keeps),
            code.presumes.map(Note::Forgot),
            match info.standing {
                Standing::Decided(decision) if ends => Some(Note::Ended(decision)),
                Standing::Parked => Some(Note::Parked),
                _ => None,
            },
        ];
        notes.into_iter().flatten().try_for_each(|note| self.emit(Effect::Note(note)))
    }

    fn assign(&mut self, place: Place, value: Value) -> Result {
        match place {
            Place::Variable(place) => match self.node.values.get_mut(usize::from(place)) {
                Some(variable) => *variable = value,
                None => return self.fail(Reason::Foreign),
            },
            Place::Local(place) => {
                let place = self.frame + usize::from(place);
                if place >= self.locals.len() {
                    self.locals.resize(place + 1, value);
                }
                self.locals[place] = value;
            }
        }
        Ok(())
    }
}
