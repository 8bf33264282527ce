//! Searches the index of the real course and manual.

use coordinator_learn::directory::Directory;

use super::*;

static DIRECTORY: LazyLock<Directory> = LazyLock::new(|| {
    let (site, manual) = &*SITE;
    let text = directory::of(&site.pages, manual).text();
    Directory::parse(&text).expect("the index has the current format")
});

/// Returns the URL of the first result, or an empty string.
fn first(query: &str) -> &'static str {
    DIRECTORY.find(query).entries.first().map_or("", |entry| &entry.address)
}

#[test]
fn spelling_slips_and_whole_questions_are_forgiven() {
    for (query, page) in [
        ("how do messages grow with N", "concepts/message-complexity"),
        ("why does nobody use 3PC", "interview/does-3pc-solve-blocking"),
        ("Explain two-phase commit", "interview/explain-two-phase-commit"),
        ("explain 2PC", "interview/explain-two-phase-commit"),
        ("What is a saga?", "interview/what-is-a-saga"),
        ("Explain three-phase commit", "interview/explain-three-phase-commit"),
        ("saga", "concepts/saga.html"),
        ("idempotancy", "concepts/idempotency.html"),
        ("tow phase comit", "concepts/2pc"),
        ("How do you keep data consistent across microservices?", "consistency-across"),
        ("Design a money transfer between accounts on different shards", "transfer-between"),
        ("How do you change a workflow while sagas are running?", "operating-sagas"),
        ("drill", "interview/index.html#drill"),
        ("flash cards", "interview/index.html#drill"),
        ("reconciliation", "operating-sagas"),
        ("monitor sagas", "operating-sagas"),
        ("event sourcing", "concepts/event-publishing"),
        ("early acknowledgement", "mistakes/m33"),
        ("linear 2PC", "concepts/2pc"),
        ("hierarchical 2PC", "concepts/2pc"),
        ("2PC state diagram", "tasks/two-phase-commit"),
        ("how long does 2PC take", "concepts/delay"),
        ("XA, a saga or an outbox?", "comparison.html#xa-a-saga-or-an-outbox"),
        ("how do I write my own transactions", "scripts.html#write-a-script"),
        ("how many messages does 3PC need", "concepts/message-complexity"),
    ] {
        assert!(first(query).contains(page), "{query}: {}", first(query));
    }
    assert_eq!(DIRECTORY.find("serializable"), DIRECTORY.find("serialisable"));
}

#[test]
fn only_a_word_that_no_page_has_is_corrected() {
    let remark = |query| DIRECTORY.find(query).missing.unwrap_or_default();
    assert_eq!(remark("idempotancy"), "Showing results for “idempotency”.");
    assert_eq!(remark("4PC"), "No results for “4pc”.");
    for query in ["2PC", "3PC", "2PL", "lock", "block", "clock"] {
        assert_eq!(remark(query), "", "{query}");
    }
}

#[test]
fn a_symptom_leads_to_its_own_entry_of_the_catalogue() {
    assert_eq!(
        first("the cache shows an old price"),
        "learn/reference/common-mistakes.html#a-cache-still-shows-the-old-price"
    );

    let (site, _) = &*SITE;
    let (page, body) =
        site.pages.iter().find(|(page, _)| crate::catalogue::is(page)).expect("it is a page");
    for section in body.sections.iter().filter(|section| !section.is_main) {
        let address = format!("learn/{}#{}", page.address(), section.id);
        let found = DIRECTORY.find(&section.words).entries;
        assert!(found.iter().take(3).any(|entry| entry.address == address), "{address}");
    }
}

#[test]
fn everyday_phrases_find_their_page() {
    for (target, phrases) in directory::phrases::all() {
        let phrase = phrases.split(';').next().unwrap_or_default();
        let found = DIRECTORY.find(phrase).entries;
        assert!(
            found.iter().any(|entry| directory::phrases::target(entry) == target),
            "“{phrase}” does not find `{target}`. If it has moved, update phrases.txt"
        );
    }
}

// A share, because any edit of a page may reorder close results.
#[test]
fn most_queries_have_a_useful_first_result() {
    let lines = include_str!("queries.txt").lines();
    let queries: Vec<_> = lines.filter_map(|line| line.split_once(" | ")).collect();

    let mut misses = Vec::new();
    for (query, useful) in &queries {
        let address = first(query);
        if !useful.split(' ').any(|part| address.contains(part)) {
            misses.push(format!("{query}: {address}"));
        }
    }
    assert!(misses.len() * 8 <= queries.len(), "{misses:#?}");
}

#[test]
fn a_query_for_an_algorithm_finds_its_rule_sheet() {
    for (lesson, queries) in [
        ("two-phase-commit", "2PC algorithm; 2pc algorithm; pseudocode; rules; algorithm"),
        ("two-phase-commit", "two-phase commit rules; pseudo-code for two phase commit"),
        ("two-phase-commit", "what are the rules of 2PC?; two-phase commit protocol algorithm"),
        ("three-phase-commit", "3PC algorithm; three-phase commit pseudocode"),
        ("partition", "quorum 3PC rules; Q3PC algorithm; quorum-based three-phase commit rules"),
        ("paxos-commit", "Paxos Commit algorithm; paxos pseudocode"),
        ("saga", "saga algorithm; saga rules; orchestration pseudocode; saga pattern algorithm"),
        ("choreography", "choreography rules; choreographed saga algorithm"),
    ] {
        for query in queries.split("; ") {
            let sheet = format!("learn/tasks/{lesson}.html#the-rules");
            assert!(first(query).starts_with(&sheet), "{query}: {}", first(query));
        }
    }

    let found = DIRECTORY.find("rules").entries;
    assert_eq!(found.iter().filter(|entry| entry.kind == "Rules").count(), 6);
}

#[test]
fn the_words_of_bug_reports_find_a_lost_record_and_a_last_resource() {
    assert!(first("synchronous_commit off").contains("mistakes/m2"));
    assert!(first("last resource").contains("concepts/xa"));
    for query in ["failover mirror", "failover to a replica"] {
        let found = DIRECTORY.find(query);
        let is_run = |address: &str| address.contains("2pc-log-set-back");
        assert!(found.entries.iter().take(5).any(|entry| is_run(&entry.address)), "{query}");
    }
}

#[test]
fn the_label_of_a_control_finds_the_manual() {
    for (query, page) in [
        ("many runs", "manual/playground.html#"),
        ("edit transactions", "manual/scripts.html#"),
        ("remove needless faults", "manual/playground.html#faults-and-counters"),
        ("export all my work", "manual/playground.html#export-and-import"),
    ] {
        assert!(first(query).contains(page), "{query}: {}", first(query));
    }
    for query in ["common mistakes", "comparison mode", "interview prep", "block", "safe"] {
        assert!(!first(query).contains("manual/"), "{query}: {}", first(query));
    }
}

#[test]
fn a_choice_between_xa_a_saga_and_an_outbox_finds_their_comparison() {
    for query in ["XA or saga or outbox", "saga vs outbox", "outbox or XA", "XA vs saga"] {
        assert!(first(query).contains("reference/comparison"), "{query}: {}", first(query));
    }
    assert_eq!(first("outbox"), "learn/concepts/outbox.html");
    assert_eq!(first("XA"), "learn/concepts/xa.html");
}
