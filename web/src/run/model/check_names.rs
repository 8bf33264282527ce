//! Rewrites the result of a check with the names of its picture, such as Inventory for `p1`.

use coordinator_engine::{
    explore::Goal,
    scenario::{Link, Scenario},
    simulate::simulate,
};
use coordinator_explain::report::CaseReport;
use coordinator_protocols::protocol::Setup;
use coordinator_worker::messages::Checked;

use super::labels;

/// Returns the result of a search from `scenario`, with display names in its sentences.
pub(crate) fn of_scenario(checked: &Checked, scenario: &Scenario) -> Checked {
    with_display_names(checked, &simulate(scenario).with_shop_names().setup)
}

/// Returns whether a goal is an expression in which the user has typed a short name. The sentences
/// about such a goal keep the short names.
pub(crate) fn has_short_names(goal: &Goal, setup: &Setup) -> bool {
    matches!(goal, Goal::Expression(text) if labels::with_display_names(setup, text) != **text)
}

/// Returns the result with the display names of `setup` in its sentences.
pub(crate) fn with_display_names(checked: &Checked, setup: &Setup) -> Checked {
    let quotes_user =
        has_short_names(&checked.report.goal, setup) && checked.deciding_caveat().is_none();
    let mut checked = checked.clone();

    let Checked { report, properties, bounds, notes, .. } = &mut checked;
    let texts = ((!quotes_user).then_some(&mut report.sentence).into_iter())
        .chain([&mut report.covered])
        .chain(&mut report.why)
        .chain(report.faults.iter_mut().chain(&mut report.ordering))
        .chain(properties.iter_mut().filter_map(|property| property.why.as_mut()))
        .chain(bounds.iter_mut().map(|bound| &mut bound.value))
        .chain(notes.iter_mut().flat_map(|it| [&mut it.sentence].into_iter().chain(&mut it.why)));
    for text in texts {
        *text = labels::with_display_names(setup, text);
    }

    checked
}

/// Returns the smaller cases, each with the names that its own run shows. `parse` is the page's
/// parser of links.
pub(crate) fn of_cases<E>(
    cases: &[CaseReport],
    parse: fn(&str) -> Result<Link, E>,
) -> Vec<CaseReport> {
    let mut cases = cases.to_vec();
    for case in &mut cases {
        if let Some(why) = &mut case.why
            && let Some(Ok(link)) = case.link.as_deref().map(parse)
        {
            let trace = simulate(&link.scenario).with_shop_names();
            *why = labels::with_display_names(&trace.setup, why);
        }
    }

    cases
}

#[cfg(test)]
mod tests {
    use coordinator_engine::scenario::first_run;
    use coordinator_explain::report::SearchResult;

    use super::*;

    #[test]
    fn a_smaller_case_has_the_names_of_its_run() {
        let why = |link| {
            let case = CaseReport {
                size: "3 participants".into(),
                result: SearchResult::Found,
                sentence: "A process can be blocked.".into(),
                why: Some("p1 waits for C.".into()),
                link,
            };
            of_cases(&[case], Link::parse).remove(0).why.unwrap()
        };

        assert_eq!(why(Link::new(first_run()).shareable()), "Inventory waits for Checkout.");
        assert_eq!(why(None), "p1 waits for C.");
    }
}
