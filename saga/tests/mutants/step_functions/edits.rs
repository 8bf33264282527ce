//! Lists every single edit of a saga. The simulation then decides which of them break it.

use super::{
    Body, Call, Catcher, Errors, Machine, Resource, Retries, State, Test,
    generator::{ALERT, DONE, FAILED},
};
use crate::names::Label;

/// Tasks that may look like a compensation or an alert, but are neither.
const SUBSTITUTES: [(Label, Call); 3] = [
    (("log error", "anotar fallo"), Call::Log),
    (("send apology email", "enviar disculpa"), Call::EmailCustomer),
    (("mark saga failed", "marcar fallo"), Call::WriteStatus),
];

struct Editor<'a> {
    sound: &'a Machine,
    id: usize,
    mutants: &'a mut Vec<(&'static str, Machine)>,
}

pub(super) fn all(sound: &Machine) -> Vec<(&'static str, Machine)> {
    let mut mutants = vec![("add a deadline", Machine { has_deadline: true, ..sound.clone() })];
    for (id, state) in sound.states.iter().enumerate() {
        let mut editor = Editor { sound, id, mutants: &mut mutants };
        if let Some(catcher) = state.catcher {
            editor.catcher(catcher);
        }
        match &state.body {
            Body::Task(call) => editor.task(*call),
            Body::Choice(rules) => editor.choice(rules),
            Body::Count => editor.edit("stop counting", |it| it.body = Body::Pass),
            _ => {}
        }
    }
    mutants
}

impl Editor<'_> {
    fn edit(&mut self, kind: &'static str, change: impl FnOnce(&mut State)) {
        let mut mutant = self.sound.clone();
        change(&mut mutant.states[self.id]);
        self.mutants.push((kind, mutant));
    }

    /// Returns the states that a failure may be sent to: the compensations and the two usual endings.
    fn targets(&self) -> Vec<usize> {
        let states = self.sound.states.iter().enumerate();
        let undos = states.filter(|(_, it)| matches!(it.body, Body::Task(Call::Undo(_))));
        undos.map(|(id, _)| id).chain([DONE, FAILED]).collect()
    }

    fn catcher(&mut self, catcher: Catcher) {
        let own = self.sound.states[self.id].next;
        self.edit("drop a catcher", |it| it.catcher = None);
        for errors in [Errors::TaskFailed, Errors::Timeout, Errors::ServiceException] {
            self.edit("narrow a catcher", |it| it.catcher = Some(Catcher { errors, ..catcher }));
        }
        let redirected =
            |next| move |it: &mut State| it.catcher = Some(Catcher { next, ..catcher });
        if catcher.next == ALERT {
            for next in own.into_iter().chain([DONE, FAILED]) {
                self.edit("swallow an outage", redirected(next));
            }
            return;
        }
        for next in self.targets() {
            self.edit("redirect a catcher", redirected(next));
        }
        self.edit("ignore a failure", redirected(own.unwrap()));
        let forgetful = Catcher { keeps_input: false, ..catcher };
        self.edit("discard the input", |it| it.catcher = Some(forgetful));
        for mark in catcher.mark.into_iter().flat_map(|own| 0..own).map(Some) {
            self.edit("misroute a failure", |it| it.catcher = Some(Catcher { mark, ..catcher }));
        }
    }

    fn task(&mut self, call: Call) {
        self.edit("drop a timeout", |it| it.has_timeout = false);
        if matches!(self.sound.resource(call), Resource::Job | Resource::Invoke) {
            self.edit("do not wait", |it| it.is_awaited = false);
        }
        match call {
            Call::Undo(step) => self.compensation(step),
            Call::Alert => self.substitute("replace an alert"),
            _ => {}
        }
    }

    fn substitute(&mut self, kind: &'static str) {
        for (label, call) in SUBSTITUTES {
            self.edit(kind, |it| (it.label, it.body) = (label, Body::Task(call)));
        }
        self.edit(kind, |it| (it.body, it.catcher) = (Body::Pass, None));
    }

    fn compensation(&mut self, step: usize) {
        let (sound, id) = (self.sound, self.id);
        let mut mutant = sound.clone();
        for exit in mutant.states.iter_mut().flat_map(State::exits).filter(|it| **it == id) {
            *exit = sound.states[id].next.unwrap();
        }
        self.mutants.push(("remove a compensation", mutant));
        for next in self.targets().into_iter().filter(|it| *it < id) {
            self.edit("skip a compensation", |it| it.next = Some(next));
        }
        self.substitute("replace a compensation");
        self.edit("drop a retry and its alert", |it| {
            (it.retries, it.catcher) = (Retries::None, None);
        });
        let mut retarget = |kind, call| self.edit(kind, |it| it.body = Body::Task(call));
        retarget("call the step again", Call::Do(step));
        for other in (0..sound.steps.len()).filter(|it| *it != step) {
            retarget("call another compensation", Call::Undo(other));
        }
        if matches!(sound.steps[step].1, Resource::Row | Resource::Quantity) {
            retarget("use another table", Call::UndoInOtherTable(step));
            retarget("use another key", Call::UndoWithOtherKey(step));
        }
    }

    fn choice(&mut self, rules: &[(Test, usize)]) {
        for (index, (test, _)) in rules.iter().enumerate().filter(|(_, it)| it.0 != Test::Ready) {
            let mut changed = rules.to_vec();
            for target in self.targets() {
                changed[index].1 = target;
                self.edit(branch_kind(target), |it| it.body = Body::Choice(changed.clone()));
            }
            if *test == Test::Exhausted {
                changed.remove(index);
                self.edit("remove the limit of a loop", |it| it.body = Body::Choice(changed));
            }
        }
        if rules.iter().all(|it| it.0 != Test::Exhausted) {
            for target in self.targets() {
                self.edit(branch_kind(target), |it| it.next = Some(target));
            }
        }
    }
}

const fn branch_kind(target: usize) -> &'static str {
    if target == DONE { "give up with success" } else { "redirect a branch" }
}
