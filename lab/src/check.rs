//! Resolves names and type-checks a syntax tree, producing executable code.

mod body;

use alloc::{borrow::ToOwned, collections::BTreeSet, format, string::String, vec, vec::Vec};

use body::{Body, Scope};

use crate::{
    Diagnostic, Judge, Kind, MessageInfo, Parameter, Position, Purpose, RecordInfo, Role, RoleInfo,
    Span, Standing, StateInfo, TimerInfo, VariableInfo,
    code::{Expression, RoleCode, StateCode},
    design::Design,
    syntax::{
        self, MessageDeclaration, Name, Protocol, RecordDeclaration, RoleDeclaration,
        StateDeclaration, StepClause,
    },
    vocabulary::{EVENTS, ROLES, is_reserved, word},
};

/// The maximum number of declarations of each kind.
const MAX_DECLARATIONS: usize = 64;
/// The maximum number of parameters of a message, record or function.
const MAX_PARAMETERS: usize = 8;
/// The maximum length of a name in characters, so that it fits in diagrams and lists.
const MAX_NAME: usize = 40;

/// The declarations and code of a checked program.
pub(crate) struct Checked {
    pub(crate) name: String,
    pub(crate) judge: Judge,
    /// The span of the word after `judge`.
    pub(crate) judge_span: Span,
    pub(crate) messages: Vec<MessageInfo>,
    pub(crate) records: Vec<RecordInfo>,
    pub(crate) roles: Vec<RoleInfo>,
    pub(crate) timers: Vec<TimerInfo>,
    /// The `awaits` expression of each timer.
    pub(crate) awaits: Vec<Expression>,
    pub(crate) words: Vec<String>,
    /// The code of each role.
    pub(crate) code: Vec<RoleCode>,
    pub(crate) design: Design,
}

/// Checks a syntax tree, appending diagnostics to `errors`.
pub(crate) fn check(protocol: &Protocol<'_>, errors: &mut Vec<Diagnostic>) -> Checked {
    let mut missing = |text: &str, message: &str| {
        let span = Span { at: Position { line: 1, column: 1 }, ..Span::default() };
        errors
            .push(Diagnostic::error(span, format!("Missing `{text}` line: add it to {message}.")));
    };
    if protocol.name.is_none() {
        missing("protocol \"…\"", "name the protocol");
    }
    if protocol.judge.is_none() {
        missing("judge commit", "choose the properties to check, or use `judge saga` for a saga");
    }

    let (judge, judge_span) = protocol.judge.unwrap_or_default();
    let mut checker = Checker {
        errors,
        judge,
        cast: protocol.roles.iter().map(|role| role.role).collect(),
        messages: vec![],
        records: vec![],
        timers: vec![],
        awaits: vec![],
        words: vec![],
    };

    checker.names("protocol", protocol.name.into_iter());
    if let Some(name) = protocol.name.filter(|name| name.text.trim().is_empty()) {
        checker.complain(name.span, "The protocol needs a name.");
    }
    checker.messages(&protocol.messages);
    checker.records(&protocol.records);
    checker.cast(protocol);
    let (roles, code) = protocol.roles.iter().map(|role| checker.role(role)).unzip();
    let design = checker.design(protocol);

    let Checker { messages, records, timers, awaits, words, .. } = checker;
    let name = protocol.name.map_or_default(|name| name.text.to_owned());
    Checked {
        name,
        judge,
        judge_span,
        messages,
        records,
        roles,
        timers,
        awaits,
        words,
        code,
        design,
    }
}

struct Checker<'e> {
    errors: &'e mut Vec<Diagnostic>,
    judge: Judge,
    /// The declared roles.
    cast: Vec<Role>,
    messages: Vec<MessageInfo>,
    records: Vec<RecordInfo>,
    timers: Vec<TimerInfo>,
    awaits: Vec<Expression>,
    words: Vec<String>,
}

