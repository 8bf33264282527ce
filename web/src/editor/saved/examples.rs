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

/// Declared functions. Each has a defect.
const FUNCTIONS: &[Template] = &[
    Template {
        id: "python",
        name: "A checkout function in Python",
        file_name: "checkout.py",
        source: r#"from coordinator_saga import Saga


def checkout(order_id):
    reserve(order_id)
    try:
        charge(order_id)
    except Exception:
        release(order_id)
        raise


# The check replaces these calls to the services.
def reserve(order_id) -> None: ...
def release(order_id) -> None: ...
def charge(order_id) -> None: ...


saga = Saga(
    checkout,
    args=["order-1"],
    steps={reserve: release, charge: None},
)

if __name__ == "__main__":
    saga.record()
"#,
    },
    Template {
        id: "javascript",
        name: "A checkout function in JavaScript",
        file_name: "checkout.mjs",
        source: "import { Saga, newId } from './coordinator-saga.mjs';

async function checkout(orderId) {
  let payment;
  try {
    await reserve(orderId);
    payment = await charge(orderId);
    await ship(orderId);
  } catch (error) {
    await recall(orderId);
    if (payment) await refund(payment);
    await release(orderId);
    throw error;
  }
}

// The check replaces these calls to the services.
async function reserve(orderId) {}
async function release(orderId) {}
async function charge(orderId) {}
async function refund(payment) {}
async function ship(orderId) {}
async function recall(orderId) {}

const saga = new Saga(checkout, {
  args: ['order-1'],
  calls: {
    reserve, release, charge, refund,
    ship, recall,
  },
  steps: {
    reserve: 'release',
    charge: 'refund',
    ship: 'recall',
  },
  results: {
    reserve: undefined,
    release: undefined,
    charge: newId,
    refund: undefined,
    ship: undefined,
    recall: undefined,
  },
});

await saga.record();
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
