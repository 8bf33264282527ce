//! Lab URLs: `lab.html#/lab/<template or encoded run>`, `lab.html#/lab/<language>/<encoded source>`
//! and `lab.html#/stage/<name>`. The query of a [`CheckSetup`] may follow a run or a source.

mod setup;
mod source;

use std::rc::Rc;

use coordinator_engine::{
    program::Program,
    scenario::{Link, LinkError, Scenario},
    simulate::is_recorded,
};
use coordinator_lab::TEMPLATES;
use coordinator_learn::solution::Slot;

use crate::routes::{
    COMPARE_ROUTE, LAB_PAGE, LAB_ROUTE, PROGRAM_ROUTE, Route, STAGE_ROUTE, Screen, design, link,
    other_page, program::Shared, saga,
};
pub(crate) use setup::CheckSetup;
pub(crate) use source::SourceKind;

/// The reserved names that may follow the Lab's route in place of a template or a run.
const CHOICE: &str = "new";
const OWN: &str = "own";

/// The content of a Lab URL.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Opened {
    /// Nothing, so the source that was open last is shown.
    Nothing,
    /// The screen on which the user chooses what to write.
    Choice,
    /// The user's program that belongs to no stage.
    Own,
    /// The source of a program.
    Text(String, CheckSetup),
    /// A run, including its program.
    Run(Box<Link>, CheckSetup),
    /// A stage of Learn, by the file name of its page.
    Stage(Rc<str>),
    /// A saved Python or JavaScript program.
    Program(Slot),
    /// A program in another language, or a recorded run of one.
    Shared(Shared, CheckSetup),
    /// A saga.
    Saga(saga::Content),
    /// A service design.
    Design(design::Content),
    /// An invalid URL, with an error message.
    Unreadable(String),
}

/// Parses a URL fragment. Runs may also use the playground's format.
pub(crate) fn parse(fragment: &str) -> Opened {
    if let Some(name) = fragment.strip_prefix(STAGE_ROUTE) {
        return stage(name);
    }
    if let Some(content) = design::parse(fragment) {
        return Opened::Design(content);
    }
    if let Some(content) = saga::parse(fragment) {
        return Opened::Saga(content);
    }
    if let Some(name) = fragment.strip_prefix(PROGRAM_ROUTE) {
        let unknown = || {
            Opened::Unreadable(format!(
                "The Lab has no program called “{name}”. Check that the URL ends with “python” or “javascript”."
            ))
        };
        return Slot::parse(name).map_or_else(unknown, Opened::Program);
    }

    let (fragment, attachment) = saga::split_attachment(fragment);
    let text = fragment.trim_start_matches('#');
    let (run, query) = match fragment.strip_prefix(LAB_ROUTE) {
        Some(rest) => {
            let (run, query) = rest.split_once('?').unwrap_or((rest, ""));
            (run.into(), query)
        }
        None if text.trim_matches('/').is_empty() => (String::new(), ""),
        None if text.starts_with('/') => (Route::parse(fragment).run, ""),
        None => (text.into(), ""),
    };

    match run.as_str() {
        "" => return Opened::Nothing,
        CHOICE => return Opened::Choice,
        OWN => return Opened::Own,
        _ => {}
    }

    if let Some(template) = TEMPLATES.iter().find(|template| template.id.eq_ignore_ascii_case(&run))
    {
        return Opened::Text(template.source.into(), CheckSetup::default().with_query(query));
    }
    if let Some((kind, code)) = run.split_once('/')
        && let Some(kind) = SourceKind::of(kind)
    {
        return shared_source(kind, code, CheckSetup::default().with_query(query));
    }

    match playable(&run) {
        Ok(link) => shared_run(link, query, attachment),
        Err(why) => Opened::Unreadable(format!("The link cannot be opened: {why}.")),
    }
}

fn shared_run(link: Link, query: &str, attachment: Option<Rc<str>>) -> Opened {
    let setup = CheckSetup::of_run(&link.scenario).with_query(query);
    match &link.scenario {
        run if is_workflow(run) => Opened::Saga(saga::Content::Run(link.into(), attachment)),
        run if run.design().is_some() => Opened::Design(design::Content::Run(link.into())),
        run if is_recording(run) => Opened::Shared(Shared::Recording(link.into()), setup),
        run if run.program.is_some() => Opened::Run(link.into(), setup),
        run => Opened::Unreadable(format!(
            "This link uses the built-in protocol {}. To view the run, open it in Play.",
            run.info().name
        )),
    }
}

fn shared_source(kind: SourceKind, code: &str, setup: CheckSetup) -> Opened {
    let Some(text) = source::decode(code) else {
        let why =
            "The link cannot be opened: it is incomplete or was changed. Ask for the link again.";
        return Opened::Unreadable(why.into());
    };
    match kind {
        SourceKind::Protocol => Opened::Text(text, setup),
        SourceKind::Design => Opened::Design(design::Content::Source(text.into())),
        SourceKind::Program(language) => {
            Opened::Shared(Shared::Source(language, text.into()), setup)
        }
    }
}

