//! The side panels, their tabs and their numbers in URLs.

use coordinator_protocols::protocol::ProtocolFamily;

/// A panel. The numbers are part of every link: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Panel {
    /// The event list.
    Events,
    /// One card per process.
    Processes,
    /// The properties, and whether each holds.
    Verdict,
    /// Measured costs beside the published ones.
    Costs,
    /// Protocol, votes, times, faults.
    Setup,
    /// The sequence diagram.
    Diagram,
    /// Each protocol's cost by number of participants.
    CostChart,
    /// The steps of a saga beside their compensations.
    Saga,
    /// The run's title and step notes.
    Notes,
}

impl Panel {
    /// Every panel, in the order of the tabs.
    pub(crate) const ALL: [Self; 9] = [
        Self::Diagram,
        Self::Events,
        Self::Saga,
        Self::Processes,
        Self::Verdict,
        Self::Costs,
        Self::CostChart,
        Self::Setup,
        Self::Notes,
    ];

    /// Returns the panels for a protocol family, in tab order.
    pub(crate) fn of(family: ProtocolFamily) -> impl Iterator<Item = Self> {
        Self::ALL.into_iter().filter(move |panel| *panel != Self::Saga || family.info().has_steps)
    }

    /// Returns the panel with `number`, or the event list if it is unknown or unavailable for the
    /// family.
    pub(crate) fn numbered(number: u8, family: ProtocolFamily) -> Self {
        let found = Self::of(family).find(|panel| panel.number() == number);
        found.unwrap_or(Self::Events)
    }

    /// Returns the number used in links.
    pub(crate) const fn number(self) -> u8 {
        match self {
            Self::Events => 0,
            Self::Processes => 1,
            Self::Verdict => 2,
            Self::Costs => 3,
            Self::Setup => 4,
            Self::Diagram => 5,
            Self::CostChart => 6,
            Self::Saga => 7,
            Self::Notes => 8,
        }
    }

    pub(crate) const fn is_about_costs(self) -> bool {
        matches!(self, Self::Costs | Self::CostChart)
    }

    /// Returns the job of the side column that contains this panel.
    pub(crate) const fn column(self) -> Column {
        match self {
            Self::Diagram
            | Self::Events
            | Self::Saga
            | Self::Processes
            | Self::Costs
            | Self::CostChart => Column::Diagram,
            Self::Verdict => Column::Safety,
            Self::Setup | Self::Notes => Column::Settings,
        }
    }

    /// Returns the panel's label within its tab.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Events => "Events",
            Self::Processes => "Processes",
            Self::Verdict => "Verdict",
            Self::Costs => "Cost",
            Self::Setup => "Options",
            Self::Diagram => "Sequence",
            Self::CostChart => "Cost by N",
            Self::Saga => "Saga",
            Self::Notes => "Notes",
        }
    }

    /// Returns the name used in element ids and CSS.
    pub(crate) const fn id(self) -> &'static str {
        match self {
            Self::Events => "events",
            Self::Processes => "processes",
            Self::Verdict => "verdict",
            Self::Costs => "costs",
            Self::Setup => "setup",
            Self::Diagram => "diagram",
            Self::CostChart => "counters",
            Self::Saga => "saga",
            Self::Notes => "notes",
        }
    }
}

/// The details that are open beside the story, as stored in
/// [`View::panel`](coordinator_engine::scenario::View::panel).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Details {
    pub(crate) panel: Option<Panel>,
    /// Whether the sequence diagram is open. Only older links and stored choices have it beside
    /// a panel.
    pub(crate) diagram: bool,
    /// Whether the rule sheet is open, in which case nothing else is.
    pub(crate) rules: bool,
}

impl Details {
    /// The number of an open event list. Its own number, 0, is that of a link that names no panel.
    const EVENTS: u8 = 9;
    /// The number of the rule sheet.
    const RULES: u8 = 10;
    /// Added to the number of a panel if the sequence diagram is open too.
    const WITH_DIAGRAM: u8 = 16;

    pub(crate) fn numbered(number: u8, family: ProtocolFamily) -> Self {
        match (number, Panel::numbered(number % Self::WITH_DIAGRAM, family)) {
            (0, _) => Self::default(),
            (Self::RULES, _) => Column::Rules.details(),
            (_, Panel::Diagram) => Column::Diagram.details(),
            (_, panel) => {
                Self { panel: Some(panel), diagram: number >= Self::WITH_DIAGRAM, rules: false }
            }
        }
    }

