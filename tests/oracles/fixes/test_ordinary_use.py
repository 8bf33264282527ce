"""The right code of the five common mistakes, with declined, changed and late requests on one connection."""

import unittest

from printed import SOCKET, Page, Service, functions, run_script

ORDER, EMPTY_CARD, GOOD_CARD, PRICE = 42, 1, 2, 30
RETRIED, TIMED_OUT = Page("m14-refunded-twice"), Page("m18-unknown-not-undone")
pay, charge, on_charge_reply = (RETRIED.right[name] for name in ("pay", "charge", "on_charge_reply"))
on_charge_timeout, refund = (TIMED_OUT.right[name] for name in ("on_charge_timeout", "refund"))


class Paying(Service):
    page = RETRIED
    rows = "INSERT INTO cards VALUES (1, 0), (2, 500); INSERT INTO sagas (id) VALUES (42);"

    def paid(self):
        return 500 - self.select("SELECT sum(credit) FROM cards")[0][0]

    def command(self):
        return self.select("SELECT command FROM sagas")[0][0]

    def attempt(self, card):
        """Pays without any fault, and returns the key and the reply."""
        key, *request = self.use(pay, ORDER, card, PRICE)
        reply = self.use(charge, key, *request)
        self.use(on_charge_reply, key, reply)
        return key, reply

    def test_both_pages_have_the_same_tables(self):
        self.assertEqual(RETRIED.tables, TIMED_OUT.tables)

    def test_a_good_card_pays_after_a_declined_one(self):
        self.assertEqual([self.attempt(card)[1] for card in (EMPTY_CARD, GOOD_CARD)], ["refused", "done"])
        self.assertEqual((self.command(), self.paid()), ("ship", PRICE))
        self.assertIsNone(self.use(pay, ORDER, GOOD_CARD, PRICE))

    def test_a_key_with_another_card_or_amount_is_an_error(self):
        key, _ = self.attempt(GOOD_CARD)
        for request in [(GOOD_CARD, 300), (EMPTY_CARD, PRICE)]:
            with self.assertRaises(ValueError):
                self.use(charge, key, *request)
        self.assertEqual((self.use(charge, key, GOOD_CARD, PRICE), self.paid()), ("done", PRICE))

    def test_an_unanswered_attempt_is_repeated_even_if_the_customer_offers_another_card(self):
        first = self.use(pay, ORDER, GOOD_CARD, PRICE)
        self.assertEqual(self.use(pay, ORDER, EMPTY_CARD, 300), first)

    def test_no_attempt_starts_after_a_timeout(self):
        key, *request = self.use(pay, ORDER, GOOD_CARD, PRICE)
        self.use(on_charge_timeout, key)
        self.use(refund, key)
        self.use(on_charge_reply, key, self.use(charge, key, *request))
        self.assertIsNone(self.use(pay, ORDER, GOOD_CARD, PRICE))
        self.assertEqual((self.command(), self.paid()), ("refund", 0))

    def test_a_late_refusal_or_timeout_does_not_end_the_next_attempt(self):
        old_key, _ = self.attempt(EMPTY_CARD)
        second = self.use(pay, ORDER, GOOD_CARD, PRICE)
        self.use(on_charge_reply, old_key, "refused")
        self.use(on_charge_timeout, old_key)
        self.assertEqual(self.use(pay, ORDER, GOOD_CARD, PRICE), second)

    def test_a_refund_returns_what_its_attempt_charged_and_records_that(self):
        declined, _ = self.attempt(EMPTY_CARD)
        charged, _ = self.attempt(GOOD_CARD)
        self.assertEqual((self.use(refund, declined), self.paid()), ("done", PRICE))
        self.assertEqual(([self.use(refund, charged) for _ in range(2)], self.paid()), (["done"] * 2, 0))
        replies = dict(self.select("SELECT key, reply FROM handled"))
        self.assertEqual(replies, {declined: "refused", charged: "refunded"})

    def test_a_negative_amount_is_an_error_and_the_connection_still_works(self):
        with self.assertRaisesRegex(Exception, "(?i)check constraint"):
            self.use(charge, "key", GOOD_CARD, -PRICE)
        self.assertEqual((self.attempt(GOOD_CARD)[1], self.paid()), ("done", PRICE))


