//! Leads the failures that a saga cannot recover from to a task that alerts a person.

use super::draft::{Draft, retrier, set_next};
use crate::{
    TaskRole,
    step_functions::resource,
    yaml::{
        Node,
        tree::{list, literal, map, string},
    },
};

/// The name of a new alert task.
pub(super) const ALERT: &str = "AlertOperator";
const TOPIC: &str = "${AlertTopicArn}";

/// The step that a new alert task leaves to the user.
pub(super) const NAME_TOPIC: &str = "Replace `${AlertTopicArn}` with the ARN of an SNS topic that reaches an operator, \
    and allow the state machine's role to publish to it";

impl Draft<'_> {
    /// Returns whether a task alerts a person. One that the same edit has added has no assumption yet.
    pub(super) fn is_handover(&self, id: usize) -> bool {
        let state = &self.machine.states[id];
        self.role(id) == Some(TaskRole::Handover)
            || (state.line == 0 && state.task().is_some() && state.name.starts_with(ALERT))
    }

    /// Returns whether the changes have added an alert task with a placeholder.
    pub(super) fn needs_topic(&self, before: &Node) -> bool {
        let has_topic = |it| resource::text(it).contains(TOPIC);
        has_topic(&self.root) && !has_topic(before)
    }

    /// Makes some errors of a state, and those that it does not catch, lead to an alert.
    pub(super) fn hand_over(&mut self, place: usize, errors: &[String]) -> Option<()> {
        // Each entry has the state to continue at, and the alert that does so.
        let mut alerts: Vec<(Option<usize>, String)> = Vec::new();
        for error in errors {
            let handler = self.handler(place, error);
            if handler.is_some_and(|it| {
                self.machine.onward(it).into_iter().any(|it| self.is_handover(it))
            }) {
                continue;
            }
            let then = handler.filter(|it| self.must_follow_alert(*it));
            if alerts.iter().all(|(known, _)| *known != then) {
                alerts.push((then, self.alert(place, then)?));
            }
            self.redirect(place, error, &alerts.iter().find(|(known, _)| *known == then)?.1)?;
        }
        Some(())
    }

    /// Returns whether a handler does further work, or raises an error that only a failure leads to.
    fn must_follow_alert(&self, handler: usize) -> bool {
        let machine = &self.machine;
        let later = machine.onward(handler);
        let is_routine = machine.states.iter().any(|it| it.successors().contains(&handler));
        later.iter().any(|it| machine.states[*it].task().is_some())
            || (!is_routine && later.iter().any(|it| self.is_fail(*it)))
    }

    /// Returns a handover that continues at `then` or else ends the saga, and adds one if there is none.
    fn alert(&mut self, place: usize, then: Option<usize>) -> Option<String> {
        let fits = |id: &usize| match then {
            Some(_) => self.machine.states[*id].next == then,
            None => self.may_undo(*id).is_empty(),
        };
        let mut handovers =
            self.siblings(place).into_iter().filter(|it| *it != place && self.is_handover(*it));
        if let Some(id) = handovers.find(fits) {
            return Some(self.name(id));
        }
        let model = (0..self.machine.states.len())
            .find(|it| self.is_handover(*it) && self.nodes[*it].get("Catch").is_none());
        let is_jsonata = self.is_jsonata(model);
        let mut task = model.map_or_else(|| alert_task(is_jsonata), |it| self.nodes[it].clone());
        if then.is_some() && is_jsonata {
            task.set_before("Output", string("{% $states.input %}"), &["Retry", "Next", "End"]);
        } else if then.is_some() {
            task.remove("OutputPath");
            task.set_before("ResultPath", literal("null"), &["Retry", "Next", "End"]);
        }
        let name = self.add(place, ALERT, literal("null"))?;
        let next = match then {
            Some(id) => self.name(id),
            None => self.add(
                place,
                "NeedsOperator",
                map([("Type", string("Fail")), ("Error", string("NeedsOperator"))]),
            )?,
        };
        set_next(&mut task, &next);
        *self.named_mut(&name)? = task;
        Some(name)
    }
}

fn alert_task(is_jsonata: bool) -> Node {
    let (key, message) = if is_jsonata {
        ("Arguments", ("Message", "{% 'A saga is half done: ' & $states.context.Execution.Id %}"))
    } else {
        ("Parameters", ("Message.$", "States.Format('A saga is half done: {}', $$.Execution.Id)"))
    };
    map([
        ("Type", string("Task")),
        ("Resource", string("arn:aws:states:::sns:publish")),
        (key, map([("TopicArn", string(TOPIC)), (message.0, string(message.1))])),
        ("Retry", list([retrier()])),
    ])
}
