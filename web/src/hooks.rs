//! Hooks that connect the state to timers, the URL, the keyboard, media queries, storage and the
//! worker.
//!
//! Hooks observe the state and dispatch actions. They contain no simulation logic.

mod small_runs;
pub(crate) mod tab_memory;
pub(crate) mod target;
pub mod use_address;
pub(crate) mod use_auto_dismiss;
pub(crate) mod use_crash_map;
pub(crate) mod use_directory;
pub(crate) mod use_element_size;
pub(crate) mod use_fault_matrix;
pub(crate) mod use_fix;
pub(crate) mod use_focus_on_navigation;
pub(crate) mod use_focus_rescued;
pub(crate) mod use_gestures;
pub(crate) mod use_goal_words;
pub(crate) mod use_hash_change;
pub(crate) mod use_job;
pub(crate) mod use_kept_visit;
pub(crate) mod use_keys;
pub(crate) mod use_listener;
pub(crate) mod use_pasted_link;
pub(crate) mod use_playback;
pub(crate) mod use_popover_open;
pub(crate) mod use_progress;
pub(crate) mod use_recent_runs;
pub(crate) mod use_reduced_motion;
pub(crate) mod use_remembered_details;
pub(crate) mod use_safeguard;
pub(crate) mod use_safety;
pub(crate) mod use_search;
mod use_sliced;
pub(crate) mod use_smaller_case;
pub mod use_theme;
pub(crate) mod use_title;
pub(crate) mod use_twins;
pub(crate) mod use_worker;
