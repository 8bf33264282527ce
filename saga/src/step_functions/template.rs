//! Finds the definitions in a SAM, CloudFormation or Serverless Framework template.

use std::borrow::Cow;

use super::{fields::is_computed, resource::text, syntax::Deadline};
use crate::{
    Error,
    error::quoted,
    yaml::{self, Entry, Node},
};

const TYPES: [&str; 2] = ["AWS::StepFunctions::StateMachine", "AWS::Serverless::StateMachine"];
const TYPE_KEYS: [&str; 3] = ["Type", "StateMachineType", "type"];
/// The time limit of an Express workflow, in seconds.
pub(super) const EXPRESS_LIMIT: f64 = 300.0;

/// A state machine in a file.
pub(super) struct Source<'a> {
    pub(super) name: String,
    pub(super) line: u32,
    /// The time limit that the type of workflow imposes.
    pub(super) limit: Option<Deadline>,
    place: Place<'a>,
}

enum Place<'a> {
    Definition(&'a Node),
    /// A mapping that should have a key for the definition.
    Properties(&'a Node),
}

pub(super) fn is_definition(node: &Node) -> bool {
    node.get("StartAt").is_some() || node.get("States").is_some()
}

pub(super) fn is_template(root: &Node) -> bool {
    let is_serverless = root.get("service").is_some() && root.get("provider").is_some();
    let is_aws =
        |resource: &Entry| type_of(&resource.value).is_some_and(|kind| kind.starts_with("AWS::"));
    is_serverless
        || ["stepFunctions", "stateMachines"].into_iter().any(|key| root.get(key).is_some())
        || entries(root.get("Resources")).iter().any(is_aws)
        || sources(root).is_ok()
}

fn entries(node: Option<&Node>) -> &[Entry] {
    node.and_then(Node::as_mapping).unwrap_or_default()
}

fn type_of(resource: &Node) -> Option<&str> {
    resource.get("Type")?.as_str()
}

fn has_definition(node: &Node) -> bool {
    let Some(value) = node.get("definition") else { return false };
    is_definition(value) || value.as_str().is_some_and(|text| text.contains("StartAt"))
}

/// Returns the state machines of a file that a `serverless.yml` includes.
fn fragments(root: &Node) -> impl Iterator<Item = &Entry> {
    entries(Some(root)).iter().filter(|it| has_definition(&it.value))
}

/// Returns the state machines of a document, in order.
pub(super) fn sources(root: &Node) -> Result<Vec<Source<'_>>, Error> {
    if is_definition(root) || has_definition(root) {
        let place =
            if is_definition(root) { Place::Definition(root) } else { Place::Properties(root) };
        let (name, limit) = ("StateMachine".into(), limit(root));
        return Ok(vec![Source { name, line: root.line, limit, place }]);
    }

    let mut sources: Vec<Source<'_>> = fragments(root).map(|it| source(it, &it.value)).collect();
    let plugin = root.get("stepFunctions");
    if let Some(machines) = plugin.unwrap_or(root).get("stateMachines") {
        for group in machines.one_or_many().iter().filter(|it| !it.is_null()) {
            match group.as_mapping() {
                Some(group) => sources.extend(group.iter().map(|it| source(it, &it.value))),
                None => sources.push(include(group)),
            }
        }
    } else if let Some(plugin) = plugin.filter(|it| it.as_str().is_some()) {
        sources.push(include(plugin));
    }

    let nested = root.get("resources").map_or_default(Node::one_or_many);
    for template in [root].into_iter().chain(nested) {
        resources(entries(template.get("Resources")), &mut sources);
    }

    if sources.is_empty() {
        return Err(root.error(
            "the template has no state machine: open the file that defines it, \
             or the template that the CDK synthesizes",
        ));
    }
    sources.sort_by_key(|it| it.line);
    Ok(sources)
}

fn resources<'a>(all: &'a [Entry], sources: &mut Vec<Source<'a>>) {
    for entry in all {
        if type_of(&entry.value).is_some_and(|it| TYPES.contains(&it)) {
            sources.push(source(entry, entry.value.get("Properties").unwrap_or(&entry.value)));
        } else if entry.key.starts_with("Fn::ForEach") {
            resources(entries(entry.value.one_or_many().last()), sources);
        }
    }
}

fn source<'a>(entry: &Entry, properties: &'a Node) -> Source<'a> {
    let place = Place::Properties(properties);
    Source { name: entry.key.clone(), line: entry.line, limit: limit(properties), place }
}

/// Returns a source for a variable that stands for one or more state machines.
fn include(node: &Node) -> Source<'_> {
    let name = node.as_str().map_or("stateMachines", file_name).into();
    Source { name, line: node.line, limit: None, place: Place::Definition(node) }
}

fn limit(properties: &Node) -> Option<Deadline> {
    let mut types = TYPE_KEYS.into_iter().filter_map(|it| properties.get(it));
    let express = types.find(|it| it.as_str() == Some("EXPRESS"))?;
    Some(Deadline { line: express.line, seconds: EXPRESS_LIMIT })
}

/// Returns the path in a variable such as `${file(./saga.yml)}`, or else the whole text.
fn file_name(text: &str) -> &str {
    text.split_once("file(")
        .and_then(|(_, rest)| rest.split_once(')'))
        .map_or(text, |(name, _)| name)
}

/// Returns the error for a definition that is stored in another file.
fn elsewhere(node: &Node) -> Error {
    let location = node.get("Parameters").and_then(|it| it.get("Location"));
    let path = node.get("Key").or(location).unwrap_or(node).as_str();
    node.error(match path.map(file_name) {
        Some(path) => format!("the definition is in another file: open {} instead", quoted(path)),
        None => "the definition is in another file: open that file instead".into(),
    })
}

