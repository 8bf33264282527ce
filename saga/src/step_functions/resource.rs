//! The target of a task: the service, the API action, the function or table, and the arguments.

use std::collections::{BTreeMap, BTreeSet};

use crate::{
    names::Name,
    yaml::{Node, Value},
};

/// The actions that start a job and return before it ends, unless the resource ends with `.sync`.
const JOBS: &str = "startExecution submitJob runTask startJobRun startBuild startQueryExecution \
    createTrainingJob createTransformJob createProcessingJob addStep";

/// The actions that wait for their work, but report its failure in an ordinary reply.
const FAILING_IN_REPLY: &str = "startSyncExecution deleteObjects batchWriteItem batchExecuteStatement \
    sendMessageBatch deleteMessageBatch publishBatch putRecords putRecordBatch";

/// The target and the arguments of a call.
#[derive(Clone, Default)]
#[expect(clippy::struct_excessive_bools, reason = "the facts are independent")]
pub(super) struct Resource {
    /// The integrated service, such as `dynamodb`. Empty for a function's ARN or a placeholder.
    pub(super) service: String,
    /// The API action, such as `putItem`, or the method of an HTTP task.
    pub(super) action: String,
    pub(super) pattern: Pattern,
    /// The function, the activity or the child state machine, if the definition names one.
    pub(super) function: Option<String>,
    /// The DynamoDB table, if the definition names one.
    pub(super) table: Option<String>,
    /// The row that a DynamoDB action writes.
    pub(super) row: Row,
    /// The arguments in a form that is equal for equal values.
    pub(super) arguments: Option<String>,
    /// Whether the callee gets the whole input or the name of the state, and so can tell equal
    /// calls apart.
    pub(super) passes_context: bool,
    /// Whether the definition says that the whole input is the payload.
    pub(super) passes_input: bool,
    /// The arguments that do not come from the input.
    pub(super) constants: Vec<String>,
    /// The arguments that name a resource by a constant, such as `Bucket`.
    identifiers: BTreeMap<String, String>,
    /// Whether this uses the SDK integration of the service, and not the optimised one.
    pub(super) is_sdk: bool,
    /// Whether this is a DynamoDB write with a condition.
    has_condition: bool,
    /// Whether a function is invoked without waiting for its result, or as a dry run.
    is_event: bool,
}

/// The event that ends an attempt.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Pattern {
    #[default]
    Response,
    /// The end of a job (`.sync`).
    Job,
    /// The return of a task token, by an activity worker or after `.waitForTaskToken`.
    Callback,
}

/// The attributes of a DynamoDB request.
#[derive(Clone, Default)]
pub(super) struct Row {
    /// The value of each attribute of the `Key` or the `Item`.
    values: BTreeMap<String, String>,
    has_key: bool,
    /// The attributes that an update changes.
    changed: BTreeSet<String>,
    /// Whether an update adds to the old value.
    is_relative: bool,
    /// Whether the request selects the attributes to return, as only a read does.
    pub(super) is_projected: bool,
}

/// Returns all text in a value, so that the literal parts of `Fn::Sub` and `Fn::Join` can be read.
pub(super) fn text(node: &Node) -> String {
    node.as_str().map_or_else(|| node.children().map(text).collect(), String::from)
}

/// Returns a text that is equal for two values if they are equal, whatever their format and the
/// order of their keys.
pub(crate) fn canonical(node: &Node) -> String {
    match &node.value {
        Value::Scalar(scalar) => scalar.text.clone(),
        Value::Sequence(items) => {
            format!("[{}]", items.iter().map(canonical).collect::<Vec<_>>().join(", "))
        }
        Value::Mapping(entries) => {
            let entries = entries.iter().map(|it| format!("{}: {}", it.key, canonical(&it.value)));
            format!("{{{}}}", Vec::from_iter(entries.collect::<BTreeSet<_>>()).join(", "))
        }
    }
}

