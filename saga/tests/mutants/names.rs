//! The names of states and functions, in each naming style.

use crate::random::Random;

/// The words of a name in English and in Spanish.
pub(crate) type Label = (&'static str, &'static str);

/// The names of a step and of its compensation.
pub(crate) type Work = [Label; 2];

const WORKS: [Work; 9] = [
    [("book hotel", "reservar hotel"), ("cancel hotel", "anular hotel")],
    [("book flight", "reservar vuelo"), ("cancel flight", "anular vuelo")],
    [("reserve inventory", "apartar existencias"), ("release inventory", "liberar existencias")],
    [("charge card", "cobrar tarjeta"), ("refund payment", "devolver pago")],
    [("create order", "crear pedido"), ("cancel order", "anular pedido")],
    [("create shipment", "crear envío"), ("cancel shipment", "anular envío")],
    [("allocate seat", "asignar asiento"), ("release seat", "liberar asiento")],
    [("create account", "crear cuenta"), ("delete account", "borrar cuenta")],
    [("grant access", "conceder acceso"), ("revoke access", "retirar acceso")],
];

/// Returns two to four different steps. Names that say nothing multiply the readings, so they mostly get two.
pub(crate) fn works(random: &mut Random, style: Style) -> Vec<Work> {
    let more = if style.is_conventional() || random.one_in(4) { random.below(3) } else { 0 };
    let mut all = WORKS.to_vec();
    (0..2 + more).map(|_| all.swap_remove(random.below(all.len()))).collect()
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Style {
    Pascal,
    Snake,
    Kebab,
    Spaces,
    Numbered,
    Prefixed,
    Suffixed,
    Spanish,
    Meaningless,
}

impl Style {
    pub(crate) fn of(seed: u64) -> Self {
        let all = [
            Self::Pascal,
            Self::Snake,
            Self::Kebab,
            Self::Spaces,
            Self::Numbered,
            Self::Prefixed,
            Self::Suffixed,
            Self::Spanish,
            Self::Meaningless,
        ];
        all[usize::try_from(seed).unwrap() % all.len()]
    }

    /// Returns whether a sound saga with such names must pass without a question.
    pub(crate) const fn is_conventional(self) -> bool {
        !matches!(self, Self::Spanish | Self::Meaningless)
    }

    pub(crate) fn state(self, (english, spanish): Label) -> String {
        match self {
            Self::Pascal => capitalised(english, ""),
            Self::Snake => english.replace(' ', "_"),
            Self::Kebab => english.replace(' ', "-"),
            Self::Spaces => capitalised(english, " "),
            Self::Numbered => format!("{}. {}", digest(english) % 90, capitalised(english, " ")),
            Self::Prefixed => format!("Invoke{}", capitalised(english, "")),
            Self::Suffixed => format!("{}Task", capitalised(english, "")),
            Self::Spanish => capitalised(spanish, ""),
            Self::Meaningless => format!("S{}", digest(english)),
        }
    }

    /// Returns the name of a function, a method or a child state machine.
    pub(crate) fn function(self, label @ (english, spanish): Label) -> String {
        match self {
            Self::Snake => self.state(label),
            Self::Kebab => format!("shop-prod-{}", self.state(label)),
            Self::Spanish => capitalised(spanish, ""),
            Self::Meaningless => format!("f{}", digest(spanish)),
            _ => format!("{}Function", capitalised(english, "")),
        }
    }

    /// Returns the name of the table or the service that a step changes.
    pub(crate) fn store(self, [(english, spanish), _]: Work) -> String {
        let noun = |words: &str| words.rsplit(' ').next().unwrap().to_owned();
        match self {
            Self::Spanish => noun(spanish),
            Self::Meaningless => format!("t{}", digest(&noun(english))),
            _ => noun(english),
        }
    }
}

fn capitalised(words: &str, separator: &str) -> String {
    let word = |it: &str| it[..1].to_uppercase() + &it[1..];
    words.split(' ').map(word).collect::<Vec<_>>().join(separator)
}

fn digest(text: &str) -> u32 {
    text.bytes().fold(0, |sum, byte| (sum * 131 + u32::from(byte)) % 999_983)
}
