//! Caveats about data: their acceptances, their limits, and their way through fixes and links.

use coordinator_saga::{
    Acceptance, Assumptions, Attachment, CaveatKind, CheckVerdict, Format, MachineReview, SarifLog,
    Settings, Verdict, markdown, read, suggest_fixes,
};
use serde_json::{Value, json};

use crate::confirmed::{fix_all, review};
use crate::{reads::sample, reviewed};

fn parsed(name: &str) -> Value {
    serde_json::from_str(&sample(name)).unwrap()
}

fn checked(definition: &Value) -> MachineReview {
    reviewed(definition, &Assumptions::default())
}

/// Returns the kinds of the open caveats of a saga that passes if it has none.
#[track_caller]
fn kinds(definition: &Value) -> Vec<CaveatKind> {
    let own = checked(definition);
    assert!(own.has_caveats() || own.verdict == Verdict::Passed, "{own:?}");
    assert_eq!(own.verdict == Verdict::Passed, own.caveats.is_empty(), "{own:?}");
    own.caveats.iter().map(|it| it.kind).collect()
}

fn payload<'a>(definition: &'a mut Value, state: &str) -> &'a mut Value {
    let state = &mut definition["States"][state];
    let key = if state.get("Arguments").is_some() { "Arguments" } else { "Parameters" };
    &mut state[key]["Payload"]
}

/// Puts some states between `ReserveSeat` and `ChargeCard`.
fn insert(definition: &mut Value, states: impl IntoIterator<Item = Value>) {
    let mut previous = "ReserveSeat".to_owned();
    for (index, state) in states.into_iter().enumerate() {
        let name = format!("Between{index}");
        definition["States"][&previous]["Next"] = json!(name);
        definition["States"][&name] = state;
        previous = name;
    }
    definition["States"][&previous]["Next"] = json!("ChargeCard");
}

fn accepting(state: &str, field: &str) -> Assumptions {
    let entry =
        json!({ "kind": "rollback-input", "tasks": [state], "field": field, "reason": "Checked" });
    Assumptions::parse(
        &json!({ "version": 1, "accepted": { "StateMachine": [entry] } }).to_string(),
    )
    .unwrap()
}

#[test]
fn an_acceptance_covers_one_field_of_one_state() {
    let mut definition = parsed("misspelt-input");
    let mut saved = accepting("RefundCard", "$.ticketID");
    let comparison = reviewed(&definition, &saved).caveats.remove(0);
    assert_eq!(comparison.kind, CaveatKind::OtherValue);
    let mut acceptance = comparison.acceptance.unwrap();
    acceptance.reason = "Checked".into();
    saved.accept("StateMachine", acceptance);
    let own = reviewed(&definition, &saved);
    assert!(!own.has_caveats() && own.warnings.is_empty(), "{own:?}");
    assert_eq!(own.accepted_caveats[0].acceptance.as_ref().unwrap().reason, "Checked");

    payload(&mut definition, "RefundCard")["card.$"] = json!("$.card");
    payload(&mut definition, "ReleaseSeat")["ticketId.$"] = json!("$.ticketID");
    let open = reviewed(&definition, &saved).caveats;
    let open: Vec<_> = open.iter().map(|it| it.message.split(" from").next().unwrap()).collect();
    assert_eq!(open, ["`RefundCard` reads `$.card`", "`ReleaseSeat` reads `$.ticketID`"]);

    let mut constant = parsed("sound");
    *payload(&mut constant, "RefundCard") = json!({ "ticketId": "$.ticketID" });
    assert!(reviewed(&constant, &saved).has_caveats());

    let unused = reviewed(&parsed("sound"), &saved).warnings;
    assert!(unused[0].contains("field: \"$.ticketID\"` matches no caveat"), "{unused:?}");
}

