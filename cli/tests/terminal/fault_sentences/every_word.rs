//! A fault sentence is refused if the parser does not understand every word of it.

use coordinator_explain::fault_sentences::with_faults;

use super::{means, run};
use crate::heard::say;

/// Sentences from the tests, the manual and the releases' fixtures, each after the name of its run.
/// ` & ` separates the lines of one command.
const ACCEPTED: &str = include_str!("accepted.txt");

const SEED: usize = 117;

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_sentence_with_a_nonsense_word_anywhere_is_refused() {
    let mut state = SEED;
    let mut letter = |letters: &str| {
        state = (state * 1_103 + 12_345) % 1_000_003;
        char::from(letters.as_bytes()[state % letters.len()])
    };

    let (mut tried, mut wrong) = (0, Vec::new());
    for (name, text) in ACCEPTED.lines().filter_map(|row| row.split_once(" | ")) {
        let (base, lines) = (run(name), text.split(" & ").collect::<Vec<_>>());
        if let Err(why) = with_faults(&base, &lines) {
            wrong.push(why);
        }

        // Each earlier line is the context of the last.
        let (sentence, context) = lines.split_last().unwrap();
        let words: Vec<&str> = sentence.split(' ').collect();
        for at in 0..=words.len() {
            let nonsense =
                String::from_iter(["zxq", "aeiou", "bdgk", "aeiou", "nsx"].map(&mut letter));
            let changed = [&words[..at], &[&*nonsense], &words[at..]].concat().join(" ");
            match with_faults(&base, &[context, &[&*changed]].concat()) {
                Err(why) if why.contains(&nonsense) => tried += 1,
                other => wrong.push(format!("{changed}: {:?}", other.map(|run| run.to_text()))),
            }
        }
    }
    assert!(wrong.is_empty() && tried > 1_000, "{tried}\n{}", wrong.join("\n"));
}

#[test]
fn the_error_for_a_fault_sentence_quotes_the_words_that_were_not_understood() {
    for peers in [
        "to one participant, which also crashes",
        "to a participant other than p1",
        "to one participant, p3",
        "to a banana",
        "to an acceptor",
        "to a quorum",
    ] {
        let line = format!("C crashes after it sends COMMIT {peers}");
        say(&["explain", "2pc", "--with", "termination: cooperative", "--with", &line])
            .is_refused_with(&[&format!("cannot read `{peers}`"), "`two participants`"]);
    }

    for (name, line, words) in [
        ("2pc", "C crashes after it decides, taking p1 down with it", "crash p1 in another"),
        ("2pc", "crash two participants, p2 and p3", "write only their names"),
        ("2pc", "isolate p1 after it votes, which missed COMMIT, then crash C", "no message"),
        ("paxos-commit-replicated", "crash L after it receives 2b from a participant", "no event"),
    ] {
        say(&["run", name, "--with", line]).is_refused_with(&[words]);
    }
}

#[test]
fn quantifiers_such_as_either_any_or_a_majority_trigger_at_the_first_message_that_meets_them() {
    let told = |peer| format!("once the 1st COMMIT from C to {peer} is in flight: crash C");
    let second_vote = "just after C receives its 2nd vote: crash C";
    means(
        "2pc",
        &[
            ("C crashes after it sends COMMIT to either p2 or p3", &told("p2")),
            ("C crashes after it sends COMMIT to one of p2 and p3", &told("p2")),
            ("C crashes after it sends COMMIT to any participant", &told("p1")),
            ("C crashes after it sends COMMIT to a majority of the participants", &told("p2")),
            ("C crashes after it receives YES from any two participants", second_vote),
            ("C crashes after it receives a vote from p1 and p2", second_vote),
            ("C crashes after it receives two of the three votes", second_vote),
        ],
    );

    let text =
        |line: &str| with_faults(&run("paxos-commit-replicated"), &[line]).unwrap().to_text();
    for peers in ["a majority of the acceptors", "a quorum", "two acceptors"] {
        let line = format!("L crashes after it receives 2b from {peers}");
        assert_eq!(text(&line), text("L crashes after it receives 2b from a2"), "{peers}");
    }
}

#[test]
fn synonyms_for_crashes_restarts_and_leaders_give_the_same_faults() {
    let restarted = "at tick 20: crash p1 & just after p1's 1st crash: recover p1";
    means(
        "2pc",
        &[
            ("p2 is down", "at tick 0: crash p2"),
            ("p1 is down at tick 20 & p1 comes back online", restarted),
            ("p1 goes down at tick 20 and comes back online", restarted),
        ],
    );

    let text = |line| with_faults(&run("paxos-commit-replicated"), &[line]).unwrap().to_text();
    assert_eq!(text("crash all leaders"), text("crash the coordinators"));
    assert_eq!(text("crash both leaders"), text("crash the coordinators"));
    assert_eq!(text("crash leader 2"), text("crash coordinator 2"));
}
