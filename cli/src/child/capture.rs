//! Collects the output of a child process in the background.

use std::{
    io::{ErrorKind, Read},
    sync::{
        Arc, Mutex, MutexGuard, PoisonError,
        mpsc::{Receiver, channel},
    },
    thread,
    time::Duration,
};

/// The time to wait for the end of a stream, which a process that left the child's group may keep
/// open.
const CLOSING_TIME: Duration = Duration::from_secs(2);
/// The number of bytes that are kept of standard error.
const TAIL: usize = 4096;

/// The bytes that a thread has read from a stream so far.
pub(crate) struct Capture {
    bytes: Arc<Mutex<Vec<u8>>>,
    closed: Receiver<()>,
}

impl Capture {
    /// Reads the first `limit` bytes of a stream, and closes it.
    pub(crate) fn head(stream: impl Read + Send + 'static, limit: usize) -> Self {
        Self::start(stream.take(limit as u64), limit)
    }

    /// Reads a stream to its end, and keeps its last few kilobytes.
    pub(crate) fn tail(stream: impl Read + Send + 'static) -> Self {
        Self::start(stream, TAIL)
    }

    fn start(mut stream: impl Read + Send + 'static, kept: usize) -> Self {
        let (sender, closed) = channel();
        let bytes = Arc::new(Mutex::new(Vec::new()));
        let shared = Arc::clone(&bytes);

        thread::spawn(move || {
            let mut chunk = [0; 8192];
            loop {
                let length = match stream.read(&mut chunk) {
                    Err(why) if why.kind() == ErrorKind::Interrupted => continue,
                    Ok(0) | Err(_) => return sender.send(()),
                    Ok(length) => length,
                };

                let mut bytes = lock(&shared);
                bytes.extend(&chunk[..length]);
                let excess = bytes.len().saturating_sub(kept);
                bytes.drain(..excess);
            }
        });

        Self { bytes, closed }
    }

    /// Returns the number of bytes that are kept.
    pub(crate) fn size(&self) -> usize {
        lock(&self.bytes).len()
    }

    /// Waits briefly for the end of the stream, and returns its text. Stop the child first.
    pub(crate) fn finish(self) -> String {
        let _ = self.closed.recv_timeout(CLOSING_TIME);
        String::from_utf8_lossy(&lock(&self.bytes)).into()
    }
}

fn lock(bytes: &Mutex<Vec<u8>>) -> MutexGuard<'_, Vec<u8>> {
    bytes.lock().unwrap_or_else(PoisonError::into_inner)
}
