//! The blocks that are complete as static HTML. They are part of a page's text, so saved progress
//! does not count them.

use crate::{
    body::{inline, toml_complaint},
    code_fix::{self, CodeFix},
    complaint::Complaint,
    crash_map::CrashMaps,
    order::Order,
    page::Page,
    references::References,
    rules::{Rules, States},
    why::{self, Why},
};

const ORDER: &str = "order";
const RULES: &str = "rules";
const STATES: &str = "states";
/// The fence names.
pub(crate) const NAMES: [&str; 6] = [code_fix::NAME, "crash-map", ORDER, RULES, STATES, why::NAME];

/// Renders the block `name`, whose fence is on `line`. An invalid block renders as nothing.
pub(crate) fn html(
    name: &str,
    text: &str,
    page: &Page,
    line: usize,
    references: &References<'_>,
) -> (String, Vec<Complaint>) {
    let mut complaints = Vec::new();
    let mut caption = |text: &str| {
        let (html, found) = inline(text, page, line, references);
        complaints.extend(found);
        html
    };
    let html = if name == ORDER {
        toml::from_str::<Order>(text).map(|it| it.html(&caption(&it.caption), references))
    } else if name == RULES {
        toml::from_str::<Rules>(text).map(|rules| rules.html(references))
    } else if name == code_fix::NAME {
        toml::from_str::<CodeFix>(text).map(|fix| fix.html())
    } else if name == why::NAME {
        toml::from_str::<Why>(text).map(|why| why.html(caption, references))
    } else if name == STATES {
        toml::from_str::<States>(text).map(|it| it.html(&caption(&it.caption), references))
    } else {
        toml::from_str::<CrashMaps>(text).map(|it| it.html(&caption(&it.caption), references.runs))
    };
    complaints.push(match html {
        Ok(Ok(html)) => return (html + "\n", complaints),
        Ok(Err(why)) => page.complaint(line, why),
        Err(error) => toml_complaint(&error, text, page, line),
    });
    (String::new(), complaints)
}