class Reserving(Service):
    page = Page("checkout-no-lock")
    rows = "INSERT INTO goods (id, stock) VALUES (7, 1), (8, 0);"

    def reserve(self, order, item=7, attempt=1):
        return self.use(self.page.right["reserve"], f"{order}:{attempt}", item)

    def finish(self, order, is_sold, item=7, attempt=1):
        return self.use(self.page.right["finish"], f"{order}:{attempt}", item, is_sold)

    def shelf(self):
        return self.select("SELECT stock, pending FROM goods WHERE id = 7")[0]

    def test_a_release_is_done_if_it_frees_the_item_or_comes_first(self):
        self.reserve(1)
        self.assertEqual([self.finish(order, False) for order in (1, 1, 2)], ["done"] * 3)
        self.assertEqual(self.shelf(), (1, 0))

    def test_a_release_of_a_sold_item_is_refused(self):
        self.reserve(1)
        self.assertEqual([self.finish(1, is_sold) for is_sold in (True, False, True)], ["done", "refused", "done"])
        self.assertEqual(self.shelf(), (0, 0))

    def test_each_item_of_an_order_has_its_own_answer(self):
        self.assertEqual([self.reserve(1, item) for item in (7, 8)], ["done", "refused"])
        self.assertEqual((self.finish(1, False, 8), self.shelf()), ("done", (1, 1)))

    def test_a_busy_order_can_try_again(self):
        self.assertEqual([self.reserve(order) for order in (1, 2)], ["done", "busy"])
        self.finish(1, False)
        self.assertEqual(self.reserve(2), "done")

    def test_only_a_new_key_reserves_a_restocked_item(self):
        self.assertEqual(self.reserve(1, 8), "refused")
        self.use(run_script, "UPDATE goods SET stock = 50 WHERE id = 8")
        self.assertEqual([self.reserve(1, 8, attempt) for attempt in (1, 2, 1, 2)], ["refused", "done"] * 2)
        self.assertEqual(self.select("SELECT stock, pending FROM goods WHERE id = 8"), [(50, 1)])

    def test_a_new_key_reserves_after_a_release_and_the_old_key_changes_nothing(self):
        self.reserve(1)
        # A job that releases expired reservations knows only what `holds` stores.
        [hold] = self.select("SELECT key, item FROM holds")
        self.assertEqual(self.use(self.page.right["finish"], *hold, False), "done")
        self.assertEqual((self.reserve(1), self.shelf()), ("refused", (1, 0)))

        self.assertEqual(self.reserve(1, attempt=2), "done")
        late = [self.reserve(1), self.finish(1, False), self.finish(1, True)]
        self.assertEqual((late, self.shelf()), (["refused", "done", "refused"], (1, 1)))
        self.assertEqual((self.finish(1, True, attempt=2), self.shelf()), ("done", (0, 0)))

    @unittest.skipUnless(SOCKET, "psycopg needs PostgreSQL")
    def test_the_changes_that_the_page_lists_for_psycopg_suffice(self):
        code = self.page.right_code.replace("?", "%s").replace("with db:", "with db.transaction():")
        code = code.replace("db.rollback()", "raise psycopg.Rollback").replace('return "busy"', "")
        code = code.replace("def has_stock", '    return "busy"\n\ndef has_stock')
        ported, db = functions("import psycopg\n" + code), self.db.connection

        self.assertEqual([ported["reserve"](db, key, 7) for key in "ab"], ["done", "busy"])
        self.assertEqual((ported["finish"](db, "a", 7, False), self.shelf()), ("done", (1, 0)))
        self.assertEqual((ported["reserve"](db, "b", 7), self.shelf()), ("done", (1, 1)))


class PickyBroker:
    def __init__(self, rejected=()):
        self.rejected, self.orders = rejected, []

    def publish(self, _key, _event, order):
        if order in self.rejected:
            raise ValueError("the broker rejects this event")
        self.orders.append(order)


class Relaying(Service):
    page = Page("m21-no-outbox")

    def handle(self, order, amount=PRICE):
        self.use(self.page.right["on_item_reserved"], order, amount)

    def relay(self, broker):
        self.use(self.page.right["relay"], broker)
        return sorted(broker.orders)

    def test_a_rejected_event_is_reported_and_retried_and_delays_no_other(self):
        for order in range(1, 101):
            self.handle(order)
        with self.assertLogs(level="ERROR"):
            self.assertEqual(self.relay(PickyBroker(rejected=[1])), list(range(2, 101)))
        self.assertEqual(self.relay(PickyBroker()), [1])

    def test_an_idle_relay_holds_no_lock_that_a_migration_needs(self):
        self.assertEqual(self.relay(PickyBroker()), [])
        if SOCKET:
            self.call(lambda db: db.execute("LOCK TABLE outbox NOWAIT"))

    def test_a_repeat_with_another_amount_is_an_error(self):
        self.handle(ORDER)
        self.handle(ORDER)
        with self.assertRaises(ValueError):
            self.handle(ORDER, 300)
        self.assertEqual(self.relay(PickyBroker()), [ORDER])


class Coordinator:
    """Fails if it is asked while the participant has a transaction open."""

    def __init__(self, db, outcome):
        self.db, self.outcome = db, outcome

    def ask(self, _):
        assert not self.db.in_transaction
        return self.outcome


class Waiting(Service):
    page = Page("m4-aborts-alone")
    rows = "INSERT INTO branches VALUES ('t', 'prepared');"

    def test_a_branch_waits_for_its_outcome_without_an_open_transaction(self):
        for outcome, state in [(None, "prepared"), ("committed", "committed"), ("aborted", "committed")]:
            self.use(self.page.right["on_timeout"], Coordinator(self.db, outcome), "t")
            self.assertEqual(self.select("SELECT state FROM branches"), [(state,)])
