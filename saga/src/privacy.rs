//! Keeps addresses out of a definition, because a link carries every name in it.

use std::{
    collections::BTreeMap,
    net::{Ipv4Addr, Ipv6Addr},
};

use coordinator_workflow::{Definition, Errors, Kind, Origin, StateId, Workflow};

use crate::{Error, encoding::without_items, error::quoted};

/// A definition, and the origins of its states.
pub(crate) type Lowered = (Definition, BTreeMap<StateId, Origin>);

const PLACEHOLDER: &str = "hidden-";
/// The number of digits in an AWS account id.
const ACCOUNT_DIGITS: usize = 12;
/// The endings of host names, other than country codes.
const DOMAINS: &str = "com net org edu gov biz app dev aws svc cloud corp lan local internal";

/// Validates a definition after replacing each private word in its names. Distinct names stay
/// distinct.
pub(crate) fn workflow(lowered: Lowered, notes: &mut Vec<String>) -> Result<Workflow, Error> {
    workflow_with_methods(lowered, &|_| false, notes)
}

/// Like [`workflow`], but keeps the name of a method such as `Payment.do`, which only seems to end
/// in a country code.
pub(crate) fn workflow_with_methods(
    (mut definition, mut origins): Lowered,
    is_method: &dyn Fn(&str) -> bool,
    notes: &mut Vec<String>,
) -> Result<Workflow, Error> {
    let mut numbers: BTreeMap<String, usize> = BTreeMap::new();
    let mut hide = |word: &str| {
        let stem = without_items(word);
        let method = stem.rsplit_once('.').filter(|it| is_country(it.1) && is_method(stem));
        let address = method.map_or(stem, |(object, _)| object);
        // A word that looks like a placeholder is replaced too, so that it cannot collide with one.
        if !is_private(address) && !stem.starts_with(PLACEHOLDER) {
            return word.to_owned();
        }
        let unused = numbers.len() + 1;
        let number = numbers.entry(stem.into()).or_insert(unused);
        format!("{PLACEHOLDER}{number}{}", &word[stem.len()..])
    };

    let sources =
        origins.values_mut().flat_map(|it| [Some(&mut it.name), it.compensation.as_mut()]);
    for name in names(&mut definition).into_iter().chain(sources.flatten()) {
        *name = name.split(' ').map(&mut hide).collect::<Vec<_>>().join(" ");
    }

    if !numbers.is_empty() {
        notes.push(format!(
            "Names that look like an address or an account id are shown as `{PLACEHOLDER}1` and so on"
        ));
    }
    Ok(Workflow::new(definition)?.with_origins(origins))
}

/// Returns every text in a definition.
fn names(definition: &mut Definition) -> Vec<&mut String> {
    let mut names = vec![&mut definition.name];
    for task in &mut definition.tasks {
        names.extend([&mut task.name, &mut task.service]);
        names.extend(task.failures.iter_mut().filter_map(|it| it.error.as_mut()));
    }
    for state in &mut definition.states {
        names.push(&mut state.name);
        let (retry, catch) = match &mut state.kind {
            Kind::Task { retry, catch, .. } | Kind::Parallel { retry, catch, .. } => {
                (&mut retry[..], catch)
            }
            Kind::Compensate { catch, .. } => (&mut [][..], catch),
            Kind::Fail { error } => {
                names.push(error);
                continue;
            }
            Kind::Pass { .. } | Kind::Choice { .. } => continue,
        };
        let retried = retry.iter_mut().map(|it| &mut it.errors);
        for errors in retried.chain(catch.iter_mut().map(|it| &mut it.errors)) {
            let (Errors::Only(list) | Errors::AllExcept(list)) = errors;
            names.extend(list);
        }
    }
    names
}

/// Returns whether a text seems to contain an ARN, an account id, a path, or the address of a host
/// or a mailbox.
pub(crate) fn is_private(text: &str) -> bool {
    let text = without_items(text);
    let parts = |extra: &'static str| {
        text.split(move |it: char| !it.is_ascii_alphanumeric() && !extra.contains(it))
    };
    let digits = text.replace('-', "");
    let has_port = |it: &str| {
        it.split_once(':').is_some_and(|(_, port)| port.len() > 1 && port.parse::<u16>().is_ok())
    };
    let is_ipv6 = |it: &str| it.len() > 2 && it.parse::<Ipv6Addr>().is_ok();
    let mut numbers = text.split(|it: char| !it.is_ascii_digit() && it != '.');

    text.strip_prefix('/').is_some_and(|it| it.starts_with(char::is_alphanumeric))
        || text.split(['/', '\\']).filter(|it| it.contains(char::is_alphanumeric)).count() > 2
        || text.split_once("://").is_some_and(|(_, address)| !address.is_empty())
        || text.split_once('@').is_some_and(|(user, host)| !user.is_empty() && !host.is_empty())
        || digits.split(|it: char| !it.is_ascii_digit()).any(|it| it.len() >= ACCOUNT_DIGITS)
        || numbers.any(|it| it.trim_matches('.').parse::<Ipv4Addr>().is_ok())
        || parts(":").any(|it| it.starts_with("arn:") || has_port(it) || is_ipv6(it))
        || parts(".-").any(is_host)
}

fn is_country(label: &str) -> bool {
    label.len() == 2 && label.chars().all(|it| it.is_ascii_lowercase())
}

fn is_host(text: &str) -> bool {
    text.rsplit_once('.').is_some_and(|(rest, last)| {
        !rest.is_empty() && (is_country(last) || DOMAINS.split(' ').any(|it| it == last))
    })
}

/// Returns whether a part of a name has been replaced.
pub(crate) fn is_hidden(name: &str) -> bool {
    name.contains(PLACEHOLDER)
}

/// Quotes a reference to data, unless one of the names in its path is private.
pub(crate) fn quoted_field(text: &str, names: &[String]) -> String {
    if names.iter().any(|name| is_private(name)) { "a hidden field".into() } else { quoted(text) }
}
