//! The methods of a [`Program`] that is a service design.
//!
//! The scenario carries the source and a preferred order of turns. Its interventions are therefore
//! only faults, which can be moved. A design reaches its search and its narrator through function
//! pointers that only the parser sets, so that a page can load them later.

use alloc::{format, string::String, vec::Vec};

use coordinator_design::{COPIES, Design};
use coordinator_protocols::{
    num::bounded,
    protocol::{Costs, Process, ProgramKind, ProtocolFamily, ProtocolInfo, Role, Variant, states},
};
use serde::{Deserialize, Serialize};

use super::{ANY_PROGRAM, Content, Program, RunKind, STEPS, first_error};

/// The protocol id of all designs.
pub(crate) const DESIGN: &str = "design";

/// The metadata common to all designs.
pub(crate) const ANY_DESIGN: ProtocolInfo = ProtocolInfo {
    id: DESIGN,
    name: "Service design",
    about: "Services with their own databases run jobs, call each other and publish events.",
    source: "The design included in this run.",
    assumptions: "Handlers can crash, calls can time out, and events can arrive repeatedly, unless the design \
                  assumes otherwise. Events and saved values are never lost.",
    how_it_fails: "Check the design in the Lab to see which of its rules can break.",
    family: ProtocolFamily::Design,
    options: &[],
    variants: &[Variant { id: DESIGN, name: "Service design", set: &[] }],
    states: states!["IDLE", "RUNNING"],
    outcomes: &[STEPS[0]],
    costs: |_| Costs::without("There are no published cost formulas for a design."),
    ..ANY_PROGRAM
};

/// The number of steps after which a design's run is cut off, and the most turns that it can list.
pub(crate) const MAX_DESIGN_STEPS: u32 = 2_000;
const VERSION: u32 = 1;
const MISFIT: &str =
    "the `schedule` in `program` does not fit its `source`: remove it, or check the design again";

/// A step that a run takes as soon as it is possible and no earlier turn is.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Turn {
    /// The index of the handler.
    pub(crate) handler: usize,
    /// The label of the handler's message.
    pub(crate) label: String,
    /// The position among the message's unfinished runs, oldest first, or `None` to start a job or
    /// deliver an event.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) run: Option<usize>,
    /// The branch of each `either` on the way.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) branches: Vec<usize>,
}

/// The decisions of a run that are not faults.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Schedule {
    /// The index of the rule that the run is about.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) rule: Option<usize>,
    pub(crate) turns: Vec<Turn>,
    /// The number of final turns that form a cycle.
    #[serde(default)]
    pub(crate) cycle: usize,
    /// Whether a cycle may change values that nothing reads, such as a count of attempts.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub(crate) ignores_unread: bool,
    /// The number of copies of one event that are handled at once, if it is above the usual bound.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) copies: Option<usize>,
}

impl Schedule {
    /// Returns whether the rule and the handlers that the schedule names exist in the design.
    /// Otherwise its `may` jobs would silently never start.
    fn fits(&self, design: &Design) -> bool {
        let is_named = |turn: &Turn| {
            let rest = turn.label.strip_prefix(&design.handlers().get(turn.handler)?.name)?;
            Some(rest.is_empty() || rest.starts_with('('))
        };
        self.rule.is_none_or(|rule| rule < design.rules().len())
            && self.cycle <= self.turns.len()
            && self.copies.is_none_or(|copies| copies > COPIES)
            && self.turns.iter().all(|turn| is_named(turn) == Some(true))
    }
}

/// A design and the schedule of one run.
pub struct Scheduled {
    pub design: Design,
    /// Without a schedule, each instance of a `may` job starts once.
    pub(crate) schedule: Option<Schedule>,
    pub(super) processes: Vec<Process>,
    text: String,
}

/// The text of a design in links and files.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    design: u32,
    source: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    schedule: Option<Schedule>,
}

impl Content for Scheduled {
    fn kind(&self) -> RunKind<'_> {
        RunKind::Design(self)
    }

    fn name(&self) -> &str {
        self.design.title()
    }

    fn text(&self) -> &str {
        &self.text
    }
}

impl Program {
    pub(crate) fn with_schedule(mut design: Design, schedule: Option<Schedule>) -> Self {
        if let Some(copies) = schedule.as_ref().and_then(|schedule| schedule.copies) {
            design.set_event_copies(copies);
        }
        let file = File { design: VERSION, source: design.source().into(), schedule };
        let text = serde_json::to_string(&file).expect("it is plain data") + "\n";

        let processes: Vec<_> = (design.roles().iter().zip(0..))
            .map(|(it, host)| Process { name: it.name.clone().into(), role: Role::Service, host })
            .collect();
        let roles = bounded(processes.len());
        let info = ProtocolInfo { participants: (roles, roles), ..ANY_DESIGN };

        let scheduled = Scheduled { design, schedule: file.schedule, processes, text };
        Self::new(ProgramKind::Design, info, scheduled)
    }

    /// Parses a design's source or its [text](Self::text). Returns `None` for another kind of
    /// program.
    pub(crate) fn read_design(text: &str) -> Option<Result<Self, String>> {
        let parse =
            |source: &str| Design::parse_stored(source).map_err(|errors| first_error(&errors));
        let Some(fields) = text.trim_start().strip_prefix('{') else {
            let mut words = text.lines().filter_map(|line| line.split_whitespace().next());
            let first = words.find(|word| !word.starts_with(['#', '/']))?;
            return (first == DESIGN).then(|| parse(text).map(|it| Self::with_schedule(it, None)));
        };

        fields.trim_start().starts_with("\"design\"").then(|| {
            let file = File::read(text)
                .map_err(|why| format!("`program` is not a valid design: {why}"))?;
            let design = parse(&file.source)?;
            if file.schedule.as_ref().is_some_and(|it| !it.fits(&design)) {
                return Err(MISFIT.into());
            }
            Ok(Self::with_schedule(design, file.schedule))
        })
    }

    /// Returns the service design, if the program is one.
    pub fn design(&self) -> Option<&Design> {
        if let RunKind::Design(scheduled) = self.kind() { Some(&scheduled.design) } else { None }
    }
}

impl File {
    fn read(text: &str) -> Result<Self, String> {
        #[derive(Deserialize)]
        struct Header {
            design: u32,
        }

        let Header { design: version } =
            serde_json::from_str(text).map_err(|it| format!("{it}"))?;
        if version != VERSION {
            return Err(format!("version {version} needs a newer release"));
        }

        let file: Self = serde_json::from_str(text).map_err(|it| format!("{it}"))?;
        if file.schedule.as_ref().is_some_and(|it| it.turns.len() > MAX_DESIGN_STEPS as usize) {
            return Err(format!("a schedule can have at most {MAX_DESIGN_STEPS} turns"));
        }
        Ok(file)
    }
}
