//! Embed URLs: `#/embed/<run>?from=3&to=20&show=both&theme=dark`. All parameters are optional.

use std::fmt::{self, Display, Formatter};

use coordinator_engine::scenario::Link;

use crate::routes::{EMBED_PAGE, EMBED_ROUTE, Screen, theme::Theme};

/// The content and options of an embedded run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Embedding {
    /// The run and its initial cursor.
    pub(crate) link: Link,
    /// The first accessible cursor.
    pub(crate) from: u32,
    /// The last accessible cursor. Defaults to the end of the run.
    pub(crate) to: Option<u32>,
    /// The drawings to show.
    pub(crate) show: Show,
    /// The colour theme.
    pub(crate) theme: Theme,
}

/// The drawings that an embedded run shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Show {
    /// The network view.
    #[default]
    Stage,
    /// The sequence diagram.
    Diagram,
    /// Both.
    Both,
}

impl Show {
    /// Every choice.
    pub(crate) const ALL: [Self; 3] = [Self::Stage, Self::Diagram, Self::Both];

    /// Returns the value used in URLs.
    pub(crate) const fn id(self) -> &'static str {
        match self {
            Self::Stage => "stage",
            Self::Diagram => "diagram",
            Self::Both => "both",
        }
    }
}

impl Embedding {
    /// Creates an embedding that shows the whole run in the network view.
    pub(crate) const fn new(link: Link) -> Self {
        Self { link, from: 0, to: None, show: Show::Stage, theme: Theme::System }
    }

    /// Parses a URL, or returns an error message.
    pub(crate) fn parse(address: &str) -> Result<Self, String> {
        let rest = address.split_once(EMBED_ROUTE).map_or("", |(_, rest)| rest);
        let (run, query) = rest.split_once('?').unwrap_or((rest, ""));
        let link = super::lab::without_lab_program(&format!("{}{run}", Screen::Play.route()));
        let mut read = Self::new(link?);

        for choice in query.split('&').filter(|choice| !choice.is_empty()) {
            let (key, value) = choice.split_once('=').unwrap_or((choice, ""));
            let step = || {
                value.parse().map_err(|_| format!("`{key}` must be a step number, not `{value}`"))
            };
            match key {
                "from" => read.from = step()?,
                "to" => read.to = Some(step()?),
                "show" => read.show = of(&Show::ALL, Show::id, choice)?,
                "theme" => read.theme = of(&Theme::ALL, Theme::name, choice)?,
                _ => {
                    return Err(format!(
                        "unknown URL parameter `{key}`; use `from`, `to`, `show` or `theme`"
                    ));
                }
            }
        }

        Ok(read)
    }
}

/// Parses a parameter that must be one of `all`.
fn of<T: Copy>(all: &[T], id: fn(T) -> &'static str, choice: &str) -> Result<T, String> {
    let (key, value) = choice.split_once('=').unwrap_or((choice, ""));
    let found = all.iter().copied().find(|it| id(*it).eq_ignore_ascii_case(value));
    found.ok_or_else(|| {
        let known: Vec<_> = all.iter().map(|it| format!("`{}`", id(*it))).collect();
        format!("`{key}` must be one of {}, not `{value}`", known.join(", "))
    })
}

impl Display for Embedding {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let run = self.link.address();
        f.write_str(EMBED_ROUTE)?;
        f.write_str(run.trim_start_matches(Screen::Play.route()))?;

        let mut mark = '?';
        let mut choice = |key: &str, value: String| {
            write!(f, "{mark}{key}={value}")?;
            mark = '&';
            Ok(())
        };

        if self.from > 0 {
            choice("from", self.from.to_string())?;
        }
        if let Some(to) = self.to {
            choice("to", to.to_string())?;
        }
        if self.show != Show::default() {
            choice("show", self.show.id().into())?;
        }
        if self.theme != Theme::System {
            choice("theme", self.theme.name().into())?;
        }

        Ok(())
    }
}

/// The message that reports the height in CSS pixels to the parent:
/// `{ type: "coordinator:height", height: 480 }`.
pub(crate) const HEIGHT_MESSAGE: &str = "coordinator:height";

/// Returns the URL that embeds the run or comparison in `fragment`.
pub(crate) fn url(fragment: &str) -> String {
    format!("{EMBED_PAGE}{fragment}")
}
#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_is_what_it_was_read_from() {
        for address in [
            "#/embed/2pc-commit",
            "#/embed/2pc-commit@7?from=3&to=20&show=both&theme=dark",
            "#/embed/3pc-split-brain?to=9&show=diagram",
        ] {
            let read = Embedding::parse(address).expect("it is an address");
            assert_eq!(read.to_string(), address);
        }
        let read = Embedding::parse("https://example.org/embed.html#/embed/x5@2?from=1&");
        let read = read.expect("what is left out is as usual");
        assert_eq!((read.link.cursor, read.from, read.to), (Some(2), 1, None));
    }

    #[test]
    fn what_cannot_be_read_is_said() {
        let why = |query: &str| {
            Embedding::parse(&format!("#/embed/2pc-commit?{query}")).expect_err("it is wrong")
        };
        assert_eq!(why("from=-1"), "`from` must be a step number, not `-1`");
        assert_eq!(why("show=all"), "`show` must be one of `stage`, `diagram`, `both`, not `all`");
        assert_eq!(why("theme"), "`theme` must be one of `system`, `light`, `dark`, not ``");
        assert!(why("speed=3").contains("`speed`"));
        assert!(Embedding::parse("#/embed/").is_err());
        assert!(Embedding::parse("#/embed/2pc-comit").expect_err("no run").contains("2pc-commit"));
    }

    #[test]
    fn values_are_case_insensitive() {
        let url = "#/embed/2pc-commit?show=Both&theme=DARK";
        assert_eq!(Embedding::parse(url), Embedding::parse(&url.to_lowercase()));
    }
}
