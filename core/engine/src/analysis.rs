//! Analyses of a trace: costs, property verdicts and narration.

pub mod causal_past;
pub mod commit_point;
pub mod consequences;
pub mod costs;
pub mod doubt;
pub mod formulas;
pub mod help;
pub mod history;
pub mod narrate;
pub mod pre_commits;
pub mod saga_progress;
pub mod script_warning;
pub mod shortage;
pub mod stored_votes;
pub mod verdict;
pub mod workflow_progress;
