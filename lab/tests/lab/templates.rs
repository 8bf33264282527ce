//! The texts that one begins with are in order.

use coordinator_lab::{TEMPLATES, format};

use crate::{program, template, told};

#[test]
fn every_template_is_read_without_a_complaint() {
    for template in TEMPLATES {
        let program = program(template.source);
        assert_eq!(program.name(), template.name);
        assert_eq!(told(program.warnings()), [""; 0], "{}", template.id);
    }
}

#[test]
fn the_models_of_production_systems_are_shorter_than_two_phase_commit() {
    let length = |id| template(id).lines().count();
    for id in ["percolator", "percolator-bug", "parallel-commits", "parallel-commits-bug"] {
        assert!(length(id) < length("2pc"), "{id}");
    }
}

/// The lesson relies on this, so a change to a correct template must be repeated in its copy.
#[test]
fn a_planted_bug_changes_only_a_few_lines() {
    let code = |id| template(id).lines().skip_while(|line| *line != "judge commit");
    let only_in = |one, other| code(one).filter(|line| code(other).all(|it| it != *line)).count();
    for (correct, planted) in [
        ("percolator", "percolator-bug"),
        ("parallel-commits", "parallel-commits-bug"),
        ("last-resource", "last-resource-bug"),
    ] {
        let changed = only_in(correct, planted) + only_in(planted, correct);
        assert!((1..=6).contains(&changed), "{planted} differs in {changed} lines");
    }
}

#[test]
fn every_template_is_in_the_one_style() {
    for template in TEMPLATES {
        let formatted = format(template.source).expect("a template has no errors");
        for (line, (formatted, written)) in
            formatted.lines().zip(template.source.lines()).enumerate()
        {
            assert_eq!(formatted, written, "{}:{}", template.id, line + 1);
        }
        assert_eq!(formatted, template.source);
    }
}
