//! The signatures of JSONata's functions, of those that AWS adds, and of the intrinsic functions.

use super::kinds::{ARRAY, BOOLEAN, FUNCTION, Kinds, NUMBER, OBJECT, STRING};

/// Each line has some names, their parameters and their result.
///
/// A type is a string, number, Boolean, object, array or function by its initial, or `x` for any.
/// A capital is an array of that type. After a parameter, `?` makes it optional and `*` repeatable,
/// and `-` lets the context of a path supply it. With `!`, the function rejects some values of the
/// right type, such as a text that it cannot parse. [`Signature::result`] has the other results.
const TABLE: &str = "\
$string : x- b? : s
$length : s- : n
$substring : s- n n? : s
$substringBefore $substringAfter : s- s : s
$uppercase $lowercase $trim $base64encode $encodeUrl $encodeUrlComponent : s- : s
$base64decode $decodeUrl $decodeUrlComponent : s-! : s
$pad : s- n s? : s
$contains : s- sf : b
$split : s- sf n?! : S
$join : S s? : s
$match : s- f n?! : x
$replace : s- sf sf n?! : s
$number : nsb-! : n
$abs $floor $ceil : n- : n
$round : n- n? : n
$power : n- n : n
$sqrt : n-! : n
$formatNumber : n- s! o? : s
$formatBase : n- n?! : s
$formatInteger : n- s! : s
$parseInteger : s- s! : n
$sum $max $min $average : N : n
$boolean $not : x- : b
$exists : x : b
$count : x : n
$append : x x : list
$sort : x f? : list
$reverse $shuffle : x : list
$distinct : x : item
$zip : x x* : a
$keys : x- : s
$lookup : x- s : field
$spread : x- : item
$merge : O : item
$sift : o- f : item
$each : o- f : result
$error : s?! : x
$assert : b! s? : x
$type : x : s
$now : s?! s? : s
$millis : : n
$fromMillis : n- s?! s? : s
$toMillis : s-! s? : n
$map : x f : result
$filter : x f : item
$single : x! f? : item
$reduce : x f x? : result
$partition : x n : a
$range : n n n : N
$hash : x s : s
$random : n? : n
$uuid States.UUID : : s
$parse States.StringToJson : s! : x
States.Format : s x* : s
States.JsonToString : x : s
States.Array : x* : a
States.ArrayPartition : a n : a
States.ArrayContains : a x : b
States.ArrayRange : n n n : N
States.ArrayGetItem : a n! : x
States.ArrayLength : a : n
States.ArrayUnique : a : list
States.Base64Encode : s : s
States.Base64Decode : s! : s
States.Hash : x s : s
States.JsonMerge : o o b : o
States.MathRandom : n n n? : n
States.MathAdd : n n : n
States.StringSplit : s s : S";

/// The letter, the bit and the noun phrase of each type.
const TYPES: [(char, u8, &str); 6] = [
    ('s', STRING, "a string"),
    ('n', NUMBER, "a number"),
    ('b', BOOLEAN, "a Boolean"),
    ('o', OBJECT, "an object"),
    ('a', ARRAY, "a list of items"),
    ('f', FUNCTION, "a function"),
];

/// A parameter or an operand, in the notation of [`TABLE`].
#[derive(Clone, Copy)]
pub(super) struct Parameter(pub(super) &'static str);

impl Parameter {
    fn is_array(self) -> bool {
        self.0.starts_with(char::is_uppercase)
    }

    fn types(self) -> impl Iterator<Item = (char, u8, &'static str)> {
        TYPES.into_iter().filter(move |it| self.0.contains([it.0, it.0.to_ascii_uppercase()]))
    }

    pub(super) fn bits(self) -> u8 {
        self.types().map(|it| it.1).sum()
    }

    pub(super) fn is_partial(self) -> bool {
        self.0.contains('!')
    }

    pub(super) fn accepts(self, kinds: Kinds) -> bool {
        let given = if self.is_array() { kinds.item() } else { kinds };
        self.0.starts_with('x') || given.own & !self.bits() == 0
    }

    /// Returns the type as a noun phrase.
    pub(super) fn describe(self) -> String {
        let types = self.types().map(|it| it.2).collect::<Vec<_>>().join(" or ");
        if self.is_array() { format!("{types} in each item") } else { types }
    }
}

pub(in super::super) struct Signature {
    parameters: Vec<Parameter>,
    result: &'static str,
}

impl Signature {
    pub(in super::super) fn of(name: &str) -> Option<Self> {
        TABLE.lines().find_map(|line| {
            let (names, rest) = line.split_once(':')?;
            names.split_whitespace().find(|it| *it == name)?;
            let (parameters, result) = rest.split_once(':')?;
            let parameters = parameters.split_whitespace().map(Parameter).collect();
            Some(Self { parameters, result: result.trim() })
        })
    }

    pub(super) fn takes_context(&self) -> bool {
        self.parameters.first().is_some_and(|it| it.0.contains('-'))
    }

    /// Returns the parameter of each of `count` arguments, if the function takes so many.
    pub(super) fn parameters(&self, count: usize) -> Option<Vec<Parameter>> {
        let repeated = self.parameters.last().filter(|it| it.0.contains('*'));
        let all = self.parameters.iter().chain(repeated.into_iter().cycle());
        let taken: Vec<Parameter> = all.take(count).copied().collect();
        let is_complete = self.parameters.get(count).is_none_or(|it| it.0.contains(['?', '*']));
        (taken.len() == count && is_complete).then_some(taken)
    }

    pub(super) fn result(&self, arguments: &[Kinds]) -> Kinds {
        let argument = |index: usize| arguments.get(index).copied().unwrap_or_default();
        match self.result {
            "item" => argument(0).item(),
            "field" => argument(0).field(),
            "result" => argument(1).item(),
            "list" => {
                let lists = arguments.iter().filter(|it| it.own != FUNCTION);
                lists.copied().collect::<Kinds>().inside(ARRAY)
            }
            letter => {
                let kinds = Kinds::new(Parameter(letter).bits());
                if Parameter(letter).is_array() { kinds.inside(ARRAY) } else { kinds }
            }
        }
    }
}
