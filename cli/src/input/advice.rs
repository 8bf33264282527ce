//! Names the command or the page that takes each kind of input.

use coordinator_input::{Kind, Language};

use super::file;
use crate::{
    answer::Problem,
    shell::{PYTHON, file_argument},
};

/// The page that checks a function whose steps are not declared.
pub(super) const SAGA_PAGE: &str = "Check my saga, which is at `lab.html#/saga` on the site";

/// Returns the error for a file that the current command does not take, or `None` if its kind is
/// unknown.
pub(crate) fn misplaced(path: &str, kind: Kind) -> Option<Problem> {
    let advice = advice(path, kind)?;
    Some(Problem::new(format_args!("{} is {kind}: {advice}", file::name(path))))
}

/// Returns the error for source code that contains a Step Functions definition. The advice for code
/// would have the function around it checked instead.
pub(crate) fn definition_in_code(kind: Kind, text: &str) -> Option<coordinator_saga::Error> {
    let is_code = matches!(kind, Kind::Code(_) | Kind::OtherCode);
    coordinator_saga::embedded_definition(text).filter(|_| is_code)
}

/// Returns a clause that says what to do with a file, or `None` if its kind is unknown.
pub(crate) fn advice(path: &str, kind: Kind) -> Option<String> {
    let file = argument(path);
    Some(match kind {
        Kind::Link => {
            format!("give the link itself as the argument, as in `coordinator run \"$(cat {file})\"`")
        }
        Kind::Scenario => {
            format!("play it with `coordinator run {file}`, or check it with `coordinator check {file}`")
        }
        Kind::Lab => format!("check it with `coordinator check {file}`"),
        Kind::Design => {
            format!("check it with `coordinator check {file}`, which also prints a link to a run")
        }
        Kind::SagaDefinition => format!(
            "check it with `coordinator check {file}`, or play and save one of its runs with `coordinator saga run {file}`"
        ),
        Kind::Assumptions => format!(
            "check the definition that it describes, as in `coordinator saga check DEFINITION --assumptions {file}`"
        ),
        Kind::Script => format!(
            "check it at an isolation level, as in `coordinator check kv-read-committed --script {file}`"
        ),
        Kind::Recording => format!("check it with `coordinator saga check --exec -- cat {file}`"),
        Kind::Progress => "import it in Learn, which is at `learn/index.html` on the site".into(),
        Kind::Program(language) => {
            format!("`coordinator program check -- {}` runs and checks it", launch(path, language))
        }
        Kind::SagaCode(language) => {
            format!("`coordinator saga check --exec -- {}` runs and checks it", launch(path, language))
        }
        Kind::Code(language) => format!(
            "it imports no kit, so it cannot be checked. To check a function as a saga, declare its calls, \
             as in the example that `coordinator saga new {} --output mine` writes",
            language.to_string().to_lowercase()
        ),
        Kind::OtherCode => "check a protocol with `coordinator program check -- COMMAND`, where COMMAND starts it, \
            or describe a saga in a saga file, which `coordinator saga new` starts"
            .into(),
        Kind::Unknown => return None,
    })
}

/// Returns the command that runs a source file.
pub(crate) fn launch(path: &str, language: Language) -> String {
    let interpreter = if language == Language::Python { PYTHON } else { "node" };
    format!("{interpreter} {}", argument(path))
}

/// Standard input has been consumed, so a placeholder stands for it.
fn argument(path: &str) -> String {
    if path == "-" { "FILE".into() } else { file_argument(path) }
}
