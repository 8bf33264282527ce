//! The pages that make and grade tours, whose content comes from their URL or from the visitor.

/// A page that consists of one live widget.
pub(crate) struct ToolPage {
    /// The file name without its extension, which is also the name of the widget.
    pub(crate) name: &'static str,
    pub(crate) title: &'static str,
    pub(crate) summary: &'static str,
    /// Search terms.
    pub(crate) aliases: &'static [&'static str],
}

pub(crate) const TOOL_PAGES: [ToolPage; 2] = [
    ToolPage {
        name: "task-builder",
        title: "Make a tour or a task",
        summary: "Put runs in order for a lecture, or give them goals for homework, then share them as one link. Your draft is saved in this browser.",
        aliases: &["set homework", "task builder", "make a task", "make an assignment"],
    },
    ToolPage {
        name: "grade",
        title: "Grade submissions",
        summary: "Paste your students’ links, or add their files. Each run is replayed against your own task.",
        aliases: &["mark homework", "grade homework", "marking", "check answers"],
    },
];
