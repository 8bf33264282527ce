//! The larger cases of the refinement, which the gate leaves out.

use super::*;

#[test]
#[ignore = "sweep: `cargo test -- --ignored large_sweep` runs it"]
fn large_sweep_finds_that_more_processes_and_timeouts_refine_the_specification() {
    refines(run(NORMAL, 0, &[YES; 3]), faults(1, 1, 0, 0), &with_short_cut());
    refines(run(NORMAL, 1, &[YES]), faults(0, 0, 1, 1), &with_short_cut());
    refines(run(FASTER, 0, &[YES, YES]), faults(0, 0, 0, 2), &with_short_cut());
    for variant in [NORMAL, FASTER] {
        refines(as_the_paper_counts(variant), faults(0, 0, 0, 2), &with_short_cut());
    }

    let undisturbed = ["Decide: Commit", "Phase2b", "RMPrepare", "RMRcvCommitMsg"];
    refines(run(FASTER, 1, &[YES, YES]), faults(1, 0, 0, 0), &undisturbed);
}
