//! Hooks that connect the state to timers, the URL, the keyboard, media queries, storage and the
//! worker.
//!
//! Hooks observe the state and dispatch actions. They contain no simulation logic.

mod small_runs;
pub(crate) mod tab_memory;
pub mod target;
pub mod use_address;
pub mod use_auto_dismiss;
pub(crate) mod use_crash_map;
pub mod use_directory;
pub mod use_element_size;
pub mod use_fault_matrix;
pub(crate) mod use_fix;
pub mod use_focus_on_navigation;
pub mod use_focus_rescued;
pub mod use_gestures;
pub mod use_goal_words;
pub mod use_hash_change;
pub mod use_job;
pub mod use_kept_visit;
pub mod use_keys;
pub mod use_listener;
pub(crate) mod use_pasted_link;
pub mod use_playback;
pub mod use_popover_open;
pub(crate) mod use_progress;
pub mod use_recent_runs;
pub mod use_reduced_motion;
pub(crate) mod use_remembered_details;
pub(crate) mod use_safeguard;
pub(crate) mod use_safety;
pub mod use_search;
mod use_sliced;
pub mod use_smaller_case;
pub mod use_theme;
pub mod use_title;
pub(crate) mod use_twins;
pub mod use_worker;
