//! Comparison URLs, such as `#/compare/2pc-coordinator-crash,3pc,paxos-commit?at=12&by=phase`.
//!
//! Each entry is an encoded run, a library name or a variant ID. The first run supplies the shared
//! fault list, unless `faults=` selects another; variants also inherit its other settings. `title=`
//! sets the title, `screen=present` starts a presentation, and `runs=` requests a
//! [batch](settings). `origins=` replaces the fault list with faults that were made in other runs.
//! With `exact=yes`, each run has the listed faults at the moments that its own entry gives.
//!
//! `#/compare`, or no fragment at all, is the overview. `#/compare?cell=3pc.F4` selects a cell of
//! its table. `#/compare?table=isolation` is the table of isolation levels, with `shards=2` and
//! `cell=kv-snapshot.WRITE-SKEW`. `#/compare?table=cost` is the cost view, whose settings are in
//! the module `cost`.

mod address;
pub(crate) mod cost;
pub(crate) mod lineup;
mod origins;
pub(crate) mod settings;
pub(crate) mod unfollowed;

use coordinator_engine::{
    explore::{LevelCell, SearchSettings},
    scenario::{Link, Scenario},
};

use super::{
    COMPARE_PAGE, COMPARE_ROUTE, PLAY_PAGE, Screen, check, comparison, is_blank, run_url,
    theme::Theme,
};
pub(crate) use address::Address;
use settings::Settings;

/// The fragment of the overview.
const OVERVIEW: &str = "#/compare";
/// The setting that opens the table of isolation levels instead.
const ISOLATION: &str = "table=isolation";
/// The cell of that table that is explained until the user selects another.
const FIRST_LEVEL_CELL: &str = "kv-read-committed.LOST-UPDATE";

/// Returns the URL of a comparison with a theme.
pub(crate) fn in_theme(address: &Address, theme: Theme) -> String {
    let address = address.to_string();
    if theme == Theme::System {
        return address;
    }

    let mark = if address.contains('?') { '&' } else { '?' };
    format!("{address}{mark}theme={}", theme.name())
}

/// Returns the theme that a URL selects.
pub(crate) fn theme_of(address: &str) -> Theme {
    let (_, query) = address.split_once('?').unwrap_or_default();
    let name = query.split('&').find_map(|it| it.strip_prefix("theme="));
    let named = |theme: &Theme| name.is_some_and(|name| name.eq_ignore_ascii_case(theme.name()));
    Theme::ALL.into_iter().find(named).unwrap_or(Theme::System)
}

/// Returns the URL that plays a scenario many times, each with a different seed.
pub(crate) fn many_runs(run: &Scenario) -> String {
    format!("{}?{}", comparison(&Link::new(run.clone()).code()), Settings::of(run))
}

/// Returns the URL that compares runs, given by name or code.
pub(crate) fn of_runs(runs: &[&str]) -> String {
    comparison(&runs.join(","))
}

/// Returns the URL that compares scenarios under the faults of the first.
pub(crate) fn of_scenarios(runs: &[&Scenario]) -> String {
    let codes: Vec<String> = runs.iter().map(|&run| Link::new(run.clone()).code()).collect();
    comparison(&codes.join(","))
}

/// Returns the URL that shows two runs as they are, without translating the faults of either.
pub(crate) fn of_pair(first: &Scenario, second: &Scenario) -> String {
    let source = if second.interventions.len() > first.interventions.len() { 2 } else { 1 };
    format!("{}?faults={source}&exact=yes", of_scenarios(&[first, second]))
}

/// Returns the URL of the overview.
pub(crate) fn overview() -> String {
    format!("{COMPARE_PAGE}{OVERVIEW}")
}

/// Returns the overview's fragment with a cell selected. `cell` is an id such as `2pc.F1`.
pub(crate) fn overview_of_cell(cell: &str) -> String {
    format!("{OVERVIEW}?cell={cell}")
}

/// Returns the URL that selects a cell in the full fault matrix.
pub(crate) fn matrix_cell(cell: &str) -> String {
    format!("{}?cell={cell}", run_url(Screen::Table, "2pc-commit"))
}

/// Returns the id of the cell that the overview's fragment selects.
pub(crate) fn selected_cell(fragment: &str) -> Option<String> {
    unfollowed::value(fragment, "cell").map(String::from)
}

