//! The standard collections, enums and records as attributes in the Python kit.

use std::fs;

use serde_json::{Value, json};

use super::{Instance, Project};

/// A program that runs the statement in a message's field `do`, and sends the variable `seen` back.
const PROGRAM: &str = r#"from collections import *
from dataclasses import dataclass, field
from enum import Enum, Flag, IntEnum
from types import SimpleNamespace
import typing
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
class Lock:
    __slots__ = ("owner", "unset")
    def __init__(self, owner): self.owner = owner
    # Passing `self` to a function would stop the kit from sorting any dict.
    def __repr__(lock): return f"Lock({lock.owner}, {hasattr(lock, 'unset')})"
class Stack(list): pass
def seven(): return 7
def local():
    class Inner: pass
    return Inner()
NOBODY, QUEUE = Key(""), deque()
class Box(typing.Generic[typing.AnyStr]):
    def __init__(self, n=0): self.n = n
class Helper:
    BOX, rows = Box(), []
    def __init__(self, items=[]): self.items = items
@dataclass(frozen=True)
class Noted:
    name: str
    notes: list = field(compare=False)
class Subkey(Key): pass
SPACE, LOCK, BOXES, KEYED = SimpleNamespace(box=Box()), Lock(deque([Box()])), {Box()}, {Box(): 0}
SPACE.itself = SPACE
PAIR, NOTED, SUBKEY, LISTS = Pair(Box(), 0), Noted("", []), Subkey(""), {1: [], (): []}
Other = IntEnum("Other", "FIRST")
@dataclass
class Request:
    txn: str
    keys: set
@dataclass
class Entry:
    waiting: deque = field(default_factory=deque)
    holders: set = field(default_factory=set)
class State(Enum):
    A = 1
class Participant(Process):
    states = {State.A: "undecided"}
    def on_message(self, src, body):
        if body["do"] == "set": SET
        if body["do"] == "see": self.send(src, "M", seen=repr(SEE))
DEFINITIONS
serve(Participant, name="Test", judge="commit")
"#;

/// Returns the reply to the message that runs `set`, and then that of another instance to the one that evaluates `see`.
fn set_and_see(project: &Project, definitions: &str, set: &str, see: &str) -> (Value, Value) {
    let source =
        PROGRAM.replace("DEFINITIONS", definitions).replace("SET", set).replace("SEE", see);
    fs::write(project.main(), source).unwrap();
    let message = |action| json!({ "src": "p1", "body": { "type": "M", "do": action } });
    let saved = Instance::start(&project.build()).ask(&Value::Null, &message("set"));
    if saved.get("error").is_some() {
        return (saved, Value::Null);
    }

    let restored = Instance::start(&project.build()).ask(&saved["state"], &message("see"));
    (saved, restored)
}

/// Checks cases that consist of a statement, an expression, and its value in the next handler.
fn assert_restored(test: &str, definitions: &str, cases: &[(&str, &str, &str)]) {
    let project = Project::new("python", test);
    for &(set, see, expected) in cases {
        let (saved, restored) = set_and_see(&project, definitions, set, see);
        assert_eq!(saved["is"], "A", "{set}: {saved}");
        assert_eq!(restored["do"][0]["body"]["seen"], expected, "{set}: {restored}");
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn python_collections_and_objects_behave_the_same_after_being_saved_and_restored() {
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
        (
            "self.x = [Counter[str]('a'), typing.Counter(), typing.OrderedDict(a=1), Box[str](1)]",
            "(self.x[0]['a'], len(self.x[1]), self.x[2]['a'], self.x[3].n)",
            "(1, 0, 1, 1)",
        ),
        (
            "self.x = defaultdict(Entry); self.x['y'].waiting.append(Request('a', {'k'})); self.x['x']",
            "(list(self.x), vars(self.x['y'].waiting[0]))",
            "(['y', 'x'], {'txn': 'a', 'keys': {'k'}})",
        ),
    ];
    assert_restored("collections", "", &cases);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_python_list_created_at_import_time_stays_shared_after_state_is_restored() {
    let cases = [
        (
            "self.x = Helper.rows; self.x.append(1)",
            "(self.x is Helper.rows, self.x)",
            "(True, [1])",
        ),
        ("self.x = Helper(); self.x.items.append(1)", "Helper().items", "[1]"),
        ("self.x = LISTS[1]", "self.x is LISTS[1]", "True"),
    ];
    assert_restored("shared", "", &cases);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_restored_python_dict_keeps_its_order_when_the_order_breaks_a_tie() {
    let cases = [
        (
            "self.x = {'b': Noted('', [2]), 'a': Noted('', [1])}",
            "set(self.x.values()).pop().notes",
            "[2]",
        ),
        (
            "self.x = {'b': [Level.LOW], 'a': [Other.FIRST]}",
            "min(self.x.values())[0].name",
            "'LOW'",
        ),
        ("self.x = Counter('ba')", "list(+self.x)", "['b', 'a']"),
    ];
    assert_restored("ties", "", &cases);

    let ranked =
        "class Ranked(namedtuple('Ranked', 'name')):\n    def __lt__(self, other): return False";
    let cases = [
        ("self.x = {'b': Ranked('b'), 'a': Ranked('a')}", "min(self.x.values()).name", "'b'"),
        (
            "self.x = {'b': 0, 'a': 1}; self.y = [Ranked('b'), Ranked('a')]",
            "min(self.y[n] for n in self.x.values()).name",
            "'b'",
        ),
    ];
    assert_restored("ranks", ranked, &cases);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn saving_a_python_value_that_cannot_be_restored_is_an_error() {
    let cases = [
        ("Stack()", "a value of type Stack"),
        ("defaultdict(lambda: src)", "the factory of a defaultdict"),
        ("local()", "a value of the local class Inner"),
        ("{Lock(1), Lock(1)}", "a set of Lock objects"),
        ("QUEUE", "the deque that it shares with global QUEUE"),
        ("Helper.BOX", "the Box that it shares with global Helper.BOX"),
        ("SPACE.box", "the Box that it shares with global SPACE.box"),
        ("LOCK.owner[0]", "the Box that it shares with global LOCK.owner[0]"),
        ("list(BOXES)", "the Box that it shares with global BOXES"),
        ("list(KEYED)", "the Box that it shares with global KEYED"),
        ("PAIR", "the Box that it shares with global PAIR[0]"),
        ("NOTED", "the Noted that it shares with global NOTED"),
        ("SUBKEY", "the Subkey that it shares with global SUBKEY"),
    ];
    let project = Project::new("python", "unsaved");
    for (value, found) in cases {
        let (saved, _) = set_and_see(&project, "", &format!("self.x = {value}"), "0");
        let expected = format!("self.x holds {found}, which cannot be saved; ");
        assert!(saved["error"].as_str().is_some_and(|error| error.contains(&expected)), "{saved}");
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_internal_cache_of_a_python_enum_is_not_saved_as_state() {
    let project = Project::new("python", "flags");
    let set = "self.x = Mode.READ | Mode.WRITE";
    let (saved, _) = set_and_see(&project, "Participant.Mode = Mode", set, "0");
    let variables: Vec<_> = saved["state"].as_object().unwrap().keys().collect();
    assert_eq!(variables, ["state", "x"]);
}
