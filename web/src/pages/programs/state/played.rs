//! The run on screen, and edits that its recording does not cover.

use std::rc::Rc;

use coordinator_engine::{
    analysis::narrate,
    event::Event,
    scenario::{Link, Scenario},
    simulate::is_recorded,
};
use coordinator_protocols::protocol::{Note, ProtocolFamily};
use yew::Reducible;

use super::State;
use crate::{
    editor::{document::normalised, part::Part, shown_at::shown_at},
    pages::programs::inspector,
    platform::{media::reduced_motion, runner::Error},
    routes,
    run::{
        model::{labels, run::Run},
        store::{
            Action as RunAction, Acts, Move, Notice, State as RunState, Transport, ViewChange,
        },
    },
};

/// A run and the source that produced it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(in super::super) struct Played {
    pub(in super::super) state: Rc<RunState>,
    /// Empty for a recording without its source.
    pub(in super::super) source: Rc<str>,
}

impl Played {
    fn new(link: &Link, source: Rc<str>) -> Self {
        Self {
            state: Rc::new(RunState { acts: Some(Acts::UNGUARDED), ..RunState::new(link) }),
            source,
        }
    }

    /// Opens a recording at the link's step, or else at its violation or end.
    pub(super) fn recorded(link: &Link) -> Self {
        let source = link.scenario.program.as_ref().and_then(|program| program.source());
        let mut played = Self::new(link, normalised(source.map_or("", |it| &it.text)));
        if link.cursor.is_none() {
            let state = Rc::make_mut(&mut played.state);
            state.cursor = shown_at(&state.run);
            state.furthest = state.cursor;
        }
        played
    }

    pub(super) fn family(&self) -> ProtocolFamily {
        self.state.run.scenario().info().family
    }

    pub(super) fn size(&self) -> u8 {
        self.state.run.trace.setup.participants
    }

    pub(super) fn apply(&mut self, action: RunAction) {
        self.state = self.state.clone().reduce(action);
    }

    /// Advances playback, and pauses at the first violation so that its line and variables stay on
    /// screen.
    fn tick(&mut self, steps: u32) {
        let left = shown_at(&self.state.run).saturating_sub(self.state.cursor);
        if (1..=steps).contains(&left) {
            self.apply(RunAction::Transport(Transport::Tick(left)));
            self.apply(RunAction::Transport(Transport::Pause));
        } else {
            self.apply(RunAction::Transport(Transport::Tick(steps)));
        }
    }

    /// Returns the first exception in the run, if any.
    fn exception(&self) -> Option<Error> {
        let trace = &self.state.run.trace;
        trace.events_until(trace.len()).iter().find_map(|event| {
            let Event::Noted { note: Note::Broken { line, .. }, .. } = event else { return None };
            Some(Error {
                line: Some(*line).filter(|line| *line > 0),
                ..Error::new(narrate::sentence(trace, event)?)
            })
        })
    }
}

/// Parses a link from the runner.
pub(in super::super) fn parse(link: &str) -> Result<Link, Error> {
    routes::lab::playable(link).map_err(|why| Error::new(labels::sentence(&why)))
}

/// Explains which votes and faults of `like` a run does not repeat. Without this, the run could
/// look like a fix.
pub(super) fn not_repeated(like: &Scenario, run: &Run) -> Option<String> {
    let scenario = run.scenario();
    let dropped = like.interventions.len().saturating_sub(scenario.interventions.len());

    let faults = (dropped > 0).then(|| {
        let dropped = labels::count(dropped, "fault or reordering", "faults or reorderings");
        format!("This run leaves out {dropped} that cannot be applied to the changed program.")
    });
    let votes = (scenario.votes != like.votes)
        .then(|| "The changed program does not support the previous votes, so this run has different ones.".into());

    let sentences: Vec<String> =
        [faults, votes, narrate::without_effect(&run.trace)].into_iter().flatten().collect();
    (!sentences.is_empty()).then(|| sentences.join(" "))
}

impl State {
    /// Plays a run that the user asked for, and reports how it differs from `like`.
    pub(super) fn show_run(
        &mut self,
        source: Rc<str>,
        link: &str,
        like: Option<&Scenario>,
    ) -> Result<(), Error> {
        self.front = Part::Run;
        self.play(source, link)?;
        if let Some((like, played)) = like.zip(self.played.as_ref()) {
            self.document.notice = not_repeated(like, &played.state.run).map(Rc::from);
        }
        Ok(())
    }

    /// Opens a run that a check has found. One that goes wrong opens with its conclusion, and any
    /// other plays. `explain` selects the violation that the check asked for.
    pub(super) fn show_found(
        &mut self,
        source: Rc<str>,
        link: &str,
        explain: impl FnOnce(&Run),
    ) -> Result<(), Error> {
        self.play(source, link)?;
        if let Some(played) = self.played.as_mut().filter(|it| it.state.run.goes_wrong()) {
            explain(&played.state.run);
            played.apply(RunAction::Move(Move::Seek(shown_at(&played.state.run))));
        }
        Ok(())
    }

