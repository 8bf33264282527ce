//! The part of a review that a link carries beside its model.
//!
//! The recipient checks the model again, so an attachment can qualify a verdict but never hide a
//! defect behind a pass: an accepted one is still listed. It holds no advice for findings, only the
//! format and the assumptions, from which the same advice is derived.

mod hiding;

use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use coordinator_workflow::{Bounds, FindingKind, Workflow};
use miniz_oxide::{deflate::compress_to_vec, inflate::decompress_to_vec_with_limit};
use serde::{Deserialize, Serialize};

use crate::{
    Acceptance, AssumptionRow, Assumptions, Caution, Caveat, CaveatKind, Checker, Error, Format,
    MachineReview, Question, Settings, Verdict,
    error::printable,
    premise::{ALARM, lists_fields, without_fields},
    review::conclusion::{Conclusion, Coverage, add_gaps, withhold_pass},
};
use hiding::Hiding;

/// The first character of an encoded attachment.
const VERSION: char = '1';
/// The maximum size of the JSON, in bytes.
const MAX_JSON: usize = 256 << 10;
/// The number of cautions that a link has room for. Any one of them prevents a pass.
const MAX_CAUTIONS: usize = 100;
/// The level of compression, out of 10.
const LEVEL: u8 = 9;

/// The format, settings, assumptions and open questions of a check, without any source.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[expect(clippy::struct_excessive_bools, reason = "links store these independent fields")]
pub struct Attachment {
    format: Format,
    /// The bounds on failing steps and compensations.
    bounds: [u8; 2],
    outage: bool,
    strict: bool,
    /// The result over all readings, if there are several. The link has only the first.
    readings: Option<Readings>,
    rows: Vec<AssumptionRow>,
    answers: Vec<(String, bool)>,
    questions: Vec<Question>,
    /// Whether the rows, answers and questions were left out for lack of room.
    is_abridged: bool,
    /// The acceptances that cover a defect or an outage, without their reasons.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    accepted: Vec<Acceptance>,
    /// Whether the model is that of pasted code.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_pasted: bool,
    /// Whether nobody has confirmed the roles of the calls, so that no finding is certain.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    has_guessed_roles: bool,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    cautions: Vec<Caution>,
    /// The kind and the line of each open caveat. Its text would reveal the definition's data.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    caveats: Vec<(CaveatKind, u32)>,
    /// The number of caveats, if they were left out for lack of room.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    omitted_caveats: Option<usize>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Readings {
    /// Whether the saga has passed, apart from its caveats.
    has_passed: bool,
    /// The kind and line of each defect that every reading has.
    certain: Vec<(FindingKind, u32)>,
}

/// Removes the place of a caution in another file, because a link names no file.
fn without_file(caution: &Caution) -> Caution {
    let line = if caution.file.is_some() { 0 } else { caution.line };
    Caution { line, file: None, ..caution.clone() }
}

impl Attachment {
    /// The maximum length of an encoded attachment.
    pub const MAX_LENGTH: usize = 16 << 10;

    /// Describes the review of `workflow`. Names that look like an address are hidden, as they are
    /// in the workflow.
    pub fn new(
        format: Format,
        workflow: &Workflow,
        review: &MachineReview,
        saved: &Assumptions,
        settings: Settings,
    ) -> Self {
        let has_others = !workflow.alternatives().is_empty() || workflow.has_more_alternatives();
        let is_open = review.contradicted || !review.questions.is_empty();
        let answers = saved.answers(&review.name).filter(|(claim, _)| !lists_fields(claim));
        let answers = answers.map(|(claim, answer)| (claim.into(), answer));
        let mut attachment = Self {
            format,
            bounds: [settings.bounds.steps, settings.bounds.compensations],
            outage: settings.outage,
            strict: settings.strict,
            readings: (has_others || is_open).then(|| Readings {
                has_passed: review.verdict == Verdict::Passed || review.has_caveats(),
                certain: review.defects.iter().map(|it| (it.kind, it.line)).collect(),
            }),
            rows: review.assumptions.clone(),
            answers: answers.collect(),
            questions: review.questions.iter().map(without_fields).collect(),
            is_abridged: false,
            is_pasted: review.table.as_ref().is_some_and(|table| table.is_pasted),
            has_guessed_roles: review.has_guessed_roles,
            cautions: review.cautions.iter().take(MAX_CAUTIONS).map(without_file).collect(),
            caveats: review.caveats.iter().map(|it| (it.kind, it.line)).collect(),
            omitted_caveats: None,
            accepted: review
                .used_acceptances()
                .map(|it| Acceptance { reason: String::new(), ..it.clone() })
                .collect(),
        };

        let hiding = Hiding::new(workflow, &review.assumptions);
        attachment.rewrite(|text| hiding.hide(text));
        attachment
    }

    /// Returns the attachment as text for a URL. If that would be too long, it omits the
    /// assumptions and questions, and only counts the caveats.
    pub fn encode(&self) -> String {
        let encode = |attachment: &Self| {
            let json = serde_json::to_vec(attachment).ok().filter(|json| json.len() <= MAX_JSON)?;
            let code =
                format!("{VERSION}{}", URL_SAFE_NO_PAD.encode(compress_to_vec(&json, LEVEL)));
            (code.len() <= Self::MAX_LENGTH).then_some(code)
        };

        let without_rows = || Self { rows: Vec::new(), is_abridged: true, ..self.clone() };
        let bare = || Self {
            accepted: Vec::new(),
            answers: Vec::new(),
            questions: Vec::new(),
            caveats: Vec::new(),
            omitted_caveats: self
                .omitted_caveats
                .or_else(|| Some(self.caveats.len()).filter(|it| *it > 0)),
            ..without_rows()
        };

        let code = encode(self).or_else(|| encode(&without_rows())).or_else(|| encode(&bare()));
        code.unwrap_or_default()
    }

