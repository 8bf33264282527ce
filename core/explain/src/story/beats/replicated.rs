//! Divides a replicated run into beats. A request within a group is in the beat of its answer, so a
//! round of replication is one beat.

mod sentence;

use alloc::{format, string::String, vec, vec::Vec};
use core::ops::Range;

use coordinator_engine::{
    analysis::{narrate, shortage::quorate},
    event::Event,
    fault::Fault,
    trace::Trace,
};
use coordinator_protocols::{protocol::ProcessSet, vocabulary::replication::ReplicaMessage};

use super::{
    Beat, BeatKind, Finale,
    breach::Landmark,
    caption::{Caption, is_known_loss},
    within_limit,
};
use crate::story::{
    facts::{
        faults::fault,
        replication::{Act, Deed, acts},
    },
    words::{MAX_WORDS, push_new, word_count},
};
use sentence::Sentence;

/// The steps of a beat, as rounds. All but the first only repeat what has been told.
type Rounds = Vec<Range<u32>>;

/// Returns the beats of a run.
pub(super) fn all(trace: &Trace, breach: Option<&Landmark>, finale: Finale<'_>) -> Vec<Beat> {
    let teller = Teller { trace, acts: acts(trace), breach, finale };
    teller.fold(teller.rounds()).iter().map(|rounds| teller.beat(rounds)).collect()
}

struct Teller<'a> {
    trace: &'a Trace,
    acts: Vec<Act<'a>>,
    breach: Option<&'a Landmark>,
    finale: Finale<'a>,
}

impl<'a> Teller<'a> {
    fn acts_in(&self, steps: &Range<u32>) -> &[Act<'a>] {
        let place = |step| self.acts.partition_point(|act| act.step < step);
        &self.acts[place(steps.start)..place(steps.end)]
    }

    fn is_alone(&self, step: u32) -> bool {
        fault(self.trace, step).is_some() || self.breach.is_some_and(|breach| breach.step == step)
    }

    /// A round ends when a replica acts on a message of that round, or a timer fires after one.
    fn rounds(&self) -> Rounds {
        let trace = self.trace;
        let (mut rounds, mut start) = (Vec::new(), 0);
        let (mut receivers, mut has_arrival) = (ProcessSet::EMPTY, false);
        for step in 0..trace.len() {
            let mut is_timeout = false;
            for event in trace.events_of(step) {
                is_timeout |= matches!(event, Event::TimedOut { .. });
                has_arrival |= matches!(event, Event::Received { .. } | Event::Lost { .. });
                if let Event::Received { message, process } = event {
                    let message = &trace.messages[message.index()];
                    if message.sent_in >= start && !is_request(trace, &message.name) {
                        receivers.insert(*process);
                    }
                }
            }

            let reacts =
                |act: &Act<'_>| receivers.contains(act.by) && !matches!(act.deed, Deed::Loses(_));
            let is_new =
                self.acts_in(&(step..step + 1)).iter().any(reacts) || (is_timeout && has_arrival);
            let has_news = !self.acts_in(&(start..step)).is_empty();
            if step > start
                && ((is_new && has_news) || self.is_alone(step) || self.is_alone(step - 1))
            {
                rounds.push(start..step);
                (start, receivers, has_arrival) = (step, ProcessSet::EMPTY, false);
            }
        }
        rounds.extend((start < trace.len()).then_some(start..trace.len()));
        rounds
    }

