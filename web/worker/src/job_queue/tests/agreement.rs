//! The page and the command line show the same result, each in its own names.

use coordinator_engine::{explore::Scope, registry::ProtocolId};
use coordinator_explain::job::{Job, JobBuilder};

use super::*;
use crate::messages::Verdict;

/// Returns the full check of each mistake's protocol, and some single searches of each variant.
fn checks() -> Vec<(Scenario, SearchSettings)> {
    let mistakes = ProtocolId::all().flat_map(|protocol| protocol.info().mistakes);
    let mistakes = mistakes.map(|it| entry(it.scenario).unwrap().scenario().undisturbed());
    let mut checks: Vec<_> = mistakes.map(|run| (run, SearchSettings::full())).collect();

    for id in ["2pc", "2pc-pa", "2pc-pc", "xa", "3pc", "3pc-simple", "3pc-quorum"] {
        let Some((protocol, variant)) = ProtocolId::variant(id) else { continue };
        let draft =
            Draft { options: protocol.info().options_of(variant), ..Draft::new(protocol, 2) };
        for settings in ["crashes=2", "crashes=0&cuts=1", "crashes=0&cuts=1&goal=violated"] {
            checks.push((draft.clone().build().unwrap(), SearchSettings::parse(settings).unwrap()));
        }
    }
    checks
}

#[test]
#[cfg_attr(playground, ignore)]
fn the_worker_and_the_command_line_find_the_same_counterexample() {
    let mut failures = [0, 0];
    for (run, settings) in checks() {
        let is_full = settings.scope == Scope::Full;
        let builder = if is_full {
            Job::check(run.clone())
        } else {
            JobBuilder::from(settings.clone().of(run.clone()))
        };
        let mut job = builder.start().unwrap();
        let terminal = job.finish();
        let page = checked(Link::new(run.clone()).code(), supported(settings));

        let about = &terminal.check.search.covered;
        assert_eq!(
            page.verdict,
            terminal.verdict(job.query(), false).map(Verdict::from),
            "{about}"
        );
        assert_eq!(page.report.link, terminal.check.search.link, "{about}");
        failures[usize::from(is_full)] += usize::from(page.report.link.is_some());

        let setup = run.for_page().setup();
        let notes = page.notes.iter().map(|note| &note.sentence);
        for text in page.report.why.iter().chain(&page.report.faults).chain(notes) {
            let mut words = text.split(|it: char| !it.is_alphanumeric() && it != '-');
            // “Event bus” ends in its short name.
            assert!(words.all(|it| it == "bus" || setup.display_name_of(it) == it), "{text}");
        }
    }
    assert!(failures[0] >= 10 && failures[1] >= 30, "{failures:?}");
}

/// Makes the full check try every vote, as the page does.
fn supported(mut settings: SearchSettings) -> SearchSettings {
    settings.budget.all_votes |= settings.scope == Scope::Full;
    settings
}
