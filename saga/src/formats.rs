//! The registry of importers, and the reading of a file with the one that recognises it.

#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use coordinator_workflow::Workflow;

use crate::{
    Assumptions, Document, Error, Format, Machine,
    caveat::Reliance,
    code, error,
    import::Imported,
    importer::Importer,
    model::MAX_MACHINES,
    native, readings, seata, step_functions, unsupported,
    yaml::{self, Node},
};

/// The importers. The first that recognises a document or a workflow gets it.
const IMPORTERS: &[&dyn Importer] = &[
    #[cfg(test)]
    &tests::Checklist,
    &code::Recorded,
    &seata::Seata,
    &step_functions::StepFunctions,
    &native::SagaFile,
];

/// The answers that lead to each reading of a state machine, the claims that its importer has asked
/// about, the importer's warnings, and its doubts about the data.
pub(crate) type Asked = (Vec<readings::Answers>, BTreeSet<String>, Vec<Error>, Reliance);

fn detect(root: &Node) -> Option<&'static dyn Importer> {
    IMPORTERS.iter().copied().find(|it| it.detect(root))
}

/// Returns the importer that a workflow comes from.
pub(crate) fn importer(format: Format, workflow: &Workflow) -> &'static dyn Importer {
    IMPORTERS.iter().copied().find(|it| it.owns(format, workflow)).unwrap_or(&native::SagaFile)
}

/// Returns the state machines of a file, and the answers that lead to each reading of each.
pub(crate) fn read_with_answers(
    source: &str,
    saved: &Assumptions,
) -> Result<(Document, Vec<Asked>), Error> {
    if source.trim_start().starts_with(code::PREFIX) {
        let advice =
            "check the command that prints it, with `coordinator saga check --exec -- COMMAND`";
        return Err(Error::new(
            1,
            0,
            format!("this is a recording of code, not a definition: {advice}"),
        ));
    }

    let explain = |error| unsupported::by_text(source).unwrap_or(error);
    let roots = yaml::parse(source).map_err(explain)?;
    let first = roots.first().ok_or_else(|| Error::new(1, 0, "the file is empty"))?;
    if let Some(error) = roots.iter().find_map(unsupported::by_keys) {
        return Err(error);
    }

    let format = roots.iter().find_map(detect).map(Importer::format);
    let unknown = || {
        unsupported::embedded_definition(source).unwrap_or_else(|| unsupported::unknown(first.line))
    };
    let format = format.ok_or_else(|| explain(unknown()))?;

    let mut machines: Vec<Imported> = Vec::new();
    for root in &roots {
        let importer = detect(root).ok_or_else(|| unsupported::unknown(root.line))?;
        if importer.format() != format {
            let formats = format!("{} and {}", format.name(), importer.format().name());
            return Err(root.error(format!("the file mixes two formats, {formats}: split it")));
        }
        machines.extend(importer.import(root, saved)?);
        if machines.len() > MAX_MACHINES {
            let message = format!("the file has more than {MAX_MACHINES} state machines: split it");
            return Err(root.error(message));
        }
    }

    if machines.is_empty() {
        return Err(first.error("the file has no state machine"));
    }

    let (mut machines, answers): (Vec<_>, _) = machines
        .into_iter()
        .map(|it| (it.machine, (it.answers, it.claims, it.warnings, it.reliance)))
        .unzip();
    check_names(&mut machines)?;
    saved.note_unused(&mut machines);
    Ok((Document { format, machines }, answers))
}

/// Makes the names printable, and checks that they are unique, because assumptions refer to them.
fn check_names(machines: &mut [Machine]) -> Result<(), Error> {
    for index in 0..machines.len() {
        machines[index].name = error::printable(&machines[index].name);
        let Machine { name, line, .. } = &machines[index];
        if let Some(first) = machines[..index].iter().find(|it| it.name == *name) {
            let (name, first) = (error::quoted(name), first.line);
            let message = format!(
                "the state machine on line {first} is also named {name}: rename one, or split the file"
            );
            return Err(Error::new(*line, 0, message));
        }
    }
    Ok(())
}
