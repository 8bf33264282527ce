//! Compares a reaction of a process with the meaning of the rule sheet's line that it fired.
//!
//! `meanings/` has a file for each protocol, which is written from the sentences of its sheet and
//! not from the code. The first entry that fits a sentence applies, and `…` stands for any text.
//!
//! - `when TEXT => INPUTS` lists the inputs that a condition allows: `start`, `restart`, `timeout`,
//!   `work`, or a message.
//! - `then TEXT => PLANS` lists the plans that an action allows, separated by `|`. In a plan, `!x`
//!   is a forced write, `~x` a lazy one, `work` the start of local work, and any other word a
//!   message to one or more processes. `?` marks an optional effect, `/` separates alternatives for
//!   one effect, and `-` is the empty plan.

use coordinator_engine::{
    event::{Event, Planned},
    trace::Trace,
};
use coordinator_explain::rule_sheet::{RuleFiring, RuleText};

/// The id of each protocol, and its meanings.
const FILES: [(&str, &str); 7] = [
    ("2pc", include_str!("meanings/2pc.txt")),
    ("2pc-replicated", include_str!("meanings/2pc-replicated.txt")),
    ("3pc", include_str!("meanings/3pc.txt")),
    ("3pc-quorum", include_str!("meanings/3pc-quorum.txt")),
    ("paxos-commit", include_str!("meanings/paxos-commit.txt")),
    ("saga-orchestrated", include_str!("meanings/saga-orchestrated.txt")),
    ("saga-choreographed", include_str!("meanings/saga-choreographed.txt")),
];

/// The names in a checkout, and the kind of call that each stands for.
const CHECKOUT: [(&str, &str); 7] = [
    ("ReserveInventory", "T"),
    ("ChargePayment", "T"),
    ("CreateShipment", "T"),
    ("ReleaseReservation", "C"),
    ("RefundPayment", "C"),
    ("CancelShipment", "C"),
    ("ReleaseLock", "Unlock"),
];

pub(super) struct Meanings(Vec<Meaning>);

struct Meaning {
    protocol: &'static str,
    /// `when` or `then`, followed by the text.
    sentence: &'static str,
    allowed: &'static str,
}

impl Meanings {
    pub(super) fn read() -> Self {
        let mut all = Vec::new();
        for (protocol, file) in FILES {
            for line in file.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
                let (sentence, allowed) = line.split_once(" => ").expect("a line has an arrow");
                all.push(Meaning { protocol, sentence, allowed });
            }
        }
        Self(all)
    }

    pub(super) fn check(
        &self,
        trace: &Trace,
        text: &RuleText,
        firing: &RuleFiring,
    ) -> Result<(), String> {
        let input = input(trace, firing);
        if !self
            .of(trace, &format!("when {}", text.condition))?
            .split(' ')
            .any(|allowed| allowed == input)
        {
            return Err(format!("“{}” fires on {input}", text.when));
        }

        let mut plan: Vec<String> = firing.plan.iter().map(effect).collect();
        plan.dedup();
        if !self
            .of(trace, &format!("then {}", text.action))?
            .split(" | ")
            .any(|allowed| follows(&plan, allowed))
        {
            return Err(format!("“{}” does {plan:?}", text.then));
        }
        Ok(())
    }

    /// Returns the first meaning that fits a sentence.
    fn of(&self, trace: &Trace, sentence: &str) -> Result<&'static str, String> {
        let protocol = trace.scenario.info().id;
        let meaning = self
            .0
            .iter()
            .find(|meaning| meaning.protocol == protocol && fits(sentence, meaning.sentence));
        meaning
            .map(|meaning| meaning.allowed)
            .ok_or_else(|| format!("meanings/{protocol}.txt lacks “{sentence}”"))
    }
}

fn fits(text: &str, pattern: &str) -> bool {
    let Some((head, tail)) = pattern.split_once('…') else { return text == pattern };
    let Some(rest) = text.strip_prefix(head) else { return false };
    (0..=rest.len()).filter_map(|skipped| rest.get(skipped..)).any(|rest| fits(rest, tail))
}

fn follows(mut plan: &[String], allowed: &str) -> bool {
    for word in allowed.split(' ').filter(|word| *word != "-") {
        let mut alternatives = word.trim_end_matches('?').split('/');
        match plan {
            [first, rest @ ..] if alternatives.any(|effect| effect == first) => plan = rest,
            _ if word.ends_with('?') => {}
            _ => return false,
        }
    }
    plan.is_empty()
}

fn input(trace: &Trace, firing: &RuleFiring) -> String {
    let input = trace.events_of(firing.step).iter().find_map(|event| match event {
        Event::Began => Some("start".into()),
        Event::Received { message, .. } => {
            Some(message_kind(&trace.messages[message.index()].name))
        }
        Event::TimedOut { .. } => Some("timeout".into()),
        Event::WorkEnded { .. } => Some("work".into()),
        Event::Recovered { .. } => Some("restart".into()),
        _ => None,
    });
    input.expect("a firing has an input")
}

fn effect(planned: &Planned) -> String {
    match planned {
        Planned::Send { name, .. } => message_kind(name),
        Planned::Write { name, forced } => {
            format!("{}{}", if *forced { '!' } else { '~' }, record_kind(name))
        }
        Planned::Work(_) => "work".into(),
    }
}

/// Reduces a name such as `the refusal of T2` to `refusal`.
pub(super) fn record_kind(name: &str) -> &str {
    first_word(name.trim_start_matches("the "))
}

/// Reduces a name such as `2a(0, prepared)` or `T2 done` to `2a` or `T-done`.
fn message_kind(name: &str) -> String {
    match (first_word(name), name.split_once(' ')) {
        (call @ ("T" | "C" | "Unlock"), Some((_, answer))) => format!("{call}-{answer}"),
        (word, _) => word.into(),
    }
}

fn first_word(name: &str) -> &str {
    let word = name.split([' ', '(']).next().unwrap_or(name);
    let call = CHECKOUT.iter().find(|(known, _)| *known == word);
    call.map_or_else(|| word.trim_end_matches(|it: char| it.is_ascii_digit()), |(_, call)| call)
}
