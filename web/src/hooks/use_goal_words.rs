//! Validates goal expressions in the worker, so that the page needs no parser.

use coordinator_engine::explore::{Goal, SearchSettings};
use coordinator_worker::messages::{Reply, Request, Unread};
use yew::prelude::*;

use crate::platform::worker::{Answer, WorkerHandle};

/// A description of a goal expression, or an error message.
pub(crate) type GoalWords = Result<AttrValue, AttrValue>;

/// Returns the description of a goal expression, or `None` for a named goal or until the worker
/// replies.
#[hook]
pub(crate) fn use_goal_words(
    worker: &WorkerHandle,
    link: &str,
    settings: &SearchSettings,
) -> Option<GoalWords> {
    let latest = use_state(|| None::<((String, SearchSettings), GoalWords)>);
    let asked = (link.to_owned(), settings.clone());
    let is_expression = matches!(settings.goal, Goal::Expression(_));

    {
        let worker = worker.clone();
        let latest = latest.clone();
        use_effect_with(asked.clone(), move |asked| {
            if is_expression {
                let (link, settings) = asked.clone();
                let of = asked.clone();
                let answered = Callback::from(move |answer: Answer| {
                    latest.set(Some((of.clone(), words(answer))));
                });
                worker.ask(&Request::Goal { link, settings }, answered);
            }
        });
    }

    let current = latest.as_ref().filter(|(of, _)| is_expression && *of == asked);
    current.map(|(_, words)| words.clone())
}

fn words(answer: Answer) -> GoalWords {
    match answer {
        Ok(Reply::Goal(sentence)) => Ok(sentence.into()),
        Ok(Reply::Failed(why)) | Err(why) => Err(why.into()),
        Ok(_) => Err(Unread::Garbled.to_string().into()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_answer_is_a_sentence_or_a_reason() {
        assert_eq!(words(Ok(Reply::Goal("p1 is blocked".into()))), Ok("p1 is blocked".into()));
        assert_eq!(words(Ok(Reply::Failed("column 1".into()))), Err("column 1".into()));
        assert_eq!(words(Err("the worker stopped".into())), Err("the worker stopped".into()));
        assert!(words(Ok(Reply::Ready)).is_err());
    }
}
