//! Reads the notable facts from the reactions of a built-in saga.

use alloc::{vec, vec::Vec};

use coordinator_engine::{
    event::Event,
    trace::{MessageView, Trace},
};
use coordinator_protocols::{
    protocol::{Note, Phase, ProcessId, ProcessSet, WorkOutcome},
    vocabulary::saga::{Answer, Call, SagaMessage, SagaRecord},
};

use crate::story::{
    facts::{
        events::is_parked,
        order::stock_in,
        reaction::Reaction,
        saga::{Deed, Job, is_choreographed, service},
    },
    statement::saga::{Fact, Guard, Next, stock::Stock},
};

/// The maximum number of distinct facts to keep. An explanation can include only a few.
const MAX_FACTS: usize = 200;

/// A fact, with the index of its reaction and of the step that shows it.
pub(super) struct Entry<'a> {
    pub(super) reaction: usize,
    pub(super) step: u32,
    pub(super) fact: Fact<'a>,
}

/// The facts of a run in order, and the state needed to recognise further ones.
pub(super) struct History<'a> {
    trace: &'a Trace,
    pub(super) entries: Vec<Entry<'a>>,
    /// The work that has taken effect.
    pub(super) effects: Vec<Job>,
    /// The steps that were compensated before they took effect, and whether each has a tombstone.
    settled: Vec<(Job, bool)>,
    ended: Vec<u8>,
    processes: Vec<Memory<'a>>,
    /// The index of the reaction that is being read.
    index: usize,
}

