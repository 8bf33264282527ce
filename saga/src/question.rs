//! The questions that a check asks its user.

use serde::{Deserialize, Serialize};

/// A question that a definition does not settle, and whose answer decides whether it has a defect.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Question {
    /// The statement that a yes affirms, under which [`set_answer`](crate::Assumptions::set_answer)
    /// saves the answer.
    pub claim: String,
    /// The question, with its question mark.
    pub text: String,
    /// The reason for asking, without a final full stop.
    pub reason: String,
    /// The line of the state that the question is about.
    pub line: u32,
    /// A harm that the other answer removes, such as `If not: ChargeCard stays applied: …`, if one
    /// was found.
    pub consequence: Option<String>,
    /// The messages of the defects that the consequence introduces, if it introduces a list.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub defects: Vec<String>,
    /// Whether the question is about a fact that the search has taken for true, such as that a
    /// field exists. A yes then changes no finding, and neither answer changes a fix.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_premise: bool,
}

impl Question {
    /// The claim of the question whether a workflow without a certain compensation is a saga.
    pub const IS_SAGA: &str = "this is a saga";
}
