//! Classifies a state by the words in its name. Each list is a string of lowercase words.
//!
//! A name is only one piece of evidence. A name that these lists do not explain leads to a
//! question, not to a guess.

mod arguments;
mod effect;
mod opposites;

pub(crate) use arguments::{
    Targets, is_direction_name, is_key_name, is_place_name, is_reason, may_locate_request,
    may_name_place,
};

const NOTIFY: &str = "notify notifying notification notifier alert inform";
const SEND: &str = "send sending publish";
const MESSAGES: &str = "email mail sms confirmation receipt";
const READ: &str = "get check validate validation verify read fetch list describe query lookup \
    find retrieve calculate compute poll log";
/// Words that turn an earlier one into the topic of a query.
const INQUIRIES: &str = "status get check lookup query result detail info eligibility";
/// Verbs that undo something in any context.
const UNDO: &str = "cancel cancellation cancelation rollback compensate compensation \
    compensating refund revert reverse undo release void unreserve restock deallocate deprovision";
/// Verbs that undo something when they follow a failure.
const REMOVE: &str = "delete remove restore return credit unlock revoke terminate deregister \
    unassign destroy cleanup abort";
/// Verbs that change the status of a record.
const MARK: &str = "update change set mark reject fail";
const RECORD: &str = "create register save put insert new open place submit initialize record add";
const HOLD: &str = "reserve book hold lock allocate provision schedule assign deduct acquire pick";
const CHARGE: &str = "charge debit pay capture collect bill withdraw take";
/// Verbs that finish the work of an earlier step.
const CONFIRM: &str = "confirm approve complete completed finalize finalise commit confirmed";
const OTHER_VERBS: &str = "process make ship fulfill fulfil dispatch deliver transfer start run \
    execute write upload issue grant apply deposit authorize authorise deploy";
/// Verbs that are nouns when they follow another verb, as in `CancelReturnFlight`.
const ALSO_NOUNS: &str = "return transfer deposit schedule upload";
const FAILURE: &str = "fail failed failure error exception reject rejected declined denied abort \
    aborted cancelled canceled unsuccessful insufficient invalid";
const MONEY: &str = "payment pay charge debit credit refund bill billing capture card fund money \
    withdraw authorize authorise authorization void";
const OPERATORS: &str = "manual manually human operator escalate escalation dlq deadletter \
    ticket oncall intervention pagerduty";
const CUSTOMERS: &str = "customer user client guest buyer passenger";
/// Nouns that identify a subject only if a name has no others.
const VAGUE: &str = "reservation booking customer user item transaction request";
const FILLERS: &str = "task step state status lambda function invoke call sns sqs dynamo dynamodb \
    db the a an to for of on in and with after as service handler action fn func arn";
/// Words that start a clause, as in `CancelHotelOnFailure`.
const CONNECTIVES: &str = "on upon after when if due because for";

/// The words that stand for a task that does not exist, or not yet.
const PLACEHOLDERS: &str = "none no yes true false na nil null nothing noop todo tbd tba tbc fixme \
    wip xxx later unknown missing placeholder notimplemented notyet";

/// Returns whether a name only keeps the place of a task, as `TODO`, `TODO: refund` or `-` do.
pub(crate) fn is_placeholder(name: &str) -> bool {
    let letters = name.replace(|it: char| !it.is_alphanumeric(), "").to_lowercase();
    let first = name.split(|it: char| !it.is_alphanumeric()).find(|word| !word.is_empty());
    is_in(PLACEHOLDERS, &letters) || first.is_none_or(|word| is_in("TODO TBD FIXME", word))
}

fn is_in(list: &str, word: &str) -> bool {
    list.split_whitespace().any(|it| it == word)
}

fn is_verb(word: &str) -> bool {
    let lists = [NOTIFY, SEND, READ, UNDO, REMOVE, MARK, RECORD, HOLD, CHARGE, CONFIRM];
    lists.into_iter().chain([OTHER_VERBS]).any(|list| is_in(list, word))
}

/// The words of a name.
pub(crate) struct Name {
    words: Vec<String>,
    /// The first known verb.
    verb: Option<String>,
    /// The nouns that say what the task works on. All words for money count as `payment`.
    subject: Vec<String>,
    /// The words without fillers.
    stem: Vec<String>,
    /// The stem without the words for undoing.
    undone: Vec<String>,
    /// The words of a final clause such as `OnFailure`, which the other fields leave out.
    clause: Vec<String>,
    /// Whether the last word is a plural.
    is_plural: bool,
}

