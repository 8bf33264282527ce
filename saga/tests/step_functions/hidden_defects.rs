//! Definitions in which a name, another defect or a misspelling could hide a defect.

use coordinator_saga::{Assumptions, MachineReview, Settings, Verdict, workflow::FindingKind};

use crate::confirmed::{fix_all, review};
use crate::error;

const DECLINED: &str = include_str!("definitions/declined.asl.yaml");

fn checked(source: &str, saved: &Assumptions) -> MachineReview {
    review(source, saved, Settings::default()).unwrap().machines.remove(0)
}

#[test]
fn a_name_that_may_be_a_query_is_not_a_certain_compensation() {
    for name in [
        "GetRefundStatus",
        "CheckRefund",
        "PollRollback",
        "VerifyChargeCardUndo",
        "PaymentGetRefundStatus",
        "RefundStatus",
        "RefundPaymentStatus",
        "RefundGetStatus",
        "RefundEligibility",
    ] {
        let source =
            include_str!("definitions/query-undoes.asl.yaml").replace("GetRefundStatus", name);
        let open = checked(
            &source.replace(&format!("${{{name}}}"), "${Payments}"),
            &Assumptions::default(),
        );
        let claim = format!("{name} undoes ChargeCard");
        assert_ne!(open.verdict, Verdict::Passed, "{name}");
        assert!(open.questions.iter().any(|question| question.claim == claim), "{name}");

        assert_eq!(checked(&source, &Assumptions::default()).questions[0].claim, claim);
    }
}

/// A definition with one step, the name of its compensation, and the name of the step.
type Pair<'a> = (&'a str, &'a str, &'a str);

const HOTEL: Pair<'_> =
    (include_str!("definitions/can-cancel.asl.json"), "CanCancelHotel", "BookHotel");
const CARD: Pair<'_> =
    (include_str!("definitions/cancel-refund.asl.json"), "CancelRefund", "ChargeCard");
const STOCK: Pair<'_> =
    (include_str!("definitions/release-status.asl.json"), "ReleaseStockStatus", "ReserveStock");

/// Checks that each `doubtful` name for a compensation gets a question, and each `certain` one passes.
fn assert_names((source, original, step): Pair<'_>, doubtful: &str, certain: &str) {
    let renamed = |name| checked(&source.replace(original, name), &Assumptions::default());
    for name in doubtful.split(' ') {
        let open = renamed(name);
        assert_eq!(open.verdict, Verdict::Inconclusive, "{name}");
        assert_eq!(open.questions[0].claim, format!("{name} undoes {step}"));
    }
    for name in certain.split(' ') {
        assert_eq!(renamed(name).verdict, Verdict::Passed, "{name}");
    }
}

#[test]
fn a_name_with_an_unknown_word_or_two_words_for_undoing_is_questioned() {
    assert_names(
        HOTEL,
        "CanCancelHotel PreviewCancelHotel QuoteHotelCancellation DoNotCancelHotel UndoCancelHotel \
         RollbackState",
        "CancelHotel CancelHotelBooking CancelBookedHotel UndoBookHotel Rollback",
    );
    assert_names(
        CARD,
        "CancelRefund CancelPaymentStatus CancelCredit CancelRollback RollbackTransactionStatus",
        "IssueRefund RefundCustomer RefundCreditCard ReverseCharge ProcessOrderRefund",
    );
    assert_names(
        STOCK,
        "ReleaseStockStatus CanReleaseStock FreeStockStatus UndoReserveStockStatus",
        "ReleaseInventory ReleaseReservedStock ReleaseStockHold RestockInventory FreeStock",
    );
}

#[test]
fn a_name_whose_action_may_not_be_the_undoing_is_questioned() {
    assert_names(
        HOTEL,
        "BookCancellation BookHotelAfterCancellation CancelAndBookHotel RunAfterRollback",
        "BookHotelRollback HotelCancellation InvokeLambdaToCancelHotel RunRollback",
    );
    assert_names(
        CARD,
        "ChargeForCancellation BillCancellation ChargeCancellation WithdrawRefund \
         ChargeCardForCancellation ChargeCardToCancel PaymentForCancellation RefundAndChargeCard",
        "ChargeCardCompensation PaymentRefund RefundCharge",
    );
    assert_names(STOCK, "HoldStockRelease LockStockRelease", "ReserveStockUndo StockRelease");
}

#[test]
fn a_name_with_an_unknown_word_in_its_final_clause_is_questioned() {
    assert_names(
        HOTEL,
        "CancelHotelOnErrorDryRun CancelHotelOnFailurePreview CancelHotelIfNotFailed \
         CancelForHotelQuote CancelForHotelStatus RollbackForPreview RollbackIfAllowed \
         UnbookHotelOnErrorDryRun",
        "CancelHotelOnError CancelHotelDueToFailure CancelHotelIfBookHotelFailed CompensateForHotel \
         RollbackOnFailure UnbookHotelOnError",
    );
}

