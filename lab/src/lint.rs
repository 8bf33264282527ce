//! Warnings about likely bugs in valid programs. Each gives a reason and names the page that
//! explains it.
//!
//! Lints examine each path through a handler separately. They may miss bugs, but should not report
//! false positives.

mod input;
mod memory;
mod promise;
mod steps;

use alloc::{format, string::String, vec, vec::Vec};

use crate::{
    Assumption, Decision, Diagnostic, Phase, Program, Role, RoleInfo, Span, Standing, StateInfo,
    code::{Event, Handler, RoleCode, StatementKind},
    path::{Path, paths},
};

/// Adds the lints to the parser's warnings, and returns them all in source order.
pub(crate) fn warnings(program: &Program, mut warnings: Vec<Diagnostic>) -> Vec<Diagnostic> {
    for (info, code) in program.roles().iter().zip(&program.code) {
        let ways = paths(code);
        let reachable = reachable(&ways);
        Lints { program, info, code, ways, reachable, warnings: &mut warnings }.run();
    }
    warnings.extend(input::undelivered(program));

    warnings.sort_by_key(|warning| warning.span.start);
    // Several paths through a handler can lead to the same statement.
    warnings.dedup();
    warnings.truncate(Program::MAX_DIAGNOSTICS);
    warnings
}

/// The context for linting one role.
struct Lints<'a, 'w> {
    program: &'a Program,
    info: &'a RoleInfo,
    code: &'a RoleCode,
    ways: Vec<Path<'a>>,
    /// The reachable states, as a bit set.
    reachable: u64,
    warnings: &'w mut Vec<Diagnostic>,
}

