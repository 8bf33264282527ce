//! Reads a sentence as faults and their moments, without looking at a run.

use alloc::{format, string::String, vec, vec::Vec};

use coordinator_engine::scenario::{
    Fault, MAX_TICK, MessageRef, Trigger,
    phrases::{self, Names},
};
use coordinator_protocols::protocol::{ProcessId, ProcessSet, ProtocolFamily, Setup};

use super::{
    claims::{self, Claim, Consequence},
    duration,
    event::{self, Description, Object},
    has_own_moment, messages,
    moment::{trigger, when},
    processes, saga,
    states::{self, InState},
    template::{Words, capture, fits, has_any, is_any, joined, spaced, stripped, trimmed},
};

/// The maximum number of words in a sentence. It bounds the ways to match a template.
pub(super) const MAX_WORDS: usize = 60;

/// The error for a fault on several messages.
pub(super) const ONE_MESSAGE: &str =
    "a fault acts on one message, so name each in a sentence of its own";

/// One fault of a sentence.
#[derive(Clone, Debug)]
pub(super) struct Request {
    pub(super) fault: Fault<ProcessId, ProcessSet, Message>,
    pub(super) when: When,
    /// Whether the crash is caused by an error in the nearest forced write.
    pub(super) is_disk_error: bool,
    /// Whether the fault is one of those on `everyone`, which spare a process that they cannot affect.
    pub(super) is_optional: bool,
    /// The other things that the sentence says about the run.
    pub(super) claims: Vec<Claim>,
}

impl Request {
    /// Returns whether the fault would happen at tick 0 only because no moment is stated.
    pub(super) const fn lacks_moment(&self) -> bool {
        matches!(self.when, When::Unstated) && !has_own_moment(&self.fault)
    }
}

/// The message that a fault acts on.
#[derive(Clone, Debug)]
pub(super) enum Message {
    Exact(MessageRef),
    Described { object: Object, from: Option<ProcessId>, to: Option<ProcessId>, is_copy: bool },
}

#[derive(Clone, Debug)]
#[allow(clippy::large_enum_variant, reason = "a run has few requests, and they are boxed")]
pub(super) enum When {
    Unstated,
    Trigger(Trigger),
    /// This many ticks after the crash or partition that is repaired.
    TicksLater(u32),
    /// A few timeouts after the crash or partition that is repaired.
    Later,
    /// This many ticks after the fault of the previous request.
    Ending(u32),
    /// Just after the first event, which must precede the second.
    After(Description, Option<Description>),
    Before(Description),
    /// Just after the rule that enters this state.
    In(InState),
}

#[derive(Clone, Copy)]
enum Kind {
    Crash,
    Restart,
    Drop,
    Duplicate,
    Delay,
    Cut {
        both_ways: bool,
    },
    /// A partition with only one side named.
    Partition,
    Heal,
}

const REPAIRS: &str =
    "restart|restarts|restarted|recover|recovers|recovered|comes|came|heal|heals|healed";

/// The wordings of faults besides those of a scenario file.
const FAULTS: &[(&str, Kind)] = &[
    ("crash|kill|stop|fail *", Kind::Crash),
    ("* crash|crashes|crashed|fail|fails|failed|die|dies|died again?", Kind::Crash),
    ("* fail|fails|failed over", Kind::Crash),
    ("* goes|go|went|is|are|was|were down", Kind::Crash),
    ("restart|restarts|restarted|recover|recovers|recovered", Kind::Restart),
    ("restart|recover *", Kind::Restart),
    ("* is? restart|restarts|restarted|recover|recovers|recovered", Kind::Restart),
    ("* restarts|restarted from its log", Kind::Restart),
    ("* restarts|restarted with an empty log", Kind::Restart),
    ("comes|came back up|online?", Kind::Restart),
    ("* comes|come|came|is|are back up|online?", Kind::Restart),
    ("the? network? drop|drops|dropped|lose|loses|lost *", Kind::Drop),
    ("* is|was|gets? lost|dropped", Kind::Drop),
    ("the? network? duplicate|duplicates|duplicated *", Kind::Duplicate),
    ("* is|was|gets? duplicated", Kind::Duplicate),
    ("the? network? delay|delays|delayed * by|for * ticks", Kind::Delay),
    ("* is|was|gets? delayed by|for * ticks", Kind::Delay),
    ("the? network? delay|delays|delayed *", Kind::Delay),
    ("* is|was|gets? delayed", Kind::Delay),
    ("* is|are? cut off from *", Kind::Cut { both_ways: true }),
    ("* is|are? cut off", Kind::Cut { both_ways: true }),
    ("a partition separates|separated * from *", Kind::Cut { both_ways: true }),
    ("isolate|partition * from *", Kind::Cut { both_ways: true }),
    ("isolate *", Kind::Cut { both_ways: true }),
    ("partition *", Kind::Partition),
    ("a partition blocks|blocked messages from * to *", Kind::Cut { both_ways: false }),
    ("the? link from * to * is? cut", Kind::Cut { both_ways: false }),
    ("the? network|partition is? heals|healed", Kind::Heal),
    ("heal the? network|partition", Kind::Heal),
    ("heal it?", Kind::Heal),
    ("it? heals|healed", Kind::Heal),
];

