//! The exercises of Learn, and the code that grades them.
//!
//! A page is Markdown with interactive blocks, such as a prediction or a goal to reach; see
//! `web/site/WRITING.md`. The site generator uses this crate to verify each block, and the live
//! page uses it to grade the learner's answers.
//!
//! ```
//! use coordinator_engine::simulate::simulate;
//! use coordinator_learn::{blocks::Break, run};
//!
//! let task: Break = toml::from_str(r#"
//!     start = "2pc-commit"
//!     goal = "blocked(p1) and down(C) and faults <= 1"
//!     solution = "2pc-coordinator-crash"
//! "#)?;
//! let solution = run::read(task.solution.as_deref().unwrap_or_default())?;
//! assert!(task.judge(&simulate(&solution))?.is_solved());
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

pub mod blocks;
pub mod course;
pub mod directory;
pub mod drill;
pub mod edit;
pub mod hand_in;
pub mod homework;
pub mod judge;
mod link_code;
pub mod missed_goal;
pub mod program_task;
pub mod progress;
mod question;
pub mod run;
mod settings;
pub mod solution;
pub mod stage;
pub mod submissions;
pub mod task;
pub mod tour;
mod words;
mod wrong_guess;
