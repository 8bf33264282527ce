"""The wrong and the right code of the five common mistakes, in crashes and races: `cargo xtask test fixes sql`."""

import itertools

from printed import Case, Crash, Page

ORDER, KEY, CARD, PRICE = 42, "attempt 1", 1, 30
RETRIED = Page("m14-refunded-twice")
CHARGE = (RETRIED.right["charge"], KEY, CARD, PRICE)


class Payment(Case):
    rows = "INSERT INTO cards VALUES (1, 100);"

    def paid(self):
        return 100 - self.select("SELECT credit FROM cards")[0][0]


class ChargedTwice(Payment):
    page = RETRIED
    rows = Payment.rows + "INSERT INTO sagas (id) VALUES (42);"
    pay = (page.right["pay"], ORDER, CARD, PRICE)

    def test_a_retry_charges_again_only_in_the_wrong_version(self):
        for call, paid in [((self.page.wrong["charge"], CARD, PRICE), 60), (CHARGE, 30)]:
            self.reset()
            replies = [self.call(*call) for _ in range(2)]
            self.assertEqual((replies, self.paid()), (["done", "done"], paid))

    def test_a_retry_after_a_crash_charges_once(self):
        for _ in self.crashes(*CHARGE):
            self.assertEqual((self.call(*CHARGE), self.paid()), ("done", 30))

    def test_a_refusal_is_stored_too_but_only_for_its_key(self):
        charge = self.page.right["charge"]
        self.assertEqual(self.call(charge, KEY, CARD, 101), "refused")
        self.call(lambda db: db.executescript("BEGIN; UPDATE cards SET credit = 200; COMMIT;"))
        self.assertEqual([self.call(charge, key, CARD, 101) for key in (KEY, "attempt 2")], ["refused", "done"])

    def test_two_copies_at_once_charge_once(self):
        for replies in self.races(CHARGE, CHARGE):
            self.assertEqual((replies, self.paid()), (("done", "done"), 30))

    def test_two_orders_at_once_do_not_overdraw_the_card(self):
        first, second = ((self.page.right["charge"], key, CARD, 60) for key in "ab")
        for replies in self.races(first, second):
            self.assertEqual((sorted(replies), self.paid()), (["done", "refused"], 60))

    def test_a_key_is_sent_only_once_it_is_logged(self):
        for _, sent in self.crashes(*self.pay):
            self.assertIn(sent, [None, self.call(*self.pay)])
            self.assertEqual([self.call(*self.pay)], self.select("SELECT key, card, amount FROM sagas"))

    def test_two_clicks_at_once_start_one_attempt(self):
        for first, second in self.races(self.pay, self.pay):
            self.assertEqual([first, second], self.select("SELECT key, card, amount FROM sagas") * 2)


class Broker:
    def __init__(self, is_up=True):
        self.is_up, self.events = is_up, []

    def publish(self, *event):
        if not self.is_up:
            raise Crash
        self.events.append(event)


class LostEvent(Case):
    page = Page("m21-no-outbox")
    handle = (page.right["on_item_reserved"], ORDER, PRICE)
    event = ("42:charged", "CardCharged", ORDER)

    def published(self, broker):
        self.call(self.page.right["relay"], broker)
        self.assertEqual(self.select("SELECT * FROM outbox"), [])
        return set(broker.events)

    def test_the_wrong_version_loses_the_event_despite_a_repeat(self):
        handle, broker = self.page.wrong["on_item_reserved"], Broker()
        with self.assertRaises(Crash):
            self.call(handle, Broker(is_up=False), ORDER, PRICE)
        self.call(handle, broker, ORDER, PRICE)
        self.assertEqual((self.select("SELECT * FROM charges"), broker.events), ([(ORDER, PRICE)], []))

    def test_after_a_crash_there_is_an_event_exactly_if_there_is_a_charge(self):
        for _ in self.crashes(*self.handle):
            broker = Broker()
            self.assertEqual(len(self.published(broker)), len(self.select("SELECT * FROM charges")))
            self.call(*self.handle)
            self.assertEqual(self.published(broker), {self.event})
            self.assertEqual(len(broker.events), 1)

    def test_a_relay_that_crashes_repeats_an_event_under_the_same_key(self):
        broker = Broker()

        def prepare():
            broker.events.clear()
            self.call(*self.handle)

        for _ in self.crashes(self.page.right["relay"], broker, prepare=prepare):
            self.assertEqual(self.published(broker), {self.event})

    def test_an_event_waits_for_the_broker_and_a_later_one_has_another_key(self):
        self.call(*self.handle)
        with self.assertRaises(Crash):
            self.call(self.page.right["relay"], Broker(is_up=False))
        broker = Broker()
        self.published(broker)
        self.call(self.page.right["on_item_reserved"], 43, PRICE)
        self.assertEqual(len({key for key, *_ in self.published(broker)}), 2)

    def test_two_copies_at_once_leave_one_event(self):
        for _ in self.races(self.handle, self.handle):
            self.assertEqual(self.select("SELECT * FROM outbox"), [self.event])


