//! Lists a program's log writes and derives programs that omit or weaken one.

use alloc::{string::String, vec, vec::Vec};

use crate::{
    Diagnostic, Program, Role, Span,
    code::{Block, RoleCode, StatementKind},
};

/// A statement that writes a record.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Write {
    /// The role that writes the record.
    pub role: Role,
    /// The name of the record.
    pub record: String,
    /// Whether the process waits until the record is on stable storage: `force`, not `append`.
    pub forced: bool,
    /// The span of the statement.
    pub span: Span,
}

/// A way to reduce the cost of a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Saving {
    /// The write is removed.
    Omitted,
    /// The write uses `append` instead of `force`.
    Lazy,
}

impl Program {
    /// Returns every statement that writes a record, in source order.
    pub fn writes(&self) -> Vec<Write> {
        let mut writes = vec![];
        for (info, RoleCode { handlers, functions, .. }) in self.roles().iter().zip(&self.code) {
            let bodies = handlers.iter().filter_map(|handler| handler.body.as_ref());
            for body in bodies.chain(functions) {
                self.add_writes(info.role, body, &mut writes);
            }
        }
        writes.sort_by_key(|write| write.span.start);
        writes
    }

    fn add_writes(&self, role: Role, block: &Block, writes: &mut Vec<Write>) {
        for statement in block {
            match &statement.kind {
                StatementKind::Write { forced, record, .. } => {
                    let record = self.records()[usize::from(*record)].name.clone();
                    writes.push(Write { role, record, forced: *forced, span: statement.span });
                }
                StatementKind::If { then, otherwise, .. } => {
                    self.add_writes(role, then, writes);
                    self.add_writes(role, otherwise, writes);
                }
                StatementKind::For { body, .. } => self.add_writes(role, body, writes),
                _ => {}
            }
        }
    }

    /// Returns the program with `saving` applied to entry `write` of its [writes](Self::writes).
    /// Line numbers are preserved. If the index is out of range, the program is unchanged.
    ///
    /// # Errors
    /// If the source becomes too long, since `append` is longer than `force`.
    pub fn with_saving(&self, write: usize, saving: Saving) -> Result<Self, Vec<Diagnostic>> {
        let Some(write) = self.writes().into_iter().nth(write) else {
            return Ok(self.clone());
        };
        match saving {
            Saving::Omitted => self.edited(write.span, ""),
            Saving::Lazy if write.forced => {
                let end = write.span.start + LENGTH_OF_FORCE;
                self.edited(Span { end, ..write.span }, "append")
            }
            Saving::Lazy => Ok(self.clone()),
        }
    }
}

/// The length of the word `force`.
const LENGTH_OF_FORCE: u32 = 5;