impl Checker<'_> {
    fn complain(&mut self, span: Span, message: impl Into<String>) {
        self.errors.push(Diagnostic::error(span, message));
    }

    /// Reports duplicate names and too many declarations.
    fn names<'a>(&mut self, what: &str, names: impl Iterator<Item = Name<'a>>) {
        let mut seen = BTreeSet::new();
        for name in names {
            if name.text.chars().count() > MAX_NAME {
                self.complain(name.span, format!("A name can have at most {MAX_NAME} characters."));
            }
            if !seen.insert(name.text) {
                self.complain(
                    name.span,
                    format!("The {what} `{}` is already declared.", name.text),
                );
            }
            if seen.len() == MAX_DECLARATIONS + 1 {
                self.complain(
                    name.span,
                    format!("Too many {what}s: at most {MAX_DECLARATIONS} can be declared."),
                );
                return;
            }
        }
    }

    /// Reports a variable or function name that is already taken.
    fn free(&mut self, name: Name<'_>) {
        if is_reserved(name.text) {
            let message = format!("`{}` is a reserved word. Choose another name.", name.text);
            self.complain(name.span, message);
        }
    }

    /// Reports an error if there are too many parameters.
    fn limit(&mut self, parameters: &[syntax::Parameter<'_>]) {
        if let Some(last) = parameters.get(MAX_PARAMETERS) {
            self.complain(
                last.name.span,
                format!("Too many parameters: the limit is {MAX_PARAMETERS}."),
            );
        }
    }

    fn parameters(&mut self, parameters: &[syntax::Parameter<'_>]) -> Vec<Parameter> {
        self.names("parameter", parameters.iter().map(|parameter| parameter.name));
        self.limit(parameters);
        for parameter in parameters {
            self.free(parameter.name);
        }
        parameters.iter().map(body::parameter).collect()
    }

    fn messages(&mut self, messages: &[MessageDeclaration<'_>]) {
        self.names("message", messages.iter().map(|message| message.name));
        for MessageDeclaration { name, parameters, phase, vote } in messages {
            if EVENTS.contains(&name.text) {
                let message =
                    format!("`on {}` is a built-in event. Choose another name.", name.text);
                self.complain(name.span, message);
            }

            let parameters = self.parameters(parameters);
            self.messages.push(MessageInfo {
                name: name.text.to_owned(),
                phase: *phase,
                vote: *vote,
                parameters,
                span: name.span,
            });
        }
    }

    fn records(&mut self, records: &[RecordDeclaration<'_>]) {
        self.names("record", records.iter().map(|record| record.name));
        for RecordDeclaration { name, parameters, purpose } in records {
            let parameters = self.parameters(parameters);
            let step = parameters.first().is_some_and(|first| first.kind == Kind::Number);
            if purpose.is_of_a_step() && !step {
                let message = format!(
                    "`{0}` refers to a saga step, so its first parameter must be the step number: `{0}(step: number)`.",
                    name.text,
                );
                self.complain(name.span, message);
            }

            self.records.push(RecordInfo {
                name: name.text.to_owned(),
                purpose: *purpose,
                parameters,
                span: name.span,
            });
        }
    }

    /// Checks that no role is declared twice and that the role that does the work is present.
    fn cast(&mut self, protocol: &Protocol<'_>) {
        let name =
            |role: &RoleDeclaration<'_>| Name { text: word(ROLES, &role.role), span: role.span };
        self.names("role", protocol.roles.iter().map(name));

        let works = match self.judge {
            Judge::AtomicCommit => Role::Participant,
            Judge::Saga => Role::Service,
        };
        if !self.cast.contains(&works) {
            let message = match works {
                Role::Service => "A saga needs a role that runs its steps: add `role service`.",
                _ => "A commit protocol needs a role that votes: add `role participant`.",
            };
            let start = Span { at: Position { line: 1, column: 1 }, ..Span::default() };
            let span = protocol.roles.last().map_or(start, |role| role.span);
            self.complain(span, message);
        }
    }

    fn design(&mut self, protocol: &Protocol<'_>) -> Design {
        let mut design = Design { assumptions: protocol.assumptions.clone(), ..Design::default() };
        if self.judge != Judge::Saga
            && let Some(first) = protocol.steps.first()
        {
            self.complain(
                first.span,
                "`steps` is allowed only in a saga: remove it, or write `judge saga`.",
            );
        }

        for line in &protocol.steps {
            design.numbered |= if line.steps == u64::MAX { 0 } else { line.steps };
            match line.clause {
                StepClause::Independent => design.independent.push(line.steps),
                StepClause::ReadOnly => design.read_only |= line.steps,
                StepClause::Retriable => design.retriable |= line.steps,
            }
        }

        let (Some(named), Some(role)) = (&protocol.last_resource, protocol.roles.first()) else {
            return design;
        };
        if self.judge != Judge::AtomicCommit {
            let message = "`last resource` is allowed only in a commit protocol: remove this line, \
                or write `judge commit`.";
            self.complain(named.span, message);
            return design;
        }

        // A new scope has no variables, so it does not matter which role it belongs to.
        let process = Body::new(self, &Scope::new(role, 0)).process(named);
        if process.any(&|part| matches!(part, Expression::Me | Expression::Attempt)) {
            let message = "The last resource must be the same process for the whole run: do not use `me` or `attempt`.";
            self.complain(named.span, message);
        }
        Design { last_resource: Some((named.span, process)), ..design }
    }

    fn role(&mut self, role: &RoleDeclaration<'_>) -> (RoleInfo, RoleCode) {
        self.names("state", role.states.iter().map(|state| state.name));
        self.names("variable", role.variables.iter().map(|variable| variable.name));
        self.names("function", role.functions.iter().map(|function| function.name));
        self.names("timer", role.timers.iter().map(|timer| timer.name));
        if self.timers.len() + role.timers.len() > MAX_DECLARATIONS {
            self.complain(
                role.span,
                format!("Too many timers: the limit is {MAX_DECLARATIONS} across all roles."),
            );
        }

        if role.states.is_empty() {
            let message = "This role has no states: add `states { … }`. Each process starts in the first state listed.";
            self.complain(role.span, message);
        }

        let states: Vec<StateInfo> = role.states.iter().map(|state| self.state(state)).collect();
        let states_code = role.states.iter();
        let states_code =
            states_code.map(|state| StateCode { keeps: state.keeps, presumes: state.presumes });
        let mut code = RoleCode { states: states_code.collect(), ..RoleCode::default() };

        let mut scope = Scope::new(role, self.timers.len());
        for variable in &role.variables {
            self.free(variable.name);
            let (kind, initial) = Body::new(self, &scope).value(&variable.initial);
            scope.variables.push(VariableInfo {
                name: variable.name.text.to_owned(),
                kind,
                span: variable.name.span,
            });
            code.initial.push((variable.name.span.at, initial));
        }

        for timer in &role.timers {
            let awaits = Body::new(self, &scope).processes(&timer.awaits);
            self.awaits.push(awaits);
            self.timers.push(TimerInfo {
                name: timer.name.text.to_owned(),
                role: role.role,
                timeouts: timer.timeouts,
                span: timer.name.span,
            });
        }

        for function in &role.functions {
            self.free(function.name);
            self.limit(&function.parameters);
            code.functions.push(Body::new(self, &scope).function(function));
        }
        body::check_calls(self, role, &code.functions);

        for handler in &role.handlers {
            code.handlers.push(Body::new(self, &scope).handler(handler));
        }

        let variables = scope.variables;
        (RoleInfo { role: role.role, states, variables, span: role.span }, code)
    }

    fn state(&mut self, state: &StateDeclaration<'_>) -> StateInfo {
        if state.standing.is_none() && self.judge == Judge::AtomicCommit {
            let message = format!(
                "State `{}` needs an outcome. Add a colon followed by `undecided`, `in doubt`, `decided commit`, \
                    `decided abort` or `not involved`.",
                state.name.text,
            );
            self.complain(state.name.span, message);
        }
        StateInfo {
            name: state.name.text.to_owned(),
            standing: state.standing.unwrap_or(Standing::NotInvolved),
            locks: state.locks,
            span: state.name.span,
        }
    }
}

impl Purpose {
    /// Returns whether records with this purpose describe the outcome of a saga step.
    pub(crate) const fn is_of_a_step(self) -> bool {
        matches!(
            self,
            Self::Applies
                | Self::Compensates
                | Self::Refuses
                | Self::Settles
                | Self::Reserves
                | Self::Releases
        )
    }
}
