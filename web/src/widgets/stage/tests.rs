//! Tests that Play's picture, *Story* and *Rules* use one name for each thing.

use std::rc::Rc;

use coordinator_engine::{
    event::Event,
    scenario::{Draft, LIBRARY, entry},
};
use coordinator_explain::{
    rule_sheet::{ChangedRule, RuleSheet},
    story::{Beat, Fix, Safeguard},
};
use coordinator_protocols::protocol::{Purpose, WorkOutcome};

use super::{Arrangement, Content, node_model::NodeModel};
use crate::run::{
    diagram::Size,
    model::{
        at_cursor::AtCursor,
        caption::Caption,
        headline::{Headline, setting},
        history::History,
        run::Run,
    },
    picture::{Part, Room, Tone},
    store::{Playback, RuleReport, Rules, Trail},
};

const ROOM: Room = Room { size: Size { width: 1_000, height: 500 }, whole: true };

fn run(id: &str) -> Rc<Run> {
    Rc::new(Run::of(&entry(id).expect("it is in the library").scenario()))
}

/// Returns the texts of the picture and the caption at every stop.
fn picture(run: &Rc<Run>) -> Vec<String> {
    let arrangement = Arrangement::new(run, ROOM);
    run.find_firings();

    let mut texts = Vec::new();
    for stop in run.timeline.stops() {
        let at = AtCursor::new(run, stop);
        let content = Content::new(&arrangement.input(&at), &Rules::default());
        texts.extend(content.cards.iter().map(NodeModel::label));
        texts.extend(content.drawing.panels.iter().map(Part::words));

        let caption = Caption::of(&at, Playback::Paused);
        texts.extend([caption.text, caption.remark]);
    }
    texts
}

fn story(run: &Run) -> Vec<String> {
    let headline = Headline::of(run);
    let explanation = run.explanation();
    let mut texts = vec![headline.title, headline.about, setting(run), explanation.outcome.clone()];
    texts.extend(run.beats.iter().map(Beat::heading).map(String::from));
    texts.extend(explanation.cause.iter().map(|cause| cause.sentence.clone()));
    texts.extend(explanation.anomaly_label());
    texts.extend(Safeguard::observed(&run.trace));

    if let Some(fix) = Fix::of(&run.trace) {
        if let Some(safeguard) = fix.safeguard() {
            texts.extend([safeguard.sentence.clone(), safeguard.question.clone()]);
        }
        texts.extend([fix.wrong, fix.right, fix.sentence]);
    }
    texts
}

fn rules(run: &Rc<Run>) -> Vec<String> {
    let Some(sheet) = RuleSheet::of(run.scenario()) else { return Vec::new() };
    let mut texts = vec![sheet.assumption.clone()];
    texts.extend(ChangedRule::all(run.scenario()).into_iter().map(|rule| rule.name));

    for line in sheet.lines() {
        let choices = line.choices.iter().map(|choice| (&choice.text, choice.warning));
        for (text, warning) in choices.chain([(&line.text, line.warning)]) {
            texts.extend([text.when.clone(), text.then.clone()]);
            texts.extend(warning.map(|warning| warning.text.into()));
        }
        texts.extend(line.choices.iter().map(|choice| choice.label.clone()));
        texts.extend(line.choices.iter().filter_map(|choice| choice.notice.clone()));
    }

    let trail = Trail::of(run, &History::new(run.scenario().clone(), 0));
    if let Some(report) = RuleReport::of(run, None, &trail) {
        texts.extend([report.headline, report.details]);
    }
    texts
}

/// Returns whether a word is the code of a property or a mistake, or another word for “log”.
fn is_avoided(run: &Run, word: &str) -> bool {
    let properties = run.scenario().info().family.info().properties;
    let is_mistake = word.strip_prefix('M').is_some_and(|number| number.parse::<u8>().is_ok());

    is_mistake
        || properties.iter().any(|property| property.id.code() == word)
        || ["save", "saves", "saved", "saving", "unsaved"].contains(&&*word.to_lowercase())
}

fn assert_plain_words(ids: impl IntoIterator<Item = &'static str>) {
    let mut found = Vec::new();
    for id in ids {
        let run = run(id);
        for text in [picture(&run), story(&run), rules(&run)].concat() {
            let mut words = text.split(|character: char| !character.is_alphanumeric());
            if words.any(|word| is_avoided(&run, word)) {
                found.push(format!("{id}: {text}"));
            }
        }
    }
    assert!(found.is_empty(), "{found:#?}");
}

#[test]
fn mistakes_are_told_without_codes_or_the_word_save() {
    assert_plain_words([
        "m2-commit-before-force",
        "m3-forgets-commit",
        "m4-aborts-alone",
        "m16-key-after-effect",
        "m17-no-tombstone",
        "m21-no-outbox",
    ]);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn every_library_run_is_told_without_codes_or_the_word_save() {
    assert_plain_words(LIBRARY.iter().map(|entry| entry.id));
}

#[test]
fn every_commit_protocol_logs_prepare() {
    for id in ["2pc-commit", "3pc-commit", "3pc-quorum-partition", "paxos-commit-happy"] {
        let run = run(id);
        let label = run.trace.events.iter().find_map(|event| match event {
            Event::Wrote { name, purpose: Purpose::Prepare, .. } => {
                Some(run.trace.setup.record_label(name))
            }
            _ => None,
        });
        assert_eq!(label.as_deref(), Some("prepare"), "{id}");
        assert!(rules(&run).concat().contains("“prepare”"), "{id}");
    }
}

#[test]
fn a_tally_is_headed_by_the_message_that_it_counts() {
    let headings = |id| {
        let texts = picture(&run(id));
        let cards = texts.iter().filter(|text| text.starts_with("Process C,"));
        let heading = |card: &String| {
            ["Votes", "ACKs", "DONE"].into_iter().find(|word| card.contains(&format!(", {word} ")))
        };
        let mut headings: Vec<_> = cards.filter_map(heading).collect();
        headings.dedup();
        headings
    };
    assert_eq!(headings("2pc-commit"), ["Votes", "ACKs"]);
    assert_eq!(headings("3pc-split-brain"), ["Votes", "ACKs", "DONE"]);
}

#[test]
fn a_caption_names_uncertain_as_the_picture_does() {
    let texts = picture(&run("3pc-coordinator-crash")).concat();
    assert!(texts.contains("UNCERTAIN") && !texts.contains("“still in doubt”"));
}

#[test]
fn a_shortened_reply_does_not_read_as_its_request() {
    use coordinator_engine::{scenario::entry, simulate::simulate};

    let trace = simulate(&entry("saga-completed").unwrap().scenario()).with_shop_names();
    let mut messages = trace.messages.iter();
    let reply = messages.find(|message| trace.setup.message_label(&message.name) == "Charge done");
    assert_eq!(super::wording::abbreviation(&trace, reply.unwrap()), "…done");
}

#[test]
fn the_smallest_cards_tell_a_finished_service_from_an_idle_one() {
    let draft =
        Draft { votes: vec![WorkOutcome::Done; 32], ..run("saga-completed").scenario().draft() };
    let run = Rc::new(Run::of(&draft.build().expect("it is valid")));
    let arrangement =
        Arrangement::new(&run, Room { size: Size { width: 400, height: 250 }, whole: true });
    let tone = |cursor| {
        let at = AtCursor::new(&run, cursor);
        Content::new(&arrangement.input(&at), &Rules::default()).cards[1].tone
    };
    assert_eq!([0, run.end()].map(tone), [Tone::Idle, Tone::Committed]);
}
