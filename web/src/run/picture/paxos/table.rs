//! The content of the table of votes.

use coordinator_core::{
    analysis::stored_votes::{Acceptor, Custody, StoredVotes, Vote},
    protocol::{ProcessId, ProcessSet},
};

use super::{
    layout::{Column, Layout},
    rect,
};
use crate::run::{
    diagram::{Rect, nodes::Density},
    model::at_cursor::AtCursor,
    picture::Part,
};

const BALLOT: &str =
    "A ballot is a numbered attempt to choose the votes. Ballot 0 is the participants’ own.";
const CHOSEN: &str = "A value is chosen once a majority has stored it in one ballot. \
    The transaction commits only if every chosen value is YES.";
const PROMISE: &str = "An acceptor that has promised a ballot ignores all older ballots.";
/// The width of a cell that has room for a value and its ballot on one line.
const WIDE_CELL: i32 = 96;

/// The table at one cursor.
pub(super) struct Table<'a> {
    pub(super) at: &'a AtCursor,
    pub(super) votes: &'a StoredVotes,
    pub(super) layout: &'a Layout,
}

/// The table's entry for one participant in one row.
#[derive(PartialEq)]
struct Entry {
    class: &'static str,
    value: String,
    remark: String,
}

impl Table<'_> {
    /// Returns the cells of an acceptor's row, placed relative to its card.
    pub(super) fn row(&self, id: ProcessId, acceptor: &Acceptor) -> Vec<Part> {
        let layout = self.layout;
        let card = layout.stage.card(id);
        let within = |place: Rect| Rect { x: place.x - card.x, y: place.y - card.y, ..place };

        // The band makes the whole row select the acceptor.
        let band = rect(0, 0, layout.table.size.width, card.size.height);
        let mut parts = vec![Part::text("vote-band", "").at(band)];

        for column in &layout.columns {
            let is_brief = layout.scale.is_low()
                && (column.width < WIDE_CELL || column.participants.len() > 1);
            let cell = self.cell(*column, |participant| self.held(acceptor, participant, is_brief));
            parts.push(cell.hint(BALLOT).at(within(layout.cell(card, *column))));
        }

        if layout.scale.promises > 0 {
            let promise = match acceptor.promised.max(acceptor.broken_promise.unwrap_or(0)) {
                0 => "–".into(),
                ballot => format!("ballot {ballot}"),
            };
            parts.push(
                Part::text("vote-promise", promise).hint(PROMISE).at(within(self.promises(card))),
            );
        }
        parts
    }

    /// Returns the table's background, its headings and the row of chosen values.
    pub(super) fn panels(&self) -> Vec<Part> {
        let Layout { table, chosen, scale, columns, .. } = self.layout;
        let setup = &self.at.run.trace.setup;
        let mut panels = vec![Part::text("vote-table", "").at(*table)];
        let heading =
            rect(table.x, chosen.y, columns[0].x - scale.inset - table.x, chosen.size.height);

        if scale.header > 0 {
            let line = |x, width| rect(x, table.y + 3, width, scale.header - 3);
            panels.push(
                Part::text("vote-header is-first", "Stored vote of")
                    .at(line(table.x, heading.size.width)),
            );
            for Column { participants, x, width } in columns {
                let name = match participants.len() {
                    1 => setup.display_names(*participants),
                    count => format!("{count} participants"),
                };
                panels.push(Part::text("vote-header", name).at(line(*x, *width)));
            }
            let promises = self.promises(line(0, 0));
            panels.push(Part::text("vote-header", "Promised").hint(PROMISE).at(promises));
        }

        let needed = self.votes.quorum();
        let all = self.votes.acceptors().len();
        let rule = format!(
            "by {needed} of {all}{}",
            if scale.promises > 0 { " in one ballot" } else { "" }
        );
        let title = Part::group(
            "vote-title",
            [Part::text("node-name", "Chosen"), Part::text("node-state", rule)],
        );

        let cells = columns.iter().map(|column| {
            let cell = self.layout.cell(*chosen, *column);
            let place = Rect { x: cell.x - chosen.x, y: cell.y - chosen.y, ..cell };
            self.cell(*column, |participant| self.chosen(participant, column.width >= WIDE_CELL))
                .at(place)
        });
        let title = title.at(Rect { x: 0, y: 0, ..heading });
        panels.push(
            Part::group("vote-chosen", [title].into_iter().chain(cells)).hint(CHOSEN).at(*chosen),
        );
        panels
    }

    const fn promises(&self, row: Rect) -> Rect {
        let width = self.layout.scale.promises;
        rect(self.layout.table.right() - width, row.y, width, row.size.height)
    }

    /// Returns a cell with the entries of a column's participants. Equal entries are counted.
    fn cell(&self, column: Column, entry: impl Fn(ProcessId) -> Entry) -> Part {
        let mut groups: Vec<(Entry, ProcessSet)> = Vec::new();
        for (id, entry) in column.participants.into_iter().map(|id| (id, entry(id))) {
            match groups.iter_mut().find(|(known, _)| *known == entry) {
                Some((_, ids)) => *ids = ids.union(ProcessSet::one(id)),
                None => groups.push((entry, ProcessSet::one(id))),
            }
        }

        let setup = &self.at.run.trace.setup;
        let part = |(Entry { class, value, remark }, ids): (Entry, ProcessSet)| {
            let value = match ids.len() {
                _ if column.participants.len() == 1 => value,
                // The smallest cards have only their short names.
                1 if self.layout.stage.density == Density::Micro => {
                    format!("{}: {value}", setup.names(ids))
                }
                1 => format!("{}: {value}", setup.display_names(ids)),
                count => format!("{value} ×{count}"),
            };
            let remark = (!remark.is_empty()).then(|| Part::text("vote-remark", remark));
            Part::group("vote", [Part::text("vote-value", value)].into_iter().chain(remark))
                .with(class)
        };
        Part::group("vote-cell", groups.into_iter().map(part))
    }

    /// Describes an acceptor's vote for a participant. It is filled once a majority has accepted it
    /// in its ballot.
    fn held(&self, acceptor: &Acceptor, participant: ProcessId, is_brief: bool) -> Entry {
        let Some((vote, custody)) = acceptor.vote(participant) else {
            return Entry { class: "is-empty", value: "no vote".into(), remark: String::new() };
        };

        let ballot = || format!("{}{}", if is_brief { "b" } else { "ballot " }, vote.ballot);
        let (class, remark) = match custody {
            Custody::Received => ("is-pending", "not stored".into()),
            Custody::Unsaved => ("is-pending", "unsaved".into()),
            Custody::Lost => ("is-lost", "lost".into()),
            _ if self.is_invented(participant, vote) => ("is-wrong", ballot()),
            _ if !self.votes.has_quorum(participant, vote) => ("is-minority", ballot()),
            _ => (class(vote), ballot()),
        };
        Entry { class, value: word(vote).into(), remark }
    }

    /// Describes what is chosen for a participant.
    fn chosen(&self, participant: ProcessId, is_wide: bool) -> Entry {
        let words = |long: String, short: &str| if is_wide { long } else { short.into() };
        let stored = || {
            let held = self
                .votes
                .acceptors()
                .iter()
                .filter_map(|(_, acceptor)| acceptor.vote(participant));
            held.filter(|(_, custody)| *custody == Custody::Stored).map(|(vote, _)| vote)
        };

        let (class, value, remark) = match *self.votes.chosen(participant) {
            [] if stored().count() > 0 => ("is-empty", "no majority".into(), String::new()),
            [] if self.votes.cast_by(participant) == Some(false) => {
                ("is-empty", words("nothing; it voted NO".into(), "voted NO"), String::new())
            }
            [] => ("is-empty", "nothing".into(), String::new()),
            [vote] if self.is_invented(participant, vote) => {
                let has_voted = self.votes.cast_by(participant).is_some();
                (
                    "is-wrong",
                    word(vote).into(),
                    if has_voted { "but voted NO" } else { "never voted" }.into(),
                )
            }
            [vote] => {
                // The ballot is named only if the cells above no longer show the majority.
                let shown = stored().filter(|other| {
                    other.is_yes == vote.is_yes && self.votes.has_quorum(participant, *other)
                });
                let is_evident = shown.count() >= self.votes.quorum();
                let remark =
                    if is_evident { String::new() } else { format!("in ballot {}", vote.ballot) };
                (class(vote), word(vote).into(), remark)
            }
            [first, second, ..] => {
                let ballots = format!("in ballots {} and {}", first.ballot, second.ballot);
                let and = if is_wide { " and " } else { "+" };
                ("is-wrong", [word(first), word(second)].join(and), words(ballots, "both"))
            }
        };
        Entry { class, value, remark }
    }

    /// Returns whether a value is a YES that the participant has not sent.
    fn is_invented(&self, participant: ProcessId, vote: Vote) -> bool {
        vote.is_yes && self.votes.cast_by(participant) != Some(true)
    }
}

/// Returns the word for a value. Only a participant votes NO; a leader proposes Abort in place of a
/// missing vote.
const fn word(vote: Vote) -> &'static str {
    match (vote.is_yes, vote.ballot) {
        (true, _) => "YES",
        (false, 0) => "NO",
        (false, _) => "Abort",
    }
}

const fn class(vote: Vote) -> &'static str {
    if vote.is_yes { "is-yes" } else { "is-no" }
}
