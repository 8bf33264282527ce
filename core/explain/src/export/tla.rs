//! Exports a protocol as a TLA+ module so that users can check larger configurations and other
//! properties with TLC, or write proofs.
//!
//! The modules mirror [`coordinator_engine::tla_models`] and use its names, and also specify which participants
//! vote NO or are read-only. Interventions are omitted, because TLC explores every behaviour. A Lab
//! program is translated to its own module.

use alloc::{
    borrow::Cow,
    format,
    string::{String, ToString},
    vec,
    vec::Vec,
};
use core::fmt;

use coordinator_engine::{program::Program, scenario::Scenario};
use coordinator_protocols::protocol::{Assumption, ProcessId, RefusalsLeft, WorkOutcome};
use thiserror::Error;

/// A module and its configuration.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tla {
    /// The module name, which determines the file name: `TwoPhase` belongs in `TwoPhase.tla`.
    pub name: String,
    /// The text of the module.
    pub module: String,
    /// The TLC configuration, to be saved as `TwoPhase.cfg`, for example.
    pub config: String,
}

/// An error from exporting a TLA+ module.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum NoModule {
    /// The protocol has no module.
    #[error("there is no TLA+ module for {0}; modules exist for two-phase commit and Paxos Commit")]
    Protocol(&'static str),
    /// A mistake is enabled, and the modules do not model mistakes.
    #[error("there is no TLA+ module for {0} with a mistake: set `mistake` to `none`")]
    Mistake(&'static str),
    /// The program uses a feature that has no TLA+ translation.
    #[error("there is no TLA+ module for this protocol. {0}")]
    Program(String),
    /// The name is not a valid module name.
    #[error(
        "`{0}` is not a valid TLA+ module name; name the file using letters, digits and _, \
         with at least one letter"
    )]
    Name(String),
}

/// The text and parameters of a protocol's module.
struct Model {
    name: Cow<'static, str>,
    /// The module without its header line, which holds the name.
    text: Cow<'static, str>,
    /// The name of the specification formula.
    specification: &'static str,
    invariants: &'static [&'static str],
    /// Whether runs reach a terminal state, which TLC must not report as a deadlock.
    ends: bool,
    /// The values of the module's constants.
    constants: Vec<(&'static str, String)>,
}

/// Exports a scenario's protocol, participants and votes as a module. `name` overrides the default
/// module name.
///
/// # Errors
/// If the protocol, its mistake or its program cannot be exported, or the name is invalid.
pub fn tla(scenario: &Scenario, name: Option<&str>) -> Result<Tla, NoModule> {
    let info = scenario.info();
    let model = match scenario.program.as_ref() {
        Some(program) => of_program(program, scenario)?,
        None => model_of(scenario).ok_or(NoModule::Protocol(info.name))?,
    };

    if scenario.protocol.makes_mistake(scenario.options) {
        return Err(NoModule::Mistake(info.name));
    }

    let name = name.unwrap_or(&model.name);
    if !is_name(name) {
        return Err(NoModule::Name(name.into()));
    }

    let module = format!("{}\n{}", headline(name), model.text);
    Ok(Tla { name: name.into(), module, config: config(scenario, &model, name) })
}

impl fmt::Display for Tla {
    /// Writes the module followed by its configuration. TLC ignores text after the end of a module.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { name, module, config } = self;
        write!(f, "{module}\n(* {name}.cfg:\n\n{config}\n*)\n")
    }
}

/// Formats a set for a configuration file.
fn set(members: &[String]) -> String {
    format!("{{{}}}", members.join(", "))
}

/// Selects the members of `all` whose vote is in `wanted`.
fn voting(all: &[String], scenario: &Scenario, wanted: &[WorkOutcome]) -> String {
    let votes = all.iter().zip(&scenario.votes).filter(|(_, vote)| wanted.contains(vote));
    set(&votes.map(|(name, _)| name.clone()).collect::<Vec<_>>())
}

fn model_of(scenario: &Scenario) -> Option<Model> {
    let setup = scenario.setup();
    let name = |id: ProcessId| setup.name(id).to_string();
    let all: Vec<String> = setup.workers().into_iter().map(name).collect();
    let option = |id: &str| scenario.info().option(id).map(|place| scenario.options.get(place));

    match scenario.info().id {
        "2pc" => Some(Model {
            name: "TwoPhase".into(),
            text: body_of(include_str!("tla/two_phase.tla")).into(),
            specification: "TPSpec",
            invariants: &["TPTypeOK", "TCConsistent", "NoIsFinal"],
            ends: false,
            constants: [
                ("Refusing", voting(&all, scenario, &[WorkOutcome::Refused, WorkOutcome::Failed])),
                ("Reading", voting(&all, scenario, &[WorkOutcome::ReadOnly])),
                ("RM", set(&all)),
            ]
            .into(),
        }),
        "paxos-commit" => {
            let faults = u32::from(option("faults").unwrap_or(1));
            let acceptors = (1..=2 * faults + 1).map(|place| format!("a{place}"));
            let refused = [WorkOutcome::Refused, WorkOutcome::Failed, WorkOutcome::ReadOnly];
            Some(Model {
                name: "PaxosCommit".into(),
                text: body_of(include_str!("tla/paxos_commit.tla")).into(),
                specification: "PCSpec",
                invariants: &["PCTypeOK", "TCConsistent", "NoIsFinal"],
                ends: false,
                constants: [
                    ("Refusing", voting(&all, scenario, &refused)),
                    ("Acceptor", set(&acceptors.collect::<Vec<_>>())),
                    ("Ballot", "{0, 1}".into()),
                    ("RM", set(&all)),
                ]
                .into(),
            })
        }
        _ => None,
    }
}

