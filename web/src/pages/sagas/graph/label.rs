//! The text of a node, and its division into lines.

use std::fmt::Write;

use coordinator_workflow::{Interrupt, Kind, Role, Scope, State, StateId, TaskId, Workflow};

use super::{
    outline::{EdgeKind, Node, Outline},
    path::{Path, Tone},
};

/// The number of lines after which a text is cut off. The description has all of it.
const MAX_LINES: usize = 3;

/// The outline of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Shape {
    Step,
    Pivot,
    Compensation,
    Handover,
    Choice,
    /// The start, an end or a failure.
    Terminal,
    /// A state without an effect.
    Plain,
}

/// The part of a label that a line belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Style {
    Name,
    Caption,
    Note(Tone),
}

/// The content of a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Label {
    pub(super) shape: Shape,
    pub(super) lines: Vec<(Style, String)>,
    /// The accessible name, which also says where the node's edges lead.
    pub(super) description: String,
}

impl Label {
    /// Creates the label of a node, with lines of at most `width` pixels.
    pub(super) fn new(
        workflow: &Workflow,
        outline: &Outline,
        path: &Path,
        node: Node,
        width: usize,
    ) -> Self {
        let (shape, caption) = kind(workflow, outline, node);
        let mut description = name(workflow, node).to_owned();
        let mut parts = vec![(Style::Name, description.clone())];
        if !caption.is_empty() {
            _ = write!(description, ", {caption}");
            parts.push((Style::Caption, caption));
        }

        if let Some(lines) = path.lines.get(&node).filter(|it| !it.is_empty()) {
            let numbers: Vec<String> = lines.iter().map(u32::to_string).collect();
            let noun = if lines.len() == 1 { "line" } else { "lines" };
            let text = format!("{noun} {}", numbers.join(", "));
            _ = write!(description, ", {text}");
            parts.push((Style::Caption, text));
        } else if let Node::State(id) = node
            && let line @ 1.. = workflow.state(id).line
        {
            _ = write!(description, ", line {line}");
        }

        if path.visited.contains(&node) {
            description.push_str(", visited");
        }
        for note in path.notes.get(&node).into_iter().flatten() {
            _ = write!(description, ", {}", note.text);
            parts.push((Style::Note(note.tone), format!("{}\u{a0}{}", sign(note.tone), note.text)));
        }

        for edge in outline.explicit_edges().filter(|edge| edge.from == node) {
            let target = name(workflow, edge.to);
            _ = match edge.kind {
                EdgeKind::Next => write!(description, ". Next: {target}"),
                EdgeKind::Error => write!(description, ". On {}: {target}", edge.errors),
                EdgeKind::Undo => write!(description, ". Compensation: {target}"),
            };
        }

        let lines = parts.iter().flat_map(|(style, text)| {
            wrap(text, *style, width).into_iter().map(|line| (*style, line))
        });
        Self { shape, lines: lines.collect(), description }
    }

    /// Returns the estimated width of the longest line, in pixels.
    pub(super) fn width(&self) -> usize {
        self.lines.iter().map(|(style, line)| measure(line, *style)).max().unwrap_or(0)
    }
}

const fn sign(tone: Tone) -> char {
    match tone {
        Tone::Undone => '–',
        Tone::Applied => '✓',
        Tone::Failed => '✕',
        Tone::HalfDone => '▲',
    }
}

pub(super) fn name(workflow: &Workflow, node: Node) -> &str {
    match node {
        Node::Start => "Start",
        Node::End => "End",
        Node::State(id) => match workflow.state(id) {
            State { line: 0, kind: Kind::Compensate { .. }, .. } => occasion(workflow, id),
            state => &state.name,
        },
    }
}

/// Names an added rollback after what starts it, because no edge leads to it without a run.
fn occasion(workflow: &Workflow, id: StateId) -> &'static str {
    let definition = workflow.definition();
    let leads_here = |state: &State| {
        state.kind.successors().contains(&id)
            || state.kind.catchers().iter().any(|it| it.next == id)
    };
    let handles = |interrupt: Option<Interrupt>| interrupt.is_some_and(|it| it.handler == Some(id));
    match (handles(definition.deadline), handles(definition.cancellation)) {
        _ if definition.states.iter().any(leads_here) => "On failure",
        (true, false) => "At the deadline",
        (false, true) => "On cancellation",
        _ => "On interruption",
    }
}

