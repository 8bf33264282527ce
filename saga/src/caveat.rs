//! The doubts about a definition's data that keep it from passing.

use std::collections::{BTreeMap, BTreeSet};

use coordinator_workflow::FindingKind;
use serde::{Deserialize, Serialize};

use crate::{
    Acceptance, CaveatKind,
    error::{printable, quoted},
    premise::Premises,
    words::listed,
};

/// The maximum number of open caveats that a review lists.
const MAX_CAVEATS: usize = 100;
/// The maximum number of fields that an assumption lists for one source.
const MAX_FIELDS: usize = 50;

/// A condition of a pass that the definition does not establish.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Caveat {
    /// The line that the caveat is about, or 0 if it has none.
    pub line: u32,
    /// The reason.
    pub kind: CaveatKind,
    /// The doubt, without a final full stop. Code is in backticks.
    pub message: String,
    /// The change that settles it, without a final full stop.
    pub fix: String,
    /// The entry for [`Assumptions::accept`](crate::Assumptions::accept), or `None` if the caveat
    /// cannot be accepted. Its reason is empty until it has been.
    pub acceptance: Option<Acceptance>,
}

impl Caveat {
    /// Creates a caveat that cannot be accepted.
    pub(crate) fn new(kind: CaveatKind, line: u32, message: &str) -> Self {
        Self {
            line,
            kind,
            message: printable(message),
            fix: kind.texts()[1].into(),
            acceptance: None,
        }
    }

    /// Creates a caveat in general words, for a link, which omits the definition's data.
    pub(crate) fn of_kind(kind: CaveatKind, line: u32) -> Self {
        Self::new(kind, line, kind.texts()[0])
    }

    /// Returns the change that settles the caveat, and then the entry that accepts it, if any.
    pub(crate) fn remedies(&self) -> String {
        let Some(acceptance) = &self.acceptance else { return self.fix.clone() };
        let (fix, entry) = (&self.fix, acceptance.identity());
        format!("{fix}. To accept it, put `{entry}` and a `reason` in the assumptions file")
    }

    /// Lets the user accept the caveat for the state that reads a field.
    pub(crate) fn of_read(self, state: &str, field: &str) -> Self {
        let (tasks, field, caveat) = (vec![state.into()], Some(printable(field)), Some(self.kind));
        let acceptance = Acceptance {
            kind: FindingKind::LostInput,
            tasks,
            caveat,
            field,
            reason: String::new(),
        };
        Self { acceptance: Some(acceptance), ..self }
    }

    pub(crate) fn omitted(count: usize) -> Self {
        let message = match count {
            1 => "1 caveat is not listed".into(),
            _ => format!("{count} caveats are not listed"),
        };
        Self::new(CaveatKind::Omitted, 0, &message)
    }
}

/// The facts about its data that the verdict of a state machine relies on.
#[derive(Default)]
pub(crate) struct Reliance {
    pub(crate) caveats: BTreeSet<Caveat>,
    /// The fields that each source, such as `the execution's input`, is assumed to have.
    pub(crate) fields: BTreeMap<String, BTreeSet<String>>,
    pub(crate) premises: Premises,
}

impl Reliance {
    /// Returns the open caveats, and those that have an acceptance.
    pub(crate) fn settle(&self, accepted: &[Acceptance]) -> (Vec<Caveat>, Vec<Caveat>) {
        let (mut open, mut settled) = (Vec::new(), Vec::new());
        for caveat in &self.caveats {
            let own = caveat.acceptance.as_ref();
            match accepted.iter().find(|it| own.is_some_and(|own| own.is_like(it))) {
                Some(it) => settled.push(Caveat { acceptance: Some(it.clone()), ..caveat.clone() }),
                None => open.push(caveat.clone()),
            }
        }

        // A misspelt id is also another id, so the comparison waits until its read is settled.
        let is_comparison = |caveat: &Caveat| caveat.kind.is_comparison();
        let read = |caveat: &Caveat| caveat.acceptance.clone().map(|it| (it.tasks, it.field));
        let doubted: BTreeSet<_> = open.iter().filter(|it| !is_comparison(it)).map(read).collect();
        open.retain(|it| !is_comparison(it) || !doubted.contains(&read(it)));

        let omitted = open.len().saturating_sub(MAX_CAVEATS);
        open.truncate(MAX_CAVEATS);
        open.extend((omitted > 0).then(|| Caveat::omitted(omitted)));
        (open, settled)
    }

    /// Returns the sentence that lists the assumed fields, if there are any.
    pub(crate) fn assumption(&self) -> Option<String> {
        let clause = |(source, fields): (&String, &BTreeSet<String>)| {
            let mut names: Vec<String> =
                fields.iter().take(MAX_FIELDS).map(|it| quoted(it)).collect();
            names.extend(
                (fields.len() > MAX_FIELDS).then(|| format!("{} more", fields.len() - MAX_FIELDS)),
            );
            format!("{} in {}", listed(&names, "and"), printable(source))
        };
        let clauses: Vec<String> = self.fields.iter().map(clause).collect();
        (!clauses.is_empty())
            .then(|| format!("These fields are assumed to exist: {}", clauses.join("; ")))
    }
}
