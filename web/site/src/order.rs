//! The `order` block: the half-finished order of a crashed checkout, drawn without any protocol
//! terms.

use std::{cmp::Ordering, fmt::Write as _};

use coordinator_engine::{
    analysis::saga_progress::{self, Backward, Forward},
    trace::Trace,
};
use coordinator_protocols::protocol::{Decision, OutcomeStatus, ProcessId};
use serde::Deserialize;

use crate::{body::escaped, references::References};

/// Each service, the SVG path of its icon, and its state with and without its step.
const SERVICES: [(&str, &str, [&str; 2]); 3] = [
    (
        "Inventory",
        "M3 7l9-4 9 4v10l-9 4-9-4zM3 7l9 4 9-4M12 11v10",
        ["Stock reserved", "Never reserved"],
    ),
    ("Payment", "M2 5h20v14H2zM2 10h20M6 15h4", ["$30 charged", "Never charged"]),
    (
        "Shipping",
        "M5 17H2V5h12v12H9M14 9h4l4 4v4h-2M14 17h2M5 17a2 2 0 104 0 2 2 0 00-4 0M16 17a2 2 0 104 0 2 2 0 00-4 0",
        ["Shipped", "Never shipped"],
    ),
];

/// The end of a run in which Checkout crashes and leaves its order half done.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Order {
    run: String,
    pub(crate) caption: String,
}

impl Order {
    /// Renders the scenes of an abandoned order, or the end of a split one. `caption` is HTML.
    pub(crate) fn html(
        &self,
        caption: &str,
        references: &References<'_>,
    ) -> Result<String, String> {
        let trace = references.runs.get(&self.run).map_err(|why| why.to_string())?;
        let trace = (*trace).clone().with_shop_names();
        let service = |(id, is_done): (ProcessId, bool)| {
            let name = trace.setup.display_name(id);
            let known = SERVICES.iter().find(|(known, ..)| *known == name);
            let &(name, icon, states) =
                known.ok_or("the run may have only Inventory, Payment and Shipping")?;
            Ok(Service { name, icon, states, is_done })
        };
        let services =
            |found: Vec<_>| found.into_iter().map(service).collect::<Result<Vec<_>, &str>>();

        if trace.scenario.info().family.info().has_steps {
            let steps = commits(&services(abandoned(&trace)?)?);
            return Ok(format!(
                r#"<figure class="order is-playing"><form autocomplete="off">{steps}<span data-live="replay"></span></form><figcaption>{caption}</figcaption></figure>"#
            ));
        }

        let card = |service: &Service| {
            service.outcome(if service.is_done { " committed" } else { " aborted" })
        };
        let cards: String = services(split(&trace)?)?.iter().map(card).collect();
        let url = escaped(&references.play(&self.run)?);
        Ok(format!(
            r#"<figure class="order is-split"><div class="order-scene"><p class="is-down"><b>Checkout</b> crashed and restarted</p><ol>{cards}</ol></div><figcaption>{caption} <a class="to-run" href="{url}?autoplay">Watch it happen</a></figcaption></figure>"#
        ))
    }
}

/// A service at the end of the run.
struct Service {
    name: &'static str,
    icon: &'static str,
    states: [&'static str; 2],
    is_done: bool,
}

impl Service {
    /// Renders the service's card. `note` follows its name, and `message` is the HTML of a message
    /// on its way there.
    fn card(&self, class: &str, note: &str, state: &str, message: &str) -> String {
        let Self { name, icon, .. } = self;
        format!(
            r#"<li class="{class}">{message}<svg viewBox="0 0 24 24" aria-hidden="true"><path d="{icon}"/></svg><span>{name}{note}</span> <b>{state}</b></li>"#
        )
    }

