//! The `crash-map` block: the result of a crash at each moment of a run, as static HTML.

use std::fmt::Write as _;

use coordinator_engine::{
    analysis::narrate,
    scenario::{Draft, Link},
    simulate::simulate,
    trace::Trace,
};
use coordinator_explain::story::{CrashMap, Ending, Moment};
use coordinator_lab::TEMPLATES;
use serde::Deserialize;

use crate::{body::escaped, programs, references::TO_ROOT, runs::Runs};

const DEFAULT_PARTICIPANTS: u8 = 3;
const HELP: &str = "Time runs from left to right. Select a segment to watch a crash there. A map covers one order of \
                    events, and its widths are not probabilities.";

/// One or more maps under one caption.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct CrashMaps {
    pub(crate) caption: String,
    maps: Vec<Map>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Map {
    say: Option<String>,
    run: Option<String>,
    template: Option<String>,
    participants: Option<u8>,
    crash: String,
    #[serde(default)]
    restart: bool,
    /// The expected result of each segment, which keeps the surrounding text true.
    shows: Vec<String>,
}

impl CrashMaps {
    /// Computes and renders the maps. `caption` is HTML.
    pub(crate) fn html(&self, caption: &str, runs: &Runs) -> Result<String, String> {
        if self.maps.is_empty() {
            return Err("the block needs at least one `[[maps]]` table".into());
        }

        let mut maps = String::new();
        for (number, map) in (1..).zip(&self.maps) {
            maps += &map.html(runs).map_err(|why| format!("map {number}: {why}"))?;
        }

        Ok(format!(
            r#"<figure class="crash-maps"><div>{maps}<p class="may">{HELP}</p></div><figcaption>{caption}</figcaption></figure>"#
        ))
    }
}

impl Map {
    fn trace(&self, runs: &Runs) -> Result<Trace, String> {
        let trace = match (&self.run, &self.template, self.participants) {
            (Some(run), None, None) => (*runs.get(run).map_err(|why| why.to_string())?).clone(),
            (None, Some(name), participants) => {
                let template = TEMPLATES.iter().find(|it| it.id == name);
                let template =
                    template.ok_or_else(|| format!("the Lab has no template `{name}`"))?;
                let program = programs::parse(template.source)?;
                let draft =
                    Draft::of_program(&program, participants.unwrap_or(DEFAULT_PARTICIPANTS));
                simulate(&draft.build().map_err(|why| why.to_string())?)
            }
            _ => return Err("give either `run`, or `template` and optional `participants`".into()),
        };
        Ok(trace.with_shop_names())
    }

    fn html(&self, runs: &Runs) -> Result<String, String> {
        let trace = self.trace(runs)?;
        let map = CrashMap::of(&trace, &self.crash, self.restart).map_err(|why| why.to_string())?;
        let segments: Vec<&[Moment]> = map.moments.chunk_by(|a, b| a.result == b.result).collect();
        let results: Vec<&str> = segments.iter().map(|it| it[0].result.name()).collect();

        if results != self.shows {
            return Err(format!("the map shows {results:?}, but `shows` is {:?}", self.shows));
        }

        let (mut bar, mut edges) = (String::new(), String::new());
        for (index, moments) in segments.into_iter().enumerate() {
            let Moment { step, result, outcome, .. } = &moments[0];
            let (class, word) = look(*result, trace.scenario.info().family.info().has_steps);
            let (url, outcome) = (escaped(&self.url(&map, &trace, *step)?), escaped(outcome));
            let _ = write!(
                bar,
                r#"<li style="flex-grow:{}"><a class="{class}" href="{url}" title="{outcome}">{word}</a></li>"#,
                moments.len()
            );

            if index > 0 {
                let event = narrate::sentences(&trace, step - 1).into_iter().next();
                let event = escaped(&event.unwrap_or_default());
                let _ = write!(edges, "<li><b>{word}</b> from step {step}: {event}</li>");
            }
        }

        let setup = &trace.setup;
        let name = setup.named(&map.process).map_or(&*map.process, |id| setup.display_name(id));
        let then = if self.restart { "restarts at once" } else { "stays down" };
        let say =
            self.say.as_ref().map_or_else(String::new, |it| format!("<b>{}.</b> ", escaped(it)));
        Ok(format!(
            r#"<p>{say}If {} crashes and {then}:</p><ol class="map-bar">{bar}</ol><ul class="map-edges">{edges}</ul>"#,
            escaped(name)
        ))
    }

