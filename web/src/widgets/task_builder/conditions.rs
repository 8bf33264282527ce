//! Adds and removes the conditions of a goal. This edits the goal's text, which need not parse yet.

const AND: &str = " and ";
const OR: &str = " or ";

/// Returns whether `condition` is one of the conjuncts of `goal`.
pub(super) fn contains(goal: &str, condition: &str) -> bool {
    conjuncts(goal).iter().any(|conjunct| conjunct == condition)
}

/// Returns `goal` without `condition` if it [contains] it, and otherwise with it.
pub(super) fn toggled(goal: &str, condition: &str) -> String {
    let mut all = conjuncts(goal);
    if contains(goal, condition) {
        all.retain(|conjunct| conjunct != condition);
    } else {
        all.push(condition.into());
    }
    all.join(AND)
}

/// Returns the conjuncts of a goal. A disjunction gets parentheses, because `and` binds more
/// tightly.
fn conjuncts(goal: &str) -> Vec<String> {
    if operands(goal, OR).len() > 1 {
        return vec![format!("({})", goal.trim())];
    }
    operands(goal, AND).into_iter().map(str::to_owned).collect()
}

/// Splits a goal at each `operator` outside parentheses.
fn operands<'a>(goal: &'a str, operator: &str) -> Vec<&'a str> {
    let mut all = Vec::new();
    let mut start = 0;
    for (end, _) in goal.match_indices(operator) {
        let operand = &goal[start..end];
        if operand.matches('(').count() == operand.matches(')').count() {
            all.push(operand.trim());
            start = end + operator.len();
        }
    }

    all.push(goal[start..].trim());
    all.retain(|operand| !operand.is_empty());
    all
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn toggling_twice_restores_the_goal() {
        for goal in ["", "up(C)", "not violated", "not (up(C) and violated and up(p1))"] {
            let added = toggled(goal, "violated");
            assert!(contains(&added, "violated"), "{added}");
            assert_eq!(toggled(&added, "violated"), goal);
        }
    }

    #[test]
    fn every_copy_of_a_condition_is_removed() {
        assert_eq!(toggled("violated and up(C) and violated", "violated"), "up(C)");
    }

    #[test]
    fn a_condition_applies_to_both_sides_of_a_disjunction() {
        assert_eq!(toggled("blocked or violated", "up(C)"), "(blocked or violated) and up(C)");
    }
}
