//! Draws a state diagram for each role. States are columns and transitions are rows, so labels
//! never overlap.

use coordinator_engine::{program::SetupExt, snapshot::Snapshot};
use coordinator_lab as lab;
use coordinator_protocols::protocol::{ProcessId, Role};
use yew::prelude::*;

use crate::run::model::at_cursor::AtCursor;

/// The state diagram of a role at a cursor.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct StateDiagram {
    /// The name of the role.
    pub(crate) role: &'static str,
    /// The states, starting with the initial one.
    pub(crate) states: Vec<StateColumn>,
    /// The transitions, in source order.
    pub(crate) transitions: Vec<Arrow>,
}

/// A state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct StateColumn {
    /// The declared name.
    pub(crate) name: String,
    /// The names of the processes in this state, excluding crashed ones.
    pub(crate) processes: Vec<String>,
}

/// A transition, from one state to another.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Arrow {
    /// The index of the source state, or `None` for a restart.
    pub(crate) from: Option<usize>,
    /// The index of the target state.
    pub(crate) to: usize,
    /// The triggering inputs.
    pub(crate) inputs: Vec<String>,
    /// The line of the first handler, counted from 1.
    pub(crate) line: u32,
    /// Whether a process took this transition in the last step.
    pub(crate) is_taken: bool,
}

/// Returns the state diagrams of the run's program, in source order. Built-in protocols have none.
pub(crate) fn state_diagrams(at: &AtCursor) -> Vec<StateDiagram> {
    let Some(program) = at.run.trace.setup.lab() else { return vec![] };
    let before = at.cursor.checked_sub(1).map(|step| at.run.trace.snapshot(step));
    let setup = &at.run.trace.setup;

    let diagram = |(place, info): (usize, &lab::RoleInfo)| {
        let role = role_of(info.role);
        let members: Vec<ProcessId> =
            setup.ids().filter(|id| setup.processes[id.index()].role == role).collect();
        let state_of = |snapshot: &Snapshot, id: ProcessId| {
            let view = &snapshot.processes[id.index()];
            if !view.up {
                return None;
            }
            let place = info.states.iter().position(|state| *state.name == *view.status.state);
            // Until the transaction begins, a process is in no declared state, so it is shown in
            // the first.
            Some(place.unwrap_or(0))
        };

        let states = info.states.iter().enumerate().map(|(place, state)| StateColumn {
            name: state.name.clone(),
            processes: members
                .iter()
                .filter(|id| state_of(&at.snapshot, **id) == Some(place))
                .map(|id| setup.name(*id).to_owned())
                .collect(),
        });

        let is_taken = |from: Option<usize>, to: usize| {
            before.as_ref().is_some_and(|before| {
                members.iter().any(|id| {
                    let now = state_of(&at.snapshot, *id);
                    now == Some(to) && state_of(before, *id) == from
                })
            }) && from != Some(to)
        };

        let mut transitions: Vec<Arrow> = vec![];
        for lab::Transition { from, to, inputs, at } in program.transitions(place) {
            let known = transitions.iter_mut().find(|known| (known.from, known.to) == (from, to));
            if let Some(known) = known {
                let new: Vec<String> =
                    inputs.into_iter().filter(|input| !known.inputs.contains(input)).collect();
                known.inputs.extend(new);
            } else {
                let is_taken = is_taken(from, to);
                transitions.push(Arrow { from, to, inputs, line: at.line, is_taken });
            }
        }

        StateDiagram { role: role.name(), states: states.collect(), transitions }
    };

    program.roles().iter().enumerate().map(diagram).collect()
}

const fn role_of(role: lab::Role) -> Role {
    match role {
        lab::Role::Coordinator => Role::Coordinator,
        lab::Role::Participant => Role::Participant,
        lab::Role::Acceptor => Role::Acceptor,
        lab::Role::Orchestrator => Role::Orchestrator,
        lab::Role::Service => Role::Service,
    }
}

/// Renders the diagrams. Clicking an arrow calls `on_line`, if given, with the line of its handler.
pub(super) fn view(at: &AtCursor, on_line: Option<&Callback<u32>>) -> Html {
    html! {
        <div class="state-diagrams">
            { for state_diagrams(at).iter().map(|diagram| one(diagram, on_line)) }
        </div>
    }
}

