use alloc::{format, string::ToString, vec::Vec};

use super::*;

const WITHDRAWAL: &str = "checking = $100; savings = -$20; \
    T1: r(checking for update) r(savings) w(checking = checking - 150 if checking + savings >= 150); \
    T2: w(savings); order: T1 T2 T2";

fn parsed(text: &str) -> Workload {
    Workload::parse(text).unwrap_or_else(|error| panic!("{text}: {error}"))
}

fn last_formula(workload: &Workload) -> &Formula {
    workload.transactions()[0].last().and_then(Statement::formula).expect("T1 ends with a write")
}

/// Returns the formatted values of all keys after the transactions have run one by one.
fn serial_result(text: &str) -> String {
    let workload = parsed(text);
    let mut values = [0; Workload::MAX_KEYS];
    for key in workload.keys() {
        values[usize::from(key.index())] = key.initial();
    }
    for formula in workload.transactions().iter().flatten().filter_map(Statement::formula) {
        values[usize::from(formula.key())] = formula.evaluate(&|key| values[usize::from(key)]);
    }
    let shown = |key: &Key| key.format(values[usize::from(key.index())]);
    workload.keys().iter().map(shown).collect::<Vec<_>>().join(" ")
}

#[test]
fn a_script_has_keys_operations_and_an_order() {
    let workload = parsed(WITHDRAWAL);
    let keys: Vec<_> =
        workload.keys().iter().map(|it| (it.index(), it.name(), it.initial())).collect();
    assert_eq!(keys, [(0, "checking", 100), (1, "savings", -20)]);
    let operations = workload.script().transactions.concat();
    let operations: Vec<_> = operations.iter().map(|it| (it.verb, it.object)).collect();
    assert_eq!(operations, [(2, 0), (0, 1), (1, 0), (1, 1)]);
    assert_eq!(workload.order(), [0, 1, 1]);
    assert_eq!(workload.to_string(), WITHDRAWAL);
    assert_eq!(format!("{workload:#}"), WITHDRAWAL.replace("; ", "\n"));
}

#[test]
fn case_spacing_line_endings_and_displayed_signs_are_accepted() {
    let typed = "\u{feff}ORDER : t1, T2 t2\r\n\r\nR(Checking FOR\tUpdate),r( SAVINGS )\
        W(checking=checking−$150 IF checking+savings≥150)\r\n t2 :w(savings);\u{a0}CHECKING=$ 100, savings = $-20;\r\n";
    assert_eq!(parsed(typed), parsed(WITHDRAWAL));
}

#[test]
fn keys_are_numbered_by_declaration_and_then_by_first_use() {
    for (text, expected) in [
        ("r(b) r(stock) r(x)", &[(0, "x"), (3, "stock"), (7, "b")][..]),
        ("r(b for update); order: T1", &[(7, "b")]),
        ("r(b) r(mine) r(x)", &[(0, "b"), (1, "mine"), (2, "x")]),
        ("r(x) r(b); b = 1; order = 2", &[(0, "b"), (1, "order"), (2, "x")]),
    ] {
        let workload = parsed(text);
        let keys: Vec<_> = workload.keys().iter().map(|it| (it.index(), it.name())).collect();
        assert_eq!(keys, expected, "{text}");
    }
}

#[test]
fn writes_store_their_formula_or_a_default() {
    for (text, expected) in [
        ("r(x) w(x); r(x) w(x)", "$120"),
        ("w(x) w(y); w(y) w(z) w(z)", "$200 $300 $310"),
        ("r(balance) w(balance)", "$110"),
        ("r(balance) w(balance) r(stock) w(stock) w(shipment)", "0 $70 1"),
        ("w(stock) w(balance) w(shipment)", "0 $70 1"),
        ("n = 5; m = 5; r(n) w(n) w(m)", "6 15"),
        ("r(x) w(y = -x + 5 - x + 1)", "$100 −$194"),
        ("r(x) w(x = x - 60 if x >= 60); r(x) w(x = x - 60 if x >= 60)", "$40"),
    ] {
        assert_eq!(serial_result(text), expected, "{text}");
    }
}

#[test]
fn every_comparison_has_its_usual_meaning() {
    for (symbols, expected) in [
        (&["<"][..], [true, false, false]),
        (&["<=", "≤"], [true, true, false]),
        (&["=", "=="], [false, true, false]),
        (&["!=", "<>", "≠"], [true, false, true]),
        (&[">=", "≥"], [false, true, true]),
        (&[">"], [false, false, true]),
    ] {
        for symbol in symbols {
            let workload = parsed(&format!("r(x) w(x = 0 if x {symbol} 5)"));
            let condition = last_formula(&workload).condition().expect("it has one");
            assert_eq!([4, 5, 6].map(|x| condition.holds(&|_| x)), expected, "{symbol}");
            assert_eq!(condition.comparison.symbol(), symbols[0]);
        }
    }
}