impl Name {
    /// Splits a name at punctuation, digits and changes of case.
    pub(crate) fn new(name: &str) -> Self {
        let letters: Vec<char> = name.chars().collect();
        let mut text = String::new();
        for (index, letter) in letters.iter().enumerate() {
            let before = index.checked_sub(1).map_or(' ', |it| letters[it]);
            let is_word_next = letters.get(index + 1).is_some_and(|it| it.is_lowercase());
            let is_capital = letter.is_uppercase() && (!before.is_uppercase() || is_word_next);
            if is_capital || letter.is_numeric() != before.is_numeric() {
                text.push(' ');
            }
            text.extend(if letter.is_alphanumeric() { *letter } else { ' ' }.to_lowercase());
        }

        let compounds = ["roll back", "clean up", "dead letter", "look up", "on call", "check out"];
        let mut text = format!(" {} ", text.split_whitespace().collect::<Vec<_>>().join(" "));
        for compound in compounds.into_iter().chain(["check in"]) {
            text =
                text.replace(&format!(" {compound} "), &format!(" {} ", compound.replace(' ', "")));
        }

        let mut words: Vec<String> = text.split_whitespace().map(normal).collect();
        // The number in `2. BookHotel` or `Step2BookHotel` gives only the order.
        let place = usize::from(words.first().is_some_and(|it| it == "step"));
        if words.get(place).is_some_and(|it| it.starts_with(char::is_numeric))
            && words[place..].iter().any(|it| is_verb(it))
            && words.len() > place + 2
        {
            words.drain(..=place);
        }

        let is_plural = text.split_whitespace().last().is_some_and(|it| singular(it) != it);
        let is_clause = |start: &usize| {
            is_in(CONNECTIVES, &words[*start])
                && (words[*start..].iter().any(|it| is_in(FAILURE, it))
                    || (*start == 1 && is_in(UNDO, &words[0])))
        };
        let end = (1..words.len()).find(is_clause).unwrap_or(words.len());
        let clause = words.split_off(end);

        let is_credit_check =
            |index: usize| words[index..].starts_with(&["credit".into(), "check".into()]);
        let verb = (0..words.len()).find(|it| is_verb(&words[*it]) && !is_credit_check(*it));
        let verb = verb.map(|it| words[it].clone());

        let stem: Vec<String> = words.iter().filter(|it| !is_in(FILLERS, it)).cloned().collect();
        let undone = stem.iter().filter(|it| !is_in(UNDO, it)).cloned().collect();
        let subject = subject(&stem, verb.as_ref());
        Self { words, verb, subject, stem, undone, clause, is_plural }
    }

    /// Returns whether a text contains one of some fragments, ignoring case and punctuation.
    pub(crate) fn mentions(text: &str, fragments: &str) -> bool {
        let text = text.replace(|it: char| !it.is_alphanumeric(), "").to_lowercase();
        fragments.split_whitespace().any(|it| text.contains(it))
    }

    pub(crate) fn has(&self, list: &str) -> bool {
        self.words.iter().any(|word| is_in(list, word))
    }

    fn verb_in(&self, list: &str) -> bool {
        self.verb.as_ref().is_some_and(|verb| is_in(list, verb))
    }

    fn follows_failure(&self) -> bool {
        !self.clause.is_empty()
    }

    /// Returns whether the name may list several actions, as in `CheckAndReserve`.
    fn is_compound(&self) -> bool {
        self.has("and or then")
    }

    pub(crate) fn is_query(&self) -> bool {
        // `FraudCheck` names its action last.
        let is_noun =
            self.verb_in("check validation lookup") && self.stem.last() == self.verb.as_ref();
        let first = if is_noun { self.verb.as_ref() } else { self.stem.first() };
        let acts = [UNDO, RECORD, HOLD, CHARGE].into_iter().any(|list| self.has(list));
        first.is_some_and(|it| is_in(READ, it)) && !self.is_compound() && (!acts || self.has("log"))
    }

    /// Returns whether the name may be that of a query, as `PaymentGetRefund` and `RefundStatus`
    /// may. Such a name never shows that its task undoes a step.
    pub(crate) fn may_only_read(&self) -> bool {
        let asks_about_undoing =
            |pair: &[String]| is_in(UNDO, &pair[0]) && is_in(INQUIRIES, &pair[1]);
        // These words are nouns too, unlike the verb of `RevertOrderStatus`.
        let is_topic =
            self.has("refund cancellation cancelation compensation") && self.has(INQUIRIES);
        self.verb_in(READ) || is_topic || self.words.windows(2).any(asks_about_undoing)
    }

    /// Returns whether the name is that of a query whose verb cannot mean acquiring something, as
    /// `find` can.
    pub(crate) fn only_inspects(&self) -> bool {
        self.is_query() && self.verb_in("validate validation log")
    }

    pub(crate) fn is_notification(&self) -> bool {
        let is_last = |list| self.words.last().is_some_and(|it| is_in(list, it));
        let is_sent = self.verb_in(SEND) && (self.has(MESSAGES) || self.has(NOTIFY));
        let is_topic =
            is_last(NOTIFY) && !self.verb_in(RECORD) && !self.verb_in(HOLD) && !self.has("with");
        !self.is_compound() && (self.verb_in(NOTIFY) || is_sent || is_topic)
    }

    /// Returns whether a task without an effect plainly notifies or logs, so that the saga does not
    /// depend on its result.
    pub(crate) fn only_reports(&self) -> bool {
        let logs = self.stem.first().is_some_and(|it| is_in("log logging emit", it));
        let checks = self.has("check validate validation verify");
        logs || self.verb_in(NOTIFY) || (!checks && (self.is_notification() || self.verb_in(SEND)))
    }

