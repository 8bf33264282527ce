//! `Program::attempt_horizon`, tested against the evaluator.

use coordinator_lab::{Context, Effect, Input, Outbox, Program, Role};

use crate::program;

const PROCESSES: u8 = 3;

fn with(members: &str) -> Program {
    program(&format!(
        "lab 1 protocol \"H\" judge saga messages {{ M(n: number): forward }}
        role service {{
          states {{ A; B }}
          var limit = 2; var twice = limit * 2; var changing = 0
          timer t awaits all; timer u awaits all; timer v awaits all
          on start {{ changing = 9 }}
          fn compare(a: number, b: number) {{ if a < b {{ goto B }} }}
          {members}
        }}"
    ))
}

/// Asserts the horizon of `t`, and that every later attempt really has the same result.
fn assert_horizon(members: &str, expected: u8) {
    let program = with(members);
    assert_eq!(program.attempt_horizon(0, PROCESSES), expected, "{members}");
    let context = Context::new(0).play(Role::Service, (0..PROCESSES).collect());
    let result = |attempt| {
        let mut out = Outbox::new();
        let mut node = program.boot(&context, &[], &mut out);
        program.step(&context, &mut node, Input::Timeout { timer: 0, attempt }, &mut out);
        for emitted in &mut out {
            if let Effect::Arm { timer, attempt } = &mut emitted.effect {
                *attempt = program.attempt_horizon(*timer, PROCESSES).min(*attempt);
            }
        }
        (node, out)
    };
    for attempt in expected..=u8::MAX {
        assert_eq!(result(attempt), result(expected), "{members}");
    }
}

#[test]
fn a_comparison_bounds_the_horizon() {
    for (operator, left, right) in
        [("<", 3, 4), ("<=", 4, 3), (">", 4, 3), (">=", 3, 4), ("==", 4, 4), ("!=", 4, 4)]
    {
        assert_horizon(&format!("on timeout t when attempt {operator} 3 {{ goto B }}"), left);
        assert_horizon(
            &format!("on timeout t {{ if not (3 {operator} attempt) {{ goto B }} }}"),
            right,
        );
    }
}

#[test]
fn bounds_pass_through_constants_locals_and_calls() {
    for (body, expected) in [
        ("arm t again", 1),
        ("if attempt == 0 { goto B }", 1),
        ("compare(attempt, twice + 1)", 5),
        ("compare(attempt, count(all) * 2)", 6),
        ("compare(attempt, 7 - changing)", 7),
        ("let a = attempt + 1; let b = limit; for p in all { compare(a, b) }", 2),
    ] {
        assert_horizon(&format!("on timeout t {{ {body} }}"), expected);
    }
}

#[test]
fn any_other_use_counts_to_the_end() {
    for body in [
        "changing = attempt",
        "send M(attempt) to me",
        "perform step(attempt)",
        "let p = nth(all, attempt)",
        "let underflow = 5 - attempt",
        "let overflow = attempt + 65500",
        "compare(attempt, changing)",
        "compare(attempt, 1000)",
        "compare(attempt + attempt, attempt + 9)",
        "let b = 1; for p in all { compare(attempt, b); b += 5 }",
        "let a = 0; if true { a = attempt }; compare(a, 9)",
    ] {
        assert_horizon(&format!("on timeout t {{ {body} }}"), 255);
    }
}

#[test]
fn arming_again_carries_the_attempt_into_another_timer() {
    let others = "on timeout u { arm v again }; on timeout v { compare(attempt, 6); arm t again }";
    assert_horizon(&format!("on timeout t {{ arm u again }}; {others}"), 4);
    assert_horizon(&format!("on timeout t {{ arm u }}; {others}"), 1);
}

#[test]
fn exponentially_many_calls_are_not_all_visited() {
    let function = |n| format!("fn f{n}() {{ {} }}\n", format!("f{}();", n + 1).repeat(100));
    let functions: Vec<String> = (0..6).map(function).collect();
    let program = with(&(functions.concat() + "fn f6() {}; on timeout t { f0() }"));
    assert_eq!(program.attempt_horizon(0, PROCESSES), 255);
}