    /// Reads the output of [`Self::encode`], which may come from anyone.
    ///
    /// # Errors
    /// If the text is damaged, too long, or from a later release.
    pub fn decode(code: &str) -> Result<Self, Error> {
        let error = |why: &str| Error::new(0, 0, format!("the assumptions in the link {why}"));
        let damaged = || error("are damaged: check that the whole link was copied");

        let payload = match code.strip_prefix(VERSION) {
            Some(payload) if code.len() <= Self::MAX_LENGTH => payload,
            None if code.starts_with(|it| ('2'..='9').contains(&it)) => {
                return Err(error("are from a later release: update Coordinator"));
            }
            _ => return Err(damaged()),
        };

        let bytes = URL_SAFE_NO_PAD.decode(payload).map_err(|_| damaged())?;
        let json = decompress_to_vec_with_limit(&bytes, MAX_JSON).map_err(|_| damaged())?;
        let mut attachment: Self = serde_json::from_slice(&json).map_err(|_| damaged())?;
        attachment.rewrite(printable);
        Ok(attachment)
    }

    /// Returns the settings of the check, with the default memory limit.
    pub fn settings(&self) -> Settings {
        let [steps, compensations] = self.bounds;
        let bounds = Bounds { steps, compensations, ..Bounds::default() };
        Settings { bounds, outage: self.outage, strict: self.strict }
    }

    /// Returns each claim that has a saved answer, with that answer.
    pub fn answers(&self) -> impl Iterator<Item = (&str, bool)> {
        self.answers.iter().map(|(claim, answer)| (&**claim, *answer))
    }

    /// Prepares the check of the link's model, with its assumptions and advice. Pass each result to
    /// [`Self::qualify`].
    pub fn checker(&self, workflow: Workflow, notes: Vec<String>, settings: Settings) -> Checker {
        Checker::of_workflow(workflow, notes, settings)
            .with_import(self.format, &self.rows)
            .with_alarm(self.answers().find(|it| it.0 == ALARM).map(|it| it.1))
            .pasted(self.is_pasted)
            .accepting(&self.accepted)
    }

    /// Adds the open questions to the review of the link's model, which was checked with
    /// `settings`, and withdraws the conclusions that depend on a reading which the link lacks.
    pub fn qualify(&self, review: &mut MachineReview, settings: Settings) {
        // The search finds the question about an alarm itself, even if an older link lacks it.
        let has_asked = !review.questions.is_empty();
        if !self.questions.is_empty() {
            review.questions.clone_from(&self.questions);
        }
        // The search finds the cautions about lost replies itself, even if an older link lacks
        // them.
        review.cautions.retain(|found| self.cautions.iter().all(|own| own.line != found.line));
        review.cautions.splice(..0, self.cautions.iter().cloned());
        crate::review::table::manual::add_cautions(review);

        if !self.caveats.is_empty() || self.omitted_caveats.is_some() {
            let caveats = self.caveats.iter().map(|&(kind, line)| Caveat::of_kind(kind, line));
            review.caveats = caveats.chain(self.omitted_caveats.map(Caveat::omitted)).collect();
        }
        withhold_pass(review, settings);

        if self.has_guessed_roles {
            review.has_guessed_roles = true;
            add_gaps(review, &[crate::code::gaps::guessed_roles()]);
        }

        let notes = &mut review.bounds;
        notes.extend(self.is_abridged.then(|| "The link had no room for the assumptions".into()));
        if self.readings.is_none() && self.questions.is_empty() {
            return;
        }

        notes.push("The link has only one reading of the uncertain assumptions".into());
        // The sender's results for the other readings apply only to the sender's settings.
        let known = if settings == self.settings() { self.readings.as_ref() } else { None };
        let found = review.defects.len();
        if let Some(known) = known.filter(|it| !it.has_passed) {
            review.defects.retain(|it| known.certain.contains(&(it.kind, it.line)));
        }

        let has_passed = known.is_some_and(|it| it.has_passed) && self.questions.is_empty();
        match (review.defects.len(), review.verdict) {
            (0, Verdict::Passed) if has_passed => {}
            (0, _) if has_passed && review.has_caveats() => {}
            (0, verdict) if verdict != Verdict::Inconclusive || review.has_caveats() => {
                Conclusion::OneReading { questions: self.questions.len() }.write(review);
            }
            (0, _) if has_asked => {
                Conclusion::OneReading { questions: review.questions.len() }.write(review);
            }
            (defects, _) if defects < found => {
                Conclusion::of_defects(review, Coverage::of(review)).write(review);
            }
            _ => {}
        }
    }

    /// Replaces every text.
    fn rewrite(&mut self, rewrite: impl Fn(&str) -> String) {
        let mut texts: Vec<&mut String> = self.answers.iter_mut().map(|it| &mut it.0).collect();
        for AssumptionRow { task, assumption, reason, .. } in &mut self.rows {
            texts.extend([task, reason]);
            texts.extend(assumption.undoes.iter_mut().chain(&mut assumption.refusals));
        }
        for Question { claim, text, reason, line: _, consequence, defects, is_premise: _ } in
            &mut self.questions
        {
            texts.extend([claim, text, reason].into_iter().chain(consequence).chain(defects));
        }
        for Caution { message, fix, file, .. } in &mut self.cautions {
            texts.extend([message, fix].into_iter().chain(file));
        }
        for text in texts {
            *text = rewrite(text);
        }
    }
}
