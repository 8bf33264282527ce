//! Gives a new script its level's number of shards, until the user chooses a number.

use coordinator_engine::scenario::{Draft, Scenario};
use coordinator_protocols::protocol::{Level, WorkOutcome};
use yew::prelude::*;

use crate::{
    run::opening::PARTICIPANTS,
    widgets::controls::choices::{Change, Choices},
};

/// Returns the controls of the form, whose changes now also set the number of shards.
#[hook]
pub(super) fn use_default_shards(choices: Choices) -> Choices {
    let is_chosen = use_mut_ref(|| false);
    let run = choices.run.clone();
    let onchange = choices.onchange.reform(move |mut change: Change| {
        *is_chosen.borrow_mut() |= change.control == "participants";
        if let Ok(edited) = &mut change.edited
            && !*is_chosen.borrow()
            && let Some(shards) = default_shards(run.scenario(), &edited.draft)
        {
            edited.draft.votes.resize(shards.into(), WorkOutcome::Done);
        }
        change
    });
    Choices { onchange, ..choices }
}

/// Returns the number of shards after an edit that gives a bare protocol its first script, or that
/// takes one shard to a level which needs several.
fn default_shards(before: &Scenario, after: &Draft) -> Option<u8> {
    let after = after.clone().build().ok().filter(Scenario::is_undisturbed)?;
    let level = Level::of(&after.setup())?;

    let was_bare = !before.has_own_script() && before.votes.len() == usize::from(PARTICIPANTS);
    let is_first_script = was_bare && after.has_own_script();
    let is_new_level = Level::of(&before.setup()) != Some(level) && after.votes.len() == 1;
    (is_first_script || is_new_level).then(|| level.default_shards())
}
