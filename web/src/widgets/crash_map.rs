//! The crash map: the result of crashing one process at each moment of a run.

mod scale;
pub(crate) mod tool;

use std::rc::Rc;

use coordinator_design::{Assumption, Design};
use coordinator_engine::{
    analysis::narrate,
    fault::Nature,
    scenario::{Draft, Link, Scenario},
    simulate::{continued, simulate},
};
use coordinator_explain::story::{Beat, CrashMap, Moment};
use coordinator_protocols::{num::bounded, protocol::ProcessId};
use yew::prelude::*;

use super::{
    conclusion::Look,
    controls::{field::SelectField, scrubber::position_of},
};
use crate::{
    hooks::{
        use_crash_map::{MapQuery, MapSource, use_crash_map, use_worker_maps},
        use_element_size::use_element_size,
    },
    platform::media::reduced_motion,
    run::{
        diagram::Size,
        model::{
            labels,
            next_actions::crash_target,
            run::Run,
            track::{LENGTH, OUTLINE_FONT, Track, percent, text_width},
        },
        store::{Dispatch, Edit, ViewChange},
    },
};
use scale::Scale;

/// The styles, bundled with this code to keep them out of the first load.
pub(crate) const STYLE: &str = include_str!("crash_map.css");
const HELP: &str = "Each point is a replay of this run with a crash after that step. The map covers one order of events, \
                    not all of them, and the width of a result is not its probability.";
const MOVE: &str = "Crash at another moment?";
const PREVENTED: &str =
    "Faults and repairs that cannot happen after this crash were removed from the run.";

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct CrashMapProps {
    pub(crate) run: Rc<Run>,
    /// Computes the maps, if the worker cannot replay the run.
    #[prop_or_default]
    pub(crate) source: Option<MapSource>,
    /// Receives the [`Edit::Open`] that plays a moment.
    pub(crate) dispatch: Dispatch,
}

/// A moment that the user chose to play.
struct Chosen {
    query: MapQuery,
    step: u32,
    scenario: Scenario,
    /// The run on screen at that time, which stays until a program has recorded the new one.
    before: Rc<Run>,
}

/// An entry of the list of maps.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Choice {
    Move,
    /// One more crash of a process, and whether it restarts at once.
    Add(ProcessId, bool),
}

/// Renders the choice of a process and its map. The map of a run with one crash moves that crash,
/// unless the user asks for another.
#[component]
pub(crate) fn CrashMapBar(props: &CrashMapProps) -> Html {
    let added = use_state_eq(|| None::<(String, bool)>);
    let chosen = use_state(|| None::<Chosen>);
    // The run for which the user last chose to add a crash.
    let adding_to = use_state_eq(|| None::<Rc<Run>>);

    let run = &props.run;
    let has_worker = props.source.is_none();
    let dependencies = (run.clone(), has_worker);
    let moving = use_memo(dependencies, |_| if has_worker { MapQuery::moving(run) } else { None });

    let setup = &run.trace.setup;
    let named = added.as_ref().and_then(|(name, restart)| Some((setup.named(name)?, *restart)));
    let target = crash_target(setup).unwrap_or(ProcessId(0));
    let (process, restart) = named.unwrap_or_else(|| (target, run.capabilities().needs_restarts()));
    let is_adding = adding_to.as_ref() == Some(run);
    let moves = if is_adding { None } else { (*moving).as_ref() };

    // While a moment plays, the map stays that of the original run, so that the user can try its
    // other moments.
    let playing = chosen
        .as_ref()
        .filter(|moment| is_same_run(&moment.scenario, run.scenario()) || moment.before == *run);
    let (choice, query) = match (moves, playing.map(|moment| &moment.query)) {
        (Some(own), Some(kept)) if kept.process == own.process => (Choice::Move, kept.clone()),
        (Some(own), _) => (Choice::Move, own.clone()),
        (None, kept) => {
            let kept = kept.filter(|query| query.process == process && query.moved.is_none());
            let base = kept.map_or(run, |query| &query.run).clone();
            (Choice::Add(process, restart), MapQuery::adding(base, process, restart))
        }
    };

    let worker = use_worker_maps();
    let result = use_crash_map(&query, props.source.as_ref().unwrap_or(&worker));
    let marked = match playing {
        Some(moment) if moment.query == query && moment.before != *run => Some(moment.step),
        _ => query.moved.as_ref().map(|moved| moved.crash.step()),
    };

    let (shown, set_added, set_adding_to) = (run.clone(), added.setter(), adding_to.setter());
    let set_chosen = chosen.setter();
    let on_choose = Callback::from(move |choice| match choice {
        Choice::Move => {
            set_adding_to.set(None);
            // The map that was kept may be one that adds a crash of the same process.
            set_chosen.set(None);
        }
        Choice::Add(id, restart) => {
            set_adding_to.set(Some(shown.clone()));
            set_added.set(Some((shown.trace.setup.name(id).into(), restart)));
        }
    });

    let on_play = play_moment(props, query.clone(), chosen.setter());
    html! {
        <>
            <style>{ STYLE }</style>
            { choices(run, moving.is_some(), choice, &on_choose) }
            <p class="crash-hint">{ "Tap to choose when" }</p>
            { match result {
                Some(Ok(map)) => html! { <Bar run={query.run} {map} {marked} {on_play} /> },
                Some(Err(why)) => placeholder(Some(&why)),
                None => placeholder(None),
            } }
        </>
    }
}

