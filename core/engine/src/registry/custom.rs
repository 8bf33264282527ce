//! Adapts a protocol that is implemented in another crate.
//!
//! Much code recognises a protocol by its id, and links and files contain nothing else. Every
//! custom protocol therefore gets the id `custom`, which no parser accepts, and handles are told
//! apart by their types.
//!
//! A search visits [`Erased`](coordinator_protocols::protocol::Erased), which runs the code in the run's [`Setup`]. It passes on none of the
//! declarations that reductions trust: `interchangeable`, the renaming methods and
//! `forget_display`.

mod guard;
mod validation;

use alloc::{format, string::String, vec::Vec};
use core::marker::PhantomData;

use coordinator_protocols::protocol::{
    CUSTOM, Code, Configuration, Configured, Options, Process, Protocol, ProtocolInfo, Setup,
    Variant,
};
use thiserror::Error;

use guard::Guarded;

/// An error in the [`ProtocolInfo`] of a [custom](crate::registry::ProtocolId::custom) protocol.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[error("{0}")]
pub struct InvalidProtocol(String);

fn in_protocol(info: &ProtocolInfo, why: &str) -> String {
    format!("the protocol {:?} is invalid: {why}", info.name)
}

/// The code and metadata behind the handle for `P`.
pub(super) struct Custom<P>(PhantomData<fn() -> P>);

impl<P: Protocol> Custom<P> {
    const VARIANTS: &[Variant] = &[Variant { id: CUSTOM, name: Self::DECLARED.name, set: &[] }];
    const DECLARED: &ProtocolInfo = &P::INFO;
    pub(super) const INFO: &ProtocolInfo = &{
        let mut info = P::INFO;
        (info.id, info.variants) = (CUSTOM, Self::VARIANTS);
        info
    };

    pub(super) const HANDLE: &Self = &Self(PhantomData);

    pub(super) fn check_info() -> Result<(), InvalidProtocol> {
        validation::info(Self::INFO)
            .and_then(|()| validation::timer_type::<P::Timer>(Self::INFO))
            .map_err(|why| InvalidProtocol(in_protocol(Self::INFO, &why)))
    }

    pub(super) fn instantiate(
        options: &Options,
        participants: u8,
    ) -> (Code, Configured, Vec<Process>) {
        let config = P::Config::of(options);
        let mut processes = P::processes(&config, participants);
        // A draft has a setup before it is validated. `check_setup` reports the error.
        if validation::processes(&processes, participants).is_err() {
            processes.clear();
        }
        (Code::of::<Guarded<P>>(), Configured::of_custom::<P>(config, Self::INFO), processes)
    }

    pub(super) fn check_setup(setup: &Setup) -> Result<(), String> {
        let processes = P::processes(&P::Config::of(&setup.options), setup.participants);
        validation::processes(&processes, setup.participants)
            .and_then(|()| validation::first_boot::<P>(setup))
            .map_err(|why| in_protocol(Self::INFO, &why))
    }
}
