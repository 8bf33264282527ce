//! The settings of Compare's cost view, such as
//! `#/compare?table=cost&n=10&network=region&region=2,0.5&add=2pc-pa`.
//!
//! `outcome=abort` selects an abort, and `count` a [way of counting](Count). A network's own
//! key holds its milliseconds for a hop and for a disk write. An invalid setting gets its default.
//!
//! | Key | Values |
//! | --- | --- |
//! | `n` | 2 to 32 databases |
//! | `network` | `centre`, `region`, or by default `regions` |
//! | `centre`, `region`, `regions` | Two times of up to 1,000 ms, in tenths |
//! | `count` | `outcome` as in Play, `rstar`, or by default `gl06` |
//! | `add` | Any of `2pc-pa`, `2pc-pc`, `faster-paxos-commit` and `saga-choreographed` |

use std::fmt::{self, Display, Formatter};

use coordinator_protocols::protocol::Convention;

use super::{
    OVERVIEW, names_overview, pairs,
    unfollowed::{self, Unfollowed},
};

/// The setting that opens the cost view.
const COST: &str = "table=cost";
/// The fewest participants.
pub(crate) const FEWEST: u8 = 2;
/// The most participants.
pub(crate) const MOST: u8 = 32;
/// The variants that can be added, in the order of their rows.
pub(crate) const OPTIONAL: [&str; 4] =
    ["2pc-pa", "2pc-pc", "faster-paxos-commit", "saga-choreographed"];
/// The variants that save acknowledgements, and so need a convention that counts them.
pub(crate) const PRESUMPTIONS: [&str; 2] = ["2pc-pa", "2pc-pc"];

/// A duration in tenths of a millisecond.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Time(pub(crate) u32);

impl Time {
    /// The shortest hop.
    pub(crate) const SHORTEST_HOP: Self = Self(1);
    /// The longest hop or disk write.
    pub(crate) const LONGEST: Self = Self(10_000);

    /// Parses milliseconds with at most one decimal place, from `least` to [`Self::LONGEST`].
    pub(crate) fn parse(text: &str, least: Self) -> Option<Self> {
        let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
        let tenth = match fraction.trim_end_matches('0') {
            "" => "0",
            digit if digit.len() == 1 => digit,
            _ => return None,
        };
        let time = Self(format!("{whole}{tenth}").parse().ok()?);
        let has_digit = text.contains(|letter: char| letter.is_ascii_digit());
        (has_digit && (least..=Self::LONGEST).contains(&time)).then_some(time)
    }
}

/// Formats the milliseconds, without a unit.
impl Display for Time {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match (self.0 / 10, self.0 % 10) {
            (whole, 0) => write!(f, "{whole}"),
            (whole, tenth) => write!(f, "{whole}.{tenth}"),
        }
    }
}

/// The durations of a network hop and of a forced write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Latencies {
    pub(crate) hop: Time,
    pub(crate) write: Time,
}

impl Latencies {
    /// The longest duration that is simulated in tenths, because an operation takes at most 1,000
    /// ticks.
    pub(crate) const LONGEST_EXACT: Time = Time(1_000);

    /// Rounds both durations up to whole milliseconds if either exceeds [`Self::LONGEST_EXACT`].
    pub(crate) fn new(hop: Time, write: Time) -> Self {
        let unit = if hop.max(write) > Self::LONGEST_EXACT { 10 } else { 1 };
        let round = |time: Time| Time(time.0.next_multiple_of(unit));
        Self { hop: round(hop), write: round(write) }
    }

    fn parse(text: &str) -> Option<Self> {
        let (hop, write) = text.split_once(',')?;
        Some(Self::new(Time::parse(hop, Time::SHORTEST_HOP)?, Time::parse(write, Time(0))?))
    }
}

/// The distance between the machines.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Network {
    DataCentre,
    Region,
    Regions,
}

impl Network {
    pub(crate) const ALL: [Self; 3] = [Self::DataCentre, Self::Region, Self::Regions];

    const fn id(self) -> &'static str {
        match self {
            Self::DataCentre => "centre",
            Self::Region => "region",
            Self::Regions => "regions",
        }
    }

    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::DataCentre => "One data centre",
            Self::Region => "One region",
            Self::Regions => "Across regions",
        }
    }

    /// Returns the durations before any edit.
    const fn typical(self) -> Latencies {
        let hop = match self {
            Self::DataCentre => 2,
            Self::Region => 10,
            Self::Regions => 400,
        };
        Latencies { hop: Time(hop), write: Time(10) }
    }
}

/// A way of counting.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Count {
    /// The site's own count: the cost of reaching the outcome, and then the rest.
    Outcome,
    /// The count of a link that names none.
    GrayLamport,
    RStar,
}

impl Count {
    pub(crate) const ALL: [Self; 3] = [Self::Outcome, Self::GrayLamport, Self::RStar];

