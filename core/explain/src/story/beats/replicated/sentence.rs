//! Words the deeds of one round of a replicated run.

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::{
    analysis::narrate::{awaited_in, capitalized},
    event::Loss,
    trace::Trace,
};
use coordinator_protocols::protocol::{Phase, ProcessSet, TimerKind};

use crate::story::{
    facts::replication::{Act, Deed, quoted},
    words::{agree, group, number, subject},
};

/// The subject of a sentence, the most important first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Topic {
    NewLeader,
    Elected,
    Limit,
    Vote,
    Decide,
    Acknowledge,
    Chosen,
    StepDown,
    Election,
    Replicate,
    Ask,
    Retry,
    PreVote,
    Timeout,
    Probe,
    Answer,
    Loss,
}

impl Topic {
    pub(super) const fn title(self) -> &'static str {
        match self {
            Self::NewLeader => "New leader",
            Self::Elected => "Elected",
            Self::Limit => "No term left",
            Self::Vote => "Vote",
            Self::Decide => "Decide",
            Self::Acknowledge => "Acknowledge",
            Self::Chosen => "Chosen",
            Self::StepDown => "Step down",
            Self::Election => "Election",
            Self::Replicate => "Replicate",
            Self::Ask => "Ask",
            Self::Retry => "Retry",
            Self::PreVote => "Pre-vote",
            Self::Timeout => "Timeout",
            Self::Probe => "Probe",
            Self::Answer => "Answer",
            Self::Loss => "Loss",
        }
    }
}

/// A sentence about all the replicas that do the same.
pub(super) struct Sentence {
    pub(super) topic: Topic,
    /// The index of the step after which it is true.
    pub(super) step: u32,
    pub(super) text: String,
}

impl Sentence {
    /// Returns a sentence for each deed, in the order of their first acts.
    pub(super) fn all(trace: &Trace, acts: &[Act<'_>]) -> Vec<Self> {
        let mut crowds = Vec::<Crowd<'_>>::new();
        for act in acts {
            let is_alike = |crowd: &&mut Crowd<'_>| {
                crowd.deed == act.deed && crowd.is_deposed == is_deposed(trace, act)
            };
            let crowd = match crowds.iter_mut().find(is_alike) {
                Some(crowd) => crowd,
                None => crowds.push_mut(Crowd::new(trace, act)),
            };
            crowd.by.insert(act.by);
            crowd.to = act.to.into_iter().fold(crowd.to, |to, id| to.union(ProcessSet::one(id)));
            crowd.step = act.step;
        }

        let mut sentences = Vec::new();
        for (place, crowd) in crowds.iter().enumerate() {
            if !crowds[..place].iter().any(|earlier| crowd.completes(earlier)) {
                let sequel = crowds[place..].iter().find(|later| later.completes(crowd));
                let (topic, text) = crowd.words(sequel);
                sentences.push(Self {
                    topic,
                    step: sequel.unwrap_or(crowd).step,
                    text: text + ".",
                });
            }
        }
        sentences
    }
}

/// Returns whether a replica acts as the leader of its group, although another has taken its place.
fn is_deposed(trace: &Trace, act: &Act<'_>) -> bool {
    matches!(act.deed, Deed::TimesOut(_) | Deed::Sends { .. } | Deed::Logs(_) | Deed::Chooses(_))
        && trace.leadership(act.step + 1).leader_of(trace.setup.group_of(act.by)) != Some(act.by)
}

/// The replicas that do the same in one round.
struct Crowd<'a> {
    trace: &'a Trace,
    deed: Deed<'a>,
    is_deposed: bool,
    by: ProcessSet,
    to: ProcessSet,
    step: u32,
}

impl<'a> Crowd<'a> {
    fn new(trace: &'a Trace, act: &Act<'a>) -> Self {
        let (by, to) = (ProcessSet::EMPTY, ProcessSet::EMPTY);
        Self { trace, deed: act.deed, is_deposed: is_deposed(trace, act), by, to, step: act.step }
    }

