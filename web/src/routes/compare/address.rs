//! The URL of runs side by side.

use coordinator_engine::{
    registry::ProtocolId,
    scenario::{
        Draft, Link, Scenario,
        query::{decoded, escaped, unescaped},
    },
};
use coordinator_explain::compare::{FaultList, Lock, MOST_RUNS, as_variant};

use super::{
    lineup::{self, Lineup},
    origins,
    settings::Settings,
    unfollowed::{self, Unfollowed},
};
use crate::routes::{COMPARE_PAGE, COMPARE_ROUTE, lab, theme::Theme};

/// The default comparison.
const FIRST: &str = "2pc-coordinator-crash,3pc,paxos-commit-replicated";
/// The number of participants if no run specifies it.
const PARTICIPANTS: u8 = 3;

/// A parsed comparison URL.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Address {
    /// The runs.
    pub(crate) lineup: Lineup,
    /// The index of the current row.
    pub(crate) row: usize,
    /// The rule by which cursors are synchronised.
    pub(crate) lock: Lock,
    /// Whether sequence diagrams are shown instead of network views.
    pub(crate) diagram: bool,
    /// Whether presentation mode is on.
    pub(crate) presented: bool,
    /// The batch settings, if a batch is requested.
    pub(crate) batch: Option<Settings>,
}

impl Address {
    /// Returns the URL, relative to the site's root.
    pub(crate) fn url(&self) -> String {
        format!("{COMPARE_PAGE}{self}")
    }

    /// Parses a percent-encoded URL or fragment. Invalid parts are skipped, and a message is
    /// returned for each.
    pub(crate) fn parse(text: &str) -> (Self, Vec<String>) {
        let text = text.split_once(COMPARE_ROUTE).map_or("", |(_, rest)| rest);
        let (runs, query) = text.split_once('?').unwrap_or((text, ""));
        let value = |key: &str| {
            query.split('&').find_map(|pair| pair.split_once('=').filter(|it| it.0 == key))
        };
        let number = |key: &str| value(key).and_then(|(_, value)| value.parse::<usize>().ok());

        let lock = value("by")
            .and_then(|(_, id)| Lock::ALL.into_iter().find(|it| it.id().eq_ignore_ascii_case(id)));
        let faults = value("origins").and_then(|(_, text)| origins::parse(&decoded(text)));
        let has_origins = faults.is_some();
        let is_exact = value("exact").is_some_and(|(_, exact)| exact.eq_ignore_ascii_case("yes"));
        let (mut lineup, mut complaints) =
            lineup(&decoded(runs), number("faults").unwrap_or(1), faults, is_exact);
        let batch = Settings::of_query(query, lineup.faults_of());
        if lineup.is_alone() && batch.is_none() {
            lineup.add();
        }

        let title = value("title").map_or_else(String::new, |(_, title)| unescaped(title));
        if let Err(why) = lineup.set_title(&title) {
            complaints.push(format!("The title was ignored: {why}."));
        }

        let presented =
            value("screen").is_some_and(|(_, screen)| screen.eq_ignore_ascii_case("present"));
        let diagram = value("view").is_some_and(|(_, view)| view.eq_ignore_ascii_case("diagram"));
        let row = number("at").unwrap_or(0);
        let lock = lock.unwrap_or_default();

        let count = if runs.is_empty() { MOST_RUNS } else { decoded(runs).split(',').count() };
        let address = Self { lineup, row, lock, diagram, presented, batch };
        let unfollowed = unfollowed::first(text, |setting, key, value| {
            let is_followed = match key {
                "origins" => has_origins,
                "faults" => value.parse().is_ok_and(|nth| (1..=count).contains(&nth)),
                _ => address.follows(key, value),
            };
            let is_rate = matches!(key, "runs" | "crash" | "loss" | "partition" | "recover")
                && batch.is_some();
            let is_clamped = is_rate && value.parse::<u32>().is_ok();
            let unfollowed = if is_clamped { Unfollowed::Clamped } else { Unfollowed::Ignored };
            (!is_followed).then(|| unfollowed(setting.into()))
        });
        complaints.extend(unfollowed.map(|setting| setting.notice()));
        (address, complaints)
    }

    /// Returns whether a setting of the view or of the batch has had its effect.
    fn follows(&self, key: &str, value: &str) -> bool {
        let is = |known: &str| value.eq_ignore_ascii_case(known);
        match key {
            "title" => true,
            "exact" => is("yes"),
            "at" => value.parse() == Ok(self.row),
            "by" => is(self.lock.id()),
            "view" => self.diagram,
            "screen" => self.presented,
            "theme" => Theme::ALL.into_iter().any(|theme| is(theme.name())),
            "loss" | "partition" if value == "0" => self.batch.is_some(),
            "per" if is("process") => self.batch.is_some(),
            "listed" if is("yes") => self.batch.is_some(),
            _ => {
                let written = self.batch.map_or_default(|batch| format!("?{batch}"));
                unfollowed::value(&written, key).is_some_and(is)
            }
        }
    }
}

