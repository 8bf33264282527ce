//! Tests that the protocols and the checker agree with the literature and with the simulated runs.

mod abstractions;
mod anomalies;
mod broadcast_order;
mod contract;
mod cost;
mod custom;
mod disk;
mod endless;
mod examples;
#[cfg(not(playground))]
mod full_check;
mod goal_expressions;
mod job;
mod mistakes;
mod model;
mod monitor;
mod production;
mod program;
mod protocol;
mod reductions;
mod refinement;
mod regressions;
mod replicated;
mod role_states;
mod schedule;
#[path = "../../oracles/second_opinion/lib.rs"]
#[cfg_attr(playground, allow(dead_code, reason = "most of its users are left to the gate"))]
mod second_opinion;
mod templates;
mod timer_lengths;
mod trusted;
mod verdict_table;
mod vocabulary;
mod writes;
