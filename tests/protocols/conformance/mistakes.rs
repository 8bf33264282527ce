//! Each mistake breaks what the catalogue says, by its schedule; without it the same schedule does
//! no harm.

use coordinator_core::{
    analysis::verdict::{Ruling, Verdict},
    protocols::ProtocolId,
    scenario::Scenario,
    simulate::simulate,
    story::{Ending, Explanation},
};
use coordinator_tests::library;

#[test]
fn each_mistake_breaks_what_it_is_said_to_break_and_only_it_does() {
    for protocol in ProtocolId::all() {
        for mistake in protocol.info().mistakes {
            let wrong = library(mistake.scenario);
            let trace = simulate(&wrong);
            assert!(trace.refused.is_empty(), "{}: {:?}", mistake.id, trace.refused);
            let verdict = Verdict::at(&trace, trace.len());
            let broken = verdict.property(mistake.breaks).expect("it is judged");
            assert_eq!(broken.ruling, Ruling::Violated, "{} breaks {}", mistake.id, mistake.breaks);

            let right = wrong.draft().with_option("mistake", 0).build().expect("it is valid");
            let trace = simulate(&right);
            assert!(trace.refused.is_empty(), "{}: {:?}", mistake.id, trace.refused);
            let verdict = Verdict::at(&trace, trace.len());
            assert!(verdict.violated().is_none(), "{}: {:?}", mistake.id, verdict.violated());
        }
    }
}

#[test]
fn a_mistake_of_another_presumption_is_refused_with_a_sentence() {
    let wrong = library("m6-no-collecting-record");
    let error = wrong.draft().with_option("presumption", 1).build().expect_err("it makes no sense");
    assert!(error.to_string().contains("M6"), "{error}");
}

#[test]
fn a_mistake_is_refused_without_the_rule_that_it_breaks() {
    for (variant, mistake) in [("2pc-pc", "m33"), ("3pc-course", "m34"), ("3pc-naive", "m34")] {
        let text = format!("protocol: {variant}\nmistake: {mistake}");
        let error = Scenario::from_text(&text).expect_err("the variant lacks the rule");
        assert!(error.to_string().contains(&mistake.to_uppercase()), "{error}");
    }
}

fn ending(text: &str) -> Ending {
    Ending::of_run(&simulate(&Scenario::from_text(text).expect("it is valid")))
}

#[test]
fn silence_counts_as_yes_but_does_not_outweigh_a_no() {
    let vote = "the 1st message from p1 to C";
    let run = format!("protocol: 2pc\nmistake: m32\nonce {vote} is in flight: drop {vote}");

    assert_eq!(ending(&format!("{run}\nvotes: yes, yes")), Ending::Committed);
    assert_eq!(ending(&format!("{run}\nvotes: yes, no")), Ending::Aborted);
}

#[test]
fn a_participant_that_asks_nobody_still_times_out_and_commits_alone() {
    let run = library("m31-commits-alone").to_text();
    assert_eq!(ending(&format!("{run}termination: nobody")), Ending::Violated);
}

#[test]
fn a_leader_that_ignores_the_votes_is_not_said_to_repeat_them() {
    let told = Explanation::of(&simulate(&library("m35-ignores-reported-votes"))).to_string();
    assert!(told.contains("but proposed Abort instead"), "{told}");
    assert!(!told.contains("the same votes") && !told.contains("kept each vote"), "{told}");
}
