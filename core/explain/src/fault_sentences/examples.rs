//! Suggests sentences that work in a run.

use alloc::{
    format,
    string::{String, ToString},
    vec::Vec,
};

use coordinator_engine::{
    scenario::{Scenario, phrases::Names},
    simulate::simulate_to_end,
};
use coordinator_protocols::{
    protocol::{OptionKind, ProcessId, ProcessSet, Role, WorkOutcome},
    vocabulary::names::key,
};

use super::{
    activity::Activity,
    duration,
    event::Verb,
    grammar, pending, processes, resolved, saga,
    template::{Words, capture, cardinal, has_any, is_any, joined, spaced},
};

/// The words that suggest a kind of fault, and a sentence of that kind. `{p}` and `{q}` are processes,
/// `{m}` is a message, `{n}` is a number, and `{t}` is what a timer waits for.
const KINDS: &[(&str, &str)] = &[
    ("delay|delays|delayed|late", "delay {m} by {n} ticks"),
    ("drop|drops|dropped|lose|lost", "drop {m}"),
    ("heal|heals|healed|reconnect|reconnects", "heal the network"),
    (
        "partition|partitioned|isolate|isolated|disconnect|disconnected|cut",
        "partition {p} from {q}",
    ),
    ("restart|restarts|recover|recovers|reboot|reboots", "restart {p}"),
    ("crash|crashes|crashed|kill|dies", "crash {p}"),
    ("duplicate|duplicates|duplicated|twice", "duplicate {m}"),
    ("out|timeout", "{p} times out waiting for {t}"),
];

fn works(phrase: &str, run: &Scenario) -> bool {
    let requests = grammar::read(phrase, Names { setup: &run.setup(), info: run.info() });
    requests.is_ok_and(|all| resolved(run, pending(phrase, all)).is_some())
}

/// Appends a sentence for the kind of fault that a line suggests to its error. The sentence keeps the
/// processes of the line and its moment, because a fault at another moment is another experiment.
pub(super) fn of_same_kind(why: &str, line: &str, run: &Scenario) -> Option<String> {
    let (text, setup) = (spaced(line), run.setup());
    let all: Vec<&str> = text.split_whitespace().take(grammar::MAX_WORDS).collect();
    let clauses = || all.split(|word| is_any(word, "then"));
    let is_unread = |words: &Words<'_>| {
        grammar::read(&joined(words), Names { setup: &setup, info: run.info() }).is_err()
    };
    let words = clauses().find(is_unread).or_else(|| clauses().next_back())?;
    let lasting = duration::split_off(words);
    let (words, length) = match &lasting {
        Some((rest, Ok(ticks))) => (rest.as_slice(), format!(" for {ticks} ticks")),
        Some((_, Err(_))) => return None,
        None => (words, String::new()),
    };

    let begins_moment = |at: &usize| {
        let word = words[*at];
        let is_about_crash = has_any(&words[..*at], "crash|crashes|crashed|kill|dies");
        grammar::begins_moment(words, *at)
            || is_any(word, "in|during|until|midway|halfway|upon|having")
            || (is_about_crash && (is_any(word, "on|as|between") || word.starts_with("mid")))
    };
    let start = (0..words.len()).find(begins_moment);
    let (fault, moment) = words.split_at(start.unwrap_or(words.len()));
    // The forms cannot express failed work, a negation or a group.
    if has_any(fault, "fails|failed|except|but|not|never|doesn't|don't|didn't|won't")
        || has_any(fault, ",|and") && !has_any(fault, "between")
        || processes::is_each(fault)
    {
        return None;
    }
    let (_, form) = KINDS.iter().find(|(signs, _)| has_any(fault, signs))?;
    let mut named =
        fault.chunks(1).filter_map(|word| processes::one(word, &setup, ProcessSet::EMPTY).ok());
    let (first, second) = (named.next(), named.next());
    let number = words
        .windows(2)
        .filter(|pair| is_any(pair[0], "by|for|after"))
        .find_map(|pair| cardinal(pair[1]));

    let mut example = form.replace("{n}", &number.unwrap_or(100).to_string());
    if example.contains("{m}") {
        let is_receiver = second.is_none() && has_any(fault, "to");
        let (from, to) = if is_receiver { (None, first) } else { (first, second) };
        example = example.replace("{m}", &message(fault, from, to, run)?);
    }
    let first = first.or_else(|| setup.workers().into_iter().next())?;
    let example = example
        .replace("{p}", setup.name(first))
        .replace("{q}", second.map_or("the others", |id| setup.name(id)));

    let moments = moments(moment.split(|word| is_any(word, ",|and")).next()?, number);
    let mut examples = Vec::from([example.clone()]);
    examples.extend(run.info().timers.iter().map(|timer| example.replace("{t}", &timer.awaits)));
    examples.dedup();
    let (examples, length) = (&examples, &length);
    let mut sentences = moments.iter().flat_map(|moment| {
        examples.iter().map(move |example| format!("{example}{length} {moment}"))
    });
    let sentence = sentences.find(|sentence| works(sentence, run))?;
    let stop = if why.ends_with('?') { "" } else { "." };
    Some(format!("{why}{stop} One fault of this kind that works is `{}`", sentence.trim_end()))
}

