//! Explains from the run why a prediction is wrong, without stating the correct answer.

use coordinator_engine::{
    analysis::costs::{ClosingWords, SplitCosts},
    event::Event,
    goal::{Atom, Counter, Expression, Number, TraceCursor},
    trace::Trace,
};
use coordinator_protocols::protocol::Convention;

use crate::{
    blocks::{Choice, Predict},
    judge::{self, JudgeError},
    missed_goal,
};

impl Choice {
    /// Returns a sentence about the run that contradicts this choice.
    ///
    /// Returns `None` if the choice holds, or if only a counter or a property contradicts it. Those
    /// stand for something else in a choice's condition, so the author must give the reason.
    pub fn contradiction(&self, trace: &Trace) -> Result<Option<String>, JudgeError> {
        let parts = match judge::expression(&self.holds, &trace.scenario)? {
            Expression::And(parts) => parts,
            part => vec![part],
        };
        let parts = parts.into_iter().filter(is_about_processes).collect();
        let facts = missed_goal::contradictions(&Expression::And(parts), trace);
        Ok((!facts.is_empty()).then(|| format!("In this run, {}.", facts.join("; "))))
    }
}

fn is_about_processes(condition: &Expression) -> bool {
    match condition {
        Expression::And(parts) | Expression::Or(parts) => parts.iter().all(is_about_processes),
        Expression::Not(part) | Expression::Ever(part) => is_about_processes(part),
        Expression::Atom(atom) => {
            matches!(atom, Atom::Is(..) | Atom::Decided(..) | Atom::State(..))
        }
    }
}

impl Predict {
    /// Returns plain text that says what `guess` leaves out of the count, or which things alone are
    /// counted.
    ///
    /// Returns `None` if the guess is correct, or if the question does not count messages or forced
    /// writes.
    pub fn miscount(&self, guess: i64, trace: &Trace) -> Result<Option<String>, JudgeError> {
        let Some(answer) = &self.answer else { return Ok(None) };
        let number = judge::number(answer, &trace.scenario)?;
        let noun = match number {
            Number::Counted(Counter::Messages, _) => "message",
            Number::Counted(Counter::ForcedWrites, _) => "forced write",
            _ => return Ok(None),
        };

        if let Some(missing) = missing_part(&number, guess, trace) {
            return Ok(Some(missing));
        }

        let counted = counted(&number, trace);
        let Ok(index) = usize::try_from(guess) else {
            return Ok(Some("A count cannot be negative.".into()));
        };
        if let Some(next) = counted.get(index) {
            let (place, action) = (index + 1, &next.action);
            return Ok(Some(format!("{guess} is too few. In {noun} {place}, {action}.")));
        }

        let mut kinds: Vec<&str> = Vec::new();
        for Counted { kind, .. } in &counted {
            if !kinds.contains(&kind.as_str()) {
                kinds.push(kind);
            }
        }
        let only = match kinds.join("; ") {
            kinds if kinds.is_empty() => format!("No {noun} counts in this run."),
            kinds => format!("Only these {noun}s count in this run: {kinds}."),
        };
        Ok((index > counted.len()).then(|| format!("{guess} is too many. {only}")))
    }
}

/// Says what is missing if `guess` is the first part of a total, as *About costs* splits it.
fn missing_part(number: &Number, guess: i64, trace: &Trace) -> Option<String> {
    let costs = SplitCosts::of_run(trace, Convention::RStar);
    let (count, counted, missing) = match number {
        Number::Counted(Counter::Messages, None) => {
            let missing = format!("the {} that follow", ClosingWords::of(trace).acknowledgements());
            (costs.messages, "messages", missing)
        }
        Number::Counted(Counter::ForcedWrites, None) => {
            let missing = "the record of the outcome that each database forces afterwards";
            (costs.writes, "forced writes", missing.into())
        }
        _ => return None,
    };

    if count.closing == 0 || guess != i64::from(count.leading) {
        return None;
    }
    Some(format!(
        "It does take {guess} {counted} for the databases to learn the outcome. This question asks \
         for the total, so add {missing}."
    ))
}

/// A message or a write that a counter includes.
struct Counted {
    /// The name of the message or the record.
    kind: String,
    /// A clause, such as `Inventory sends YES to Checkout`.
    action: String,
}

