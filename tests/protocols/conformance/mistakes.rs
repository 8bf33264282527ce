//! Each mistake violates its listed property in its library run, and the same run is safe without the mistake.

use coordinator_engine::{
    analysis::verdict::{Ruling, Verdict},
    registry::ProtocolId,
    scenario::Scenario,
    simulate::simulate,
};
use coordinator_explain::story::{Ending, Explanation};
use coordinator_tests::library;

#[test]
fn each_mistake_violates_its_listed_property_and_the_same_run_is_safe_without_the_mistake() {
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
fn a_mistake_that_belongs_to_another_presumption_is_rejected_with_an_error_that_names_it() {
    let wrong = library("m6-no-collecting-record");
    let error = wrong.draft().with_option("presumption", 1).build().expect_err("it makes no sense");
    assert!(error.to_string().contains("M6"), "{error}");
}

#[test]
fn a_mistake_is_rejected_in_a_variant_that_lacks_the_rule_that_it_changes() {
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
fn the_mistake_of_counting_a_missing_vote_as_yes_still_aborts_on_a_no_vote() {
    let vote = "the 1st message from p1 to C";
    let run = format!("protocol: 2pc\nmistake: m32\nonce {vote} is in flight: drop {vote}");

    assert_eq!(ending(&format!("{run}\nvotes: yes, yes")), Ending::Committed);
    assert_eq!(ending(&format!("{run}\nvotes: yes, no")), Ending::Aborted);
}

#[test]
fn the_mistake_of_committing_alone_on_a_timeout_also_applies_without_a_termination_protocol() {
    let run = library("m31-commits-alone").to_text();
    assert_eq!(ending(&format!("{run}termination: nobody")), Ending::Violated);
}

#[test]
fn an_explanation_does_not_say_that_a_leader_kept_the_votes_that_it_ignored() {
    let told = Explanation::of(&simulate(&library("m35-ignores-reported-votes"))).to_string();
    assert!(told.contains("but proposed Abort instead"), "{told}");
    assert!(!told.contains("the same votes") && !told.contains("kept each vote"), "{told}");
}
