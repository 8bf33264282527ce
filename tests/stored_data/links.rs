//! Opens the recorded links, files and progress. `tests/e2e/stored-data.test.mjs` covers what needs the site.

use std::{collections::BTreeMap, fs};

use coordinator_core::{
    scenario::{Link, Scenario},
    simulate::{is_recorded, simulate},
};
use coordinator_design::{Design, pattern_source};
use coordinator_learn::{
    progress::{Change, Record},
    task_link::TaskLink,
};
use coordinator_saga::Attachment;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::{
    fixtures::{
        Release, V0_1_2, V0_1_3, V0_1_4, V0_1_5, V0_1_6, V0_1_7, V0_1_8, V0_1_9, V0_1_10, V0_1_11,
        V0_1_12, V0_1_13, parse, releases_with,
    },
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

/// The links and the local storage in `site.json`.
#[derive(Deserialize)]
struct Site {
    links: BTreeMap<String, String>,
    local: BTreeMap<String, String>,
    /// The content of each link's attachment, by the name of the link.
    #[serde(default)]
    attachments: BTreeMap<String, Value>,
}

fn site(release: &Release) -> Site {
    parse(&release.text("site.json"))
}

fn lecture(release: &Release) -> Scenario {
    Scenario::from_json(&release.text("lecture.json")).expect("the file opens")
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

/// The verdicts of these runs are not frozen, because the release misjudged some of them.
#[test]
fn runs_of_programs_keep_their_digest_in_every_spelling() {
    for ProgramRun { name, steps, link } in V0_1_12.rows("spellings.jsonl") {
        let link = Link::parse(&link).expect(&name);
        let trace = simulate(&link.scenario);
        assert_eq!((trace.len(), Some(trace.digest())), (steps, link.check), "{name}");
    }
}

#[test]
fn shared_links_keep_their_run_position_and_notes() {
    let (links, lecture) = (site(&V0_1_2).links, lecture(&V0_1_2));
    assert_eq!(missing(&parse(&V0_1_2.text("lecture.json")), &parse(&lecture.to_json())), None);
    let play = run_in(&links["play"]);
    assert_eq!((play.cursor, play.check), (Some(9), Some(simulate(&lecture).digest())));
    assert_eq!(play.scenario, lecture);
    assert_eq!(run_in(&links["embed"]).scenario, lecture);
}

#[test]
fn shared_links_keep_their_recording_or_workflow_model() {
    for release in
        [V0_1_3, V0_1_4, V0_1_5, V0_1_6, V0_1_7, V0_1_8, V0_1_9, V0_1_10, V0_1_11, V0_1_12, V0_1_13]
    {
        let links = site(&release).links;
        let [recording, saga] = ["recording", "saga"].map(|name| run_in(&links[name]));
        for link in [&recording, &saga] {
            assert_eq!(Some(simulate(&link.scenario).digest()), link.check);
        }
        assert!(is_recorded(&recording.scenario));
        assert!(saga.scenario.program.as_ref().is_some_and(|it| it.workflow().is_some()));
    }
}

#[test]
fn shared_links_keep_their_design_or_script() {
    let links = site(&V0_1_5).links;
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
    let link = run_in(&site(&V0_1_10).links["changedRule"]);
    assert_eq!(link.scenario.options, run_in("m4-aborts-alone").scenario.options);
    assert_eq!(Some(simulate(&link.scenario).digest()), link.check);
}

#[test]
fn patterns_keep_their_ids_and_their_released_sources_compile() {
    for release in releases_with("designs") {
        for entry in fs::read_dir(release.path("designs")).expect("the folder exists") {
            let path = entry.expect("the folder is readable").path();
            if path.extension().is_none_or(|extension| extension != "design") {
                continue;
            }

            let id = path.file_stem().and_then(|it| it.to_str()).expect("the name is an id");
            assert!(pattern_source(id).is_some(), "{id}");

            let source = fs::read_to_string(&path).expect(id);
            assert_eq!(Design::parse(&source).err(), None, "{id}");
        }
    }
}

#[test]
fn saga_links_keep_their_run_and_attachment() {
    let mut count = 0;
    for Site { links, attachments, .. } in releases_with("site.json").iter().map(site) {
        for (name, content) in attachments {
            let link = run_in(&links[&name]);
            assert_eq!(Some(simulate(&link.scenario).digest()), link.check, "{name}");
            let (_, code) = links[&name].split_once(Attachment::QUERY).expect(&name);
            let attachment = Attachment::decode(code).expect(&name);
            assert_eq!(missing(&content, &json!(attachment)), None, "{name}");
            count += 1;
        }
    }
    assert!(count > 0, "no link has an attachment");
}

#[test]
fn a_task_link_keeps_its_run_goal_faults_and_text() {
    let commit = || run_in("2pc-commit").scenario;
    for (release, run) in [(V0_1_2, lecture(&V0_1_2)), (V0_1_3, commit()), (V0_1_4, commit())] {
        let links = site(&release).links;
        let code = links["task"].rsplit(['#', '/']).next().expect("the link has a code");
        let task = TaskLink::parse(code).expect("the link opens");
        assert_eq!((&*task.goal, &*task.text), ("down(p1)", "Stop p1 & explain “why”."));
        assert_eq!(task.may, ["crash"]);
        assert_eq!(task.block().expect("the task is valid").1, run);
    }
}

#[test]
fn progress_keeps_every_exercise_card_answer_and_program() {
    for release in releases_with("site.json") {
        let local = site(&release).local;
        for text in [&release.text("coordinator-progress.json"), &local["coordinator-learn"]] {
            let record = Record::parse(text).expect("the progress opens");
            assert_eq!(missing(&parse(text), &parse(&record.text())), None);
        }
    }
    let undo = &site(&V0_1_2).local["coordinator-learn-change"];
    assert_eq!(missing(&parse(undo), &json!(parse::<Change>(undo))), None);
}
