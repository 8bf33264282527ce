//! Runs one handler up to its next effect. Faults and other handlers are the caller's concern.

use alloc::{format, string::String, vec, vec::Vec};

use crate::{
    Design, Halt, Handler, Limit, Role, Trigger, Value,
    code::{Op, OpKind, Request},
    evaluate::Scope,
    limit::MAX_BRANCHES,
    margins::Margin,
};

/// A handler with its arguments: an event, a request, or one instance of a job.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Message {
    /// The index of the handler.
    pub handler: usize,
    /// The value of each parameter.
    pub arguments: Vec<Value>,
}

/// One run of a handler, between two effects.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Frame {
    pub(crate) message: Message,
    /// The index of the next instruction, or of the call that is waiting for its reply.
    pub(crate) next: usize,
    pub(crate) locals: Vec<Option<Value>>,
}

impl Frame {
    /// Returns the message that started the run.
    pub fn message(&self) -> &Message {
        &self.message
    }

    /// Returns whether any code has run. Until then, a request is still in flight.
    pub fn has_begun(&self) -> bool {
        self.next > 0
    }
}

/// The effect at which [`Design::advance`] stopped.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Stop {
    /// The next instruction needs a turn.
    Pause,
    /// A transaction with this label, which may be empty, committed.
    Commit(String),
    /// An event was published.
    Publish(Message),
    /// A request was sent. The frame waits for [`Design::answer`] or [`Design::give_up`].
    Call(Message),
    /// The handler ended.
    Return(Option<Value>),
    /// The handler ran `fail`.
    Fail,
    /// The handler failed because a call without `else` got no reply.
    Unanswered,
}

/// One way in which a handler can reach its next effect.
#[derive(Clone, Debug)]
pub struct Advance {
    /// The frame afterwards.
    pub frame: Frame,
    /// The role's values afterwards. They change in a commit, and `memory` values also in a failed
    /// transaction.
    pub values: Vec<Value>,
    /// The indices of the values that were read.
    pub reads: Vec<usize>,
    /// The line of each `either` on the way, and the index of the branch that was taken.
    pub choices: Vec<(u32, usize)>,
    /// The effect.
    pub stop: Stop,
    /// The line of the effect.
    pub line: u32,
    /// The blocks that ran.
    pub(crate) blocks: Vec<usize>,
    pub(crate) margins: Vec<Margin>,
    pub(crate) operations: usize,
}

/// An [`Advance`] that has not stopped yet.
#[derive(Clone)]
struct Path<'a> {
    scope: Scope<'a>,
    next: usize,
    choices: Vec<(u32, usize)>,
    blocks: Vec<usize>,
}

impl Design {
    pub(crate) fn handler_of(&self, message: &Message) -> &Handler {
        &self.handlers[message.handler]
    }

    pub(crate) fn role_of(&self, message: &Message) -> &Role {
        &self.roles[self.handler_of(message).role]
    }

    pub(crate) fn next_op(&self, frame: &Frame) -> &Op {
        &self.handler_of(&frame.message).code[frame.next]
    }

    /// Returns a message as it is shown, such as `PLACED(A)`.
    pub fn label(&self, message: &Message) -> String {
        let name = &self.handler_of(message).name;
        let arguments: Vec<_> = message.arguments.iter().map(|it| format!("{it:#}")).collect();
        if arguments.is_empty() {
            name.clone()
        } else {
            format!("{name}({})", arguments.join(", "))
        }
    }

