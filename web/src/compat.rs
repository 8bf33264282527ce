//! Module paths of earlier releases. `tests/tidy` rejects their use in this repository.
#![allow(missing_docs, reason = "the items are documented where they are defined")]

pub use crate::{
    app::later,
    pages::learn,
    platform::worker,
    routes as router,
    run::{diagram, model, opening, store},
};

pub mod compare {
    pub use crate::{
        pages::compare::*,
        routes::compare::{self as address, lineup},
    };
    pub mod batch {
        pub use crate::{pages::compare::batch::*, routes::compare::settings};
    }
}

pub mod dom {
    #[cfg_attr(not(test), deprecated(note = "the Lab's editor is now CodeMirror"))]
    pub mod text_area;

    pub use crate::{
        hooks::target,
        platform::*,
        widgets::{picture, window},
    };
}

pub mod embed {
    pub use crate::{
        app::Embed,
        pages::embed::*,
        routes::embed::{self as address, HEIGHT_MESSAGE},
    };
}

pub mod lab {
    #[cfg_attr(not(test), deprecated(note = "the Lab's editor is now CodeMirror"))]
    pub mod completion;
    #[cfg_attr(not(test), deprecated(note = "the Lab's editor is now CodeMirror"))]
    pub mod layer;
    #[cfg_attr(not(test), deprecated(note = "the Lab's editor is now CodeMirror"))]
    pub mod typing;

    use coordinator_core::{
        num::bounded,
        scenario::{Draft, Scenario},
    };

    pub use crate::{pages::lab::*, routes::lab as address};

    #[doc(hidden)]
    impl requests::Requests {
        #[deprecated(note = "use `new`")]
        pub fn of(state: &state::State) -> Self {
            let requests = Self::new(state, None);
            Self { checked: requests.check.clone(), ..requests }
        }
    }

    #[doc(hidden)]
    impl state::State {
        #[deprecated(note = "use the scenario of `run`")]
        pub fn searched(&self) -> Option<Scenario> {
            let run = self.run.run.scenario();
            Draft::of_program(run.user_program()?, bounded(run.votes.len())).build().ok()
        }
    }
}

/// The items that `pages::lab` re-exports from their new places.
pub(crate) mod lab_page {
    pub use crate::{app::Lab, editor::versions};
}

pub mod views {
    pub use crate::{
        app::unseen,
        pages::{check, play, present},
        widgets::*,
    };
}
