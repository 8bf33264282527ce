//! The replies that one run needs, stored so that the run can be replayed without its program.
//!
//! A recording is JSON lines: the greeting, and then one `[request, reply]` per line. It is data
//! only, and replies are validated when they are used, exactly like those of a running program.

use alloc::{collections::BTreeMap, format, string::String, sync::Arc, vec::Vec};
use core::sync::atomic::{AtomicU32, Ordering};

use serde_json::Value;

use super::{Declarations, Exchange, External, ParsedReplies, Repeats, Replies, canonical};

/// The request of the optional line that limits the length of the run. No process makes it.
const STEP_LIMIT: &str = r#"{"limit":"steps"}"#;

/// The recorded replies of a program.
pub(in crate::program) struct Recording {
    replies: BTreeMap<Arc<str>, Arc<str>>,
    misses: AtomicU32,
}

impl Recording {
    /// The maximum length of a recording, in bytes.
    pub(in crate::program) const MAX_LENGTH: usize = 4 << 20;

    /// Parses a recording. An error is a sentence that names the line.
    pub(in crate::program) fn parse(text: &str) -> Result<External, String> {
        if text.len() > Self::MAX_LENGTH {
            return Err(format!("The recording is longer than {} bytes.", Self::MAX_LENGTH));
        }

        let mut lines = (1..).zip(text.lines()).filter(|(_, line)| !line.trim().is_empty());
        let parse = |number: u32, line| {
            serde_json::from_str::<Value>(line).map_err(|_| format!("Line {number} is not JSON."))
        };

        let (number, greeting) = lines.next().ok_or("The recording is empty.")?;
        let greeting = parse(number, greeting)?;

        let mut exchanges = Vec::new();
        for (number, line) in lines {
            match parse(number, line)?.as_array().map(Vec::as_slice) {
                Some([request, reply]) if request.is_object() && reply.is_object() => {
                    exchanges.push((canonical(request).into(), canonical(reply).into()));
                }
                _ => {
                    return Err(format!(
                        "Line {number} must be an array of two objects: a request and its reply."
                    ));
                }
            }
        }

        Self::of(&greeting, exchanges)
    }

    /// Creates a recording from a greeting and exchanges in any order.
    pub(in crate::program) fn of(
        greeting: &Value,
        exchanges: Vec<Exchange>,
    ) -> Result<External, String> {
        let declarations = Declarations::parse(greeting)?;
        let replies: BTreeMap<_, _> = exchanges.into_iter().collect();

        let mut text = canonical(greeting) + "\n";
        for (request, reply) in &replies {
            text.extend(["[", request, ",", reply, "]\n"]);
        }

        let is_bare = |name: &&String| {
            let body = format!(r#""body":{{"type":"{name}"}}"#);
            replies.values().any(|reply| reply.contains(&body))
        };
        let types = declarations.messages.iter().map(|(name, _)| name);
        let bare_messages = types.filter(is_bare).cloned().collect();

        Ok(External {
            declarations,
            step_limit: replies.get(STEP_LIMIT).and_then(|limit| steps(limit)),
            replies: Arc::new(Self { replies, misses: AtomicU32::new(0) }),
            parsed: ParsedReplies::default(),
            is_recording: true,
            bare_messages,
            repeats: Repeats::default(),
            text,
        })
    }
}

fn steps(limit: &str) -> Option<u32> {
    let steps = serde_json::from_str::<Value>(limit).ok()?["steps"].as_u64()?;
    u32::try_from(steps).ok().filter(|steps| *steps > 0)
}

impl Replies for Recording {
    fn reply(&self, request: &str) -> Option<Arc<str>> {
        let reply = self.replies.get(request).cloned();
        if reply.is_none() {
            self.misses.fetch_add(1, Ordering::Relaxed);
        }
        reply
    }

    fn misses(&self) -> u32 {
        self.misses.load(Ordering::Relaxed)
    }

    fn record(&self, work: &mut dyn FnMut()) -> Vec<Exchange> {
        work();
        self.replies.clone().into_iter().collect()
    }

    fn speculate(&self, _work: &mut dyn FnMut()) -> bool {
        false
    }
}
