//! The defects and caveats that a user has decided to keep.

use std::{collections::BTreeSet, fmt::Write};

use coordinator_workflow::FindingKind;
use serde::{Deserialize, Serialize};

use super::{Assumptions, entries, key, list, scalar};
use crate::{
    CaveatKind, Error,
    error::{printable, quoted},
    yaml::Node,
};

/// The maximum number of acceptances that a file or a recording may have for one state machine.
pub(crate) const MAX_ACCEPTED: usize = 1_000;

/// The decision to keep one defect, or one [caveat](crate::Caveat).
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Acceptance {
    /// The kind of the defect. It is [`FindingKind::LostInput`] for a caveat.
    pub kind: FindingKind,
    /// The state that the defect blames, if any, and then the steps that are missing or else stay
    /// applied, which may repeat it.
    pub tasks: Vec<String>,
    /// The kind of a caveat, which an assumptions file writes as `kind`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub caveat: Option<CaveatKind>,
    /// The field of a caveat, as the only state in `tasks` writes it. An acceptance with a field
    /// covers no defect.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub field: Option<String>,
    /// The user's reason. It is empty in a link.
    pub reason: String,
}

impl Acceptance {
    /// Returns whether this accepts a defect. Only the blamed state's position matters.
    pub(crate) fn covers(&self, kind: FindingKind, tasks: &[String]) -> bool {
        self.field.is_none() && self.names(kind, tasks)
    }

    /// Returns whether two acceptances are about the same defect or caveat.
    pub(crate) fn is_like(&self, other: &Self) -> bool {
        (self.caveat, &self.field) == (other.caveat, &other.field)
            && self.names(other.kind, &other.tasks)
    }

    fn names(&self, kind: FindingKind, tasks: &[String]) -> bool {
        let blamed =
            usize::from(!matches!(kind, FindingKind::Deadline | FindingKind::Cancellation));
        self.kind == kind
            && self.tasks.iter().take(blamed).eq(tasks.iter().take(blamed))
            && self.tasks.iter().skip(blamed).collect::<BTreeSet<_>>()
                == tasks.iter().skip(blamed).collect()
    }

    /// Returns whether the tasks identify one defect. A hidden name is only a number, which can
    /// come to stand for another task.
    pub(crate) fn is_specific(&self) -> bool {
        !self.tasks.is_empty() && !self.tasks.iter().any(|it| crate::privacy::is_hidden(it))
    }

    /// Returns the kind, the tasks and the field as YAML.
    pub(crate) fn identity(&self) -> String {
        let kind =
            self.caveat.map_or_else(|| serde_json::json!(self.kind), |it| serde_json::json!(it));
        let field = self.field.as_ref().map_or_default(|it| format!(", field: {}", scalar(it)));
        format!("kind: {}, tasks: {}{field}", kind.as_str().unwrap_or_default(), list(&self.tasks))
    }

    fn parse(node: &Node) -> Result<Self, Error> {
        let subject = "an accepted finding";
        node.check_keys(subject, &["kind", "tasks", "field", "reason"])?;
        let field = node.get("field").map(|it| it.text("`field`").map(printable)).transpose()?;
        let kind = node.require("kind", subject)?;
        let name = serde_json::Value::from(kind.text("`kind`")?);
        let (kind, caveat) = if field.is_some() {
            let expected =
                |_| kind.expected("`kind`", "the kind of a caveat, such as `rollback-input`");
            (FindingKind::LostInput, Some(serde_json::from_value(name).map_err(expected)?))
        } else {
            let expected =
                |_| kind.expected("`kind`", "the kind of a finding, such as `no-compensation`");
            (serde_json::from_value(name).map_err(expected)?, None)
        };

        let tasks = node.require("tasks", subject)?.one_or_many().iter();
        let tasks =
            tasks.map(|it| it.name("`tasks`").map(String::from)).collect::<Result<_, _>>()?;

        let reason = node.require("reason", subject)?;
        match reason.text("`reason`")?.trim() {
            "" => Err(reason.error("`reason` is empty: say why the finding is acceptable")),
            reason => Ok(Self { kind, tasks, caveat, field, reason: reason.into() }),
        }
    }
}

impl Assumptions {
    /// Returns the acceptances of a state machine.
    pub fn acceptances(&self, machine: &str) -> &[Acceptance] {
        self.accepted.get(machine).map_or(&[], Vec::as_slice)
    }

    /// Accepts a defect or a caveat, or replaces the reason for it. An assumptions file needs a reason that is
    /// not empty.
    pub fn accept(&mut self, machine: &str, mut acceptance: Acceptance) {
        self.revoke(machine, &acceptance);
        acceptance.reason = printable(&acceptance.reason);
        let all = self.accepted.entry(machine.into()).or_default();
        all.insert(all.partition_point(|it| *it < acceptance), acceptance);
    }

    /// Removes the acceptance of a defect or a caveat, whatever its reason.
    pub fn revoke(&mut self, machine: &str, acceptance: &Acceptance) {
        let Some(all) = self.accepted.get_mut(machine) else { return };
        all.retain(|it| !it.is_like(acceptance));
        if all.is_empty() {
            self.accepted.remove(machine);
        }
    }

    pub(super) fn parse_accepted(&mut self, accepted: &Node) -> Result<(), Error> {
        for machine in entries(accepted, "`accepted`")?.iter().filter(|it| !it.value.is_null()) {
            let name = quoted(&machine.key);
            let items = machine.value.sequence(&name)?;
            if items.len() > MAX_ACCEPTED {
                return Err(machine.error(format!(
                    "{name} accepts more than {MAX_ACCEPTED} findings: remove some"
                )));
            }
            for item in items {
                self.accept(&machine.key, Acceptance::parse(item)?);
            }
        }
        Ok(())
    }

    pub(super) fn accepted_to_yaml(&self) -> String {
        let mut text = String::from(if self.accepted.is_empty() { "" } else { "accepted:\n" });
        for (machine, all) in &self.accepted {
            _ = writeln!(text, "{}", key("  ", machine));
            for it in all {
                _ = writeln!(text, "    - {{ {}, reason: {} }}", it.identity(), scalar(&it.reason));
            }
        }
        text
    }
}