/// Returns the URL of the table of isolation levels.
pub(crate) fn isolation_table() -> String {
    format!("{}?{ISOLATION}", overview())
}

/// Returns the URL of the costs of a commit with 2 to 32 participants in one data centre, relative
/// to the site's root.
pub(crate) fn cost_url(participants: usize) -> String {
    format!(
        "{COMPARE_PAGE}{OVERVIEW}?table=cost&n={}&network=centre&count=outcome",
        participants.clamp(cost::FEWEST.into(), cost::MOST.into())
    )
}

/// Returns the settings in a fragment's query, such as `shards=2`.
fn pairs(fragment: &str) -> impl Iterator<Item = &str> {
    fragment.split_once('?').unwrap_or_default().1.split('&')
}

/// Returns whether a fragment opens the table of isolation levels.
pub(crate) fn is_isolation_table(fragment: &str) -> bool {
    names_overview(fragment) && pairs(fragment).any(|it| it.eq_ignore_ascii_case(ISOLATION))
}

fn level_cell_id(cell: LevelCell) -> String {
    format!("{}.{}", cell.level.variant(), cell.anomaly.id())
}

/// Returns the fragment that selects a cell in the table of isolation levels.
pub(crate) fn isolation_of_cell(cell: LevelCell) -> String {
    format!("{OVERVIEW}?{ISOLATION}&shards={}&cell={}", cell.shards, level_cell_id(cell))
}

/// Returns the cell that a fragment selects in the table of isolation levels. An invalid setting
/// gets its default.
pub(crate) fn isolation_cell(fragment: &str) -> LevelCell {
    let value = |key| pairs(fragment).find_map(|it| it.strip_prefix(key));
    let shards = value("shards=").and_then(|it| it.parse().ok());
    let shards = shards.filter(|it| LevelCell::SHARDS.contains(it)).unwrap_or(1);

    let named = |id: &str| {
        let mut cells = LevelCell::all().into_iter();
        cells.find(|it| it.shards == shards && level_cell_id(*it).eq_ignore_ascii_case(id))
    };
    value("cell=")
        .and_then(named)
        .or_else(|| named(FIRST_LEVEL_CELL))
        .expect("the first cell exists")
}

/// Returns the URL that opens a cell's search on the Check page, with one crash and one recovery.
pub(crate) fn isolation_check(cell: LevelCell) -> String {
    let mut settings = SearchSettings::of_anomaly(cell.anomaly);
    (settings.budget.crashes, settings.budget.recoveries) = (1, 1);
    check(PLAY_PAGE, &Link::new(cell.example()).code(), &settings.query())
}

/// Returns whether a fragment opens the overview when it is given to the Compare page.
pub(crate) fn is_overview(fragment: &str) -> bool {
    is_blank(fragment) || names_overview(fragment)
}

/// Returns whether a fragment names the overview explicitly.
pub(super) fn names_overview(fragment: &str) -> bool {
    fragment.strip_prefix(OVERVIEW).is_some_and(|rest| rest.is_empty() || rest.starts_with('?'))
}

/// Returns whether a comparison plays when it opens. It does not if its URL names a position, a
/// presentation or a batch, or has an error that the user must read.
pub(crate) fn autoplays(fragment: &str) -> bool {
    let (_, query) = fragment.split_once('?').unwrap_or_default();
    let (address, complaints) = Address::parse(fragment);
    let has_position = query.split('&').any(|pair| pair.starts_with("at="));
    !has_position && !address.presented && address.batch.is_none() && complaints.is_empty()
}

