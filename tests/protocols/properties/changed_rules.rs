//! A changed rule has the same name everywhere, and can be reverted.

use coordinator_engine::{
    registry::ProtocolId,
    scenario::{Draft, Scenario, entry},
    simulate::simulate,
};
use coordinator_explain::{
    rule_sheet::{ChangedRule, RuleChoice, RuleSheet},
    story::Fix,
};

fn chosen(run: &Scenario, choice: &RuleChoice) -> Scenario {
    choice.applied_to(run).draft.build().expect("a choice is valid")
}

#[test]
fn every_rule_choice_selects_a_variant_or_is_listed_as_a_change_that_can_be_reverted() {
    for protocol in ProtocolId::all() {
        let info = protocol.info();
        for variant in info.variants {
            let draft = Draft { options: info.options_of(variant), ..Draft::new(protocol, 3) };
            let Ok(run) = draft.build() else { continue };
            let Some(sheet) = RuleSheet::of(&run) else { continue };
            for line in sheet.lines() {
                for choice in line.choices.iter().filter(|choice| !choice.is_current) {
                    let changed = chosen(&run, choice);
                    let rules = ChangedRule::all(&changed);
                    let is_listed = rules.iter().any(|rule| {
                        (rule.line, rule.is_mistake) == (Some(line.id), choice.is_mistake)
                    });
                    let is_variant =
                        !choice.is_mistake && info.variant_of(&changed.options).id != variant.id;
                    assert!(is_listed || is_variant, "{}: {:?}", variant.id, choice.with);

                    for rule in &rules {
                        let left = ChangedRule::all(&chosen(&changed, &rule.revert));
                        assert!(left.iter().all(|other| other.name != rule.name), "{rule:?}");
                    }
                }
            }
        }
    }
}

#[test]
fn a_mistake_has_the_same_name_in_the_list_of_changed_rules_the_run_title_and_the_fix() {
    let named = ProtocolId::all().flat_map(|protocol| protocol.info().mistakes);
    let unnamed = [
        "3pc-naive-crash",
        "3pc-without-view-rule",
        "3pc-recovered-site-votes",
        "3pc-recovering-coordinator-aborts",
    ];
    for id in named.map(|mistake| mistake.scenario).chain(unnamed) {
        let run = entry(id).expect(id).scenario();
        if RuleSheet::of(&run).is_none() {
            continue;
        }

        let name = ChangedRule::all(&run).remove(0).name;
        assert!(name.chars().count() <= 32, "“{name}” is too long for a chip");
        assert!(
            run.protocol.title(run.options).to_lowercase().contains(&name.to_lowercase()),
            "{id}"
        );
        assert_eq!(Fix::of(&simulate(&run)).expect(id).wrong, name);
    }
}
