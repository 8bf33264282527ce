//! A seeded random walk over the controls of the page for programs. A recorded run supplies the
//! runner's replies, which may come late.

use super::*;
use crate::{
    editor::{document::DocumentCommand, saved::Memory},
    pages::programs::{broken_rule, check::pending, inspector},
    routes::{
        LAB_PAGE,
        lab::{self, Opened},
    },
    widgets::menu::tests::random_actions::{Random, check_run, kinds, logged, walks},
};

const SOURCES: [&str; 3] = ["first\nprogram\n", "another\nprogram\n", ""];

fn action(state: &State, recording: &str, random: &mut Random) -> Option<Action> {
    let source = state.source()?;
    Some(match random.below(16) {
        0 => Action::Type(random.one(SOURCES).into()),
        1 => Action::Replace(random.one(SOURCES).into()),
        2 => Action::Resize(random.one([1, 2, 3, 5])),
        3 => Action::Ask(random.search(&described_run(state.played.as_ref()), &state.settings)),
        4 => random.one([Action::Start(Work::Run), Action::Start(Work::Check), Action::Stop]),
        5 | 6 => {
            let like = state.played.as_ref().map(|it| Rc::new(it.state.run.scenario().clone()));
            Action::Finish(source, Ok(Finished::Run(recording.into(), like)))
        }
        7 => Action::Finish(source, Ok(Finished::Edit(recording.into()))),
        8 => Action::Finish(source, Err(Error { line: Some(99), ..Error::new("It failed.") })),
        9 => Action::Play(Of { source: random.one(SOURCES).into(), value: recording.into() }),
        10 => random.one([
            Action::ToggleCause,
            Action::ShowTab(Tab::Run),
            Action::ShowTab(Tab::Rules),
            Command::Document(DocumentCommand::Refresh).into(),
        ]),
        _ => Command::Run(random.player_action(&state.played.as_ref()?.state)).into(),
    })
}

#[test]
fn any_sequence_of_controls_leaves_a_page_that_renders_and_reopens() {
    let recording = kinds().find(|(kind, _)| *kind == "recording").unwrap().1.to_string();
    walks(|random| {
        let slot = Slot { task: None, language: random.one(Language::ALL) };
        let mut state = Rc::new(State::new(Memory::new(), &Content::Saved(slot)))
            .reduce(Action::Type(SOURCES[0].into()));
        for _ in 0..30 {
            let Some(action) = action(&state, &recording, random) else { continue };
            state = state.reduce(logged(action));

            state.played.iter().for_each(|played| check_run(&played.state));
            drop(inspector::error(&state, state.current_error().as_ref()));
            drop((state.title(), state.acting_line(), pending(&state), broken_rule::mark(&state)));

            let Ok((url, _)) = state.share() else { continue };
            let Opened::Shared(shared, setup) = lab::parse(url.trim_start_matches(LAB_PAGE)) else {
                panic!("{url}")
            };
            let opened = State::new(Memory::new(), &Content::Shared(shared, setup));
            assert_eq!((opened.source(), opened.size), (state.source(), state.size), "{url}");
            assert_eq!(opened.settings.query(), state.settings.query(), "{url}");
        }
    });
}