#[test]
fn the_acceptance_of_a_caveat_is_saved_and_revoked_and_hides_no_defect() {
    let mut acceptance = checked(&parsed("misspelt-input")).caveats.remove(0).acceptance.unwrap();
    acceptance.reason = "Checked".into();
    let mut saved = Assumptions::default();
    saved.accept("StateMachine", acceptance.clone());
    assert_eq!(saved, accepting("RefundCard", "$.ticketID"));
    assert_eq!(Assumptions::parse(&saved.to_yaml()).unwrap(), saved);
    assert_eq!(serde_json::from_value::<Assumptions>(json!(saved)).unwrap(), saved);
    saved.revoke("StateMachine", &acceptance);
    assert!(saved.is_empty());

    let broken = parsed("branch-result");
    let mut disguised = checked(&broken).acceptance(0, "Checked").unwrap();
    disguised.field = Some("$.first[0].seat".into());
    saved.accept("StateMachine", disguised);
    assert_eq!(reviewed(&broken, &saved).verdict, Verdict::Defects);
}

#[test]
fn a_reached_limit_cannot_be_accepted() {
    let mut definition = parsed("sound");
    let wrap = json!({ "Type": "Pass", "Parameters": { "a.$": "$.a" }, "ResultPath": "$.a" });
    let start = json!({ "Type": "Pass", "Result": { "b": 1 }, "ResultPath": "$.a" });
    insert(&mut definition, [start].into_iter().chain(std::iter::repeat_n(wrap, 20)));
    let deep = format!("${}", ".a".repeat(17));
    payload(&mut definition, "ChargeCard")["deep.$"] = json!(deep);

    let own = reviewed(&definition, &accepting("ChargeCard", &deep));
    assert!(own.has_caveats(), "{own:?}");
    assert!(own.caveats.iter().all(|it| it.kind == CaveatKind::Limit && it.acceptance.is_none()));
}

#[test]
fn a_read_matters_only_if_its_failure_can_leave_a_step_applied() {
    let mut definition = parsed("sound");
    let query = |next| json!({ "Type": "Pass", "InputPath": "$.unknown", "ResultPath": "$.copy", "Next": next });
    definition["States"]["ReleaseSeat"]["Next"] = json!("Report");
    definition["States"]["Report"] = query("Failed");
    let own = checked(&definition);
    assert!(own.caveats.is_empty() && own.assumed_fields.unwrap().contains("`$.unknown`"));

    definition["States"]["RefundCard"]["Next"] = json!("Early");
    definition["States"]["Early"] = query("ReleaseSeat");
    assert_eq!(kinds(&definition), [CaveatKind::RollbackInput]);
}

#[test]
fn a_test_for_presence_establishes_a_field_on_its_branch_only() {
    let mut definition = parsed("sound");
    let rule = json!({ "Variable": "$.note", "IsPresent": true, "Next": "Copy" });
    definition["States"]["RefundCard"]["Next"] = json!("HasNote");
    definition["States"]["HasNote"] =
        json!({ "Type": "Choice", "Choices": [rule], "Default": "ReleaseSeat" });
    definition["States"]["Copy"] = json!({ "Type": "Pass", "InputPath": "$.note", "ResultPath": "$.copy", "Next": "ReleaseSeat" });
    assert_eq!(kinds(&definition), []);

    definition["States"]["HasNote"]["Choices"][0]["IsPresent"] = json!(false);
    assert_eq!(checked(&definition).verdict, Verdict::Defects);
}

#[test]
fn many_optional_fields_reach_no_limit() {
    let mut definition = parsed("sound");
    definition["States"]["ReserveSeat"]["Next"] = json!("Has0");
    for index in 0..20 {
        let (field, default) = (format!("$.option{index}"), format!("Default{index}"));
        let next = if index == 19 { "ChargeCard".into() } else { format!("Has{}", index + 1) };
        let rule = json!({ "Variable": field, "IsPresent": true, "Next": next });
        definition["States"][format!("Has{index}")] =
            json!({ "Type": "Choice", "Choices": [rule], "Default": default });
        definition["States"][&default] =
            json!({ "Type": "Pass", "Result": 1, "ResultPath": field, "Next": next });
        payload(&mut definition, "ChargeCard")[format!("option{index}.$")] = json!(field);
    }
    assert_eq!(kinds(&definition), []);
}