    /// Renders the card at the end of the run.
    fn outcome(&self, note: &str) -> String {
        let [done, never] = self.states;
        let (class, state) =
            if self.is_done { ("is-commit", done) } else { ("is-violation", never) };
        self.card(class, note, state, "")
    }
}

/// Renders a scene and its radio button for the start, for each service's COMMIT, and for the
/// crash.
///
/// The style sheet plays the scenes in turn. A player would show the run as the saga that simulates
/// it.
fn commits(services: &[Service]) -> String {
    let cards = |committed: usize| -> String {
        let card = |(service, place): (&Service, usize)| match place.cmp(&committed) {
            Ordering::Less => service.outcome(""),
            Ordering::Equal => {
                service.card("is-commit", "", service.states[0], "<code>COMMIT</code>")
            }
            Ordering::Greater => service.card("is-open", "", "Not yet", ""),
        };
        services.iter().zip(1..).map(card).collect()
    };
    let scene = |checkout: &str, cards: &str, says: &str| {
        format!(r#"{checkout}<ol>{cards}</ol><p class="order-says">{says}</p>"#)
    };
    let running = "<p><b>Checkout</b></p>";

    let start = scene(running, &cards(0), "Checkout has a change to commit in each database.");
    let mut scenes = vec![("Start".to_owned(), start)];
    for (service, place) in services.iter().take_while(|service| service.is_done).zip(1..) {
        let says =
            format!("Checkout runs COMMIT on {}. That change is now permanent.", service.name);
        scenes.push((format!("COMMIT {place}"), scene(running, &cards(place), &says)));
    }

    let left_out = services.iter().filter(|service| !service.is_done).map(|service| service.name);
    let says = format!(
        "Checkout crashes before it runs COMMIT on {}.",
        left_out.collect::<Vec<_>>().join(" and ")
    );
    let cards: String = services.iter().map(|service| service.outcome("")).collect();
    scenes.push((
        "Crash".into(),
        scene(r#"<p class="is-down"><b>Checkout</b> crashed</p>"#, &cards, &says),
    ));

    let mut html = String::new();
    for (turn, (label, scene)) in scenes.iter().enumerate() {
        let last = if turn + 1 == scenes.len() { " is-last" } else { "" };
        let _ = write!(
            html,
            r#"<label class="order-turn{last}" style="--turn: {turn}"><input type="radio" name="scene">{label}</label><div class="order-scene{last}" style="--turn: {turn}">{scene}</div>"#
        );
    }
    html
}

/// Returns each service of a saga that Checkout has forgotten, and whether it applied its step.
fn abandoned(trace: &Trace) -> Result<Vec<(ProcessId, bool)>, &'static str> {
    let sagas = saga_progress::at(trace, trace.len());
    let [saga] = &sagas[..] else { return Err("the run must have exactly one saga") };

    // A step is missing for good only if a restart would not resume the order.
    let last = trace.snapshot(trace.len());
    let leader = &last.processes[saga.leader.index()];
    if leader.up || !leader.log.is_empty() {
        return Err("the run must end with the orchestrator down and its log empty");
    }

    let rows = saga.rows.iter().map(|row| match (row.forward, row.backward) {
        (Forward::Done(1), Backward::Waiting) => Ok((row.service, true)),
        (Forward::Waiting, Backward::Waiting) => Ok((row.service, false)),
        _ => Err("each service must apply its step once or not be asked at all"),
    });
    rows.collect()
}

/// Returns each participant of a transaction whose outcome split after Checkout restarted, and
/// whether it committed.
fn split(trace: &Trace) -> Result<Vec<(ProcessId, bool)>, &'static str> {
    let has_restarted = |id: ProcessId| {
        let is_up = |cursor| trace.snapshot(cursor).processes[id.index()].up;
        is_up(trace.len()) && !(0..trace.len()).all(is_up)
    };
    if !trace.setup.leaders().into_iter().all(has_restarted) {
        return Err("the coordinator must crash and restart");
    }

    let last = trace.snapshot(trace.len());
    let outcome = |id: ProcessId| match last.processes[id.index()].status.outcome_status {
        OutcomeStatus::Decided(decision) => Ok((id, decision == Decision::Commit)),
        _ => Err("every participant must decide"),
    };
    let outcomes: Vec<_> =
        trace.setup.workers().into_iter().map(outcome).collect::<Result<_, _>>()?;
    if outcomes.windows(2).all(|pair| pair[0].1 == pair[1].1) {
        return Err("one participant must commit, and another must abort");
    }

    Ok(outcomes)
}