    /// Returns whether this belongs in the sentence of an earlier deed: a leader sends the record that
    /// it has logged to its followers, or retries after a timeout.
    fn completes(&self, earlier: &Self) -> bool {
        let is_sequel = match earlier.deed {
            Deed::Logs(record) | Deed::Adopts { record, .. } => {
                self.deed == Deed::Copies { record, again: false }
                    && self.to.len() == 2 * self.by.len()
            }
            Deed::TimesOut(_) => matches!(self.deed, Deed::Sends { vote: None, .. }),
            _ => false,
        };
        is_sequel && self.by == earlier.by
    }

    fn groups(&self, replicas: ProcessSet) -> ProcessSet {
        replicas.into_iter().map(|id| self.trace.setup.group_of(id)).collect()
    }

    fn group_names(&self, replicas: ProcessSet) -> String {
        group(&self.trace.of_groups().setup, self.groups(replicas))
    }

    /// Names the replicas, or counts them if they are many.
    fn replicas(&self, noun: &str) -> String {
        let groups = self.groups(self.by);
        match self.by.len() {
            1 => self.trace.setup.display_names(self.by),
            2 if groups.len() == 1 => self.trace.setup.display_names(self.by),
            count if count == groups.len() && noun == "leaders" => {
                format!("The leaders of {}", self.group_names(self.by))
            }
            count => capitalized(&format!("{} {noun}", number(count as usize))),
        }
    }

    /// Names the groups for which the replicas act.
    fn actors(&self) -> String {
        if self.is_deposed {
            let names = self.trace.setup.display_names(self.by);
            return format!("{names}, deposed without knowing it,");
        }
        subject(&self.trace.of_groups().setup, self.groups(self.by))
    }

    /// Returns the topic, and the sentence without its full stop.
    fn words(&self, sequel: Option<&Self>) -> (Topic, String) {
        let (s, its) = (agree(self.by, "s", ""), agree(self.by, "its", "their"));
        let (leaders, followers) = (self.replicas("leaders"), self.replicas("followers"));
        let copies = if sequel.is_some() {
            format!(", and send{s} it to {its} followers")
        } else {
            String::new()
        };

        match self.deed {
            Deed::TimesOut(wait) => {
                let awaited = awaited_in(self.trace, wait.place());
                let words = format!("{} time{s} out waiting for {awaited}", self.actors());
                match sequel.and_then(Self::sending) {
                    Some((topic, retry)) => (topic, format!("{words}, and {retry}")),
                    None => (Topic::Timeout, words),
                }
            }
            Deed::Sends { .. } if let Some((topic, words)) = self.sending() => {
                (topic, format!("{} {words}", self.actors()))
            }
            Deed::Sends { name, .. } => (Topic::Vote, format!("{} vote{s} {name}", self.actors())),
            Deed::Logs(record) => {
                (Topic::Replicate, format!("{leaders} log{s} “{record}”{copies}"))
            }
            Deed::Copies { record, again } => {
                let (topic, again) =
                    if again { (Topic::Retry, " again") } else { (Topic::Replicate, "") };
                let to = if self.to.len() == 1 {
                    self.trace.setup.display_names(self.to)
                } else {
                    format!("{its} followers")
                };
                (topic, format!("{leaders} send{s} {} to {to}{again}", quoted(record)))
            }
            Deed::Stores(record) => {
                (Topic::Replicate, format!("{followers} store{s} {}", quoted(record)))
            }
            Deed::Chooses(record) => {
                let at = self.group_names(self.by);
                (
                    Topic::Chosen,
                    format!("A majority has stored “{record}” at {at}, so it is chosen"),
                )
            }
            Deed::IsBusy(name) => {
                let is = agree(self.by, "is", "are");
                (Topic::Answer, format!("{leaders} {is} still replicating, and ignore{s} {name}"))
            }
            Deed::Loses(why) => (Topic::Loss, self.loss(why)),
            _ => self.of_doubt().unwrap_or_else(|| self.of_election(&copies)),
        }
    }