#[test]
fn jsonata_may_guard_a_missing_value_and_define_its_own_variables() {
    use CaveatKind::{ConstantPath, PossiblyMissing};
    for (expression, expected) in [
        ("{% $exists($states.input.price) ? $states.input.price : 0 %}", &[][..]),
        ("{% $states.input.price ?? 0 %}", &[]),
        ("{% $map([1], function($item) { $item + 1 }) %}", &[]),
        ("{% $map([1], $string) %}", &[]),
        ("{% 4 / 2 /* not $price */ ~> $round %}", &[]),
        ("{% [1] ~> $map($string) %}", &[]),
        ("{% $error ~> $string() %}", &[PossiblyMissing]),
        ("{% $map($range, $string) %}", &[PossiblyMissing]),
        ("{% $join($map([1], $string), $hash) %}", &[PossiblyMissing]),
        (r"{% $replace('a', /\\/, $price) & $string(4/2) %}", &[PossiblyMissing]),
        ("{% 'a' & $type %}", &[PossiblyMissing]),
        ("{% $split('a', /'/) & $price & $split('a', /'/) %}", &[PossiblyMissing]),
        ("{% 'a & $price %}", &[CaveatKind::Unevaluated]),
        ("{% 'see $states.input.price' & $states.input.ticketId %}", &[]),
        ("{% $states.input.ticketId ? $states.input.price : 0 %}", &[PossiblyMissing]),
        ("{% {'price': $states.input.price} %}", &[PossiblyMissing]),
        ("$states.input.ticketId", &[ConstantPath]),
    ] {
        let mut definition = parsed("jsonata-sum");
        definition["States"]["Prepare"]["Assign"]["total"] = json!(expression);
        assert_eq!(kinds(&definition), expected, "{expression}");
    }
}

#[test]
fn a_field_of_an_unevaluated_expression_is_a_caveat() {
    let with_output = |expression: &str| {
        let mut definition = parsed("sound-jsonata");
        definition["States"]["ReserveSeat"]["Output"] = json!(expression);
        kinds(&definition)
    };
    assert_eq!(with_output("{% $merge([$states.input, {'seat': $states.result.Payload}]) %}"), []);
    assert_eq!(with_output("{% $merge([$states.input, $states.result.Payload]) %}"), []);
    let sifted = with_output("{% $sift($states.input, function($value) { $value }) %}");
    assert_eq!(sifted, [CaveatKind::Unevaluated; 2]);
}

#[test]
fn each_breach_of_the_specification_is_an_error() {
    let edits: [(&str, &str, Value, &str); 8] = [
        ("RefundCard", "Parameters", json!({ "id.$": 5 }), "`id.$` needs a path"),
        ("RefundCard", "Parameters", json!({ "ids": [{ "id.$": null }] }), "`id.$` needs a path"),
        ("RefundCard", "Parameters", json!({ "id.$": "States.Formt('a')" }), "`id.$` needs a path"),
        ("ChargeCard", "Assign", json!([1]), "`Assign` must be an object"),
        ("ChargeCard", "Result", json!(1), "a Task state has no `Result`"),
        ("Failed", "Assign", json!({}), "a Fail state has no `Assign`"),
        ("ChargeCard", "Retry", json!([{ "ErrorEquals": ["States.All"] }]), "spelt `States.ALL`"),
        ("Failed", "QueryLanguage", json!("JSONPath"), "cannot use another language"),
    ];
    for (state, key, value, text) in edits {
        let mut definition = parsed(if key == "QueryLanguage" { "sound-jsonata" } else { "sound" });
        definition["States"][state][key] = value;
        let own = checked(&definition);
        assert_eq!(own.verdict, Verdict::Invalid, "{own:?}");
        assert!(own.summary.contains(text), "{own:?}");
    }
}

#[test]
fn a_fix_does_not_lead_to_a_compensation_that_needs_the_failed_step() {
    let (source, saved) = (sample("fix-needs-result"), Assumptions::default());
    let mut suggested = review(&source, &saved, Settings::default()).unwrap();
    suggest_fixes(&source, &saved, Settings::default(), &mut suggested);
    let fixed = fix_all(&source, &saved, Settings::default(), None).unwrap();
    assert_eq!(fixed.source, source);

    for own in [&suggested.machines[0], &fixed.review.machines[0]] {
        let advice = &own.defects[0].fix;
        assert!(
            own.fixes.is_empty() && advice.contains("`ReleaseSeat` reads `$.seat.Payload.code`"),
            "{advice}"
        );
    }
}

