use alloc::{format, string::ToString, vec::Vec};

use coordinator_protocols::protocol::Operation;

use super::*;
use crate::{
    registry::ProtocolId,
    scenario::{LIBRARY, Link, Scenario},
    simulate::Random,
};

const DEPOSIT: &str =
    "savings = $100; T1: r(savings for update) w(savings = savings + 10); order: T1 T1";

fn protocol(id: &str) -> ProtocolId {
    ProtocolId::named(id).expect("it is in the registry")
}

fn store(script: &str) -> Draft {
    let draft = Draft::new(protocol("kv"), 2).with_script(script);
    draft.unwrap_or_else(|error| panic!("{script}: {error}"))
}

fn pick<'a>(random: &mut Random, words: &[&'a str]) -> &'a str {
    words[random.below(coordinator_protocols::num::bounded(words.len())) as usize]
}

fn random_sum(random: &mut Random, seen: &[&str]) -> String {
    let operands = [seen, &["0", "7", "$1000000"]].concat();
    let mut sum = [pick(random, &["", "-"]), pick(random, &operands)].concat();
    for _ in 0..random.below(4) {
        sum.extend([pick(random, &[" + ", "-"]), pick(random, &operands)]);
    }
    sum
}

fn random_statement<'a>(random: &mut Random, keys: &[&'a str], seen: &mut Vec<&'a str>) -> String {
    let key = pick(random, keys);
    let statement = match random.below(5) {
        0 => format!("r({key})"),
        1 => format!("r({key} for update)"),
        2 => format!("w({key})"),
        3 if seen.contains(&key) => {
            let [sum, left, right] = [(); 3].map(|()| random_sum(random, seen));
            format!("w({key} = {sum} if {left} {} {right})", pick(random, &["<", "=", "<>", ">="]))
        }
        _ => format!("w({key} = {})", random_sum(random, seen)),
    };
    seen.push(key);
    statement
}

fn random_script(random: &mut Random) -> String {
    let names = ["b", "Balance", "stock", "x", "order", "t1", "w", "sixteen_letters_"];
    let keys = &names[..=random.below(8) as usize];
    let (mut lines, mut turns) = (Vec::new(), Vec::new());
    for key in keys.iter().rev().take(random.below(3) as usize) {
        lines.push(format!("{key} = {}", pick(random, &["0", "-3", "$100", "-$1000000"])));
    }
    for number in 1..=1 + random.below(4) {
        let (mut seen, count) = (Vec::new(), 1 + random.below(8));
        let words: Vec<_> = (0..count).map(|_| random_statement(random, keys, &mut seen)).collect();
        lines.push(format!("T{number}: {}", words.join(" ")));
        for _ in 0..random.below(count + 2) {
            let place = random.below(coordinator_protocols::num::bounded(turns.len() + 1));
            turns.insert(place as usize, format!("T{number}"));
        }
    }
    lines.push(format!("order: {}", turns.join(" ")));
    lines.join(pick(random, &[";", "\n", "\r\n"]))
}

#[test]
#[cfg_attr(playground, ignore)]
fn random_workloads_survive_text_json_and_links() {
    for seed in 0..200 {
        let script = random_script(&mut Random::new(seed));
        let scenario = store(&script).build().expect("it is valid");
        let (text, code) = (scenario.to_text(), Link::new(scenario.clone()).code());
        assert!(!text.contains("program") && !scenario.to_json().contains("program"));
        for copy in [
            Scenario::from_text_without_program(&text).expect(&script),
            Scenario::from_json(&scenario.to_json()).expect(&script),
            Link::parse_without_program(&code).expect(&script).scenario,
        ] {
            assert_eq!(copy, scenario, "{script}");
            assert_eq!(Workload::of(&copy.setup()), Workload::parse(&script).ok(), "{script}");
        }
    }
}