fn choices(run: &Run, may_move: bool, chosen: Choice, on_choose: &Callback<Choice>) -> Html {
    let setup = &run.trace.setup;
    let mut all = if may_move { vec![Choice::Move] } else { vec![] };
    if !run.capabilities().needs_restarts() {
        all.extend(setup.ids().map(|id| Choice::Add(id, false)));
    }
    all.extend(setup.ids().map(|id| Choice::Add(id, true)));

    let label = |choice: &Choice| match *choice {
        Choice::Move => MOVE.into(),
        Choice::Add(id, restart) => {
            let verb = if restart { "restarts" } else { "crashes" };
            format!("What if {} {verb}?", setup.display_name(id)).into()
        }
    };
    let choices: Vec<AttrValue> = all.iter().map(label).collect();
    let chosen = all.iter().position(|choice| *choice == chosen).unwrap_or(0);

    let on_choose = on_choose.clone();
    let onchange = move |place: usize| {
        if let Some(choice) = all.get(place) {
            on_choose.emit(*choice);
        }
    };

    html! {
        <>
            <label class="visually-hidden" for="crash-map-process">{ "Process of the crash map" }</label>
            <SelectField id="crash-map-process" {choices} {chosen} {onchange} />
        </>
    }
}

/// Returns the callback that opens the run of a moment.
fn play_moment(
    props: &CrashMapProps,
    query: MapQuery,
    chosen: UseStateSetter<Option<Chosen>>,
) -> Callback<(Rc<CrashMap>, u32)> {
    let (before, dispatch) = (props.run.clone(), props.dispatch.clone());
    Callback::from(move |(map, step): (Rc<CrashMap>, u32)| match query.scenario(&map, step) {
        Ok(asked) => {
            let scenario = without_prevented(&asked).unwrap_or_else(|| asked.clone());
            let scenario = continued(&simulate(&scenario)).unwrap_or(scenario);
            let has_lost_faults = count_faults(&scenario) < count_faults(&asked);
            let link = Link { cursor: Some(step + 1), ..Link::new(scenario.clone()) };

            chosen.set(Some(Chosen {
                query: query.clone(),
                step,
                scenario,
                before: before.clone(),
            }));
            dispatch.dispatch(Edit::Open { link: link.into(), play: !reduced_motion() });
            if has_lost_faults {
                dispatch.dispatch(ViewChange::Say(PREVENTED.into()));
            }
        }
        Err(why) => {
            dispatch.dispatch(ViewChange::Complain(labels::sentence(&why.to_string()).into()));
        }
    })
}