/// Returns the reachable states: the initial state and every state entered by a handler that can
/// run.
fn reachable(ways: &[Path<'_>]) -> u64 {
    let mut reachable = 1;
    loop {
        let runs = ways.iter().filter(|way| way.boots() || way.handler.states & reachable != 0);
        let more = runs.flat_map(Path::entered).fold(reachable, |all, state| all | 1 << state);
        if more == reachable {
            return reachable;
        }
        reachable = more;
    }
}

impl<'a> Lints<'a, '_> {
    fn run(mut self) {
        if !self.program.assumes(Assumption::NoCrashes) {
            self.promises();
            self.records_unread();
            self.variables_lost();
        }
        self.steps();
        self.counters();
        self.timers();
        self.states();
        self.decisions();
        self.passed_decisions();
        self.unheard();
        self.unhandled_results();
        self.never_run();
    }

    fn warn(&mut self, span: Span, message: impl Into<String>, concept: &'static str) {
        self.warnings.push(Diagnostic::warning(span, message, concept));
    }

    /// Returns the reachable members of `states`, with their indices.
    fn states_in(&self, states: u64) -> impl Iterator<Item = (usize, &'a StateInfo)> + use<'a> {
        let reachable = self.reachable;
        let states = states & reachable;
        self.info.states.iter().enumerate().filter(move |(place, _)| states & (1 << place) != 0)
    }

    /// Returns the reachable states in which a handler can run. Only the first matching handler is
    /// executed.
    fn runs_in(&self, handler: &Handler) -> u64 {
        let taken = |event: &Event| {
            let earlier = self.code.handlers.iter().take_while(|it| !core::ptr::eq(*it, handler));
            let same = earlier.filter(|it| it.guard.is_none() && it.events.contains(event));
            same.fold(0, |states, it| states | it.states)
        };
        let left = handler.events.iter().fold(0, |states, event| states | !taken(event));
        handler.states & self.reachable & left
    }

    fn timers(&mut self) {
        for (place, timer) in self.program.timers().iter().enumerate() {
            if timer.role != self.info.role {
                continue;
            }

            let is = |other: u8| usize::from(other) == place;
            let arms = self.ways.iter().flat_map(Path::statements).find(
                |statement| matches!(statement.kind, StatementKind::Arm { timer, .. } if is(timer)),
            );
            let handled = self.code.handlers.iter().flat_map(|handler| &handler.events);
            let handled = handled
                .into_iter()
                .any(|event| matches!(event, Event::Timeout(timer) if is(*timer)));

            match arms {
                Some(arms) if !handled => {
                    let span = arms.span;
                    let message = format!(
                        "Timer `{0}` has no handler: add `on timeout {0} {{ … }}`.",
                        timer.name
                    );
                    self.warn(span, message, "timeout-handling");
                }
                None => {
                    let message =
                        format!("Timer `{}` is never armed, so it never fires.", timer.name);
                    self.warn(timer.span, message, "timeout-handling");
                }
                Some(_) => {}
            }
        }
    }

    fn states(&mut self) {
        for (place, state) in self.info.states.iter().enumerate() {
            if self.reachable & (1 << place) == 0 {
                let message =
                    format!("State `{}` is unreachable: no handler enters it.", state.name);
                self.warn(state.span, message, "state-machine");
                continue;
            }

            if state.standing != Standing::InDoubt {
                continue;
            }

            let waits = self.code.handlers.iter().any(|handler| {
                handler.states & (1 << place) != 0
                    && handler.body.is_some()
                    && handler.events.iter().any(|event| matches!(event, Event::Timeout(_)))
            });
            if !waits && !self.program.assumes(Assumption::ReliableNetwork) {
                let message = format!(
                    "If the decision is lost and not sent again, a process in state `{0}` waits forever. Arm a timer, \
                     and ask for the decision when the timer fires.",
                    state.name,
                );
                self.warn(state.span, message, "timeout-handling");
            }

            if !state.locks && self.info.role == Role::Participant {
                let message = format!(
                    "A process in state `{}` is in doubt and may still have to commit. \
                     Add `locks` to the state so that other transactions cannot overwrite its changes.",
                    state.name,
                );
                self.warn(state.span, message, "in-doubt");
            }
        }
    }

    /// Warns if a process changes its decision or decides unilaterally while in doubt.
    fn decisions(&mut self) {
        let mut wrong = vec![];
        let settles =
            self.program.messages().iter().any(|message| message.phase == Phase::PreCommit);
        for way in self.ways.iter().filter(|way| !way.boots()) {
            let times_out =
                way.handler.events.iter().any(|event| matches!(event, Event::Timeout(_)));
            for statement in way.statements() {
                let StatementKind::Goto(state) = statement.kind else { continue };
                let standing = self.info.states.get(usize::from(state)).map(|state| state.standing);
                let Some(Standing::Decided(decision)) = standing else { continue };

                for (_, from) in self.states_in(self.runs_in(way.handler)) {
                    match from.standing {
                        Standing::Decided(before) if before != decision => {
                            let message = format!(
                                "A process in state `{}` has already decided and must not change its decision.",
                                from.name
                            );
                            wrong.push((statement.span, message, "ac2"));
                        }
                        Standing::InDoubt if times_out && !settles => {
                            let message = format!(
                                "A process in state `{}` is in doubt. It must not decide alone, \
                                 because the others may have decided differently.",
                                from.name,
                            );
                            wrong.push((statement.span, message, "unilateral-abort"));
                        }
                        _ => {}
                    }
                }
            }
        }

        for (span, message, concept) in wrong {
            self.warn(span, message, concept);
        }
    }

    /// Warns if a handler leaves a decided state, but its decision counts. The author may have meant
    /// that state as a default.
    fn passed_decisions(&mut self) {
        for way in &self.ways {
            let (mut decided, mut last, mut votes_read) = (None, None, false);
            for statement in way.statements() {
                match statement.kind {
                    StatementKind::Goto(state) => {
                        let Some(state) = self.info.states.get(usize::from(state)) else {
                            continue;
                        };
                        if let Standing::Decided(decision) = state.standing {
                            decided = Some((statement.span, state, decision));
                        }
                        last = Some(state);
                    }
                    StatementKind::Send { message, .. } => {
                        votes_read |= self.program.is_read_vote(message);
                    }
                    _ => {}
                }
            }

            let (Some((span, state, decision)), Some(last)) = (decided, last) else { continue };
            if self.program.decision_stands(self.info.role, last, votes_read) {
                let message = format!(
                    "The process decides {} here, although the handler ends in `{}`. \
                     If `{}` is only a default, enter it in the branch that stays there. \
                     Otherwise end the handler in a decided state, so that the run shows the decision.",
                    if decision == Decision::Commit { "commit" } else { "abort" },
                    last.name,
                    state.name,
                );
                self.warnings.push(Diagnostic::warning(span, message, "state-machine"));
            }
        }
    }
}
