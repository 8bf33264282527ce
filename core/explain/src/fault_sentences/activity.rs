//! Lists what each process does in a run, and finds the acts that have a given name.

use alloc::{
    collections::BTreeSet,
    format,
    string::{String, ToString},
    vec,
    vec::Vec,
};

use coordinator_engine::{
    event::{Event, MessageId},
    trace::Trace,
};
use coordinator_protocols::{
    protocol::{Phase, ProcessId, Purpose, WorkOutcome},
    vocabulary::{
        commit::Keyword,
        names::key,
        saga::{Call, SagaMessage},
    },
    words::list,
};

use super::event::{Object, Verb};
use crate::story::{message, push_new, record_clauses};

/// The maximum number of acts that an error lists.
const MAX_LISTED: usize = 16;

/// The names that textbooks give to the same message or record, as [keys](key).
const SYNONYMS: &[&[&str]] = &[
    &["votereq", "prepare", "voterequest", "preparerequest", "cancommit", "prepared", "ready"],
    &["precommit", "preparetocommit"],
    &["commit", "docommit", "globalcommit"],
    &["abort", "doabort", "globalabort"],
    &["ack", "acknowledgement", "acknowledgment"],
];

/// The names that textbooks give to a vote, as [keys](key). Some are also among the [`SYNONYMS`],
/// which take precedence.
const VOTE_NAMES: &[(&[&str], WorkOutcome)] = &[
    (&["votecommit", "voteyes", "ready", "prepared"], WorkOutcome::Done),
    (&["voteabort", "voteno", "notready"], WorkOutcome::Refused),
];

/// An event that a sentence can name.
#[derive(Clone, Copy)]
pub(super) struct Act<'a> {
    pub(super) step: u32,
    pub(super) process: ProcessId,
    /// The number of inputs that the process has taken. The sends of a broadcast share it.
    pub(super) reaction: u32,
    pub(super) verb: Verb,
    /// The name of the message, record or decision.
    pub(super) name: &'a str,
    pub(super) peer: Option<ProcessId>,
    pub(super) message: Option<MessageId>,
    is_decision: bool,
}

/// The acts of a run, in order.
pub(super) struct Activity<'a> {
    pub(super) trace: &'a Trace,
    /// The same run with the shop's names, which the site shows.
    shop: Trace,
    acts: Vec<Act<'a>>,
}

impl<'a> Activity<'a> {
    pub(super) fn of(trace: &'a Trace) -> Self {
        let mut reactions = vec![0; trace.setup.processes.len()];
        let mut acts = Vec::new();
        for step in 0..trace.len() {
            for mut act in trace.events_of(step).iter().filter_map(|event| act(trace, step, event))
            {
                let is_input = matches!(
                    act.verb,
                    Verb::Receives | Verb::TimesOut | Verb::Restarts | Verb::EndsWork
                );
                reactions[act.process.index()] += u32::from(is_input);
                act.reaction = reactions[act.process.index()];
                acts.push(act);
            }
        }
        Self { trace, shop: trace.clone().with_shop_names(), acts }
    }

    pub(super) fn all(&self) -> impl Iterator<Item = Act<'a>> + '_ {
        self.acts.iter().copied()
    }

    pub(super) fn by(&self, process: ProcessId) -> impl Iterator<Item = Act<'a>> + '_ {
        self.all().filter(move |act| act.process == process)
    }

    /// Keeps the acts that an object or a whole predicate names. A name that we print takes
    /// precedence over a part of one, a synonym or a class such as `vote`.
    pub(super) fn named(
        &self,
        mut acts: Vec<Act<'a>>,
        object: &Object,
        predicate: &str,
    ) -> Vec<Act<'a>> {
        let typed = [key(&object.text), key(&object.name), key(predicate)];
        let distinct: BTreeSet<_> = acts.iter().map(|act| (act.verb, act.name)).collect();
        let is_typed = |&(verb, name): &(Verb, &str)| {
            self.wordings(verb, name)
                .iter()
                .map(|wording| key(wording))
                .any(|shown| !shown.is_empty() && typed.contains(&shown))
        };
        let exact: BTreeSet<_> = distinct.into_iter().filter(is_typed).collect();

