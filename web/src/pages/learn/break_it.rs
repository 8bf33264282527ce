//! An exercise in which the learner injects faults to reach a goal.

use coordinator_engine::{analysis::formulas, scenario::Link, simulate::simulate};
use coordinator_learn::{
    blocks::Break,
    judge::{Judged, Score},
    progress::{Answer, Grade},
    run,
};
use coordinator_protocols::protocol::{Convention, Formula};
use yew::prelude::*;

use super::{
    block_view::broken,
    goal_card::{goal_card, result},
    hints::Hints,
    player::{Extra, Place, Player},
    set_homework::SetHomework,
};
use crate::{
    platform::{focus, page, progress},
    run::exercise,
    widgets::rich_text::rich,
};

/// The number of changes to the run, and hints read, after which the solution is offered.
const TRIES: usize = 2;

/// The properties of [`BreakIt`].
#[derive(Clone, PartialEq, Properties)]
pub(super) struct BreakItProps {
    pub(super) task: Break,
    pub(super) id: AttrValue,
    /// The run with which a custom task opens.
    #[prop_or_default]
    pub(super) resume: Option<Link>,
    /// Saves an attempt at a custom task, which is not part of the course's progress.
    #[prop_or_default]
    pub(super) on_attempt: Option<Callback<Link>>,
}

/// Renders a `break` exercise.
#[component]
pub(super) fn BreakIt(props: &BreakItProps) -> Html {
    let BreakItProps { task, id, resume, on_attempt } = props;
    let is_custom = on_attempt.is_some();
    let place = use_state_eq(|| None::<Place>);
    let hints_read = use_state_eq(|| 0_usize);
    let edits = use_mut_ref(|| 0_usize);
    let watched = *use_memo((), |()| exercise::watched_in_break(task));

    let resume = use_memo((), |()| {
        if is_custom {
            return resume.clone();
        }
        Link::parse_without_program(&progress::submitted(id)?).ok()
    });
    let on_place = {
        let (place, props, edits) = (place.clone(), props.clone(), edits.clone());
        Callback::from(move |at: Place| {
            if let Some(before) = &*place {
                save(&props, before, &at);
                let is_edit = before.run.scenario() != at.run.scenario();
                *edits.borrow_mut() += usize::from(is_edit);
            }
            place.set(Some(at));
        })
    };

    let start = match run::read(&task.start) {
        Ok(start) => start,
        Err(error) => return broken(&error.to_string()),
    };
    let judged = match &*place {
        Some(Place { run, cursor }) => task.judge_at(&run.trace, *cursor),
        None => task.judge_at(&simulate(&start).with_shop_names(), 0),
    };
    let judged = match judged {
        Ok(judged) => judged,
        Err(error) => return broken(&error.to_string()),
    };

    let solved = judged.is_solved();
    let has_tried = solved || *edits.borrow() + *hints_read >= TRIES;
    let result = place.as_ref().and_then(|place| result(&task.goal, place, &judged));
    let hint = place.as_ref().and_then(|at| exercise::hint(task, &at.run.trace, at.cursor));
    let on_read = Callback::from(move |()| hints_read.set(*hints_read + 1));
    html! {
        <>
            { goal_card(&judged) }
            <Player scenario={start} resume={(*resume).clone()} at={Some(0)} may={task.may.clone()} extra={Extra::Faults(watched)} {result} {on_place} />
            if solved && is_custom {
                <ScrollToNext />
            } else if solved {
                <div class="solved">
                    if let Some(after) = &task.after {
                        <p>{ rich(after) }</p>
                    }
                    { scores(task, place.as_ref()) }
                    { place.as_ref().map(own) }
                </div>
            }
            <div class="exercise-help">
                if !solved {
                    <Hints {hint} {on_read} />
                }
                { rules(task, &judged, is_custom) }
                if has_tried && let Some(reference) = &task.solution {
                    <details>
                        <summary>{ "Show a solution" }</summary>
                        { solution(reference) }
                    </details>
                }
                if !is_custom {
                    <SetHomework exercise={task.clone()} />
                }
            </div>
        </>
    }
}