const MOMENT_WORDS: &str =
    "after|before|once|when|while|during|until|at|just|right|immediately|later";

/// Reads a sentence. The error is `None` if it does not look like one.
pub(super) fn read(line: &str, names: Names<'_>) -> Result<Vec<Request>, Option<String>> {
    let text = spaced(line);
    let words: Vec<&str> = text.split_whitespace().collect();
    if words.len() > MAX_WORDS {
        return Err(None);
    }

    let words = stripped(&["what happens? if *"], &words);
    let (mut rest, claims) = claims::split_off(words, names.setup)?;
    let (mut requests, mut it) = (Vec::new(), ProcessSet::EMPTY);
    let mut last_clause = 0;
    while !rest.is_empty() {
        let (first, others) = split_clause(rest);
        let more = match duration::split_off(first) {
            Some((fault, ticks)) => duration::with_repairs(clause(&fault, names, it)?, ticks?)?,
            None => clause(first, names, it)?,
        };
        if !requests.is_empty() && more.iter().any(Request::lacks_moment) {
            return Err(Some(format!("`{}` needs a moment", joined(first))));
        }

        it = more.iter().filter_map(|request| request.fault.process().copied()).collect();
        last_clause = requests.len();
        requests.extend(more);
        rest = others;
    }

    if requests.is_empty() {
        return Err(None);
    }
    for request in &mut requests[last_clause..] {
        request.claims.extend(claims.iter().cloned());
        follow_lost_record(request, names.setup)?;
    }
    Ok(requests)
}

/// Places a crash without a moment just after the write that it is said to lose. An explanation
/// leaves that moment out, so as not to name the record twice.
fn follow_lost_record(request: &mut Request, setup: &Setup) -> Result<(), String> {
    for claim in &request.claims {
        if let Claim::Crash(Consequence::LosesRecord(record)) = claim
            && let (When::Unstated, Fault::Crash(process)) = (&request.when, &request.fault)
        {
            let words: Vec<&str> = ["logs"].into_iter().chain(record.text.split(' ')).collect();
            request.when = When::After(event::read(&words, setup, Some(*process))?, None);
        }
    }
    Ok(())
}

/// Splits a sentence at `then`, or before its next crash or repair.
fn split_clause(words: Words<'_>) -> (Words<'_>, Words<'_>) {
    for at in 1..words.len() {
        let (first, rest) = words.split_at(at);
        let next = stripped(&[",? and? then? *"], rest);
        let start = stripped(&["the network|partition *"], next);
        let starts_with = |verbs| start.iter().take(2).any(|word| is_any(word, verbs));

        // Before a fault has its moment, `and` and commas join the processes of a group.
        let is_moment =
            |at: &usize| is_any(first[*at], MOMENT_WORDS) || states::begins(&first[*at..]);
        let is_timed = (0..at).find(is_moment).is_some_and(|at| at > 0);
        let is_next = fits(",? and? then *", rest)
            || is_timed
                && next.len() < rest.len()
                && (starts_with(REPAIRS) || starts_with("crash|crashes"))
            || is_any(rest[0], "and")
                && stripped(&["it *"], next).first().is_some_and(|verb| is_any(verb, REPAIRS));
        if is_next {
            return (trimmed(first), next);
        }
    }
    (words, &[])
}