    const fn id(self) -> &'static str {
        match self {
            Self::Outcome => "outcome",
            Self::GrayLamport => Convention::GrayLamport.id(),
            Self::RStar => Convention::RStar.id(),
        }
    }
}

/// The settings of the cost view.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct CostSettings {
    pub(crate) participants: u8,
    pub(crate) network: Network,
    /// Whether the last participant refuses.
    pub(crate) aborts: bool,
    /// The durations of each network, in the order of [`Network::ALL`].
    latencies: [Latencies; 3],
    /// The chosen count, which a presumption may [override](Self::count).
    count: Count,
    /// Whether each of [`OPTIONAL`] has a row.
    added: [bool; 4],
}

/// The meaning of absent keys, which stored links rely on.
impl Default for CostSettings {
    fn default() -> Self {
        Self {
            participants: 5,
            network: Network::Regions,
            aborts: false,
            latencies: Network::ALL.map(Network::typical),
            count: Count::GrayLamport,
            added: [false; 4],
        }
    }
}

impl CostSettings {
    /// Parses a fragment. A number of participants that is out of range becomes the nearest valid
    /// one.
    pub(crate) fn parse(fragment: &str) -> Self {
        let value = |key| unfollowed::value(fragment, key);
        let is = |key, wanted| value(key).is_some_and(|found| found.eq_ignore_ascii_case(wanted));
        let default = Self::default();

        let participants = value("n").and_then(|number| number.parse::<u64>().ok());
        // A number that is too large means the largest N.
        let participants = participants.map(|number| u8::try_from(number).unwrap_or(MOST));
        let network = Network::ALL.into_iter().find(|network| is("network", network.id()));
        let latencies = |network: Network| {
            value(network.id()).and_then(Latencies::parse).unwrap_or_else(|| network.typical())
        };
        let added = value("add").unwrap_or_default();

        Self {
            participants: participants.unwrap_or(default.participants).clamp(FEWEST, MOST),
            network: network.unwrap_or(default.network),
            aborts: is("outcome", "abort"),
            latencies: Network::ALL.map(latencies),
            count: Count::ALL
                .into_iter()
                .find(|count| is("count", count.id()))
                .unwrap_or(default.count),
            added: OPTIONAL.map(|id| added.split(',').any(|found| found.eq_ignore_ascii_case(id))),
        }
    }

    /// Returns the first setting of a fragment that [`Self::parse`] does not follow.
    pub(crate) fn unfollowed(fragment: &str) -> Option<Unfollowed> {
        let shown = Self::parse(fragment);
        unfollowed::first(fragment, |setting, key, value| {
            let is = |id: &str| value.eq_ignore_ascii_case(id);
            let is_followed = match key {
                "n" => match value.parse::<u64>() {
                    Ok(number) if number != u64::from(shown.participants) => {
                        return Some(Unfollowed::Clamped(format!("n={number}")));
                    }
                    number => number.is_ok(),
                },
                "add" => {
                    let unknown = value.split(',').find(|id| !shown.has(&id.to_ascii_lowercase()));
                    return unknown.map(|id| Unfollowed::Ignored(format!("add={id}")));
                }
                "network" => is(shown.network.id()),
                "outcome" => is("commit") || is("abort"),
                "count" => is(shown.count().id()),
                _ if Network::ALL.map(Network::id).contains(&key) => {
                    Latencies::parse(value).is_some()
                }
                _ => setting.eq_ignore_ascii_case(COST),
            };
            (!is_followed).then(|| Unfollowed::Ignored(setting.into()))
        })
    }

    /// Returns the durations of the selected network.
    pub(crate) const fn latencies(self) -> Latencies {
        self.latencies[self.network as usize]
    }

    /// Returns the variants that were added.
    pub(crate) fn added(self) -> impl Iterator<Item = &'static str> {
        OPTIONAL.into_iter().zip(self.added).filter_map(|(id, is_added)| is_added.then_some(id))
    }

    pub(crate) fn has(self, variant: &str) -> bool {
        self.added().any(|id| id == variant)
    }

    pub(crate) fn has_presumption(self) -> bool {
        PRESUMPTIONS.iter().any(|id| self.has(id))
    }

    /// Returns the count of every row.
    pub(crate) fn count(self) -> Count {
        match self.count {
            Count::GrayLamport if self.has_presumption() => Count::RStar,
            count => count,
        }
    }

    /// Returns the convention that measures both parts of every row's costs.
    pub(crate) fn convention(self) -> Convention {
        match self.count() {
            Count::Outcome | Count::RStar => Convention::RStar,
            Count::GrayLamport => Convention::GrayLamport,
        }
    }

    pub(crate) const fn with_participants(self, participants: u8) -> Self {
        Self { participants, ..self }
    }

    pub(crate) const fn with_network(self, network: Network) -> Self {
        Self { network, ..self }
    }

    pub(crate) const fn with_abort(self, aborts: bool) -> Self {
        Self { aborts, ..self }
    }

    /// Changes the durations of the selected network.
    pub(crate) const fn with_latencies(mut self, latencies: Latencies) -> Self {
        self.latencies[self.network as usize] = latencies;
        self
    }

    /// Adds or removes one of [`OPTIONAL`].
    pub(crate) fn with_variant(self, variant: &str, is_added: bool) -> Self {
        let added = OPTIONAL.map(|id| if id == variant { is_added } else { self.has(id) });
        Self { added, ..self }
    }

    /// Changes the count. Gray and Lamport's removes the presumptions, whose saving it cannot show.
    pub(crate) fn with_count(self, count: Count) -> Self {
        let is_shown = |id| count != Count::GrayLamport || !PRESUMPTIONS.contains(&id);
        Self { count, added: OPTIONAL.map(|id| self.has(id) && is_shown(id)), ..self }
    }
}