class CancelledButCharged(Payment):
    page = Page("m18-unknown-not-undone")
    rows = Payment.rows + f"INSERT INTO sagas VALUES (42, 'charge', '{KEY}', 1, 30);"
    refund = (page.right["refund"], KEY)

    def send_logged_command(self):
        [(command,)] = self.select("SELECT command FROM sagas")
        if command == "refund":
            self.call(*self.refund)
        return command

    def test_only_the_wrong_version_keeps_a_charge_whose_reply_was_lost(self):
        for version, ending in [(self.page.wrong, ("release", 30)), (self.page.right, ("refund", 0))]:
            self.reset()
            self.call(*CHARGE)
            self.call(version["on_charge_timeout"], KEY)
            self.assertEqual((self.send_logged_command(), self.paid()), ending)

    def test_a_timeout_is_logged_despite_a_crash_and_a_late_one_changes_nothing(self):
        timeout = (self.page.right["on_charge_timeout"], KEY)
        for _ in self.crashes(*timeout):
            self.call(*timeout)
            self.assertEqual(self.send_logged_command(), "refund")
        self.call(lambda db: db.executescript("BEGIN; UPDATE sagas SET command = 'ship'; COMMIT;"))
        self.call(*timeout)
        self.assertEqual(self.send_logged_command(), "ship")

    def test_nothing_is_paid_in_any_order_of_charges_and_refunds_despite_a_crash(self):
        for before, after in itertools.product(range(3), repeat=2):

            def prepare(before=before):
                for _ in range(before):
                    self.call(*CHARGE)

            for _ in self.crashes(*self.refund, prepare=prepare):
                self.call(*self.refund)
                reply = "refunded" if before else "refused"
                self.assertEqual([self.call(*CHARGE) for _ in range(after)], [reply] * after)
                self.assertEqual(self.paid(), 0)

    def test_a_refused_charge_is_not_refunded(self):
        self.call(RETRIED.right["charge"], KEY, CARD, 101)
        self.call(*self.refund)
        self.assertEqual(self.paid(), 0)

    def test_a_refund_can_race_with_its_charge_or_its_copy(self):
        for first, second in itertools.permutations([CHARGE, self.refund]):
            for _ in self.races(first, second):
                self.assertEqual(self.paid(), 0)
        for _ in self.races(self.refund, self.refund, prepare=lambda: self.call(*CHARGE)):
            self.assertEqual(self.paid(), 0)


