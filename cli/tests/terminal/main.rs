//! The command line as its users meet it: started, read, and judged by its exit status.

mod advice;
mod answers;
mod bad_input;
mod base_url;
mod batch;
mod compare;
mod completions;
mod cost;
mod design;
mod dispatch;
mod endless;
mod explain;
mod export;
mod fault_sentences;
mod folders;
mod heard;
mod help;
#[cfg(unix)]
#[path = "../../../tests/compatibility/kit_files.rs"]
mod kit_files;
mod kits;
mod lab;
mod list;
mod manual;
mod numbers;
mod package;
mod participants;
mod pasted;
mod program;
mod reduction;
mod repeated_settings;
mod rule_choices;
mod rules;
mod run;
mod run_kinds;
mod saga;
mod samples;
mod script;
mod search;
mod several;
mod spec;
mod strict;
mod timing;
mod typed_input;
mod verdict;
mod wording;