    /// Joins a round to the previous beat if it only repeats a wait, or has nothing to tell.
    fn fold(&self, rounds: Rounds) -> Vec<Rounds> {
        let mut beats = Vec::<Rounds>::new();
        // The deeds since the last fault or progress.
        let mut told = Vec::new();
        for round in rounds {
            let acts = self.acts_in(&round);
            let is_alone = self.is_alone(round.start);
            let is_repeat = acts.iter().all(|act| told.contains(&(act.by, act.deed.essence())));
            if is_alone || !acts.iter().all(|act| act.deed.is_waiting()) {
                told.clear();
            } else {
                for act in acts {
                    push_new(&mut told, (act.by, act.deed.essence()));
                }
            }

            // The last beat stays separate, so that the consequence does not displace a description.
            let is_last = round.end == self.trace.len();
            match beats.last_mut() {
                Some(last)
                    if is_repeat
                        && !is_alone
                        && !is_last
                        && fault(self.trace, last[0].start).is_none() =>
                {
                    last.push(round);
                }
                _ => beats.push(vec![round]),
            }
        }
        beats
    }

    fn beat(&self, rounds: &[Range<u32>]) -> Beat {
        let steps = rounds[0].start..rounds[rounds.len() - 1].end;
        let breach = self.breach.filter(|breach| breach.step == steps.start);
        let verdict = breach.map_or("", |breach| &breach.sentence);
        let room = MAX_WORDS.saturating_sub(word_count(verdict));
        let injected = fault(self.trace, steps.start);

        let mut parts = Vec::new();
        let (mut title, first) = match injected {
            Some(injected) => self.of_fault(steps.start, injected, room),
            None => self.of_round(&rounds[0], room),
        };
        let own = within_limit(&[&joined(&first), verdict]);
        parts.extend(first);
        parts.extend(rounds[1..].iter().flat_map(|round| self.of_round(round, MAX_WORDS).1));

        let is_last = steps.end == self.trace.len();
        let acts = self.acts_in(&steps);
        let is_wait = !acts.is_empty() && acts.iter().all(|act| act.deed.is_waiting());
        if is_last && is_wait && self.finale.is_endless {
            title = "Retry forever".into();
        }

        let remains = self.finale.remains;
        Beat {
            first_step: steps.start + 1,
            last_step: steps.end,
            title: breach.map_or(title, |breach| breach.title.clone()),
            caption: if is_last { within_limit(&[&own, remains]) } else { own.clone() },
            kind: match (breach, injected) {
                (Some(_), _) => BeatKind::Violation,
                (_, Some(injected)) => BeatKind::Fault(injected.kind()),
                _ => BeatKind::Round,
            },
            is_milestone: is_last
                || self.is_alone(steps.start)
                || acts.iter().any(|act| act.deed.is_milestone()),
            heading: None,
            remark: None,
            closing: is_last.then(|| [own, remains.into()]),
            complete_at: steps.end,
            verdict: Some(verdict.into()),
            parts: Some(parts),
        }
    }

    /// Returns the title of a round, and the sentences that fit into `room` words.
    fn of_round(&self, round: &Range<u32>, room: usize) -> (String, Vec<(u32, String)>) {
        // A reader needs to be told only once that a crashed replica gets no messages.
        let is_news = |act: &Act<'_>| {
            let mut events = self.trace.events_of(act.step).iter();
            !events.any(|event| is_known_loss(self.trace, round.start, event))
        };
        let all = self.acts_in(round);
        let news: Vec<_> = all.iter().copied().filter(is_news).collect();

        let mut sentences = Sentence::all(self.trace, if news.is_empty() { all } else { &news });
        let words = |all: &[Sentence]| all.iter().map(|it| word_count(&it.text)).sum::<usize>();
        while sentences.len() > 1 && words(&sentences) > room {
            let least = (0..sentences.len()).max_by_key(|place| sentences[*place].topic);
            sentences.remove(least.expect("there are sentences"));
        }