class FalselySoldOut(Case):
    page = Page("checkout-no-lock")
    rows = "INSERT INTO goods (id, stock) VALUES (7, 1);"

    def reserve(self, order):
        return self.page.right["reserve"], f"order {order}", 7

    def finish(self, order, is_sold):
        return self.page.right["finish"], f"order {order}", 7, is_sold

    def shelf(self):
        return self.select("SELECT stock, pending FROM goods")[0]

    def test_only_the_wrong_version_refuses_an_item_that_may_come_back(self):
        for version, reply in [(self.page.wrong, "refused"), (self.page.right, "busy")]:
            self.reset()
            self.assertEqual([self.call(version["reserve"], key, 7) for key in "ab"], ["done", reply])

    def test_a_reservation_and_a_busy_reply_survive_a_crash_and_a_repeat(self):
        for _ in self.crashes(*self.reserve(1)):
            self.assertEqual((self.call(*self.reserve(1)), self.shelf()), ("done", (1, 1)))
        for _ in self.crashes(*self.reserve(2), prepare=lambda: self.call(*self.reserve(1))):
            self.call(*self.finish(1, False))
            self.assertEqual((self.call(*self.reserve(2)), self.shelf()), ("done", (1, 1)))

    def test_an_order_ends_once_despite_a_crash_and_the_next_gets_a_true_answer(self):
        for is_sold, shelf, replies in [(True, (0, 0), ["done", "refused"]), (False, (1, 0), ["refused", "done"])]:
            for _ in self.crashes(*self.finish(1, is_sold), prepare=lambda: self.call(*self.reserve(1))):
                self.call(*self.finish(1, is_sold))
                self.assertEqual(self.shelf(), shelf)
                self.assertEqual([self.call(*self.reserve(order)) for order in (1, 2)], replies)

    def test_a_reserve_after_its_release_is_refused(self):
        self.call(*self.finish(1, False))
        self.assertEqual((self.call(*self.reserve(1)), self.shelf()), ("refused", (1, 0)))

    def test_a_sale_after_the_reservation_has_expired_is_refused(self):
        for order in (1, 2):
            self.call(*self.reserve(order))
            self.call(*self.finish(1, False))
        self.assertEqual([self.call(*self.finish(order, True)) for order in (1, 2)], ["refused", "done"])

    def test_races_neither_oversell_nor_refuse_falsely(self):
        for replies in self.races(self.reserve(1), self.reserve(2)):
            self.assertEqual((sorted(replies), self.shelf()), (["busy", "done"], (1, 1)))
        for replies in self.races(self.reserve(1), self.reserve(1)):
            self.assertEqual((replies, self.shelf()), (("done", "done"), (1, 1)))
        for first, second in itertools.permutations([self.reserve(1), self.finish(1, False)]):
            for _ in self.races(first, second):
                self.assertEqual(self.shelf(), (1, 0))
        for reply, _ in self.races(self.reserve(2), self.finish(1, False), lambda: self.call(*self.reserve(1))):
            self.assertIn(reply, ["busy", "done"])


class Coordinator:
    def __init__(self, outcome):
        self.ask = lambda _: outcome


class AbortsAlone(Case):
    page = Page("m4-aborts-alone")
    rows = "INSERT INTO branches VALUES ('t', 'working');"
    vote = (page.right["move"], "t", "working", "prepared")

    def timeout(self, outcome, version=page.right):
        return version["on_timeout"], Coordinator(outcome), "t"

    def state(self):
        return self.select("SELECT state FROM branches")[0][0]

    def test_only_the_wrong_version_aborts_while_the_coordinator_is_down_with_a_commit(self):
        for version, states in [(self.page.wrong, ["aborted"] * 2), (self.page.right, ["prepared", "committed"])]:
            self.reset()
            self.call(*self.vote)
            for outcome, state in zip([None, "committed"], states):
                self.call(*self.timeout(outcome, version))
                self.assertEqual(self.state(), state)

    def test_the_outcome_is_applied_despite_a_crash_and_then_stays(self):
        for outcome in ["committed", "aborted"]:
            for _ in self.crashes(*self.timeout(outcome), prepare=lambda: self.call(*self.vote)):
                # A coordinator that has forgotten a transaction presumes an abort.
                for answer in [outcome, "aborted"]:
                    self.call(*self.timeout(answer))
                    self.assertEqual(self.state(), outcome)

    def test_a_branch_that_aborted_before_its_vote_cannot_vote_yes(self):
        self.call(*self.timeout(None))
        self.assertEqual((self.call(*self.vote), self.state()), (False, "aborted"))

    def test_a_vote_can_race_with_the_timeout(self):
        for has_voted, _ in self.races(self.vote, self.timeout(None)):
            self.assertEqual(self.state(), "prepared" if has_voted else "aborted")