#[test]
fn sums_saturate() {
    let workload = parsed("r(x) w(x = -x - x)");
    assert_eq!(last_formula(&workload).evaluate(&|_| i64::MIN), i64::MAX);
    assert_eq!(last_formula(&workload).evaluate(&|_| i64::MAX), i64::MIN);
    assert_eq!(workload.keys()[0].format(i64::MIN), "−$9223372036854775808");
}

#[test]
fn a_formula_is_shown_with_names_or_values() {
    let workload = parsed(WITHDRAWAL);
    let formula = last_formula(&workload);
    let names = "checking − $150 if checking + savings ≥ $150";
    assert_eq!(workload.formula_text(formula, None), names);
    let values = "−$20 − $150 if −$20 + (−$20) ≥ $150";
    assert_eq!(workload.formula_text(formula, Some(&|_| -20)), values);
    assert_eq!(formula.inputs(), [0, 1]);
}

#[test]
fn chosen_reads_become_locking_reads() {
    let workload = parsed("r(x) r(y) w(x); r(y) r(x)");
    let locked = workload.with_reads_for_update(|_, _, key| key == 0);
    assert_eq!(locked, parsed("r(x for update) r(y) w(x); r(y) r(x for update)"));
    assert!(workload.is_plain() && !locked.is_plain());
}

#[test]
fn a_write_that_is_the_first_to_use_its_own_key_is_one_atomic_update() {
    let [read, write, update] = [Operation::READ, Operation::WRITE, Operation::UPDATE];
    for (text, expected) in [
        ("T1: w(n = n + 1)", &[update][..]),
        ("T1: w(n = n - 1 if n > 0)", &[update]),
        ("T1: w(n = 0 if 5 < n)", &[update]),
        ("T1: r(m) w(n = n + m)", &[read, update]),
        ("T1: w(n = n + 1) w(n = n + 1) w(m = n)", &[update, write, write]),
        ("T1: r(n) w(n = n + 1)", &[read, write]),
        ("T1: w(n) w(m = 1)", &[write, write]),
    ] {
        let workload = parsed(text);
        let operations = workload.script().transactions.concat();
        let verbs: Vec<_> = operations.iter().map(|operation| operation.verb).collect();
        assert_eq!(verbs, expected, "{text}");
        assert_eq!(workload.to_string(), text);
    }
    assert!(!parsed("w(x = x + 10)").is_plain());
}

#[test]
fn a_missing_label_leaves_a_script_plain() {
    assert!(parsed("T1: r(x); w(x)").is_plain());
}