/// Reads a fault and its moment, in either order.
fn clause(
    words: Words<'_>,
    names: Names<'_>,
    it: ProcessSet,
) -> Result<Vec<Request>, Option<String>> {
    if let Some((call, sentence)) = saga::failed_attempts(words, names.setup) {
        let mut requests = read(&sentence, names)?;
        for request in &mut requests {
            request.claims.push(Claim::Begins(call));
        }
        return Ok(requests);
    }

    // A prepared database cannot refuse to commit, so only a crash keeps it from doing so.
    if let Some(holes) = capture("* fail|fails|failed to commit", words)
        && names.info.family == ProtocolFamily::AtomicCommit
    {
        return read(&format!("{} crashes before it logs commit", joined(holes[0])), names);
    }

    let cause = capture("* , because its disk reported an error", words);
    let (words, is_disk_error) = cause.map_or((words, false), |holes| (holes[0], true));

    let (faults, moment) = match (0..words.len()).find(|at| begins_moment(words, *at)) {
        Some(0) => {
            if let Some(mark) = words.iter().rposition(|word| is_any(word, ":|,")) {
                saga::refuse_moment(&words[mark + 1..], names.setup)?;
            }

            // Punctuation is the best sign of where the moment ends.
            let marked = |mark| (1..words.len()).rev().filter(move |at| words[*at] == mark);
            let mut ends = marked(":").chain(marked(",")).chain((1..words.len()).rev());
            let split = |at| Some((faults(trimmed(&words[at..]), names, it).ok()?, &words[..at]));
            ends.find_map(split).ok_or_else(|| unread_fault(words, names, it))?
        }
        start => {
            let (fault, moment) = words.split_at(start.unwrap_or(words.len()));
            if !moment.is_empty() {
                saga::refuse_moment(trimmed(fault), names.setup)?;
            }
            (faults(trimmed(fault), names, it)?, moment)
        }
    };

    let mentions =
        |part: Words<'_>| part.iter().filter(|word| is_any(word, processes::EVERYONE)).count();
    let is_optional = faults.len() > 1 && mentions(words) > mentions(moment);
    let has_empty_log = words.windows(4).any(|phrase| fits("with an empty log", phrase));
    let record = capture(states::WITH_RECORD, trimmed(moment)).map(|holes| event::object(holes[0]));
    let group = common_group(&faults, names.setup);
    let request = |fault: Fault<ProcessId, ProcessSet, Message>| {
        let when = match (&fault, &record) {
            // The record is older than the crash, so it is not the moment of the restart.
            (Fault::Recover(_), Some(_)) => When::Unstated,
            _ => when(trimmed(moment), names, group.or_else(|| antecedent(&fault, moment)))?,
        };
        let claims = match (&fault, record.clone()) {
            (Fault::Fail { .. }, _) => vec![Claim::SoleFailure],
            (&Fault::Recover(id), _) if has_empty_log => vec![Claim::EmptyLog(id)],
            (&(Fault::Crash(id) | Fault::Recover(id)), Some(it)) => vec![Claim::Logged(id, it)],
            _ => Vec::new(),
        };
        Ok(Request { fault, when, is_disk_error, is_optional, claims })
    };
    faults.into_iter().map(request).collect()
}

/// Returns whether a moment begins at a word. Unless an event follows it, `once` is a count.
pub(super) fn begins_moment(words: Words<'_>, at: usize) -> bool {
    match words[at..] {
        [word, ref rest @ ..] if is_any(word, "once") => {
            rest.first().is_some_and(|next| !is_any(next, MOMENT_WORDS) && !is_any(next, ",|and"))
        }
        [_, unit, last] if fits("ticks later", &[unit, last]) => true,
        _ => is_any(words[at], MOMENT_WORDS) || states::begins(&words[at..]),
    }
}

