//! Compares the purposes of a step's requests. Two requests have the same purpose if they differ at
//! most in their keys.

use super::{
    Matcher, Path,
    doubts::is_uuid,
    ledger::Request,
    values::{Part, Set, is_amount_name},
};
use crate::{Caution, CautionKind, error::quoted, names::is_key_name};

/// An argument without the parts that may be a key: its name, its text without digits, and the
/// inputs and results that it contains.
type Meaning<'a> = (&'a str, String, Set);

impl<'a> Matcher<'a> {
    /// Returns a caution if a new request has the purpose of one that is in effect, although
    /// nothing has failed.
    pub(super) fn duplicate(&self, path: &Path<'a>, place: usize, line: u32) -> Option<Caution> {
        let (new, earlier) = path.ledger.requests[..=place].split_last()?;
        let is_repeated = |old: &Request<'a>| !old.is_undone && self.has_same_purpose(old, new);
        if path.ledger.has_fault || !earlier.iter().any(is_repeated) {
            return None;
        }

        let message = format!(
            "{} is applied twice although nothing has failed, and its requests differ at most in a key",
            quoted(new.step)
        );
        let fix = "Send the request once";
        Some(Caution::new(CautionKind::RepeatedRequest, line, &message, fix).about([new.step]))
    }

    /// Returns a caution for each request of a successful run that counts in place of a failed one,
    /// but has another purpose.
    pub(super) fn substitutes(&self, path: &Path<'a>) -> Vec<Caution> {
        let is_in_effect = |request: &Request<'_>| request.has_returned() && !request.is_undone;
        let substitutes = path.retries.iter().filter_map(|retry| {
            let (new, earlier) = path.ledger.requests[..=retry.request].split_last()?;
            let mut earlier = earlier.iter().filter(|old| old.step == new.step);
            let is_substitute = is_in_effect(new)
                && earlier.clone().any(|old| old.is_made() && !is_in_effect(old))
                && !earlier.any(|old| self.has_same_purpose(old, new));
            is_substitute.then_some((new.step, retry.line))
        });

        let caution = |(step, line)| {
            let message = format!(
                "This request of {} counts in place of a failed one with other arguments, so the saga may \
                 succeed without that one's effect",
                quoted(step)
            );
            let fix = "If it has another purpose, declare two calls with `where`";
            Caution::new(CautionKind::OtherPurpose, line, &message, fix).about([step])
        };
        substitutes.map(caution).collect()
    }

    fn has_same_purpose(&self, one: &Request<'a>, other: &Request<'a>) -> bool {
        let ids = |request: &Request<'_>| self.values.ids(request.arguments);
        // If all ids are equal, the difference lies elsewhere, such as in a Boolean.
        one.step == other.step
            && (one.digest == other.digest
                || (ids(one) != ids(other) && self.purpose(one) == self.purpose(other)))
    }

    fn purpose(&self, request: &Request<'a>) -> Vec<Meaning<'a>> {
        let values = &self.values;
        let meaning = |part: &Part<'a>| {
            let text = values.text(part.value)?;
            values.spend(text.len());
            let words = if is_amount_name(part.name) {
                text.into()
            } else if is_key_name(part.name) || is_uuid(text) {
                String::new()
            } else {
                text.replace(char::is_numeric, "")
            };
            Some((part.name, words, &values.mentioned(&Set::from([part.value])) & &self.known))
        };
        values.content(request.arguments).parts.iter().filter_map(meaning).collect()
    }
}