fn constants(node: &Node) -> Vec<String> {
    let Some(entries) = node.as_mapping() else {
        return Vec::from_iter(Some(canonical(node)).filter(|it| !it.contains("{%")));
    };
    let fixed = entries.iter().filter(|it| !it.key.ends_with(".$"));
    fixed.flat_map(|it| constants(&it.value)).collect()
}

fn identifiers(arguments: Option<&Node>) -> BTreeMap<String, String> {
    let entries = arguments.and_then(Node::as_mapping).unwrap_or_default().iter();
    let names = entries.filter(|it| {
        ["Name", "Id", "Arn", "Url", "Bucket", "Key"].iter().any(|end| it.key.ends_with(end))
    });
    names
        .map(|it| (it.key.clone(), canonical(&it.value)))
        .filter(|it| !it.1.contains("{%"))
        .collect()
}

impl Resource {
    pub(super) fn new(resource: &Node, arguments: Option<&Node>) -> Self {
        let (arn, argument) = (text(resource), |key| arguments?.get(key));
        let pattern = if arn.contains(".waitForTaskToken") || arn.contains(":activity:") {
            Pattern::Callback
        } else if arn.contains(".sync") {
            Pattern::Job
        } else {
            Pattern::Response
        };

        let integration = arn.split_once(":states:::").map_or("", |(_, rest)| rest);
        let integration = integration.strip_prefix("aws-sdk:").unwrap_or(integration);
        let (service, action) = integration.split_once(':').unwrap_or_default();
        let action = match service {
            "http" | "apigateway" => argument("Method").map_or_default(text).to_lowercase(),
            _ => action.split('.').next().unwrap_or_default().into(),
        };

        let (function, payload) = match service {
            "" => (Some(resource), arguments),
            "lambda" => (argument("FunctionName"), argument("Payload")),
            "states" | "sfn" => (argument("StateMachineArn"), argument("Input")),
            _ => (None, arguments),
        };
        let constants = payload.map_or_default(constants);
        let payload = payload.map(canonical);
        let context = ["State.Name", ": $,", ": $}", "$states.input %}"];

        Self {
            service: service.into(),
            constants,
            passes_input: argument("Payload.$").and_then(Node::as_str) == Some("$")
                || payload.as_ref().is_some_and(|it| it.replace(' ', "") == "{%$states.input%}"),
            identifiers: identifiers(arguments),
            function: function.map(canonical),
            table: argument("TableName").map(text),
            row: arguments.map_or_default(Row::new),
            passes_context: payload
                .as_ref()
                .is_none_or(|it| context.iter().any(|part| it.contains(part))),
            arguments: payload,
            is_sdk: arn.contains(":aws-sdk:"),
            has_condition: service == "dynamodb" && argument("ConditionExpression").is_some(),
            is_event: matches!(
                argument("InvocationType").and_then(Node::as_str),
                Some("Event" | "DryRun")
            ),
            action,
            pattern,
        }
    }

    /// Returns the error with which DynamoDB declines this write if its condition does not hold.
    pub(super) fn refusal(&self) -> Option<String> {
        let prefix = if self.is_sdk { "DynamoDb" } else { "DynamoDB" };
        self.has_condition.then(|| format!("{prefix}.ConditionalCheckFailedException"))
    }

    /// Returns whether this calls code of the user's own, about which the resource says nothing.
    pub(super) fn is_opaque(&self) -> bool {
        ["", "lambda", "states", "sfn", "http", "apigateway", "ecs", "batch"]
            .contains(&&*self.service)
    }

    /// Returns whether this invokes a function or an activity directly and without parameters, so
    /// that it gets the whole input.
    pub(super) const fn is_bare(&self) -> bool {
        self.service.is_empty() && self.arguments.is_none()
    }

    /// Returns whether this sends to a topic, a queue, an event bus or a mailbox.
    pub(super) fn is_message(&self) -> bool {
        ["sns", "sqs", "ses", "sesv2", "events", "eventbridge"].contains(&&*self.service)
            && ["publish", "send", "putEvents"].iter().any(|it| self.action.starts_with(it))
    }

