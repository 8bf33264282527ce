//! The handle for a protocol that is implemented in another crate.
//!
//! Much code recognises a protocol by its id, and links and files contain nothing else. Every custom protocol therefore
//! gets the id `custom`, which no parser accepts, and handles are told apart by their types.
//!
//! A search visits [`Erased`], which runs the code in the run's [`Setup`]. It passes on none of the declarations that
//! reductions trust: `interchangeable`, the renaming methods and `forget_display`.

mod guard;
mod validation;

use alloc::{borrow::Cow, format, string::String, vec::Vec};
use core::{any::TypeId, marker::PhantomData};

use guard::Guarded;
use thiserror::Error;

use super::{ProtocolId, Registered};
use crate::protocol::{
    CUSTOM, Code, Configuration, Configured, Erased, Options, Process, Protocol, ProtocolInfo,
    Setup, Variant,
};

/// An error in the [`ProtocolInfo`] of a [custom](ProtocolId::custom) protocol.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[error("{0}")]
pub struct InvalidProtocol(String);

impl ProtocolId {
    /// Returns a handle for your own atomic commit protocol, for use in a [`Draft`](crate::scenario::Draft).
    /// `examples/own_protocol.rs` is a complete example.
    ///
    /// The handle equals only handles of the same type. Its [`info`](Self::info) has the id `custom` and one variant,
    /// whatever `P` declares. Links and files cannot contain the code, so reports have no link to a witness, and parsers
    /// reject the link, JSON and text of such a run.
    ///
    /// [`Draft::build`](crate::scenario::Draft::build) validates the processes. An invalid effect, such as a message to
    /// a process that does not exist, stops its process and violates the property `RUNS`. The methods of `P` must be
    /// deterministic, and their panics are not caught.
    ///
    /// # Errors
    /// If [`Protocol::INFO`] is inconsistent, or is not that of an atomic commit protocol.
    pub fn custom<P: Protocol>() -> Result<Self, InvalidProtocol> {
        let info = Custom::<P>::INFO;
        validation::info(info)
            .and_then(|()| validation::timer_type::<P::Timer>(info))
            .map_err(|why| InvalidProtocol(in_protocol(info, &why)))?;
        Ok(Self(&Custom::<P>(PhantomData)))
    }

    /// Returns whether the handle comes from [`Self::custom`].
    pub(crate) fn is_custom(self) -> bool {
        self.info().id == CUSTOM
    }
}

fn in_protocol(info: &ProtocolInfo, why: &str) -> String {
    format!("the protocol {:?} is invalid: {why}", info.name)
}

struct Custom<P>(PhantomData<fn() -> P>);

impl<P: Protocol> Custom<P> {
    const VARIANTS: &[Variant] = &[Variant { id: CUSTOM, name: Self::DECLARED.name, set: &[] }];
    const DECLARED: &ProtocolInfo = &P::INFO;
    const INFO: &ProtocolInfo = &{
        let mut info = P::INFO;
        (info.id, info.variants) = (CUSTOM, Self::VARIANTS);
        info
    };
}

impl<P: Protocol> Registered for Custom<P> {
    fn code_id(&self) -> TypeId {
        TypeId::of::<Self>()
    }

    fn info(&self) -> &'static ProtocolInfo {
        Self::INFO
    }

    fn step_names(&self, options: &Options, step: u8) -> (Cow<'static, str>, Cow<'static, str>) {
        P::step_names(&P::Config::of(options), step)
    }

    fn processes(&self, options: &Options, participants: u8) -> (Code, Configured, Vec<Process>) {
        let config = P::Config::of(options);
        let mut processes = P::processes(&config, participants);
        // A draft has a setup before it is validated. `check` reports the error.
        if validation::processes(&processes, participants).is_err() {
            processes.clear();
        }
        (Code::of::<Guarded<P>>(), Configured::of_custom::<P>(config, Self::INFO), processes)
    }

    fn check(&self, setup: &Setup) -> Result<(), String> {
        let processes = P::processes(&P::Config::of(&setup.options), setup.participants);
        validation::processes(&processes, setup.participants)
            .and_then(|()| validation::first_boot::<P>(setup))
            .map_err(|why| in_protocol(Self::INFO, &why))
    }
}

/// The type that [`ProtocolId::with`] visits for a custom protocol.
impl Protocol for Erased {
    const INFO: ProtocolInfo = ProtocolInfo::CUSTOM;

    /// Returns no processes, because they depend on the handle ([`ProtocolId::setup`]).
    fn processes((): &(), _participants: u8) -> Vec<Process> {
        Vec::new()
    }
}
