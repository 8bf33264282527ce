//! Parses and builds every URL of the application. Each other page has a submodule.
//!
//! A playground URL is `#/<screen>/<run>?<query>`. The run is whatever [`Link::parse`] reads: a
//! code, or a name of the library. Nothing here touches the browser.
//!
//! In `#/check/NAME`, a name that is both a protocol and a library run means the run.

pub(crate) mod compare;
pub(crate) mod design;
pub(crate) mod embed;
pub(crate) mod lab;
pub(crate) mod learn;
pub mod link;
pub(crate) mod program;
#[cfg(test)]
mod run_kinds;
pub(crate) mod saga;
pub mod theme;
pub(crate) mod twin;
pub(crate) mod variants;

use std::fmt::{self, Display, Formatter};

use coordinator_engine::{
    explore::SearchSettings,
    scenario::{FIRST, Link, LinkError},
};
use coordinator_input::{is_link, repair_link};

/// The playground.
pub(crate) const PLAY_PAGE: &str = "index.html";
/// The Compare page, relative to the site root.
pub(crate) const COMPARE_PAGE: &str = "compare.html";
/// The fragment prefix of a comparison.
pub(crate) const COMPARE_ROUTE: &str = "#/compare/";
/// The home page of Learn.
pub(crate) const LEARN_PAGE: &str = "learn/index.html";
/// The search page.
pub(crate) const SEARCH_PAGE: &str = "learn/search.html";
/// The fragment that reopens the run that this tab showed last.
pub(crate) const RESUME_ROUTE: &str = "#/resume";
/// The Lab page.
pub(crate) const LAB_PAGE: &str = "lab.html";
/// The fragment prefix of a Lab program.
pub(crate) const LAB_ROUTE: &str = "#/lab/";
/// The fragment prefix of a Lab stage.
pub(crate) const STAGE_ROUTE: &str = "#/stage/";

/// The fragment prefix of a Python or JavaScript program in the Lab.
pub(crate) const PROGRAM_ROUTE: &str = "#/program/";
/// The fragment of the Lab's saga view. A slash and the id of a template may follow.
pub(crate) const SAGA_ROUTE: &str = "#/saga";
/// The fragment of the Lab's design view. A slash and the id of a pattern may follow.
const DESIGN_ROUTE: &str = "#/design";
/// The fragment prefix of a custom task, which redirects to the task's own page.
const TASK_ROUTE: &str = "#/task/";

/// The embed page, relative to the site root.
pub(crate) const EMBED_PAGE: &str = "embed.html";
/// The fragment prefix of an embedded run.
pub(crate) const EMBED_ROUTE: &str = "#/embed/";

/// The query of a new check, which searches every combination of votes.
const ALL_VOTES: &str = "votes=all";

/// The suffix of a `#/play/` URL that starts playback.
pub(crate) const AUTOPLAY: &str = "?autoplay";

/// Returns the URL that compares the run `code` with another protocol.
pub(crate) fn comparison(code: &str) -> String {
    format!("{COMPARE_PAGE}{COMPARE_ROUTE}{code}")
}

/// Returns the URL that opens a screen from another page. Play reopens the tab's last run.
pub(crate) fn entry_url(screen: Screen) -> String {
    let fragment = if screen == Screen::Play { RESUME_ROUTE.into() } else { screen.url(FIRST.id) };
    format!("{PLAY_PAGE}{fragment}")
}

/// Returns the URL that opens the run `code` on a screen, from another page.
pub(crate) fn run_url(screen: Screen, code: &str) -> String {
    format!("{PLAY_PAGE}{}{code}", screen.route())
}

/// Returns whether a fragment asks for the tab's last run.
pub(crate) fn is_resume(fragment: &str) -> bool {
    fragment == RESUME_ROUTE
}

/// Returns the URL that checks a run with the settings in `query`. `base` is the playground's URL.
pub(crate) fn check(base: &str, code: &str, query: &str) -> String {
    format!("{base}{}{code}?{query}", Screen::Check.route())
}

/// Returns the fragment of the first run. Unlike [`Link::address`], this does not link in the
/// library.
pub(crate) fn first_run(screen: Screen, cursor: u32) -> String {
    let run = format!("{}{}", screen.route(), FIRST.id);
    if cursor == 0 { run } else { format!("{run}@{cursor}") }
}