/// Returns the same run without the interventions that have no effect, such as a crash whose
/// trigger an earlier crash prevents. Returns `None` if there are none, or if the run has a
/// program, whose replies may not be recorded yet.
fn without_prevented(scenario: &Scenario) -> Option<Scenario> {
    if scenario.program.is_some() {
        return None;
    }
    let trace = simulate(scenario);
    if trace.refused.is_empty() {
        return None;
    }

    let mut draft = scenario.draft();
    let mut places = 0_u16..;
    draft.interventions.retain(|_| {
        let place = places.next();
        trace.refused.iter().all(|refusal| Some(refusal.intervention) != place)
    });
    draft.build().ok().filter(|shorter| simulate(shorter).events == trace.events)
}

/// Counts the faults and repairs of a scenario, but not its changes to the order of events.
fn count_faults(scenario: &Scenario) -> usize {
    scenario
        .interventions
        .iter()
        .filter(|intervention| intervention.fault.nature() != Nature::Order)
        .count()
}

/// Renders the bar of a map that is being computed, or that failed with `error`.
pub(crate) fn placeholder(error: Option<&str>) -> Html {
    let words = match error {
        None => "Trying a crash at each moment…".into(),
        Some(why) => format!("No crash map. {}", labels::sentence(why.trim_end_matches('.'))),
    };
    html! { <p class="crash-bar is-empty">{ words }</p> }
}

/// Returns whether two scenarios differ at most in the replies that were recorded from one source.
fn is_same_run(a: &Scenario, b: &Scenario) -> bool {
    let [first, second] =
        [a, b].map(|scenario| scenario.program.as_ref().and_then(|program| program.source()));
    let is_same_program = if first.is_some() { first == second } else { a.program == b.program };
    is_same_program && Draft { program: None, ..a.draft() } == Draft { program: None, ..b.draft() }
}

#[derive(PartialEq, Properties)]
pub(crate) struct BarProps {
    pub(crate) run: Rc<Run>,
    pub(crate) map: Rc<CrashMap>,
    /// The accessible name.
    #[prop_or(AttrValue::Static("Crash map"))]
    pub(crate) label: AttrValue,
    /// Whether all steps have the same width. Otherwise the bar is divided and labelled by beats.
    #[prop_or_default]
    pub(crate) even: bool,
    /// The step of the moment that is playing.
    #[prop_or_default]
    pub(crate) marked: Option<u32>,
    pub(crate) on_play: Callback<(Rc<CrashMap>, u32)>,
}

