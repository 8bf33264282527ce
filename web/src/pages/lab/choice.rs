//! The Lab's opening view: the user's saved work, and a choice of what to write.

use coordinator_design::PATTERNS;
use coordinator_lab::TEMPLATES;
use coordinator_learn::{
    course::Lesson,
    solution::{Language, Slot},
};
use coordinator_worker::input::Destination;
use yew::prelude::*;

use crate::{
    editor::{
        document::DocumentCommand,
        frame::{self, Command, Frame},
        intake::Intake,
        languages::Entry,
        saved::{Browser, Location},
    },
    hooks::use_pasted_link::{follow, use_pasted_link},
    platform::{progress, solutions},
    routes,
};

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = include_str!("choice.css");

/// Renders the view.
#[component]
pub(crate) fn Choice() -> Html {
    use_pasted_link(follow);
    let (notice, update) = (use_state(|| None), use_force_update());
    let send = use_callback(notice.setter(), move |command: Command, notice| match command {
        Command::Document(DocumentCommand::Say(words)) => notice.set(Some(words)),
        Command::Document(DocumentCommand::Hush) => notice.set(None),
        Command::Document(DocumentCommand::Refresh) => update.force_update(),
        _ => {}
    });

    let on_open = send.reform(|_| {
        Command::say("The Lab does not recognise this text. Choose what to write first.".into())
    });
    let link = |()| Ok((routes::lab::choice(), "The link opens this page."));

    html! {
        <Frame view={frame::CHOICE_VIEW} style={STYLE} title={"What to write".to_owned()} layout="lab-start" front="choice"
            player={None::<frame::Player>} {link} send={send.clone()}>
            { frame::notice(notice.as_deref(), None, &send) }
            <Intake home={None::<Destination>} {on_open} send={&send} />
            <h2>{ "What do you want to write?" }</h2>
            <p>{ "The Lab runs your code in this browser, and checks it against crashes, lost messages and every order of events." }</p>
            { saved_work() }
            <div class="lab-options">
                { course_task() }
                { own_protocol() }
                { own_design() }
                <section>
                    <h3>{ "A saga from your own system" }</h3>
                    <p>{ "Paste a saga file, or a Step Functions or Seata definition, and see each way that it can end half done." }</p>
                    <ul><li><a href={routes::saga::home()}>{ "Check my saga" }</a></li></ul>
                </section>
            </div>
        </Frame>
    }
}

/// Offers the first task whose code has not passed, with those on the learner's path first.
fn course_task() -> Html {
    let record = solutions::load_record().unwrap_or_default();
    let takes_fast_track = progress::takes_fast_track();
    let is_on_path = |lesson: &Lesson| !takes_fast_track || lesson.is_fast;
    let all = Lesson::all().iter();
    let next = all.min_by_key(|lesson| (lesson.is_implemented(&record), !is_on_path(lesson)));
    let Some(&lesson) = next else { return html! {} };
    html! {
        <section class="is-recommended">
            <h3>{ "A task of the course" }</h3>
            <p>
                { "Complete a protocol, with starter code and hints. Your next one is " }
                <a href={progress::lesson_url(lesson)}>{ format!("task {}", lesson.number) }</a>{ "." }
            </p>
            <ul>
                for entry in Entry::of_task(lesson) {
                    <li><a href={entry.url()}>{ format!("Task {} in {}", lesson.number, entry.phrase()) }</a></li>
                }
            </ul>
        </section>
    }
}

fn own_protocol() -> Html {
    html! {
        <section>
            <h3>{ "A protocol of your own" }</h3>
            <p>{ "Start from a working two-phase commit. The Lab language is a short notation made for protocols." }</p>
            <ul>
                for language in Language::ALL {
                    <li><a href={routes::program::url(Slot { task: None, language })}>{ language.name() }</a></li>
                }
                <li><a href={routes::lab::own_program()}>{ "Lab language" }</a></li>
            </ul>
            <details>
                <summary>{ "Examples in the Lab language" }</summary>
                for template in TEMPLATES {
                    <a href={routes::lab::of_template(template.id)}>{ template.name }</a>
                }
            </details>
        </section>
    }
}

fn own_design() -> Html {
    html! {
        <section>
            <h3>{ "A design of your own" }</h3>
            <p>{ "Describe your services and rules in a few lines, and check an outbox, a webhook or a retry as you type." }</p>
            <ul>
                <li><a href={routes::design::home()}>{ "Write a design" }</a></li>
                <li><a href={routes::learn::CATALOGUE}>{ "Fix a bug from “Common mistakes”" }</a></li>
            </ul>
        </section>
    }
}

/// Links to every saved document.
fn saved_work() -> Html {
    let mut all = Vec::new();
    for task in Lesson::all().iter().map(|lesson| Some(lesson.number)).chain([None]) {
        let name = task.map_or_else(|| "My protocol".into(), |number| format!("Task {number}"));
        for language in Language::ALL {
            let slot = Slot { task, language };
            let label = format!("{name} in {}", language.name());
            all.push((Location::Program(slot), routes::program::url(slot), label));
        }
        for stage in task.and_then(Lesson::numbered).into_iter().flat_map(Lesson::all_stages) {
            let label = format!("{name} in the Lab language: {}", stage.replace('-', " "));
            all.push((Location::Stage(stage.into()), routes::lab::of_stage(stage), label));
        }
    }

    all.push((Location::Lab, routes::lab::own_program(), "My protocol in the Lab language".into()));
    all.push((Location::Saga, routes::saga::home(), "My saga".into()));
    all.push((Location::Design(None), routes::design::home(), "My design".into()));
    for pattern in PATTERNS {
        let bugs = pattern.bugs.iter().map(|it| (it.id, it.symptom));
        for (id, name) in bugs.chain([(pattern.id, pattern.name)]) {
            all.push((Location::Design(Some(id)), routes::design::of_pattern(id), name.into()));
        }
    }

    all.retain(|(location, ..)| location.is_saved(&Browser));
    html! {
        if !all.is_empty() {
            <nav class="lab-saved" aria-label="Saved work">
                <strong>{ "Your saved work:" }</strong>
                for (_, href, label) in all {
                    <a {href}>{ label }</a>
                }
            </nav>
        }
    }
}
