//! The command line as its users meet it: started, read, and judged by its exit status.

mod bad_input;
mod batch;
mod compare;
mod cost;
mod export;
mod heard;
mod lab;
mod list;
mod participants;
mod run;
mod samples;
mod search;
mod spec;
mod typed_input;
mod verdict;
