//! Programs without a kit, which can break any rule of the wire protocol.

use coordinator_program::Language;

use super::{Project, edited};

/// A protocol in which a single participant sends its vote to itself.
const ALONE: &str = r#"
import json, sys
for line in sys.stdin:
    request = json.loads(line)
    if "hello" in request:
        states = {"NEW": "locks", "YES": "decided commit", "NO": "decided abort"}
        reply = {"wire": 1, "name": "Alone", "judge": "commit", "roles": {"participant": states}, "timers": {"nap": 1}}
        reply["messages"] = {"VOTE": "vote yes"}
    else:
        event = request["input"]
        now = "YES" if "src" in event else "NO" if event.get("outcome") == "no" else "NEW"
        effects = [{"perform": "prepare"}] if "start" in event else []
        if event.get("outcome") == "yes":
            effects = [{"dest": "p1", "body": {"type": "VOTE"}}]
        reply = {"id": request["id"], "is": now, "state": {"state": now}, "awaits": {}, "do": effects}
    print(json.dumps(reply), flush=True)
"#;
const CHECK: &str = "check --participants 1 --crashes 0 --json";
const PRINT: &str = "print(json.dumps(reply), flush=True)";

fn alone(name: &str, old: &str, new: &str) -> Project {
    Project::new(name, Language::Python, &edited(ALONE, &[(old, new)]))
}

#[test]
fn byte_order_marks_and_crlf_are_accepted() {
    let windows = r#"sys.stdout.buffer.write(("\ufeff" + json.dumps(reply) + "\r\n").encode()); sys.stdout.flush()"#;
    let heard = alone("crlf", PRINT, windows).run(CHECK).exits(0);
    assert_eq!(heard.property("AC5")["result"], "holds");
}

#[test]
fn a_reply_with_a_large_constant_list_in_its_state_and_a_null_error_is_accepted() {
    alone("constant", "{\"state\": now}", "{\"table\": list(range(90))}, \"error\": None")
        .run(CHECK)
        .exits(0);
}

#[test]
fn an_unbounded_counter_in_a_message_makes_the_check_inconclusive() {
    let echo = "if \"src\" in event or \"outcome\" in event:";
    let count = "\"VOTE\", \"hops\": event.get(\"body\", {}).get(\"hops\", 0) + 1}}]";
    let source =
        edited(ALONE, &[("if event.get(\"outcome\") == \"yes\":", echo), ("\"VOTE\"}}]", count)]);
    let heard = Project::new("hops", Language::Python, &source).run(CHECK).exits(3);
    assert!(heard.err.contains("The field `hops` of VOTE has had"), "{}", heard.err);
}

#[test]
fn a_run_in_which_messages_multiply_without_end_has_a_story_of_bounded_length() {
    let echo = "if \"src\" in event or \"outcome\" in event:";
    let source = edited(
        ALONE,
        &[("if event.get(\"outcome\") == \"yes\":", echo), ("\"VOTE\"}}]", "\"VOTE\"}}] * 1000")],
    );
    let run =
        Project::new("flood", Language::Python, &source).run("run --participants 1 --json").json();
    assert!(run["story"].as_array().unwrap().len() < 10_000);
}

#[test]
fn a_malformed_greeting_or_output_line_is_an_error_without_a_verdict() {
    for (old, new, words) in [
        (
            "event = request",
            "print('got it'); event = request",
            "wrote `got it`, which is not a JSON object",
        ),
        ("event = request", "print(); event = request", "wrote an empty line"),
        ("event = request", "print('{}'); event = request", "does not have the request's `id`"),
        ("event = request", "print('[' * 9000); event = request", "not a JSON object"),
        ("\"wire\": 1", "\"wire\": 2", "`wire` is `2`, but this version of Coordinator needs 1"),
        ("\"timers\"", "\"timer\"", "Unknown key `timer` in the greeting"),
        (
            "\"decided abort\"",
            "\"aborted\"",
            "`roles.participant.NO` is `aborted`; expected one of undecided",
        ),
        ("\"decided abort\"", "\"decided abort, in doubt\"", "can have only one outcome"),
        ("\"nap\": 1", "\"nap\": 0", "`timers.nap` must be an integer from 1 to 255"),
        ("\"nap\"", "\"a\\\"b\"", "is not a valid name"),
        ("\"participant\"", "\"coordinator\"", "`roles` needs `participant`"),
    ] {
        alone("broken-wire", old, new).run(CHECK).is_refused_with(&[words]);
    }
}

#[test]
fn an_invalid_reply_is_a_violation_of_the_property_that_the_program_runs_without_errors() {
    let start = "{\"perform\": \"prepare\"}";
    for (old, new, words) in [
        ("\"awaits\": {}, ", "", "`awaits` must be an object"),
        ("\"do\"", "\"effects\"", "Unknown key `effects` in the reply"),
        ("\"is\": now", "\"is\": \"OLD\"", "The state `OLD` is not declared"),
        ("{\"state\": now}", "{\"ratio\": 0.5}", "only integers are allowed"),
        ("{\"state\": now}", "{\"junk\": \"x\" * 9000}", "but the limit is 8192"),
        (
            "{\"state\": now}",
            "{\"deep\": json.loads('[' * 20 + ']' * 20)}",
            "more than 16 levels deep",
        ),
        (
            " if \"start\" in event else []",
            "",
            "when it boots with an empty log. Such a boot must not",
        ),
        (start, "{\"arm\": \"nap\"}", "`awaits` has no entry for it"),
        (start, "{\"arm\": \"nap\", \"again\": 1}", "`again` is `1`; expected true or false"),
        (start, "{\"sleep\": 1}", "is not an effect"),
        (start, "{\"force\": {\"type\": \"x\"}}", "The record type `x` is not declared"),
        (start, "{\"write\": \"x\", \"transaction\": \"T1\"}", "only if `judge` is `store`"),
        (start, "*[{\"disarm\": \"nap\"}] * 1001", "at most 1000 effects"),
    ] {
        let heard = alone("invalid-reply", old, new).run(CHECK);
        let why = heard.property("RUNS")["why"].to_string();
        assert!(why.contains(words), "{why}");
        heard.finds("RUNS");
    }
}
