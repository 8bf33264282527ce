//! Keyword search over the library of runs, including terms from bug reports and questions.

use alloc::vec::Vec;

use super::{Entry, LIBRARY};
use crate::{
    registry::ProtocolId,
    text_index::{Found, Part, TextIndex},
};

impl Entry {
    /// Returns the searchable text of the entry.
    pub fn parts(&self) -> Vec<(Part, &'static str)> {
        let mistakes = ProtocolId::all()
            .flat_map(|protocol| protocol.info().mistakes)
            .filter(|mistake| mistake.scenario == self.id)
            .map(|mistake| (Part::Summary, mistake.about));
        let names = self.names().map(|name| (Part::Name, name));
        let rest = [
            (Part::Symptoms, self.symptoms),
            (Part::Title, self.title),
            (Part::Body, self.watch_for),
            (Part::Body, self.group),
        ];
        names.chain(rest).chain(mistakes).collect()
    }
}

/// Returns the runs that match a query, best first, as ranked by a [`TextIndex`]. A query without
/// words returns all runs in library order.
///
/// ```
/// use coordinator_engine::scenario::find;
///
/// let found = find("why does 2PC block?");
/// assert_eq!(found[0].id, "2pc-coordinator-crash");
/// ```
pub fn find(query: &str) -> Vec<&'static Entry> {
    let found = TextIndex::new(LIBRARY.iter().map(Entry::parts)).find(query);
    if found == Found::default() {
        return LIBRARY.iter().collect();
    }
    found.texts.into_iter().map(|place| &LIBRARY[place]).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn first(query: &str) -> &'static str {
        find(query).first().map_or("nothing", |entry| entry.id)
    }

    #[test]
    #[cfg_attr(playground, ignore)]
    fn reports_find_the_run_that_shows_their_symptom() {
        for (query, id) in [
            ("resource manager timeout", "2pc-lost-vote"),
            ("in-doubt locks after failover", "m7-locks-lost"),
            ("locks held after failover", "2pc-coordinator-crash"),
            ("empty rollback", "m17-no-tombstone"),
            ("null compensation", "saga-late-step"),
            ("hanging try", "m17-no-tombstone"),
            ("suspended try", "m17-no-tombstone"),
            ("unknown result", "saga-unknown-outcome"),
            ("refund twice", "m14-refunded-twice"),
            ("orphaned prepared transaction", "2pc-xa-orphan"),
            ("heuristic", "m4-aborts-alone"),
            ("heuristic mixed", "m4-aborts-alone"),
            ("transaction log lost", "2pc-log-lost"),
            ("restored from an old backup", "2pc-log-set-back"),
            ("fsync error", "2pc-write-fails"),
            ("fsync failed but data was written", "2pc-write-uncertain"),
            ("acceptor lost its disk", "paxos-commit-log-lost"),
            ("inquiry answered abort before the decision", "m24-presumes-while-counting"),
            ("acknowledges unknown transaction", "m25-acks-unknown"),
            ("XAER_NOTA ignored", "m26-error-as-ack"),
            ("read only participant never acks", "m27-ignores-read"),
            ("cancel overtakes a slow try", "m28-undo-overtakes-work"),
            ("replayed command says success", "m29-undone-says-done"),
            ("event never published", "m21-no-outbox"),
            ("workflow stuck after restart", "m30-log-not-resumed"),
        ] {
            assert_eq!(first(query), id, "{query}");
        }
    }

    #[test]
    fn questions_of_learners_find_a_run() {
        for (query, id) in [
            ("why does 2PC block", "2pc-coordinator-crash"),
            ("why does two-phase commit block", "2pc-coordinator-crash"),
            ("saga vs 2pc", "checkout-2pc"),
            ("crash after commit before send", "m4-aborts-alone"),
            ("in-doubt", "2pc-coordinator-crash"),
            ("isolation", "checkout-no-lock"),
            ("TCC", "checkout"),
            ("coordinator failure", "2pc-coordinator-crash"),
        ] {
            assert_eq!(first(query), id, "{query}");
        }
    }

    #[test]
    fn order_case_hyphens_and_stop_words_do_not_matter() {
        let ids = |query| find(query).iter().map(|entry| entry.id).collect::<Vec<_>>();
        let usual = ids("coordinator crash");
        for same in [
            "Crash COORDINATOR",
            "crash of the coordinator",
            "coordinator-crash",
            "coordinators crashed",
        ] {
            assert_eq!(ids(same), usual, "{same}");
        }
        assert_eq!(ids("zebra"), Vec::<&str>::new());
        assert_eq!(ids("of the").len(), LIBRARY.len());
    }

    #[test]
    fn a_word_is_found_while_it_is_typed() {
        for length in 3.."orchestrator".len() {
            let typed = &"orchestrator"[..length];
            let found = find(typed);
            assert!(found.iter().any(|it| it.id == "saga-unknown-outcome"), "{typed}");
        }
    }

    #[test]
    #[cfg_attr(playground, ignore)]
    fn every_run_is_found_by_its_names_and_its_title() {
        // `find` would build the index again for each of these queries.
        let index = TextIndex::new(LIBRARY.iter().map(Entry::parts));
        for (place, entry) in LIBRARY.iter().enumerate() {
            for name in entry.names() {
                assert_eq!(index.find(name).texts.first(), Some(&place), "{name}");
            }
            assert!(index.find(entry.title).texts.contains(&place), "{}", entry.title);
        }
    }
}
