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
    pub use crate::{pages::lab::*, routes::lab as address};
}

pub mod views {
    pub use crate::{
        app::unseen,
        pages::{check, play, present},
        widgets::*,
    };
}