/// Returns a module without its first line.
fn body_of(module: &'static str) -> &'static str {
    module.split_once('\n').expect("a module has lines after its first").1
}

/// Translates a program to a module. Participants are numbers, so that changing a constant adds
/// more.
fn of_program(program: &Program, scenario: &Scenario) -> Result<Model, NoModule> {
    let text = program.tla().map_err(NoModule::Program)?;
    if RefusalsLeft::new(&scenario.setup()).get().is_some() {
        return Err(NoModule::Program("A module's votes are fixed: set `refusals` to 0.".into()));
    }

    let all: Vec<String> = (1..=scenario.votes.len()).map(|place| place.to_string()).collect();
    let crashes = if program.assumptions().contains(&Assumption::NoCrashes) { "0" } else { "1" };
    let mut constants = vec![
        ("N", all.len().to_string()),
        ("Refusing", voting(&all, scenario, &[WorkOutcome::Refused, WorkOutcome::Failed])),
        ("Reading", voting(&all, scenario, &[WorkOutcome::ReadOnly])),
        ("Crashes", crashes.into()),
        ("Restarts", crashes.into()),
        ("Losses", "0".into()),
        ("Synchronous", "TRUE".into()),
    ];
    let acceptors = scenario.setup().acceptors().len();
    if acceptors > 0 {
        constants.push(("A", acceptors.to_string()));
    }

    Ok(Model {
        name: program.name_in_tla().into(),
        text: text.into(),
        specification: "Spec",
        // These are the names of the module's operators.
        invariants: &["TypeOK", "AC1", "AC2", "AC3", "AC4"],
        ends: true,
        constants,
    })
}

/// Returns a header line as wide as the line that ends a module.
fn headline(name: &str) -> String {
    const WIDTH: usize = 77;
    format!("{:-^WIDTH$}", format!(" MODULE {name} "))
}

fn config(scenario: &Scenario, model: &Model, name: &str) -> String {
    let info = scenario.info();
    let variant = info.variant_of(&scenario.options).name;
    let setup = scenario.setup();
    let votes = setup.workers().into_iter().zip(&scenario.votes);
    let votes: Vec<String> =
        votes.map(|(id, vote)| format!("{} {}", setup.name(id), info.outcome(*vote))).collect();

    let constants = model.constants.iter().map(|(name, value)| format!("    {name} = {value}\n"));
    let invariants = model.invariants.iter().map(|name| format!("    {name}\n"));
    format!(
        "\\* {variant}; {votes}.\n\
         \\* To check it: java -cp tla2tools.jar tlc2.TLC {name}\n\n\
         CONSTANTS\n{constants}\nSPECIFICATION {specification}\n\n\
         INVARIANTS\n{invariants}{deadlock}",
        votes = votes.join(", "),
        constants = constants.collect::<String>(),
        specification = model.specification,
        invariants = invariants.collect::<String>(),
        deadlock = if model.ends { "\nCHECK_DEADLOCK FALSE\n" } else { "" },
    )
}

fn is_name(name: &str) -> bool {
    let fits = |char: char| char.is_ascii_alphanumeric() || char == '_';
    name.chars().all(fits) && name.contains(|char: char| char.is_ascii_alphabetic())
}

#[cfg(test)]
mod tests {
    use alloc::collections::BTreeSet;

    use coordinator_engine::{registry::ProtocolId, scenario::Draft};

    use super::*;

    const MODULES: [&str; 2] =
        [include_str!("tla/two_phase.tla"), include_str!("tla/paxos_commit.tla")];
    /// Words that TLA+, its standard modules and the headlines bring along.
    const KNOWN: [&str; 22] = [
        "MODULE",
        "EXTENDS",
        "CONSTANTS",
        "VARIABLES",
        "ASSUME",
        "UNCHANGED",
        "EXCEPT",
        "SUBSET",
        "LET",
        "IN",
        "IF",
        "THEN",
        "ELSE",
        "Cardinality",
        "Nat",
        "Integers",
        "FiniteSets",
        "E",
        "A",
        "TwoPhase",
        "PaxosCommit",
        "TLC",
    ];

    /// The capitalised words of a module, without comments and strings, and what it defines.
    fn words(module: &str) -> (BTreeSet<&str>, BTreeSet<&str>) {
        let (mut used, mut defined) = (BTreeSet::new(), BTreeSet::new());
        let is_part = |char: char| char.is_ascii_alphanumeric() || char == '_';
        for line in module.lines() {
            let line = line.split("\\*").next().unwrap_or_default();
            let outside = line.split('"').step_by(2);
            let all = outside.flat_map(|text| text.split(|char| !is_part(char)));
            used.extend(
                all.filter(|word| word.starts_with(|char: char| char.is_ascii_uppercase())),
            );
            let first = line.split(|char| !is_part(char)).next().unwrap_or_default();
            if line.contains(" ==") && !first.is_empty() {
                defined.insert(first);
            }
        }
        (used, defined)
    }

    fn scenario(votes: &[WorkOutcome]) -> Draft {
        let protocol = ProtocolId::named("2pc").unwrap();
        Draft { votes: votes.into(), ..Draft::new(protocol, 1) }
    }

    #[test]
    fn every_operator_that_a_module_uses_is_defined_and_used() {
        for module in MODULES {
            let (used, defined) = words(module);
            let declared: BTreeSet<&str> = module
                .lines()
                .skip_while(|line| *line != "CONSTANTS")
                .skip(1)
                .take_while(|line| !line.is_empty())
                .filter_map(|line| line.trim().split([',', ' ']).next())
                .collect();
            let known: BTreeSet<&str> = KNOWN.into();
            let missing: Vec<_> = used
                .iter()
                .filter(|word| {
                    !defined.contains(*word) && !declared.contains(*word) && !known.contains(*word)
                })
                .collect();
            assert!(missing.is_empty(), "{missing:?}");
            let idle = defined.iter().filter(|word| module.matches(**word).count() < 2);
            let idle: Vec<_> = idle.collect();
            let checked = ["NoIsFinal", "PCSpec", "PCTypeOK", "TCConsistent", "TPSpec", "TPTypeOK"];
            assert!(idle.iter().all(|word| checked.contains(word)), "{idle:?}");
        }
    }

    #[test]
    fn brackets_close_and_a_module_ends() {
        for module in MODULES {
            for (open, close) in [('(', ')'), ('[', ']'), ('{', '}')] {
                assert_eq!(module.matches(open).count(), module.matches(close).count(), "{open}");
            }
            assert_eq!(module.matches("<<").count(), module.matches(">>").count());
            assert!(module.ends_with(&format!("\n{}\n", "=".repeat(77))));
        }
    }

    #[test]
    fn participants_and_votes_are_the_constants() {
        let votes = [WorkOutcome::Done, WorkOutcome::Refused, WorkOutcome::ReadOnly];
        let tla = tla(&scenario(&votes).build().unwrap(), None).unwrap();
        assert_eq!(tla.name, "TwoPhase");
        assert!(tla.config.contains("    RM = {p1, p2, p3}\n"), "{}", tla.config);
        assert!(tla.config.contains("    Refusing = {p2}\n"), "{}", tla.config);
        assert!(tla.config.contains("    Reading = {p3}\n"), "{}", tla.config);
        assert!(tla.config.contains("    TCConsistent\n"), "{}", tla.config);
        let named: Vec<&str> =
            tla.module.lines().skip_while(|line| *line != "CONSTANTS").skip(1).take(3).collect();
        for (line, set) in named.into_iter().zip(["RM", "Refusing", "Reading"]) {
            assert!(line.trim_start().starts_with(set), "{line}");
        }
    }

    #[test]
    fn a_module_is_called_like_its_file() {
        let scenario = scenario(&[WorkOutcome::Done]).build().unwrap();
        let given = tla(&scenario, Some("my_run_2")).unwrap();
        let own = tla(&scenario, None).unwrap();
        assert_eq!(given.module.lines().next().unwrap().trim_matches('-'), " MODULE my_run_2 ");
        assert_eq!(own.module, MODULES[0], "its own name is the one that it has");
        let body = |module: &str| module.split_once('\n').unwrap().1.to_string();
        assert_eq!(body(&given.module), body(&own.module));
        for wrong in ["", "x-1", "7", "a b", "_", "é"] {
            assert_eq!(tla(&scenario, Some(wrong)), Err(NoModule::Name(wrong.into())));
        }
    }

    #[test]
    fn what_has_no_module_says_so() {
        let wrong = scenario(&[WorkOutcome::Done]).with_option("mistake", 4).build().unwrap();
        assert_eq!(tla(&wrong, None), Err(NoModule::Mistake("Two-phase commit")));
        for protocol in ProtocolId::all() {
            let info = protocol.info();
            let run = Draft::new(protocol, info.participants.0.max(2)).build().unwrap();
            match tla(&run, None) {
                Ok(tla) => assert!(["2pc", "paxos-commit"].contains(&info.id), "{}", tla.name),
                Err(why) => assert_eq!(why, NoModule::Protocol(info.name)),
            }
        }
    }
}
