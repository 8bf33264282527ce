//! Rewrites that preserve the behaviour of a program: its messages, local work and decisions stay the same.

use super::outline::{
    Block, Head, Line, Outline, declare, each_block, each_block_of, section, states,
};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Spelling {
    /// Each `goto` is as early in its block as it can be.
    GotoFirst,
    GotoLast,
    /// Each `goto` passes through an undecided state first.
    ExtraState,
    /// Each decided state is left at once, for a copy that is `not involved`.
    NeutralEnd,
    NeutralEndInFirstRole,
    NeutralEndOnBoot,
    /// Each block that writes and changes the state ends with one more record.
    ExtraRecord,
    /// Each `goto` has its own copy of its state.
    Split,
    /// States with equal attributes are one state, and a variable tells them apart.
    Merge,
    /// A handler that stays in its only state says so.
    Stay,
    /// A restart enters the first state by `goto`, which needs a record in the log.
    ExplicitBoot,
    /// Every state has another name, and the first undecided one is called RECOVERING.
    Rename,
}

impl Spelling {
    pub(super) const ALL: [Self; 12] = [
        Self::GotoFirst,
        Self::GotoLast,
        Self::ExtraState,
        Self::NeutralEnd,
        Self::NeutralEndInFirstRole,
        Self::NeutralEndOnBoot,
        Self::ExtraRecord,
        Self::Split,
        Self::Merge,
        Self::Stay,
        Self::ExplicitBoot,
        Self::Rename,
    ];

    pub(super) fn of(self, original: &Outline) -> Outline {
        let mut program = original.clone();
        if matches!(self, Self::ExtraRecord | Self::ExplicitBoot) {
            section(&mut program.0, "records").push(Line::new("remark: progress"));
        }

        for (number, role) in program.roles().enumerate() {
            match self {
                Self::GotoFirst => move_gotos(role, earliest),
                Self::GotoLast => move_gotos(role, latest),
                Self::ExtraState => add_state(role),
                Self::NeutralEndInFirstRole if number > 0 => {}
                Self::NeutralEnd | Self::NeutralEndInFirstRole => {
                    end_neutral(role, &["on ", "fn "]);
                }
                Self::NeutralEndOnBoot => end_neutral(role, &["on boot"]),
                Self::ExtraRecord => add_record(role),
                Self::Split => split(role),
                Self::Merge => merge(role),
                Self::Stay => stay(role),
                Self::ExplicitBoot => boot_explicitly(role),
                Self::Rename => rename(role),
            }
        }
        program
    }
}

/// Replaces `log ends with` by `log has`, newest record first, so that an extra record changes no restart.
pub(super) fn ignore_last_record(program: &mut Outline) {
    const NEWEST_FIRST: &str = "completed compensated cancelled compensating cancelling confirming \
        executing trying undid tombstone released fenced confirmed refused did reserved";

    let age = |handler: &Line| {
        let (_, rest) = handler.text.split_once("log ends with ")?;
        let record = rest.split(['(', ' ']).next()?;
        Some(NEWEST_FIRST.split(' ').position(|it| it == record).expect("the list is complete"))
    };
    for role in program.roles() {
        role.sort_by_key(age);
        for line in role {
            line.text = line.text.replace("log ends with", "log has");
        }
    }
}

/// Replaces each `goto` of a block by the lines that `lines` returns for its state.
fn replace_gotos(block: &mut Block, mut lines: impl FnMut(&str) -> Vec<String>) {
    for line in std::mem::take(block) {
        match line.target() {
            Some(state) => block.extend(lines(state).into_iter().map(Line::new)),
            None => block.push(line),
        }
    }
}

fn edit_heads(role: &mut Block, mut edit: impl FnMut(&mut Head)) {
    for handler in role.iter_mut().filter(|line| line.is_handler()) {
        let mut head = Head::of(handler);
        edit(&mut head);
        handler.text = head.to_string();
    }
}

/// Adds a state that reacts to every input as `original` does.
fn add_copy(role: &mut Block, original: &str, copy: &str, attributes: &str) {
    declare(role, (copy.into(), attributes.into()));
    edit_heads(role, |head| {
        if head.states.iter().any(|state| state == original) {
            head.states.push(copy.into());
        }
    });
}

fn move_gotos(role: &mut Block, destination: fn(&Block, usize, &Block) -> usize) {
    let original = role.clone();
    each_block(role, &mut |block| {
        let places = |block: &Block| -> Vec<usize> {
            (0..block.len()).filter(|place| block[*place].target().is_some()).collect()
        };
        for number in 0..places(block).len() {
            let place = places(block)[number];
            let line = block.remove(place);
            block.insert(destination(block, place, &original), line);
        }
    });
}

fn is_else(block: &Block, place: usize) -> bool {
    block.get(place).is_some_and(|line| line.text.starts_with("else"))
}

fn earliest(block: &Block, mut place: usize, role: &Block) -> usize {
    while place > 0 && !block[place - 1].changes_state(role) {
        place -= 1;
    }
    while is_else(block, place) {
        place += 1;
    }
    place
}