/// Returns whether a fragment holds a comparison.
pub(crate) fn matches(fragment: &str) -> bool {
    fragment.contains(COMPARE_ROUTE)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn names(address: &Address) -> Vec<&'static str> {
        let runs = address.lineup.runs().iter();
        runs.map(|run| run.info().variant_of(&run.options).id).collect()
    }

    #[test]
    fn an_address_is_what_it_holds() {
        for text in [
            "#/compare/2pc-coordinator-crash,3pc,paxos-commit",
            "#/compare/2pc-abort,2pc-pa?at=12&by=phase",
            "#/compare/3pc,2pc-coordinator-crash?faults=2&view=diagram",
            "#/compare/2pc-abort,3pc?at=3&screen=present&title=Who+waits,+and+why?+50%25+%26+more",
            "#/compare/2pc-abort,3pc?title=Loss+10%2520%25",
            "#/compare/2pc-abort,3pc?by=fault&runs=10000&latency=5-to-15&crash=0&loss=7",
        ] {
            let (address, complaints) = Address::parse(text);
            assert_eq!(complaints, Vec::<String>::new(), "{text}");
            assert_eq!(address.to_string(), text);
        }
    }

    #[test]
    fn choices_of_their_own_travel_along() {
        let (address, _) = Address::parse("#/compare/2pc-abort,3pc-commit");
        assert_eq!(names(&address), ["2pc", "3pc"]);
        let again = Address::parse(&address.to_string());
        assert_eq!(again, (address, vec![]));
    }

    #[test]
    fn what_cannot_be_read_is_told_and_the_rest_is_shown() {
        let (address, complaints) = Address::parse("#/compare/2pc-abort,rubbish,3pc");
        assert_eq!(names(&address), ["2pc", "3pc"]);
        assert!(complaints.len() == 1 && complaints[0].starts_with("“rubbish” was skipped"));
        let (_, complaints) = Address::parse("#/compare/2pc%2Dabort,bl%C3%B6d");
        assert!(complaints.len() == 1 && complaints[0].starts_with("“blöd” was skipped"));
        for empty in
            ["", "#/compare/", "#/compare/,,", "#/compare/rubbish", "#/compare/1,?faults=9"]
        {
            let (address, _) = Address::parse(empty);
            assert!(address.lineup.runs().len() >= 2, "{empty}");
        }
        let (many, complaints) = Address::parse("#/compare/2pc,2pc,2pc,3pc,3pc,3pc");
        assert_eq!((many.lineup.runs().len(), complaints.len()), (4, 1));
    }

    #[test]
    fn a_run_alone_gets_another_protocol_beside_it() {
        assert_eq!(names(&Address::parse("#/compare/2pc-abort").0), ["2pc", "3pc"]);
        assert_eq!(names(&Address::parse("#/compare/saga-refused").0).len(), 2);
    }

    #[test]
    fn many_runs_of_one_protocol_need_no_other() {
        let (address, _) = Address::parse("#/compare/2pc-abort?runs=1000");
        assert_eq!(names(&address), ["2pc"]);
        assert_eq!(Address::parse(&address.to_string()), (address, vec![]));
    }

    #[test]
    fn an_address_asks_for_colours_and_is_that_of_the_same_comparison() {
        for text in ["#/compare/2pc-abort,3pc", "#/compare/2pc-abort,3pc?at=3&title=a?theme=dark"] {
            let (address, _) = Address::parse(text);
            for theme in Theme::ALL {
                let themed = in_theme(&address, theme);
                assert_eq!(theme_of(&themed), theme, "{themed}");
                assert_eq!(Address::parse(&themed), (address.clone(), vec![]));
            }
        }
    }

    #[test]
    fn only_a_url_without_a_list_of_runs_is_the_overview() {
        assert!(["", "#/compare", "#/compare?cell=2pc.F1"].into_iter().all(is_overview));
        assert!(!["#/compare/", "#/compare/2pc,3pc", "#/lab/2pc"].into_iter().any(is_overview));
    }

    #[test]
    fn a_comparison_autoplays_unless_its_url_asks_for_something_else() {
        assert!(autoplays("#/compare/2pc-abort,3pc?by=phase&title=flat=1"));
        for rest in ["?at=0", "?by=phase&at=3", "?screen=present", "?runs=1000", ",rubbish"] {
            assert!(!autoplays(&format!("#/compare/2pc-abort,3pc{rest}")), "{rest}");
        }
    }

    #[test]
    fn a_setting_that_cannot_be_read_gets_a_notice() {
        for setting in ["faults=2…", "faults=3", "at=4|label", "by=phas", "fau", "runs=1000[1]"] {
            let (_, complaints) = Address::parse(&format!("#/compare/3pc,2pc-abort?{setting}"));
            assert_eq!(complaints, [crate::routes::ignored_setting(setting)]);
        }
    }

    #[test]
    fn values_are_case_insensitive() {
        let url = "#/compare/2pc,3pc?by=Phase&view=DIAGRAM&screen=Present";
        assert_eq!(Address::parse(url), Address::parse(&url.to_lowercase()));
    }
}