/// Renders a map as a slider whose value is the previewed moment.
#[component]
pub(crate) fn Bar(BarProps { run, map, label, even, marked, on_play }: &BarProps) -> Html {
    let node = use_node_ref();
    let previewed = use_state_eq(|| None::<usize>);
    let track = use_memo((run.clone(), *even), |(run, even)| {
        let track = if *even { Track::even(run.end()) } else { track_of(run) };
        Scale::of(&track, run.end())
    });
    let Some(last) = map.moments.len().checked_sub(1) else {
        return html! { <p class="crash-bar is-empty">{ "There is no moment at which to crash this process." }</p> };
    };

    let at_mark = map.moments.iter().position(|moment| Some(moment.step) == *marked);
    let place = previewed.or(at_mark).unwrap_or(0).min(last);
    let place_under = {
        let (node, track, map) = (node.clone(), track.clone(), map.clone());
        move |event: &MouseEvent| {
            let step = track.step(position_of(event, &node)?);
            map.moments
                .iter()
                .position(|moment| (moment.step..moment.step + map.stride).contains(&step))
        }
    };
    let shown = map.clone();
    let preview = previewed.setter();
    let play = on_play.reform(move |place: usize| (shown.clone(), shown.moments[place].step));

    let onmousemove = {
        let (place_under, preview) = (place_under.clone(), preview.clone());
        move |event: MouseEvent| preview.set(place_under(&event))
    };
    let onclick = {
        let (play, preview) = (play.clone(), preview.clone());
        move |event: MouseEvent| {
            // The preview would cover the caption of the run that starts.
            preview.set(None);
            // A screen reader's click has no coordinates.
            if event.detail() == 0 {
                play.emit(place);
            } else if let Some(place) = place_under(&event) {
                play.emit(place);
            }
        }
    };

    let onkeydown = keys((place, last), preview.clone(), play);
    let set_preview = |place| {
        let preview = preview.clone();
        Callback::from(move |()| preview.set(place))
    };
    let moment = &map.moments[place];
    let middle = |step: u32| track.position(step - 1).midpoint(track.position(step));

    html! {
        <div ref={node} class="crash-bar" role="slider" tabindex="0" aria-label={label} aria-description={HELP}
            aria-valuemin="0" aria-valuemax={last.to_string()} aria-valuenow={place.to_string()}
            aria-valuetext={format!("{} {}", when(run, moment), moment.outcome)}
            {onmousemove} {onclick} {onkeydown} onmouseleave={set_preview(None).reform(|_| ())}
            onfocus={set_preview(Some(place)).reform(|_| ())} onblur={set_preview(None).reform(|_| ())}>
            { segments(run, map, &track) }
            if !even {
                <Titles run={run.clone()} />
            }
            if let Some(step) = *marked {
                <i class="crash-mark" style={format!("left:{}", percent(middle(step)))} />
            }
            if previewed.is_some() {
                { tooltip(run, moment, middle(moment.step), map.stride) }
            }
        </div>
    }
}

fn track_of(run: &Run) -> Track {
    Track::new(&run.beats, (0, run.end()))
}

#[derive(PartialEq, Properties)]
struct TitlesProps {
    run: Rc<Run>,
}

/// Renders the beats of the run that a map is about. The timeline above it may show another run.
#[component]
fn Titles(TitlesProps { run }: &TitlesProps) -> Html {
    let node = use_node_ref();
    let pixels = use_element_size(&node, Size::default).width.unsigned_abs();

    let track = track_of(run);
    let fits = |beat: &Beat| text_width(&beat.title, OUTLINE_FONT) <= track.room(beat, pixels);
    let titles = if run.beats.iter().all(fits) {
        run.beats.iter().map(|beat| (track.position(beat.first_step - 1), &*beat.title)).collect()
    } else {
        track.outline(&run.beats, None, pixels)
    };

    html! {
        <p ref={node} class="crash-titles" aria-hidden="true">
            for (left, title) in titles {
                <span style={format!("left:{}", percent(left))}>{ title }</span>
            }
        </p>
    }
}

fn keys(
    (place, last): (usize, usize),
    preview: UseStateSetter<Option<usize>>,
    play: Callback<usize>,
) -> Callback<KeyboardEvent> {
    Callback::from(move |event: KeyboardEvent| {
        preview.set(match event.key().as_str() {
            "ArrowLeft" | "ArrowDown" => Some(place.saturating_sub(1)),
            "ArrowRight" | "ArrowUp" => Some((place + 1).min(last)),
            "Home" => Some(0),
            "End" => Some(last),
            "Enter" | " " => {
                play.emit(place);
                None
            }
            "Escape" => None,
            _ => return,
        });
        event.prevent_default();
    })
}

fn when(run: &Run, moment: &Moment) -> String {
    let last =
        narrate::sentences(&run.trace, moment.step - 1).into_iter().next().unwrap_or_default();
    format!("Crash after step {}: {last}", moment.step)
}

