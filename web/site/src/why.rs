//! The `why` block: an ungraded question whose answer is folded.

use serde::Deserialize;

use crate::{
    body::escaped,
    html::interview,
    page::{Kind, Page},
    references::{References, TO_LEARN},
};

/// The fence name.
pub(crate) const NAME: &str = "why";

/// A question and its short answer.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Why {
    ask: Option<String>,
    answer: Option<String>,
    /// The interview question that has the full answer. Its title and summary are the defaults of
    /// `ask` and `answer`.
    interview: Option<String>,
}

impl Why {
    /// Renders the question. `inline` renders Markdown.
    pub(crate) fn html(
        &self,
        mut inline: impl FnMut(&str) -> String,
        references: &References<'_>,
    ) -> Result<String, String> {
        let find = |slug: &String| {
            let is_named = |page: &&Page| page.kind == Kind::Interview && page.slug == *slug;
            let page = references.pages.iter().find(is_named);
            page.ok_or_else(|| format!("learn/course/interview has no question `{slug}`"))
        };
        let page = self.interview.as_ref().map(find).transpose()?;

        let mut text = |key: &str, own: Option<&str>, default: Option<&String>| match own {
            Some(own) if own.trim().is_empty() => Err(format!("`{key}` is empty")),
            Some(own) => Ok(inline(own)),
            None => default.map(|text| escaped(text)).ok_or_else(|| {
                format!("add `{key}`, or name an interview question in `interview`")
            }),
        };
        let ask = text("ask", self.ask.as_deref(), page.map(|it| &it.front.title))?;
        let answer = text("answer", self.answer.as_deref(), page.map(|it| &it.front.summary))?;

        let url = page.map(|page| format!("{TO_LEARN}{}", page.address()));
        Ok(interview::fold("folded question", &ask, &answer, url.as_deref()))
    }
}
