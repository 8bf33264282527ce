//! The types that the States Language gives to its fields.

use super::fields::is_computed;
use crate::yaml::Node;

/// The largest number of seconds that AWS accepts.
const MAX_SECONDS: u64 = 99_999_999;
const MAX_COUNT: u64 = u32::MAX as u64;

/// A set of values.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Type {
    Text,
    Boolean,
    Timestamp,
    /// A path or an intrinsic function.
    Path,
    PathOrNull,
    Object,
    List,
    Number,
    /// A number between two inclusive limits.
    Between(f64, f64),
    /// A whole number between two inclusive limits.
    Whole(u64, u64),
    /// One of some space-separated words.
    OneOf(&'static str),
}

impl Type {
    /// Returns the type of a field of `owner`, which is the key of the enclosing object.
    pub(super) fn of(owner: &str, key: &str) -> Option<Self> {
        Some(match key {
            "InputPath" | "OutputPath" | "ResultPath" => Self::PathOrNull,
            _ if key == "Variable" || key.ends_with("Path") => Self::Path,
            "Error" | "Cause" | "Resource" | "Label" | "Version" => Self::Text,
            "Credentials" | "ItemReader" | "ItemBatcher" | "ResultWriter" | "ReaderConfig"
            | "WriterConfig" | "Not" => Self::Object,
            "And" | "Or" | "CSVHeaders" => Self::List,
            "Seconds" => Self::Whole(0, MAX_SECONDS),
            "TimeoutSeconds" | "HeartbeatSeconds" | "IntervalSeconds" | "MaxDelaySeconds" => {
                Self::Whole(1, MAX_SECONDS)
            }
            "MaxConcurrency" | "ToleratedFailureCount" | "MaxItems" => Self::Whole(0, MAX_COUNT),
            "MaxItemsPerBatch" | "MaxInputBytesPerBatch" => Self::Whole(1, MAX_COUNT),
            "ToleratedFailurePercentage" => Self::Between(0.0, 100.0),
            "BackoffRate" => Self::Between(1.0, f64::INFINITY),
            "JitterStrategy" => Self::OneOf("FULL NONE"),
            "ExecutionType" => Self::OneOf("STANDARD EXPRESS"),
            "InputType" => Self::OneOf("CSV JSON JSONL PARQUET MANIFEST"),
            "ManifestType" => Self::OneOf("ATHENA_DATA S3_INVENTORY"),
            "CSVHeaderLocation" => Self::OneOf("FIRST_ROW GIVEN"),
            "CSVDelimiter" => Self::OneOf("COMMA PIPE SEMICOLON SPACE TAB"),
            "Transformation" if owner == "ReaderConfig" => Self::OneOf("NONE LOAD_AND_FLATTEN"),
            "Transformation" => Self::OneOf("NONE COMPACT FLATTEN"),
            "OutputType" => Self::OneOf("JSON JSONL"),
            "BooleanEquals" | "Condition" => Self::Boolean,
            _ if key.starts_with("Is") => Self::Boolean,
            _ if key.starts_with("String") => Self::Text,
            _ if key.starts_with("Numeric") => Self::Number,
            _ if key.starts_with("Timestamp") => Self::Timestamp,
            _ => return None,
        })
    }

    /// Returns whether a field may have this type once it is deployed. Quotes do not count, because
    /// templates write numbers with and without them.
    pub(super) fn fits(self, node: &Node) -> bool {
        is_computed(node)
            || match self {
                Self::Object => node.as_mapping().is_some(),
                Self::List => node.as_sequence().is_some_and(|items| !items.is_empty()),
                Self::Boolean => node.as_bool().is_some(),
                Self::PathOrNull if node.is_null() => true,
                _ => node.as_str().is_some_and(|text| self.has(text)),
            }
    }

    /// Returns whether the text of a scalar spells a value of this type.
    pub(super) fn has(self, text: &str) -> bool {
        match self {
            Self::Text => true,
            Self::Boolean => ["true", "false"].contains(&text),
            Self::Timestamp => is_timestamp(text),
            Self::Path | Self::PathOrNull => text.starts_with('$') || text.starts_with("States."),
            Self::Object | Self::List => false,
            Self::Number => text.parse().is_ok_and(f64::is_finite),
            Self::Between(least, most) => text.parse().is_ok_and(|it| (least..=most).contains(&it)),
            Self::Whole(least, most) => {
                let digits = text.strip_suffix(".0").unwrap_or(text);
                digits.parse().is_ok_and(|it| (least..=most).contains(&it))
            }
            Self::OneOf(words) => words.split(' ').any(|word| word == text),
        }
    }

    /// Returns the type as a noun phrase.
    pub(super) fn describe(self) -> String {
        match self {
            Self::Text => "a string".into(),
            Self::Boolean => "a Boolean".into(),
            Self::Timestamp => "a timestamp such as `2030-01-31T12:00:00Z`".into(),
            Self::Path | Self::PathOrNull => "a path, which starts with `$`".into(),
            Self::Object => "an object".into(),
            Self::List => "a list of items".into(),
            Self::Number => "a number".into(),
            Self::Between(least, f64::INFINITY) => format!("a number of at least {least}"),
            Self::Between(least, most) => format!("a number from {least} to {most}"),
            Self::Whole(least, most) => format!("a whole number from {least} to {most}"),
            Self::OneOf(words) => format!("one of `{}`", words.replace(' ', "`, `")),
        }
    }
}

/// Returns whether a text has the form of RFC 3339, with the capital letters that the States
/// Language requires.
fn is_timestamp(text: &str) -> bool {
    let shape = text.replace(|letter: char| letter.is_ascii_digit(), "0");
    let Some(rest) = shape.strip_prefix("0000-00-00T00:00:00") else { return false };
    let zone = rest.strip_prefix(".0").map_or(rest, |digits| digits.trim_start_matches('0'));
    ["Z", "+00:00", "-00:00"].contains(&zone)
}
