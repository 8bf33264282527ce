//! Finds the compensations that may act on something other than their request.

use std::collections::{BTreeMap, BTreeSet};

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
    names::{
        Targets, is_direction_name, is_key_name, is_place_name, is_reason, may_locate_request,
        may_name_place,
    },
};

/// A way in which a compensation's argument differs from that of its request.
#[derive(Clone, Copy)]
enum Doubt {
    Other,
    Lone,
    Shortened,
}

/// A step's request, or its compensation.
struct Call<'a> {
    name: &'a str,
    arguments: Option<usize>,
    ids: &'a Set,
}

impl Comparison<'_, '_> {
    /// Returns the outermost ids of each name. An argument overrides the field of an order that both
    /// calls get.
    fn by_name<'a>(&self, content: &Content<'a>) -> BTreeMap<&'a str, Set> {
        let mut all = BTreeMap::new();
        for part in content.parts.iter().filter(|part| content.ids.contains(&part.value)) {
            let (depth, ids) = all.entry(part.name).or_insert_with(|| (part.depth, Set::new()));
            if *depth == part.depth && !self.values.is_missing(part.value) {
                ids.insert(part.value);
            }
        }
        all.into_iter().map(|(name, (_, ids))| (name, ids)).collect()
    }

    fn texts<'c>(&'c self, ids: &'c Set) -> impl Iterator<Item = &'c str> {
        let texts = ids.iter().filter_map(|id| self.values.text(*id));
        texts.take_while(|text| self.values.spend(text.len()))
    }

    /// Returns the names and positions of the ids and places in which the call and its request
    /// disagree.
    fn other_places(&self, request: &Request<'_>) -> BTreeSet<String> {
        let values = self.values;
        let content = values.content(request.arguments);
        let (given, sent) = (self.by_name(self.given), self.by_name(content));
        let results = values.ids(request.outputs());

        // The calls may order the arguments that have no name freely. One that names a call has
        // selected it, and a number is compared as an amount.
        let is_new = |ids: &Set, call: &str, other: &Targets<'_>| {
            let ids = ids.iter().copied().filter(|id| !values.is_number(*id)).collect();
            self.texts(&ids).any(|text| text != call && other.lacks(text))
        };
        let [kept, known] = [&self.given.ids, &content.ids].map(|it| Targets::new(self.texts(it)));
        let is_replaced =
            sent.iter().any(|(name, ids)| is_position(name) && is_new(ids, request.step, &kept));

        let differs = |name: &str, own: &Set| {
            if is_position(name) {
                return is_replaced && is_new(own, &self.declared.name, &known);
            }
            let Some(theirs) = sent.get(name).filter(|_| may_name_place(name)) else {
                return false;
            };
            if own.is_subset(theirs) || theirs.is_subset(own) {
                false
            } else if is_direction_name(name) {
                self.texts(&(own - &content.ids)).any(|text| !is_reason(text))
            } else {
                let lacks = |ids: &Set, others: &Set, call: &str| {
                    let targets = Targets::new(self.texts(ids));
                    self.texts(others).any(|text| text != call && targets.lacks(text))
                };
                is_place_name(name)
                    || lacks(theirs, own, &self.declared.name) && lacks(own, theirs, request.step)
            }
        };
        let places = given
            .iter()
            .filter(|(name, own)| differs(name, own) && !values.mentions(own, &results));
        places.map(|(name, _)| (*name).into()).collect()
    }

    /// Returns the names of one call's arguments that may be ids or places, and that the other call
    /// lacks. A call does not name one by passing a whole input, such as an order.
    fn lone_arguments(&self, own: &Call<'_>, other: &Call<'_>) -> Vec<String> {
        let values = self.values;
        let is_record = |value: &usize| self.is_input(*value) && values.text(*value).is_none();
        let fields = values.fields(own.arguments).into_iter().map(|(_, value)| value);
        let mut settled = values.ids(fields.filter(is_record));

        let targets = Targets::new(self.texts(other.ids));
        let may_be_place = |id: &usize| {
            let is_new = |text: &str| text != own.name && !is_uuid(text) && targets.lacks(text);
            !values.is_missing(*id) && values.text(*id).is_some_and(is_new)
        };
        let compared = self.by_name(values.content(other.arguments));
        let is_compared = |name: &str| compared.get(name).is_some_and(|ids| !ids.is_empty());

        let parts = &values.content(own.arguments).parts;
        let is_paired =
            |part: &Part<'_>| values.text(part.value).is_some() && is_compared(part.name);
        let paired = values.ids(parts.iter().filter(|it| is_paired(it)).map(|it| it.value));

        let mut names = Vec::new();
        for part in parts.iter().filter(|part| part.depth > 0) {
            let (mut ids, is_text) =
                (&values.ids([part.value]) - &settled, values.text(part.value));
            // An object is not lone because of a field that the other call has too.
            if is_text.is_none() {
                ids = &ids - &paired;
            }
            // An unnamed number is an amount, and an unnamed object only groups its fields.
            let is_unnamed = is_position(part.name);
            if is_unnamed && (is_text.is_none() || values.is_number(part.value))
                || is_paired(part)
                || values.overlap(&ids, other.ids)
            {
                continue;
            }
            if may_locate_request(part.name) && ids.iter().any(may_be_place) {
                names.push(part.name.into());
            }
            settled.extend(ids);
        }
        names
    }

    /// Returns the names of the request's lists of which the call gets only some items.
    fn shortened_lists(&self, request: &Request<'_>) -> Vec<String> {
        let values = self.values;
        let sent = values.content(request.arguments);
        let is_shortened = |list: &&Part<'_>| {
            let items: Set = values.items(list.value).unwrap_or_default().iter().copied().collect();
            let mut holders = BTreeMap::<usize, usize>::new();
            for id in items.iter().flat_map(|item| values.ids([*item])) {
                *holders.entry(id).or_default() += 1;
            }
            // An item that the request also names by itself is the only one that it is about.
            let is_telling = |id: &usize| {
                holders[id] == 1 && sent.depths.get(id).is_some_and(|it| *it > list.depth)
            };
            let marks = items.iter().map(|item| values.ids([*item]).into_iter().filter(is_telling));
            let (kept, lost): (Vec<Set>, _) = marks
                .map(Set::from_iter)
                .filter(|ids| !ids.is_empty())
                .partition(|ids| values.mentions(&self.given.ids, ids));
            let is_emptied = self.given.missing.iter().any(|part| part.name == list.name);
            !lost.is_empty() && (!kept.is_empty() || is_emptied)
        };
        sent.parts.iter().filter(is_shortened).map(|list| list.name.into()).collect()
    }

    /// Returns a caution for each id, place or list in which the call and its request disagree.
    pub(super) fn other_values(&self, request: &Request<'_>, line: u32) -> Vec<Caution> {
        let (call, step) = (quoted(&self.declared.name), quoted(request.step));
        let caution = |(name, doubt): (String, Doubt)| {
            let argument = match name.parse::<u16>() {
                Ok(position) => format!("argument {}", u32::from(position) + 1),
                Err(_) => quoted(&name),
            };
            let message = match doubt {
                Doubt::Other => format!(
                    "{call} and {step} get different values for {argument}, so {call} may undo the wrong thing"
                ),
                Doubt::Lone => format!(
                    "Only one of {call} and {step} gets {argument}, so {call} may not find what {step} has done"
                ),
                Doubt::Shortened => format!(
                    "{call} gets only some of the items that {step} gets in {argument}, so the others may stay applied"
                ),
            };
            Caution::new(CautionKind::OtherValue, line, &message, "Pass both the same value")
                .about([&*self.declared.name, &name])
        };

        let (sent, kept) = (&request.ids(self.values), &self.given.ids);
        let forward = Call { name: request.step, arguments: request.arguments, ids: sent };
        let backward = Call { name: &self.declared.name, arguments: self.arguments, ids: kept };
        let mut unshared = self.lone_arguments(&backward, &forward);
        // The step's result may say where the request is kept.
        if !self.has_result(request) {
            unshared.extend(self.lone_arguments(&forward, &backward));
        }
        // One name has one acceptance, and so one caution, of which the later ones here say more.
        let mut doubts = BTreeMap::new();
        doubts.extend(unshared.into_iter().map(|name| (name, Doubt::Lone)));
        doubts
            .extend(self.shortened_lists(request).into_iter().map(|name| (name, Doubt::Shortened)));
        doubts.extend(self.other_places(request).into_iter().map(|name| (name, Doubt::Other)));
        doubts.into_iter().map(caution).collect()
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
