//! The options of choreographed sagas, and their known implementation mistakes.

use crate::{
    protocol::{OptionInfo, OptionKind, choices, mistakes, options},
    vocabulary::saga::ids,
};

options! {
    /// The options of choreographed sagas.
    pub struct Config {
        /// The route that events take.
        delivery: Delivery = OptionInfo {
            id: ids::DELIVERY,
            name: "Event routing",
            about: "Events go either directly to the next service or through a bus. With a bus, each event takes \
                one message to publish and one to deliver.",
            kind: Delivery::CHOICES,
            default: 0,
        };
        /// The number of times that a service retries a failed step.
        retries: u8 = OptionInfo {
            id: "retries",
            name: "Retries per step",
            about: "How many times a service retries a failed step before reporting the failure. Compensations are \
                retried until they succeed.",
            kind: OptionKind::Number { least: 0, greatest: 8 },
            default: 2,
        };
        /// The number of attempts to reach the next service before its step is cancelled, or 0 for
        /// no limit.
        stuck: u8 = OptionInfo {
            id: "stuck",
            name: "Attempts before cancelling",
            about: "How many times a service tries to reach the next service before cancelling that service's step. \
                The step may already have run, so the rollback waits until the next service confirms the \
                cancellation. Use 0 to \
                retry forever.",
            kind: OptionKind::Number { least: 0, greatest: 8 },
            default: 0,
        };
        /// The enabled mistake, if any.
        mistake: Option<Mistake> = Mistake::OPTION;
        /// The recipients of a failure event.
        failure: Failure = OptionInfo {
            id: ids::FAILURE,
            name: "Report a failure to",
            about: "If a failure is reported only to the previous service, the steps are undone one by one, in \
                reverse order. If it is reported to all earlier services, they undo their steps in any order.",
            kind: Failure::CHOICES,
            default: 0,
        };
    }
}

choices! {
    /// The route that events take.
    pub enum Delivery {
        /// Events go directly to the service that handles them.
        PointToPoint: "point-to-point", "from service to service";
        /// Events are published to the bus, which delivers them.
        Bus: "bus", "through the bus";
    }
}

choices! {
    /// The recipients of a failure event.
    pub enum Failure {
        /// The previous service, which compensates and then notifies its own predecessor.
        Chained: "chained", "the previous service";
        /// All earlier services at once.
        FannedOut: "fan-out", "all earlier services";
    }
}

mistakes! {
    NoOutbox {
        id: ids::NO_OUTBOX,
        choice: "m21",
        name: "Publish without an outbox",
        about: "A service publishes its event separately from its local transaction, so a crash between the two loses the event.",
        breaks: SagaTermination,
        scenario: "m21-no-outbox",
    }
    NoInbox {
        id: ids::NO_KEYS,
        choice: "m14",
        name: "Handle a repeated event again",
        about: "Services keep no inbox: a repeated event makes a step or a compensation take effect again.",
        breaks: AtMostOnce,
        scenario: "m14-no-inbox",
    }
}