        let Some(topic) = sentences.iter().map(|sentence| sentence.topic).min() else {
            return self.of_silence(round, room);
        };
        (topic.title().into(), sentences.into_iter().map(|it| (it.step, it.text)).collect())
    }

    /// Describes steps in which no replica does anything of note. The last ones need no description.
    fn of_silence(&self, round: &Range<u32>, room: usize) -> (String, Vec<(u32, String)>) {
        if round.end == self.trace.len() {
            return ("Finish".into(), Vec::new());
        }
        let told = |step| {
            Some((step, narrate::step(self.trace, step))).filter(|it| word_count(&it.1) <= room)
        };
        let quiet = || (round.end - 1, "No replica sends or logs anything.".into());
        ("Continue".into(), vec![told(round.end - 1).unwrap_or_else(quiet)])
    }

    fn of_fault(&self, step: u32, injected: Fault, room: usize) -> (String, Vec<(u32, String)>) {
        let trace = self.trace;
        // These faults only choose which replica acts next.
        let is_order = matches!(injected, Fault::Deliver(_) | Fault::Advance(_) | Fault::Finish(_));
        if is_order {
            return self.of_round(&(step..step + 1), room);
        }

        let caption = Caption::fitted(trace, step..step + 1, room);
        let title = caption.title().map_or_default(|title| title.text(trace));
        let mut text = caption.text();
        if let Some(effect) = effect_on_group(trace, step, injected)
            && word_count(&text) + word_count(&effect) <= room
        {
            text = format!("{text} {effect}");
        }
        (title, vec![(step, text)])
    }
}

fn joined(parts: &[(u32, String)]) -> String {
    parts.iter().map(|(_, text)| text.as_str()).collect::<Vec<_>>().join(" ")
}

/// Returns whether a message asks another replica of the same group for an answer.
fn is_request(trace: &Trace, name: &str) -> bool {
    use ReplicaMessage::{Elect, PreVote, Probe, Store};
    let within = trace.setup.replica_message(name);
    within.is_some_and(|within| matches!(within.kind, Store | Probe | PreVote | Elect))
}

/// Says what a crash or a restart means for the replica's group.
fn effect_on_group(trace: &Trace, step: u32, injected: Fault) -> Option<String> {
    let (Fault::Crash(id) | Fault::Recover(id)) = injected else { return None };
    let (setup, group) = (&trace.setup, trace.setup.group_of(id));
    let name = setup.group_name(id);
    let has_majority = |cursor| !quorate(setup, &trace.snapshot(cursor), group).is_empty();
    let after = trace.snapshot(step + 1);
    let is_all_down = setup.replicas_of(id).into_iter().all(|id| !after.processes[id.index()].up);
    let has_led = trace.leadership(step).leader_of(group) == Some(id);

    Some(match (injected, has_majority(step), has_majority(step + 1)) {
        (_, true, false) => format!(
            "{name} has lost its majority, so it can neither choose a record nor elect a leader."
        ),
        (_, false, true) => format!("{name} has a majority again."),
        (Fault::Crash(_), _, true) if has_led => {
            format!("{name} has lost its leader, but the other two replicas are a majority.")
        }
        (Fault::Crash(_), _, true) => format!("{name} still has a majority."),
        (Fault::Crash(_), ..) if is_all_down => format!("All of {name} is now down."),
        _ => return None,
    })
}

impl Deed<'_> {
    /// Returns the deed without the mark of a repetition.
    const fn essence(self) -> Self {
        match self {
            Self::Sends { name, vote, .. } => Self::Sends { name, vote, again: false },
            Self::Copies { record, .. } => Self::Copies { record, again: false },
            other => other,
        }
    }

    /// Returns whether the deed changes no log, and so can recur forever.
    const fn is_waiting(self) -> bool {
        !matches!(
            self,
            Self::Logs(_)
                | Self::Stores(_)
                | Self::Chooses(_)
                | Self::Stands { .. }
                | Self::Promises
                | Self::Adopts { .. }
                | Self::TakesOver { .. }
                | Self::StepsDown
        )
    }

    const fn is_milestone(self) -> bool {
        matches!(
            self,
            Self::Chooses(_) | Self::TakesOver { .. } | Self::Sends { vote: Some(_), .. }
        )
    }
}
