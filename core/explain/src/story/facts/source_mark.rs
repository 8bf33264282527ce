//! The annotations that an explanation adds to the source of a program.

use alloc::string::String;

use serde::Serialize;

/// An annotation of one source line. A line can have several.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
pub struct SourceMark {
    /// The line, counted from 1.
    pub line: u32,
    /// The step that the mark describes, counted from 1.
    pub step: u32,
    /// The meaning of the mark.
    pub kind: SourceMarkKind,
    /// The text to show with the line.
    pub text: String,
}

/// The meaning of a [`SourceMark`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
pub enum SourceMarkKind {
    /// A statement of the cause describes this line.
    Cause,
    /// A crash fell after this line. If the handler had no effect yet, this is its first line. In a design, the text
    /// says where in the line it fell.
    Crash,
    /// A crash discarded the send or write of this line.
    NeverRan,
}
