//! The shared faults as chips, and the offers to repair them.

use std::collections::BTreeSet;

use coordinator_engine::scenario::Fault;
use coordinator_explain::rule_sheet::ChangedRule;
use yew::prelude::*;

use super::state::{Action, State};
use crate::{
    platform::{focus, media::reduced_motion},
    run::{
        model::{
            next_actions::{MAX_REPAIRS, repairs_at},
            vote::Vote,
        },
        store::{Action as RunAction, Dispatch, Edit},
    },
    widgets::fault_chips::{Chip, MAX_CHIPS, STYLE, rule_chip},
};

#[derive(PartialEq, Properties)]
pub(super) struct SharedFaultsProps {
    pub(super) state: UseReducerHandle<State>,
}

/// Renders a chip for each changed rule, fault, repair and refusal, and the possible repairs.
#[component]
pub(super) fn SharedFaults(SharedFaultsProps { state }: &SharedFaultsProps) -> Html {
    let chips = use_memo(state.lineup.clone(), |_| SharedChip::all(state));
    let rules = use_memo(state.lineup.clone(), |_| rule_chips(state));
    let repairs = use_memo(state.lineup.clone(), |_| Repair::all(state));
    let shows_all = use_state_eq(|| false);

    let extra = chips.len().saturating_sub(MAX_CHIPS);
    let (shown, toggle) = if *shows_all {
        (chips.len(), "Show fewer".into())
    } else {
        (MAX_CHIPS, format!("{extra} more"))
    };

    html! {
        <div class="shared-faults">
            <style>{ STYLE }</style>
            if chips.is_empty() && rules.is_empty() {
                <p class="fault-hint">{ "Or tap a box or a message in any picture." }</p>
            } else {
                <ul class="fault-chips" aria-label="Faults in these runs">
                    { for rules.iter().cloned() }
                    { for chips.iter().take(shown).map(|chip| chip.render(state)) }
                    if extra > 0 {
                        <li class="is-idle"><button type="button" onclick={move |_| shows_all.set(!*shows_all)}>{ toggle }</button></li>
                    }
                </ul>
            }
            { for repairs.iter().map(|repair| repair.render(state)) }
        </div>
    }
}

/// Renders the changed rules of every pane. Removing one changes only its own pane.
fn rule_chips(state: &UseReducerHandle<State>) -> Vec<Html> {
    let mut chips = Vec::new();
    for (place, pane) in state.panes.iter().enumerate() {
        let dispatcher = state.dispatcher();
        let in_pane = move |action| dispatcher.dispatch(Action::In(place, action));
        let dispatch = Dispatch::Pane(in_pane.into());
        let rules = ChangedRule::all(pane.state.run.scenario());
        chips.extend(rules.iter().map(|rule| rule_chip(rule, Some(place), &dispatch)));
    }
    chips
}

struct SharedChip {
    chip: Chip,
    /// The index of the pane that describes it.
    place: usize,
    /// Its index among the shared faults, or `None` for a refusal, which is a vote.
    fault: Option<usize>,
}

impl SharedChip {
    /// Returns the chips in the order in which they happen.
    fn all(state: &State) -> Vec<Self> {
        let of_fault = |fault| {
            let place = state.lineup.origin(fault);
            let pane = &state.panes[place];
            let own = *pane.under.faults[fault].place.as_ref().ok()?;
            Some(Self {
                chip: Chip::of_fault(&pane.state.run, own.into())?,
                place,
                fault: Some(fault),
            })
        };
        let mut chips: Vec<_> = (0..state.panes[0].fates.len()).filter_map(of_fault).collect();

        // A link can give each pane its own votes, so the first pane may not have them all.
        let mut refusers = BTreeSet::new();
        for (place, pane) in state.panes.iter().enumerate() {
            let run = &pane.state.run;
            let new = Vote::all(run)
                .enumerate()
                .filter(|(nth, vote)| !vote.is_yes() && refusers.insert(*nth));
            chips.extend(new.map(|(_, vote)| Self {
                chip: Chip::of_vote(run, vote),
                place,
                fault: None,
            }));
        }

        chips.sort_by_key(|Self { chip, place, .. }| {
            let trace = &state.panes[*place].state.run.trace;
            (chip.step.is_none(), chip.step.map(|step| (trace.at(step + 1), step)))
        });
        chips
    }

    fn render(&self, state: &UseReducerHandle<State>) -> Html {
        let Self { place, fault, .. } = *self;
        let dispatcher = state.dispatcher();
        let dispatch = Callback::from(move |action| dispatcher.dispatch(action));

        let on_seek = dispatch.reform(move |seek| Action::In(place, seek));
        let on_remove = dispatch
            .reform(move |removal| fault.map_or(Action::In(place, removal), Action::RemoveFault));
        self.chip.render(&Dispatch::Pane(on_seek), &Dispatch::Pane(on_remove))
    }
}

/// A restart or a heal at the end of a run.
struct Repair {
    label: String,
    /// The index of the pane in which it is made.
    place: usize,
    fault: Fault,
}

impl Repair {
    /// Returns the repairs of the panes in which faults were made.
    fn all(state: &State) -> Vec<Self> {
        let origins: BTreeSet<_> =
            (0..state.panes[0].fates.len()).map(|fault| state.lineup.origin(fault)).collect();
        let repairs = origins.into_iter().flat_map(|place| {
            let run = &state.panes[place].state.run;
            repairs_at(run, run.end()).into_iter().map(move |(label, fault)| Self {
                label,
                place,
                fault,
            })
        });

        let mut labels = BTreeSet::new();
        repairs.filter(|repair| labels.insert(repair.label.clone())).take(MAX_REPAIRS).collect()
    }

    fn render(&self, state: &UseReducerHandle<State>) -> Html {
        let Self { place, fault, .. } = *self;
        let cursor = state.panes[place].state.run.end();
        let dispatch = state.dispatcher();
        let onclick = move |_| {
            // The offer disappears once it is taken.
            focus::give_first(".play-button");
            dispatch.dispatch(Action::In(
                place,
                RunAction::Edit(Edit::InjectAt { cursor, fault, play: !reduced_motion() }),
            ));
        };
        html! { <button type="button" class="plain" {onclick}>{ &self.label }</button> }
    }
}