    /// Returns whether this sends an email or a text message, rather than to a topic or a queue.
    pub(super) fn is_personal(&self) -> bool {
        self.service.starts_with("ses")
            || self
                .arguments
                .as_ref()
                .is_some_and(|it| self.is_message() && it.contains("PhoneNumber"))
    }

    pub(super) fn reads(&self) -> bool {
        let action = Name::new(&self.action);
        action.is_query() || action.has("scan head") || self.action == "batchGetItem"
    }

    /// Returns whether the API action changes something that stays changed. A POST may also be a
    /// query.
    pub(super) fn writes(&self) -> bool {
        let action = Name::new(&self.action);
        !self.is_message()
            && !["cloudwatch", "cloudwatchlogs"].contains(&&*self.service)
            && (action.writes() || action.has("put update write patch attach modify"))
            && !self.reads()
    }

    /// Returns whether the call returns as soon as a job or a function has started.
    pub(super) fn only_starts(&self) -> bool {
        self.pattern == Pattern::Response
            && (self.is_event || JOBS.split_whitespace().any(|it| it == self.action))
    }

    /// Returns whether the call succeeds even if its work, or a part of its batch, has failed.
    ///
    /// Only the optimised integrations of Lambda and `EventBridge` turn such a reply into an error
    /// (their "Key features" in AWS's guide).
    pub(super) fn fails_in_reply(&self) -> bool {
        match (&*self.service, &*self.action) {
            ("lambda", "invoke") | ("eventbridge", "putEvents") => {
                self.is_sdk && self.pattern == Pattern::Response
            }
            // Its `batchExecuteStatement` fails as a whole.
            ("rdsdata", _) => false,
            (_, action) => FAILING_IN_REPLY.split_whitespace().any(|it| it == action),
        }
    }

    /// Returns whether both call the same function or action with the same arguments.
    pub(super) fn is_same_call(&self, other: &Self) -> bool {
        let calls_code = ["lambda", "states", "sfn"].contains(&&*self.service);
        let has_row = self.table.is_none() || !self.row.values.is_empty();
        let is_known =
            self.function.is_some() || (!calls_code && self.arguments.is_some() && has_row);
        is_known
            && (&self.function, &self.arguments) == (&other.function, &other.arguments)
            && (self.function.is_some() || self.action == other.action)
    }

    /// Returns whether the arguments name different resources.
    pub(super) fn names_other_resource(&self, other: &Self) -> bool {
        self.identifiers
            .iter()
            .any(|(key, own)| other.identifiers.get(key).is_some_and(|it| it != own))
    }

    /// Returns every field that the result can have, if the API defines few.
    pub(super) fn result_fields(&self) -> Option<impl Iterator<Item = &'static str>> {
        let own = match (&*self.service, &*self.action) {
            _ if self.pattern != Pattern::Response => return None,
            ("lambda", "invoke") => "Payload StatusCode ExecutedVersion FunctionError LogResult",
            ("dynamodb", "getItem") => "Item ConsumedCapacity",
            ("sns", "publish") => "MessageId SequenceNumber",
            ("dynamodb", "putItem" | "updateItem" | "deleteItem") => {
                "Attributes ConsumedCapacity ItemCollectionMetrics"
            }
            _ => return None,
        };
        Some(own.split(' ').chain(["SdkHttpMetadata", "SdkResponseMetadata"]))
    }

    /// Returns whether an AWS API defines the result, but its fields are not known.
    pub(super) fn has_unknown_reply(&self) -> bool {
        !self.service.is_empty()
            && self.pattern != Pattern::Callback
            && self.result_fields().is_none()
    }

    /// Returns the name of the topic or the queue.
    pub(super) fn destination(&self) -> Name {
        let text = self.identifiers.get("TopicArn").or_else(|| self.identifiers.get("QueueUrl"));
        Name::new(text.map_or("", |it| it.rsplit('/').next().unwrap_or(it)))
    }

    /// Returns the name of the function without its region and account.
    pub(super) fn label(&self) -> Name {
        let function = self.function.as_deref().unwrap_or_default();
        let kinds = [":function:", ":stateMachine:", ":activity:"];
        let name = kinds.iter().find_map(|it| function.rsplit_once(it)).map_or(function, |it| it.1);
        Name::new(&name.replace("Fn::GetAtt", "").replace("Fn::Sub", "").replace("GetAtt", ""))
    }
}

