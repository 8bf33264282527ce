//! The examples and exercises of the saga view.

use coordinator_saga::{TEMPLATES, Template};

macro_rules! code {
    ($id:literal, $name:literal, $file_name:literal, $path:literal) => {
        Template {
            id: $id,
            name: $name,
            file_name: $file_name,
            source: include_str!(concat!("../../../../../program/", $path)),
        }
    };
}

const FUNCTIONS: &[Template] = &[
    code!("python", "A checkout function in Python", "checkout.py", "kits/python/saga.py"),
    code!(
        "javascript",
        "A checkout function in JavaScript",
        "checkout.mjs",
        "kits/javascript/saga.mjs"
    ),
];

/// The exercises that lessons link to. No menu lists them.
pub(in crate::pages::lab) const EXERCISES: &[Template] = &[
    code!("lost-money-python", "Lost money", "lost_money.py", "exercises/lost_money.py"),
    code!("lost-money-javascript", "Lost money", "lost-money.mjs", "exercises/lost-money.mjs"),
];

/// Returns the examples, with the definitions first.
pub(in crate::pages::lab) fn examples() -> impl Iterator<Item = &'static Template> {
    TEMPLATES.iter().chain(FUNCTIONS)
}
