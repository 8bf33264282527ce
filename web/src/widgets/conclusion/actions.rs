//! The buttons and the links at the end of a conclusion.

use std::task::Poll;

use coordinator_engine::{
    scenario::{Fault, Link, Scenario},
    simulate::continued,
};
use coordinator_explain::story::{Alternatives, Ending, Fix, Retry};
use coordinator_worker::safeguard::Safeguard;
use yew::prelude::*;

use super::{ConclusionProps, Offer, retry};
use crate::{
    hooks::use_safeguard,
    platform::{focus, media::reduced_motion, page},
    routes,
    run::{
        model::{early_copy::EarlyCopy, next_actions, run::Run, system::Family},
        store::{Action, Edit, ViewChange},
    },
    widgets::{copy_sql::CopySql, panels::rules::show_line, window::show_picture},
};

/// Renders the next actions. The first is the primary one, and the others look like links.
pub(super) fn actions(
    props: &ConclusionProps,
    fix: Poll<Option<&Fix>>,
    safeguard: Option<&Safeguard>,
    alternatives: Option<&Alternatives>,
    retry: Option<&Retry>,
) -> Html {
    let ConclusionProps { run, offer, narrow, .. } = props;
    let is_pending = fix.is_pending();
    let fix = if let Poll::Ready(found) = fix { found } else { None };

    let (mut buttons, links) = match offer {
        Offer::Nothing | Offer::Fix => return html! {},
        Offer::Replay => {
            ([vec![("Watch this run".into(), replay(run))], repairs(run)].concat(), [None, None])
        }
        Offer::Everything => {
            // The other actions depend on the fix, and some of them cost replays.
            let all = if is_pending { repairs(run) } else { everything(run, fix, safeguard) };
            (all, [further_reading(run), own_saga(run)])
        }
    };

    if let Some(retry) = retry {
        // A crash would distract from the retry.
        buttons.retain(|(_, action)| {
            !matches!(action, Action::Edit(Edit::InjectAt { fault: Fault::Crash(_), .. }))
        });
        buttons.insert(0, retry::button(run, retry, !reduced_motion()));
    }
    if continued(&run.trace).is_some() {
        buttons.insert(
            0,
            ("Continue".into(), Action::Edit(Edit::Continue { play: !reduced_motion() })),
        );
    }
    if *narrow && buttons.is_empty() {
        buttons.push(fallback(run, alternatives));
    }

    let button = |(nth, (label, action)): (usize, (String, Action))| {
        let onclick = on_choice(props, action, fix);
        let class = if nth == 0 { "primary" } else { "plain" };
        html! { <button type="button" {class} {onclick}>{ label }</button> }
    };

    html! {
        <div class="actions">
            { for buttons.into_iter().enumerate().map(button) }
            if *offer == Offer::Everything {
                { rule_invitation(props) }
                <CopySql run={run.clone()} />
            }
            for (words, href) in links.into_iter().flatten() {
                <a {href}>{ words }</a>
            }
        </div>
    }
}

/// Renders the button that opens the menu of the rule at which a blocked run waits.
fn rule_invitation(props: &ConclusionProps) -> Html {
    // A presentation, whose conclusion is folded, has no sheet.
    let line = if props.folded { None } else { next_actions::waiting_rule(&props.run) };
    let dispatch = props.dispatch.clone();
    let onclick = move |_| show_line(line, true, &dispatch);

    html! {
        if line.is_some() {
            <button type="button" class="plain rule-invitation" {onclick}>{ "Change the waiting rule" }</button>
        }
    }
}

/// Returns the click handler of an action's button. An action that opens `fix` also remembers it.
fn on_choice(props: &ConclusionProps, action: Action, fix: Option<&Fix>) -> Callback<MouseEvent> {
    let dispatch = props.dispatch.clone();
    let is_opened = |fix: &&Fix| matches!(&action, Action::Edit(Edit::OpenOwn { link, .. }) if link.scenario == *fix.scenario());
    let opened_fix = fix.filter(is_opened).cloned();

    Callback::from(move |event: MouseEvent| {
        leave(&event);
        if let Some(fix) = &opened_fix {
            use_safeguard::remember(fix);
        }
        dispatch.dispatch(action.clone());
        if matches!(action, Action::Edit(Edit::InjectAt { .. })) {
            dispatch.dispatch(ViewChange::Disown);
        }
    })
}

