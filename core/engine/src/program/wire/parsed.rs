//! Keeps the replies that have been parsed, because the searches of a grade use each one many times.

use alloc::{collections::BTreeMap, string::String, sync::Arc};

use spin::mutex::SpinMutex;

use super::{Failure, Reply};

/// The total length of the requests and replies that are kept. Further replies are parsed at each
/// use, so this limit never ends a check.
const MAX_BYTES: usize = 8 << 20;

/// A valid reply, or the reason why it is invalid.
pub(crate) type Parsed = Result<Arc<Reply>, Arc<Failure>>;

/// Everything that the meaning of a reply depends on, apart from the program's declarations.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Occasion {
    /// The request, which names the process and all others.
    pub(crate) request: String,
    /// The attempt of the timer that has fired, or else 0.
    pub(crate) attempt: u8,
    /// The number of participants, which limits the steps of a saga.
    pub(crate) participants: u8,
}

/// The parsed replies of one program. A program may be shared between threads.
#[derive(Default)]
pub(crate) struct ParsedReplies(SpinMutex<Cache>);

#[derive(Default)]
struct Cache {
    replies: BTreeMap<Occasion, Parsed>,
    bytes: usize,
}

impl ParsedReplies {
    /// Returns the result of `parse` for the text of a reply. Equal requests have equal replies, so
    /// the result may be that of an earlier call.
    pub(crate) fn get(
        &self,
        occasion: Occasion,
        text: &str,
        parse: impl FnOnce() -> Parsed,
    ) -> Parsed {
        // Parsing again is cheaper than spinning until another thread has finished.
        let Some(mut cache) = self.0.try_lock() else { return parse() };
        if let Some(parsed) = cache.replies.get(&occasion) {
            return parsed.clone();
        }

        let parsed = parse();
        let bytes = cache.bytes + occasion.request.len() + text.len();
        if bytes <= MAX_BYTES {
            cache.bytes = bytes;
            cache.replies.insert(occasion, parsed.clone());
        }
        parsed
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns whether the cache had to parse the reply.
    fn parses(cache: &ParsedReplies, request: &str, attempt: u8, text: &str) -> bool {
        let mut has_parsed = false;
        let occasion = Occasion { request: request.into(), attempt, participants: 2 };
        let parsed = cache.get(occasion, text, || {
            has_parsed = true;
            Err(Arc::new(Failure { line: None, message: request.into() }))
        });

        assert_eq!(parsed.err().unwrap().message, request);
        has_parsed
    }

    #[test]
    fn a_reply_is_parsed_once_for_each_attempt() {
        let cache = ParsedReplies::default();
        let uses = [("a", 0), ("b", 0), ("a", 0), ("a", 1), ("a", 1)];

        let parsed = uses.map(|(request, attempt)| parses(&cache, request, attempt, "{}"));
        assert_eq!(parsed, [true, true, false, true, false]);
    }

    #[test]
    fn a_reply_beyond_the_limit_is_parsed_at_each_use() {
        let (cache, text) = (ParsedReplies::default(), " ".repeat(MAX_BYTES / 2));

        let parsed = ["a", "b", "a", "b"].map(|request| parses(&cache, request, 0, &text));
        assert_eq!(parsed, [true, true, false, true]);
    }
}