#[test]
fn invalid_scripts_are_rejected_with_place_and_reason() {
    for (text, expected) in [
        ("x = 1", "a script needs a transaction"),
        ("x = 1; T1:", "T1 is empty"),
        ("x = 1; T2: r(x)", "expected `T1:`, found `T2:`"),
        ("x = 1; X = 2; r(x)", "the declaration of `X`: the key is declared twice"),
        ("x =; r(x)", "`x`: expected a number such as `100` or `$100` before the end"),
        ("x = y; r(x)", "found `y`"),
        ("x = --1; r(x)", "found `-`"),
        ("x = 1 + 2; r(x)", "expected a semicolon or a new line after the value, found `+`"),
        ("x = 1 T1: r(x)", "expected a semicolon or a new line after the value, found `T1`"),
        ("x = $1,000; r(x)", "`1,000` is not a valid number"),
        ("x = $1.50; r(x)", "`1.50` is not a valid number"),
        ("x = €5; r(x)", "found `€`"),
        ("x = 1000001; r(x)", "write a whole number up to 1000000"),
        ("w(x = 99999999999999999999999999999999)", "`999999999999999999999999` is not"),
        ("= 1; r(x)", "expected a key, found `=`"),
        ("r(größe)", "T1, operation 1: `größe` cannot name a key"),
        ("r(余额)", "`余额` cannot name a key"),
        ("r(💰)", "expected a key, found `💰`"),
        ("r(1st)", "`1st` cannot name a key"),
        ("r(_x)", "`_x` cannot name a key"),
        ("r(seventeen_letters)", "at most 16 ASCII letters"),
        ("r(If)", "`If` is a reserved word"),
        ("r(<b>)", "expected a key, found `<`"),
        ("r()", "expected a key, found `)`"),
        ("r(x", "expected `)` or `for update` before the end of the line"),
        ("r(x))", "T1, operation 2: expected an operation such as `r(x)` or `w(x)`, found `)`"),
        ("read(x)", "found `read`"),
        ("r x", "expected a key in parentheses, found `x`"),
        ("r(x = 1)", "expected `)` or `for update`, found `=`"),
        ("r(x for share)", "expected `update` after `for`, found `share`"),
        ("w(x for update)", "expected `)`, or `=` and a value, found `for`"),
        ("r(x); w(y = x + 1)", "T2, operation 1: the transaction has not read `x` yet: add `r(x)`"),
        ("w(y = y + x)", "or `r(x for update)` if it must not change in between"),
        ("r(x) w(x = 1 if y > 0) r(y)", "has not read `y`"),
        ("r(y) w(x = 1 if y > 0)", "keeps the old value when the condition is false: add `r(x)`"),
        ("r(x) w(x = x * 2)", "expected `+`, `-`, `if` or `)`, found `*`"),
        ("r(x) w(x = x +)", "expected a key or a number, found `)`"),
        ("r(x) w(x = 1 if x)", "expected a comparison such as `>=`, found `)`"),
        ("r(x) w(x = 1 if x > 0 and x < 5)", "expected `+`, `-` or `)`, found `and`"),
        ("w(x = 1 + 1 + 1 + 1 + 1)", "a sum can have at most 4 terms"),
        ("r(a) r(b) r(c) r(d) r(e) r(f) r(g) r(h); r(i)", "`i` exceeds the limit of 8 keys"),
        ("r(k); r(k); r(k); r(k); r(k)", "transaction 5 exceeds the limit of 4"),
        ("r(k) r(k) r(k) r(k) r(k) r(k) r(k) r(k) r(k)", "T1 is too long"),
        ("r(x); order: T2", "`order`: there is no T2: the last transaction is T1"),
        ("r(x); order: T256", "there is no T256"),
        ("r(x); order: T0", "expected a transaction such as `T1`, found `T0`"),
        ("r(x); order: T1 T1 T1", "T1 has too many turns: it can have 2"),
        ("r(x); order: T1; order: T1", "`order`: a script can have only one"),
    ] {
        let error = Workload::parse(text).expect_err(text).to_string();
        assert!(error.contains(expected), "{text}: {error}");
    }
}

#[test]
fn sql_is_answered_with_a_read_and_an_update() {
    for text in [
        "T1: SELECT n FROM t FOR UPDATE; UPDATE t SET n = n + 1; COMMIT",
        "n = 0; update t set n = n + 1",
        "-- Session 1\nBegin;\nselect n::int from t",
        "A: INSERT INTO t (n) VALUES (1)",
        "DELETE FROM t WHERE n = 1",
        "T1: r(n); COMMIT",
    ] {
        let error = Workload::parse(text).expect_err(text).to_string();
        assert!(error.contains("`r(n for update)`, and an update as `w(n = n + 1)`"), "{error}");
    }
    parsed("update = 1; commit=2, select = 3; r(update) w(begin = begin + update)");
}

#[test]
fn other_notations_are_answered_with_what_to_write() {
    for (text, expected) in [
        ("T1: r(x); T2: r(x); T1: w(x)", "T1 has more than one line"),
        ("T2: r(x); T1: r(x); t2: w(x)", "such as `order: T1 T2 T1`"),
        ("r1(x) r2(x) w1(x) c1", "found `r1`: give each transaction a line"),
        ("r(x) commit", "commits after its last operation"),
        ("w(x); ROLLBACK", "make a shard vote NO"),
        ("r(x for share)", "the only locking read is `for update`"),
        ("w(x += 1)", "as in `w(n = n + 1)`"),
        ("w(x--)", "as in `w(n = n + 1)`"),
        ("r(x) w(x = 1 if x > 0 AND x < 5)", "write one comparison after `if`"),
        ("# note: two deposits\nr(x)", "cannot contain a comment"),
        ("r(x) w(x = 1 -- reset\n)", "cannot contain a comment"),
        ("x = 1 // seats\nr(x)", "cannot contain a comment"),
    ] {
        let error = Workload::parse(text).expect_err(text).to_string();
        assert!(error.contains(expected), "{text}: {error}");
    }
}

#[test]
fn no_truncated_or_damaged_script_causes_a_panic() {
    let text = WITHDRAWAL.replace(">=", "≥");
    let mut accepted = 0;
    for (at, _) in text.char_indices() {
        let (start, end) = text.split_at(at);
        let inserted =
            ["é", "−", "$", "(", ":", "=", ",", "9", ";"].map(|it| [start, it, end].concat());
        for damaged in inserted.iter().map(String::as_str).chain([start, end]) {
            if let Ok(workload) = Workload::parse(damaged) {
                assert_eq!(parsed(&workload.to_string()), workload, "{damaged}");
                accepted += 1;
            }
        }
    }
    assert!(accepted > 20, "{accepted}");
}
