//! The mutation operators. Each edits a source that has one unindented statement per line.
//!
//! An operator returns `None` if it finds nothing to change. Its result need not compile: the caller tries again.

use crate::random::Random;

type Lines = Vec<String>;
type Operator = fn(&mut Lines, &mut Random) -> Option<()>;

pub(crate) const OPERATORS: [(&str, Operator); 14] = [
    ("delete statement", delete_statement),
    ("swap statements", swap_statements),
    ("delete handler", delete_handler),
    ("duplicate effect", duplicate_effect),
    ("weaken force", |lines, random| replace(lines, random, &["force "], &[&["force", "append"]])),
    ("change condition", |lines, random| {
        replace(lines, random, &["if ", "} else if ", "on "], CONDITIONS)
    }),
    ("constant condition", constant_condition),
    ("add attempt condition", add_attempt_condition),
    ("change target", |lines, random| change_processes(lines, random, " to ")),
    ("change awaits", |lines, random| change_processes(lines, random, " awaits ")),
    ("change goto", |lines, random| change_name(lines, random, &["goto "])),
    ("change name", |lines, random| {
        change_name(lines, random, &["send ", "repeat ", "force ", "arm ", "on "])
    }),
    ("change declaration", change_declaration),
    ("add declaration", add_declaration),
];

