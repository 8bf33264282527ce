//! Tells the author of a program how to write a declaration in the program's own language.

use alloc::{
    collections::BTreeSet,
    format,
    string::{String, ToString},
    vec::Vec,
};

use coordinator_protocols::protocol::Assumption;

use super::Program;

impl Program {
    /// Returns an instruction that declares an assumption, without a full stop.
    pub fn how_to_assume(&self, assumption: Assumption) -> String {
        let name = assumption.name();
        match self.source().map(|source| source.language.as_str()) {
            _ if self.is_lab() => format!("add `assume {name}` after the `judge` line"),
            Some("rust") => {
                let kind = "coordinator::Assumption";
                in_rust("assume", kind, &format!("{kind}::{assumption:?}"))
            }
            language => in_kit(language, ["assume", "Assume"], "string", &format!("\"{name}\"")),
        }
    }

    /// Returns an instruction that declares steps retriable, without a full stop.
    pub fn how_to_retry(&self, steps: &BTreeSet<u8>) -> String {
        let steps = steps.iter().map(u8::to_string).collect::<Vec<_>>().join(", ");
        match self.source().map(|source| source.language.as_str()) {
            _ if self.is_lab() => {
                format!("add `steps {{ retriable {steps} }}` after the `judge` line")
            }
            Some("rust") => in_rust("retriable", "usize", &steps),
            language => in_kit(language, ["retriable", "Retriable"], "int", &steps),
        }
    }
}

fn in_rust(field: &str, item_type: &str, items: &str) -> String {
    format!(
        "add `const {}: &[{item_type}] = &[{items}];` to your `Protocol`, or `{field}: &[{items}]` to the \
         options of `serve_with`",
        field.to_uppercase()
    )
}

fn in_kit(language: Option<&str>, [field, in_go]: [&str; 2], go_type: &str, items: &str) -> String {
    match language {
        Some("python") => format!("pass `{field}=[{items}]` to `serve`"),
        Some("javascript") => format!("add `{field}: [{items}]` to the options of `serve`"),
        Some("go") => format!("add `{in_go}: []{go_type}{{{items}}}` to your `Program`"),
        _ => format!("add `\"{field}\":[{items}]` to the greeting"),
    }
}