/// Returns the name or code in a `#/play/` fragment.
pub(crate) fn played_run(fragment: &str) -> Option<&str> {
    fragment.strip_prefix(Screen::Play.route())
}

/// Returns the ID of the fault matrix cell that a fragment selects, such as `2pc.F1`.
pub(crate) fn table_cell(fragment: &str) -> Option<&str> {
    Some(fragment.split_once("cell=")?.1)
}

/// Returns the repaired fragment of a pasted text, or `None` if the text is not a link to this
/// application.
pub(crate) fn pasted_fragment(text: &str) -> Option<String> {
    let link = repair_link(text);
    if let Some(code) = learn::task_in(&link) {
        return Some(format!("{TASK_ROUTE}{code}"));
    }

    if !is_link(text) && text.trim().contains(char::is_whitespace) {
        return None;
    }
    link.find("#/").map(|start| link[start..].into())
}

/// Returns the fragment of a link, or the fragment that plays a bare code.
#[cfg(feature = "course")]
pub(crate) fn fragment_of(link: &str) -> String {
    pasted_fragment(link).unwrap_or_else(|| format!("{}{link}", Screen::Play.route()))
}

/// Returns whether a fragment selects nothing.
pub fn is_blank(fragment: &str) -> bool {
    matches!(fragment, "" | "#" | "#/")
}

/// A screen of the page.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Screen {
    /// Plays a run and injects faults.
    #[default]
    Play,
    /// Searches every schedule of a protocol.
    Check,
    /// The fault matrix: every protocol is searched under every class of faults.
    Table,
    /// Presents a run to an audience.
    Present,
}

impl Screen {
    /// All screens, in navigation order.
    pub(crate) const ALL: [Self; 4] = [Self::Play, Self::Check, Self::Table, Self::Present];

    /// Returns the screen's fragment prefix.
    pub(crate) const fn route(self) -> &'static str {
        match self {
            Self::Play => "#/play/",
            Self::Check => "#/check/",
            Self::Table => "#/table/",
            Self::Present => "#/present/",
        }
    }

    /// Returns the URL fragment that opens a run, given by name or code, on this screen. On Check
    /// that is a new check.
    pub(crate) fn url(self, run: &str) -> String {
        let url = format!("{}{run}", self.route());
        if self.has_query() { format!("{url}?{ALL_VOTES}") } else { url }
    }

    /// Returns the screen's link label.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Play => "Play",
            Self::Check => "Check",
            Self::Table => "Fault matrix",
            Self::Present => "Present",
        }
    }

    /// Describes the content of a copied link to this screen.
    pub(crate) const fn subject(self) -> &'static str {
        match self {
            Self::Play | Self::Present => "this run and step",
            Self::Check => "this check",
            Self::Table => "the fault matrix",
        }
    }

    /// Returns the main screen of this screen's group, which may be the screen itself.
    #[must_use]
    pub(crate) const fn section(self) -> Self {
        match self {
            Self::Play | Self::Present => Self::Play,
            Self::Check | Self::Table => Self::Check,
        }
    }

    /// Returns whether the screen plays a run.
    pub(crate) const fn plays(self) -> bool {
        matches!(self.section(), Self::Play)
    }

    /// Returns whether the screen's URL has a query with search settings.
    pub(crate) const fn has_query(self) -> bool {
        matches!(self.section(), Self::Check)
    }
}

/// A parsed URL.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Route {
    /// The screen.
    pub(crate) screen: Screen,
    /// The run, as [`Link::parse`] reads it.
    pub(crate) run: String,
    /// The text after the `?`: the settings of a search, or the choice of a twin.
    pub(crate) query: String,
}

impl Route {
    /// Parses a fragment or full URL. The screen defaults to Play.
    pub(crate) fn parse(address: &str) -> Self {
        Screen::ALL.into_iter().find_map(|screen| Self::of(screen, address)).unwrap_or_else(|| {
            let address = address.strip_suffix(AUTOPLAY).unwrap_or(address);
            let (run, query) = address.split_at(address.find(twin::MARK).unwrap_or(address.len()));
            let query = query.trim_start_matches('?').into();
            Self { screen: Screen::Play, run: run.into(), query }
        })
    }

