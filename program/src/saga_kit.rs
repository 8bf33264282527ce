//! The kits that record a saga which is written as code, and their templates.

/// The files that `build.rs` found in `kits`.
const PYTHON: &[(&str, &str)] = &include!(concat!(env!("OUT_DIR"), "/python.rs"));
const JAVASCRIPT: &[(&str, &str)] = &include!(concat!(env!("OUT_DIR"), "/javascript.rs"));

/// A kit for `coordinator saga check --exec`, with a saga to start from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SagaKit {
    /// The name on the command line and in recordings.
    pub id: &'static str,
    /// The title of the template.
    pub name: &'static str,
    /// The name and text of a main file that passes the check.
    pub template: (&'static str, &'static str),
    /// The path and text of each file of the kit. Paths are relative to the folder of the main
    /// file.
    pub files: &'static [(&'static str, &'static str)],
    /// The command that installs the kit's dependencies, if it has any.
    pub installation: Option<&'static str>,
}

impl SagaKit {
    /// Every kit. Those for plain Python and for Temporal are one Python package.
    pub const ALL: &'static [Self] = &[
        Self {
            id: "python",
            name: "A saga as a Python function",
            template: ("main.py", include_str!("../kits/python/saga.py")),
            files: PYTHON,
            installation: None,
        },
        Self {
            id: "javascript",
            name: "A saga as a JavaScript function",
            template: ("main.mjs", include_str!("../kits/javascript/saga.mjs")),
            files: JAVASCRIPT,
            installation: None,
        },
        Self {
            id: "temporal",
            name: "A Temporal workflow in Python",
            template: ("main.py", include_str!("../kits/python/temporal_saga.py")),
            files: PYTHON,
            installation: Some("python3 -m pip install temporalio"),
        },
    ];
}
