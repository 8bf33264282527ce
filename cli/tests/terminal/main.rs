//! The command line as its users meet it: started, read, and judged by its exit status.

mod bad_input;
mod base_url;
mod batch;
mod compare;
mod completions;
mod cost;
mod explain;
mod export;
mod heard;
mod kits;
mod lab;
mod list;
mod manual;
mod package;
mod participants;
mod program;
mod reduction;
mod run;
mod saga;
mod samples;
mod search;
mod spec;
mod typed_input;
mod verdict;
