//! Turns phrases such as "step 23" into links to that step.

use yew::prelude::*;

use crate::run::store::{Dispatch, Move};

/// A piece of a sentence.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Piece<'a> {
    Words(&'a str),
    /// The words that name a step, and its number.
    Step(&'a str, u32),
}

/// Renders a sentence with a button for each step that it mentions.
pub(crate) fn with_steps(sentence: &str, dispatch: &Dispatch) -> Html {
    let piece = |piece| match piece {
        Piece::Words(words) => html! { words },
        Piece::Step(words, step) => {
            let dispatch = dispatch.clone();
            let onclick = Callback::from(move |_| dispatch.dispatch(Move::Seek(step)));
            html! { <button type="button" class="plain" {onclick}>{ words }</button> }
        }
    };
    pieces(sentence).into_iter().map(piece).collect()
}

fn pieces(sentence: &str) -> Vec<Piece<'_>> {
    const STEP: &str = "step ";
    let mut pieces = Vec::new();
    let mut rest = sentence;
    let mut from = 0;

    while let Some(found) = rest[from..].find(STEP) {
        let begin = from + found;
        let number = &rest[begin + STEP.len()..];
        let digits = number.bytes().take_while(u8::is_ascii_digit).count();
        let end = begin + STEP.len() + digits;
        from = match number[..digits].parse() {
            Ok(step) => {
                pieces.push(Piece::Words(&rest[..begin]));
                pieces.push(Piece::Step(&rest[begin..end], step));
                rest = &rest[end..];
                0
            }
            Err(_) => end,
        };
    }

    pieces.push(Piece::Words(rest));
    pieces
}

#[cfg(test)]
mod tests {
    use super::{Piece, pieces};

    #[test]
    fn a_step_is_found_wherever_it_is_named() {
        let sentence = "C decided commit in step 34, p1 decided abort in step 55.";
        let expected = [
            Piece::Words("C decided commit in "),
            Piece::Step("step 34", 34),
            Piece::Words(", p1 decided abort in "),
            Piece::Step("step 55", 55),
            Piece::Words("."),
        ];
        assert_eq!(pieces(sentence), expected);
    }

    #[test]
    fn other_words_stay_as_they_are() {
        for sentence in ["", "A step is missing.", "The last step ", "step 99999999999999 is none"]
        {
            assert_eq!(pieces(sentence), [Piece::Words(sentence)]);
        }
    }
}
