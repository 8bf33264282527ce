//! Finds the retries with a new key that counting misses, because the run ends before its later
//! items.

use super::{
    Matcher, Path,
    ledger::{Progress, Request},
    values::{Part, Set, is_id_name},
};
use crate::{code::gaps::MAX_GAPS, error::quoted, names::is_key_name};

/// A request that the run would not have made without its fault. The indices refer to the ledger.
#[derive(Clone)]
pub(super) struct Retry {
    pub(super) request: usize,
    /// The request that it seems to repeat.
    pub(super) earlier: Option<usize>,
    pub(super) line: u32,
}

impl Matcher<'_> {
    /// Returns the earlier request that a new one resembles most, unless the new one is for a later
    /// item.
    pub(super) fn retried(&self, path: &Path<'_>, place: usize) -> Option<usize> {
        let (values, requests) = (&self.values, &path.ledger.requests);
        let inputs = &values.content(self.recording.inputs.0).ids;
        // A number that is not an input may only count attempts.
        let ids = |request: &Request<'_>| -> Set {
            let all = values.ids(request.arguments).into_iter();
            all.filter(|it| !values.is_number(*it) || inputs.contains(it)).collect()
        };

        let own = ids(&requests[place]);
        let shared = |it: usize| &own & &ids(&requests[it]);
        let (made, later): (Vec<_>, Vec<_>) = (0..place)
            .filter(|it| requests[*it].step == requests[place].step)
            .partition(|it| requests[*it].is_made());
        let ended = made
            .into_iter()
            .filter(|it| path.pending.iter().all(|call| !call.requests.contains(it)));
        let earlier = ended.max_by_key(|it| (shared(*it).len(), requests[*it].number))?;

        let common = shared(earlier);
        let is_next =
            |it: Set| it.is_superset(&common) && (it != common || requests[earlier].has_returned());
        (!later.into_iter().map(shared).any(is_next)).then_some(earlier)
    }

    /// Returns whether the values of a further request suggest that it takes the place of another.
    pub(super) fn has_replacement(&self, path: &Path<'_>) -> bool {
        let requests = &path.ledger.requests;
        path.retries.iter().any(|retry| {
            let new = &requests[retry.request];
            let mut earlier = requests[..retry.request]
                .iter()
                .filter(|old| old.step == new.step && old.is_made());
            // A stand-in does not show whether it is a word or an amount.
            let replaces = |old| self.recording.pasted || !self.says_more(new, old);
            self.values.spend(requests.len()) && earlier.any(replaces)
        })
    }

    /// Returns whether a request differs from an earlier one only in free text about the same
    /// subject, as a second note does.
    fn says_more(&self, new: &Request<'_>, old: &Request<'_>) -> bool {
        let values = &self.values;
        let (given, sent) = (values.content(new.arguments), values.content(old.arguments));
        let inputs = values.content(self.recording.inputs.0);
        // An input such as the whole order has amounts that the call need not use.
        let is_record = |part: &Part<'_>| {
            inputs.depths.get(&part.value) == Some(&1) && values.text(part.value).is_none()
        };
        let has_amount = given
            .amounts
            .first()
            .is_some_and(|amount| amount.depth == 1 || !given.parts.iter().any(is_record));

        let is_words = |part: &Part<'_>| {
            let text = values.text(part.value).unwrap_or_default();
            let is_serial = text.contains(char::is_numeric) && !text.contains(' ');
            !is_serial && !is_id_name(part.name) && !is_key_name(part.name)
        };
        let added = &given.ids - &sent.ids;
        !has_amount
            && !added.is_empty()
            && !given.ids.is_disjoint(&sent.ids)
            && given.parts.iter().filter(|part| added.contains(&part.value)).all(is_words)
    }

    /// Notes each retry that may be in effect beside its earlier request at the end of a run.
    pub(super) fn doubt_retries(&mut self, path: &Path<'_>) {
        let requests = &path.ledger.requests;
        let is_live =
            |it: usize| requests[it].progress >= Progress::Uncertain && !requests[it].is_undone;
        for retry in &path.retries {
            let step = requests[retry.request].step;
            let added = path.retries.iter().filter(|it| requests[it.request].step == step);
            let skipped = requests.iter().filter(|it| it.step == step && !it.is_made());

            if is_live(retry.request)
                && retry.earlier.is_some_and(is_live)
                && self.values.spend(requests.len())
                && added.count() <= skipped.count()
                && self.changes.doubts.len() < MAX_GAPS
            {
                let message = format!(
                    "{} is retried with other arguments, so it may apply twice: pass the same arguments, or undo the \
                     earlier request first",
                    quoted(step)
                );
                self.changes.doubts.insert((retry.line, message));
            }
        }
    }
}