/// Groups of phrases that can replace each other.
type Alternatives = &'static [&'static [&'static str]];

const CONDITIONS: Alternatives = &[
    &[" == ", " != "],
    &[" < ", " <= ", " > "],
    &[" and ", " or "],
    &[" + ", " - "],
    &[" 0 ", " 1 ", " 2 "],
    &["log has", "log ends with"],
    &["prepare yes", "prepare no", "prepare read", "prepare yes, prepare failed"],
    &[" done ", " refused ", " failed "],
];

const DECLARATIONS: Alternatives = &[
    &[
        ": undecided",
        ": in doubt",
        ": decided commit",
        ": decided abort",
        ": not involved",
        ": parked",
    ],
    &[", locks", ", keeps", ", presumes abort", ", presumes commit", ""],
    &["vote yes", "vote no", "vote read", "voting"],
    &[
        ": applies",
        ": compensates",
        ": refuses",
        ": settles",
        ": reserves",
        ": releases",
        ": progress",
    ],
];

const EFFECTS: [&str; 5] = ["send ", "repeat ", "force ", "append ", "perform "];

fn starts(line: &str, prefixes: &[&str]) -> bool {
    prefixes.iter().any(|prefix| line.starts_with(prefix))
}

/// Returns whether the line is a complete statement.
fn is_statement(line: &str) -> bool {
    let assigns = matches!(line.split(' ').nth(1), Some("=" | "+=" | "-="));
    let calls =
        line.ends_with(')') && line.split(' ').next().is_some_and(|word| word.contains('('));
    assigns || calls || starts(line, &EFFECTS) || starts(line, &["arm ", "disarm ", "goto "])
}

/// Returns the index of a random matching line.
fn site(lines: &[String], random: &mut Random, matches: impl Fn(&str) -> bool) -> Option<usize> {
    random.pick((0..lines.len()).filter(|index| matches(&lines[*index])))
}

/// Returns the last line of the block that opens on line `first`.
fn block_end(lines: &[String], first: usize) -> Option<usize> {
    let mut depth = 0;
    (first..lines.len()).find(|index| {
        depth += lines[*index].matches('{').count();
        depth -= lines[*index].matches('}').count();
        depth == 0
    })
}

fn delete_statement(lines: &mut Lines, random: &mut Random) -> Option<()> {
    lines.remove(site(lines, random, is_statement)?);
    Some(())
}

fn swap_statements(lines: &mut Lines, random: &mut Random) -> Option<()> {
    let first = site(lines, random, is_statement)?;
    let following = (first + 1..lines.len()).take_while(|index| is_statement(&lines[*index]));
    let second = random.pick(following)?;
    lines.swap(first, second);
    Some(())
}

fn delete_handler(lines: &mut Lines, random: &mut Random) -> Option<()> {
    let first = site(lines, random, |line| line.starts_with("on "))?;
    lines.drain(first..=block_end(lines, first)?);
    Some(())
}

fn duplicate_effect(lines: &mut Lines, random: &mut Random) -> Option<()> {
    let index = site(lines, random, |line| starts(line, &EFFECTS))?;
    lines.insert(index, lines[index].clone());
    Some(())
}

/// Replaces a phrase with another of its group, in a line that starts with one of `prefixes`.
fn replace(
    lines: &mut Lines,
    random: &mut Random,
    prefixes: &[&str],
    groups: Alternatives,
) -> Option<()> {
    let group = *random.pick(groups)?;
    let phrase = |line: &str| group.iter().find(|old| !old.is_empty() && line.contains(**old));
    let index = site(lines, random, |line| starts(line, prefixes) && phrase(line).is_some())?;
    let old = phrase(&lines[index])?;
    let new = random.pick(group.iter().filter(|new| *new != old))?;
    lines[index] = lines[index].replacen(old, new, 1);
    Some(())
}

fn constant_condition(lines: &mut Lines, random: &mut Random) -> Option<()> {
    let keyword = random.pick(["if ", " when "])?;
    let index = site(lines, random, |line| line.contains(keyword))?;
    lines[index] =
        format!("{}{keyword}{} {{", lines[index].split_once(keyword)?.0, random.one_in(2));
    Some(())
}

/// Makes a timeout handler give up, or act differently, at some attempts only.
fn add_attempt_condition(lines: &mut Lines, random: &mut Random) -> Option<()> {
    let first = site(lines, random, |line| line.starts_with("on timeout ") && line.ends_with('{'))?;
    let limit = random.pick(["1", "2", "3", "5", "count(all)"])?;
    let condition = format!("if attempt {} {limit} {{", random.pick(["<", "==", ">=", "!="])?);
    let end = block_end(lines, first)?;
    if random.one_in(2) {
        lines.insert(end, "}".into());
        lines.insert(first + 1, condition);
    } else {
        let statement = lines[site(lines, random, is_statement)?].clone();
        lines.splice(end..end, [condition, statement, "}".into()]);
    }
    Some(())
}

fn change_processes(lines: &mut Lines, random: &mut Random, keyword: &str) -> Option<()> {
    let index = site(lines, random, |line| line.contains(keyword) && !line.contains('"'))?;
    let (head, old) = lines[index].split_once(keyword)?;
    let fewer = format!("{old} - last(all)");
    let new = random.pick(["me", "{}", "all", "all - me", "first(all)", "last(all)", &fewer])?;
    lines[index] = format!("{head}{keyword}{new}");
    Some(())
}

/// Replaces the name after a keyword with one that follows the same keyword elsewhere.
fn change_name(lines: &mut Lines, random: &mut Random, keywords: &[&str]) -> Option<()> {
    let keyword = random.pick(keywords)?;
    let mut pick = || site(lines, random, |line| line.starts_with(keyword));
    let (index, other) = (pick()?, pick()?);
    let name = |index: usize| lines[index].split([' ', '(', ',']).nth(1);
    lines[index] = lines[index].replacen(name(index)?, name(other)?, 1);
    Some(())
}

fn change_declaration(lines: &mut Lines, random: &mut Random) -> Option<()> {
    replace(lines, random, &[""], DECLARATIONS)
}

fn add_declaration(lines: &mut Lines, random: &mut Random) -> Option<()> {
    if random.one_in(2) {
        let new = random.pick([
            "steps { independent all }",
            "steps { read-only 0 }",
            "last resource last(participants)",
        ])?;
        lines.push(new.into());
    } else {
        let states = site(lines, random, |line| line == "states {")?;
        let index = random.pick(states + 1..block_end(lines, states)?)?;
        let separator = if lines[index].contains(':') { ", " } else { ": " };
        lines[index] += separator;
        lines[index] += random.pick(["locks", "keeps", "presumes commit"])?;
    }
    Some(())
}
