//! `coordinator list`: lists the library runs and the protocols.

use coordinator_engine::{
    registry::ProtocolId,
    scenario::{Entry, find},
};
use coordinator_protocols::protocol::{OptionKind, ProtocolInfo, Variant};
use serde::Serialize;

use crate::{
    answer::{Answer, json},
    args,
};

#[derive(Serialize)]
struct List {
    scenarios: Vec<Scenario>,
    protocols: Vec<Protocol>,
}

#[derive(Serialize)]
struct Scenario {
    id: &'static str,
    aliases: Vec<&'static str>,
    group: &'static str,
    title: &'static str,
    watch_for: &'static str,
}

#[derive(Serialize)]
struct Protocol {
    id: &'static str,
    name: &'static str,
    /// The options that tell the variant from an earlier one of the same name.
    #[serde(skip)]
    difference: Option<String>,
}

/// Lists the library and the protocols.
pub(crate) fn list(args: &args::List) -> Answer {
    let words = args.words.join(" ");
    let whole = words.trim().is_empty();
    let list = List {
        scenarios: find(&words).into_iter().map(scenario).collect(),
        protocols: if whole { ProtocolId::all().flat_map(variants).collect() } else { Vec::new() },
    };

    Answer::fine(if args.json {
        json(&list)
    } else if whole {
        all(&list)
    } else {
        best(&list)
    })
}

fn scenario(entry: &Entry) -> Scenario {
    Scenario {
        id: entry.id,
        aliases: entry.names().skip(1).collect(),
        group: entry.group,
        title: entry.title,
        watch_for: entry.watch_for,
    }
}

fn variants(protocol: ProtocolId) -> impl Iterator<Item = Protocol> {
    let info = protocol.info();
    info.variants.iter().map(move |variant| Protocol {
        id: variant.id,
        name: variant.name,
        difference: difference(info, variant),
    })
}

fn difference(info: &ProtocolInfo, variant: &Variant) -> Option<String> {
    let namesake = info.variants.iter().find(|other| other.name == variant.name)?;
    let setting = |&(id, value): &(&str, u8)| {
        Some(match info.options[info.option(id)?].kind {
            OptionKind::Choice(choices) => format!("{id}: {}", choices[usize::from(value)].id),
            OptionKind::Number { .. } => format!("{id}: {value}"),
        })
    };

    let own = variant.set.iter().filter(|option| !namesake.set.contains(option));
    let settings: Vec<String> = own.filter_map(setting).collect();
    (!settings.is_empty()).then(|| settings.join(", "))
}

fn all(list: &List) -> String {
    let mut lines = vec!["Library runs, for `coordinator run`:".to_string()];
    let width = list.width();
    let mut group = "";
    for scenario in &list.scenarios {
        if scenario.group != group {
            group = scenario.group;
            lines.push(format!("\n{group}"));
        }
        lines.extend(scenario.lines(width));
    }

    lines.push("\nProtocols, for `coordinator run`, `check` and `cost`:\n".into());
    for Protocol { id, name, difference } in &list.protocols {
        lines.push(match difference {
            Some(options) => format!("  {id:width$}  {name} ({options})"),
            None => format!("  {id:width$}  {name}"),
        });
    }
    lines.join("\n") + "\n"
}

fn best(list: &List) -> String {
    if list.scenarios.is_empty() {
        return "No library run matches these words.\n".into();
    }
    let mut lines = vec!["Library runs, best match first:\n".to_string()];
    lines.extend(list.scenarios.iter().flat_map(|scenario| scenario.lines(list.width())));
    lines.join("\n") + "\n"
}

impl List {
    fn width(&self) -> usize {
        self.scenarios.iter().map(|scenario| scenario.id.len()).max().unwrap_or(0)
    }
}

impl Scenario {
    fn lines(&self, width: usize) -> [String; 2] {
        let alias = self.aliases.join(" ");
        [
            format!("  {:width$}  {alias:3}  {}", self.id, self.title),
            format!("  {:width$}       {}", "", self.watch_for),
        ]
    }
}
