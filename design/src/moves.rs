//! The outcomes of one move of a call stack, with every fault that can happen during it.
//!
//! A move is one transaction or publish, followed by code that nobody can observe. Its outcomes
//! therefore depend only on the stack and on the values of the role at its top, which lets the
//! search compute them once.

use alloc::{format, vec, vec::Vec};

use crate::{
    Act, ActKind, Advance, Assumption, Design, Frame, Halt, Limit, Message, Stop, Timeout, Value,
    code::{Op, OpKind},
    limit::{LATE_COPIES, MAX_BRANCHES, MAX_OPERATIONS},
    margins::Margin,
};

/// The origin of the first handler in a call stack.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Origin {
    /// A job.
    Job,
    /// An event, which is delivered again unless the handler returns.
    Event,
    /// A call whose caller has stopped waiting.
    Late,
}

/// A handler, followed by the calls that it is waiting for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Stack {
    pub(crate) origin: Origin,
    /// Each frame with the id of its run. The search sets every id to 0, so that equal states look
    /// equal.
    pub(crate) frames: Vec<(u32, Frame)>,
}

impl Stack {
    pub(crate) fn new(origin: Origin, run: u32, frame: Frame) -> Self {
        Self { origin, frames: vec![(run, frame)] }
    }

    pub(crate) fn root(&self) -> &Message {
        &self.frames[0].1.message
    }

    pub(crate) fn top(&self) -> &(u32, Frame) {
        self.frames.last().expect("a stack has a frame")
    }

    /// Estimates the operations that copying and numbering the stack take.
    fn cost(&self) -> usize {
        let cost = |(_, frame): &(u32, Frame)| {
            let values = frame.locals.iter().flatten().chain(&frame.message.arguments);
            1 + (frame.locals.len() + values.map(Value::weight).sum::<usize>()) / 8
        };
        self.frames.iter().map(cost).sum()
    }

    fn top_mut(&mut self) -> &mut Frame {
        &mut self.frames.last_mut().expect("a stack has a frame").1
    }
}

/// One way in which a move can end.
#[derive(Clone, Default)]
pub(crate) struct Outcome {
    pub(crate) faults: u32,
    /// The values of the role that had the turn.
    pub(crate) values: Option<Vec<Value>>,
    /// The stacks that replace the one that moved.
    pub(crate) stacks: Vec<Stack>,
    /// The calls that become late. The outcome is withheld if too many identical calls are then late.
    pub(crate) abandoned: Vec<Message>,
    pub(crate) published: Option<Message>,
    /// The event whose handler crashed or failed.
    pub(crate) requeued: Option<Message>,
    pub(crate) blocks: Vec<usize>,
    pub(crate) acts: Vec<Act>,
    /// The highest run id so far. It is 0 in a search, which records no acts.
    pub(crate) last_run: u32,
}

/// Enumerates the outcomes of one move.
pub(crate) struct Move<'a> {
    design: &'a Design,
    /// The outcomes whose stack can still run without the turn.
    open: Vec<(Outcome, Stack)>,
    pub(crate) outcomes: Vec<Outcome>,
    pub(crate) margins: Vec<Margin>,
    pub(crate) operations: usize,
}

impl<'a> Move<'a> {
    pub(crate) fn of(
        design: &'a Design,
        stack: &Stack,
        values: &[Value],
        last_run: u32,
    ) -> Result<Self, Halt> {
        let mut this = Self {
            design,
            open: Vec::new(),
            outcomes: Vec::new(),
            margins: Vec::new(),
            operations: 0,
        };
        let mut start = Outcome { last_run, ..Outcome::default() };

        let frame = &stack.top().1;
        let is_request = stack.origin == Origin::Late || stack.frames.len() > 1;
        let arrives = is_request && !frame.has_begun();
        if arrives {
            this.receive(&mut start, stack);
        }

        // The restart of a callee's role leaves its caller at the start of `else`.
        let leads_here =
            |op: &Op| matches!(op.kind, OpKind::Call { otherwise, .. } if otherwise == frame.next);
        if let Some(call) = design.handler_of(&frame.message).code.iter().position(leads_here) {
            this.crash_before_else(&start, stack, call);
        }

        let has_turn = !(arrives && this.arrives_separately(&frame.message));
        this.run(&start, stack, has_turn.then_some(values))?;
        while let Some((outcome, stack)) = this.open.pop() {
            this.run(&outcome, &stack, None)?;
        }

        Ok(this)
    }