/// Returns the error in the fault of `MOMENT: FAULT` or `MOMENT, FAULT`. The reader of scenario
/// files explains a line that begins with one of its triggers.
fn unread_fault(words: Words<'_>, names: Names<'_>, it: ProcessSet) -> Option<String> {
    let mark = words.iter().rposition(|word| is_any(word, ":|,"))?;
    if trigger(&words[..mark], names, None).is_ok() {
        return None;
    }
    faults(&words[mark + 1..], names, it).err()?
}

/// Returns the process that `it` stands for in the moment of a fault. In a partition, that is the
/// first side, if it is one process.
fn antecedent(
    fault: &Fault<ProcessId, ProcessSet, Message>,
    moment: Words<'_>,
) -> Option<ProcessId> {
    let has_pronoun = has_any(moment, "it|its");
    match *fault {
        Fault::Cut { from, .. } if has_pronoun && from.len() == 1 => from.into_iter().next(),
        _ => fault.process().copied(),
    }
}

/// Returns the group that `it` stands for, if several of its replicas have the faults.
fn common_group(faults: &Faults, setup: &Setup) -> Option<ProcessId> {
    let groups: Option<ProcessSet> =
        faults.iter().map(|fault| Some(setup.group_of(*fault.process()?))).collect();
    groups
        .filter(|it| setup.is_replicated() && faults.len() > 1 && it.len() == 1)?
        .into_iter()
        .next()
}

type Faults = Vec<Fault<ProcessId, ProcessSet, Message>>;

fn faults(words: Words<'_>, names: Names<'_>, it: ProcessSet) -> Result<Faults, Option<String>> {
    let exact = phrases::read_fault(&joined(words), names);
    if let Ok(fault) = exact {
        return Ok(vec![fault.try_map_message(|it| Ok::<_, Option<String>>(Message::Exact(*it)))?]);
    }

    if fits("* not|never|doesn't|don't|didn't|won't crash|crashes|crashed", words) {
        return Err(Some("a sentence can only add a fault, so leave this one out".into()));
    }

    let mut problem = None;
    for (template, kind) in FAULTS {
        let Some(holes) = capture(template, words) else { continue };
        match of_kind(*kind, &holes, names.setup, it) {
            Ok(faults) => return Ok(faults),
            Err(why) => problem = problem.or(Some(why)),
        }
    }
    Err(problem)
}

fn of_kind(
    kind: Kind,
    holes: &[Words<'_>],
    setup: &Setup,
    it: ProcessSet,
) -> Result<Faults, String> {
    let first = holes.first().copied().unwrap_or(&["it"]);
    let machines =
        || processes::targets(first, setup, it).map(|all| processes::machines(all, setup));

    Ok(match kind {
        Kind::Crash => machines()?.map(Fault::Crash).collect(),
        Kind::Restart => machines()?.map(Fault::Recover).collect(),
        Kind::Drop => messages::read(first, setup)?.into_iter().map(Fault::Drop).collect(),
        Kind::Duplicate => {
            messages::read(first, setup)?.into_iter().map(Fault::Duplicate).collect()
        }
        Kind::Delay => {
            let length = holes.get(1).ok_or("a delay needs a length, such as `by 100 ticks`")?;
            let length = joined(length);
            let ticks = length.parse().map_err(|_| {
                format!("`{length}` is not a whole number of ticks from 1 to {MAX_TICK}")
            })?;
            let delay = |message| Fault::Delay { message, ticks };
            messages::read(first, setup)?.into_iter().map(delay).collect()
        }
        Kind::Cut { both_ways } => {
            let sides = match holes.get(1) {
                Some(others) => processes::sides(first, others, setup, it)?,
                None => processes::isolated(first, setup, it)?,
            };
            sides.into_iter().map(|(from, to)| Fault::Cut { from, to, both_ways }).collect()
        }
        Kind::Partition if machines()?.count() > 1 && !processes::is_each(first) => {
            return Err(format!(
                "the sides of the partition are ambiguous; write `partition A from B`, or `isolate {}` to keep those together",
                joined(first)
            ));
        }
        Kind::Partition => of_kind(Kind::Cut { both_ways: true }, holes, setup, it)?,
        Kind::Heal => vec![Fault::Heal],
    })
}
