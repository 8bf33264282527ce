//! Parses `assume`, the lines of `steps { … }`, and `last resource`.

use alloc::{format, vec::Vec};

use super::{Parsed, Parser};
use crate::{
    Assumption, Diagnostic, Span,
    design::MAX_STEPS,
    lexer::TokenKind,
    syntax::{Name, Protocol, StepClause, StepDeclaration},
    vocabulary::{ASSUMPTIONS, STEP_CLAUSES, meaning},
};

impl<'a> Parser<'a> {
    /// Parses `reliable network` or `no crashes`.
    pub(super) fn assumption(&mut self) -> Parsed<Assumption> {
        let (start, mut words) = (self.peek().span, Vec::new());
        while !self.ends_item() && self.peek().kind == TokenKind::Name {
            words.push(self.next().text);
        }
        if words.is_empty() {
            return self.missing("`reliable network` or `no crashes`");
        }

        let name = Name { text: &words.join(" "), span: self.span_from(start) };
        let known = ASSUMPTIONS.iter().map(|(known, _)| *known);
        meaning(ASSUMPTIONS, name.text)
            .map_or_else(|| self.fail(Diagnostic::unknown("assumption", name, known)), Ok)
    }

    /// Parses `independent 0, 1`, `independent all`, `read-only 0` or `retriable 2`.
    pub(super) fn steps(&mut self, declarations: &mut Vec<StepDeclaration>) -> Parsed<()> {
        let span = self.peek().span;
        let clause = self.choose("step declaration", STEP_CLAUSES)?;
        let steps = if self.eat("all") { u64::MAX } else { self.step_numbers()? };
        if clause == StepClause::Independent && steps.is_power_of_two() && self.ends_item() {
            let message = "`independent` needs at least two steps: write `independent 0, 1` or `independent all`.";
            return self.fail(Diagnostic::error(self.span_from(span), message));
        }

        declarations.push(StepDeclaration { span, clause, steps });
        Ok(())
    }

    fn step_numbers(&mut self) -> Parsed<u64> {
        let mut steps = 0_u64;
        self.list(|this| {
            let token = this.peek();
            if token.kind != TokenKind::Number {
                return this.missing("a step number");
            }

            let step = this.number()?;
            let message = match 1_u64.checked_shl(step) {
                None => format!("Steps are numbered from 0 to {}.", MAX_STEPS - 1),
                Some(bit) if steps & bit != 0 => {
                    format!("Step {step} is listed twice: remove one.")
                }
                Some(bit) => {
                    steps |= bit;
                    return Ok(());
                }
            };
            this.fail(Diagnostic::error(token.span, message))
        })?;
        Ok(steps)
    }

    /// Parses `last resource …` after its first word, which is at `span`.
    pub(super) fn last_resource(&mut self, span: Span, protocol: &mut Protocol<'a>) -> Parsed<()> {
        self.expect("resource")?;
        if protocol.last_resource.is_some() {
            let message = "A protocol has at most one last resource: remove this line.";
            return self.fail(Diagnostic::error(self.span_from(span), message));
        }
        if self.ends_item() {
            return self.missing("a participant, such as `last(participants)`");
        }

        self.operators = 0;
        protocol.last_resource = Some(self.expression()?);
        Ok(())
    }
}
