//! Finds the reasons why a compensation may not undo the request that it refers to.

use std::collections::BTreeSet;

use super::{
    comparison::Comparison,
    ledger::{Ledger, Progress, Request},
    values::{Content, Part, Set, is_id_name, is_position},
};
use crate::{
    code::recording::{Call, Declared, FailureKind, Intent, Kit},
    error::quoted,
};

/// The names of the arguments and fields in which some run passes a step's result to its
/// compensation.
pub(super) type Filled<'a> = BTreeSet<&'a str>;

/// The least length of a text that is taken for a generated key, in bytes.
const MIN_KEY: usize = 16;

/// Returns the message of a gap if a call repeats the request at `place`, which may have timed out
/// and was undone.
///
/// The service would have to reject the first attempt if that arrives late, and yet accept this
/// equal one.
pub(super) fn reused_key(
    step: &Declared,
    call: &Call,
    ledger: &Ledger<'_>,
    place: usize,
) -> Option<String> {
    let request = &ledger.requests[place];
    let equal = ledger
        .requests
        .iter()
        .filter(|other| (other.step, other.digest) == (request.step, request.digest));
    let is_reused = request.is_undone
        && request.progress == Progress::Uncertain
        && step.idempotent.is_none()
        && call.failures.iter().any(|failure| failure.kind == FailureKind::Timeout)
        && equal.count() == 1;

    is_reused.then(|| {
        format!(
            "{} is repeated with the same arguments after it was undone, so its service may ignore it as a copy: \
             give each attempt its own key",
            quoted(&step.name)
        )
    })
}

/// Returns whether a text that contains `part` is a key, rather than a URL, a sentence or a field
/// of a stand-in.
fn is_longer_key(text: &str, part: &str) -> bool {
    let is_plain = |c: char| c.is_alphanumeric() || "-_:/#|".contains(c);
    text.split_once(part).is_some_and(|(before, after)| {
        !before.contains('/') && before.chars().chain(after.chars()).all(is_plain)
    })
}

/// Returns whether a text has 32 hexadecimal digits, and otherwise only hyphens.
pub(super) fn is_uuid(text: &str) -> bool {
    text.bytes().filter(|byte| *byte != b'-').map(|byte| byte.is_ascii_hexdigit()).eq([true; 32])
}

