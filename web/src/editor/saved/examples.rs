//! The examples and exercises of the saga view.

use coordinator_saga::{TEMPLATES, Template};

macro_rules! code {
    ($id:literal, $name:literal, $file_name:literal, $path:literal) => {
        Template {
            id: $id,
            name: $name,
            file_name: $file_name,
            source: include_str!(concat!("../../../../program/", $path)),
        }
    };
}

/// Functions as a user would paste them. Each has a defect.
const FUNCTIONS: &[Template] = &[
    Template {
        id: "python",
        name: "A checkout function in Python",
        file_name: "checkout.py",
        source: r#"def checkout(order: Order) -> None:
    inventory.reserve(order.id, order.items)
    try:
        payments.charge(order.id, order.total)
    except Exception:
        inventory.release(order.id)
        raise
    shipping.ship(order.id)
    emails.send(order.customer, "confirmed")
"#,
    },
    Template {
        id: "javascript",
        name: "A checkout function in JavaScript",
        file_name: "checkout.mjs",
        source: "async function checkout(order) {
  let charge;
  try {
    await inventory.reserve(order.id, order.items);
    charge = await payments.charge(order.id, order.total);
    await shipping.ship(order.id);
  } catch (error) {
    await shipping.cancel(order.id);
    if (charge) await payments.refund(charge.id);
    await inventory.release(order.id);
    throw error;
  }
}
",
    },
];

/// The exercises that lessons link to. No menu lists them.
pub(crate) const EXERCISES: &[Template] = &[
    code!("lost-money-python", "Lost money", "lost_money.py", "exercises/lost_money.py"),
    code!("lost-money-javascript", "Lost money", "lost-money.mjs", "exercises/lost-money.mjs"),
];

/// Returns the examples, with the definitions first.
pub(crate) fn examples() -> impl Iterator<Item = &'static Template> {
    TEMPLATES.iter().chain(FUNCTIONS)
}