    /// Returns the settings in the query, or `None` if the screen has no query.
    pub(crate) fn settings(&self) -> Option<SearchSettings> {
        self.screen.has_query().then(|| SearchSettings::of_query(&self.query))
    }

    /// Returns the twin that the query selects.
    pub(crate) fn twin(&self) -> Option<twin::TwinPlace> {
        if self.screen.plays() { twin::TwinPlace::of_query(&self.query) } else { None }
    }

    /// Returns the same route with a query that searches every combination of votes.
    #[must_use]
    pub(crate) fn with_all_votes(self) -> Self {
        let separator = if self.query.is_empty() { "" } else { "&" };
        Self { query: format!("{ALL_VOTES}{separator}{}", self.query), ..self }
    }

    /// Parses a route to a screen other than [`Screen::Play`]. The run defaults to the
    /// [first one](FIRST).
    fn of(screen: Screen, address: &str) -> Option<Self> {
        if screen == Screen::Play {
            return None;
        }

        let (_, rest) = address.split_once(screen.route().trim_end_matches('/'))?;
        let (code, query) = rest.split_once('?').unwrap_or((rest, ""));
        let has_run = !matches!(code, "" | "/");
        let code = if has_run { code.strip_prefix('/')? } else { FIRST.id };

        let run = format!("{}{code}", Screen::Play.route());
        let route = Self { screen, run, query: query.into() };
        Some(if has_run || !screen.has_query() { route } else { route.with_all_votes() })
    }
}

impl Display for Route {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let mark = if self.query.is_empty() { "" } else { "?" };
        match self.screen {
            Screen::Play => write!(f, "{}{mark}{}", self.run, self.query),
            screen => {
                let code = self.run.trim_start_matches(Screen::Play.route());
                write!(f, "{}{code}{mark}{}", screen.route(), self.query)
            }
        }
    }
}

/// Returns the URL to redirect to if the fragment belongs to another page: a custom task
/// (`#/task/`), a comparison (`#/compare/`), an embedded run (`#/embed/`) or a Lab program.
pub(crate) fn other_page(address: &str) -> Option<String> {
    if compare::names_overview(address) {
        return Some(format!("{COMPARE_PAGE}{address}"));
    }

    let behind = |route: &str| address.split_once(route).map(|(_, rest)| rest);
    let pages = [
        (COMPARE_PAGE, COMPARE_ROUTE),
        (EMBED_PAGE, EMBED_ROUTE),
        (LAB_PAGE, LAB_ROUTE),
        (LAB_PAGE, STAGE_ROUTE),
        (LAB_PAGE, PROGRAM_ROUTE),
        (LAB_PAGE, SAGA_ROUTE),
        (LAB_PAGE, DESIGN_ROUTE),
    ];
    behind(TASK_ROUTE)
        .map(learn::task)
        .or_else(|| {
            let mut pages = pages.into_iter();
            pages.find_map(|(page, route)| behind(route).map(|rest| format!("{page}{route}{rest}")))
        })
        .or_else(|| {
            let run = Route::parse(address).run;
            let code = run.split_once(Screen::Play.route()).map_or(&*run, |(_, code)| code);
            has_program(&run).then(|| format!("{LAB_PAGE}{LAB_ROUTE}{code}"))
        })
}

/// Returns the URL that plays a `#/play/` link, in the Lab if it contains a program.
pub(crate) fn of_any_run(link: &str) -> String {
    let url = format!(
        "{PLAY_PAGE}{}{}",
        Screen::Play.route(),
        link.trim_start_matches(Screen::Play.route())
    );
    other_page(&url).unwrap_or(url)
}

/// Returns the URL that opens a built-in protocol's run in Play and starts it.
pub(crate) fn watch(link: &Link) -> String {
    format!("{PLAY_PAGE}{}{AUTOPLAY}", link.address())
}

/// Returns whether a URL asks for playback to start.
pub(crate) fn is_autoplay(address: &str) -> bool {
    address.ends_with(AUTOPLAY)
}

/// Returns whether a run contains a Lab program or a recording, which the playground cannot play.
fn has_program(run: &str) -> bool {
    link::parse(run).is_err_and(|error| {
        !link::lacks_code(&error)
            && matches!(error, LinkError::Protocol(id) if id == "lab" || id == "program")
    })
}

/// The length at which a setting is truncated in a notice.
const MAX_QUOTED: usize = 40;

