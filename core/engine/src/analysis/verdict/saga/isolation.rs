//! Detects dirty reads and lost updates between concurrent sagas.

use alloc::vec::Vec;

/// The reads of each saga, and the first anomalies among them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Isolation {
    /// The reads, ordered by saga and key.
    pub(super) reads: Vec<Read>,
    /// The first read of data written by another, unfinished saga.
    pub(super) dirty: Option<(u8, u8, u32)>,
    /// The first write over data that another saga had changed since the writer read it.
    pub(super) lost: Option<(u8, u8, u32)>,
}

/// A saga has read a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Read {
    saga: u8,
    key: u8,
    /// The saga that has written the key since.
    overwritten: Option<u8>,
}

impl Isolation {
    pub(super) fn read(&mut self, saga: u8, key: u8, open: Option<u8>, at: u32) {
        if let Some(writer) = open {
            self.dirty.get_or_insert((saga, writer, at));
        }
        let place = self.reads.binary_search_by_key(&(saga, key), |it| (it.saga, it.key));
        match place {
            Ok(place) => self.reads[place].overwritten = None,
            Err(place) => self.reads.insert(place, Read { saga, key, overwritten: None }),
        }
    }

    pub(super) fn write(&mut self, saga: u8, key: u8, at: u32) {
        for read in self.reads.iter_mut().filter(|read| read.key == key) {
            if read.saga != saga {
                read.overwritten = Some(saga);
            } else if let Some(other) = read.overwritten.take() {
                self.lost.get_or_insert((saga, other, at));
            }
        }
    }
}