    /// Returns the instances of a job whose `for` and `when` hold, given its role's values and the
    /// handlers in progress.
    pub(crate) fn instances_in<'a>(
        &'a self,
        job: usize,
        scope: &mut Scope<'a>,
    ) -> Result<Vec<Message>, Halt> {
        let handler = &self.handlers[job];
        scope.local_names = &handler.locals;

        let (mut found, mut open, mut tried) = (Vec::new(), vec![Vec::new()], 0);
        while let Some(arguments) = open.pop() {
            let Frame { message, locals, .. } = self.frame(Message { handler: job, arguments });
            scope.locals = locals;
            scope.operations += 1;
            tried += 1;

            if tried > MAX_BRANCHES {
                return Err(Halt::Limit(Limit::Step(handler.line)));
            } else if let Some(range) = handler.ranges.get(message.arguments.len()) {
                open.extend(
                    scope.set(range)?.rchunks(1).map(|last| [&message.arguments, last].concat()),
                );
            } else if handler.guard.as_ref().map_or(Ok(true), |guard| scope.test(guard))? {
                found.push(message);
            }
        }

        Ok(found)
    }

    /// Returns the frame in which a message's handler starts.
    pub fn frame(&self, message: Message) -> Frame {
        let mut locals: Vec<_> = message.arguments.iter().cloned().map(Some).collect();
        locals.resize(self.handler_of(&message).locals.len(), None);
        Frame { message, next: 0, locals }
    }

    /// Runs a frame up to its next effect, once for each combination of `either` branches.
    ///
    /// A frame has the turn when it is scheduled, and loses it with its first effect. Without the
    /// turn it runs only code that no other handler can observe, so it does not read `values` and
    /// has one result.
    pub fn advance(
        &self,
        frame: &Frame,
        values: &[Value],
        has_turn: bool,
    ) -> Result<Vec<Advance>, Halt> {
        let handler = self.handler_of(&frame.message);
        let role = &self.roles[handler.role];
        let (locals, local_names) = (frame.locals.clone(), &handler.locals);
        let scope = Scope { values: values.to_vec(), locals, local_names, ..Scope::default() };
        let mut open =
            vec![Path { scope, next: frame.next, choices: Vec::new(), blocks: Vec::new() }];

        let (mut found, mut total) = (Vec::new(), 0);
        while let Some(mut path) = open.pop() {
            path.scope.operations = total;
            let (stop, line) = loop {
                let op = &handler.code[path.next];
                if !has_turn && needs_turn(&op.kind, handler, role) {
                    break (Stop::Pause, op.span.at.line);
                } else if let Some(stop) = path.execute(op, &mut open)? {
                    break (stop, op.span.at.line);
                }
            };
            if found.len() + open.len() >= MAX_BRANCHES {
                return Err(Halt::Limit(Limit::Step(line)));
            }

            let Path { scope, next, choices, blocks } = path;
            let operations = scope.operations - core::mem::replace(&mut total, scope.operations);
            let values =
                if stop == Stop::Fail { role.combine(values, &scope.values) } else { scope.values };
            let frame = Frame { message: frame.message.clone(), next, locals: scope.locals };
            found.push(Advance {
                frame,
                values,
                reads: scope.reads,
                choices,
                stop,
                line,
                blocks,
                margins: scope.margins,
                operations,
            });
        }

        Ok(found)
    }

    /// Returns whether the call that a frame is waiting for can time out.
    pub fn may_time_out(&self, frame: &Frame) -> bool {
        matches!(self.next_op(frame).kind, OpKind::Call { may_time_out: true, .. })
    }

    /// Gives a waiting frame the reply to its call.
    pub fn answer(&self, frame: &mut Frame, reply: Option<Value>) {
        if let OpKind::Call { result, .. } = self.next_op(frame).kind {
            if let Some(local) = result {
                frame.locals[local] = reply;
            }
            frame.next += 1;
        }
    }

    /// Sends a waiting frame to the `else` of its call.
    pub fn give_up(&self, frame: &mut Frame) {
        if let OpKind::Call { otherwise, .. } = self.next_op(frame).kind {
            self.answer(frame, None);
            frame.next = otherwise;
        }
    }
}

fn needs_turn(op: &OpKind, handler: &Handler, role: &Role) -> bool {
    match op {
        OpKind::Begin | OpKind::Publish(_) | OpKind::Either(_) => true,
        // The crash of a whole role can separate any of its handlers from its next request, reply
        // or acknowledgement.
        OpKind::Call { .. } => role.has_memory(),
        OpKind::Return(_) | OpKind::Fail { .. } => {
            handler.is_watched || role.has_memory() && handler.trigger == Trigger::On
        }
        _ => false,
    }
}

impl Path<'_> {
    /// Executes one instruction. An `either` takes its first branch, and adds the others to `open`.
    fn execute(&mut self, op: &Op, open: &mut Vec<Self>) -> Result<Option<Stop>, Halt> {
        let scope = &mut self.scope;
        let mut next = self.next + 1;
        let mut stop = None;
        scope.operations += 1;

        match &op.kind {
            OpKind::Block(index) => self.blocks.push(*index),
            OpKind::Begin => {}
            OpKind::Let { local, value } => scope.locals[*local] = Some(scope.value(value)?),
            OpKind::Store { variable, value } => scope.values[*variable] = scope.value(value)?,
            OpKind::If { condition, otherwise } => {
                if !scope.test(condition)? {
                    next = *otherwise;
                }
            }
            OpKind::Jump(target) => next = *target,
            OpKind::Either(branches) => {
                for (index, &next) in branches.iter().enumerate().skip(1).rev() {
                    let mut other = Self { next, ..self.clone() };
                    // The first branch reports them.
                    other.scope.margins = Vec::new();
                    other.choices.push((op.span.at.line, index));
                    open.push(other);
                }
                self.choices.push((op.span.at.line, 0));
                next = branches[0];
            }
            OpKind::Commit { label } => stop = Some(Stop::Commit(label.clone())),
            OpKind::Publish(request) => stop = Some(Stop::Publish(request.message(scope)?)),
            OpKind::Call { request, .. } => return Ok(Some(Stop::Call(request.message(scope)?))),
            OpKind::Return(value) => {
                let value = value.as_ref().map(|value| scope.value(value)).transpose()?;
                return Ok(Some(Stop::Return(value)));
            }
            OpKind::Fail { is_explicit: true } => return Ok(Some(Stop::Fail)),
            OpKind::Fail { is_explicit: false } => return Ok(Some(Stop::Unanswered)),
        }

        self.next = next;
        Ok(stop)
    }
}

impl Request {
    fn message(&self, scope: &mut Scope<'_>) -> Result<Message, Halt> {
        Ok(Message { handler: self.handler, arguments: scope.list(&self.arguments)? })
    }
}
