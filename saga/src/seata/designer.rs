//! Converts the `nodes` and `edges` of the first Seata designer into states, as
//! `DesignerJsonTransformer` does. The current designer exports ordinary states.

use coordinator_workflow::Workflow;

use crate::{
    Error,
    error::quoted,
    yaml::{Entry, Node, Value},
};

/// The maximum number of nodes, and of edges.
const MAX_ITEMS: usize = 2 * Workflow::MAX_STATES;

pub(super) fn detect(root: &Node) -> bool {
    let nodes = root.get("nodes").and_then(Node::as_sequence).unwrap_or_default();
    root.get("edges").is_some() && nodes.iter().any(|node| node.get("stateType").is_some())
}

pub(super) fn convert(root: &Node) -> Result<Node, Error> {
    let nodes = items(root, "nodes")?;
    let edges = items(root, "edges")?;

    let mut machine = mapping(root, None);
    let mut states = mapping(root, None);

    for node in nodes {
        let kind = node.require("stateType", "a node")?;
        let properties = node.get("stateProps");
        match kind.name("`stateType`")? {
            "Start" => {
                machine = mapping(root, properties.and_then(|props| props.get("StateMachine")));
            }
            "Catch" => {}
            name => {
                let id = node.require("stateId", "a node")?;
                let key = id.name("`stateId`")?;
                let mut state = mapping(id, properties);
                if let Some(first) = states.entry(key) {
                    return Err(id.error(format!(
                        "duplicate state {}: it is already on line {}",
                        quoted(key),
                        first.line
                    )));
                }

                let kind = if name == "Compensation" {
                    kind.with_text("ServiceTask")
                } else {
                    kind.clone()
                };
                set(&mut state, "Type", kind);
                set(&mut states, key, state);
            }
        }
    }

    for edge in edges {
        connect(edge, nodes, &mut machine, &mut states)?;
    }

    set(&mut machine, "States", states);
    Ok(machine)
}

fn items<'a>(root: &'a Node, key: &str) -> Result<&'a [Node], Error> {
    let node = root.require(key, "the diagram")?;
    let items = Some(node.sequence(&quoted(key))?).filter(|items| items.len() <= MAX_ITEMS);
    items.ok_or_else(|| {
        node.error(format!("the diagram has more than {MAX_ITEMS} {key}: check a part of it"))
    })
}

fn text<'a>(node: &'a Node, key: &str) -> &'a str {
    node.get(key).and_then(Node::as_str).unwrap_or_default()
}

fn connect(
    edge: &Node,
    nodes: &[Node],
    machine: &mut Node,
    states: &mut Node,
) -> Result<(), Error> {
    let end = |key: &str| {
        let id = edge.require(key, "an edge")?;
        let node = nodes.iter().find(|node| Some(text(node, "id")) == id.as_str());
        node.ok_or_else(|| id.error(format!("the `{key}` of this edge is not a node")))
    };
    let mut source = end("source")?;
    let target = end("target")?;

    let next = edge.require("target", "an edge")?.with_text(text(target, "stateId"));
    let properties = edge.get("stateProps");
    let is_default = properties.and_then(|props| props.get("Default")?.as_bool()) == Some(true);

    let key = match text(source, "stateType") {
        "Start" => {
            set(machine, "StartState", next);
            return Ok(());
        }
        "Catch" => {
            source = attached_task(source, nodes)?;
            "Catch"
        }
        "Choice" if is_default => "Default",
        "Choice" => "Choices",
        "ServiceTask" | "SubStateMachine" if text(target, "stateType") == "Compensation" => {
            "CompensateState"
        }
        _ => "Next",
    };

    let state = child(states, text(source, "stateId"))
        .ok_or_else(|| source.error("this node is not a state"))?;
    if !["Catch", "Choices"].contains(&key) {
        set(state, key, next);
        return Ok(());
    }

    // A state can have several catches or choices, so each edge adds a rule to a list.
    let mut rule = mapping(edge, properties);
    set(&mut rule, "Next", next);
    match child(state, key) {
        Some(Node { value: Value::Sequence(rules), .. }) => rules.push(rule),
        _ => set(state, key, Node { value: Value::Sequence(vec![rule]), ..mapping(edge, None) }),
    }
    Ok(())
}

/// Returns the first task that a `Catch` node overlaps in the drawing.
fn attached_task<'a>(catch: &Node, nodes: &'a [Node]) -> Result<&'a Node, Error> {
    let own = extent(catch);
    let overlaps = |node: &&Node| {
        let Some((own, other)) = own.zip(extent(node)) else { return false };
        own.into_iter()
            .zip(other)
            .all(|(one, other)| (one.0 - other.0).abs() < f64::midpoint(one.1, other.1))
    };

    let mut tasks = nodes
        .iter()
        .filter(|node| ["ServiceTask", "ScriptTask"].contains(&text(node, "stateType")));
    tasks.find(overlaps).ok_or_else(|| {
        catch.error("this `Catch` node touches no `ServiceTask` or `ScriptTask`: move it onto one")
    })
}

/// Returns the centre and the size of a node in the drawing, along each axis.
fn extent(node: &Node) -> Option<[(f64, f64); 2]> {
    let (width, height) = text(node, "size").split_once('*')?;
    let axis = |centre, size: &str| Some((text(node, centre).parse().ok()?, size.parse().ok()?));
    Some([axis("x", width)?, axis("y", height)?])
}

/// Creates a mapping at the position of a node, with the entries of another.
fn mapping(place: &Node, content: Option<&Node>) -> Node {
    let entries = content.and_then(Node::as_mapping).unwrap_or_default().to_vec();
    Node { line: place.line, column: place.column, tag: None, value: Value::Mapping(entries) }
}

fn child<'a>(node: &'a mut Node, key: &str) -> Option<&'a mut Node> {
    let Value::Mapping(entries) = &mut node.value else { return None };
    entries.iter_mut().find(|entry| entry.key == key).map(|entry| &mut entry.value)
}

fn set(node: &mut Node, key: &str, value: Node) {
    if let Some(old) = child(node, key) {
        *old = value;
    } else if let Value::Mapping(entries) = &mut node.value {
        entries.push(Entry { key: key.into(), line: value.line, column: value.column, value });
    }
}