#[test]
fn a_workload_is_not_a_users_code() {
    let (draft, other) = (store(DEPOSIT), store(&DEPOSIT.replace("10)", "20)")));
    assert!(draft.workload.is_some() && draft.program.is_none() && draft.is_built_in());
    assert_eq!(draft.info().id, "kv");
    let setup = draft.setup();
    assert!(setup.program.is_none() && setup.is_built_in());
    assert_eq!(setup.key_name(0), "savings");
    assert_ne!(setup, other.setup());
}

#[test]
fn a_script_without_values_has_no_workload() {
    let plain = store("T1: r(x) w(stock)");
    assert_eq!(plain.workload, None);
    assert_eq!(plain.setup().key_name(3), "stock");
    assert_eq!(store("r( x )w(stock); order:"), plain);
    assert_eq!(store(DEPOSIT).with_script("r(x) w(stock)"), Ok(plain));
}

#[test]
fn adding_and_removing_an_order_keeps_keys_shards_and_values() {
    let stores = LIBRARY.iter().map(|it| it.scenario().draft()).filter(Draft::takes_workload);
    let mut plain = 0;
    for draft in stores {
        let workload = Workload::of(&draft.setup()).expect("a store has one");
        let ordered = workload.with_order(&[0]).expect("there is a T1");
        let text = draft.clone().with_workload(ordered).expect("it takes one").script_text();
        let read = store(&text.expect("it has a script"));
        assert_eq!(read.script, draft.script);
        let restored = Workload::of(&read.setup()).expect("a store has one");
        assert_eq!(restored.with_order(workload.order()).as_ref(), Ok(&workload));
        plain += usize::from(draft.workload.is_none());
        assert_eq!(draft.clone().with_workload(workload), Ok(draft));
    }
    assert!(plain > 5);
}

#[test]
fn every_built_in_store_has_the_keys_and_limits_of_workloads() {
    for info in ProtocolId::all().filter_map(|it| it.info().script) {
        let setup = store("r(x)").setup();
        assert_eq!(info.objects, (0..8).map(|key| setup.key_name(key)).collect::<Vec<_>>());
        assert_eq!(info.verbs, ["r", "w"]);
        assert_eq!(info.transactions, Workload::MAX_TRANSACTIONS);
        assert_eq!(info.operations, Workload::MAX_STATEMENTS);
    }
}

#[test]
fn a_workload_is_carried_only_to_built_in_stores() {
    let draft = store(DEPOSIT);
    for protocol in ProtocolId::all() {
        let carried = draft.carried_to(protocol).build().expect("it is valid");
        let expected = protocol.info().script.map(|_| DEPOSIT);
        assert_eq!(carried.script_text().as_deref(), expected, "{}", protocol.info().id);
    }
}

#[test]
fn a_script_must_agree_with_its_workload() {
    let error = |draft: Draft| draft.build().expect_err("it is invalid").to_string();
    let mut longer = store(DEPOSIT);
    longer.script.transactions[0].push(Operation { verb: 0, object: 0 });
    assert!(error(longer).contains("differs from the script with values"));
    assert!(error(Draft { workload: None, ..store(DEPOSIT) }).contains("unknown verb `number 2`"));
    for protocol in [protocol("2pc"), ProtocolId::LAB, ProtocolId::EXTERNAL] {
        let why = error(Draft { protocol, ..store(DEPOSIT) });
        assert!(why.starts_with("only the built-in stores take"), "{why}");
    }
}

#[test]
fn files_report_where_a_script_is_wrong() {
    let scenario = store(DEPOSIT).build().expect("it is valid");
    let json = Scenario::from_json(&scenario.to_json().replace("+ 10", "* 2"));
    let why = json.expect_err("there are no products").to_string();
    assert!(why.starts_with("`script`: T1, operation 2: expected `+`"), "{why}");
    for line in ["T2: r(x)", "Order: T1", "x = $5", "x = 5; T1: r(x)"] {
        let text = Scenario::from_text(&format!("protocol: kv\nscript: T1: r(x)\n{line}\n"));
        let why = text.expect_err(line).to_string();
        assert!(why.starts_with("line 3") && why.contains("on the `script:` line"), "{why}");
    }
}
