//! The control that switches a store's run between isolation levels.

use std::rc::Rc;

use coordinator_core::{
    protocol::Level,
    simulate::{Edited, at_level},
};
use yew::prelude::*;

use crate::run::{
    model::run::Run,
    store::{Action, Dispatch},
};

/// The properties of [`Levels`].
#[derive(PartialEq, Properties)]
pub(crate) struct LevelsProps {
    pub(crate) run: Rc<Run>,
    pub(crate) dispatch: Dispatch,
    /// Whether a button opens the descriptions of the levels. At most one control on a page can have it.
    #[prop_or_default]
    pub(crate) explains: bool,
}

/// Returns the levels to offer, with their labels. With one shard the two snapshots behave alike, so only one is offered.
fn choices(current: Level, shards: u8) -> Vec<(Level, &'static str)> {
    let hidden =
        if current == Level::ShardSnapshot { Level::Snapshot } else { Level::ShardSnapshot };
    let label = |level: Level| match level {
        Level::ShardSnapshot if shards == 1 => Level::Snapshot.name(),
        _ => level.name_with(shards),
    };
    let levels = Level::ALL.into_iter().filter(|it| shards > 1 || *it != hidden);
    levels.map(|level| (level, label(level))).collect()
}

fn switch(run: &Run, level: Level) -> Option<Action> {
    let Edited { draft, left_out } = at_level(&run.trace, level)?;
    Some(match draft.build() {
        Ok(scenario) => Action::Edit(Box::new(scenario), left_out.into()),
        Err(invalid) => Action::Complain(format!("Cannot change the level: {invalid}.").into()),
    })
}

/// Renders a button for each level, or nothing unless the run is one of a built-in store.
#[component]
pub(crate) fn Levels(LevelsProps { run, dispatch, explains }: &LevelsProps) -> Html {
    let Some(current) = Level::of(&run.trace.setup) else { return html! {} };
    let choices = choices(current, run.trace.setup.participants);
    let button = |&(level, label): &(Level, &'static str)| {
        let (run, dispatch) = (run.clone(), dispatch.clone());
        let onclick = move |_| {
            if let Some(action) = switch(&run, level) {
                dispatch.dispatch(action);
            }
        };
        let pressed = (level == current).to_string();
        html! { <button type="button" aria-pressed={pressed} title={level.about()} {onclick}>{ label }</button> }
    };
    let description = |&(level, label): &(Level, &'static str)| html! { <><dt>{ label }</dt><dd>{ level.about() }</dd></> };
    html! {
        <div class="level-control">
            <style>{ include_str!("levels.css") }</style>
            <div role="group" aria-label="Isolation level">{ for choices.iter().map(button) }</div>
            if *explains {
                <button type="button" class="level-help" popovertarget="level-help" aria-label="About the isolation levels">{ "?" }</button>
                <dl id="level-help" class="popover right" popover="auto">{ for choices.iter().map(description) }</dl>
            }
        </div>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_shard_has_one_snapshot_and_the_current_level_is_always_offered() {
        for level in Level::ALL {
            let (levels, labels): (Vec<_>, Vec<_>) = choices(level, 1).into_iter().unzip();
            assert_eq!(labels, ["No isolation", "Read committed", "Snapshot", "Serialisable"]);
            assert!(levels.contains(&level));
            let labels: Vec<_> = choices(level, 2).into_iter().map(|(_, label)| label).collect();
            assert_eq!(labels[2..4], ["Snapshot per shard", "Global snapshot"]);
        }
    }
}