/// Parses the list of runs, returning a message for each invalid one.
fn lineup(
    text: &str,
    source: usize,
    faults: Option<FaultList>,
    is_exact: bool,
) -> (Lineup, Vec<String>) {
    let text = if text.is_empty() { FIRST } else { text };
    let texts: Vec<&str> = text.split(',').collect();
    let source = source.checked_sub(1).filter(|it| *it < texts.len()).unwrap_or(0);

    let mut complaints = vec![];
    let model = read(texts[source]).unwrap_or_else(|why| {
        complaints.push(why);
        None
    });

    let mut runs = vec![];
    let mut place = 0;
    for (nth, text) in texts.iter().enumerate() {
        if nth == source {
            place = runs.len();
            runs.extend(model.clone());
            continue;
        }
        match other(text, model.as_ref()) {
            Ok(run)
                if !lineup::is_recorded_under(&run, model.as_ref().or_else(|| runs.first())) =>
            {
                complaints.push(complaint(
                    text,
                    "its recording does not cover the faults of this comparison",
                ));
            }
            Ok(run) => runs.push(run),
            Err(why) => complaints.push(why),
        }
    }

    if texts.len() > MOST_RUNS {
        complaints.push(format!("Only the first {MOST_RUNS} runs are compared."));
    }

    let place = if model.is_some() { place } else { 0 };
    let with_origins = faults.and_then(|faults| Lineup::with_faults(runs.clone(), place, faults));
    match with_origins.filter(Lineup::is_recorded).or_else(|| Lineup::new(runs.clone(), place)) {
        Some(mut lineup) => {
            if is_exact {
                lineup.keep_exact(&runs);
            }
            (lineup, complaints)
        }
        // No run could be parsed, so fall back to the default comparison.
        None => (lineup_of_first(), complaints),
    }
}

fn lineup_of_first() -> Lineup {
    let (lineup, complaints) = lineup(FIRST, 1, None, false);
    debug_assert!(complaints.is_empty(), "{complaints:?}");
    lineup
}

/// Parses a run that supplies faults.
pub(super) fn read(text: &str) -> Result<Option<Scenario>, String> {
    match lab::without_lab_program(text) {
        Ok(link) => match link.scenario.capabilities().can_compare() {
            Ok(()) => Ok(Some(link.scenario)),
            Err(why) => Err(format!("This run cannot be opened here, because {why}.")),
        },
        Err(why) => match ProtocolId::variant(text) {
            Some((protocol, _)) => {
                let plain = Draft::new(protocol, PARTICIPANTS);
                Ok(as_variant(&plain, text).and_then(|it| it.build().ok()))
            }
            None => Err(complaint(text, &why)),
        },
    }
}

/// Parses another run: either a full scenario, or a variant that inherits its other settings from
/// `model`.
fn other(text: &str, model: Option<&Scenario>) -> Result<Scenario, String> {
    let variant = model.and_then(|model| as_variant(model, text));
    if let Some(variant) = variant {
        let calm = Draft { interventions: vec![], ..variant };
        return calm.build().map_err(|why| complaint(text, &why.to_string()));
    }

    match read(text)? {
        Some(run) => Ok(run),
        None => Err(complaint(text, "it does not describe a valid run")),
    }
}

/// The length at which input is truncated in error messages.
const MOST_LETTERS: usize = 40;

fn complaint(text: &str, why: &str) -> String {
    let cut: String = text.chars().take(MOST_LETTERS).collect();
    let more = if cut.len() < text.len() { "…" } else { "" };
    format!("“{cut}{more}” was skipped: {why}.")
}

impl core::fmt::Display for Address {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        let source = self.lineup.source();
        let settings = &self.lineup.runs()[source];
        let interventions = self.lineup.faults_of().interventions.clone();
        let faults_of = Draft { interventions, ..settings.draft() }.build();
        let faults_of = faults_of.expect("the faults were translated to this run");

        let runs = self.lineup.runs().iter().enumerate().map(|(place, run)| {
            let id = run.info().variant_of(&run.options).id;
            if place == source {
                code(&faults_of)
            } else if self.lineup.is_exact() {
                code(&self.lineup.under(place).scenario)
            } else if as_variant(settings, id).as_ref() == Some(&**run) {
                id.into()
            } else {
                code(run)
            }
        });
        write!(f, "{COMPARE_ROUTE}{}", runs.collect::<Vec<String>>().join(","))?;

        let query = [
            (source > 0).then(|| format!("faults={}", source + 1)),
            origins::text(self.lineup.faults(), &faults_of).map(|text| format!("origins={text}")),
            self.lineup.is_exact().then(|| "exact=yes".into()),
            (self.row > 0).then(|| format!("at={}", self.row)),
            (self.lock != Lock::default()).then(|| format!("by={}", self.lock.id())),
            self.diagram.then(|| "view=diagram".into()),
            self.presented.then(|| "screen=present".into()),
            Some(self.lineup.title())
                .filter(|it| !it.is_empty())
                .map(|it| format!("title={}", escaped(it))),
            self.batch.map(|it| it.to_string()),
        ];
        let query: Vec<String> = query.into_iter().flatten().collect();
        if query.is_empty() { Ok(()) } else { write!(f, "?{}", query.join("&")) }
    }
}

/// Returns a run's name in the library, or else its code.
pub(super) fn code(run: &Scenario) -> String {
    Link::new(run.clone()).address().split_off("#/play/".len())
}
