//! Translates a role's declarations and handlers to TLA+.

use alloc::{
    format,
    string::{String, ToString},
    vec,
    vec::Vec,
};

use super::{
    body::{Body, Translated, function_name, indented},
    name_of,
    value::{Scope, Value, field, identifier, quoted},
};
use crate::{
    Decision, Kind, Program, RoleInfo, Standing,
    syntax::{
        EventKind, Expression, ExpressionKind, Function, Handler, Operator, RoleDeclaration,
        Statement, StatementKind,
    },
    vocabulary::{VOTE_OUTCOMES, WORKS, word},
};

/// Runs with more processes than this use the horizon that is safe for any size.
const MAX_LISTED_SIZE: u8 = 10;

/// The syntax and checked form of a role.
#[derive(Clone, Copy)]
pub(super) struct RoleText<'p> {
    pub(super) program: &'p Program,
    pub(super) info: &'p RoleInfo,
    pub(super) declared: &'p RoleDeclaration<'p>,
}

impl<'p> RoleText<'p> {
    fn scope(self) -> Scope<'p> {
        Scope { state: "s".into(), variables: &self.info.variables, locals: vec![] }
    }

    /// Translates the role's functions, placing callees before their callers.
    pub(super) fn functions(self) -> Translated {
        let mut left: Vec<&Function<'_>> = self.declared.functions.iter().collect();
        let mut text = String::new();
        while !left.is_empty() {
            let names: Vec<&str> = left.iter().map(|function| function.name.text).collect();
            // Recursion is not allowed, so some function calls none of the remaining ones.
            let ready = left.iter().position(|function| !calls_any(&function.body, &names));
            text += &self.function(left.remove(ready.unwrap_or_default()))?;
        }
        Ok(text)
    }

    fn function(self, function: &Function<'_>) -> Translated {
        let (mut scope, mut parameters) = (self.scope(), String::new());
        for parameter in &function.parameters {
            // The trailing underscore avoids a clash with the module's own names and operators.
            let name = identifier(parameter.name.text) + "_";
            parameters = parameters + ", " + &name;
            scope.set(parameter.name.text, Value::plain(parameter.kind, name));
        }

        let body = Body::new(self.info.role).block(&function.body, &mut scope)?;
        let name = function_name(self.info.role, function.name.text);
        Ok(format!("{name}(self, s{parameters}) ==\n    {}\n\n", indented(&body, 4)))
    }

    /// Translates the role's handlers. As in the source, the first match wins.
    pub(super) fn handlers(self) -> Translated {
        let mut branches = vec![];
        for handler in &self.declared.handlers {
            let (condition, mut scope) = self.condition(handler);
            let body = match &handler.body {
                Some(body) => Body::new(self.info.role).block(body, &mut scope)?,
                None => "s".into(),
            };
            let (line, body) = (handler.span.at.line, indented(&body, 8));
            branches
                .push(format!("IF {condition} THEN \\* line {line}\n        {body}\n    ELSE "));
        }

        Ok(format!(
            "\\* `data` is the message, or the log of a process that restarts.\n\
             On{}(self, s, input, from, data) ==\n    {}s\n\n",
            name_of(self.info.role),
            branches.concat()
        ))
    }

    /// Returns the condition under which a handler matches, and the names it binds.
    fn condition(self, handler: &Handler<'_>) -> (String, Scope<'p>) {
        let mut scope = self.scope();
        let inputs = handler.events.iter().map(|event| match event.kind {
            EventKind::Boot => "boot".into(),
            EventKind::EmptyBoot => "empty boot".into(),
            EventKind::Start => "start".into(),
            EventKind::Timeout(timer) => format!("timeout {}", timer.text),
            EventKind::Finished(work, outcome) => {
                let outcome = word(VOTE_OUTCOMES, &outcome);
                format!("{} {outcome}", word(WORKS, &work))
            }
            EventKind::Message(name) => name.text.to_string(),
        });
        let mut condition = vec![one_of("input", &inputs.collect::<Vec<String>>())];

        if !handler.states.is_empty() {
            let states = handler.states.iter().map(|state| state.text.to_string());
            condition.push(one_of("s.state", &states.collect::<Vec<String>>()));
        }

        for event in &handler.events {
            if let EventKind::Message(message) = event.kind {
                let known = self.program.messages().iter().find(|it| it.name == message.text);
                let kinds = known.iter().flat_map(|known| &known.parameters).map(|it| it.kind);
                let names = event.arguments.iter().map(|name| name.text);
                carried("data", names, kinds, &mut scope);
            }
        }
        if let Some(from) = handler.from {
            scope.set(from.text, Value::plain(Kind::Process, "from".into()));
        }

        if let Some(guard) = &handler.guard {
            self.bind(guard, &mut scope);
            condition.push(scope.value(guard).within("/\\"));
        }

        (condition.join(" /\\ "), scope)
    }

    /// Binds the names in `log has commit(told)`, which can occur only in the guard's top-level
    /// conjunction.
    fn bind(self, guard: &Expression<'_>, scope: &mut Scope<'_>) {
        match &guard.kind {
            ExpressionKind::Binary { operator: Operator::And, left, right } => {
                self.bind(left, scope);
                self.bind(right, scope);
            }
            ExpressionKind::Log { record, arguments, .. } => {
                let known = self.program.records().iter().find(|it| it.name == record.text);
                let kinds = known.iter().flat_map(|known| &known.parameters).map(|it| it.kind);
                let latest = format!("Latest(data, {})", quoted(record.text));
                carried(&latest, arguments.iter().map(|name| name.text), kinds, scope);
            }
            _ => {}
        }
    }

    /// Returns the state of a process that starts or restarts with an empty log.
    pub(super) fn new_process(self) -> String {
        let (mut scope, mut values) = (self.scope(), vec![]);
        for variable in &self.declared.variables {
            let value = scope.value(&variable.initial);
            // Later variables may read earlier ones. The underscore keeps the name unique.
            let known = identifier(variable.name.text) + "_";
            scope.set(variable.name.text, Value::plain(value.kind, known.clone()));
            values.push((field(variable.name.text), known, value.text));
        }

        let state = quoted(&self.info.states[0].name);
        let mut fields = vec![format!(
            "[state |-> {state}, todo |-> <<>>, timers |-> {{}}, prepares |-> FALSE, fired |-> 0,\n \
             entered |-> <<>>, passed |-> {{}}"
        )];
        let is_read = |known: &String| values.iter().any(|(_, _, value)| value.contains(known));

        if !values.iter().any(|(_, known, _)| is_read(known)) {
            fields.extend(values.iter().map(|(field, _, value)| format!("{field} |-> {value}")));
            return fields.join(",\n ") + "]";
        }

        fields.extend(values.iter().map(|(field, known, _)| format!("{field} |-> {known}")));
        let steps: Vec<String> =
            values.iter().map(|(_, known, value)| format!("{known} == {value}")).collect();
        format!("LET {}\nIN  {}]", steps.join("\n    "), indented(&fields.join(",\n "), 4))
    }

    /// Returns the processes that each timer waits for.
    pub(super) fn awaits(self) -> String {
        let scope = self.scope();
        let timers = self.declared.timers.iter().map(|timer| {
            let awaited = scope.value(&timer.awaits).into_set().text;
            format!("IF timer = {} THEN {awaited}\nELSE ", quoted(timer.name.text))
        });
        timers.collect::<String>() + "{}"
    }

    /// Returns the value of `attempt` at which each timer stops counting.
    pub(super) fn horizons(self) -> String {
        let timers = (0..).zip(self.program.timers()).filter(|(_, it)| it.role == self.info.role);
        let cases = timers.filter_map(|(timer, info)| {
            let greatest = self.program.attempt_horizon(timer, u8::MAX);
            // The number of processes is a constant of the module, and `count(…)` makes a horizon
            // depend on it.
            let sizes =
                (1..=MAX_LISTED_SIZE).map(|size| (size, self.program.attempt_horizon(timer, size)));
            let smaller =
                sizes.take_while(|(_, horizon)| *horizon < greatest).map(|(size, horizon)| {
                    format!("IF Cardinality(Processes) = {size} THEN {horizon}\n    ELSE ")
                });
            let (name, smaller) = (quoted(&info.name), smaller.collect::<Vec<_>>().concat());
            (greatest > 1)
                .then(|| format!("IF timer = {name} THEN\n    ({smaller}{greatest})\nELSE "))
        });
        cases.collect::<String>() + "1"
    }

    /// Returns the outcome known in each state.
    pub(super) fn outcomes(self) -> String {
        let of = |decision| {
            let states = self.info.states.iter();
            let states = states.filter(|state| state.standing == Standing::Decided(decision));
            let states: Vec<String> = states.map(|state| quoted(&state.name)).collect();
            format!("IF state \\in {{{}}} THEN ", states.join(", "))
        };
        let (commit, abort) = (of(Decision::Commit), of(Decision::Abort));
        format!("{commit}{{\"commit\"}}\nELSE {abort}{{\"abort\"}}\nELSE {{}}")
    }

    /// Returns the states that are `not involved`.
    pub(super) fn uninvolved(self) -> String {
        let states = self.info.states.iter().filter(|it| it.standing == Standing::NotInvolved);
        let states: Vec<String> = states.map(|state| quoted(&state.name)).collect();
        format!("{{{}}}", states.join(", "))
    }

    /// Returns the type invariant for the role's states and variables.
    pub(super) fn types(self) -> String {
        let states: Vec<String> = self.info.states.iter().map(|it| quoted(&it.name)).collect();
        let mut types = vec![format!("/\\ s.state \\in {{{}}}", states.join(", "))];
        for variable in &self.info.variables {
            let set = match variable.kind {
                Kind::Truth => "\\in BOOLEAN",
                Kind::Number => "\\in Nat",
                Kind::Word => "\\in STRING",
                Kind::Process => "\\in Processes",
                Kind::Processes => "\\subseteq Processes",
            };
            types.push(format!("/\\ s.{} {set}", field(&variable.name)));
        }

        types.join("\n")
    }
}

/// Binds the arguments of a message or record. The first element of its tuple is its name.
fn carried<'n>(
    tuple: &str,
    names: impl Iterator<Item = &'n str>,
    kinds: impl Iterator<Item = Kind>,
    scope: &mut Scope<'_>,
) {
    for (place, (name, kind)) in (2..).zip(names.zip(kinds)) {
        scope.set(name, Value::plain(kind, format!("{tuple}[{place}]")));
    }
}

fn one_of(what: &str, names: &[String]) -> String {
    let names: Vec<String> = names.iter().map(|name| quoted(name)).collect();
    match &names[..] {
        [only] => format!("{what} = {only}"),
        several => format!("{what} \\in {{{}}}", several.join(", ")),
    }
}

fn calls_any(statements: &[Statement<'_>], names: &[&str]) -> bool {
    statements.iter().any(|statement| match &statement.kind {
        StatementKind::Call(call) => names.contains(&call.name.text),
        StatementKind::If { then, otherwise, .. } => {
            calls_any(then, names) || calls_any(otherwise, names)
        }
        StatementKind::For { body, .. } => calls_any(body, names),
        _ => false,
    })
}