impl<'a> Comparison<'a, '_> {
    /// Returns the names of the arguments and fields that have a request's result.
    pub(super) fn filled(&self, request: &Request<'_>) -> Filled<'a> {
        let values = self.values;
        let issued = self.issued(request);
        if issued.is_empty() {
            return Filled::new();
        }

        self.given
            .parts
            .iter()
            .filter(|part| values.mentions(&values.ids([part.value]), &issued))
            .map(|part| part.name)
            .collect()
    }

    /// Returns whether the compensation lacks the value by which it would find a request.
    pub(super) fn is_blind(&self, request: &Request<'_>, filled: &Filled<'_>) -> bool {
        let values = self.values;
        let Content { ids, missing, .. } = self.given;
        if self.has_result(request) {
            return false;
        }

        // An object that the step got too, such as an order, may have a field for the result.
        let sent = &values.content(request.arguments).missing;
        let unset: Filled<'_> = sent.iter().map(|part| part.name).collect();
        if missing.iter().any(|part| {
            filled.contains(part.name) && (part.depth == 1 || !unset.contains(part.name))
        }) {
            return true;
        }

        if values.overlap(ids, &request.ids(values)) {
            return false;
        }

        let is_queried = values.overlap(ids, &values.ids(self.ledger.queried.iter().copied()));
        let needs_result = !filled.is_empty() && !is_queried;
        if missing.is_empty() {
            return needs_result && !request.has_returned();
        }
        if missing.iter().any(|part| part.depth == 1 && is_id_name(part.name)) {
            return true;
        }

        if request.has_returned() {
            // Any other value may be derived from the result.
            return ids.iter().all(|id| values.is_missing(*id));
        }

        // A value that the saga has anyway, such as the id of the order, may be enough to find the
        // request.
        let known = self.ledger.requests.iter().filter_map(|earlier| earlier.arguments);
        needs_result
            || !(is_queried
                || values.overlap(ids, &values.ids(known.chain(self.recording.inputs.0))))
    }

    /// Returns the message of a gap, if the call may do something other than undo or find a
    /// request.
    pub(super) fn doubt(&self, request: &Request<'_>, is_blind: bool) -> Option<String> {
        let name = quoted(&self.declared.name);
        let step = quoted(request.step);
        let may_differ = self.declared.intended.contains(&Intent::OtherAmount);

        if !is_blind
            && (self.has_other_id(request) || self.has_other_serial(request))
            && self.confused_with(request).is_none()
        {
            Some(format!(
                "{name} gets another id than {step}, so it may not find the request: pass both the same id"
            ))
        } else if !is_blind && self.has_partial_key(request) {
            Some(format!(
                "{name} gets only a part of the key of {step}, so it may not find the request: pass both the same key"
            ))
        } else if self.declared.looks_up.is_some() {
            let advice = "pass both calls an id that exists before the step";
            is_blind.then(|| format!("{name} gets no id by which to find {step}: {advice}"))
        } else if is_blind {
            None
        } else if let Some(other) = self.confused_with(request) {
            Some(format!(
                "{name} gets a value of {}, so it may undo the wrong thing: pass it an id from the arguments or the \
                 result of {step}",
                quoted(other)
            ))
        } else if !may_differ && self.has_other_amount(request) {
            Some(format!(
                "{name} gets another amount than {step}, so it may undo too little or too much: pass both the same \
                 amount, or {}",
                self.other_amount()
            ))
        } else if self.omissions(request).iter().any(|omission| !omission.is_extra) {
            Some(format!(
                "{name} always gets an empty argument and not the result of {step}, so it may not find the request: \
                 pass that result or, if it is not needed, leave the argument out"
            ))
        } else {
            None
        }
    }

    /// Returns whether the call has an id such as `k` where the request has `k/1`.
    fn has_partial_key(&self, request: &Request<'_>) -> bool {
        let values = self.values;
        let given = self.given;
        let sent = values.content(request.arguments);
        // The call can derive the key from an input such as the whole order.
        let is_object =
            |part: &Part<'_>| self.is_input(part.value) && values.text(part.value).is_none();
        if self.has_result(request) || given.parts.iter().any(is_object) {
            return false;
        }

        let shares_id = values.mentions(&given.ids, &sent.ids);
        let extends = |key: &Part<'_>, part: &Part<'_>| {
            let texts = values.text(key.value).zip(values.text(part.value));
            (!shares_id || key.name == part.name)
                && !given.ids.contains(&key.value)
                && values.mentions(&Set::from([key.value]), &Set::from([part.value]))
                && texts.is_some_and(|(key, part)| is_longer_key(key, part))
        };

        let own = &given.ids - &sent.ids;
        let mut parts = given.parts.iter().filter(|part| own.contains(&part.value));
        parts.any(|part| {
            values.spend(sent.parts.len()) && sent.parts.iter().any(|key| extends(key, part))
        })
    }

    fn other_amount(&self) -> String {
        let name = &self.declared.name;
        match self.recording.kit {
            Kit::JavaScript => format!("declare `intended: {{ '{name}': ['other-amount'] }}`"),
            Kit::Python | Kit::Temporal => {
                format!("declare `intended={{{name}: [\"other-amount\"]}}`")
            }
        }
    }

    /// Returns whether the call has an id such as `try-2` where the request has `try-1`, under any
    /// name.
    fn has_other_serial(&self, request: &Request<'_>) -> bool {
        let values = self.values;
        let sent = values.content(request.arguments);
        let given = self.patterns(&self.given.parts, &(&self.given.ids - &request.ids(values)));
        !self.has_result(request)
            && !given.is_disjoint(&self.patterns(&sent.parts, &(&sent.ids - &self.given.ids)))
    }

    /// Returns the text without its digits of each part that is among `ids` and contains a word.
    fn patterns(&self, parts: &[Part<'a>], ids: &Set) -> BTreeSet<String> {
        let values = self.values;
        let own = parts.iter().filter(|part| ids.contains(&part.value));
        own.filter_map(|part| Some(values.text(part.value)?.replace(char::is_numeric, "")))
            .take_while(|pattern| values.spend(pattern.len()))
            // A number or a time has no word.
            .filter(|pattern| {
                pattern.split(|c: char| !c.is_alphabetic()).any(|word| word.len() > 1)
            })
            .collect()
    }

    /// Returns whether nothing relates the call to a request, and it has another id in the place of
    /// the request's.
    fn has_other_id(&self, request: &Request<'_>) -> bool {
        let values = self.values;
        let own = request.ids(values);
        let inputs = values.ids(self.recording.inputs.0);
        let known = &own | &values.ids(self.ledger.queried.iter().copied());

        // A stand-in names the values that it is derived from, so the lack of a relation is
        // certain.
        if self.recording.pasted && !own.is_empty() && !self.given.ids.is_empty() {
            return !values.overlap(&self.given.ids, &known);
        }

        // Two keys may be derived from one input.
        let related = &known | &values.among(&inputs, &own);
        if values.overlap(&self.given.ids, &related) {
            return false;
        }

        let is_id = |value: &usize| {
            !values.is_number(*value)
                && values.text(*value).is_some_and(|text| text.contains(char::is_numeric))
        };
        if self.declared.looks_up.is_some() && self.given.ids.iter().any(is_id) {
            let known = self.ledger.requests.iter().flat_map(|earlier| earlier.sources(values));
            if !values.overlap(&self.given.ids, &(&values.ids(known) | &inputs)) {
                return true;
            }
        }

        let slot = |part: &Part<'a>| self.id_slot(part, &inputs);
        let sent: BTreeSet<_> =
            values.content(request.arguments).parts.iter().filter_map(slot).collect();
        self.given.parts.iter().filter_map(slot).any(|given| sent.contains(&given))
    }

    /// Returns the property that an id shares with one that takes its place: its name, or else its
    /// length.
    fn id_slot(&self, part: &Part<'a>, inputs: &Set) -> Option<(&'a str, usize)> {
        let values = self.values;
        let text = values.text(part.value)?;

        // A generated key has a fixed length, whatever its name is.
        let is_key = text.len() >= MIN_KEY
            && text.contains(char::is_numeric)
            && !inputs.contains(&part.value);
        let is_named_input = inputs.contains(&part.value)
            && !is_position(part.name)
            && !values.is_number(part.value);

        if (is_id_name(part.name) || is_named_input) && part.name != "id" {
            Some((part.name, 0))
        } else {
            is_key.then_some(("", text.len()))
        }
    }

    /// Returns another step if the compensation has a value of that step in place of one of its
    /// own.
    fn confused_with(&self, request: &Request<'_>) -> Option<&'a str> {
        let values = self.values;
        if self.has_result(request) {
            return None;
        }

        let own = request.ids(values);
        let sent = values.ids(request.arguments);
        let fields = values.fields(self.arguments);
        let sent_fields = values.fields(request.arguments);

        // An input such as the whole order identifies the step, although it also has the values of
        // other steps.
        let is_object = |value: usize| self.is_input(value) && values.text(value).is_none();
        let has_order = fields
            .iter()
            .any(|&(_, value)| is_object(value) && values.overlap(&values.ids([value]), &own));
        if has_order && !sent_fields.iter().any(|&(_, value)| is_object(value)) {
            return None;
        }

        let shared = values.among(&own, &self.given.ids);
        let foreign = &self.given.ids - &values.among(&self.given.ids, &own);
        let is_alike =
            fields.len() == sent_fields.len() || shared.iter().all(|id| values.is_number(*id));
        let names: Filled<'_> =
            sent_fields.iter().map(|&(name, _)| name).filter(|name| !is_position(name)).collect();
        let replaced: Set = fields
            .iter()
            .filter(|&&(name, value)| names.contains(name) && foreign.contains(&value))
            .map(|&(_, value)| value)
            .collect();

        let is_confused = |other: &&Request<'_>| {
            let theirs = other.ids(values);
            let is_theirs = |ids: &Set| values.among(ids, &theirs) == *ids;
            let is_swapped = is_alike
                && !is_theirs(&sent)
                && (is_theirs(&shared) || !replaced.is_disjoint(&theirs));
            values.overlap(&foreign, &theirs) && (shared.is_empty() || is_swapped)
        };

        let others = self.ledger.requests.iter().filter(|other| other.step != request.step);
        others
            .filter(|other| other.is_made() || self.given.missing.is_empty())
            .find(is_confused)
            .map(|other| other.step)
    }

    /// Returns whether the compensation and the request each have an amount that the other lacks.
    fn has_other_amount(&self, request: &Request<'_>) -> bool {
        let values = self.values;
        let given = &self.given.amounts;
        let sent = &values.content(request.arguments).amounts;
        let returned: Set = request
            .outputs()
            .flat_map(|output| values.content(Some(output)).depths.keys())
            .copied()
            .collect();
        let is_returned = |part: &Part<'_>| values.mentions(&Set::from([part.value]), &returned);
        let lacks = |amounts: &[Part<'_>], one: &Part<'_>| {
            !amounts.iter().any(|amount| values.is_same_amount(amount.value, one.value))
        };

        given.first().map(|amount| amount.depth) == sent.first().map(|amount| amount.depth)
            && given.iter().any(|amount| lacks(sent, amount) && !is_returned(amount))
            && sent.iter().any(|amount| lacks(given, amount))
    }
}
