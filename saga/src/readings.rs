//! The readings of a definition whose meaning is in doubt.
//!
//! An importer that lacks evidence calls [`Reading::ask`], and continues with the answer that it
//! gets. [`explore`] runs the importer again for each combination of answers, so a doubt may depend
//! on the answers to earlier ones.

use std::{
    cell::RefCell,
    collections::{BTreeSet, VecDeque},
};

use crate::{Assumptions, error::printable};

/// The maximum number of readings of one state machine that are searched. With more, it cannot
/// pass.
pub const MAX_READINGS: usize = 64;

/// A question that the definition does not settle.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Doubt {
    /// The statement that a yes affirms. Assumptions files store answers under it, so its wording
    /// must not change.
    pub(crate) claim: String,
    pub(crate) question: String,
    /// The evidence, without a final full stop.
    pub(crate) reason: String,
    /// The state whose assumption the answer decides.
    pub(crate) state: String,
    pub(crate) line: u32,
    /// The answer in the first reading, which reports describe.
    pub(crate) guess: bool,
    /// The answer that leads to fewer defects.
    pub(crate) lenient: bool,
    /// Whether a yes only cuts rollbacks short, and so hides their other defects without curing
    /// them.
    pub(crate) hides_defects: bool,
}

/// A doubt's state, as its name and its line.
pub(crate) type Place<'a> = (&'a str, u32);

impl Doubt {
    /// Creates a doubt whose first reading is the strict one.
    fn new((state, line): Place<'_>, claim: &str, question: &str, lenient: bool) -> Self {
        let (claim, question) = (printable(claim), printable(question));
        let (state, reason) = (state.into(), String::new());
        Self {
            claim,
            question,
            reason,
            state,
            line,
            guess: !lenient,
            lenient,
            hides_defects: false,
        }
    }

    pub(crate) fn because(self, reason: &str) -> Self {
        Self { reason: printable(reason), ..self }
    }

    pub(crate) fn effect(task @ (name, _): Place<'_>) -> Self {
        let question = format!("Does {name} change something that a rollback must undo?");
        Self::new(task, &format!("{name} has an effect"), &question, false)
    }

    /// If the step may have no effect, a no is the lenient answer, because the step then needs no
    /// compensation at all.
    pub(crate) fn undoes(task @ (name, _): Place<'_>, step: &str, has_effect: bool) -> Self {
        let (claim, question) =
            (format!("{name} undoes {step}"), format!("Does {name} undo {step}?"));
        Self { guess: true, ..Self::new(task, &claim, &question, has_effect) }
    }

    pub(crate) fn replaces(task @ (name, _): Place<'_>, step: &str) -> Self {
        let question = format!("Does {name} do the work of {step} when that fails?");
        Self::new(task, &format!("{name} replaces {step}"), &question, true)
    }

    pub(crate) fn alerts(task @ (name, _): Place<'_>) -> Self {
        let question = format!("Does {name} alert someone who will finish the rollback by hand?");
        Self::new(task, &format!("{name} alerts an operator"), &question, true)
    }

    pub(crate) fn refuses(task @ (name, _): Place<'_>, error: &str) -> Self {
        let question = format!("Does the error {error} always mean that {name} changed nothing?");
        Self::new(task, &format!("{name} refuses with {error}"), &question, true)
    }

    pub(crate) fn gives_up(choice @ (name, _): Place<'_>, target: &str) -> Self {
        let question = format!("Has the saga given up when {name} chooses {target}?");
        // A real defect of the same choice would otherwise be described by this doubtful branch.
        Self {
            guess: false,
            ..Self::new(choice, &format!("{name} gives up at {target}"), &question, false)
        }
    }

    pub(crate) fn can_fail_later(task @ (name, _): Place<'_>) -> Self {
        let question =
            format!("Can the work that {name} requests still fail after it has been sent?");
        Self::new(task, &format!("{name} can fail later"), &question, false)
    }

    pub(crate) fn needs_input(task @ (name, _): Place<'_>) -> Self {
        let question = format!("Does {name} need more than the error to know what to undo?");
        Self::new(task, &format!("{name} needs its input"), &question, false)
    }

    /// The answer decides no role, so the doubt has no state. A yes only adds runs, which may hide
    /// others with the same cause.
    pub(crate) fn drops((name, line): Place<'_>, field: &str) -> Self {
        let question = format!("Is the field {field} missing from the reply of {name}?");
        let doubt = Self::new(("", line), &format!("{name} drops {field}"), &question, false);
        Self { guess: false, hides_defects: true, ..doubt }
    }