impl Row {
    fn new(arguments: &Node) -> Self {
        let key = arguments.get("Key");
        let attributes = key.or_else(|| arguments.get("Item")).and_then(Node::as_mapping);
        let values =
            attributes.unwrap_or_default().iter().map(|it| (it.key.clone(), canonical(&it.value)));

        let update = arguments.get("UpdateExpression").map_or_default(text);
        let is_keyword = |word: &str| {
            ["set", "add", "remove", "delete", "if_not_exists", "list_append"]
                .contains(&&*word.to_lowercase())
        };
        let words = || update.split(|it: char| !it.is_alphanumeric() && !"_#:".contains(it));
        let attribute = |word: &str| {
            let alias = arguments.get("ExpressionAttributeNames").and_then(|it| it.get(word));
            alias.map_or_else(|| word.to_owned(), text)
        };
        let changed =
            words().filter(|it| !it.is_empty() && !it.starts_with(':') && !is_keyword(it));

        Self {
            values: values.collect(),
            has_key: key.is_some(),
            is_projected: arguments.get("ProjectionExpression").is_some(),
            changed: changed.map(attribute).collect(),
            is_relative: update.contains(['+', '-'])
                || words().any(|it| it.eq_ignore_ascii_case("add")),
        }
    }

    /// Returns whether two requests to one table write the same row, if the definition shows that.
    pub(super) fn is_same(&self, other: &Self) -> Option<bool> {
        let (key, row) = if self.has_key { (self, other) } else { (other, self) };
        if !key.has_key || key.values.is_empty() {
            return None;
        }

        let is_constant = |it: &String| !it.contains('$');
        let pairs = || key.values.iter().map(|(name, value)| (value, row.values.get(name)));
        if pairs().all(|(one, other)| Some(one) == other) {
            return Some(true);
        }

        let differs = |(one, other): (&String, Option<&String>)| {
            other.is_some_and(|other| one != other && is_constant(one) && is_constant(other))
        };
        pairs().any(differs).then_some(false)
    }

    /// Returns whether two requests take an attribute of their key from differently named fields of
    /// the input.
    pub(super) fn has_other_key(&self, other: &Self) -> bool {
        let field = |value: &String| {
            let words = value.rsplit(|it: char| !it.is_alphanumeric() && it != '_');
            words.map(str::to_lowercase).find(|it| !it.is_empty() && it != "s" && it != "n")
        };

        let (key, row) = if self.has_key { (self, other) } else { (other, self) };
        key.has_key
            && key
                .values
                .iter()
                .any(|(name, own)| row.values.get(name).is_some_and(|it| field(it) != field(own)))
    }

    /// Returns whether this update leaves alone every attribute that an earlier request has
    /// written.
    pub(super) fn is_beside(&self, earlier: &Self) -> bool {
        let mut written: Vec<&String> = earlier.changed.iter().collect();
        // The attributes of an `Item` are written, whereas those of a `Key` only select the row.
        if !earlier.has_key {
            written.extend(earlier.values.keys());
        }

        !self.changed.is_empty()
            && !written.is_empty()
            && written.iter().all(|name| !self.changed.contains(name.trim_end_matches(".$")))
    }

    /// Returns whether this update sets every attribute that an earlier one has set, to a value of
    /// its own.
    pub(super) fn overwrites(&self, earlier: &Self) -> bool {
        !earlier.is_relative
            && !self.is_relative
            && !earlier.changed.is_empty()
            && earlier.changed.is_subset(&self.changed)
    }
}
