//! Two-phase commit, presumed nothing: the coordinator logs its decision and resends it until every
//! participant has acknowledged it.
mod coordinator;

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use coordinator::{Body, Context, Process, Program, Table, role, serve};

#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "UPPERCASE")]
enum Phase {
    #[default]
    Initial,
    Wait,
    Commit,
    Abort,
    End,
}

#[derive(Debug, Default, Serialize, Deserialize)]
struct Coordinator {
    state: Phase,
    yes: BTreeSet<String>,
    no: BTreeSet<String>,
    /// The participants that have not acknowledged the decision.
    silent: BTreeSet<String>,
}

impl Process for Coordinator {
    const ROLE: &str = "coordinator";
    const STATES: Table = &[
        ("INITIAL", "not involved, presumes abort"),
        ("WAIT", "undecided"),
        ("COMMIT", "decided commit, keeps"),
        ("ABORT", "decided abort, keeps"),
        ("END", "not involved, presumes abort"),
    ];
    const TIMERS: Table<u8> = &[("votes", 1), ("acknowledgements", 1)];

    /// After a crash, resumes from the last log record.
    fn on_boot(&mut self, cx: &mut Context, log: &[Body]) {
        if logged(log, "end") {
            self.state = Phase::End;
        } else if !log.is_empty() {
            self.state = if logged(log, "commit") { Phase::Commit } else { Phase::Abort };
            self.silent = cx.nodes("participant");
            cx.resend(&self.silent, self.decision());
            cx.arm("acknowledgements");
        }
    }

    fn on_start(&mut self, cx: &mut Context) {
        self.state = Phase::Wait;
        cx.send(cx.nodes("participant"), "VOTE-REQ");
        cx.arm("votes");
    }

    fn on_message(&mut self, cx: &mut Context, src: &str, body: &Body) {
        match (body.kind.as_str(), self.state) {
            (vote @ ("YES" | "NO"), Phase::Wait) => {
                let voters = if vote == "YES" { &mut self.yes } else { &mut self.no };
                voters.insert(src.to_owned());
                if self.missing_votes(cx).is_empty() {
                    self.decide(cx);
                }
            }
            ("ACK", Phase::Commit | Phase::Abort) => {
                self.silent.remove(src);
                if self.silent.is_empty() {
                    self.end(cx);
                }
            }
            ("INQUIRY", state) if state != Phase::Wait => cx.send([src], self.decision()),
            _ => {}
        }
    }

    fn on_timeout(&mut self, cx: &mut Context, timer: &str, _again: bool) {
        match (timer, self.state) {
            ("votes", Phase::Wait) => self.decide(cx),
            ("acknowledgements", Phase::Commit | Phase::Abort) => {
                cx.resend(&self.silent, self.decision());
                cx.rearm("acknowledgements");
            }
            _ => {}
        }
    }

    fn awaits(&self, cx: &Context, timer: &str) -> BTreeSet<String> {
        if timer == "votes" { self.missing_votes(cx) } else { self.silent.clone() }
    }
}

impl Coordinator {
    fn missing_votes(&self, cx: &Context) -> BTreeSet<String> {
        &(&cx.nodes("participant") - &self.yes) - &self.no
    }

    fn decision(&self) -> &'static str {
        if self.state == Phase::Commit { "COMMIT" } else { "ABORT" }
    }

    fn decide(&mut self, cx: &mut Context) {
        cx.disarm("votes");
        self.silent = &cx.nodes("participant") - &self.no; // NO voters have already aborted
        if self.yes == cx.nodes("participant") {
            cx.force("commit");
            self.state = Phase::Commit;
        } else {
            cx.force("abort");
            self.state = Phase::Abort;
        }
        cx.send(&self.silent, self.decision());
        if self.silent.is_empty() {
            self.end(cx);
        } else {
            cx.arm("acknowledgements");
        }
    }

    fn end(&mut self, cx: &mut Context) {
        cx.disarm("acknowledgements");
        cx.append("end");
        self.state = Phase::End;
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "UPPERCASE")]
enum State {
    /// Has not voted YES, so its work is rolled back.
    #[default]
    Unknown,
    Initial,
    Preparing,
    Ready,
    Committed,
    Aborted,
}

