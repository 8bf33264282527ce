//! The pages for custom tasks, whose content comes from their URL or from the visitor.

/// A page that consists of one live widget.
pub(crate) struct ToolPage {
    /// The file name without its extension, which is also the name of the widget.
    pub(crate) name: &'static str,
    pub(crate) title: &'static str,
    pub(crate) summary: &'static str,
    /// Search terms. A page without any is not in the index.
    pub(crate) aliases: &'static [&'static str],
}

pub(crate) const TOOL_PAGES: [ToolPage; 3] = [
    ToolPage {
        name: "task",
        title: "Custom task",
        summary: "Inject faults into the run to reach the goal.",
        aliases: &[],
    },
    ToolPage {
        name: "task-builder",
        title: "Make a task",
        summary: "Choose a run and a goal, then share the task as a link. Your draft is saved in this browser.",
        aliases: &["set homework", "task builder"],
    },
    ToolPage {
        name: "grade",
        title: "Grade submissions",
        summary: "Paste your students’ answer links. Each run is replayed against your own task.",
        aliases: &["mark homework", "grade homework", "marking", "check answers"],
    },
];
