//! Translates a program to a TLA+ module for TLC.
//!
//! Each handler becomes an expression for the process's next state and effects. The rest is shared
//! by all programs: `tla/process.tla` defines the effects, and `tla/world.tla` defines the network,
//! logs, timers, faults and properties. The model is simpler than the search in `coordinator-core`;
//! `learn/course/reference/lab.md` lists the differences.

mod body;
mod role;
mod value;

use alloc::{format, string::String, vec::Vec};

use body::indented;
use role::RoleText;
use value::{Scope, quoted};

use crate::{
    Diagnostic, Program, Role, RoleInfo,
    lexer::{self, TokenKind},
    parser,
    syntax::Expression,
    vocabulary::{VOTES, word},
};

impl Program {
    /// Translates the program to a TLA+ module, omitting the header line that names the module.
    ///
    /// # Errors
    /// Returns a diagnostic for the first construct that cannot be translated.
    pub fn tla(&self) -> Result<String, Diagnostic> {
        // A role that runs or orchestrates steps means that the program is a saga.
        let has_steps = |info: &&RoleInfo| matches!(info.role, Role::Orchestrator | Role::Service);
        if let Some(info) = self.roles().iter().find(has_steps) {
            let message = "The TLA+ export does not support sagas. It supports only coordinators, participants and \
                acceptors.";
            return Err(Diagnostic::error(info.span, message));
        }

        let protocol = parser::parse(self.source()).protocol;
        let title = protocol.name.map(|name| name.span.start);
        let foreign = lexer::tokens(self.source()).into_iter().find(|token| {
            let is_text = matches!(token.kind, TokenKind::Name | TokenKind::Quoted);
            let is_plain = token.text.is_ascii() && !token.text.contains('\\');
            is_text && !is_plain && Some(token.span.start) != title
        });
        if let Some(token) = foreign {
            let message = format!(
                "`{}` contains characters that TLA+ does not allow: use the letters A to Z.",
                token.text
            );
            return Err(Diagnostic::error(token.span, message));
        }

        let roles = self.roles().iter().zip(&protocol.roles);
        let roles = roles.map(|(info, declared)| RoleText { program: self, info, declared });
        let roles: Vec<RoleText<'_>> = roles.collect();

        let mut module = self.constants() + include_str!("tla/process.tla");
        module += &last_resource(protocol.last_resource.as_ref());
        for role in &roles {
            module = module + &role.functions()? + &role.handlers()?;
        }
        Ok(module + &dispatch(&roles) + include_str!("tla/world.tla"))
    }

    /// Returns the module's constants: the process counts and the permitted faults.
    fn constants(&self) -> String {
        let has = |role| self.roles().iter().any(|info| info.role == role);
        let (mut acceptors, mut sets) = ("", String::new());
        if has(Role::Coordinator) {
            sets += "Coordinator == 0\n\n";
        }
        sets += "Participants == 1..N\n\n";
        if has(Role::Acceptor) {
            acceptors = "    A,           \\* the number of acceptors\n";
            sets += "Acceptors == (N + 1)..(N + A)\n\n";
        }

        let all: Vec<&str> = self.roles().iter().map(|info| set_of(info.role)).collect();
        let votes = self.messages().iter().filter_map(|message| {
            let vote = quoted(word(VOTES, &message.vote?));
            Some(format!("IF message = {} THEN {{{vote}}}\n    ELSE ", quoted(&message.name)))
        });

        format!(
            "\\* {name}: a protocol from Coordinator's Lab. Each branch gives the source line of its handler.\n\n\
             EXTENDS Naturals, Sequences, FiniteSets\n\n\
             CONSTANTS\n    \
             N,           \\* the number of participants: processes 1 to N\n\
             {acceptors}    \
             Refusing,    \\* participants that cannot commit\n    \
             Reading,     \\* read-only participants\n    \
             Crashes,     \\* the maximum number of each fault\n    \
             Restarts,\n    \
             Losses,      \\* of messages\n    \
             Synchronous  \\* whether a timer fires only if the expected message is missing\n\n\
             {sets}Processes == {all}\n\n\
             \\* The vote that a message carries.\n\
             Vote(message) ==\n    {votes}{{}}\n\n",
            name = self.name().replace(char::is_control, " "),
            all = all.join(" \\cup "),
            votes = votes.collect::<String>(),
        )
    }
}

/// Returns the definition of the set that has the last resource, if one is declared.
fn last_resource(declared: Option<&Expression<'_>>) -> String {
    let scope = Scope { state: String::new(), variables: &[], locals: Vec::new() };
    let set = declared.map_or_else(|| "{}".into(), |named| scope.value(named).into_set().text);
    format!(
        "\\* The participant that is declared to commit in place of voting.\nLastResource == {set}\n\n"
    )
}

/// Returns the operators that dispatch on a process's role.
fn dispatch(roles: &[RoleText<'_>]) -> String {
    let by_role = |head: &str, text: &dyn Fn(RoleText<'_>) -> String| {
        let mut cases = format!("{head} ==");
        for (place, role) in (1..).zip(roles) {
            let set = set_of(role.info.role);
            let case = match (place == 1, place == roles.len()) {
                (true, true) => String::new(),
                (true, false) => format!("\n    IF self \\in {set} THEN"),
                (false, false) => format!("\n    ELSE IF self \\in {set} THEN"),
                (false, true) => "\n    ELSE".into(),
            };
            cases = cases + &case + "\n        " + &indented(&text(*role), 8);
        }
        cases + "\n\n"
    };

    let rule = "-".repeat(77);
    let on =
        |role: RoleText<'_>| format!("On{}(self, s, input, from, data)", name_of(role.info.role));
    format!("{rule}\n\\* Operators that dispatch on a process's role.\n\n")
        + &by_role("New(self)", &|role| role.new_process())
        + &by_role("On(self, s, input, from, data)", &on)
        + &by_role("Awaits(self, s, timer)", &|role| role.awaits())
        + &by_role("Horizon(self, timer)", &|role| role.horizons())
        + &by_role("Outcome(self, state)", &|role| role.outcomes())
        + &by_role("Uninvolved(self)", &|role| role.uninvolved())
        + &by_role("NodeOK(self, s)", &|role| role.types())
}

const fn name_of(role: Role) -> &'static str {
    match role {
        Role::Coordinator | Role::Orchestrator => "Coordinator",
        Role::Participant | Role::Service => "Participant",
        Role::Acceptor => "Acceptor",
    }
}

/// Returns the TLA+ set of a role's processes.
const fn set_of(role: Role) -> &'static str {
    match role {
        Role::Coordinator | Role::Orchestrator => "{Coordinator}",
        Role::Participant | Role::Service => "Participants",
        Role::Acceptor => "Acceptors",
    }
}