#[derive(Debug, Default, Serialize, Deserialize)]
struct Participant {
    state: State,
}

impl Process for Participant {
    const ROLE: &str = "participant";
    const STATES: Table = &[
        ("UNKNOWN", "decided abort"),
        ("INITIAL", "undecided, locks"),
        ("PREPARING", "undecided, locks"),
        ("READY", "in doubt, locks"),
        ("COMMITTED", "decided commit"),
        ("ABORTED", "decided abort"),
    ];
    const TIMERS: Table<u8> = &[("request", 1), ("decision", 1)];

    fn on_boot(&mut self, cx: &mut Context, log: &[Body]) {
        if logged(log, "commit") {
            self.state = State::Committed;
        } else if logged(log, "abort") {
            self.state = State::Aborted;
        } else if logged(log, "prepare") {
            self.state = State::Ready;
            inquire(cx, false);
        }
    }

    fn on_start(&mut self, cx: &mut Context) {
        self.state = State::Initial;
        cx.arm("request");
    }

    fn on_message(&mut self, cx: &mut Context, src: &str, body: &Body) {
        match (body.kind.as_str(), self.state) {
            ("VOTE-REQ", State::Initial) => {
                cx.disarm("request");
                self.state = State::Preparing;
                cx.perform("prepare", None);
            }
            ("COMMIT", State::Ready) => {
                cx.disarm("decision");
                cx.force("commit");
                self.state = State::Committed;
                cx.send([src], "ACK");
            }
            ("ABORT", State::Initial | State::Preparing | State::Ready) => {
                self.abort(cx);
                cx.send([src], "ACK");
            }
            ("VOTE-REQ", State::Unknown) => cx.send([src], "NO"),
            ("ABORT", State::Unknown) => cx.send([src], "ACK"),
            // Answer repeated requests, because the first reply may have been lost.
            ("VOTE-REQ", State::Ready) => cx.resend([src], "YES"),
            ("VOTE-REQ", State::Aborted) => cx.resend([src], "NO"),
            ("COMMIT", State::Committed) | ("ABORT", State::Aborted) => cx.resend([src], "ACK"),
            _ => {}
        }
    }

    fn on_finished(&mut self, cx: &mut Context, _work: &str, outcome: &str, _step: Option<u8>) {
        if self.state != State::Preparing {
            return;
        }
        if outcome == "yes" {
            cx.force("prepare");
            cx.send(cx.nodes("coordinator"), "YES");
            self.state = State::Ready;
            cx.arm("decision");
        } else {
            self.abort(cx);
            cx.send(cx.nodes("coordinator"), "NO");
        }
    }

    fn on_timeout(&mut self, cx: &mut Context, timer: &str, again: bool) {
        match (timer, self.state) {
            ("request", State::Initial) => self.abort(cx),
            ("decision", State::Ready) => inquire(cx, again),
            _ => {}
        }
    }

    fn awaits(&self, cx: &Context, _timer: &str) -> BTreeSet<String> {
        cx.nodes("coordinator")
    }
}

impl Participant {
    fn abort(&mut self, cx: &mut Context) {
        cx.disarm("request");
        cx.disarm("decision");
        cx.force("abort");
        self.state = State::Aborted;
    }
}

fn inquire(cx: &mut Context, again: bool) {
    if again {
        cx.resend(cx.nodes("coordinator"), "INQUIRY");
    } else {
        cx.send(cx.nodes("coordinator"), "INQUIRY");
    }
    cx.rearm("decision");
}

fn logged(log: &[Body], kind: &str) -> bool {
    log.iter().any(|record| record.kind == kind)
}

fn main() -> std::io::Result<()> {
    serve(&Program {
        name: "Two-phase commit",
        judge: "commit",
        roles: vec![role::<Coordinator>(), role::<Participant>()],
        messages: &[
            ("VOTE-REQ", "voting"),
            ("YES", "vote yes"),
            ("NO", "vote no"),
            ("COMMIT", "decision"),
            ("ABORT", "decision"),
            ("ACK", "acknowledgement"),
            ("INQUIRY", "recovery"),
        ],
        records: &[
            ("prepare", "prepare"),
            ("commit", "decision"),
            ("abort", "decision"),
            ("end", "end"),
        ],
        source: source!(),
    })
}