/// Returns the name and the argument of a CloudFormation function, in its short or its long form.
pub(super) fn function(node: &Node) -> Option<(&str, &Node)> {
    match (&node.tag, node.as_mapping()) {
        (Some(tag), _) => Some((tag, node)),
        (None, Some([only])) if only.key == "Ref" => Some((&only.key, &only.value)),
        (None, Some([only])) => Some((only.key.strip_prefix("Fn::")?, &only.value)),
        _ => None,
    }
}

impl<'a> Source<'a> {
    /// Returns whether a placeholder decides if this is an Express workflow.
    pub(super) fn has_computed_type(&self) -> bool {
        let Place::Properties(node) = self.place else { return false };
        TYPE_KEYS.into_iter().filter_map(|it| node.get(it)).any(is_computed)
    }

    /// Returns whether this is an Express workflow, if a template shows its type.
    pub(super) fn is_express(&self) -> Option<bool> {
        let is_shown = matches!(self.place, Place::Properties(_)) && !self.has_computed_type();
        self.limit.map(|_| true).or_else(|| is_shown.then_some(false))
    }

    /// Returns the value of a placeholder that the template substitutes into the definition.
    pub(super) fn substitution(&self, name: &str) -> Option<&'a Node> {
        let Place::Properties(node) = self.place else { return None };
        let inline = || match function(node.get("DefinitionString")?)? {
            ("Sub", argument) => argument.as_sequence()?.get(1),
            _ => None,
        };
        [node.get("DefinitionSubstitutions"), inline()].into_iter().find_map(|it| it?.get(name))
    }

    /// Returns the path of the definition, if the template names another file.
    pub(super) fn location(&self) -> Option<&'a str> {
        let node = match self.place {
            Place::Properties(node) if let Some(uri) = node.get("DefinitionUri") => {
                return uri.as_str();
            }
            Place::Properties(node) => node.get("definition").unwrap_or(node),
            Place::Definition(node) => node,
        };
        node.as_str().filter(|it| it.starts_with("${file(")).map(file_name)
    }

    /// Returns the definition, with the lines of the file.
    pub(super) fn definition(&self) -> Result<Cow<'a, Node>, Error> {
        let node = match self.place {
            Place::Definition(node) => node,
            Place::Properties(node) if node.as_str().is_some() => return Err(elsewhere(node)),
            Place::Properties(node) => {
                let find = |keys: &[&str]| keys.iter().find_map(|key| node.get(key));
                if let Some(location) = find(&["DefinitionUri", "DefinitionS3Location"]) {
                    return Err(elsewhere(location));
                }
                let definition = find(&["Definition", "DefinitionString", "definition"]);
                definition.ok_or_else(|| node.error("the state machine has no definition"))?
            }
        };

        if node.tag.is_none() && is_definition(node) {
            return Ok(Cow::Borrowed(node));
        }
        match (function(node), node.as_str()) {
            (Some(("Transform", argument)), _) => Err(elsewhere(argument)),
            (Some(("ToJsonString", argument)), _) => {
                Ok(Cow::Owned(Node { tag: None, ..argument.clone() }))
            }
            (None, Some(text)) if text.starts_with("${file(") => Err(elsewhere(node)),
            (None, None) => Ok(Cow::Borrowed(node)),
            _ => {
                let mut text = Text::default();
                text.add(node);
                if !text.text.contains("States") {
                    return Err(node.error(
                        "the definition is computed during deployment: open the definition itself instead",
                    ));
                }
                yaml::parse_embedded(&text.text, &|offset| text.line_at(offset)).map(Cow::Owned)
            }
        }
    }
}

/// The text that CloudFormation's string functions build.
#[derive(Default)]
struct Text<'a> {
    text: String,
    /// The offset at which each node's text starts.
    parts: Vec<(usize, &'a Node)>,
}

impl<'a> Text<'a> {
    fn add(&mut self, node: &'a Node) {
        match function(node).map(|(name, argument)| (name, argument, argument.as_sequence())) {
            Some(("Sub", _, Some([template, ..]))) => self.add(template),
            Some(("Sub", template, None)) => self.push(template, template.as_str()),
            Some(("Join", _, Some([separator, parts])))
                if parts.tag.is_none() && parts.as_sequence().is_some() =>
            {
                for (index, part) in parts.one_or_many().iter().enumerate() {
                    // A long separator between many parts would otherwise multiply the size of the
                    // file.
                    if index > 0 && self.text.len() <= yaml::MAX_BYTES {
                        self.text.push_str(separator.as_str().unwrap_or_default());
                    }
                    self.add(part);
                }
            }
            Some(("Ref" | "GetAtt", argument, _)) => {
                // The name lets the importer tell which tasks call the same function or use the
                // same table.
                let first = argument.as_sequence().and_then(<[_]>::first).unwrap_or(argument);
                let name = text(first);
                let name = name.replace(|it: char| !it.is_ascii_alphanumeric() && it != '.', "");
                self.push(node, Some(&format!("${{{name:.100}}}")));
            }
            Some(_) => self.push(node, None),
            None => self.push(node, node.as_str()),
        }
    }

    fn push(&mut self, node: &'a Node, text: Option<&str>) {
        self.parts.push((self.text.len(), node));
        self.text.push_str(text.unwrap_or("${value}"));
    }

    fn line_at(&self, offset: usize) -> u32 {
        let index = self.parts.partition_point(|(start, _)| *start <= offset).saturating_sub(1);
        self.parts.get(index).map_or(0, |(start, node)| node.line_at(offset.saturating_sub(*start)))
    }
}