    /// Returns whether a guard or a crash can distinguish a request in flight from one that has
    /// arrived.
    fn arrives_separately(&self, request: &Message) -> bool {
        self.design.handler_of(request).is_watched || self.design.role_of(request).has_memory()
    }

    fn record(&self, outcome: &mut Outcome, stack: &Stack, line: u32, kind: ActKind) {
        outcome.faults += u32::from(kind.is_fault());
        if outcome.last_run > 0 {
            let (run, frame) = stack.top();
            outcome.acts.push(Act::new(
                self.design.handler_of(&frame.message).role,
                *run,
                line,
                kind,
            ));
        }
    }

    fn receive(&self, outcome: &mut Outcome, stack: &Stack) {
        let request = &stack.top().1.message;
        self.record(
            outcome,
            stack,
            self.design.handler_of(request).line,
            ActKind::Receive(request.clone()),
        );
    }

    /// Runs the top frame up to its next effect. It has the turn if it is given its role's values.
    fn run(
        &mut self,
        before: &Outcome,
        stack: &Stack,
        values: Option<&[Value]>,
    ) -> Result<(), Halt> {
        let (run, frame) = stack.top();
        for advance in self.design.advance(frame, values.unwrap_or_default(), values.is_some())? {
            let (mut outcome, mut stack) = (before.clone(), stack.clone());
            if outcome.last_run > 0 {
                outcome.last_run += u32::from(matches!(advance.stop, Stop::Call(_)));
                let role = self.design.handler_of(&frame.message).role;
                outcome.acts.extend(advance.acts(role, *run, outcome.last_run));
            }

            let Advance { frame, values: after, stop, line, blocks, margins, operations, .. } =
                advance;
            *stack.top_mut() = frame;
            self.operations +=
                operations + outcome.stacks.iter().chain([&stack]).map(Stack::cost).sum::<usize>();
            if self.outcomes.len() + self.open.len() > MAX_BRANCHES
                || self.operations > MAX_OPERATIONS
            {
                return Err(Halt::Limit(Limit::Step(line)));
            }

            outcome.blocks.extend(blocks);
            self.margins.extend(margins);
            if values.is_some() {
                outcome.values = Some(after);
            }

            match stop {
                Stop::Pause => self.park(outcome, stack),
                Stop::Commit(_) => self.proceed(outcome, stack, line),
                Stop::Publish(event) => {
                    self.proceed(Outcome { published: Some(event), ..outcome }, stack, line);
                }
                Stop::Call(request) => self.call(outcome, &stack, request, line)?,
                Stop::Return(value) => self.reply(outcome, stack, value),
                Stop::Fail | Stop::Unanswered => self.abort(outcome, stack),
            }
        }
        Ok(())
    }

    fn park(&mut self, mut outcome: Outcome, stack: Stack) {
        outcome.stacks.push(stack);
        self.outcomes.push(outcome);
    }

    fn proceed(&mut self, outcome: Outcome, stack: Stack, line: u32) {
        self.crash(&outcome, &stack, line);
        self.open.push((outcome, stack));
    }

    fn call(
        &mut self,
        outcome: Outcome,
        caller: &Stack,
        request: Message,
        line: u32,
    ) -> Result<(), Halt> {
        let handler = self.design.handler_of(&request);
        if caller.frames.iter().any(|(_, frame)| frame.message.handler == request.handler) {
            let message = format!(
                "This calls `{}`, which is waiting for this call, so the calls go round in a circle. Publish one of them.",
                handler.name
            );
            return Err(Halt::error(self.design.next_op(&caller.top().1).span, message));
        }

        let (run, frame) = (outcome.last_run, self.design.frame(request.clone()));
        let (mut arrived, mut deeper) = (outcome.clone(), caller.clone());
        deeper.frames.push((run, frame.clone()));
        self.receive(&mut arrived, &deeper);
        self.crash(&arrived, &deeper, handler.line);

        self.time_out(&outcome, caller, line, Timeout::RequestLost);
        if self.arrives_separately(&request) {
            self.park(outcome.clone(), deeper);
        } else {
            self.open.push((arrived, deeper));
        }

        let role = self.design.role_of(&caller.top().1.message);
        // One outcome beyond the bound tells the search that the bound has cut off a run.
        let copies = outcome.abandoned.iter().filter(|call| **call == request).count();
        if !role.assumes(Assumption::NoLateCalls) && copies <= LATE_COPIES {
            let mut late = outcome;
            late.abandoned.push(request);
            late.stacks.push(Stack::new(Origin::Late, run, frame));
            self.crash(&late, caller, line);
            self.time_out(&late, caller, line, Timeout::Late);
        }
        Ok(())
    }

