//! The acknowledgement of a task whose code has passed, in any language.

use coordinator_learn::course::Lesson;
use yew::prelude::*;

use crate::{platform::progress, routes};

#[derive(PartialEq, Properties)]
pub(crate) struct CompletionProps {
    pub(crate) lesson: Lesson,
}

/// Reports that the task is complete, and leads to its recap and the next task.
#[component]
pub(crate) fn Completion(props: &CompletionProps) -> Html {
    let lesson = props.lesson;
    use_effect_with(lesson, |lesson| {
        progress::set_last_task(*lesson);
    });

    html! {
        <div class="task-complete">
            <p><strong>{ format!("Task {} complete.", lesson.number) }</strong>{ " It counts towards the course." }</p>
            { onward(lesson) }
        </div>
    }
}

/// Links to the section of a task's lesson that sets the task.
pub(crate) fn lesson_link(lesson: Lesson) -> Html {
    let href = routes::program::implement_it(&progress::lesson_url(lesson));
    html! { <a {href}>{ "Lesson" }</a> }
}

/// Links to a task's recap and to the next task on the learner's path.
pub(crate) fn onward(lesson: Lesson) -> Html {
    html! {
        <p class="task-onward">
            <a href={routes::program::recap(&progress::lesson_url(lesson))}>{ "Read the recap" }</a>
            if let Some(next) = progress::task_after(lesson) {
                <a href={progress::lesson_url(next)}>{ format!("Next: task {}", next.number) }</a>
            } else {
                <a href={routes::LEARN_PAGE}>{ "Back to the course" }</a>
            }
        </p>
    }
}