/// Saves the run when it is edited or reaches the goal. Later experiments do not replace a
/// solution.
fn save(
    BreakItProps { task, id, on_attempt, .. }: &BreakItProps,
    before: &Place,
    Place { run, cursor }: &Place,
) {
    let grade = if *cursor == run.end() && task.judge(&run.trace).is_ok_and(|it| it.is_solved()) {
        Grade::Done
    } else if before.run.scenario() != run.scenario() && !progress::is_solved(id) {
        Grade::Open
    } else {
        return;
    };

    let link = Link { cursor: Some(*cursor), ..Link::new(run.scenario().clone()) };
    match on_attempt {
        Some(on_attempt) => on_attempt.emit(link),
        None => progress::submit(id, Answer { value: link.code(), grade }),
    }
}

/// Scrolls to what follows a solved custom task, because on a phone it is below the screen.
#[component]
fn ScrollToNext() -> Html {
    use_effect_with((), |()| focus::show_first(".task-next"));
    html! {}
}

/// Renders the rules. They start open in a custom task, which has no lesson to explain them.
fn rules(task: &Break, judged: &Judged, open: bool) -> Html {
    html! {
        <details {open}>
            <summary>{ "Rules" }</summary>
            for rule in task.offers().into_iter().chain(judged.indifferent.clone()) {
                <p class="may">{ rule }</p>
            }
            <p class="may">{ "The goal is checked when the run has ended." }</p>
        </details>
    }
}

/// Compares the cost of the learner's run with that of the known solution.
fn scores(task: &Break, place: Option<&Place>) -> Html {
    let solution = task.solution.as_deref().and_then(|reference| run::read(reference).ok());
    let (Some(place), Some(solution)) = (place, solution) else { return html! {} };
    let (own, known) = (Score::of(&place.run.trace), Score::of(&simulate(&solution)));

    // Published formulas apply only to runs without faults, such as the starting run.
    let start = run::read(&task.start).ok().map(|start| simulate(&start));
    let published = start.map(|start| formulas::expected(&start, Convention::RStar));
    let published = published.unwrap_or_default();
    let has_formula = published.messages.is_some() || published.forced_writes.is_some();

    let row = |name: &'static str, own: u32, known: u32, formula: Option<&Formula>| {
        let formula = formula.map(|it| format!("{} = {}", it.expression, it.value));
        html! {
            <tr key={name}>
                <th scope="row">{ name }</th><td>{ own }</td><td>{ known }</td>
                if has_formula { <td>{ formula.unwrap_or_default() }</td> }
            </tr>
        }
    };

    html! {
        <table class="scores" tabindex="0">
            <thead><tr><td></td><th scope="col">{ "Your run" }</th><th scope="col">{ "Sample solution" }</th>
                if has_formula { <th scope="col">{ "Formula without faults" }</th> }
            </tr></thead>
            <tbody>
                { row("Faults", own.faults, known.faults, None) }
                { row("Messages", own.messages, known.messages, published.messages.as_ref()) }
                { row("Forced writes", own.forced_writes, known.forced_writes, published.forced_writes.as_ref()) }
            </tbody>
        </table>
    }
}

/// Renders a link to the learner's run.
fn own(Place { run: solved, .. }: &Place) -> Html {
    let href = format!("{}{}", page::root(), run::address(solved.scenario(), solved.digest));
    html! { <p><a class="to-run" {href}>{ "Open your run in Play" }</a></p> }
}

fn solution(reference: &str) -> Html {
    match run::read(reference) {
        Ok(scenario) => {
            let digest = simulate(&scenario).digest();
            let href = format!("{}{}", page::root(), run::address(&scenario, digest));
            html! { <p><a class="to-run" {href}>{ "Open the solution in Play" }</a></p> }
        }
        Err(error) => broken(&error.to_string()),
    }
}