    /// The answer holds for the whole state machine, so the doubt has no state.
    pub(crate) fn catches(line: u32, wildcard: &str, error: &str) -> Self {
        let question = format!("Does {wildcard} catch {error}?");
        Self::new(("", line), &format!("{wildcard} catches {error}"), &question, true)
    }

    pub(crate) fn ends(state @ (name, _): Place<'_>) -> Self {
        let question = format!("Does the wait at {name} always end within a limited time?");
        Self::new(state, &format!("{name} always ends"), &question, true)
    }
}

/// The doubts that an importer has raised, in order, with the answers that it got.
pub(crate) type Answers = Vec<(Doubt, bool)>;

/// One set of answers to the doubts about a state machine.
pub(crate) struct Reading<'a> {
    saved: &'a Assumptions,
    machine: &'a str,
    /// The claims whose answer is not the guess, or `None` for the lenient answer to every doubt.
    reversed: Option<&'a [String]>,
    asked: RefCell<Answers>,
    claims: &'a RefCell<BTreeSet<String>>,
}

impl Reading<'_> {
    /// Returns whether this reading takes every guess. Only that one decides whether a workflow is
    /// a saga.
    pub(crate) fn is_first(&self) -> bool {
        self.reversed.is_some_and(<[_]>::is_empty)
    }

    /// Returns whether the user has answered no to a claim that the importer would infer without
    /// asking.
    pub(crate) fn denies(&self, doubt: Doubt) -> bool {
        self.saved.answer(self.machine, &doubt.claim).is_some() && !self.ask(doubt)
    }

    /// Returns the user's answer if there is one, and otherwise this reading's.
    pub(crate) fn ask(&self, doubt: Doubt) -> bool {
        self.claims.borrow_mut().insert(doubt.claim.clone());
        if let Some(answer) = self.saved.answer(self.machine, &doubt.claim) {
            return answer;
        }

        let answer =
            self.reversed.map_or(doubt.lenient, |it| doubt.guess != it.contains(&doubt.claim));
        let mut asked = self.asked.borrow_mut();
        if asked.iter().all(|(other, _)| other.claim != doubt.claim) {
            asked.push((doubt, answer));
        }
        answer
    }
}

/// The results of an importer for each reading.
pub(crate) struct Readings<T> {
    /// The reading that takes every guess.
    pub(crate) first: (Answers, T),
    /// The others, with the fewest reversed guesses first.
    pub(crate) others: Vec<(Answers, T)>,
    /// Whether the limit has left some out. The most lenient reading is included even then.
    pub(crate) has_more: bool,
    /// The claims that any reading has asked about, whether or not the user has answered them.
    pub(crate) claims: BTreeSet<String>,
}

/// Runs an importer for each reading, up to the limit.
pub(crate) fn explore<T>(
    saved: &Assumptions,
    machine: &str,
    import: impl Fn(&Reading<'_>) -> T,
) -> Readings<T> {
    let claims = RefCell::default();
    let run = |reversed: Option<&[String]>| {
        let reading =
            Reading { saved, machine, reversed, asked: RefCell::default(), claims: &claims };
        let result = import(&reading);
        (reading.asked.into_inner(), result)
    };

    // Reversing only the doubts after the last reversed one reaches each reading once.
    let variations = |reversed: &[String], answers: &Answers| -> Vec<Vec<String>> {
        let later = answers.iter().rev().take_while(|(doubt, answer)| doubt.guess == *answer);
        let mut all: Vec<_> =
            later.map(|(it, _)| [reversed, std::slice::from_ref(&it.claim)].concat()).collect();
        all.reverse();
        all
    };

    let first = run(Some(&[]));
    if saved.skips_alternatives {
        return Readings { first, others: Vec::new(), has_more: true, claims: claims.into_inner() };
    }

    let mut pending = VecDeque::from(variations(&[], &first.0));
    let mut others = Vec::new();
    while others.len() + 1 < MAX_READINGS
        && let Some(reversed) = pending.pop_front()
    {
        let reading = run(Some(&reversed));
        pending.extend(variations(&reversed, &reading.0));
        pending.truncate(MAX_READINGS);
        others.push(reading);
    }

    let has_more = !pending.is_empty();
    if has_more {
        others.pop();
        others.push(run(None));
    }
    Readings { first, others, has_more, claims: claims.into_inner() }
}