/// Returns the notice for a setting in a link that cannot be read.
pub(crate) fn ignored_setting(word: &str) -> String {
    let word: String = word.chars().take(MAX_QUOTED).collect();
    format!(
        "The setting “{word}” in this link is not valid, so it is ignored. Check that you copied the whole link."
    )
}

#[cfg(test)]
mod tests {
    use coordinator_engine::{program::Program, scenario::Draft};
    use coordinator_lab::TEMPLATES;

    use super::*;

    fn parsed(address: &str) -> (Screen, String, String) {
        let Route { screen, run, query } = Route::parse(address);
        (screen, run, query)
    }

    #[test]
    fn what_names_no_screen_is_a_run_to_play() {
        for address in ["", "2pc-commit", "#/play/2pc-commit@3", "#/checkers", "#/learn/1", "{}"] {
            assert_eq!(parsed(address), (Screen::Play, address.into(), String::new()));
        }
    }

    #[test]
    fn other_screens_have_a_run_and_a_query() {
        let run = || "#/play/2pc-commit".to_owned();
        assert_eq!(
            parsed("#/check/2pc-commit?crashes=2"),
            (Screen::Check, run(), "crashes=2".into())
        );
        assert_eq!(parsed("#/table/2pc-commit"), (Screen::Table, run(), String::new()));
        let whole = "https://example.org/x/#/check/2pc-commit";
        assert_eq!(parsed(whole), (Screen::Check, run(), String::new()));
    }

    #[test]
    fn a_screen_without_a_run_has_the_first_one() {
        for address in ["#/check", "#/check/", "#/check?crashes=2", "#/check/?crashes=2"] {
            let route = Route::parse(address);
            let run = format!("#/play/{}", FIRST.id);
            assert_eq!((route.screen, route.run), (Screen::Check, run), "{address}");
        }
    }

    #[test]
    fn a_route_is_its_address() {
        for address in [
            "#/play/2pc-commit@3",
            "#/play/2pc-commit@3?twin=2&step=1",
            "#/present/2pc-commit@3",
            "#/check/2pc-commit",
            "#/check/x1?crashes=2",
            "#/table/x1",
        ] {
            assert_eq!(Route::parse(address).to_string(), address);
        }
    }

    #[test]
    fn tasks_comparisons_and_texts_have_pages_of_their_own() {
        assert_eq!(other_page("#/task/1ab").as_deref(), Some("learn/task.html#1ab"));
        let comparison = other_page("#/compare/2pc-abort,3pc?at=3");
        assert_eq!(comparison.as_deref(), Some("compare.html#/compare/2pc-abort,3pc?at=3"));
        let frame = other_page("#/embed/2pc-commit?to=9");
        assert_eq!(frame.as_deref(), Some("embed.html#/embed/2pc-commit?to=9"));
        assert_eq!(other_page("#/lab/3pc").as_deref(), Some("lab.html#/lab/3pc"));
        assert_eq!(other_page("#/play/2pc-commit"), None);
    }

    #[test]
    fn a_run_of_a_program_leads_to_the_lab() {
        let program = Program::parse(TEMPLATES[0].source).expect("a template is right");
        let run = Draft::of_program(&program, 2).build().expect("it takes two participants");
        let code = Link::new(run).code();
        let lab = Some(format!("lab.html#/lab/{code}"));
        assert_eq!(other_page(&format!("#/play/{code}")), lab);
    }

    #[test]
    fn a_pasted_link_gives_its_repaired_fragment() {
        for (text, expected) in [
            ("<https://example.org/#/play/2pc-\ncommit>.", Some("#/play/2pc-commit")),
            ("example.org/#/check/3pc?async.", Some("#/check/3pc?async")),
            ("(https://example.org/learn/task.html?fbclid=1#1a~1b)", Some("#/task/1a~1b")),
            ("# See https://example.org/#/play/m1\nprotocol: 2pc", None),
            ("https://example.org/learn/index.html#recap", None),
        ] {
            assert_eq!(pasted_fragment(text).as_deref(), expected, "{text}");
        }
    }

    #[test]
    fn every_screen_has_a_route_of_its_own() {
        for screen in Screen::ALL {
            let address = format!("{}x1", screen.route());
            assert_eq!(Route::parse(&address).screen, screen);
        }
    }
}
