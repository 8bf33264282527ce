//! The headings under which the help lists the options. All others are under "Options".

pub(super) const SCENARIO: &str = "Scenario";
pub(super) const FAULTS: &str = "Faults";
pub(super) const SEARCH: &str = "Search";
pub(super) const FAILURES: &str = "Failures";
pub(super) const BOUNDS: &str = "Bounds";
pub(super) const BOUNDS_OF_FINDING: &str = "Bounds of --finding";
pub(super) const DEFINITION: &str = "Definition";
pub(super) const PROGRAM: &str = "Program";
pub(super) const CODE: &str = "Code";
pub(super) const LAB_PROGRAMS: &str = "Lab programs";
pub(super) const SAGA_DEFINITIONS: &str = "Saga definitions";
