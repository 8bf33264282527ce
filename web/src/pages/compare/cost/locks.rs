//! The chart of the time for which an order locks its item.

use coordinator_engine::scenario::{Link, entry};
use yew::prelude::*;

use super::colour;
use crate::{
    routes::{self, compare::cost::CostSettings},
    run::model::commit_cost::{Cost, PARALLEL_COMMITS, Row, semantic_lock_time},
    widgets::controls::term::term,
};

/// The library run in which buyers wait behind a crashed coordinator.
const QUEUE: &str = "checkout-2pc-queue";

/// Renders a bar for the lock time of each comparable row.
pub(super) fn locks(settings: CostSettings, rows: &[Row]) -> Html {
    let costs = || rows.iter().filter_map(|row| Some((row.contender, row.cost?)));
    let longest = costs().map(|(_, cost)| cost.locked.0).fold(1, u32::max);
    let queue = Link::new(entry(QUEUE).expect("it is in the library").scenario());

    html! {
        <section aria-labelledby="cost-lock">
            <h3 id="cost-lock">{ "How long is the item locked for the next one?" }</h3>
            <dl class="cost-times cost-locks">
                for (contender, cost) in costs() {
                    <div key={contender.variant} class={colour(contender)}>
                        <dt>{ contender.name }</dt>
                        <dd>
                            <span style={format!("--share:calc({}/{longest})", cost.locked.0)} />
                            <p><b>{ format!("{} ms", cost.locked) }</b>{ price(settings, cost) }</p>
                        </dd>
                    </div>
                }
            </dl>
            <p class="about">
                { "For one popular item in the first database; other items do not wait. " }
                { "A commit protocol’s time leaves out the writes before its commit. " }
                if costs().any(|(contender, _)| contender.is_paxos_commit()) {
                    { "Paxos Commit’s time includes one forced write of the outcome, which its simulated run omits. " }
                }
                if costs().any(|(contender, _)| contender.variant == PARALLEL_COMMITS) {
                    { "Parallel commits unlocks the database with its transaction record sooner, so its bar is for another one. " }
                }
                { "A saga’s short lock needs reservations of single units: with a " }
                { term("semantic-lock", "semantic lock") }
                { format!(" on the whole item, a saga of three steps makes others wait {}\u{a0}ms. ", semantic_lock_time(settings)) }
                <a href={routes::watch(&queue)}>{ "Watch a queue" }</a>
            </p>
        </section>
    }
}

/// Returns the words after a lock time: what a short lock exposes, or what a long one limits.
fn price(settings: CostSettings, cost: Cost) -> Option<String> {
    if let Some(time) = cost.half_done {
        return Some(format!(", but others see a half-done order for {time}\u{a0}ms"));
    }
    let unit = if settings.aborts { "attempts" } else { "orders" };
    Some(format!(": at most {} {unit} a second", cost.ceiling()?))
}