/// Renders each range of moments with the same result.
fn segments(run: &Run, map: &CrashMap, track: &Scale) -> Html {
    let mut roles = run.scenario().design().into_iter().flat_map(Design::roles);
    let is_ruled_out =
        roles.any(|role| role.name == map.process && role.assumes(Assumption::NoCrashes));
    let is_same = |a: &Moment, b: &Moment| (a.result, &a.harm) == (b.result, &b.harm);
    let ranges = map.moments.chunk_by(|a, b| is_same(a, b) && a.step + map.stride == b.step);

    let segment = |same: &[Moment]| {
        let first = &same[0];
        let look = Look::of(run, first.result);
        let end = first.step - 1 + map.stride * bounded::<u32>(same.len());
        let own = if is_ruled_out { Some("Assumed not to crash") } else { first.harm.as_deref() };
        let (word, short) = own.map_or_else(|| look.prospect.words(), |it| (it.into(), it));
        html! {
            <div class={look.class} style={track.span(first.step - 1, end)} aria-hidden="true"
                data-word={word} data-short={short.to_owned()} data-sign={look.sign} />
        }
    };

    let starts =
        [0].into_iter().chain(map.moments.iter().map(|moment| moment.step - 1 + map.stride));
    let ends = map.moments.iter().map(|moment| moment.step - 1).chain([run.end()]);

    let gaps = starts.zip(ends).filter(|(from, to)| from < to).map(|(from, to)| {
        html! { <div class="is-gap" style={track.span(from, to)} aria-hidden="true" data-word="Already down" data-short="down" /> }
    });
    ranges.map(segment).chain(gaps).collect()
}

fn tooltip(run: &Run, moment: &Moment, position: u32, stride: u32) -> Html {
    let at = percent(position);
    html! {
        <>
            <i class="crash-cursor" style={format!("left:{at}")} />
            // Shifting the preview by its position keeps it within the bar.
            <p class="crash-preview" style={format!("left:{at};translate:-{}", percent(position.min(LENGTH)))} aria-hidden="true">
                <small>{ when(run, moment) }</small>
                <b>{ &moment.outcome }</b>
                <small>
                    { "Select to watch it. This covers one order of events; widths are not probabilities." }
                    { (stride > 1).then(|| format!(" One step in {stride} was tried.")) }
                </small>
            </p>
        </>
    }
}

#[cfg(test)]
mod tests {
    use coordinator_engine::scenario::entry;
    use coordinator_explain::story::Explanation;

    use super::*;

    #[test]
    fn every_moment_plays_without_a_fault_that_it_prevents() {
        let run =
            Run::of(&entry("2pc-coordinator-crash").expect("it is in the library").scenario());
        let map = CrashMap::of(&run.trace, "p1", false).expect("the run has this process");
        let mut shortened = 0;
        for moment in &map.moments {
            let asked = map.scenario(&run.trace, moment.step).expect("the map has replayed it");
            let played = without_prevented(&asked).inspect(|_| shortened += 1).unwrap_or(asked);
            assert!(simulate(&played).refused.is_empty(), "step {}", moment.step);
        }
        assert!(shortened < map.moments.len());
    }

    #[test]
    #[cfg_attr(playground, ignore)]
    fn a_moved_crash_plays_the_run_that_its_map_predicts() {
        for id in ["m16-key-after-effect", "m7-locks-lost", "saga-orchestrator-turns-and-recovers"]
        {
            let run = Rc::new(Run::of(&entry(id).expect("it is in the library").scenario()));
            let query = MapQuery::moving(&run).expect("the run has one crash");
            let map =
                query.moved.as_ref().and_then(|it| it.crash.map().ok()).expect("it has a map");
            for moment in &map.moments {
                let asked = query.scenario(&map, moment.step).expect("the map has replayed it");
                let played = Run::of(&without_prevented(&asked).unwrap_or(asked));
                let Explanation { result, outcome, .. } = played.explanation();
                assert_eq!(
                    (*result, outcome),
                    (moment.result, &moment.outcome),
                    "{id}, step {}",
                    moment.step
                );
            }
        }
    }
}