/// Parses a link, and rejects a recording that does not cover its own run.
///
/// # Errors
/// Returns a clause that explains the problem.
pub(crate) fn playable(text: &str) -> Result<Link, String> {
    Link::parse(text).map_err(|why| why.to_string()).and_then(if_recorded)
}

fn if_recorded(link: Link) -> Result<Link, String> {
    if is_recorded(&link.scenario) {
        return Ok(link);
    }
    Err("its recording does not cover its votes and faults; run the program again to record them"
        .into())
}

/// Like [`playable`], for pages that play recordings but not programs in the Lab's language.
pub(super) fn without_lab_program(text: &str) -> Result<Link, String> {
    match link::parse(text) {
        Err(LinkError::Protocol(id)) if id == "program" => {
            Link::parse_recording(text).map_err(|why| why.to_string()).and_then(if_recorded)
        }
        Err(LinkError::Protocol(id)) if id == "lab" => {
            Err("this is a run of a Lab program, which only the Lab can play".into())
        }
        other => other.map_err(|why| link::describe(&why)),
    }
}

/// Returns whether a run belongs to a program in another language.
pub(crate) fn is_recording(run: &Scenario) -> bool {
    run.program.as_ref().is_some_and(Program::is_external)
}

/// Returns whether a run belongs to the model of a saga definition.
pub(crate) fn is_workflow(run: &Scenario) -> bool {
    run.program.as_ref().is_some_and(|program| program.workflow().is_some())
}

/// Returns the URL that opens the user's program in the Lab's language.
pub(crate) fn home() -> String {
    format!("{LAB_PAGE}{LAB_ROUTE}")
}

/// Returns the URL of the screen on which the user chooses what to write.
pub(crate) fn choice() -> String {
    format!("{}{CHOICE}", home())
}

/// Returns the URL that opens the program outside the stages, even if a stage was open last.
pub(crate) fn own_program() -> String {
    format!("{}{OWN}", home())
}

/// Returns the URL that opens a template.
pub(crate) fn of_template(id: &str) -> String {
    format!("{}{id}", home())
}

fn stage(name: &str) -> Opened {
    let fits = |letter: char| letter.is_ascii_alphanumeric() || letter == '-';
    if name.is_empty() || !name.chars().all(fits) {
        return Opened::Unreadable(format!("The Lab has no stage called “{name}”. Check the URL."));
    }
    Opened::Stage(name.into())
}

/// Returns the root-relative URL of a run and its program, or `None` if it would be too long.
pub(crate) fn of(link: &Link) -> Option<String> {
    link.shareable().as_deref().map(of_play_link)
}

/// Like [`of`], with the setup of the program's check.
pub(crate) fn of_checked_run(link: &Link, setup: &CheckSetup) -> Option<String> {
    Some(setup.append_to(of(link)?, &CheckSetup::of_run(&link.scenario)))
}

/// Returns the root-relative URL of a source without a run, or `None` if the source is too long.
pub(crate) fn of_source(kind: SourceKind, text: &str, setup: &CheckSetup) -> Option<String> {
    let url = format!("{}{}/{}", home(), kind.id(), source::encode(text)?);
    Some(setup.append_to(url, &CheckSetup::default()))
}

/// Returns the Lab's URL for a `#/play/` link, the form that reports use.
pub(crate) fn of_play_link(link: &str) -> String {
    format!("{LAB_PAGE}{LAB_ROUTE}{}", link.trim_start_matches(Screen::Play.route()))
}

/// Returns the Lab's URL for a fragment that only the Lab can open: a stage, a template or a run of
/// a program.
pub(crate) fn url_of(fragment: &str) -> Option<String> {
    if fragment.starts_with(STAGE_ROUTE) {
        return Some(format!("{LAB_PAGE}{fragment}"));
    }
    let run = fragment.strip_prefix(COMPARE_ROUTE).filter(|runs| !runs.contains(','));
    other_page(run.unwrap_or(fragment)).filter(|url| url.starts_with(LAB_PAGE))
}

/// Like [`url_of`], for the Compare page, which can show a recording itself. Any other link
/// to Play leads there.
pub(crate) fn url_from_compare(fragment: &str) -> Option<String> {
    let run = fragment.strip_prefix(COMPARE_ROUTE).and_then(|run| run.split('?').next());
    if let Some(lab) = url_of(fragment)
        && run.is_none_or(|run| without_lab_program(run).is_err())
    {
        return Some(lab);
    }
    super::played_run(fragment).map(|_| format!("{}{fragment}", super::PLAY_PAGE))
}

/// Returns the Lab's URL for the first run in a fragment that belongs to a Lab program or a design.
pub(crate) fn url_of_source(fragment: &str) -> Option<String> {
    let has_source = |code: &&str| match link::parse(code) {
        Ok(link) => link.scenario.design().is_some(),
        Err(error) => matches!(error, LinkError::Protocol(id) if id == "lab"),
    };
    fragment.split(['/', ',', '?']).find(has_source).map(of_play_link)
}