/// Returns the shape of a node, and the caption that explains it.
fn kind(workflow: &Workflow, outline: &Outline, node: Node) -> (Shape, String) {
    let Node::State(id) = node else { return (Shape::Terminal, String::new()) };
    let (shape, caption) = match workflow.state(id).kind {
        Kind::Task { task, .. } => match &workflow.task(task).role {
            Role::Step { pivot: true, .. } => (Shape::Pivot, "pivot"),
            Role::Step { optional: true, .. } => (Shape::Step, "optional"),
            Role::Step { .. } => (Shape::Step, ""),
            Role::Compensation(steps) => {
                return (Shape::Compensation, undoes(workflow, outline, node, steps));
            }
            Role::NoEffect => (Shape::Plain, "no effect"),
            Role::Handover => (Shape::Handover, "to a person"),
        },
        // The endings of recorded code are named after their outcome.
        Kind::Pass { .. } | Kind::Fail { .. } if workflow.reactions().is_some() => {
            (Shape::Terminal, "")
        }
        Kind::Pass { .. } if outline.ends.contains(&node) => (Shape::Terminal, "succeeds"),
        Kind::Pass { next: Some(next) } if is_added_failure(workflow.state(next)) => {
            (Shape::Terminal, "fails")
        }
        Kind::Pass { .. } => (Shape::Plain, ""),
        Kind::Choice { .. } => (Shape::Choice, "choice"),
        Kind::Parallel { .. } => (Shape::Plain, "parallel"),
        Kind::Compensate { scope: Scope::Started, .. } => {
            (Shape::Compensation, "undoes started steps")
        }
        Kind::Compensate { scope: Scope::Completed, .. } => {
            (Shape::Compensation, "undoes completed steps")
        }
        Kind::Fail { .. } => (Shape::Terminal, "fails"),
    };
    (shape, caption.into())
}

const fn is_added_failure(state: &State) -> bool {
    matches!(state, State { line: 0, kind: Kind::Fail { .. }, .. })
}

/// Returns the caption of a compensation. It names the steps unless the drawing already joins it to
/// them.
fn undoes(workflow: &Workflow, outline: &Outline, node: Node, steps: &[TaskId]) -> String {
    let is_joined = outline.edges.iter().any(|it| it.to == node && it.kind == EdgeKind::Undo);
    match steps {
        [step] if !is_joined => format!("undoes {}", workflow.task(*step).name),
        [] | [_] => "compensation".into(),
        _ => format!("undoes {} steps", steps.len()),
    }
}

/// Estimates the width of a text in pixels, for the font sizes in `graph.css`. It errs on the wide
/// side.
pub(super) fn measure(text: &str, style: Style) -> usize {
    let percent_of_em = |letter: char| match letter {
        'i' | 'j' | 'l' | 'I' | '.' | ',' | ':' | '\'' | ' ' | '\u{a0}' => 32,
        'f' | 'r' | 't' | '-' | '(' | ')' | '[' | ']' => 42,
        'm' | 'w' | 'M' | 'W' | '@' | '%' => 98,
        'a'..='z' | '0'..='9' | '_' => 62,
        ' '..='\u{52f}' => 76,
        _ => 110,
    };
    let size = if style == Style::Name { 13 } else { 12 };
    (text.chars().map(percent_of_em).sum::<usize>() * size).div_ceil(100)
}

/// Divides a text into lines, between words or the parts of an identifier if possible.
pub(super) fn wrap(text: &str, style: Style, width: usize) -> Vec<String> {
    let text = text.replace(char::is_control, " ");
    let (mut rest, mut lines) = (text.trim(), vec![]);

    while measure(rest, style) > width {
        let is_last = lines.len() + 1 == MAX_LINES;
        let room = if is_last { width.saturating_sub(measure("…", style)) } else { width };
        let ends = rest.char_indices().skip(1).map(|it| it.0);
        let ends: Vec<usize> =
            ends.take_while(|end| measure(&rest[..*end], style) <= room).collect();
        let Some(&longest) = ends.last() else { break };

        if is_last {
            lines.push(format!("{}…", &rest[..longest]));
            return lines;
        }

        let end = ends.into_iter().rfind(|end| is_boundary(rest, *end)).unwrap_or(longest);
        lines.push(rest[..end].trim_end().to_owned());
        rest = rest[end..].trim_start();
    }

    lines.push(rest.to_owned());
    lines
}

fn is_boundary(text: &str, at: usize) -> bool {
    let (before, after) = text.split_at(at);
    before.ends_with([' ', '-', '_', '.', '/', ':'])
        || after.starts_with([' ', '['])
        || (before.ends_with(char::is_lowercase) && after.starts_with(char::is_uppercase))
}
