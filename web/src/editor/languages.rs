//! The selector for the language of the Lab.

use coordinator_learn::{
    course::Lesson,
    solution::{Language, Slot},
};
use yew::prelude::*;

use crate::{platform::page, routes, widgets::controls::field::SelectField};

/// The id of the selector.
pub(crate) const ID: &str = "lab-language";

/// An entry of the selector.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Entry {
    Lab,
    Saga,
    Program(Slot),
    /// A task in the Lab's language.
    Stage(Lesson),
}

impl Entry {
    /// Returns the languages in which a task can be solved.
    pub(crate) fn of_task(lesson: Lesson) -> Vec<Self> {
        let stage = lesson.stages.first().map(|_| Self::Stage(lesson));
        Self::programs(Some(lesson.number)).into_iter().chain(stage).collect()
    }

    fn programs(task: Option<u8>) -> [Self; 2] {
        Language::ALL.map(|language| Self::Program(Slot { task, language }))
    }

    /// Returns the name as it is written within a sentence.
    pub(crate) fn phrase(self) -> &'static str {
        if matches!(self, Self::Stage(_)) { "the Lab language" } else { self.name() }
    }

    fn name(self) -> &'static str {
        match self {
            Self::Lab | Self::Stage(_) => "Lab language",
            Self::Saga => "Saga",
            Self::Program(slot) => slot.language.name(),
        }
    }

    pub(crate) fn url(self) -> String {
        match self {
            Self::Lab => routes::lab::home(),
            Self::Saga => routes::saga::home(),
            Self::Program(slot) => routes::program::url(slot),
            Self::Stage(lesson) => {
                lesson.stages.first().copied().map_or_else(routes::lab::home, routes::lab::of_stage)
            }
        }
    }
}

/// Renders the selector. A task offers only the languages in which it can be solved.
pub(crate) fn selector(open: Entry) -> Html {
    let lesson = match open {
        Entry::Program(slot) => slot.task.and_then(Lesson::numbered),
        Entry::Stage(lesson) => Some(lesson),
        Entry::Lab | Entry::Saga => None,
    };
    let free = || [[Entry::Lab, Entry::Saga], Entry::programs(None)].concat();
    let entries = lesson.map_or_else(free, Entry::of_task);

    let choices: Vec<AttrValue> = entries.iter().map(|entry| entry.name().into()).collect();
    let chosen = entries.iter().position(|entry| *entry == open).unwrap_or(0);
    let onchange = Callback::from(move |index: usize| {
        page::navigate(&entries.get(index).unwrap_or(&open).url());
    });

    html! {
        <div class="lab-language">
            <label class="visually-hidden" for={ID}>{ "Language" }</label>
            <SelectField id={ID} {choices} {chosen} {onchange} />
        </div>
    }
}