    fn reply(&mut self, outcome: Outcome, mut stack: Stack, value: Option<Value>) {
        stack.frames.pop();
        let Some((_, caller)) = stack.frames.last() else { return self.outcomes.push(outcome) };

        let line = self.design.next_op(caller).span.at.line;
        self.crash(&outcome, &stack, line);
        self.time_out(&outcome, &stack, line, Timeout::ReplyLost);

        self.design.answer(stack.top_mut(), value);
        self.open.push((outcome, stack));
    }

    fn time_out(&mut self, outcome: &Outcome, caller: &Stack, line: u32, fate: Timeout) {
        if self.design.may_time_out(&caller.top().1) {
            let (mut outcome, mut caller) = (outcome.clone(), caller.clone());
            self.record(&mut outcome, &caller, line, ActKind::TimeOut(fate));
            self.design.give_up(caller.top_mut());
            self.open.push((outcome, caller));
        }
    }

    /// Adds the outcome in which the top frame alone dies. A role with memory dies only in
    /// [`restart`].
    fn crash(&mut self, outcome: &Outcome, stack: &Stack, line: u32) {
        let frame = &stack.top().1;
        let role = self.design.role_of(&frame.message);
        if !role.assumes(Assumption::NoCrashes) && !role.has_memory() {
            let mut outcome = outcome.clone();
            self.record(&mut outcome, stack, line, ActKind::Crash(frame.clone()));
            self.abort(outcome, stack.clone());
        }
    }

    /// Adds the outcome in which a caller dies after the callee of the instruction `call` has
    /// crashed or failed. Where calls can be late, the caller's death on sending leads to the same
    /// states.
    fn crash_before_else(&mut self, outcome: &Outcome, caller: &Stack, call: usize) {
        let message = &caller.top().1.message;
        if self.design.role_of(message).assumes(Assumption::NoLateCalls) {
            self.crash(outcome, caller, self.design.handler_of(message).code[call].span.at.line);
        }
    }

    fn abort(&mut self, mut outcome: Outcome, mut stack: Stack) {
        let ended = stack.frames.pop().map(|(_, frame)| frame.message);
        if stack.frames.is_empty() {
            outcome.requeued = if stack.origin == Origin::Event { ended } else { None };
            self.outcomes.push(outcome);
        } else {
            self.crash_before_else(&outcome, &stack, stack.top().1.next);
            self.design.give_up(stack.top_mut());
            self.open.push((outcome, stack));
        }
    }
}

/// Returns whether the crash of a whole role ends a frame. A request that is still in flight
/// survives.
pub(crate) fn dies(design: &Design, frame: &Frame, role: usize) -> bool {
    frame.has_begun() && design.handler_of(&frame.message).role == role
}

/// Returns what remains of a stack when a whole role crashes.
pub(crate) fn restart(design: &Design, stack: &Stack, role: usize) -> Outcome {
    let mut outcome = Outcome::default();
    let pieces: Vec<_> = stack.frames.split(|(_, frame)| dies(design, frame, role)).collect();
    if pieces[0].is_empty() && stack.origin == Origin::Event {
        outcome.requeued = Some(stack.root().clone());
    }

    for (index, frames) in pieces.iter().enumerate().filter(|(_, frames)| !frames.is_empty()) {
        let mut piece = Stack { origin: stack.origin, frames: frames.to_vec() };
        if index > 0 {
            piece.origin = Origin::Late;
            outcome.abandoned.push(piece.root().clone());
        }
        if index + 1 < pieces.len() {
            design.give_up(piece.top_mut());
        }
        outcome.stacks.push(piece);
    }

    outcome
}
