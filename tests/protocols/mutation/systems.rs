//! Generates the systems on which the search is tested: built-in protocols with any options, and small Lab programs.

use std::fmt::Write;

use coordinator_engine::{program::Program, registry::ProtocolId, scenario::Draft};
use coordinator_protocols::protocol::OptionKind;

use crate::random::Random;

/// The number of states of each role of a program.
const STATES: u16 = 4;

/// Returns a small run of a built-in protocol. Its options include the mistakes and the shared machines.
pub(crate) fn built_in(random: &mut Random) -> Draft {
    let protocols = ProtocolId::all().filter(|protocol| !protocol.takes_program());
    // Two-phase commit has the most options, and the smallest searches.
    let protocols = protocols.chain([coordinator_tests::protocol("2pc"); 3]);
    let protocol = random.pick(protocols).expect("there are protocols");
    let info = protocol.info();
    let is_large = !info.small_search.is_empty();

    loop {
        let size = if random.one_in(if is_large { 2 } else { 6 }) { 1 } else { 2 };
        let mut draft = Draft::new(protocol, size);
        for (place, option) in info.options.iter().enumerate() {
            let value = match option.kind {
                OptionKind::Choice(_) if random.one_in(3) => continue,
                OptionKind::Choice(choices) => random.pick((0..).take(choices.len())),
                OptionKind::Number { least, .. } if random.one_in(4) => Some(least + 1),
                OptionKind::Number { least, .. } => Some(least),
            };
            draft.options.set(place, value.expect("an option has a value"));
        }

        if draft.clone().build().is_ok() {
            return draft;
        }
    }
}

/// Returns a run of a random program with two workers. Each handler moves to a later state, so every run ends.
pub(crate) fn program(random: &mut Random) -> Draft {
    let is_saga = random.one_in(2);
    let mut writer = Writer { random, is_saga, is_worker: false };

    let mut source = String::from(if is_saga { SAGA } else { COMMIT });
    source += &writer.role();
    writer.is_worker = true;
    source += &writer.role();

    let program = Program::parse(&source).unwrap_or_else(|errors| panic!("{errors:?}\n{source}"));
    Draft::of_program(&program, 2)
}

const COMMIT: &str = "lab 1\nprotocol \"Random\"\njudge commit
messages { A: voting; B: vote yes }
records { did: prepare; undid: decision }\n";
const SAGA: &str = "lab 1\nprotocol \"Random\"\njudge saga
messages { A, B: forward }
records {
  did(n: number): applies; undid(n: number): compensates; tomb(n: number): settles
  hold(n: number): reserves; free(n: number): releases
}\n";

/// Writes one role of a program.
struct Writer<'a> {
    random: &'a mut Random,
    is_saga: bool,
    is_worker: bool,
}

impl Writer<'_> {
    fn one_of(&mut self, texts: &[&'static str]) -> &'static str {
        self.random.pick(texts).expect("there are texts")
    }

    /// Returns the names of the leader's and the workers' roles.
    const fn names(&self) -> [&'static str; 2] {
        if self.is_saga { ["orchestrator", "service"] } else { ["coordinator", "participant"] }
    }

    fn role(&mut self) -> String {
        let name = self.names()[usize::from(self.is_worker)];
        let states: Vec<_> = (1..STATES).map(|it| format!("S{it}: {}", self.meaning())).collect();
        let mut text =
            format!("role {name} {{\n  states {{ S0: undecided; {} }}\n", states.join("; "));
        writeln!(text, "  timer t awaits {{}}\n  on start {}", self.body(0))
            .expect("it is a string");

        let work = if self.is_saga {
            ["step done", "step refused"]
        } else {
            ["prepare yes", "prepare no"]
        };
        let work = work.into_iter().filter(|_| self.is_worker);
        let inputs: Vec<_> = ["A", "B", "timeout t"].into_iter().chain(work).collect();
        for state in 0..STATES - 1 {
            for input in &inputs {
                if !self.random.one_in(3) {
                    let body = self.body(state + 1);
                    writeln!(text, "  on {input} in S{state} {body}").expect("it is a string");
                }
            }
        }
        format!("{text}  on boot when log has did {}\n}}\n", self.body(2))
    }

    fn meaning(&mut self) -> &'static str {
        let (commit, abort) = ("decided commit", "decided abort");
        self.one_of(&match (self.is_saga, self.is_worker) {
            (true, true) => ["undecided"; 4],
            (true, false) => ["undecided", "undecided", commit, abort],
            (false, true) => ["undecided", "in doubt, locks", commit, abort],
            (false, false) => ["undecided", "decided commit, presumes abort", commit, abort],
        })
    }

    /// Returns up to three effects, and a move to the state `earliest` or the one after it.
    fn body(&mut self, earliest: u16) -> String {
        let effects: String = (0..self.random.below(4)).map(|_| self.effect() + "; ").collect();
        let state = (earliest + u16::from(self.random.one_in(3))).min(STATES - 1);
        format!("{{ {effects}goto S{state} }}")
    }

    fn effect(&mut self) -> String {
        let own = "count(before(me, services))";
        let step = self.one_of(&if self.is_worker { [own, own, "0"] } else { ["0", "0", "1"] });
        let record = if self.is_saga {
            format!("{}({step})", self.one_of(&["did", "did", "undid", "tomb", "hold", "free"]))
        } else {
            self.one_of(&["did", "undid"]).into()
        };

        match self.random.below(9) {
            0 | 1 => format!("force {record}"),
            2 => format!("append {record}"),
            3 => "arm t".into(),
            4 | 5 if self.is_worker && self.is_saga => {
                format!("perform {}({step})", self.one_of(&["step", "step", "compensate"]))
            }
            4 | 5 if self.is_worker => "perform prepare".into(),
            _ => format!("send {} to {}", self.one_of(&["A", "B"]), self.recipients()),
        }
    }

    fn recipients(&mut self) -> String {
        let [leader, worker] = self.names();
        match (self.is_worker, self.random.one_in(3)) {
            (true, true) => format!("{worker}s - me"),
            (true, false) => leader.into(),
            (false, true) => format!("last({worker}s)"),
            (false, false) => format!("{worker}s"),
        }
    }
}