/// Lists what `number` counts, in order. The counter itself decides, so the list agrees with the
/// answer.
fn counted(number: &Number, trace: &Trace) -> Vec<Counted> {
    let setup = &trace.setup;
    let counts_messages = matches!(number, Number::Counted(Counter::Messages, _));
    let describe = |event: &Event| match event {
        Event::Sent { from, to, name, .. } if counts_messages => {
            let (from, to) = (setup.display_name(*from), setup.display_name(*to));
            let name = setup.message_label(name);
            Some(Counted { action: format!("{from} sends {name} to {to}"), kind: name.into() })
        }
        Event::Wrote { process, name, forced: true, .. } if !counts_messages => {
            let (process, name) = (setup.display_name(*process), setup.record_label(name));
            Some(Counted { action: format!("{process} logs “{name}”"), kind: name.into() })
        }
        _ => None,
    };

    let value = |cursor| number.value(&TraceCursor::new(trace, cursor, Convention::RStar));
    let steps = (0..trace.len()).filter(|step| value(step + 1) > value(*step));
    steps.flat_map(|step| trace.events_of(step).iter().filter_map(describe)).collect()
}

#[cfg(test)]
mod tests {
    use coordinator_engine::simulate::simulate;

    use super::*;

    fn trace(run: &str) -> Trace {
        simulate(&crate::run::read(run).unwrap()).with_shop_names()
    }

    fn miscount(run: &str, answer: &str, guess: i64) -> Option<String> {
        let (ask, why, answer) = (String::new(), String::new(), Some(answer.into()));
        let predict = Predict { run: run.into(), ask, answer, choices: Vec::new(), why };
        predict.miscount(guess, &trace(run)).unwrap()
    }

    #[test]
    fn a_wrong_count_names_the_next_thing_or_everything_that_counts() {
        let said = |answer, guess| miscount("2pc-commit", answer, guess).unwrap();
        assert_eq!(
            said("messages", 6),
            "6 is too few. In message 7, Checkout sends COMMIT to Inventory."
        );
        assert_eq!(
            said("messages", 13),
            "13 is too many. Only these messages count in this run: VOTE-REQ; YES; COMMIT; ACK."
        );
        assert!(said("forced_writes", 3).ends_with("Checkout logs “commit”."));
        assert_eq!(said("messages", -1), "A count cannot be negative.");
        assert_eq!(miscount("2pc-commit", "delays", 1), None);
    }

    #[test]
    fn the_first_part_of_a_count_is_told_what_is_missing() {
        for (run, answer, guess, missing) in [
            ("2pc-commit", "messages", 9, "so add the ACKs that follow."),
            ("3pc-commit", "messages", 10, "so add the DONEs that follow."),
            ("2pc-commit", "forced_writes", 4, "that each database forces afterwards."),
        ] {
            let said = miscount(run, answer, guess).unwrap();
            assert!(said.ends_with(missing) && !said.contains("too few"), "{said}");
        }
    }

    #[test]
    fn exactly_the_correct_count_has_no_objection() {
        for run in ["2pc-abort", "paxos-commit-happy", "saga-events-lost", "checkout"] {
            for answer in ["messages", "forced_writes"] {
                let trace = trace(run);
                let number = judge::number(answer, &trace.scenario).unwrap();
                let correct = number.value(&TraceCursor::at_end(&trace)).unwrap();
                let objects = [-1, 0, 1].map(|by| miscount(run, answer, correct + by).is_some());
                assert_eq!(objects, [true, false, true], "{answer} of {run}");
            }
        }
    }

    #[test]
    fn a_choice_is_contradicted_in_the_words_of_the_picture() {
        for (run, holds, expected) in [
            ("2pc-commit", "blocked(p1) and messages = 1", Some("Inventory committed")),
            ("2pc-commit", "ever blocked(p2)", Some("Payment is never blocked")),
            ("2pc-commit", "violated(AC1) and up(C)", None),
            ("2pc-commit", "decided(commit)", None),
            ("checkout", "state(O) = ABORTED", Some("Checkout reports the order as completed")),
            ("saga-refused", "state(s1) = DONE", Some("Inventory’s step is compensated")),
            (
                "saga-events-refused",
                "decided(commit) by bus",
                Some("the order is recorded as compensated"),
            ),
        ] {
            let choice = Choice { say: String::new(), holds: holds.into(), why: String::new() };
            let expected = expected.map(|fact| format!("In this run, {fact}."));
            assert_eq!(choice.contradiction(&trace(run)).unwrap(), expected);
        }
    }
}
