//! Starter programs for the Lab.

/// A program that is ready to run and edit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Template {
    /// The stable id used on the command line and in links. It matches the id of the built-in
    /// equivalent, if any.
    pub id: &'static str,
    /// The name of the protocol.
    pub name: &'static str,
    /// The program's source.
    pub source: &'static str,
}

/// The write that commits a transaction whose coordinator only learns the outcome.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CommitPoint {
    /// The last participant's prepare record.
    AllPrepared,
    /// The first record of the decision.
    FirstRecord,
}

/// The templates that also run in Play, with their commit points.
pub const PLAYED_TEMPLATES: [(Template, CommitPoint); 2] =
    [(PARALLEL_COMMITS, CommitPoint::AllPrepared), (PERCOLATOR, CommitPoint::FirstRecord)];

const PARALLEL_COMMITS: Template = Template {
    id: "parallel-commits",
    name: "Parallel commits",
    source: include_str!("../templates/parallel-commits.lab"),
};

const PERCOLATOR: Template = Template {
    id: "percolator",
    name: "Percolator",
    source: include_str!("../templates/percolator.lab"),
};

/// All templates, introductory ones first. A template whose id ends in `-bug` has a planted bug for
/// the reader to find.
pub const TEMPLATES: &[Template] = &[
    Template { id: "2pc", name: "Two-phase commit", source: include_str!("../templates/2pc.lab") },
    Template {
        id: "2pc-pa",
        name: "Two-phase commit, presumed abort",
        source: include_str!("../templates/2pc-pa.lab"),
    },
    Template {
        id: "2pc-decentralised",
        name: "Two-phase commit, decentralised",
        source: include_str!("../templates/2pc-decentralised.lab"),
    },
    Template {
        id: "3pc",
        name: "Three-phase commit",
        source: include_str!("../templates/3pc.lab"),
    },
    Template {
        id: "saga-orchestrated",
        name: "Saga with an orchestrator",
        source: include_str!("../templates/saga-orchestrated.lab"),
    },
    Template {
        id: "2pc-pc",
        name: "Two-phase commit, presumed commit",
        source: include_str!("../templates/2pc-pc.lab"),
    },
    Template {
        id: "2pc-linear",
        name: "Two-phase commit, linear",
        source: include_str!("../templates/2pc-linear.lab"),
    },
    Template {
        id: "easycommit",
        name: "EasyCommit",
        source: include_str!("../templates/easycommit.lab"),
    },
    Template {
        id: "tcc",
        name: "Try, confirm, cancel",
        source: include_str!("../templates/tcc.lab"),
    },
    PERCOLATOR,
    Template {
        id: "percolator-bug",
        name: "Percolator, with a bug",
        source: include_str!("../templates/percolator-bug.lab"),
    },
    PARALLEL_COMMITS,
    Template {
        id: "parallel-commits-bug",
        name: "Parallel commits, with a bug",
        source: include_str!("../templates/parallel-commits-bug.lab"),
    },
    Template {
        id: "last-resource",
        name: "Last resource",
        source: include_str!("../templates/last-resource.lab"),
    },
    Template {
        id: "last-resource-bug",
        name: "Last resource, with a bug",
        source: include_str!("../templates/last-resource-bug.lab"),
    },
];
