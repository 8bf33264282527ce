//! Explanations, narration, crash maps and exports of designs' runs.

use coordinator_design::{Design, MarkKind, PATTERNS, Ruling, SearchLimits, pattern_source};
use coordinator_engine::{
    analysis::narrate,
    scenario::{Fault, Intervention, Scenario, Trigger},
    simulate::{design_scenario, simulate, witness_scenario},
    trace::Trace,
};
use coordinator_explain::{
    export::{self, Format},
    story::{Advice, CrashMap, Ending, Explanation, MovedCrash, design_story},
};
use coordinator_protocols::protocol::ProcessSet;

/// Words of the other protocol families and of the shop.
const FOREIGN: [&str; 14] = [
    "saga",
    "commit",
    "abort",
    "compensat",
    "vote",
    "in doubt",
    "participant",
    "coordinator",
    "orchestrator",
    "checkout",
    "inventory",
    "customer",
    "$30",
    "transaction",
];

fn parse(source: &str) -> Design {
    Design::parse(source).expect("it is valid")
}

/// Returns the run of the first broken rule, after checking that it has the search's headline.
fn finding(design: &Design) -> Trace {
    let report = design.search(SearchLimits::default(), &mut |_| {}).expect("it runs");
    let mut rulings = report.rules.iter().enumerate();
    let Some((rule, Ruling::Broken(witness))) =
        rulings.find(|it| matches!(it.1, Ruling::Broken(_)))
    else {
        panic!("{} has no bug", design.title())
    };
    let trace = simulate(&witness_scenario(design, rule, witness).expect("it replays"));
    let told = Explanation::about(&trace, &[&design.rules()[rule].name]);
    assert_eq!(
        (told.result, told.outcome),
        (Ending::Violated, witness.tell(design, rule).headline)
    );
    trace
}

/// Returns the run with each kind of fault in its first steps.
fn disturbed(trace: &Trace) -> Vec<Trace> {
    let mut faults = Vec::new();
    for it in trace.messages.iter().take(3) {
        let (message, [from, to]) = (it.named(), [it.from, it.to].map(ProcessSet::one));
        let kinds = [
            Fault::Drop(message),
            Fault::Duplicate(message),
            Fault::Delay { message, ticks: 500 },
            Fault::Crash(it.from),
            Fault::Fail { process: it.from, times: 1 },
            Fault::Cut { from, to, both_ways: true },
        ];
        faults.extend(
            kinds.map(|fault| Intervention { trigger: Trigger::Step(it.sent_in + 1), fault }),
        );
    }
    let run = |fault| {
        let mut draft = trace.scenario.draft();
        draft.interventions.push(fault);
        Some(simulate(&draft.build().ok()?))
    };
    faults.into_iter().filter_map(run).collect()
}

fn assert_told_as_a_design(design: &Design, trace: Trace) {
    let trace = &trace.with_shop_names();
    let told = Explanation::of(trace);
    assert!(
        told.beats.iter().flat_map(|it| it.first_step..=it.last_step).eq(1..=trace.len()),
        "{told}"
    );
    assert!(told.beats.iter().all(|it| it.title != "Error" && it.caption.ends_with('.')), "{told}");
    assert!(told.cause.iter().all(|it| (1..=trace.len()).contains(&it.step)), "{told}");
    assert_eq!(Advice::of(trace), Advice::default());

    let mut texts = vec![told.to_string(), narrate::end(trace)];
    texts.extend(
        [Format::Mermaid, Format::PlantUml, Format::ShiViz, Format::Csv].map(|it| it.write(trace)),
    );
    let picture = Format::Animation.write(trace);
    let shown = picture.split('<').filter(|it| it.starts_with("text") || it.starts_with("title"));
    texts.extend(shown.filter_map(|it| Some(it.split_once('>')?.1.into())));
    let text = texts.join("\n").to_lowercase().replace(&design.title().to_lowercase(), "");
    let own = format!(
        "{:?} {:?}",
        design.roles(),
        design.handlers().iter().map(|it| &it.name).collect::<Vec<_>>()
    );
    // The quoted texts after the title are the design's labels, words and rules.
    let quoted = design.source().split('"').skip(3).step_by(2);
    let own = quoted.fold(own, |all, text| all + " " + text).to_lowercase();
    for line in text.lines().map(|it| it.trim().trim_start_matches("participant ")) {
        assert!(
            FOREIGN.iter().all(|it| own.contains(it) || !line.contains(it)),
            "{}: {line}",
            design.title()
        );
    }
}

