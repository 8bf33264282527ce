//! The names of a service's replies. A trace keeps only a message's name, so this is also where
//! they are recognised.

use alloc::string::String;

/// The kind of a reply.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Reply {
    Done,
    Refused,
    Failed,
    /// A newer call has overtaken the request.
    Late,
}

impl Reply {
    const ALL: [Self; 4] = [Self::Done, Self::Refused, Self::Failed, Self::Late];

    /// Returns the name of this reply to a task.
    pub(super) fn name(self, task: &str) -> String {
        [task, self.suffix()].concat()
    }

    /// Returns the kind and the task of the reply with this name.
    pub(crate) fn decode(name: &str) -> Option<(Self, &str)> {
        Self::ALL.into_iter().find_map(|reply| Some((reply, name.strip_suffix(reply.suffix())?)))
    }

    const fn suffix(self) -> &'static str {
        match self {
            Self::Done => " done",
            Self::Refused => " refused",
            Self::Failed => " failed",
            Self::Late => " rejected as late",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_decodes_to_its_reply_and_task() {
        for task in ["Charge", "Mark as done", "Order rejected as late"] {
            for reply in Reply::ALL {
                assert_eq!(Reply::decode(&reply.name(task)), Some((reply, task)));
            }
        }
        assert_eq!(Reply::decode("Charge"), None);
    }
}
