//! Imports AWS Step Functions definitions, which are written in the Amazon States Language.
//!
//! `template` finds the definitions in a file, `parse` validates each, and `data` follows the
//! values that it reads and sets. For each reading, `roles` and `waits` then infer what its tasks
//! do, `lower` translates it into the workflow model, and `caveats` judges the reads that are not
//! established.
//!
//! These are errors in a definition: a missing required field, a value of the wrong type or outside
//! its range or enumeration, a stand-in such as `TODO` for a resource or a function, a field of the
//! other query language or of another type of state, an unknown operator or intrinsic function, a
//! `.$` key without a path, a misspelt `States.` error, `.sync` on an `aws-sdk:` resource, a
//! callback that does not send its task token, and an `Output` that reads a variable which only its
//! own state assigns. An Express workflow cannot wait for a job or a token, or have a distributed
//! Map.
//!
//! A task such as `CompensateDebit` is taken to undo the only earlier debit. A compensation also
//! undoes its step's confirmation, unless that has captured money. An unknown word
//! (`CanCancelHotel`), two words for undoing or another action (`BillCancellation`) leads to a
//! question, unless only a failure of the rollback reaches the task.
//!
//! In JSONPath, the catcher that a fix adds stores the error where the other catchers of that
//! rollback do, or else at `$.error`. It discards the error if the input may not be an object, or
//! if `$.error` has another use. If a failure ends in a Pass or Succeed state with a result, the
//! fix compensates and then continues to that state.

mod caveats;
mod choices;
mod data;
mod deployment;
mod endings;
mod errors;
mod fields;
mod fix;
mod functions;
mod loops;
mod lower;
mod parse;
mod premises;
mod resource;
mod roles;
mod specification;
mod syntax;
mod template;
mod timing;
mod types;
mod updates;
mod waits;

use fix::{definition, edit, fix};
pub(crate) use resource::canonical;
use roles::Roles;
pub(crate) use specification::targets;
use syntax::StateMachine;
use template::Source;
use waits::Waits;

use std::{cell::RefCell, collections::BTreeSet};

use coordinator_workflow::{Finding, Workflow};

use crate::{
    Assumptions, Error, Format, Machine, Model,
    caveat::Reliance,
    data_fact::DataFact,
    edit::{Case, Change, Hazard},
    import::{self, Imported},
    importer::{Importer, requirement_fix},
    model::MAX_MACHINES,
    privacy,
    yaml::{Node, comments},
};

/// Returns whether a document is a definition, or a template that may contain some.
pub(crate) fn detect(root: &Node) -> bool {
    template::is_definition(root) || template::is_template(root)
}

/// Returns the name of each state machine of a document, with the path of its definition if that is
/// in another file.
pub(crate) fn locations(root: &Node) -> Vec<(String, Option<String>)> {
    let sources = template::sources(root).unwrap_or_default();
    sources.iter().map(|it| (it.name.clone(), it.location().map(String::from))).collect()
}

/// Returns the names of the Express workflows of a document.
pub(crate) fn express(root: &Node) -> Vec<String> {
    let sources = template::sources(root).unwrap_or_default().into_iter();
    sources.filter(|it| it.limit.is_some()).map(|it| it.name).collect()
}

/// Returns whether a standalone definition ends within the time limit of an Express workflow.
pub(crate) fn fits_express(root: &Node) -> bool {
    matches!(fields::number(root, "TimeoutSeconds"), Ok(Some(limit)) if limit <= template::EXPRESS_LIMIT)
}

/// Returns the names of the valid state machines of a document in which no task may undo an earlier
/// one.
pub(crate) fn without_rollback(root: &Node) -> Vec<String> {
    let lacks_rollback = |source: &Source<'_>| {
        let Ok(definition) = source.definition() else { return false };
        parse::state_machine(&definition, &mut Vec::new())
            .is_ok_and(|(machine, _)| !roles::may_undo(&machine))
    };
    let sources = template::sources(root).unwrap_or_default().into_iter().take(MAX_MACHINES);
    sources.filter(lacks_rollback).map(|it| it.name).collect()
}

/// Imports every state machine of a document.
fn import(root: &Node, saved: &Assumptions) -> Result<Vec<Imported>, Error> {
    // The caller reports that there are too many.
    let sources = template::sources(root)?.into_iter().take(MAX_MACHINES + 1);
    let import = |source: Source<'_>| {
        let imported = readings(root, &source, saved).unwrap_or_else(|error| {
            Machine::new(&source.name, source.line, Model::Invalid(error)).into()
        });
        let warnings = source.definition().map(|it| comments::repetitions(&it));
        Imported { warnings: warnings.unwrap_or_default(), ..imported }
    };
    Ok(sources.map(import).collect())
}

