//! Checks two-phase commit: it passes the full check, but one crash can block it.
//!
//! Run it with `cargo run -p coordinator-core --example check`.

use std::error::Error;

use coordinator_core::{
    explore::Goal, job::Job, protocols::ProtocolId, scenario::Draft, simulate::simulate,
};

fn main() -> Result<(), Box<dyn Error>> {
    let protocol = ProtocolId::named("2pc").ok_or("no such protocol")?;
    let scenario = Draft::new(protocol, 2).build()?;

    // By default, a job looks for a violated property under many kinds of fault.
    let mut job = Job::check(scenario.clone()).start()?;
    job.assert_passes();

    let report = job.report().check;
    println!("{}", report.search.sentence);
    for claim in &report.search.claims {
        println!("  - {claim}");
    }
    for property in &report.properties {
        println!("  {:<8}{}", property.id, property.result.name());
    }

    // A fault or a goal selects a single search.
    let mut job = Job::check(scenario).crashes(1).goal(Goal::Blocked).start()?;

    // A job can also work in slices, so that its caller can show progress or stop it.
    while !job.advance(10_000) {
        println!("{} states so far", job.progress().states);
    }
    let witness = job.witness().ok_or("no run blocks")?;
    println!("\n{}\n{}", witness.why, witness.scenario.to_text());

    // A witness is an ordinary scenario.
    let trace = simulate(&witness.scenario);
    assert!(!trace.blocked_at(trace.len()).is_empty());
    Ok(())
}

#[test]
#[cfg_attr(playground, ignore)]
fn runs() -> Result<(), Box<dyn Error>> {
    main()
}
