//! The code that runs and narrates a design, which a [`Design`] refers to through pointers.
//!
//! Only the compiler names [`Engine::ALL`]. A program that passes designs on without parsing any
//! therefore links neither the search nor the narrator, which lets the page load them on demand.

use alloc::{string::String, vec::Vec};
use core::fmt;

use crate::{
    Act, Advance, Budget, Caption, Design, Frame, Halt, Outlook, Situation, Story, Value, search,
    tell,
};

/// The functions behind the methods of [`Design`] that have the same names.
#[expect(clippy::type_complexity, reason = "each field repeats the signature of one function")]
pub(crate) struct Engine {
    pub(crate) advance: fn(&Design, &Frame, &[Value], bool) -> Result<Vec<Advance>, Halt>,
    pub(crate) outlook: fn(&Design, &Situation, &Budget) -> Result<Vec<Outlook>, Halt>,
    pub(crate) tell: fn(&Design, usize, &[Act], &[Act]) -> Story,
    pub(crate) recount: fn(&Design, &[Act]) -> Story,
    pub(crate) captions: fn(&Design, &[Act], &dyn Fn(usize) -> bool) -> Vec<Caption>,
    pub(crate) narrate: fn(&Design, &[Act]) -> Vec<String>,
}

impl Engine {
    pub(crate) const ALL: &Self = &Self {
        advance: Design::advance,
        outlook: search::outlook,
        tell: tell::tell,
        recount: tell::recount,
        captions: tell::captions,
        narrate: tell::narrate,
    };
}

impl fmt::Debug for Engine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Engine")
    }
}