/// Formats the fragment.
impl Display for CostSettings {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "{OVERVIEW}?{COST}&n={}", self.participants)?;
        if self.network != Self::default().network {
            write!(f, "&network={}", self.network.id())?;
        }
        for (network, latencies) in Network::ALL.into_iter().zip(self.latencies) {
            if latencies != network.typical() {
                write!(f, "&{}={},{}", network.id(), latencies.hop, latencies.write)?;
            }
        }
        if self.aborts {
            f.write_str("&outcome=abort")?;
        }
        if self.count != Self::default().count {
            write!(f, "&count={}", self.count.id())?;
        }
        let added: Vec<_> = self.added().collect();
        if added.is_empty() { Ok(()) } else { write!(f, "&add={}", added.join(",")) }
    }
}

/// Returns whether a fragment opens the cost view.
pub(crate) fn is_cost(fragment: &str) -> bool {
    names_overview(fragment) && pairs(fragment).any(|pair| pair.eq_ignore_ascii_case(COST))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::routes::{COMPARE_PAGE, compare::cost_url};

    fn parsed(query: &str) -> CostSettings {
        CostSettings::parse(&format!("#/compare?table=cost&{query}"))
    }

    #[test]
    fn the_url_holds_every_setting() {
        let query = "n=32&network=centre&centre=0.1,0&regions=150,2&outcome=abort&count=rstar\
                     &add=2pc-pc,saga-choreographed";
        assert_eq!(parsed(query).to_string(), format!("#/compare?table=cost&{query}"));
        assert_eq!(parsed(query).latencies(), Latencies { hop: Time(1), write: Time(0) });
    }

    #[test]
    fn a_link_from_play_opens_the_nearest_size() {
        for (asked, shown) in [(0, FEWEST), (10, 10), (64, MOST)] {
            let settings = CostSettings::default().with_participants(shown);
            let linked = settings.with_network(Network::DataCentre).with_count(Count::Outcome);
            assert_eq!(cost_url(asked), format!("{COMPARE_PAGE}{linked}"));
            assert_eq!(parsed(&format!("n={asked}")), settings);
            assert!(is_cost(&settings.to_string()));
        }
        assert_eq!(parsed("n=99999").participants, MOST);
    }

    #[test]
    fn an_invalid_setting_gets_its_default() {
        let durations = [
            "",
            ",",
            "1",
            "1,",
            "1,.",
            "0,1",
            "-1,1",
            "1,-0.5",
            "1001,1",
            "0.05,1",
            "1.é,1",
            "NaN,1",
            "9999999999,1",
        ];
        let durations = durations.map(|text| format!("regions={text}"));
        let others = [
            "",
            "n",
            "n=",
            "n=-3",
            "n=2.5",
            "network=moon",
            "outcome=",
            "count=bhg",
            "add=kv,,2pc",
        ];
        for query in durations.iter().map(String::as_str).chain(others) {
            assert_eq!(parsed(query), CostSettings::default(), "{query}");
        }
    }

    #[test]
    fn long_durations_are_rounded_up_to_whole_milliseconds() {
        assert_eq!(
            parsed("regions=100,.50").latencies(),
            Latencies { hop: Time(1_000), write: Time(5) }
        );
        assert_eq!(
            parsed("regions=0.1,999.9").latencies(),
            Latencies { hop: Time(10), write: Time::LONGEST }
        );
    }

    #[test]
    fn a_presumption_counts_acknowledgements_until_it_is_removed() {
        let plain = parsed("add=faster-paxos-commit");
        let presumed = plain.with_variant("2pc-pa", true);
        assert_eq!(plain.convention(), Convention::GrayLamport);
        assert_eq!(presumed.convention(), Convention::RStar);
        assert_eq!(presumed.with_variant("2pc-pa", false), plain);
        assert_eq!(presumed.with_count(Count::GrayLamport), plain);
        assert_eq!(presumed.with_count(Count::Outcome).count(), Count::Outcome);
    }
}
