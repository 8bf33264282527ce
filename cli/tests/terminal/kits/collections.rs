//! The standard collections, enums and records as attributes in the Python kit.

use std::fs;

use serde_json::{Value, json};

use super::{Instance, Project};

/// A program that runs the statement in a message's field `do`, and sends the variable `seen` back.
const PROGRAM: &str = r#"from collections import *
from dataclasses import dataclass, field
from enum import Enum, Flag, IntEnum
from types import SimpleNamespace
from coordinator import Process, serve
Pair = namedtuple("Other", "left right")
Vote, Level, Mode = Enum("Vote", "YES NO"), IntEnum("Level", "LOW HIGH"), Flag("Mode", "READ WRITE")
@dataclass
class Row:
    holders: set = field(default_factory=set)
    count: int = 0
    def __post_init__(self): self.count += 1
@dataclass(frozen=True)
class Key:
    name: str
@dataclass(order=True)
class Ranked:
    rank: int
    name: str = field(compare=False)
class Lock:
    __slots__ = ("owner", "unset")
    def __init__(self, owner): self.owner = owner
    def __repr__(self): return f"Lock({self.owner}, {hasattr(self, 'unset')})"
class Stack(list): pass
def seven(): return 7
def local():
    class Inner: pass
    return Inner()
NOBODY, QUEUE = Key(""), deque()
class State(Enum):
    A = 1
class Participant(Process):
    states = {State.A: "undecided"}
    def on_message(self, src, body):
        if body["do"] == "set": SET
        if body["do"] == "see": self.send(src, "M", seen=repr(SEE))
serve(Participant, name="Test", judge="commit")
"#;

/// Returns the reply to the message that runs `set`, and then that of another instance to the one that evaluates `see`.
fn set_and_see(project: &Project, set: &str, see: &str) -> (Value, Value) {
    fs::write(project.main(), PROGRAM.replace("SET", set).replace("SEE", see)).unwrap();
    let message = |action| json!({ "src": "p1", "body": { "type": "M", "do": action } });
    let saved = Instance::start(&project.build()).ask(&Value::Null, &message("set"));
    if saved.get("error").is_some() {
        return (saved, Value::Null);
    }

    let restored = Instance::start(&project.build()).ask(&saved["state"], &message("see"));
    (saved, restored)
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_restored_value_behaves_as_the_original() {
    let cases = [
        (
            "self.x = [deque([2, 1]), deque([1], 2), Counter(b=0, a=0), b'\\xff', bytearray(b'a'), range(1, 9, 2)]",
            "(self.x, list(self.x[2]))",
            r"([deque([2, 1]), deque([1], maxlen=2), Counter({'b': 0, 'a': 0}), b'\xff', bytearray(b'a'), range(1, 9, 2)], ['b', 'a'])",
        ),
        (
            "self.x = [defaultdict(set), defaultdict(deque), defaultdict(seven), defaultdict(Row), defaultdict(lambda: 1), defaultdict(lambda: defaultdict(lambda: 2))]",
            "([table[0] for table in self.x[:5]], self.x[5][0][0])",
            "([set(), deque([]), 7, Row(holders=set(), count=1), 1], 2)",
        ),
        ("self.x = OrderedDict(b=1, a=1)", "self.x == OrderedDict(a=1, b=1)", "False"),
        (
            "self.x = [Pair(1, {Key('k')}), Vote.NO, Level.LOW, Row({1}), Lock('p1'), SimpleNamespace(b=1)]",
            "self.x",
            "[Other(left=1, right={Key(name='k')}), <Vote.NO: 2>, <Level.LOW: 1>, Row(holders={1}, count=1), Lock(p1, False), namespace(b=1)]",
        ),
        (
            "self.x = self.y = Row(); self.q = [deque()] * 2; self.k = NOBODY; self.m = Mode.READ | Mode.WRITE",
            "(self.x is self.y, self.q[0] is self.q[1], self.k is NOBODY, self.m is Mode(3), self.state is State.A)",
            "(True, True, True, True, True)",
        ),
        ("self.x = {'b': Ranked(1, 'b'), 'a': Ranked(1, 'a')}", "min(self.x.values()).name", "'b'"),
    ];
    let project = Project::new("python", "collections");
    for (set, see, expected) in cases {
        let (saved, restored) = set_and_see(&project, set, see);
        assert_eq!(saved["is"], "A", "{set}: {saved}");
        assert_eq!(restored["do"][0]["body"]["seen"], expected, "{set}: {restored}");
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_value_that_could_not_be_restored_is_an_error() {
    let cases = [
        ("Stack()", "a value of type Stack"),
        ("defaultdict(lambda: src)", "the factory of a defaultdict"),
        ("local()", "a value of the local class Inner"),
        ("{Lock(1), Lock(1)}", "a set of Lock objects"),
        ("QUEUE", "the deque that it shares with global QUEUE"),
    ];
    let project = Project::new("python", "unsaved");
    for (value, found) in cases {
        let (saved, _) = set_and_see(&project, &format!("self.x = {value}"), "0");
        let expected = format!("self.x holds {found}, which cannot be saved; ");
        assert!(saved["error"].as_str().is_some_and(|error| error.contains(&expected)), "{saved}");
    }
}