        let wanted = key(&object.name);
        let singular = wanted.strip_suffix('s').unwrap_or(&wanted);
        if !exact.is_empty() {
            acts.retain(|act| exact.contains(&(act.verb, act.name)));
        } else if !object.name.is_empty() {
            let is_like = |act: &Act<'_>| self.is_like(act, &wanted) || self.is_like(act, singular);
            // Outside an event, as in `drop ready to everyone`, such a name is that of the request.
            let is_taken =
                predicate.is_empty() && SYNONYMS.iter().any(|names| names.contains(&singular));
            match VOTE_NAMES.iter().find(|(names, _)| names.contains(&singular)) {
                Some((_, vote)) if !is_taken && !acts.iter().any(is_like) => {
                    acts.retain(|act| self.vote(act) == Some(*vote));
                }
                _ => acts.retain(is_like),
            }
        }
        acts
    }

    /// Returns every wording in which a message, a record or a decision is shown.
    pub(super) fn wordings(&self, verb: Verb, name: &str) -> Vec<String> {
        let mut all = vec![name.to_string()];
        for trace in [self.trace, &self.shop] {
            match verb {
                Verb::Sends | Verb::Receives => {
                    all.extend(
                        [trace.setup.message_label(name), message(trace, name)].map(String::from),
                    );
                }
                Verb::Logs => {
                    all.push(trace.setup.record_label(name).into());
                    for clause in record_clauses(trace, name) {
                        // A stored scenario may say “saved” for “logged”.
                        all.extend([clause.replace("logged ", "saved "), clause]);
                    }
                }
                _ => {}
            }
        }
        all
    }

    fn vote(&self, act: &Act<'_>) -> Option<WorkOutcome> {
        self.trace.messages[act.message?.index()].vote
    }

    fn is_like(&self, act: &Act<'_>, wanted: &str) -> bool {
        let vote = self.vote(act);
        let of_saga = self.trace.setup.saga_message(act.name);
        let is_in_class = match wanted {
            "reply" => matches!(of_saga, Some(SagaMessage::Reply(..))),
            "compensation" => matches!(of_saga, Some(SagaMessage::Command(Call::Compensation(_)))),
            "vote" => {
                vote.is_some()
                    || act.message.is_some() && Keyword::of(act.name) == Some(Keyword::Vote)
            }
            "yes" => vote == Some(WorkOutcome::Done),
            "no" => vote == Some(WorkOutcome::Refused),
            "read" => vote == Some(WorkOutcome::ReadOnly),
            "decision" | "outcome" => act.is_decision,
            _ => false,
        };

        let synonyms =
            SYNONYMS.iter().find(|group| group.contains(&wanted)).copied().unwrap_or_default();
        let mut words = act.name.split('(').next().unwrap_or_default().split(' ').map(key);
        is_in_class || words.any(|word| word == wanted || synonyms.contains(&word.as_str()))
    }

    /// Lists what a process does, with one phrase for a broadcast or for its replies.
    pub(super) fn summary(&self, process: ProcessId) -> String {
        let own: Vec<_> = self.by(process).collect();
        let alike = own.chunk_by(|a, b| (a.verb, a.name) == (b.verb, b.name));
        listed(alike.map(|acts| format!("`{}`", self.predicate(acts))))
    }

    /// Lists acts, with one phrase for each.
    pub(super) fn predicates(&self, acts: impl Iterator<Item = Act<'a>>) -> String {
        listed(acts.map(|act| format!("`{}`", self.predicate(&[act]))))
    }

    /// Lists the messages of some sends.
    pub(super) fn messages(&self, sends: impl Iterator<Item = Act<'a>>) -> String {
        let name = |id| self.trace.setup.name(id);
        listed(sends.filter_map(|send| {
            Some(format!("`{} from {} to {}`", send.name, name(send.process), name(send.peer?)))
        }))
    }

    /// Describes an act with its subject, as in `C logs commit`.
    pub(super) fn clause(&self, act: &Act<'_>) -> String {
        format!("{} {}", self.trace.setup.name(act.process), self.predicate(&[*act]))
    }

    /// Lists the receivers or senders of some acts, in the order of the run.
    pub(super) fn peers(&self, acts: &[Act<'_>]) -> String {
        let mut names = Vec::new();
        for peer in acts.iter().filter_map(|act| act.peer) {
            push_new(&mut names, self.trace.setup.name(peer).to_string());
        }
        list(&names)
    }

    /// Describes one or more acts that differ only in their peers.
    fn predicate(&self, acts: &[Act<'_>]) -> String {
        let setup = &self.trace.setup;
        let act = &acts[0];
        let (name, peer) = (act.name, self.peers(acts));
        match act.verb {
            Verb::Sends => format!("sends {name} to {peer}"),
            Verb::Receives => format!("receives {name} from {peer}"),
            Verb::Logs => format!("logs {}", setup.record_label(name)),
            Verb::Decides => format!("decides {name}"),
            Verb::TimesOut => "times out".into(),
            Verb::Crashes => "crashes".into(),
            Verb::Restarts => "restarts".into(),
            Verb::BeginsWork => "begins its work".into(),
            Verb::EndsWork => "finishes its work".into(),
        }
    }
}

/// Joins the first few distinct phrases.
pub(super) fn listed(phrases: impl Iterator<Item = String>) -> String {
    let mut distinct = Vec::new();
    for phrase in phrases {
        push_new(&mut distinct, phrase);
        if distinct.len() > MAX_LISTED {
            distinct[MAX_LISTED] = "and more".into();
            break;
        }
    }
    distinct.join(", ")
}

fn act<'a>(trace: &'a Trace, step: u32, event: &'a Event) -> Option<Act<'a>> {
    let process = event.process()?;
    let plain = |verb| Act {
        step,
        process,
        reaction: 0,
        verb,
        name: "",
        peer: None,
        message: None,
        is_decision: false,
    };
    let of_message = |verb, id: MessageId| {
        let view = &trace.messages[id.index()];
        let peer = if verb == Verb::Sends { view.to } else { view.from };
        let is_decision = view.phase == Phase::Decision;
        Act { name: &view.name, peer: Some(peer), message: Some(id), is_decision, ..plain(verb) }
    };

    Some(match event {
        Event::Sent { message, .. } => of_message(Verb::Sends, *message),
        Event::Received { message, .. } => of_message(Verb::Receives, *message),
        Event::Wrote { name, purpose, .. } => {
            Act { name, is_decision: *purpose == Purpose::Decision, ..plain(Verb::Logs) }
        }
        Event::TimedOut { .. } => plain(Verb::TimesOut),
        Event::Crashed { .. } => plain(Verb::Crashes),
        Event::Recovered { .. } => plain(Verb::Restarts),
        Event::WorkBegan { .. } => plain(Verb::BeginsWork),
        Event::WorkEnded { .. } => plain(Verb::EndsWork),
        _ => Act { name: event.new_decision()?.name(), is_decision: true, ..plain(Verb::Decides) },
    })
}
