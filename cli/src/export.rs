//! `coordinator export`: converts a run for use in other tools.

use std::{fs, path::Path};

use coordinator_engine::scenario::Scenario;
use coordinator_explain::{
    export::{Format, sql, tla},
    report::Played,
};

use crate::{
    answer::{Answer, Problem, escape_controls, note},
    args::{self, FileFormat},
    base_url::BaseUrl,
    input,
    output::write,
    revealed::revealed,
};

/// Writes a run to a file or to standard output.
pub(crate) fn export(args: &args::Export, base: &BaseUrl) -> Result<Answer, Problem> {
    if let Some(path) = &args.output {
        ensure_not_input(path, &args.scenario)?;
    }

    let link = input::read(&args.scenario)?;
    let played = input::play(&link, Played::whole)?;
    let scenario = played.trace.scenario.clone();
    let effective = played.effective();

    let has_source = scenario.capabilities().reveals_source();
    let (text, warning) = match args.format {
        // Write JSON even if the run has an error, so that the user can fix it in the file.
        FileFormat::Run(Format::Json) => {
            (scenario.to_json(), effective.err().map(|why| why.to_string()))
        }
        // Such a picture has no link to complete.
        FileFormat::Run(format @ (Format::Svg | Format::Animation)) if has_source => {
            (format.write(&effective?.trace), None)
        }
        FileFormat::Run(format) => (base.in_export(format, format.write(&effective?.trace)), None),
        FileFormat::Sql => (sql(&effective?.trace).map_err(Problem::new)?, None),
        FileFormat::Tla => match &args.output {
            Some(path) => return module(&scenario, path),
            None => (tla(&scenario, None).map_err(Problem::new)?.to_string(), None),
        },
    };

    // Names may contain any character, and an export is often viewed in a terminal.
    let text = text.split("\r\n").map(escape_controls).collect::<Vec<_>>().join("\r\n");
    let text = match &args.output {
        Some(path) => write(path, &text).map(|()| String::new())?,
        None => text,
    };
    if let FileFormat::Run(format) = args.format
        && contains_scenario(format)
        && let Some(content) = revealed(&scenario)
    {
        note(format_args!("the export contains {content}"));
    }
    Ok(Answer { note: warning, ..Answer::fine(text) })
}

/// Returns whether an export contains the whole scenario, including the source of a user's program.
const fn contains_scenario(format: Format) -> bool {
    match format {
        Format::Json | Format::RustTest => true,
        Format::Svg
        | Format::Animation
        | Format::Mermaid
        | Format::PlantUml
        | Format::ShiViz
        | Format::Csv => false,
    }
}

/// Fails if `output` is the file that the run is read from, by whatever path.
fn ensure_not_input(output: &Path, input: &str) -> Result<(), Problem> {
    let input = fs::canonicalize(if input == "-" { "/dev/stdin" } else { input });
    if output.is_file() && input.is_ok_and(|it| fs::canonicalize(output).ok() == Some(it)) {
        let output = output.display();
        return Err(Problem::new(format_args!("`{output}` is the input: choose another --output")));
    }
    Ok(())
}

/// Writes a TLA+ module named after its file, and its configuration next to it.
fn module(scenario: &Scenario, path: &Path) -> Result<Answer, Problem> {
    if path.extension().is_none_or(|extension| extension != "tla") {
        return Err(Problem::new(format_args!(
            "TLC needs a file name that ends in .tla, not `{}`",
            path.display()
        )));
    }

    let name = path.file_stem().expect("a path with an extension has a name").to_string_lossy();
    let tla = tla(scenario, Some(&name)).map_err(Problem::new)?;
    let config = path.with_extension("cfg");
    // Users set the constants in the configuration. Git may have changed only its line ends.
    let is_same = || fs::read_to_string(&config).is_ok_and(|it| it.lines().eq(tla.config.lines()));
    let has_config = config.exists();
    if has_config && !(config.is_file() && is_same()) {
        return Err(Problem::new(format_args!(
            "`{}` already exists with other contents: delete it, or choose another --output",
            config.display()
        )));
    }

    write(path, &tla.module)?;
    if !has_config {
        write(&config, &tla.config)?;
    }
    Ok(Answer::fine(String::new()))
}