    /// Returns whether the name has no verb other than one for sending.
    pub(crate) fn only_sends(&self) -> bool {
        self.words.iter().all(|word| !is_verb(word) || is_in(SEND, word))
    }

    /// Returns whether the name suggests that the saga has failed.
    pub(crate) fn is_negative(&self) -> bool {
        let is_shortage = self.words.windows(2).any(|it| it[0] == "out" && it[1] == "of");
        let is_denial = self
            .words
            .windows(2)
            .any(|it| it[0] == "not" && !is_in("needed required necessary applicable yet", &it[1]));
        !self.is_query()
            && (self.has(FAILURE)
                || self.has(UNDO)
                || self.follows_failure()
                || is_shortage
                || is_denial)
    }

    pub(crate) fn is_for_operator(&self) -> bool {
        // A ticket may also be something that the saga sells.
        let is_sold = self.has("ticket") && !self.verb_in(RECORD);
        self.has(OPERATORS) && !is_sold && !self.has("dashboard metric") && !self.undoes()
    }

    /// Returns whether the name is that of a message about the saga's outcome.
    pub(crate) fn reports_outcome(&self) -> bool {
        self.has(FAILURE)
            || self.follows_failure()
            || self.has(MESSAGES)
            || self.has("success successful succeeded result")
    }

    /// Returns whether the name says that its task takes money or holds a resource.
    pub(crate) fn acquires(&self) -> bool {
        self.verb_in(HOLD) || self.verb_in(CHARGE)
    }

    pub(crate) fn is_for_customer(&self) -> bool {
        self.has(CUSTOMERS)
    }

    /// Returns whether the name says that its task reverses something.
    pub(crate) fn undoes(&self) -> bool {
        let reports = self.is_notification() || self.is_query() || self.verb_in(MARK);
        // `RefundFailed` reports on a refund.
        let is_outcome = self.words.last().is_some_and(|it| is_in(FAILURE, it));
        let is_remark = self.verb_in(RECORD) || self.verb_in(SEND);
        !reports
            && !is_outcome
            && (self.verb_in(REMOVE)
                || self.verb_in(UNDO)
                || (self.has(UNDO) && !is_remark)
                || self.words.last().is_some_and(|it| is_in("compensation rollback undo", it)))
    }

    /// Returns whether the name says that its task changes the status of a record.
    pub(crate) fn marks(&self) -> bool {
        self.verb_in(MARK)
    }

    pub(crate) fn creates_record(&self) -> bool {
        self.verb_in(RECORD) && !self.is_money() && !self.has("reservation shipment shipping")
    }

    pub(crate) fn is_generic(&self) -> bool {
        self.verb_in("process") && !self.is_money()
    }

    pub(crate) fn confirms(&self) -> bool {
        self.has(CONFIRM) || (self.marks() && self.has("status"))
    }

    pub(crate) fn is_money(&self) -> bool {
        self.subject.last().is_some_and(|it| it == "payment")
    }

    pub(crate) fn subject(&self) -> &[String] {
        &self.subject
    }

    /// Returns the subject as the name of a service, if it has a word.
    pub(crate) fn service(&self) -> Option<String> {
        let subject = if self.is_money() { "payment".into() } else { self.subject().join(" ") };
        let mut letters = subject.chars();
        let first = letters.next().filter(|it| it.is_alphabetic())?;
        Some(first.to_uppercase().chain(letters).take(40).collect())
    }

    /// Returns whether this name is a step's name with a word for undoing, as in `UndoCreateOrder`.
    pub(crate) fn extends(&self, step: &Self) -> bool {
        !step.stem.is_empty() && self.undone == step.stem
    }

    pub(crate) fn is_vague(&self) -> bool {
        self.subject().iter().all(|it| is_in(VAGUE, it))
    }
}

fn subject(words: &[String], verb: Option<&String>) -> Vec<String> {
    let is_noun = |word: &&String| {
        (!is_verb(word) || (Some(*word) != verb && is_in(ALSO_NOUNS, word)))
            && !is_in(FAILURE, word)
            && !is_in(MONEY, word)
            && !(word.len() > 5 && word.ends_with("ed"))
    };
    let nouns = words.iter().filter(is_noun).cloned();
    let (vague, mut specific): (Vec<_>, Vec<_>) = nouns.partition(|it| is_in(VAGUE, it));
    specific.extend(words.iter().any(|it| is_in(MONEY, it)).then(|| "payment".into()));
    if specific.is_empty() { vague } else { specific }
}

fn singular(word: &str) -> &str {
    let is_plural =
        word.len() > 3 && !["ss", "us", "is"].iter().any(|ending| word.ends_with(ending));
    if is_plural { word.strip_suffix('s').unwrap_or(word) } else { word }
}

/// Reduces plurals and synonyms to one word.
fn normal(word: &str) -> String {
    match singular(word) {
        "stock" => "inventory",
        "shipping" => "shipment",
        word => word,
    }
    .into()
}
