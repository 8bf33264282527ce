//! Finds the empty arguments of a compensation, where it may need the result of its step.

use super::{
    comparison::Comparison,
    doubts::Filled,
    ledger::{Progress, Request},
    values::{is_amount_name, is_id_name, is_position},
};
use crate::{Caution, CautionKind, code::recording::Kit, error::quoted, names::is_key_name};

/// An argument, or a field of an object of options, that is always empty.
pub(super) struct Omission<'a> {
    pub(super) name: &'a str,
    /// Whether the call shows that the argument is an addition to the id of the request.
    pub(super) is_extra: bool,
}

impl<'a> Comparison<'a, '_> {
    /// Returns the arguments that are empty in every run, if the function has an id that it does
    /// not pass.
    pub(super) fn omissions(&self, request: &Request<'_>) -> Vec<Omission<'a>> {
        let values = self.values;
        let is_empty = |arguments, name: &str, depth: usize| {
            let mut missing = values.content(arguments).missing.iter();
            missing.any(|part| part.name == name && (depth > 1 || part.depth == 1))
        };
        let is_omitted = |&(name, depth): &(&str, usize)| {
            let calls = &self.recording.calls;
            let mut own =
                calls.iter().filter(|call| call.name.as_ref() == Some(&self.declared.name));
            !is_amount_name(name)
                && !is_empty(request.arguments, name, depth)
                && values.spend(calls.len())
                && own.all(|call| is_empty(call.values.0, name, depth))
        };

        let direct = self.given.missing.iter().filter(|part| part.depth == 1);
        let options = self.empty_options().into_iter().map(|name| (name, 2));
        let omitted: Vec<_> =
            direct.map(|part| (part.name, 1)).chain(options).filter(is_omitted).collect();

        if omitted.is_empty() || self.issued(request).is_empty() || self.has_result(request) {
            return Vec::new();
        }

        let shared = values.among(&self.given.ids, &values.ids(request.arguments));
        let shares_key = shared.iter().any(|id| !values.is_missing(*id));
        let omission = |(name, depth): (&'a str, usize)| {
            let is_keyword = self.keywords.iter().any(|keyword| keyword == name);
            let is_id = is_id_name(name) || is_key_name(name) || name == request.step;
            Omission { name, is_extra: !is_id && (depth > 1 || (is_keyword && shares_key)) }
        };
        omitted.into_iter().map(omission).collect()
    }

    /// Returns the empty fields of the objects that JavaScript code makes in place of keyword
    /// arguments.
    fn empty_options(&self) -> Vec<&'a str> {
        let values = self.values;
        if self.recording.kit != Kit::JavaScript || self.given.missing.is_empty() {
            return Vec::new();
        }

        let is_known = |object: usize| {
            let results = self.ledger.requests.iter().flat_map(Request::outputs);
            let mut known =
                results.chain(self.ledger.queried.iter().copied()).chain(self.recording.inputs.0);
            known.any(|source| values.content(Some(source)).depths.contains_key(&object))
        };
        // Any other key may be a value of the program, which no report shows.
        let is_word = |name: &str| {
            !is_position(name) && name.chars().all(|c| c.is_ascii_alphabetic() || c == '_')
        };

        let objects = values.fields(self.arguments).into_iter().map(|(_, object)| object);
        objects
            .filter(|object| !is_known(*object))
            .flat_map(|object| values.fields(Some(object)))
            .filter(|&(name, value)| {
                is_word(name) && values.is_missing(value) && values.text(value).is_none()
            })
            .map(|(name, _)| name)
            .collect()
    }

    /// Returns a caution for each empty extra argument of the call on a line, and for each empty
    /// field that other runs fill with the step's result.
    pub(super) fn empty_arguments(
        &self,
        request: &Request<'_>,
        filled: &Filled<'_>,
        line: u32,
    ) -> Vec<Caution> {
        let extras = self.omissions(request).into_iter().filter(|it| it.is_extra);
        let is_lost = request.progress > Progress::Refused && !self.has_result(request);
        let lost = self.given.missing.iter().filter(|part| is_lost && filled.contains(part.name));

        let (name, step) = (quoted(&self.declared.name), quoted(request.step));
        let caution = |argument: &str, when: &str, fix: &str| {
            let message = format!(
                "{name} must find its request without {}, which is {when}. Otherwise {step} stays applied",
                quoted(argument)
            );
            Caution::new(CautionKind::EmptyArgument, line, &message, fix)
                .about([&self.declared.name, argument])
        };
        let leave_out = format!("Leave it out or, if {name} needs it, pass the result of {step}");
        let use_key = "Undo the step by an id that exists before it";
        let extras = extras.map(|it| caution(it.name, "always empty", &leave_out));
        extras.chain(lost.map(|it| caution(it.name, "empty after a lost reply", use_key))).collect()
    }
}
