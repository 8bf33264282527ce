//! The methods of a [`Program`] that is written in another language.

use alloc::{string::String, sync::Arc, vec::Vec};

use coordinator_protocols::protocol::ProgramKind;
use serde_json::Value;

use super::{
    Content, Program, RunKind,
    wire::{
        Declarations, External, LogMode, ParsedReplies, ProgramSource, Recording, Repeats, Replies,
        canonical,
    },
};

impl Content for External {
    fn kind(&self) -> RunKind<'_> {
        RunKind::External(self)
    }

    fn name(&self) -> &str {
        &self.declarations.name
    }

    fn text(&self) -> &str {
        &self.text
    }
}

impl Program {
    /// Creates a program that gets its replies from a running process.
    ///
    /// # Errors
    /// If the greeting is invalid. The error is a sentence that names the field.
    pub fn connected(greeting: &Value, replies: Arc<dyn Replies>) -> Result<Self, String> {
        // The default is written into the greeting, because a recording without `log` has compacted
        // logs.
        let mut greeting = greeting.clone();
        if greeting.is_object() && greeting["log"].is_null() {
            greeting["log"] = "full".into();
        }

        let (declarations, text) = (Declarations::parse(&greeting)?, canonical(&greeting) + "\n");
        Ok(Self::of_external(External {
            declarations,
            replies,
            parsed: ParsedReplies::default(),
            is_recording: false,
            step_limit: None,
            bare_messages: Vec::new(),
            repeats: Repeats::default(),
            text,
        }))
    }

    /// Parses a recording, as returned by [`Self::text`].
    pub(crate) fn recording(text: &str) -> Result<Self, String> {
        Recording::parse(text).map(Self::of_external)
    }

    fn of_external(external: External) -> Self {
        Self::new(ProgramKind::External, external.declarations.info(), external)
    }

    /// Returns whether the program is written in another language than the Lab's, whether it is
    /// running or recorded.
    pub fn is_external(&self) -> bool {
        self.external().is_some()
    }

    /// Returns whether the program is a recording, which contains only the replies that one run
    /// needs.
    pub fn is_recording(&self) -> bool {
        self.external().is_some_and(|it| it.is_recording)
    }

    /// Returns the source file of a program in another language, if it is included.
    pub fn source(&self) -> Option<&ProgramSource> {
        self.external()?.declarations.source.as_ref()
    }

    /// Describes the logs that the runs and searches of this program have not covered so far, if
    /// there are any. That is the case if a repeated record was omitted, or if a search reached its
    /// limit on the copies of a record.
    ///
    /// The text is a clause without a full stop, which belongs to the bounds of a pass.
    pub fn log_bound(&self) -> Option<String> {
        self.external()?.log_bound()
    }

    /// Returns whether the program declares that repeated log records do not affect a restart.
    pub fn ignores_repeats(&self) -> bool {
        self.external().is_some_and(|it| it.declarations.log == LogMode::IgnoresRepeats)
    }

    /// Returns the declarations and the replies, if the program is written in another language.
    pub fn external(&self) -> Option<&External> {
        if let RunKind::External(external) = self.kind() { Some(external) } else { None }
    }

    /// Returns whether a label without fields, such as `DO`, also refers to messages such as
    /// `DO(0)`.
    ///
    /// It does not if a recording has a message with exactly that name, because stored links
    /// count only those messages. The messages of a workflow have no fields, but their names may
    /// contain parentheses.
    pub(crate) fn is_type_label(&self, label: &str) -> bool {
        let is_bare = |it: &External| it.bare_messages.iter().any(|name| name == label);
        self.is_lab() || self.external().is_some_and(|it| !is_bare(it))
    }

    /// Returns the number of requests that have got no reply, which is always 0 for a Lab program.
    pub(crate) fn misses(&self) -> u32 {
        self.external().map_or(0, |it| it.replies.misses())
    }

    /// Calls `work`, and returns a recording of the replies that it needed. Returns `None` for a
    /// Lab program.
    pub(crate) fn record(&self, with_source: bool, work: &mut dyn FnMut()) -> Option<Self> {
        let external = self.external()?;
        let mut greeting: Value = serde_json::from_str(external.text.lines().next()?).ok()?;
        if !with_source {
            greeting.as_object_mut()?.remove("source");
        }
        Recording::of(&greeting, external.replies.record(work)).ok().map(Self::of_external)
    }
}
