//! Undo, redo and branch history.

mod kept;

use coordinator_engine::scenario::Scenario;
use serde::{Deserialize, Serialize};

pub(crate) use kept::Visit;

/// The maximum undo depth.
const MAX_ENTRIES: usize = 100;
/// The maximum number of branches, excluding those that undo can return to.
const MAX_BRANCHES: usize = 40;

/// A saved run and cursor.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct HistoryEntry {
    /// The run.
    #[serde(with = "kept::as_code")]
    pub(crate) scenario: Scenario,
    /// The cursor.
    pub(crate) cursor: u32,
    /// The branch that was current.
    pub(crate) branch: u32,
}

/// A sequence of runs, each an edit of the previous one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Branch {
    /// The branch's id within the session.
    pub(crate) id: u32,
    /// The parent branch and the step of the fork, or `None` for a run that was opened directly.
    pub(crate) left: Option<(u32, u32)>,
    /// The latest run.
    #[serde(with = "kept::as_code")]
    pub(crate) scenario: Scenario,
    /// The cursor when the user left the branch.
    pub(crate) cursor: u32,
}

/// Undo, redo and the branches.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct History {
    past: Vec<HistoryEntry>,
    future: Vec<HistoryEntry>,
    branches: Vec<Branch>,
    current: u32,
    next_id: u32,
}

impl History {
    /// Creates the history for a newly opened run.
    pub(crate) fn new(scenario: Scenario, cursor: u32) -> Self {
        Self {
            past: vec![],
            future: vec![],
            branches: vec![Branch { id: 0, left: None, scenario, cursor }],
            current: 0,
            next_id: 1,
        }
    }

    /// Returns the branches, oldest first.
    pub(crate) fn branches(&self) -> &[Branch] {
        &self.branches
    }

    /// Returns the id of the current branch.
    pub(crate) const fn current(&self) -> u32 {
        self.current
    }

    /// Returns whether there is something to undo.
    pub(crate) fn can_undo(&self) -> bool {
        !self.past.is_empty()
    }

    /// Returns the run that [`Self::undo`] restores.
    pub(crate) fn last(&self) -> Option<&Scenario> {
        self.past.last().map(|entry| &entry.scenario)
    }

    /// Returns `run`, followed by the runs of the same protocol from which the user made it, the
    /// latest first.
    pub(crate) fn edits_to(&self, run: &Scenario) -> Vec<Scenario> {
        let mut runs = vec![run.clone()];
        let (mut new, mut branch) = (run, self.current);
        for HistoryEntry { scenario: old, branch: old_branch, .. } in self.past.iter().rev() {
            let parent = self.find(branch).and_then(|branch| branch.left).map(|(id, _)| id);
            let is_fork = parent == Some(*old_branch) && old.options == new.options;
            let is_edit = *old_branch == branch || is_fork;
            if !is_edit || old.protocol != new.protocol {
                break;
            }
            runs.push(old.clone());
            (new, branch) = (old, *old_branch);
        }
        runs.dedup();
        runs
    }

    /// Returns whether there is something to redo.
    pub(crate) fn can_redo(&self) -> bool {
        !self.future.is_empty()
    }

    /// Returns the depth of a branch in the tree, for indentation.
    pub(crate) fn depth(&self, branch: &Branch) -> usize {
        let mut depth = 0;
        let mut left = branch.left;
        while let Some((parent, _)) = left
            && depth < MAX_BRANCHES
        {
            depth += 1;
            left = self.find(parent).and_then(|parent| parent.left);
        }
        depth
    }

    /// Records the run and cursor before an edit.
    pub(crate) fn remember(&mut self, scenario: &Scenario, cursor: u32) {
        self.leave(scenario, cursor);
        if self.past.len() == MAX_ENTRIES {
            self.past.remove(0);
        }

        let entry = self.entry(scenario, cursor);
        self.past.push(entry);
        self.future.clear();
    }

    /// Undoes the last edit, saving the current state for redo.
    pub(crate) fn undo(&mut self, scenario: &Scenario, cursor: u32) -> Option<HistoryEntry> {
        let entry = self.past.pop()?;
        self.leave(scenario, cursor);
        self.future.push(self.entry(scenario, cursor));
        self.current = entry.branch;
        Some(entry)
    }

    /// Redoes the last undone edit.
    pub(crate) fn redo(&mut self, scenario: &Scenario, cursor: u32) -> Option<HistoryEntry> {
        let entry = self.future.pop()?;
        self.leave(scenario, cursor);
        self.past.push(self.entry(scenario, cursor));
        self.current = entry.branch;
        Some(entry)
    }

    /// Removes the last two entries if they lead from `scenario` to another branch and back.
    pub(crate) fn retrace(&mut self, scenario: &Scenario) {
        if let [.., left, visited] = &self.past[..]
            && (&left.scenario, left.branch) == (scenario, self.current)
            && visited.branch != self.current
        {
            self.past.truncate(self.past.len() - 2);
        }
    }

    /// Starts a branch that forks from the current one at cursor `left_at`, or a root branch if
    /// that is `None`.
    pub(crate) fn branch(&mut self, left_at: Option<u32>, scenario: Scenario, cursor: u32) {
        if self.branches.len() >= MAX_BRANCHES {
            let idle = self.branches.iter().position(|branch| !self.is_in_use(branch.id));
            if let Some(oldest) = idle {
                self.branches.remove(oldest);
            }
        }

        self.branches.push(Branch {
            id: self.next_id,
            left: left_at.map(|cursor| (self.current, cursor)),
            scenario,
            cursor,
        });
        self.current = self.next_id;
        self.next_id += 1;
    }

    /// Switches to the branch that holds `scenario`, or starts a root branch.
    pub(crate) fn open(&mut self, scenario: &Scenario, cursor: u32) {
        match self.branches.iter().find(|branch| branch.scenario == *scenario) {
            Some(branch) => self.current = branch.id,
            None => self.branch(None, scenario.clone(), cursor),
        }
    }

    /// Switches to an existing branch.
    pub(crate) fn switch(&mut self, id: u32) -> Option<(Scenario, u32)> {
        let branch = self.find(id)?;
        let found = (branch.scenario.clone(), branch.cursor);
        self.current = id;
        Some(found)
    }

    /// Records the latest state of the current branch.
    pub(crate) fn leave(&mut self, scenario: &Scenario, cursor: u32) {
        let current = self.current;
        if let Some(branch) = self.branches.iter_mut().find(|branch| branch.id == current) {
            branch.cursor = cursor;
            if branch.scenario != *scenario {
                branch.scenario = scenario.clone();
            }
        }
    }

    /// Returns whether a branch is current or reachable by undo or redo.
    fn is_in_use(&self, id: u32) -> bool {
        id == self.current || self.past.iter().chain(&self.future).any(|entry| entry.branch == id)
    }

    fn find(&self, id: u32) -> Option<&Branch> {
        self.branches.iter().find(|branch| branch.id == id)
    }

    fn entry(&self, scenario: &Scenario, cursor: u32) -> HistoryEntry {
        HistoryEntry { scenario: scenario.clone(), cursor, branch: self.current }
    }
}
