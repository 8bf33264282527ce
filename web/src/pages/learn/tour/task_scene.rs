//! A scene with a goal, in the player of exercises.

use std::rc::Rc;

use coordinator_engine::scenario::{Link, Scenario};
use coordinator_learn::{
    hand_in::{Answer, MAX_WRITTEN},
    run,
    submissions::{Grader, Mark},
    task::Task,
};
use web_sys::HtmlTextAreaElement;
use yew::prelude::*;

use super::{Opened, attempts, hand_in::HandInForm};
use crate::{
    pages::learn::{break_it::BreakIt, player::END},
    platform::{focus, page},
    run::model::labels,
};

const NOT_SAVED: &str = "Browser storage is full or unavailable, so your answer was not saved. \
                         Hand it in before you close or reload this page.";

#[derive(Clone, PartialEq, Properties)]
pub(super) struct TaskSceneProps {
    pub(super) opened: Rc<Opened>,
    /// The index of the scene.
    pub(super) scene: usize,
    pub(super) task: Task,
    /// The link code of the run in the URL.
    pub(super) answer: Option<String>,
    /// The saved attempts. They only make the scene render again when another tab changes them.
    pub(super) saved: Vec<Answer>,
}

/// The reader's attempt at the task, and the answer of somebody else that is shown in its place.
#[derive(Clone)]
struct Work {
    key: String,
    submitted: UseStateHandle<Option<Scenario>>,
    /// Setting this also shows the attempt that has been saved.
    is_saved: UseStateHandle<bool>,
    /// Whether the run on the screen is an experiment, beside a saved run that reaches the goal.
    is_experiment: UseStateHandle<bool>,
}

impl Work {
    fn change(&self, change: impl FnOnce(&mut Answer)) {
        let mut answer = attempts::saved(&self.key);
        change(&mut answer);
        self.is_saved.set(attempts::save(&self.key, &answer));
    }

    fn adopt(&self, link: &Link) {
        self.change(|answer| answer.run = link.code());
        self.submitted.set(None);
    }
}

/// Renders the exercise and its question.
#[component]
pub(super) fn TaskScene(props: &TaskSceneProps) -> Html {
    let TaskSceneProps { opened, scene, task, answer, .. } = props;
    let key = attempts::key(opened, *scene);
    let linked = use_memo((), |()| answer.as_deref().map(run::read).transpose());
    let submitted = use_state(|| {
        // After a reload, the answer in the address is the student's own attempt.
        let own = attempts::in_tab(&key).and_then(|own| run::read(&own.run).ok());
        (*linked).as_ref().ok()?.clone().filter(|run| Some(run) != own.as_ref())
    });
    let work = Work {
        key,
        submitted,
        is_saved: use_state(|| true),
        is_experiment: use_state_eq(|| false),
    };
    // Each switch to another answer starts the exercise afresh.
    let switches = use_state(|| 0_usize);
    // The buttons disappear with the last other answer.
    use_effect_with(*switches, |switches| {
        if *switches > 0 && focus::is_lost() {
            focus::give_first("main");
        }
    });

    let (block, start) = match &*use_memo((), |()| task.block()) {
        Ok(read) => read.clone(),
        Err(error) => return html! { <p role="alert">{ labels::sentence(&error.to_string()) }</p> },
    };
    let own = attempts::saved(&work.key);
    let resume = match &*work.submitted {
        Some(run) => Some(at_end(run)),
        None => Link::parse_without_program(&own.run).ok(),
    };

    let shown = &opened.tour.scenes[*scene];
    html! {
        <>
            if !shown.title.is_empty() { <h2>{ &shown.title }</h2> }
            <p class="task-text">{ &shown.text }</p>
            if let Err(error) = &*linked {
                <p role="alert">{ format!("The answer in this link is invalid, so only the task is shown. Details: {error}.") }</p>
            }
            if let Some(run) = &*work.submitted {
                { submitted_notice(run, &work) }
            } else if attempts::has_other(&work.key) {
                { other_answers(&work.key, opened.address(*scene, None), &switches) }
            }
            if !*work.is_saved { <p class="not-kept" role="alert">{ NOT_SAVED }</p> }
            <div><BreakIt key={*switches} task={block} id="task" {resume} on_attempt={on_attempt(props, start, &work)} /></div>
            if work.submitted.is_none() {
                <div class="task-next">
                    if *work.is_experiment { <p role="status" class="may">{ "Your earlier run reaches the goal, so it remains your answer." }</p> }
                    if !task.question.is_empty() { { question(task, own.written, &work) } }
                    if opened.is_single_task() { <HandInForm opened={opened.clone()} answers={attempts::all(opened)} /> }
                </div>
            }
        </>
    }
}