    /// Words the deeds with which replicas find out whether a leader still leads.
    fn of_doubt(&self) -> Option<(Topic, String)> {
        let (s, its) = (agree(self.by, "s", ""), agree(self.by, "its", "their"));
        let who = self.replicas("replicas");

        Some(match self.deed {
            Deed::Probes => (
                Topic::Probe,
                format!(
                    "{} ask{s} whether {its} leader is still there",
                    self.replicas("followers")
                ),
            ),
            Deed::Reassures => (
                Topic::Answer,
                format!(
                    "{} answer{s} that {} still lead{s}",
                    self.replicas("leaders"),
                    agree(self.by, "it", "they")
                ),
            ),
            Deed::Refuses => (Topic::Answer, format!("{who} answer{s} that there is a newer term")),
            Deed::StepsDown => (
                Topic::StepDown,
                format!("{who} learn{s} of a newer leader or candidate, and step{s} down"),
            ),
            _ => return None,
        })
    }

    fn of_election(&self, copies: &str) -> (Topic, String) {
        let (s, its) = (agree(self.by, "s", ""), agree(self.by, "its", "their"));
        let (has, who) = (agree(self.by, "has", "have"), self.replicas("replicas"));

        match self.deed {
            Deed::Canvasses => {
                (Topic::PreVote, format!("{who} {has} no leader, and ask{s} for an election"))
            }
            Deed::Agrees if self.to.len() == 1 => {
                let candidate = self.trace.setup.display_names(self.to);
                (Topic::PreVote, format!("{who} let{s} {candidate} stand"))
            }
            Deed::Agrees => (Topic::PreVote, format!("{who} agree{s} to an election")),
            Deed::HasNoTerm => (
                Topic::Limit,
                format!("{who} could stand for election, but this model has no further term"),
            ),
            Deed::Stands { term } => {
                (Topic::Election, format!("{who} stand{s} for election in term {term}"))
            }
            Deed::Promises => {
                (Topic::Election, format!("{who} promise{s} to follow, and report{s} {its} log"))
            }
            Deed::Adopts { record, has_asked: true } => {
                (Topic::Elected, format!("{who} win{s} and adopt{s} {}{copies}", quoted(record)))
            }
            Deed::Adopts { record, has_asked: false } => (
                Topic::Elected,
                format!("{who} skip{s} the election and keep{s} {}{copies}", quoted(record)),
            ),
            Deed::TakesOver { .. } => {
                let (leaders, name) =
                    (subject(&self.trace.setup, self.by), self.group_names(self.by));
                (
                    Topic::NewLeader,
                    format!(
                        "{leaders} now lead{s} {name}, because a majority has stored {its} log"
                    ),
                )
            }
            Deed::TimesOut(_)
            | Deed::Sends { .. }
            | Deed::Logs(_)
            | Deed::Copies { .. }
            | Deed::Stores(_)
            | Deed::Chooses(_)
            | Deed::IsBusy(_)
            | Deed::Loses(_)
            | Deed::Probes
            | Deed::Reassures
            | Deed::Refuses
            | Deed::StepsDown => {
                unreachable!("the callers have the deeds that are not about elections")
            }
        }
    }

    /// Returns the topic and the predicate for a message to another group, unless it is a vote.
    fn sending(&self) -> Option<(Topic, String)> {
        let Deed::Sends { name, vote: None, again } = self.deed else { return None };
        let setup = &self.trace.setup;
        let is_broadcast = self.to == setup.with_replicas(self.to);
        let whom = if is_broadcast { "every replica of " } else { "" };
        let to = self.group_names(self.to);

        let sent = self.trace.messages.iter().find(|message| message.name == name);
        let topic = match sent.map(|message| message.phase) {
            _ if again => Topic::Retry,
            Some(Phase::Voting) => Topic::Ask,
            Some(Phase::Decision) => Topic::Decide,
            Some(Phase::Acknowledgement) => Topic::Acknowledge,
            _ => Topic::Retry,
        };
        let (s, again) = (agree(self.by, "s", ""), if again { " again" } else { "" });
        Some((topic, format!("send{s} {name} to {whom}{to}{again}")))
    }

    fn loss(&self, why: Loss) -> String {
        let to = group(&self.trace.setup, self.to);
        match why {
            Loss::ReceiverDown => {
                format!(
                    "Messages to {to} are lost, because {} down",
                    agree(self.to, "it is", "they are")
                )
            }
            Loss::Cut => format!("The partition blocks messages to {to}"),
            Loss::Dropped => format!("The network drops messages to {to}"),
        }
    }
}
