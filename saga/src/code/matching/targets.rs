//! Finds the compensations that may act on something other than their request.

use std::collections::BTreeSet;

use super::{
    comparison::Comparison,
    doubts::is_uuid,
    ledger::{Progress, Request},
    values::{Content, Part, Set, is_position},
};
use crate::{
    Caution, CautionKind,
    code::recording::Intent,
    error::quoted,
    names::{is_direction_name, is_key_name, is_place_name, is_reason, may_be_place},
};

impl Comparison<'_, '_> {
    /// Returns a caution for each id or place in which the call and its request disagree.
    pub(super) fn other_values(&self, request: &Request<'_>, line: u32) -> Vec<Caution> {
        let values = self.values;
        let (given, sent) = (self.given, values.content(request.arguments));
        let named = |content: &Content<'_>, name: &str| -> Set {
            values.spend(content.parts.len());
            let parts = content.parts.iter().filter(|part| part.name == name);
            let ids = parts.map(|part| part.value).filter(|value| content.ids.contains(value));
            ids.filter(|value| !values.is_missing(*value)).collect()
        };

        let is_place = |part: &&Part<'_>| {
            let is_moved = || {
                values.overlap(&Set::from([part.value]), &sent.ids)
                    || values.overlap(&named(sent, part.name), &given.ids)
            };
            let text = values.text(part.value).unwrap_or_default();
            values.spend(text.len());
            if is_position(part.name) {
                // An argument without a name may be a place, and the calls may order theirs freely.
                // One that names the call has selected it.
                let mut both = named(sent, part.name).into_iter().chain([part.value]);
                both.all(|value| values.text(value).is_none_or(may_be_place))
                    && text != self.declared.name
                    && !is_moved()
            } else if is_direction_name(part.name) {
                !sent.ids.contains(&part.value) && !is_reason(text)
            } else {
                // A part has no path, so a bare `id` may belong to anything.
                is_place_name(part.name) && part.name != "id"
            }
        };
        let results = values.ids(request.outputs());
        let differs = |name: &&str| {
            let (own, theirs) = (named(given, name), named(sent, name));
            !own.is_empty()
                && !theirs.is_empty()
                && own.is_disjoint(&theirs)
                && !values.mentions(&own, &results)
        };
        let places: BTreeSet<&str> =
            given.parts.iter().filter(is_place).map(|it| it.name).collect();

        let (call, step) = (quoted(&self.declared.name), quoted(request.step));
        let caution = |name: &str| {
            let argument = match name.parse::<u16>() {
                Ok(position) => format!("argument {}", u32::from(position) + 1),
                Err(_) => quoted(name),
            };
            let message = format!(
                "{call} and {step} get different values for {argument}, so {call} may undo the wrong thing"
            );
            Caution::new(CautionKind::OtherValue, line, &message, "Pass both the same value")
                .about([&self.declared.name, name])
        };
        places.into_iter().filter(differs).map(caution).collect()
    }

    /// Returns a caution if the call follows a refusal, and has no key by which its service could
    /// tell that there is nothing to undo.
    pub(super) fn reversed_refusal(&self, request: &Request<'_>, line: u32) -> Option<Caution> {
        // A service can only ignore a repeated request if it can identify requests.
        if request.progress != Progress::Refused
            || self.declared.idempotent == Some(true)
            || self.declared.intended.contains(&Intent::AfterRefusal)
            || self.has_key(request)
        {
            return None;
        }

        let (call, step) = (quoted(&self.declared.name), quoted(request.step));
        let message = format!(
            "{call} gets no key of its request after {step} was refused, so it may give back what was never taken"
        );
        let fix = "Skip it after a refusal, or pass both calls a key such as `order_id`";
        let caution = Caution::new(CautionKind::ReversedRefusal, line, &message, fix);
        Some(caution.about([&self.declared.name, request.step]))
    }

    /// Returns whether the call shares a value with a request that identifies it, rather than an
    /// account or a product.
    fn has_key(&self, request: &Request<'_>) -> bool {
        let values = self.values;
        let shared = values.among(&self.given.ids, &request.ids(values));

        // A UUID that the function has made cannot be that of an account.
        let known = values.ids(self.ledger.queried.iter().copied().chain(self.recording.inputs.0));
        let has_uuid = shared.difference(&known).any(|id| values.text(*id).is_some_and(is_uuid));

        // A part of the step's order, such as its product, is not a key.
        let sent = values.content(request.arguments).parts.iter();
        let parts = sent.filter(|part| values.text(part.value).is_some()).chain(&self.given.parts);
        let keys = parts.filter(|part| is_key_name(part.name)).map(|part| part.value);
        // Without the name of a parameter, only a sample such as `order-1` says what it is.
        let is_labelled = |id: &usize| {
            let words = values.text(*id).unwrap_or_default().split(|c: char| !c.is_alphabetic());
            words.take(1).any(is_key_name)
        };

        has_uuid
            || self.has_result(request)
            || values.overlap(&shared, &values.ids(keys))
            || shared.iter().any(is_labelled)
    }
}
