//! The cost formulas for a failure-free commit, most of which are Gray and Lamport's.

use alloc::format;

use super::options::{Config, Learners, Machines};
use crate::protocol::{Case, Configuration, Convention, Costs, Formula, Initiator};

/// Returns the formulas that apply to a case, if any.
pub(super) fn costs(case: &Case) -> Costs {
    let config = Config::of(&case.options);
    if config.mistake.is_some() {
        return Costs::without(
            "There is no published formula for a protocol with an implementation \
                        mistake.",
        );
    }
    if case.no_votes + case.read_only > 0 {
        return Costs::without("Paxos Commit has formulas only if every participant votes YES.");
    }
    let is_like_2pc =
        (config.machines, config.initiator) == (Machines::Replicated, Initiator::Coordinator);
    if is_like_2pc && case.convention != Convention::GrayLamport {
        return started_by_leader(case, config);
    }
    if case.convention != Convention::GrayLamport {
        return Costs::without(
            "Outside Gray and Lamport's counting convention, Paxos Commit has formulas only if its \
             machines are replicated and the coordinator starts the commit.",
        );
    }

    let by_participant = config.initiator == Initiator::Participant;
    let mut costs = writes(case, config);
    if !by_participant {
        costs.remark = Some(
            "Gray and Lamport give a message count only for a commit that is started by one participant. Here all \
                participants prepare at once. For that case, the paper says only that the commit waits for two disk \
                writes in sequence.",
        );
    } else if config.machines == Machines::Separate {
        costs.remark = Some(
            "Gray and Lamport's formulas apply only when the leader shares a machine with an acceptor.",
        );
    } else {
        costs.messages = Some(messages(case, config));
        costs.delays = Some(delays(case, config));
    }

    costs
}

/// Returns our own formulas. The leader asks N participants, each of which tells F+1 acceptors. Then
/// either F of those tell the leader, which tells everyone, or all F+1 tell everyone.
fn started_by_leader(case: &Case, config: Config) -> Costs {
    let n = case.participants;
    let f = u32::from(config.faults);

    let messages = match (config.learners, f) {
        (Learners::Leader, 1) => Formula::new("4N+1", format!("4·{n}+1"), 4 * n + 1),
        (Learners::Leader, _) => {
            Formula::new("N(F+3)+F", format!("{n}·({f}+3)+{f}"), n * (f + 3) + f)
        }
        (Learners::Participants, 1) => Formula::new("5N", format!("5·{n}"), 5 * n),
        (Learners::Participants, _) => {
            Formula::new("N(2F+3)", format!("{n}·(2·{f}+3)"), n * (2 * f + 3))
        }
    };
    let reports_to_leader = config.learners == Learners::Leader && f > 0;

    let mut costs = writes(case, config);
    if f == 1 {
        costs.forced_writes = Some(Formula::new("N+2", format!("{n}+2"), n + 2));
    }
    Costs {
        messages: Some(messages),
        delays: Some(Formula::constant(3 + u32::from(reports_to_leader))),
        ..costs
    }
}

fn messages(case: &Case, config: Config) -> Formula {
    let n = case.participants;
    let f = u32::from(config.faults);

    match (config.learners, config.machines) {
        (Learners::Leader, Machines::Shared | Machines::Separate | Machines::Replicated) => {
            Formula::new("(N+1)(F+3)−4", format!("({n}+1)·({f}+3)−4"), (n + 1) * (f + 3) - 4)
        }
        (Learners::Leader, Machines::Colocated) => {
            Formula::new("N(F+3)−3", format!("{n}·({f}+3)−3"), n * (f + 3) - 3)
        }
        (Learners::Participants, Machines::Shared | Machines::Separate | Machines::Replicated) => {
            Formula::new("2NF+3N−1", format!("2·{n}·{f}+3·{n}−1"), 2 * n * f + 3 * n - 1)
        }
        (Learners::Participants, Machines::Colocated) => {
            Formula::new("(N−1)(2F+3)", format!("({n}−1)·(2·{f}+3)"), (n - 1) * (2 * f + 3))
        }
    }
}

/// Returns five delays, or four with co-location, and one fewer for the faster variant. Small cases
/// need fewer: with F = 0 the only acceptor is on the leader's machine; a sole participant has no
/// others to ask; and with two co-located participants and F = 1, each shares a machine with the
/// acceptor that hears from it last.
fn delays(case: &Case, config: Config) -> Formula {
    let colocated = config.machines == Machines::Colocated;
    let begin = u32::from(!colocated);
    let ask_and_vote = if case.participants == 1 { 0 } else { 2 };
    let answer_and_tell = match (case.participants, config.faults, colocated) {
        (1, _, true) => 0,
        (_, 0, _) | (2, 1, true) => 1,
        _ if config.learners == Learners::Participants => 1,
        _ => 2,
    };
    Formula::constant(begin + ask_and_vote + answer_and_tell)
}

fn writes(case: &Case, config: Config) -> Costs {
    let n = case.participants;
    let f = u32::from(config.faults);

    // The others prepare after the initiator, unless there are none.
    let one_by_one = u32::from(config.initiator == Initiator::Participant && n > 1);
    Costs {
        forced_writes: Some(Formula::new("N+F+1", format!("{n}+{f}+1"), n + f + 1)),
        write_delays: Some(Formula::constant(2 + one_by_one)),
        ..Costs::default()
    }
}