/// Returns the URL that opens a stage in the Lab.
pub(crate) fn of_stage(name: &str) -> String {
    format!("{LAB_PAGE}{STAGE_ROUTE}{name}")
}
#[cfg(test)]
mod tests {
    use coordinator_engine::{program::Program, scenario::Draft};
    use coordinator_learn::solution::MAX_SOURCE;

    use super::*;
    use crate::routes::pasted_fragment;

    fn link() -> Link {
        let program = Program::parse(TEMPLATES[1].source).expect("a template has no errors");
        Link { cursor: Some(7), ..Link::new(Draft::of_program(&program, 2).build().unwrap()) }
    }

    #[test]
    fn a_run_with_its_text_is_found_however_its_address_is_written() {
        let (link, address) = (link(), of(&link()).expect("it is short"));
        let fragment = address.trim_start_matches(LAB_PAGE);
        let code = fragment.trim_start_matches(LAB_ROUTE);
        for written in [
            fragment.into(),
            format!("#{code}"),
            format!("#/play/{code}"),
            format!("#/check/{code}?crashes=2"),
        ] {
            let setup = CheckSetup { size: 2, ..CheckSetup::default() };
            assert_eq!(parse(&written), Opened::Run(Box::new(link.clone()), setup), "{written}");
        }
    }

    #[test]
    fn a_source_and_its_setup_survive_mail() {
        let setup = CheckSetup::default().with_query("n=5&crashes=2&goal=blocked&async");
        for text in ["", "not valid: “é” ?&#/\n", TEMPLATES[0].source] {
            let url = of_source(SourceKind::Protocol, text, &setup).unwrap();
            let (start, end) = url.split_at(27);
            let fragment =
                pasted_fragment(&format!("<https://example.org/{start}\n{end}>.")).unwrap();
            assert_eq!(url_of(&fragment), Some(url));
            assert_eq!(parse(&fragment), Opened::Text(text.into(), setup.clone()));
        }
    }

    #[test]
    fn a_source_is_whole_or_refused() {
        let url = |text: &str| of_source(SourceKind::Design, text, &CheckSetup::default());
        let largest = "x".repeat(MAX_SOURCE);
        let whole = url(&largest).unwrap().replace(LAB_PAGE, "");
        assert_eq!(parse(&whole), Opened::Design(design::Content::Source(largest.as_str().into())));
        assert_eq!(url(&format!("{largest}x")), None);
        for end in "#/lab/design/".len()..whole.len() {
            assert!(matches!(parse(&whole[..end]), Opened::Unreadable(_)), "{end}");
        }
    }

    #[test]
    fn templates_go_by_their_ids_and_nothing_is_nothing() {
        assert_eq!(
            parse("#/lab/3pc"),
            Opened::Text(TEMPLATES[3].source.into(), CheckSetup::default())
        );
        assert_eq!(parse("#/stage/collect-votes"), Opened::Stage("collect-votes".into()));
        let parsed = [choice(), own_program()].map(|url| parse(url.trim_start_matches(LAB_PAGE)));
        assert_eq!(parsed, [Opened::Choice, Opened::Own]);
        for empty in ["", "#", "#/", "#/lab/"] {
            assert_eq!(parse(empty), Opened::Nothing, "{empty}");
        }
    }

    #[test]
    fn what_has_no_text_is_explained() {
        for (address, says) in [
            ("#/play/2pc-commit", "open it in Play"),
            ("#/lab/1abc", "cannot be opened"),
            ("#/lab/no-such-thing", "cannot be opened"),
            ("#/stage/../secret", "no stage"),
            ("#/program/task/x/python", "no program"),
        ] {
            let Opened::Unreadable(why) = parse(address) else { panic!("{address} is read") };
            assert!(why.contains(says), "{why}");
        }
    }

    #[test]
    fn only_programs_and_stages_redirect_to_the_lab() {
        let code = link().code();
        for route in [LAB_ROUTE, "#/play/", COMPARE_ROUTE] {
            assert_eq!(url_of(&format!("{route}{code}")), Some(format!("lab.html#/lab/{code}")));
        }
        assert_eq!(url_of("#/stage/one"), Some(of_stage("one")));
        assert_eq!(["", "#/play/2pc-commit", "#/compare/3pc"].map(url_of), [None, None, None]);
    }

    #[test]
    fn a_page_that_cannot_play_a_program_leads_to_the_lab() {
        let code = link().code();
        assert!(without_lab_program(&code).unwrap_err().contains("only the Lab"));
        for fragment in [format!("#/compare/2pc,{code}"), format!("#/embed/{code}?show=both")] {
            assert_eq!(url_of_source(&fragment), Some(format!("lab.html#/lab/{code}")));
        }
        assert_eq!(url_of_source("#/compare/2pc-commit,rubbish"), None);
    }

    #[test]
    fn values_are_case_insensitive() {
        let url = "#/lab/3PC";
        assert_eq!(parse(url), parse(&url.to_lowercase()));
    }
}