    /// Returns the page-relative URL of the run with a crash after `step`, paused at the crash.
    fn url(&self, map: &CrashMap, trace: &Trace, step: u32) -> Result<String, String> {
        let scenario = map.scenario(trace, step).map_err(|why| why.to_string())?;
        let link = Link { cursor: Some(step + 1), ..Link::new(scenario) };
        let fragment = link.shareable().ok_or("the run is too long for a link")?;
        Ok(match self.template {
            Some(_) => format!("{TO_ROOT}lab.html#/lab/{}", link.code()),
            None => format!("{TO_ROOT}{fragment}"),
        })
    }
}

/// Returns the CSS class and the label of a result.
const fn look(result: Ending, is_saga: bool) -> (&'static str, &'static str) {
    match result {
        Ending::Committed => ("is-commit", if is_saga { "Completes" } else { "Commits" }),
        Ending::Aborted => ("is-abort", if is_saga { "Rolls back" } else { "Aborts" }),
        Ending::Blocked => ("is-blocked", "Blocks"),
        Ending::Violated | Ending::Anomaly => ("is-violation", "Goes wrong"),
        Ending::Parked => ("is-doubt", "Needs an operator"),
        Ending::Undecided => ("is-doubt", "Unfinished"),
        Ending::ReadOnly => ("is-abort", "Read-only"),
        Ending::Mixed => ("is-abort", "Mixed"),
        _ => ("is-doubt", "Unknown"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn html(map: &str) -> Result<String, String> {
        let block: CrashMaps =
            toml::from_str(&format!("caption = ''\n[[maps]]\n{map}")).expect("it is valid");
        block.html("", &Runs::default())
    }

    /// Returns the result of the run behind each link.
    fn linked(html: &str, route: &str) -> Vec<Ending> {
        let codes = html.split(route).skip(1).filter_map(|rest| rest.split('"').next());
        let links = codes.map(|code| Link::parse(code).expect("the link opens"));
        links.map(|link| Ending::of_run(&simulate(&link.scenario))).collect()
    }

    #[test]
    fn each_segment_links_to_a_run_with_its_result() {
        let map = "run = '2pc-commit'\ncrash = 'C'\nshows = ['aborted', 'blocked', 'committed']";
        let html = html(map).expect("the map is valid");
        assert_eq!(linked(&html, "#/play/"), [Ending::Aborted, Ending::Blocked, Ending::Committed]);
        assert!(html.contains("<b>Blocks</b> from step 2: Checkout sends VOTE-REQ to Inventory."));
    }

    #[test]
    fn a_template_links_to_the_lab() {
        let map = "template = '2pc'\ncrash = 'C'\nrestart = true\nshows = ['aborted', 'committed']";
        let html = html(map).expect("the map is valid");
        assert_eq!(linked(&html, "lab.html#/lab/"), [Ending::Aborted, Ending::Committed]);
    }

    #[test]
    fn errors_name_the_map_and_the_problem() {
        for (map, error) in [
            ("run = '2pc-commit'\ncrash = 'C'", r#"shows ["aborted", "blocked", "committed"]"#),
            ("run = '2pc-commit'\ncrash = 'Q'", "unknown process `Q`"),
            ("template = 'none'\ncrash = 'C'", "no template `none`"),
            ("run = '2pc-commit'\ntemplate = '2pc'\ncrash = 'C'", "either `run`"),
        ] {
            let found = html(&format!("{map}\nshows = []")).expect_err("the map is invalid");
            assert!(found.starts_with("map 1: ") && found.contains(error), "{found}");
        }
    }
}
