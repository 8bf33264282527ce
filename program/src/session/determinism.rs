//! Checks that a fresh instance of the program gives the same replies in the reverse order.
//!
//! Repeating a request at once would miss a global variable, because it usually has the same value
//! both times. The check is evidence of determinism, not a proof.

use serde_json::Value;

use super::{
    Error, Session,
    describe::{excerpt, situation},
    hello, numbered, parse_greeting, parse_reply, wire, without_exceptions,
};

/// Returns the usual causes of a difference in a language.
fn advice(language: &str) -> &'static str {
    match language {
        "rust" => {
            "Replace each `HashSet` with a `BTreeSet` and each `HashMap` with a `BTreeMap`, because their order varies. \
             Also look for a `static` that changes, a clock or random numbers."
        }
        "go" => {
            "Look for a global variable, a clock, random numbers, or a loop over a map, whose keys need sorting."
        }
        "javascript" => "Look for a global or static variable, a clock or random numbers.",
        "python" => {
            "Look for a global or class variable, a clock, random numbers, or a loop over an unordered set, which needs \
             `sorted(…)` in Python."
        }
        _ => {
            "Look for a global variable, a clock, random numbers, or a loop over an unordered set or map."
        }
    }
}

impl Session {
    /// Returns the requests to send to a fresh instance of the program, in order. The first is the
    /// greeting, and the others have not been confirmed yet.
    pub fn questions(&self) -> Vec<String> {
        let table = self.table.lock();
        let rows = table.unconfirmed().into_iter();
        [hello()].into_iter().chain(rows.map(|(id, (request, _))| numbered(request, id))).collect()
    }

    /// Compares the replies to [`Self::questions`] with the cached ones.
    ///
    /// # Errors
    /// If the session has failed, or a reply is missing or different. The session cannot be used
    /// after that.
    pub fn confirm(&self, replies: &[String]) -> Result<(), Error> {
        self.check()?;
        let compared = self.compare(replies);
        let mut table = self.table.lock();
        match &compared {
            Ok(()) => table.confirmed = table.rows.len(),
            Err(error) => table.failure = Some(error.clone()),
        }
        compared
    }

    fn compare(&self, replies: &[String]) -> Result<(), Error> {
        let table = self.table.lock();
        let rows = table.unconfirmed().into_iter();
        let Some((greeting, replies)) = replies.split_first().filter(|it| it.1.len() == rows.len())
        else {
            return Err(Error(
                "The determinism check is incomplete, so there is no verdict.".into(),
            ));
        };

        let advice = advice(&table.growth.language);
        if wire::canonical(&parse_greeting(greeting)?.0) != self.greeting {
            return Err(Error(format!(
                "The program is not deterministic: its declarations changed when it was started again. {advice}"
            )));
        }

        for ((id, (request, first)), line) in rows.zip(replies) {
            let (text, second) = parse_reply(line, id)?;
            if *text == **first {
                continue;
            }

            let first: Value = serde_json::from_str(first).unwrap_or_default();
            let compared = |reply| wire::canonical(&without_exceptions(reply));
            if compared(&first) != compared(&second) {
                return Err(Error(format!(
                    "The program is not deterministic, so there is no verdict. When {}, {}. {advice}",
                    situation(request),
                    difference(&first, &second)
                )));
            }
        }

        Ok(())
    }
}

/// Describes the first difference between two replies, with its source line if that is known.
pub(super) fn difference(first: &Value, second: &Value) -> String {
    let effects = |reply: &Value| reply["do"].as_array().map_or(0, Vec::len);
    let effects = (0..effects(first).max(effects(second)))
        .map(|index| (format!("effect {}", index + 1), &first["do"][index], &second["do"][index]));
    let names = [first, second].into_iter().filter_map(|it| it["state"].as_object());
    let variables = names.flat_map(|it| it.keys()).map(|name| {
        let subject = format!("the variable `{}`", excerpt(name, 40));
        (subject, &first["state"][name], &second["state"][name])
    });

    let field = |subject: &str, key: &str| (subject.to_owned(), &first[key], &second[key]);
    let mut parts = [field("the error", "error")]
        .into_iter()
        .chain(effects)
        .chain(variables)
        .chain([field("the state", "is"), field("`awaits`", "awaits")]);

    let differing = parts.find(|(_, one, other)| wire::canonical(one) != wire::canonical(other));
    let (subject, one, other) = differing.unwrap_or_else(|| ("the reply".into(), first, second));

    let line = [one, other, first, second].into_iter().find_map(|it| it["line"].as_u64());
    let line = line.map_or_default(|line| format!(" (line {line})"));
    format!("{subject} was {} the first time and {} the second{line}", shown(one), shown(other))
}

fn shown(value: &Value) -> String {
    let mut value = value.clone();
    if let Some(fields) = value.as_object_mut().filter(|it| it.len() > 1) {
        fields.remove("line");
    }
    if value.is_null() {
        "absent".into()
    } else {
        format!("`{}`", excerpt(&wire::canonical(&value), 120))
    }
}