#[derive(Clone, Default)]
struct Memory<'a> {
    /// The last command or event that the process sent, and whether it has had a reply since.
    sent: Option<(&'a str, bool)>,
    received: Vec<(ProcessId, &'a str)>,
    is_working: bool,
    /// The sender and the name of the message that began the latest work.
    started_by: Option<(ProcessId, &'a str)>,
}

impl<'a> History<'a> {
    pub(super) fn of(trace: &'a Trace, reactions: &[Reaction<'a>]) -> Self {
        let processes = vec![Memory::default(); trace.setup.processes.len()];
        let mut history = Self {
            trace,
            entries: vec![],
            effects: vec![],
            settled: vec![],
            ended: vec![],
            processes,
            index: 0,
        };
        for (index, reaction) in reactions.iter().enumerate() {
            history.index = index;
            history.read(reaction);
        }
        history
    }

    fn read(&mut self, reaction: &Reaction<'a>) {
        let (trace, who) = (self.trace, reaction.process);
        let sent = reaction.sent(trace).find(|message| message.phase != Phase::Receipt);
        let sent_name = sent.map(|message| &*message.name);

        let fact = match reaction.input {
            Event::Recovered { .. } if let Some(name) = sent_name => {
                Some(Fact::Resumed { who, name })
            }
            Event::Recovered { .. } => Some(Fact::Restarted { who, retry: None }),
            Event::TimedOut { .. } => self.timeout(reaction, sent),
            Event::Received { .. } => self.repeat(reaction),
            Event::WorkEnded { .. } => unsuccessful(trace, reaction, sent),
            _ => None,
        };
        if let Some(fact) = fact {
            self.add(reaction.main_step(), fact);
        }

        for &(step, event) in &reaction.events {
            let fact = match *event {
                Event::Noted { note, .. } => self.note(reaction, note, sent_name),
                Event::Sent { ref name, to, .. } => {
                    let is_busy = matches!(
                        trace.setup.saga_message(name),
                        Some(SagaMessage::Reply(_, Answer::Busy))
                    );
                    is_busy.then_some(Fact::Stock(who, to.0, Stock::MustWait))
                }
                _ => None,
            };
            if let Some(fact) = fact {
                self.add(step, fact);
            }
        }

        self.remember(reaction, sent_name);
    }

    fn remember(&mut self, reaction: &Reaction<'a>, sent: Option<&'a str>) {
        let (trace, who) = (self.trace, reaction.process);
        let memory = &mut self.processes[who.index()];
        if let Some((message, (name, had_reply))) =
            reaction.message(trace).zip(memory.sent.as_mut())
        {
            let calls = (trace.setup.saga_message(name), trace.setup.saga_message(&message.name));
            *had_reply |= matches!(calls, (Some(SagaMessage::Command(own)), Some(SagaMessage::Reply(call, _))) if own == call);
        }

        memory.sent = sent.map(|name| (name, false)).or(memory.sent);
        memory.is_working &=
            matches!(reaction.input, Event::Received { .. } | Event::TimedOut { .. });
        if reaction.has(|event| matches!(event, Event::WorkBegan { .. })) {
            memory.is_working = true;
            memory.started_by = reaction.message(trace).map(|input| (input.from, &*input.name));
        }

        // Work that begins again at once shows that its copy was queued, not ignored.
        if let Event::WorkEnded { work, .. } = *reaction.input
            && reaction.has(|event| *event == Event::WorkBegan { process: who, work })
        {
            self.entries.retain(|entry| {
                !matches!(entry.fact, Fact::Recognised { who: same, is_running: true, .. } if same == who)
            });
        }
    }

    /// Adds a fact, or merges it into an earlier one that it repeats.
    fn add(&mut self, step: u32, fact: Fact<'a>) {
        for known in &mut self.entries {
            match (&mut known.fact, &fact) {
                (
                    Fact::Retried { who, name, had_reply, times },
                    Fact::Retried { who: same, name: same_name, had_reply: now, .. },
                ) if (*who, *name) == (*same, *same_name) => {
                    (*had_reply, *times) = (*had_reply || *now, *times + 1);
                }
                (
                    Fact::Unsuccessful { who, saga, deed, times, .. },
                    Fact::Unsuccessful { who: same, saga: same_saga, deed: same_deed, .. },
                ) if (*who, *saga, *deed) == (*same, *same_saga, *same_deed) => {
                    *times += 1;
                }
                (Fact::FalseReplies(who), Fact::FalseReplies(other)) => {
                    (*who, known.step) = (who.union(*other), step);
                }
                (known, _) if *known == fact => {}
                _ => continue,
            }
            return;
        }
        if self.entries.len() < MAX_FACTS {
            self.entries.push(Entry { reaction: self.index, step, fact });
        }
    }

    fn timeout(&self, reaction: &Reaction<'_>, sent: Option<&'a MessageView>) -> Option<Fact<'a>> {
        let (who, setup) = (reaction.process, &self.trace.setup);
        let (name, had_reply) = self.processes[who.index()].sent?;
        let next = match sent.map(|message| (&*message.name, message.to, message.again)) {
            Some((name, _, true)) => return Some(Fact::Retried { who, name, had_reply, times: 1 }),
            Some((next, to, false)) => match (setup.saga_message(name)?, setup.saga_message(next)?)
            {
                _ if name == next => return None,
                (
                    SagaMessage::Command(Call::Step(step)),
                    SagaMessage::Command(Call::Compensation(undone)),
                ) if step == undone => Next::Undo(next),
                _ => Next::Send(next, to),
            },
            None if reaction.has(is_parked) => Next::Park,
            None => reaction.decision.map(|_| Next::End)?,
        };

        let goes_on = !had_reply && matches!(next, Next::Send(..) | Next::End);
        let abandoned = self.abandoned_step(reaction, name).filter(|_| goes_on);
        Some(Fact::GaveUp { who, name, had_reply, next, abandoned })
    }

    /// Returns the step of the unanswered command `name`, if the orchestrator sends no compensation
    /// for that step in this reaction or a later one.
    fn abandoned_step(&self, reaction: &Reaction<'_>, name: &str) -> Option<u8> {
        let setup = &self.trace.setup;
        let SagaMessage::Command(Call::Step(step) | Call::Compensation(step)) =
            setup.saga_message(name)?
        else {
            return None;
        };

        let undo = Some(SagaMessage::Command(Call::Compensation(step)));
        let mut later = self.trace.messages.iter().filter(|sent| sent.sent_in >= reaction.step);
        let is_sent = later
            .any(|sent| sent.from == reaction.process && setup.saga_message(&sent.name) == undo);
        (!is_sent).then_some(step)
    }

    /// Recognises a service that answers a command or an event without working.
    fn repeat(&mut self, reaction: &Reaction<'_>) -> Option<Fact<'a>> {
        let (trace, who) = (self.trace, reaction.process);
        let own = trace.setup.workers().into_iter().position(|id| id == who)?;
        let message = reaction.message(trace)?;

        let (name, received) = (&*message.name, &mut self.processes[who.index()].received);
        if message.again && message.phase != Phase::Receipt {
            for entry in &mut self.entries {
                if let Fact::Restarted { who: same, retry: retry @ None } = &mut entry.fact
                    && *same == who
                {
                    *retry = Some(name);
                }
            }
        }

        let is_known = received.contains(&(message.from, name));
        if !is_known {
            received.push((message.from, name));
        }

        let (saga, undoes) = match trace.setup.saga_message(name)? {
            SagaMessage::Command(Call::Step(_)) => (message.from.0, false),
            SagaMessage::Command(Call::Compensation(_)) => (message.from.0, true),
            SagaMessage::Event(call, answer) => {
                (0, !matches!((call, answer), (Call::Step(_), Answer::Done)))
            }
            _ => return None,
        };

        let Memory { is_working, started_by, .. } = self.processes[who.index()];
        if is_working && started_by == Some((message.from, name)) {
            let fact = Fact::Recognised { who, name, is_running: true };
            return reaction.effects().next().is_none().then_some(fact);
        }

        let only_answers = reaction.effects().next().is_some()
            && !reaction.has(|event| {
                matches!(event, Event::Wrote { .. } | Event::WorkBegan { .. } | Event::Noted { .. })
            });
        if !only_answers {
            return None;
        }

        let job = Job { saga, step: u8::try_from(own).ok()?, undoes };
        let says_done = reaction.sent(trace).any(|reply| is_success(trace, &reply.name));
        if self.settled.contains(&(job, true)) && !says_done {
            return Some(Fact::TurnedAway { who, name });
        }

        if is_known && self.effects.contains(&job) {
            return Some(Fact::Recognised { who, name, is_running: false });
        }
        None
    }

    fn note(
        &mut self,
        reaction: &Reaction<'_>,
        note: Note,
        sent: Option<&'a str>,
    ) -> Option<Fact<'a>> {
        let (trace, who) = (self.trace, reaction.process);
        match note {
            Note::Refused { saga, step } => {
                let has_worked =
                    Deed::ended(reaction).is_some_and(|deed| deed.outcome != WorkOutcome::Done);
                if !has_worked && self.stock(reaction) == Some(0) {
                    return Some(Fact::Stock(
                        who,
                        saga,
                        Stock::SoldOut { pending: self.pending(reaction, saga) },
                    ));
                }

                let deed =
                    Deed { step, undoes: false, outcome: WorkOutcome::Refused, is_void: false };
                let event = if is_choreographed(trace) { sent } else { None };
                Some(Fact::Unsuccessful { who, saga, deed, times: 1, event, is_retriable: false })
            }
            Note::Settled { saga, step } => {
                Some(self.settle(reaction, Job { saga, step, undoes: false }))
            }
            // A crash has cut the reaction short, so it reports no stock.
            Note::Read { transaction, .. } if self.stock(reaction).is_none() => {
                let pending = self.pending(reaction, transaction)?;
                Some(Fact::Stock(who, transaction, Stock::Read { pending }))
            }
            Note::Ended { transaction, decision } => {
                self.ended.push(transaction);
                let event = match reaction.message(trace) {
                    Some(message) if is_choreographed(trace) => Some(&*message.name),
                    _ => None,
                };
                Some(Fact::Ended { decision, event })
            }
            _ => Job::of(note).map(|job| self.effect(reaction, job)),
        }
    }

    /// Describes a compensation that a service confirms without any work.
    fn settle(&mut self, reaction: &Reaction<'_>, job: Job) -> Fact<'a> {
        let (trace, who) = (self.trace, reaction.process);
        let is_tombstone = |event: &Event| matches!(event, Event::Wrote { name, .. } if matches!(trace.setup.saga_record(name), Some((SagaRecord::Tombstone, _))));
        let has_tombstone = reaction.has(is_tombstone);
        if !has_tombstone && self.effects.contains(&job) {
            return Fact::FalseReplies(ProcessSet::one(who));
        }

        self.settled.push((job, has_tombstone));
        let is_running =
            self.processes[who.index()].is_working && reaction.message(trace).is_some();
        let guard = match (is_running, has_tombstone) {
            (true, _) => Guard::TooLate,
            (false, true) => Guard::Tombstone,
            (false, false) => Guard::Nothing,
        };
        Fact::NothingToUndo { who, step: job.step, guard }
    }

    fn effect(&mut self, reaction: &Reaction<'_>, job: Job) -> Fact<'a> {
        let who = reaction.process;
        if self.effects.contains(&job) {
            return Fact::Repeated(who, job);
        }

        let own = Job { undoes: false, ..job };
        let later = self.effects.iter().skip_while(|earlier| **earlier != own).skip(1);
        let is_open = |other: &&Job| {
            other.step == job.step && !self.effects.contains(&Job { undoes: true, ..**other })
        };
        let erased = later.filter(is_open).map(|other| other.saga).next();
        let pending = self.pending(reaction, job.saga);

        self.effects.push(job);
        if self.settled.iter().any(|(settled, _)| *settled == job) {
            return Fact::Late(who, job);
        }

        let is_locked =
            reaction.has(|event| matches!(event, Event::Noted { note: Note::Marked { .. }, .. }));
        match self.stock(reaction) {
            Some(to) if job.undoes => Fact::Stock(who, job.saga, Stock::Restored { to, erased }),
            Some(left) => Fact::Stock(who, job.saga, Stock::Reserved { left, is_locked, pending }),
            None => Fact::Effects(vec![(who, job)]),
        }
    }

    /// Returns another saga that has reserved an item at this service, and has neither released it
    /// nor ended.
    fn pending(&self, reaction: &Reaction<'_>, saga: u8) -> Option<u8> {
        let is_pending = |job: &&Job| {
            job.saga != saga
                && service(self.trace, job.step) == Some(reaction.process)
                && !self.ended.contains(&job.saga)
                && !self.effects.contains(&Job { undoes: true, ..**job })
        };
        self.effects.iter().find(is_pending).map(|job| job.saga)
    }

    /// Returns the stock after a reaction, if several sagas share it.
    fn stock(&self, reaction: &Reaction<'_>) -> Option<u32> {
        let status = reaction.events.iter().rev().find_map(|(_, event)| match event {
            Event::Changed { status, .. } if self.trace.setup.leaders().len() > 1 => Some(status),
            _ => None,
        })?;
        stock_in(status)
    }
}

/// Describes work that failed, or whose refusal is not final.
fn unsuccessful<'a>(
    trace: &Trace,
    reaction: &Reaction<'_>,
    sent: Option<&MessageView>,
) -> Option<Fact<'a>> {
    // A final refusal has a note. That of a retriable step is reported as a failure.
    let reply = sent.and_then(|reply| trace.setup.saga_message(&reply.name));
    let is_retriable = |deed: Deed| {
        deed.outcome == WorkOutcome::Refused
            && reply == Some(SagaMessage::Reply(Call::Step(deed.step), Answer::Failed))
    };
    let failed = Deed::ended(reaction).filter(|deed| {
        deed.outcome == WorkOutcome::Failed
            || (deed.undoes && deed.outcome == WorkOutcome::Refused)
            || is_retriable(*deed)
    });
    // A choreography has one saga. Otherwise the reply goes to the saga's orchestrator.
    let saga = match sent {
        Some(reply) if !is_choreographed(trace) => reply.to.0,
        _ => 0,
    };
    failed.map(|deed| Fact::Unsuccessful {
        who: reaction.process,
        saga,
        deed,
        times: 1,
        event: None,
        is_retriable: is_retriable(deed),
    })
}

/// Returns whether a message reports that a call of a built-in saga succeeded.
fn is_success(trace: &Trace, name: &str) -> bool {
    matches!(
        trace.setup.saga_message(name),
        Some(SagaMessage::Reply(_, Answer::Done) | SagaMessage::Event(_, Answer::Done))
    )
}