/// Moves the focus to the player that a conclusion belongs to, because this click is about to
/// remove the conclusion. Play also returns to its first screen.
pub(crate) fn leave(event: &MouseEvent) {
    let target = event.target_unchecked_into::<web_sys::Element>();
    if let Ok(Some(player)) = target.closest(".player, body")
        && let Ok(Some(button)) = player.query_selector(".play-button")
    {
        focus::give(&button);
    }

    if let Ok(Some(play)) = target.closest(".play") {
        play.set_scroll_top(0);
        show_picture();
    }
}

/// Renders a link that opens a fix in Play, for a player that cannot change its run.
pub(super) fn link_to(run: &Run, fix: &Fix) -> Html {
    let href = page::root() + &fix.link;
    html! { <a {href} target="_blank" rel="noopener">{ next_actions::label_of_fix(run, fix) }</a> }
}

/// Returns the action that opens a variation of the run. The user's faults remain their own in it.
pub(super) fn open(scenario: Scenario) -> Action {
    Action::Edit(Edit::OpenOwn { link: Link::new(scenario).into(), play: !reduced_motion() })
}

fn replay(run: &Run) -> Action {
    open(run.scenario().clone())
}

fn inject(cursor: u32, fault: Fault) -> Action {
    Action::Edit(Edit::InjectAt { cursor, fault, play: !reduced_motion() })
}

fn repairs(run: &Run) -> Vec<(String, Action)> {
    let all = next_actions::repairs_at(run, run.end()).into_iter();
    all.map(|(label, fault)| (label, inject(run.end(), fault))).collect()
}

fn everything(
    run: &Run,
    fix: Option<&Fix>,
    safeguard: Option<&Safeguard>,
) -> Vec<(String, Action)> {
    let mut all = repairs(run);
    if let Some((label, replicated)) = next_actions::with_replicated_leaders(run) {
        all.insert(0, (label, open(replicated)));
        return all;
    }

    let what_if = safeguard.and_then(|safeguard| {
        let link = routes::link::parse(&safeguard.link).ok()?;
        Some((safeguard.question.clone(), open(link.scenario)))
    });
    let fix = fix.map(|fix| (next_actions::label_of_fix(run, fix), open(fix.scenario().clone())));

    if let Some(main) = fix.or(what_if) {
        // A blocked run is waiting for its repair, so that stays first.
        let is_blocked = run.explanation().result == Ending::Blocked;
        all.insert(if is_blocked { all.len() } else { 0 }, main);
        return all;
    }

    if let Some(EarlyCopy { cursor, delay, .. }) = EarlyCopy::of(&run.trace) {
        all.push(("Deliver the copy later".into(), inject(cursor, delay)));
    }
    // A crash would distract from the fix of an anomaly.
    if run.explanation().anomaly.is_none()
        && let Some((id, cursor)) = next_actions::first_crash(run)
    {
        let label = format!("Now crash {}", run.trace.setup.display_name(id));
        all.push((label, inject(cursor, Fault::Crash(id))));
    }
    all.extend(next_actions::in_another_protocol(run).map(|(label, run)| (label, open(run))));
    all
}

/// Returns the action for a narrow conclusion that has no other: the first fix of an anomaly, or
/// else a replay.
fn fallback(run: &Run, alternatives: Option<&Alternatives>) -> (String, Action) {
    match alternatives.and_then(|all| all.rows.iter().find(|row| row.is_fix)) {
        Some(fix) => (format!("Watch the fix: {}", fix.name), open(fix.scenario().clone())),
        None => ("Watch it again".into(), replay(run)),
    }
}

fn further_reading(run: &Run) -> Option<(&'static str, String)> {
    // The first run's lesson is the start of the course, which the page already links to.
    if run.is_home() {
        None
    } else if run.is_design() {
        Some(("Open the design", routes::design::of_run(&Link::new(run.scenario().clone()))))
    } else if routes::lab::is_workflow(run.scenario()) {
        routes::lab::of(&Link::new(run.scenario().clone())).map(|url| ("Open the findings", url))
    } else {
        next_actions::lesson(run).map(|url| ("Open the lesson", url))
    }
}

/// Returns the link to the saga checker, if the run is one of a built-in saga.
fn own_saga(run: &Run) -> Option<(&'static str, String)> {
    let is_saga = Family::of(run.scenario()) == Some(Family::Saga);
    is_saga.then(|| ("Check my saga", routes::saga::home()))
}