#[test]
fn a_final_clause_may_name_another_step_only_as_what_has_failed() {
    let source = crate::reads::sample("wrong-level").replace("$.holdId", "$$.Execution.Id");
    assert_names(
        (&source, "ReleaseStock", "ReserveStock"),
        "ReleaseStockOnErrorForCard",
        "ReleaseStockOnPaymentFailure ReleaseStockIfChargeCardFailed",
    );
}

#[test]
fn a_certain_defect_does_not_vouch_for_another_error_of_its_state() {
    let source = include_str!("definitions/guess-counted.asl.yaml");
    let claim = "HoldSeat refuses with RowClosed";
    let mut saved = Assumptions::default();

    let open = checked(source, &saved);
    let kinds: Vec<_> = open.defects.iter().map(|defect| defect.kind).collect();
    assert_eq!((kinds, &*open.questions[0].claim), (vec![FindingKind::UncaughtError], claim));

    saved.set_answer("StateMachine", claim, Some(false));
    assert_eq!(checked(source, &saved).defects.len(), 2);
}

#[test]
fn a_finding_names_a_lasting_step_only_if_every_reading_has_it() {
    let source = include_str!("definitions/guess-in-headline.asl.yaml");
    let claim = "Lobby has an effect";
    let mut saved = Assumptions::default();

    let open = checked(source, &saved);
    let mut findings = open.defects.iter().chain(&open.requirements);
    assert!(findings.all(|finding| !finding.message.contains("Lobby")), "{open:?}");
    assert_eq!((open.defects.len(), &*open.questions[0].claim), (1, claim));

    saved.set_answer("StateMachine", claim, Some(true));
    let defects = checked(source, &saved).defects;
    assert!(defects.iter().any(|defect| defect.message.contains("Lobby stays applied too")));
}

#[test]
fn a_fix_hands_over_a_step_that_may_have_happened_and_cannot_be_undone() {
    let fixed = fix_all(DECLINED, &Assumptions::default(), Settings::default(), None).unwrap();
    let charge = "${ChargeCard}\n    Catch: [\
        { ErrorEquals: [CardDeclined], ResultPath: $.error, Next: ReleaseSeat }, \
        { ErrorEquals: [States.ALL], ResultPath: $.error, Next: AlertOperator }]\n    Next:";
    assert!(fixed.source.contains(charge), "{}", fixed.source);
}

#[test]
fn a_defect_names_the_lasting_step_that_its_run_leaves_applied() {
    let defects = checked(DECLINED, &Assumptions::default()).defects;
    let text = "SaveTicket is not caught. ChargeCard";
    assert!(defects.iter().any(|defect| defect.message.contains(text)), "{defects:?}");
}

#[test]
fn a_branch_that_skips_the_rollback_does_not_hide_a_failure_that_stops_it() {
    let source = include_str!("definitions/hidden-alert.asl.yaml");
    let mut saved = Assumptions::default();
    let first = checked(source, &saved);
    assert_eq!(first.subject(1), Some("SendFailureAlert"));

    saved.accept("StateMachine", first.acceptance(0, "The Choice is right").unwrap());
    assert_eq!(checked(source, &saved).defects[0].kind, FindingKind::FailedCompensation);
}

#[test]
fn the_false_alarm_for_a_choice_on_an_error_names_that_choice() {
    let source = include_str!("definitions/choice-on-error.asl.yaml");
    let defects = checked(source, &Assumptions::default()).defects;
    assert!(defects.iter().all(|defect| defect.depends_on == ["WhichError"]), "{defects:?}");
}

#[test]
fn a_misspelt_language_or_start_is_an_error() {
    assert!(error(include_str!("definitions/unknown-language.json")).1.contains("`JSONata`"));
    assert!(error(include_str!("definitions/start-at.json")).1.contains("`StartState`"));
}

const TRANSFER: &str = include_str!("definitions/transfer.asl.json");

#[test]
fn a_word_for_undoing_and_a_verb_pair_only_with_the_step_of_that_verb() {
    for (first, second, undo) in [
        ("DebitSender", "CreditReceiver", "CompensateDebit"),
        ("Debit", "Credit", "UndoDebit"),
        ("CreditReceiver2", "DebitSender2", "RollbackCredit"),
        ("WithdrawFunds", "DepositFunds", "ReverseWithdrawal"),
        ("ReserveStock", "ShipOrder", "CompensateReserve"),
    ] {
        let source = TRANSFER.replace("ReverseDebit", "@3").replace("CreditReceiver", "@2");
        let source = source.replace("DebitSender", first).replace("@2", second).replace("@3", undo);
        let result = checked(&source, &Assumptions::default());
        assert_eq!((result.verdict, result.questions.len()), (Verdict::Defects, 0), "{undo}");
    }
}

#[test]
fn a_verb_that_two_earlier_steps_have_is_questioned() {
    let open = checked(&TRANSFER.replace("CreditReceiver", "DebitFee"), &Assumptions::default());
    assert!(
        open.questions.iter().any(|question| question.claim.starts_with("ReverseDebit undoes"))
    );
    assert_ne!(open.verdict, Verdict::Passed);
}