    /// Opens the run of a broken rule, paused at the handler. Without such a run, it shows none.
    pub(super) fn show_rule(&mut self, link: Option<&str>) {
        let Some(judged) = self.judged.clone() else { return };
        let link = link.and_then(|link| parse(link).ok());
        self.played = link.map(|link| {
            let mut played = Played::new(&link, judged.source);
            played.apply(RunAction::Move(Move::Seek(link.cursor.unwrap_or(0))));
            played
        });
    }

    /// Plays a run from its start. With reduced motion, it opens at its violation or end.
    pub(super) fn play(&mut self, source: Rc<str>, link: &str) -> Result<(), Error> {
        let link = parse(link)?;
        let mut played = Played::new(&link, source);
        let before = self.played.take();
        self.set_family(played.family());
        if let Some(before) = before {
            Rc::make_mut(&mut played.state).speed = before.state.speed;
        }

        if reduced_motion() {
            played.apply(RunAction::Move(Move::Seek(
                link.cursor.unwrap_or_else(|| shown_at(&played.state.run)),
            )));
        } else {
            played.apply(RunAction::Move(Move::Seek(0)));
            played.apply(RunAction::Transport(Transport::Play));
        }

        self.played = Some(played);
        Ok(())
    }

    /// Applies an action to the run. An edit that needs more replies waits for the runner, or is
    /// refused.
    pub(super) fn act(&mut self, action: RunAction) {
        let refusal = self.refusal();
        let Some(played) = &mut self.played else { return };
        if let RunAction::Transport(Transport::Tick(steps)) = action {
            played.tick(steps);
            return;
        }

        let after = played.state.clone().reduce(action);
        if Rc::ptr_eq(&after.run, &played.state.run) || is_recorded(after.run.scenario()) {
            played.state = after;
            return;
        }

        played.apply(RunAction::Transport(Transport::Pause));
        played.apply(RunAction::View(ViewChange::CloseMenu));
        match refusal {
            Some(why) => played.apply(RunAction::View(ViewChange::Complain(why.into()))),
            None => self.wanted = Some(after),
        }
    }

    /// Explains why the runner cannot simulate an edited run now.
    fn refusal(&self) -> Option<&'static str> {
        Some(match (self.own(), self.language()) {
            (None, Some(_)) => {
                "This recording does not cover that change. To play it, choose “Edit a copy”, which lets the code run."
            }
            (None, None) => {
                "This recording does not cover that change. To play it, run the program with `coordinator program run`."
            }
            _ if !self.can_run() => "Download Python to make this change.",
            _ if self.running.is_some() || self.wanted.is_some() => {
                "The program is busy. Wait for it to finish or stop it, then try again."
            }
            _ => return None,
        })
    }

    /// Shows an edited run now that the runner has recorded it. The undo history is kept.
    pub(super) fn complete_edit(
        &mut self,
        wanted: Option<&RunState>,
        link: &str,
    ) -> Result<(), Error> {
        let (Some(played), Some(wanted)) = (&mut self.played, wanted) else { return Ok(()) };
        let run = Run::of(&parse(link)?.scenario);
        let cursor = wanted.cursor.min(run.end());
        let notice = narrate::without_effect(&run.trace).into_iter().collect::<Vec<_>>().join(" ");
        let notice = (!notice.is_empty()).then(|| Notice::that_stays(notice));
        played.state = Rc::new(RunState {
            run: Rc::new(run),
            cursor,
            furthest: cursor,
            notice,
            ..wanted.clone()
        });
        Ok(())
    }

    /// Returns the run if it belongs to the source in the editor.
    pub(in super::super) fn current_run(&self) -> Option<&Played> {
        self.played.as_ref().filter(|played| self.is_current(&played.source))
    }

    /// Returns the one-based line to highlight.
    pub(in super::super) fn acting_line(&self) -> Option<u32> {
        let state = &self.current_run()?.state;
        inspector::acting_line(&state.run.trace, state.cursor)
    }

    /// Returns the error of the last request, or else the run's exception, if the source has not
    /// changed since.
    pub(in super::super) fn current_error(&self) -> Option<Error> {
        let error = self.error.as_ref().filter(|error| self.is_current(&error.source));
        error.map(|error| error.value.clone()).or_else(|| self.current_run()?.exception())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[cfg_attr(playground, ignore)]
    fn playback_pauses_at_the_violation_and_can_continue() {
        let mut played = Played::new(&Link::parse("m2").unwrap(), "".into());
        let violation = shown_at(&played.state.run);
        assert!(violation < played.state.run.end());
        played.apply(RunAction::Transport(Transport::Play));
        played.tick(u32::from(u16::MAX));
        assert_eq!((played.state.cursor, played.state.is_playing()), (violation, false));
        played.apply(RunAction::Transport(Transport::Play));
        played.tick(1);
        assert!(played.state.cursor > violation);
    }
}