#[test]
fn the_alert_of_a_fix_is_a_caveat_until_it_has_a_topic() {
    let source = format!("{:#}", crate::order(json!({})));
    let fixed = fix_all(&source, &Assumptions::default(), Settings::default(), None).unwrap();
    let own = &fixed.review.machines[0];
    assert!(own.has_caveats() && !own.has_unwatched_outage);
    assert!(
        own.caveats
            .iter()
            .all(|it| it.kind == CaveatKind::PlaceholderTopic && it.acceptance.is_none())
    );

    let deployed = fixed.source.replace("REPLACE_WITH_YOUR_TOPIC_ARN", "operators");
    assert_eq!(kinds(&serde_json::from_str(&deployed).unwrap()), []);
}

/// Returns the review that the recipient of a link sees, after changing the sender's.
fn received(
    definition: &Value,
    saved: &Assumptions,
    change: impl Fn(&mut MachineReview),
) -> (String, MachineReview) {
    let machine = read(&format!("{definition:#}"), saved).unwrap().machines.remove(0);
    let (workflow, settings) = (machine.workflow().unwrap(), Settings::default());
    let mut sent = reviewed(definition, saved);
    change(&mut sent);

    let code = Attachment::new(Format::StepFunctions, workflow, &sent, saved, settings).encode();
    let attachment = Attachment::decode(&code).unwrap();
    let checker = attachment.checker(workflow.clone(), machine.notes.clone(), settings);
    let mut own = checker.finish().machines.remove(0);
    attachment.qualify(&mut own, settings);
    (format!("{attachment:?} {:?}", machine.notes), own)
}

#[test]
fn a_link_carries_the_kind_and_the_line_of_a_caveat_but_no_field() {
    let mut definition = parsed("misspelt-input");
    payload(&mut definition, "RefundCard")["card.$"] = json!("$.secretCard");
    let saved = accepting("RefundCard", "$.secretCard");
    let sent = reviewed(&definition, &saved).caveats.remove(0);

    let (content, own) = received(&definition, &saved, |_| ());
    assert!(own.has_caveats());
    assert_eq!((own.caveats[0].kind, own.caveats[0].line), (sent.kind, sent.line));
    assert!(!content.contains("ticketI") && !content.contains("secretCard"), "{content}");
}

#[test]
fn a_link_with_the_caveat_of_an_invalid_definition_opens_and_does_not_pass() {
    let (_, own) = received(&parsed("misspelt-input"), &Assumptions::default(), |sent| {
        sent.caveats[0].kind = CaveatKind::InvalidDefinition;
    });
    assert_eq!(own.verdict, Verdict::Inconclusive);
    assert_eq!(own.headline, "The verdict depends on 1 caveat: correct it");
}

#[test]
fn a_link_without_room_counts_its_caveats() {
    let (_, own) = received(&parsed("misspelt-input"), &Assumptions::default(), |sent| {
        sent.caveats = vec![sent.caveats[0].clone(); 20_000];
    });
    assert!(own.has_caveats());
    assert_eq!(own.caveats[0].message, "20000 caveats are not listed");
}

#[test]
fn markdown_and_sarif_list_the_caveats() {
    let source = sample("misspelt-input");
    let checked = review(&source, &Assumptions::default(), Settings::default()).unwrap();
    let mut log = SarifLog::default();
    log.add_review("seat.json", &source, &checked);
    for report in [markdown("seat.json", &checked), log.finish()] {
        assert!(report.contains("`RefundCard` reads `$.ticketID`"), "{report}");
    }
}

#[test]
fn a_fix_does_not_expect_the_result_of_a_failed_step_in_an_earlier_reply() {
    let mut unwrapped = parsed("fix-hides-it");
    unwrapped["States"]["ChargeCard"]["ResultPath"] = json!("$");
    unwrapped["States"]["ChargeCard"]["OutputPath"] = json!("$.Payload");

    for source in [sample("fix-hides-it"), format!("{unwrapped:#}")] {
        let fixed = fix_all(&source, &Assumptions::default(), Settings::default(), None).unwrap();
        assert_eq!(fixed.source, source);
    }
}

