//! Runs two-phase commit with a coordinator crash, and explains why the participants block.
//!
//! Run it with `cargo run -p coordinator-core --example explain`.

use std::error::Error;

use coordinator_core::{
    analysis::verdict::Verdict,
    protocol::ProcessId,
    protocols::ProtocolId,
    scenario::{Draft, Fault, Link, Trigger},
    simulate::simulate,
    story::{Ending, Explanation},
};

fn main() -> Result<(), Box<dyn Error>> {
    // The coordinator has every vote, but crashes before it logs its decision.
    let coordinator = ProcessId(0);
    let protocol = ProtocolId::named("2pc").ok_or("no such protocol")?;
    let scenario = Draft::new(protocol, 3)
        .with(Trigger::BeforeWrite { process: coordinator, nth: 1 }, Fault::Crash(coordinator))
        .build()?;

    let trace = simulate(&scenario);
    let explanation = Explanation::of(&trace);
    println!("{explanation}");
    assert_eq!(explanation.result, Ending::Blocked);

    // The run is safe, although no participant can finish.
    let verdict = Verdict::at(&trace, trace.len());
    assert!(verdict.violated().is_none());
    assert_eq!(verdict.blocked.len(), 3);

    // Append the address to the URL of the site to open the same run.
    let address = Link::new(scenario.clone()).address();
    println!("Link: {address}");
    assert_eq!(Link::parse(&address)?.scenario, scenario);
    Ok(())
}

#[test]
#[cfg_attr(playground, ignore)]
fn runs() -> Result<(), Box<dyn Error>> {
    main()
}