/// Returns the spellings of the user's moment to try. Only a line without a moment gets another.
fn moments(own: Words<'_>, number: Option<u16>) -> Vec<String> {
    if let Some(holes) = capture("in the * state", own).or_else(|| capture("in *", own)) {
        return Vec::from([joined(own), format!("in state {}", joined(holes[0]))]);
    }
    if let Some(holes) = capture("after * tick|ticks", own) {
        return Vec::from([joined(own), format!("at tick {}", joined(holes[0]))]);
    }
    if !own.is_empty() {
        return Vec::from([joined(own)]);
    }

    let tick = format!("at tick {}", number.unwrap_or(20));
    let usual = if number.is_some() { tick.clone() } else { "after it votes".into() };
    Vec::from([String::new(), usual, tick])
}

/// Appends the setting that a line describes, such as a slow participant, to its error.
pub(super) fn of_setting(why: &str, line: &str, run: &Scenario) -> Option<String> {
    let (text, setup) = (spaced(line), run.setup());
    let words: Vec<&str> = text.split_whitespace().take(grammar::MAX_WORDS).collect();
    let slow = capture("* is|was slow", &words).and_then(|holes| {
        let id = processes::one(holes[0], &setup, ProcessSet::EMPTY).ok()?;
        let index = setup.workers().into_iter().position(|worker| worker == id)?;
        Some(format!("slow: participant {}, 10 times", index + 1))
    });

    let typed = key(line);
    let chosen = run.info().options.iter().find_map(|option| {
        let OptionKind::Choice(choices) = option.kind else { return None };
        let is_typed = |names: [&str; 3]| names.into_iter().any(|name| key(name) == typed);
        let choice = choices
            .iter()
            .find(|it| is_typed([it.id, it.name, &format!("{} {}", it.id, option.id)]))?;
        Some(format!("{}: {}", option.id, choice.id))
    });

    let setting = slow.or(chosen).filter(|setting| run.with_lines(&[setting]).is_ok())?;
    Some(format!("{why}. Did you mean `{setting}`?"))
}

/// Names a message between two ends, and prefers one whose name is among the words.
fn message(
    words: Words<'_>,
    from: Option<ProcessId>,
    to: Option<ProcessId>,
    run: &Scenario,
) -> Option<String> {
    let trace = simulate_to_end(run).0;
    let between = trace
        .messages
        .iter()
        .filter(|it| from.is_none_or(|id| id == it.from) && to.is_none_or(|id| id == it.to));
    let found = between.min_by_key(|it| !has_any(words, &it.name))?;
    Some(format!(
        "{} from {} to {}",
        found.name,
        trace.setup.name(found.from),
        trace.setup.name(found.to)
    ))
}

/// Appends examples with the processes, messages and records of a run to an error.
pub(super) fn append(why: &str, base: &Scenario) -> String {
    let trace = simulate_to_end(base).0;
    let (activity, setup) = (Activity::of(&trace), &trace.setup);
    let first =
        |set: ProcessSet| set.into_iter().chain(setup.workers()).next().unwrap_or(ProcessId(0));
    let chief = first(setup.leaders().without(setup.with_role(Role::Bus)));
    let (leader, worker) = (setup.name(chief), setup.name(first(setup.workers())));

    let mut phrases = Vec::from([
        format!("crash {worker} after it votes"),
        format!("crash {leader} after step 2 completes"),
        format!("partition {worker} from {leader} after it votes"),
        format!("isolate {worker} after step 1 completes"),
        format!("the forced write of {worker} fails before it logs commit"),
    ]);
    if let Some(write) = activity.by(chief).find(|act| act.verb == Verb::Logs) {
        phrases.push(format!("crash {leader} before it logs {}", setup.record_label(write.name)));
    }
    if let Some(send) = activity.by(chief).find(|act| act.verb == Verb::Sends)
        && let Some(peer) = send.peer
    {
        phrases.push(format!("drop {} to {}", send.name, setup.name(peer)));
    }
    phrases.retain(|phrase| works(phrase, base));
    phrases.push(format!("crash {worker} after step 5, then restart it"));

    let mut advice = String::new();
    if setup.is_built_in_saga() {
        phrases.push(format!("step {} fails", setup.participants));
        advice =
            " A compensation fails with `C1 fails`, where 1 is the step that it undoes.".into();
        if base.votes.iter().all(|vote| *vote == WorkOutcome::Done) {
            advice = format!("{advice} {}.", saga::how_to_fail(setup));
        }
    } else if !setup.with_role(Role::Participant).is_empty() && base.info().script.is_none() {
        phrases.push(format!("{worker} votes no"));
    }

    let stop = if why.ends_with('?') { "" } else { "." };
    format!("{why}{stop} These phrases work: `{}`.{advice}", phrases.join("`, `"))
        .trim_end_matches('.')
        .into()
}