#[test]
fn a_test_for_presence_establishes_a_result_after_a_reply() {
    let mut definition = parsed("after-reply");
    *payload(&mut definition, "HoldSeat") = json!({ "orderId.$": "$.orderId" });
    let rule = json!({ "Variable": "$.charge", "IsPresent": true, "Next": "RefundCard" });
    definition["States"]["ChargeCard"]["Catch"][0]["Next"] = json!("HasCharge");
    definition["States"]["HasCharge"] =
        json!({ "Type": "Choice", "Choices": [rule], "Default": "AlertOperator" });
    assert_eq!(kinds(&definition), []);
}

#[test]
fn assign_reads_the_result_before_its_selector() {
    let mut definition = parsed("assign");
    definition["States"]["ReserveSeat"]["ResultSelector"] = json!({ "seat.$": "$.Payload.seat" });
    assert_eq!(checked(&definition).verdict, Verdict::Defects);

    definition["States"]["ReserveSeat"]["Assign"] = json!({ "seat.$": "$.Payload.seat" });
    assert_eq!(kinds(&definition), []);
}

#[test]
fn a_map_over_all_of_its_data_is_a_defect() {
    let mut definition = parsed("sound-map-over-object");
    definition["States"]["Between"]["ItemsPath"] = json!("$");
    assert_eq!(checked(&definition).verdict, Verdict::Defects);

    definition["States"]["Between"].as_object_mut().unwrap().remove("ItemsPath");
    assert_eq!(checked(&definition).verdict, Verdict::Defects);
}

fn audited(name: &str) -> String {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/samples/audit");
    std::fs::read_to_string(format!("{folder}/{name}.asl.json")).unwrap()
}

#[test]
fn an_open_caveat_gives_every_report_the_same_verdict_and_names_its_remedy() {
    for (name, kind, remedy) in [
        ("constant-path", CaveatKind::ConstantPath, "correct or accept it"),
        ("rollback-typo", CaveatKind::RollbackInput, "correct or accept it"),
        ("context-typo", CaveatKind::PossiblyMissing, "correct or accept it"),
        ("unevaluated", CaveatKind::Unevaluated, "correct or accept "),
        ("placeholder-topic", CaveatKind::PlaceholderTopic, "correct it"),
    ] {
        let source = audited(name);
        for (strict, verdict, shared, level) in [
            (false, Verdict::Inconclusive, CheckVerdict::Inconclusive, "warning"),
            (true, Verdict::Defects, CheckVerdict::Fail, "error"),
        ] {
            let settings = Settings { strict, ..Settings::default() };
            let checked = review(&source, &Assumptions::default(), settings).unwrap();
            let own = &checked.machines[0];
            assert_eq!((own.verdict, own.caveats[0].kind), (verdict, kind), "{name}");
            assert_eq!(checked.check_verdict(strict), shared, "{name}");
            assert!(own.headline.contains(remedy), "{name}: {}", own.headline);

            let mut log = SarifLog::default();
            log.add_review(name, &source, &checked);
            let log: Value = serde_json::from_str(&log.finish()).unwrap();
            let first = &log["runs"][0]["results"][0];
            assert_eq!([&first["ruleId"], &first["level"]], ["inconclusive", level], "{name}");
        }

        let definition: Value = serde_json::from_str(&source).unwrap();
        let mut saved = Assumptions::default();
        assert_eq!(received(&definition, &saved, |_| ()).1.headline, checked(&definition).headline);

        // The second round settles the comparisons of the reads that the first has accepted.
        for _ in 0..2 {
            let open = reviewed(&definition, &saved).caveats;
            for acceptance in open.into_iter().filter_map(|it| it.acceptance) {
                saved.accept("StateMachine", Acceptance { reason: "Checked".into(), ..acceptance });
            }
        }
        let own = reviewed(&definition, &Assumptions::parse(&saved.to_yaml()).unwrap());
        assert_eq!(own.caveats.is_empty(), kind != CaveatKind::PlaceholderTopic, "{name}");
        assert_eq!(own.has_caveats(), kind == CaveatKind::PlaceholderTopic, "{name}");
    }
}

#[test]
fn a_key_that_lacks_its_path_is_an_error_at_its_line() {
    let checked = review(&audited("invalid-path"), &Assumptions::default(), Settings::default());
    let own = checked.unwrap().machines.remove(0);
    assert_eq!((own.check_verdict(false), own.line), (CheckVerdict::Error, 7));
    assert!(own.summary.contains("`orderId.$` needs a path"), "{own:?}");
}