    /// Returns whether opening the details with this number starts a search.
    pub(crate) const fn starts_search(number: u8) -> bool {
        number % Self::WITH_DIAGRAM == Panel::Verdict.number()
    }

    pub(crate) const fn column(self) -> Column {
        match self.panel {
            Some(panel) => panel.column(),
            None if self.diagram => Column::Diagram,
            None if self.rules => Column::Rules,
            None => Column::Story,
        }
    }

    pub(crate) const fn number(self) -> u8 {
        let more = if self.diagram { Self::WITH_DIAGRAM } else { 0 };
        match self.panel {
            None if self.diagram => Panel::Diagram.number(),
            None if self.rules => Self::RULES,
            None => 0,
            Some(Panel::Events) => Self::EVENTS + more,
            Some(panel) => panel.number() + more,
        }
    }
}

/// A job of the side column.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Column {
    Story,
    Rules,
    /// The sequence diagram, the events, the state of the processes and the costs in detail.
    Diagram,
    Safety,
    /// The settings, which take the place of the tabs.
    Settings,
}

impl Column {
    pub(crate) const TABS: [Self; 4] = [Self::Story, Self::Rules, Self::Diagram, Self::Safety];

    /// Returns the details that the column opens with.
    pub(crate) const fn details(self) -> Details {
        let panel = match self {
            Self::Story | Self::Rules | Self::Diagram => None,
            Self::Safety => Some(Panel::Verdict),
            Self::Settings => Some(Panel::Setup),
        };
        Details {
            panel,
            diagram: matches!(self, Self::Diagram),
            rules: matches!(self, Self::Rules),
        }
    }

    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Story => "Story",
            Self::Rules => "Rules",
            Self::Diagram => "Diagram",
            Self::Safety => "Is it safe?",
            Self::Settings => "More settings",
        }
    }

    /// Returns the id of the element that names the column.
    pub(crate) const fn id(self) -> &'static str {
        match self {
            Self::Story => "tab-story",
            Self::Rules => "tab-rules",
            Self::Diagram => "tab-diagram",
            Self::Safety => "tab-safety",
            Self::Settings => "settings-title",
        }
    }

    /// Returns the class that sets the column's width.
    pub(crate) const fn class(self) -> &'static str {
        match self {
            Self::Story => "has-story",
            Self::Diagram => "has-diagram",
            Self::Rules => "has-rules",
            Self::Safety => "has-panel",
            Self::Settings => "has-settings",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn panels_keep_their_numbers_in_links() {
        let numbers = Panel::ALL.map(|panel| (panel.number(), panel.id()));
        let in_links = [
            (5, "diagram"),
            (0, "events"),
            (7, "saga"),
            (1, "processes"),
            (2, "verdict"),
            (3, "costs"),
            (6, "counters"),
            (4, "setup"),
            (8, "notes"),
        ];
        assert_eq!(numbers, in_links);
    }

    #[test]
    fn details_survive_their_number_and_old_numbers_open_their_panel() {
        let family = ProtocolFamily::Saga;
        let panels = Panel::ALL.into_iter().filter(|it| *it != Panel::Diagram);
        for panel in panels.map(Some).chain([None]) {
            for details in [false, true].map(|diagram| Details { panel, diagram, rules: false }) {
                assert_eq!(Details::numbered(details.number(), family), details);
            }
        }
        assert_eq!(Details::numbered(2, family).panel, Some(Panel::Verdict));
        assert!(Details::numbered(5, family).diagram);
        assert_eq!(Details::numbered(9, family).panel, Some(Panel::Events));
        assert_eq!(Details::numbered(9, family).column(), Column::Diagram);
    }

    #[test]
    fn every_column_opens_itself() {
        for column in Column::TABS.into_iter().chain([Column::Settings]) {
            let number = column.details().number();
            assert_eq!(Details::numbered(number, ProtocolFamily::Saga).column(), column);
        }
    }

    #[test]
    fn only_sagas_have_the_panel_of_sagas() {
        assert_eq!(Panel::numbered(7, ProtocolFamily::Saga), Panel::Saga);
        assert_eq!(Panel::numbered(7, ProtocolFamily::AtomicCommit), Panel::Events);
    }
}
