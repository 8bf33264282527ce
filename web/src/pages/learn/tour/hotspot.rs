//! The one control of a tour's picture, with which the viewer causes the run's next fault.

use coordinator_engine::{
    event::Event,
    fault::{Fault, Nature},
};
use gloo_timers::callback::Interval;
use yew::prelude::*;

use crate::{
    hooks::target::{self, ATTRIBUTE, SHARED},
    platform::focus,
    run::{
        model::{fault_label::fault_label, run::Run},
        store::Selection,
    },
    widgets::controls::icon::{Icon, icon},
};

/// The time between two measurements, in milliseconds. The picture lays itself out and moves its
/// messages without an event.
const MEASURE_MS: u32 = 100;

/// A fault that the viewer is asked to cause.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Request {
    label: String,
    icon: Icon,
    /// Whether the target is a replica, which is so small that the control must stand beside it.
    is_replica: bool,
    /// The parts of the picture that can stand for the fault.
    targets: Vec<Selection>,
}

impl Request {
    /// Returns the first intervention between a cursor and the next note.
    pub(super) fn after(run: &Run, cursor: u32) -> Option<Self> {
        let until = run.next_note(cursor).unwrap_or_else(|| run.end());
        let (step, index) = (cursor..until)
            .find_map(|step| Some((step, run.trace.steps[step as usize].intervention?)))?;
        let fault = run.scenario().interventions.get(usize::from(index))?.fault;

        let targets = match fault {
            Fault::Crash(id) | Fault::Recover(id) => vec![Selection::Process(id)],
            Fault::Cut { from, to, .. } => {
                let pairs = from.into_iter().flat_map(|a| to.into_iter().map(move |b| (a, b)));
                pairs.map(|(a, b)| Selection::Link(a.min(b), a.max(b))).collect()
            }
            _ => {
                let message = run.trace.events_of(step).iter().find_map(Event::message);
                message.map(Selection::Message).into_iter().collect()
            }
        };
        let icon = if fault.nature() == Nature::Repair { Icon::Redo } else { Icon::Bolt };
        let is_replica = run.scenario().has_replicas();
        Some(Self { label: fault_label(&run.trace, &fault), icon, is_replica, targets })
    }

    /// Returns the position in the picture, as a style. A process has the control at the corner
    /// where Play has its power button, and a fault without a drawing has it in the middle.
    fn position(&self) -> String {
        let measured = self.targets.iter().find_map(|target| {
            let code = target::code(*target);
            let drawn =
                focus::first(&format!(".slide :is([{ATTRIBUTE}={code}], [{SHARED}~={code}])"))?;
            let part = drawn.get_bounding_client_rect();
            let (x, y) = match target {
                Selection::Process(_) if self.is_replica => (part.left(), part.bottom()),
                Selection::Process(_) => (part.right(), part.top()),
                _ => (part.left().midpoint(part.right()), part.top().midpoint(part.bottom())),
            };
            let picture = focus::first(".slide-picture")?.get_bounding_client_rect();
            let inside = |offset: f64| format!("clamp(33px,{offset:.0}px,100% - 33px)");
            Some(format!("left:{};top:{}", inside(x - picture.left()), inside(y - picture.top())))
        });
        measured.unwrap_or_else(|| "left:50%;top:50%".into())
    }
}

#[derive(PartialEq, Properties)]
pub(super) struct HotspotProps {
    pub(super) request: Request,
    pub(super) onclick: Callback<MouseEvent>,
}

/// Renders the control over its part of the picture.
#[component]
pub(super) fn Hotspot(HotspotProps { request, onclick }: &HotspotProps) -> Html {
    let style = use_state_eq(|| "visibility:hidden".to_owned());
    let setter = style.setter();
    use_effect_with(request.clone(), |request| {
        let request = request.clone();
        let timer = Interval::new(MEASURE_MS, move || setter.set(request.position()));
        move || drop(timer)
    });

    let label = request.label.clone();
    html! {
        <button type="button" class="hotspot" style={(*style).clone()} aria-label={label.clone()} title={label} {onclick}>
            { icon(request.icon) }
        </button>
    }
}