fn latest(block: &Block, mut place: usize, role: &Block) -> usize {
    while place < block.len() && !block[place].changes_state(role) {
        place += 1;
    }
    while is_else(block, place) {
        place -= 1;
    }
    place
}

fn add_state(role: &mut Block) {
    declare(role, ("VIA".into(), "undecided".into()));
    each_block(role, &mut |block| {
        replace_gotos(block, |state| vec!["goto VIA".into(), format!("goto {state}")]);
    });
}

/// Rewrites the handlers and functions whose first line has one of these beginnings.
fn end_neutral(role: &mut Block, beginnings: &[&str]) {
    for (name, attributes) in states(role) {
        let neutral = attributes
            .replace("decided commit", "not involved")
            .replace("decided abort", "not involved");
        if neutral == attributes {
            continue;
        }

        let copy = format!("{name}-OVER");
        add_copy(role, &name, &copy, &neutral);
        let mut leave = |block: &mut Block| {
            // A READ voter that leaves a decided state has only overwritten a default.
            if block.iter().any(|line| line.text.starts_with("send READ ")) {
                return;
            }
            replace_gotos(block, |state| {
                let extra = (state == name).then(|| format!("goto {copy}"));
                [format!("goto {state}")].into_iter().chain(extra).collect()
            });
        };
        for line in role.iter_mut() {
            if beginnings.iter().any(|beginning| line.text.starts_with(beginning)) {
                each_block_of(line, &mut leave);
            }
        }
    }
}

fn add_record(role: &mut Block) {
    each_block(role, &mut |block| {
        let writes =
            |line: &Line| line.text.starts_with("force ") || line.text.starts_with("append ");
        if block.iter().any(writes) && block.iter().any(|line| line.target().is_some()) {
            block.push(Line::new("append remark"));
        }
    });
}

fn split(role: &mut Block) {
    let mut copies: Vec<(String, String)> = Vec::new();
    each_block(role, &mut |block| {
        replace_gotos(block, |state| {
            let copy = format!("{state}-N{}", copies.len());
            copies.push((state.into(), copy.clone()));
            vec![format!("goto {copy}")]
        });
    });

    let declared = states(role);
    for (original, copy) in copies {
        let (_, attributes) =
            declared.iter().find(|(name, _)| *name == original).expect("the state is declared");
        add_copy(role, &original, &copy, attributes);
    }
}

fn merge(role: &mut Block) {
    let declared = states(role);
    let number = |state: &str| {
        declared.iter().position(|(name, _)| name == state).expect("the state is declared")
    };
    let merged = |state: &str| {
        let (_, attributes) = &declared[number(state)];
        declared
            .iter()
            .find(|(_, other)| other == attributes)
            .expect("the state is declared")
            .0
            .clone()
    };

    each_block(role, &mut |block| {
        replace_gotos(block, |state| {
            vec![format!("phase = {}", number(state)), format!("goto {}", merged(state))]
        });
    });
    for handler in role.iter_mut().filter(|line| line.is_handler()) {
        let Head { inputs, states, guard } = Head::of(handler);
        if states.is_empty() {
            continue;
        }
        let tests: Vec<_> = states.iter().map(|it| format!("phase == {}", number(it))).collect();
        let guard = guard.map_or_else(String::new, |guard| format!(" and ({guard})"));
        let inputs = inputs.replace("ignore ", "on ");
        handler.text = format!("{inputs} when ({}){guard}", tests.join(" or "));
        handler.block.get_or_insert_default();
    }

    section(role, "states").clear();
    for state in declared.iter().filter(|(name, _)| merged(name) == *name) {
        declare(role, state.clone());
    }
    role.insert(1, Line::new("var phase = 0"));
}

fn stay(role: &mut Block) {
    let original = role.clone();
    for handler in role.iter_mut().filter(|line| line.is_handler()) {
        if let [only] = &Head::of(handler).states[..]
            && !handler.changes_state(&original)
            && let Some(block) = &mut handler.block
        {
            block.push(Line::new(format!("goto {only}")));
        }
    }
}

fn boot_explicitly(role: &mut Block) {
    let (first, _) = states(role).remove(0);
    let Some(start) = role.iter_mut().find(|line| line.text.starts_with("on start")) else {
        return;
    };
    start.block.get_or_insert_default().insert(0, Line::new("append remark"));
    let block = Some(vec![Line::new(format!("goto {first}"))]);
    role.push(Line { text: "on boot".into(), block });
}

fn rename(role: &mut Block) {
    let declared = states(role);
    let undecided = declared.iter().position(|(_, it)| it.starts_with("undecided"));
    let renamed = |state: &str| {
        let number =
            declared.iter().position(|(name, _)| name == state).expect("the state is declared");
        if Some(number) == undecided { "RECOVERING".into() } else { format!("Q{number}") }
    };

    each_block(role, &mut |block| {
        replace_gotos(block, |state| vec![format!("goto {}", renamed(state))]);
    });
    edit_heads(role, |head| head.states = head.states.iter().map(|it| renamed(it)).collect());
    section(role, "states").clear();
    for (name, attributes) in &declared {
        declare(role, (renamed(name), attributes.clone()));
    }
}