fn at_end(run: &Scenario) -> Link {
    Link { cursor: Some(END), ..Link::new(run.clone()) }
}

/// Returns the callback that saves a run, and writes it into the address.
fn on_attempt(props: &TaskSceneProps, start: Scenario, work: &Work) -> Callback<Link> {
    let (opened, scene, work) = (props.opened.clone(), props.scene, work.clone());
    let task = props.task.clone();
    Callback::from(move |link: Link| {
        let passes =
            |run: &str| Grader::new(&task).is_ok_and(|it| it.grade(run).mark == Mark::Passed);
        let is_experiment = passes(&attempts::saved(&work.key).run) && !passes(&link.code());
        work.is_experiment.set(is_experiment);
        if is_experiment {
            return;
        }

        // Watching a submitted answer must not replace the reader's own attempt.
        if work.submitted.as_ref() != Some(&link.scenario) {
            work.adopt(&link);
        }
        let answer = (link.scenario != start).then(|| Link::new(link.scenario).code());
        page::write_address(&opened.address(scene, answer.as_deref()));
    })
}

fn submitted_notice(run: &Scenario, work: &Work) -> Html {
    let (link, work) = (at_end(run), work.clone());
    html! {
        <p class="may">
            { "This link includes a submitted answer, which is shown below. To check it against your own task, use " }
            <a href="grade.html">{ "Grade submissions" }</a>{ ". " }
            <button type="button" class="plain" onclick={move |_| work.adopt(&link)}>{ "Use it as my answer" }</button>
        </p>
    }
}

fn question(task: &Task, written: String, work: &Work) -> Html {
    let count = format!("{} of {MAX_WRITTEN} characters", written.chars().count());
    let work = work.clone();
    let oninput = move |event: InputEvent| {
        let typed = event.target_unchecked_into::<HtmlTextAreaElement>().value();
        work.change(|answer| answer.written = typed.chars().take(MAX_WRITTEN).collect());
    };
    html! {
        <>
            <label for="written-answer" class="task-text">{ &task.question }</label>
            <textarea id="written-answer" rows="4" maxlength={MAX_WRITTEN.to_string()} aria-describedby="written-count" value={written} {oninput} />
            <p id="written-count" class="may">{ count }</p>
        </>
    }
}

/// Renders the buttons that lead to the answers that an import has set aside.
fn other_answers(key: &str, address: String, switches: &UseStateHandle<usize>) -> Html {
    let (key, switches) = (key.to_owned(), switches.clone());
    let open_next = Callback::from(move |deletes: bool| {
        let question = "Delete this answer and open the next one? You cannot undo this.";
        if deletes && !page::confirm(question) {
            return;
        }
        let kept = (!deletes).then(|| attempts::saved(&key));
        if attempts::open_next(&key, kept.as_ref()) {
            page::write_address(&address);
            switches.set(*switches + 1);
        }
    });
    html! {
        <div class="player-row">
            <span>{ "You have more than one answer to this task." }</span>
            <button type="button" onclick={open_next.reform(|_| false)}>{ "Switch to another answer" }</button>
            <button type="button" onclick={open_next.reform(|_| true)}>{ "Delete this answer" }</button>
        </div>
    }
}
