//! Warns about saga records that contradict each other or the `steps` section.

use alloc::{format, vec, vec::Vec};

use super::Lints;
use crate::{
    Purpose, Value,
    code::{Expression, StatementKind},
    path::Path,
};

impl Lints<'_, '_> {
    pub(super) fn steps(&mut self) {
        let program = self.program;
        let mut writes = vec![];
        for statement in self.ways.iter().flat_map(Path::statements) {
            if let StatementKind::Write { record, arguments, .. } = &statement.kind {
                let read_only = matches!(arguments.first(), Some(Expression::Constant(Value::Number(step)))
                    if u8::try_from(*step).is_ok_and(|step| program.is_read_only(step)));
                writes.push((statement.span, &program.records()[usize::from(*record)], read_only));
            }
        }

        let purposes: Vec<Purpose> = writes.iter().map(|(_, record, _)| record.purpose).collect();
        let reserves = purposes.contains(&Purpose::Reserves);
        let releases =
            purposes.iter().any(|it| matches!(it, Purpose::Releases | Purpose::Compensates));

        for (span, record, read_only) in writes {
            let (problem, concept) = match record.purpose {
                Purpose::Reserves if !releases => (
                    "makes a reservation that is never released if the saga is cancelled: \
                     also write a record declared as `releases`",
                    "tcc",
                ),
                Purpose::Releases if !reserves => (
                    "releases a reservation, but no record makes one: \
                     use `reserves` for the record that makes the reservation",
                    "tcc",
                ),
                Purpose::Applies if read_only => (
                    "records a change, but the step is declared `read-only`: use a `progress` record, \
                     or remove `read-only`",
                    "compensation",
                ),
                _ => continue,
            };

            self.warn(span, format!("`{}` {problem}.", record.name), concept);
        }
    }
}
