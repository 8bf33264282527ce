//! Opens the stored links and runs. `tests/e2e/stored-data.test.mjs` covers the settings that only a page reads.

mod published;

use std::collections::BTreeMap;

use coordinator_engine::{
    scenario::{Link, Scenario},
    simulate::{is_recorded, simulate},
};
use coordinator_learn::tour::Tour;
use coordinator_saga::Attachment;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::{
    releases::{Release, parse, releases_with},
    subset::missing,
};

/// A line of `runs.jsonl`: one run in each of its formats.
#[derive(Deserialize)]
struct Run {
    #[serde(default)]
    names: Vec<String>,
    text: Option<String>,
    file: Value,
    link: String,
    steps: u32,
}

/// A line of `spellings.jsonl`: a run of a user's program, whose link has the source.
#[derive(Deserialize)]
struct ProgramRun {
    name: String,
    steps: u32,
    link: String,
}

/// The links in `site.json`.
#[derive(Deserialize)]
struct Site {
    links: BTreeMap<String, String>,
    /// The content of each link's attachment, by the name of the link.
    #[serde(default)]
    attachments: BTreeMap<String, Value>,
}

fn site(release: &Release) -> Site {
    parse(&release.text("site.json"))
}

fn lecture() -> Scenario {
    Scenario::from_json(&Release::of("e5ffda5").text("lecture.json")).expect("the file opens")
}

/// Opens the run at the end of a URL of any page.
fn run_in(url: &str) -> Link {
    let code = url.split('?').next().and_then(|path| path.rsplit('/').next());
    Link::parse(code.expect(url)).expect(url)
}

#[test]
fn links_files_and_library_names_open_the_same_runs() {
    for run in
        releases_with("runs.jsonl").iter().flat_map(|release| release.rows::<Run>("runs.jsonl"))
    {
        let title = run.file["title"].to_string();
        let scenario = Scenario::from_json(&run.file.to_string()).expect(&title);
        assert_eq!(missing(&run.file, &parse(&scenario.to_json())), None, "{title}");

        let link = Link::parse(&run.link).expect(&title);
        assert_eq!(link.scenario, scenario, "{title}");
        let trace = simulate(&scenario);
        assert_eq!((trace.len(), Some(trace.digest())), (run.steps, link.check), "{title}");

        let mut untitled = run.file;
        untitled.as_object_mut().expect("a file is an object").remove("title");
        if let Some(text) = run.text {
            let scenario = Scenario::from_text(&text).expect(&title);
            assert_eq!(missing(&untitled, &parse(&scenario.to_json())), None, "{title}");
            assert_eq!(simulate(&scenario).digest(), trace.digest(), "{title}");
        }
        for name in run.names {
            assert_eq!(simulate(&run_in(&name).scenario).digest(), trace.digest(), "{name}");
        }
    }
}

#[test]
fn runs_of_programs_keep_their_digest_in_every_spelling() {
    for release in releases_with("spellings.jsonl") {
        for ProgramRun { name, steps, link } in release.rows("spellings.jsonl") {
            let link = Link::parse(&link).expect(&name);
            let trace = simulate(&link.scenario);
            assert_eq!((trace.len(), Some(trace.digest())), (steps, link.check), "{name}");
        }
    }
}

#[test]
fn every_run_in_a_link_of_the_site_opens_and_keeps_its_digest() {
    for release in releases_with("site.json") {
        let links = site(&release).links;
        let routes = links.values().filter_map(|url| url.split('?').next()?.split_once("#/"));
        let lists = routes.filter_map(|(_, route)| Some(route.split_once('/')?.1));
        // A comparison lists several runs, and may also name protocols.
        let codes = lists.flat_map(|list| list.split(',')).filter(|code| code.starts_with('1'));

        let mut digests = 0;
        for code in codes {
            let link = Link::parse(code).expect(code);
            if let Some(digest) = link.check {
                assert_eq!(simulate(&link.scenario).digest(), digest, "{code}");
                digests += 1;
            }
        }
        assert!(digests > 0, "no link of {} has a digest", release.commit);
    }
}

#[test]
fn shared_links_keep_their_run_position_and_notes() {
    let release = Release::of("e5ffda5");
    let (links, lecture) = (site(&release).links, lecture());
    assert_eq!(missing(&parse(&release.text("lecture.json")), &parse(&lecture.to_json())), None);
    let play = run_in(&links["play"]);
    assert_eq!((play.cursor, play.check), (Some(9), Some(simulate(&lecture).digest())));
    assert_eq!(play.scenario, lecture);
    assert_eq!(run_in(&links["embed"]).scenario, lecture);
}

#[test]
fn shared_links_keep_their_recording_or_workflow_model() {
    let all = releases_with("site.json").into_iter().filter(|it| it.commit != "e5ffda5");
    for release in all {
        let links = site(&release).links;
        let [recording, saga] = ["recording", "saga"].map(|name| run_in(&links[name]));
        assert!(is_recorded(&recording.scenario));
        assert!(saga.scenario.program.as_ref().is_some_and(|it| it.workflow().is_some()));
    }
}

#[test]
fn shared_links_keep_their_design_or_script() {
    let links = site(&Release::of("00fc7335")).links;
    let [design, script] = ["design", "script"].map(|name| run_in(&links[name]));
    for link in [&design, &script] {
        assert_eq!(Some(simulate(&link.scenario).digest()), link.check);
    }
    assert!(design.scenario.design().is_some());

    let file: Value = parse(&script.scenario.to_json());
    let text = "cash = $100; T1: r(cash for update) w(cash = cash - 80 if cash >= 80); T2: r(cash); order: T2 T1";
    assert_eq!((file["script"].as_str(), script.cursor), (Some(text), Some(5)));
}

#[test]
fn a_shared_link_keeps_its_changed_rule() {
    let link = run_in(&site(&Release::of("61d0cad4")).links["changedRule"]);
    assert_eq!(link.scenario.options, run_in("m4-aborts-alone").scenario.options);
    assert_eq!(Some(simulate(&link.scenario).digest()), link.check);
}

#[test]
fn saga_links_keep_their_run_and_attachment() {
    let mut count = 0;
    for Site { links, attachments } in releases_with("site.json").iter().map(site) {
        for (name, content) in attachments {
            let link = run_in(&links[&name]);
            assert_eq!(Some(simulate(&link.scenario).digest()), link.check, "{name}");
            let (_, code) = links[&name].split_once("?review=").expect(&name);
            let attachment = Attachment::decode(code).expect(&name);
            assert_eq!(missing(&content, &json!(attachment)), None, "{name}");
            count += 1;
        }
    }
    assert!(count > 0, "no link has an attachment");
}

#[test]
fn a_task_link_keeps_its_run_goal_faults_and_text() {
    for release in releases_with("site.json") {
        let run =
            if release.commit == "e5ffda5" { lecture() } else { run_in("2pc-commit").scenario };
        let links = site(&release).links;
        let code = links["task"].rsplit(['#', '/']).next().expect("the link has a code");
        let tour = Tour::parse(code).expect("the link opens");
        let (_, task) = tour.tasks().next().expect("it has a task");
        assert_eq!((&*task.goal, &*tour.scenes[0].text), ("down(p1)", "Stop p1 & explain “why”."));
        assert_eq!(task.may, ["crash"]);
        assert_eq!(task.block().expect("the task is valid").1, run);
    }
}