fn one(diagram: &StateDiagram, on_line: Option<&Callback<u32>>) -> Html {
    // The first column is the origin of the transitions after a restart.
    let style = format!("--columns:{}", diagram.states.len() + 1);
    let column = |place: usize| place + 2;

    let state = |(place, state): (usize, &StateColumn)| {
        let is_current = !state.processes.is_empty();
        html! {
            <li key={place} class={classes!("role-state", is_current.then_some("is-current"))}
                style={format!("grid-column:{}", column(place))}>
                <strong>{ &state.name }</strong>
                <small>{ state.processes.join(" ") }</small>
            </li>
        }
    };

    let arrow = |(row, arrow): (usize, &Arrow)| {
        let Arrow { from, to, inputs, line, is_taken } = arrow;
        let start = from.map_or(1, column);
        let end = column(*to);
        let direction = if start < end { "is-forward" } else { "is-backward" };
        let (first, last) = (start.min(end), start.max(end));
        let place = format!("grid-column:{first}/{};--span:{}", last + 1, last + 1 - first);

        let from = from.map_or("Restart", |from| &diagram.states[from].name);
        let inputs = inputs.join(", ");
        let name = format!("{from} to {} on {inputs}, line {line}", diagram.states[*to].name);
        let line = *line;
        let onclick = on_line.map(|on_line| on_line.reform(move |_: MouseEvent| line));

        html! {
            <li key={row} style={place} class={classes!("transition", direction, is_taken.then_some("is-taken"))}>
                <button type="button" aria-label={name.clone()} title={name} disabled={onclick.is_none()} {onclick}>
                    { inputs }
                </button>
            </li>
        }
    };

    html! {
        <section class="state-diagram" aria-label={format!("States of the {}", diagram.role)} {style}>
            <h2>{ diagram.role }</h2>
            <ul class="states">
                <li class="role-state"><small>{ "restart" }</small></li>
                { for diagram.states.iter().enumerate().map(state) }
            </ul>
            <ul class="transitions">{ for diagram.transitions.iter().enumerate().map(arrow) }</ul>
        </section>
    }
}

#[cfg(not(playground))]
#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use coordinator_engine::{program::Program, scenario::Draft};
    use coordinator_lab::TEMPLATES;

    use super::*;
    use crate::run::model::run::Run;

    fn run() -> Rc<Run> {
        let program = Program::parse(TEMPLATES[0].source).expect("a template has no errors");
        Rc::new(Run::of(&Draft::of_program(&program, 3).build().unwrap()))
    }

    fn whereabouts(diagram: &StateDiagram) -> Vec<(&str, String)> {
        let states = diagram.states.iter().filter(|state| !state.processes.is_empty());
        states.map(|state| (&*state.name, state.processes.join(" "))).collect()
    }

    #[test]
    fn each_process_is_in_its_state() {
        let run = run();
        let end = state_diagrams(&AtCursor::new(&run, run.end()));
        assert_eq!(end.len(), 2);
        assert_eq!(whereabouts(&end[0]), [("END", "C".into())]);
        assert_eq!(whereabouts(&end[1]), [("COMMITTED", "p1 p2 p3".into())]);
    }

    #[test]
    fn a_transition_is_lit_in_the_step_that_takes_it() {
        let (run, mut taken) = (run(), vec![]);
        for cursor in 1..=run.end() {
            let coordinator = &state_diagrams(&AtCursor::new(&run, cursor))[0];
            for arrow in coordinator.transitions.iter().filter(|arrow| arrow.is_taken) {
                let from = arrow.from.map(|from| &*coordinator.states[from].name);
                taken.push((from.map(str::to_owned), coordinator.states[arrow.to].name.clone()));
            }
        }
        taken.dedup();
        let ways = [("INITIAL", "WAIT"), ("WAIT", "COMMIT"), ("COMMIT", "END")];
        assert_eq!(taken, ways.map(|(from, to)| (Some(from.into()), to.into())));
    }

    #[test]
    fn two_handlers_between_the_same_states_are_one_arrow() {
        for diagram in state_diagrams(&AtCursor::new(&run(), 0)) {
            let mut pairs: Vec<_> = diagram.transitions.iter().map(|it| (it.from, it.to)).collect();
            let all = pairs.len();
            pairs.sort_unstable();
            pairs.dedup();
            assert_eq!(pairs.len(), all, "{}", diagram.role);
            assert!(diagram.transitions.iter().all(|it| !it.inputs.is_empty()));
        }
    }
}
