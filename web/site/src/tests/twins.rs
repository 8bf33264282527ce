//! Tests the figures that show two runs which some processes cannot tell apart.

use std::rc::Rc;

use coordinator_engine::{event::Event, trace::Trace};
use coordinator_explain::story::Ending;
use coordinator_protocols::protocol::{Decision, Note, Purpose};

use super::{Block, Kind, Piece, Runs, SITE};

/// Returns every event of a process with its time. Message ids are left out, since they count the
/// messages of other processes too.
fn view(trace: &Trace, observer: &str) -> Vec<String> {
    let id = trace.setup.named(observer).expect(observer);
    let describe = |event: &Event| match event {
        Event::Sent { message, .. } | Event::Received { message, .. } => {
            let message = &trace.messages[message.index()];
            format!("{} from {:?} to {:?}", message.name, message.from, message.to)
        }
        _ => format!("{event:?}"),
    };

    let mut seen = Vec::new();
    for step in 0..trace.len() {
        let own = trace.events_of(step).iter().filter(|event| event.process() == Some(id));
        seen.extend(own.map(|event| format!("{:?}: {}", trace.at(step + 1), describe(event))));
    }
    seen
}

/// Asserts that the observers see the same in a task's first pair of runs, and returns the runs.
fn twins(slug: &str, observers: &[&str]) -> [Rc<Trace>; 2] {
    let mut tasks = SITE.0.pages.iter().filter(|(page, _)| page.kind == Kind::Task);
    let (_, body) = tasks.find(|(page, _)| page.slug == slug).expect(slug);
    let pair = body.pieces.iter().find_map(|piece| {
        let Piece::Block(block, _) = piece else { return None };
        let Block::Run(figure) = &**block else { return None };
        Some([&figure.run, figure.beside.as_ref()?])
    });
    let pair = pair.expect("the task has a figure with `beside`");
    let runs = pair.map(|run| Runs::default().get(run).expect(run));

    for observer in observers {
        assert_eq!(view(&runs[0], observer), view(&runs[1], observer), "{slug}: {observer}");
    }
    runs
}

#[test]
fn participants_cannot_tell_a_commit_from_an_abort() {
    let runs = twins("coordinator-failure", &["p1", "p2"]);

    for (run, decision) in runs.iter().zip([Decision::Commit, Decision::Abort]) {
        let logged = run.events.iter().find_map(|event| match event {
            Event::Wrote { name, purpose: Purpose::Decision, .. } => Some(&**name),
            _ => None,
        });
        assert_eq!((logged, Ending::of_run(run)), (Some(decision.name()), Ending::Blocked));
    }
}

#[test]
fn a_participant_cannot_tell_a_partition_from_crashes() {
    let endings = twins("partition", &["p2"]).map(|run| Ending::of_run(&run));
    assert_eq!(endings, [Ending::Violated, Ending::Aborted]);
}

#[test]
fn an_orchestrator_cannot_tell_a_lost_command_from_a_lost_reply() {
    let is_charge =
        |event: &&Event| matches!(event, Event::Noted { note: Note::Applied { step: 1, .. }, .. });
    let runs = twins("idempotency", &["O"]);
    assert_eq!(runs.map(|run| run.events.iter().filter(is_charge).count()), [1, 2]);
}