fn readings(root: &Node, source: &Source<'_>, saved: &Assumptions) -> Result<Imported, Error> {
    let mut common = Vec::new();
    let Analysed { machine, inputs, uses, facts, reliance, is_express } =
        state_machine(root, source, saved, &mut common)?;
    let reliance = RefCell::new(reliance);
    let names = roles::names(&machine);
    // Lowering would report this too, but only after minutes of inferring roles. A machine without
    // steps is no saga, so it is skipped whatever its size.
    if let Some((excess, _)) = machine.tasks().nth(Workflow::MAX_TASKS)
        && roles::has_obvious_step(&machine, &names, &|task| saved.get(&source.name, task))
    {
        return Err(lower::too_large(&machine.states[excess]));
    }

    let loops = loops::loops(&machine);
    let lateness = premises::Lateness::new(&machine, saved, &source.name);
    let imported = import::readings((&source.name, source.line), saved, |reading, result| {
        let roles = Roles::new(&machine, &names, &|task| saved.get(&source.name, task), reading);
        result.assumptions = roles.table(&machine);
        roles.validate()?;
        if reading.is_first()
            && let Some(reason) = roles.why_not_a_saga()
        {
            return Ok(Model::NotASaga(reason.into()));
        }

        let (waits, mut notes) = (Waits::new(&machine, &loops, &roles, reading), common.clone());
        let definition = lower::definition(
            &source.name,
            &machine,
            (&roles, &waits),
            &lateness.late,
            &mut notes,
        )?;
        let reliance = &mut *reliance.borrow_mut();
        caveats::add(&machine, &roles, &uses, reliance);
        lateness.add(&machine, &roles, &mut reliance.premises);
        if is_express && let Some(premise) = premises::synchronous(&machine, &roles) {
            reliance.premises.add(premise);
        }
        if !reading.is_first() {
            return privacy::workflow(definition, &mut notes).map(Model::Saga);
        }

        let of_replies = lower::missing_fields(&machine, &roles);
        let of_reads = fix::facts(&machine, &inputs, &result.assumptions);
        notes.extend(of_replies.iter().map(DataFact::to_string));
        notes.extend(choices::early_endings(&machine, &roles));
        notes.extend(roles.notes());
        notes.extend(of_reads.iter().map(DataFact::to_string));
        result.facts = facts.iter().cloned().chain(of_replies).chain(of_reads).collect();
        notes.push(
            "Any task can time out, or fail with an error that the definition does not list. Errors in \
             the sizes and types of payloads are checked only where a rule names them".into(),
        );

        let workflow = privacy::workflow(definition, &mut notes);
        result.notes = notes;
        workflow.map(Model::Saga)
    });
    Ok(Imported { reliance: reliance.into_inner(), ..imported })
}

/// A state machine, with the facts about its data that do not depend on the roles of its tasks.
struct Analysed {
    machine: StateMachine,
    /// The text of each state's input fields.
    inputs: Vec<String>,
    uses: BTreeSet<data::Use>,
    facts: Vec<DataFact>,
    reliance: Reliance,
    is_express: bool,
}

/// Parses a definition, and applies the facts that its template and its data flow determine.
fn state_machine(
    root: &Node,
    source: &Source<'_>,
    saved: &Assumptions,
    notes: &mut Vec<String>,
) -> Result<Analysed, Error> {
    let definition = source.definition().map_err(|mut error| {
        if source.limit.is_some() && source.location().is_some() {
            error.message += ". This is an Express workflow, so to include its time limit, run `saga check` on both files, or give that file a top-level `TimeoutSeconds` of at most 300";
        }
        error
    })?;

    let (mut machine, states) = parse::state_machine(&definition, notes)?;
    specification::validate(&machine, &definition, &states)?;
    let mut reliance = Reliance::default();
    let mut limit = source.limit.or_else(|| deployment::limit(saved, source.line));
    if source.has_computed_type() {
        let premise = premises::standard(source.line);
        if saved.answer(&source.name, &premise.question.claim) == Some(false) {
            limit = Some(syntax::Deadline { line: source.line, seconds: template::EXPRESS_LIMIT });
        }
        reliance.premises.add(premise);
    }
    if let Some(limit) = limit {
        deployment::check_express(&machine)?;
        let may_be_shorter =
            |own: &syntax::Deadline| own.seconds < limit.seconds || own.seconds.is_infinite();
        machine.deadline = machine.deadline.filter(may_be_shorter).or(Some(limit));
        notes.push(
            "An Express workflow ends after 300 seconds. It may also run twice, which is not checked".into(),
        );
    }

    functions::resolve(root, source, &mut machine);
    deployment::resolve_functions(saved, &mut machine);
    let (uses, facts) = data::specialise(&mut machine, &definition, &states, notes);
    notes.extend(facts.iter().map(DataFact::to_string));

    let inputs: Vec<String> = states.iter().map(|it| fix::input_text(it)).collect();
    reliance.caveats.extend(caveats::placeholders(&machine, &inputs));
    Ok(Analysed { machine, inputs, uses, facts, reliance, is_express: limit.is_some() })
}

/// The importer of the Amazon States Language.
pub(crate) struct StepFunctions;

impl Importer for StepFunctions {
    fn format(&self) -> Format {
        Format::StepFunctions
    }

    fn detect(&self, root: &Node) -> bool {
        detect(root)
    }

    fn import(&self, root: &Node, saved: &Assumptions) -> Result<Vec<Imported>, Error> {
        import(root, saved)
    }

    fn advise(&self, workflow: &Workflow, machine: &Machine, finding: &Finding) -> String {
        requirement_fix(workflow, finding).unwrap_or_else(|| fix(workflow, machine, finding))
    }

    fn edit(
        &self,
        definition: &mut Node,
        case: &Case<'_>,
        is_express: Option<bool>,
    ) -> Option<Change> {
        edit(definition, case, is_express)
    }

    fn hazards(&self, definition: &Node, machine: &Machine) -> Option<BTreeSet<Hazard>> {
        fix::hazards(definition, &machine.assumptions)
    }

    fn definition(&self, roots: &[Node], machine: &Machine) -> Option<(Node, Option<bool>)> {
        definition(roots, &machine.name)
    }
}