#[test]
fn no_run_of_a_pattern_is_described_as_another_kind_of_protocol() {
    for pattern in PATTERNS {
        let fix = parse(pattern.fix);
        let calm = simulate(&design_scenario(&fix));
        assert_eq!(Ending::of_run(&calm), Ending::Holds, "{}", pattern.id);
        let bugs = pattern.bugs.iter().map(|it| parse(it.source)).map(|it| (finding(&it), it));
        for (trace, design) in bugs.chain([(calm, fix)]) {
            for trace in disturbed(&trace).into_iter().chain([trace]) {
                assert_told_as_a_design(&design, trace);
            }
        }
    }
}

#[test]
fn a_replayed_finding_has_the_diagnosis_and_the_marks_of_the_search() {
    for bug in PATTERNS.iter().flat_map(|pattern| pattern.bugs) {
        let design = parse(bug.source);
        for (rule, ruling) in design
            .search(SearchLimits::default(), &mut |_| {})
            .expect("it runs")
            .rules
            .iter()
            .enumerate()
        {
            let Ruling::Broken(witness) = ruling else { continue };
            let trace = simulate(&witness_scenario(&design, rule, witness).expect("it replays"));

            let stories =
                [design_story(&trace).expect("it is a design"), witness.tell(&design, rule)];
            let [replayed, found] = stories.map(|story| {
                // The simulator may deliver a reply just before its caller crashes, which moves that mark.
                let marks = story.marks.into_iter().filter(|mark| mark.kind != MarkKind::Crash);
                (story.diagnosis, marks.map(|mark| (mark.lines, mark.text)).collect::<Vec<_>>())
            });
            assert_eq!(replayed, found, "{}", design.title());
        }
    }
}

#[test]
fn a_dual_write_breaks_its_rule_only_if_the_crash_falls_between_the_writes() {
    let trace = finding(&parse(pattern_source("outbox-dual-write").expect("it exists")));
    let titles: Vec<_> = Explanation::of(&trace).beats.into_iter().map(|it| it.title).collect();
    assert_eq!(titles, ["place", "Crash", "Restart"]);
    assert_eq!(design_story(&trace).expect("it is a design").unsent[0].act, 3);

    let map = MovedCrash::of(&trace).expect("it has one crash").map().expect("it is valid");
    let broken = map.moments.iter().filter(|it| it.result != Ending::Holds);
    assert_eq!(
        broken.map(|it| (it.step, it.harm.as_deref())).collect::<Vec<_>>(),
        [(2, Some("Rule broken"))]
    );
}

#[test]
fn a_crash_that_is_assumed_away_gets_no_verdict() {
    let source = r#"design 1 "T" assume no crashes
        role Note { saved a = 0 once "go" { a = 1; a = 2 } } eventually "Done": Note.a == 2"#;
    let trace = simulate(&design_scenario(&parse(source)));
    let map = CrashMap::of(&trace, "Note", true).expect("it is a role");
    assert!(!map.moments.is_empty() && map.moments.iter().all(|it| it.result == Ending::Unknown));
    assert!(Format::Mermaid.write(&trace).contains("participant r1 as Note"));
}

#[test]
fn exports_of_code_are_true_or_refused() {
    let trace = finding(&parse(PATTERNS[0].bugs[0].source));
    assert!(export::tla(&trace.scenario, None).is_err() && export::sql(&trace).is_err());
    let test = Format::RustTest.write(&trace);
    assert!(test.contains("Ending::Violated") && !test.contains("check("), "{test}");
    let run = Scenario::from_text(&trace.scenario.to_text()).expect("it is a run");
    assert_eq!(Ending::of_run(&simulate(&run)), Ending::Violated);
}

#[test]
fn a_finding_explains_its_own_rule_although_another_breaks_earlier() {
    let source = r#"design 1 "T" role App { saved a = 0 once "go" { a = 1; a = 2 } }
        always "Later": App.a < 2 always "Earlier": App.a < 1"#;
    assert_eq!(Explanation::of(&finding(&parse(source))).outcome, "“Later” is broken: App.a is 2.");
}
