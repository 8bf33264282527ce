//! The interview drill: flash cards with spaced repetition.

use coordinator_core::num::bounded;
use coordinator_learn::{drill::Deck, progress::Record};
use wasm_bindgen::JsCast as _;
use wasm_bindgen_futures::spawn_local;
use web_sys::{DomParser, Element, HtmlAnchorElement, HtmlSelectElement, SupportedType};
use yew::prelude::*;

use super::mount_blocks;
use crate::{
    platform::{files, focus, progress},
    routes,
    run::diagram::round,
};

/// The folder of the questions.
const FOLDER: &str = "interview";
/// The lengths of a day and a minute, in milliseconds.
const DAY: f64 = 86_400_000.0;
const MINUTE: f64 = 60_000.0;

/// A question of the list on this page.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Question {
    /// The file name of its page.
    name: String,
    words: String,
    address: String,
    topic: String,
    /// The position in the drill. Basic questions have low numbers.
    number: u32,
}

/// The state of the current question.
#[derive(Clone, Debug, PartialEq)]
enum Stage {
    Idle,
    Asked(usize),
    /// The answer from the question's page, or the error from loading it.
    Answered(usize, Result<AttrValue, String>),
    Rated(usize, Rated),
}

/// The result of rating an answer.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Rated {
    words: String,
    is_kept: bool,
}

/// Renders the drill.
#[component]
pub(super) fn Drill() -> Html {
    let all = use_memo((), |()| questions());
    let topic = use_state_eq(String::new);
    let questions: Vec<Question> =
        all.iter().filter(|it| topic.is_empty() || it.topic == *topic).cloned().collect();
    let mut topics = Vec::new();
    for Question { topic, .. } in all.iter() {
        if !topic.is_empty() && !topics.contains(topic) {
            topics.push(topic.clone());
        }
    }
    let setter = topic.setter();
    let onchange =
        move |event: Event| setter.set(event.target_unchecked_into::<HtmlSelectElement>().value());
    html! {
        <section class="drill block" aria-labelledby="drill-title">
            <h2 id="drill-title">{ "Drill" }</h2>
            <p>{ "Practise with flash cards, starting with the basics. Each question is repeated until you know the answer, and then comes up again after 2, 4, 8 and 16 days." }</p>
            <p class="player-row">
                <label for="drill-topic">{ "Topic" }</label>
                <select id="drill-topic" {onchange}>
                    <option value="" selected={topic.is_empty()}>{ "All topics" }</option>
                    for name in topics {
                        <option key={name.clone()} selected={name == *topic}>{ name.clone() }</option>
                    }
                </select>
            </p>
            <div><Round key={(*topic).clone()} {questions} /></div>
        </section>
    }
}

#[derive(PartialEq, Properties)]
struct RoundProps {
    questions: Vec<Question>,
}

/// Asks the questions of one topic.
#[component]
fn Round(RoundProps { questions }: &RoundProps) -> Html {
    let stage = use_state_eq(|| Stage::Idle);
    let home = use_node_ref();
    use_focus_on_stage(&home, &stage);
    let record = match progress::load() {
        Ok(record) => record,
        Err(error) => {
            return html! { <p role="alert" class="not-kept">{ progress::unreadable(&error) }</p> };
        }
    };
    let deck = deck(questions, &record);
    let ask = {
        let (stage, all, deck) = (stage.clone(), questions.len(), deck.clone());
        Callback::from(move |_: MouseEvent| {
            let before = match &*stage {
                Stage::Rated(place, _) => Some(*place),
                Stage::Idle | Stage::Asked(_) | Stage::Answered(..) => None,
            };
            if let Some(place) = deck.pick(all, before, dice()) {
                stage.set(Stage::Asked(place));
            }
        })
    };
    let inside = match &*stage {
        Stage::Idle => html! {
            <button type="button" class="primary" onclick={ask}>{ "Ask me a question" }</button>
        },
        Stage::Asked(place) => asked(&questions[*place], *place, &stage),
        Stage::Answered(place, answer) => answered(&questions[*place], *place, answer, &stage),
        Stage::Rated(place, Rated { words, is_kept }) => html! {
            <>
                <h3 tabindex="-1">{ &questions[*place].words }</h3>
                <p role="status">{ words }</p>
                if !is_kept {
                    <p role="alert" class="not-kept">{ progress::DENIED }</p>
                }
                <button type="button" class="primary" onclick={ask}>{ "Next question" }</button>
            </>
        },
    };
    html! {
        <div ref={home}>
            <p>{ state_of(&deck, questions.len()) }</p>
            { inside }
        </div>
    }
}

fn state_of(deck: &Deck, all: usize) -> String {
    match deck.days_to_next {
        None => format!("{} of {all} questions left to review.", deck.due.len()),
        Some(1) => "Your next review is tomorrow, but you can keep practising.".into(),
        Some(days) => format!("Your next review is in {days} days, but you can keep practising."),
    }
}

fn asked(question: &Question, place: usize, stage: &UseStateHandle<Stage>) -> Html {
    let show = {
        let (stage, address) = (stage.clone(), question.address.clone());
        Callback::from(move |_: MouseEvent| {
            let (stage, address) = (stage.clone(), address.clone());
            spawn_local(async move {
                let why =
                    "The answer could not be loaded. Check your connection, or use the link below.";
                let answer = text_of(&address).await.ok_or_else(|| why.to_owned());
                stage.set(Stage::Answered(place, answer));
            });
        })
    };
    html! {
        <>
            <h3 tabindex="-1">{ &question.words }</h3>
            <p class="may">{ "Answer aloud or on paper first." }</p>
            <button type="button" class="primary" onclick={show}>{ "Show the answer" }</button>
        </>
    }
}

fn answered(
    question: &Question,
    place: usize,
    answer: &Result<AttrValue, String>,
    stage: &UseStateHandle<Stage>,
) -> Html {
    let rate = |knew: bool| {
        let (stage, name) = (stage.clone(), question.name.clone());
        Callback::from(move |_: MouseEvent| {
            // Reload the record, because another tab may have added to it.
            let Ok(mut record) = progress::load() else { return };
            record.answer(&name, knew, today());
            let is_kept = progress::keep(&record);
            stage.set(Stage::Rated(place, Rated { words: rated(&record, &name), is_kept }));
        })
    };
    html! {
        <>
            <h3 tabindex="-1">{ &question.words }</h3>
            { match answer {
                Ok(html) => html! {
                    <Answer html={html.clone()} page={format!("{FOLDER}/{}", question.name)} />
                },
                Err(why) => html! { <p role="alert">{ why }</p> },
            } }
            <p><a href={format!("{}#answer", question.address)}>{ "Open this question’s page" }</a></p>
            <div class="player-row" role="group" aria-label="Did you know the answer?">
                <button type="button" class="primary" onclick={rate(true)}>{ "I knew it" }</button>
                <button type="button" onclick={rate(false)}>{ "I missed it" }</button>
            </div>
        </>
    }
}

/// Describes when a question is next due.
fn rated(record: &Record, name: &str) -> String {
    let card = record.cards().get(name);
    match card.map(|card| card.due().saturating_sub(today())) {
        Some(0) => "You will see this question again after the others.".into(),
        Some(1) => "You will see this question again tomorrow.".into(),
        Some(days) => format!("You will see this question again in {days} days."),
        None => "This answer was not saved because your saved progress has reached its size limit."
            .into(),
    }
}

fn deck(questions: &[Question], record: &Record) -> Deck {
    Deck::new(questions.iter().map(|question| &*question.name), record.cards(), today())
}

/// The properties of an [`Answer`].
#[derive(Clone, PartialEq, Properties)]
struct AnswerProps {
    html: AttrValue,
    /// The page that contains the answer.
    page: String,
}

/// Renders an answer and mounts its interactive blocks.
#[component]
fn Answer(props: &AnswerProps) -> Html {
    let root = use_node_ref();
    {
        let root = root.clone();
        use_effect_with(props.html.clone(), move |_| {
            let live = root.cast::<Element>().map(|root| mount_blocks(&root)).unwrap_or_default();
            move || {
                for block in live {
                    block.destroy();
                }
            }
        });
    }
    html! {
        <div ref={root} class="drill-answer" data-page={props.page.clone()}>
            { Html::from_html_unchecked(format!("<div>{}</div>", props.html).into()) }
        </div>
    }
}

/// Moves the focus to the new content, since the focused button has been removed.
#[hook]
fn use_focus_on_stage(home: &NodeRef, stage: &Stage) {
    let home = home.clone();
    use_effect_with(core::mem::discriminant(stage), {
        let begun = !matches!(stage, Stage::Idle);
        move |_| {
            let title = home.cast::<Element>().filter(|_| begun);
            if let Some(title) = title.and_then(|home| home.query_selector("h3").ok().flatten()) {
                focus::give(&title);
            }
        }
    });
}

/// Returns the questions listed on this page.
fn questions() -> Vec<Question> {
    let question = |element: Element| {
        let link: HtmlAnchorElement = element.dyn_into().ok()?;
        let address = link.get_attribute("href")?;
        let name = routes::learn::stem(&address).to_owned();
        let topic = link.get_attribute("data-topic").unwrap_or_default();
        let number =
            link.get_attribute("data-number").and_then(|it| it.parse().ok()).unwrap_or(u32::MAX);
        Some(Question { name, words: link.text_content()?, address, topic, number })
    };
    let mut all: Vec<_> = focus::stops(".pages a[href]").into_iter().filter_map(question).collect();
    all.sort_by_key(|question| question.number);
    all
}

/// Fetches the answer from a question's page, as HTML generated by the site's build.
async fn text_of(address: &str) -> Option<AttrValue> {
    let text = files::fetch(address).await?;
    let page = DomParser::new().ok()?;
    let page = page.parse_from_string(&text, SupportedType::TextHtml).ok()?;
    let answer = page.query_selector("#answer").ok()??;
    Some(answer.inner_html().into())
}

/// Returns the local date, in days since the Unix epoch.
fn today() -> u32 {
    let now = js_sys::Date::new_0();
    let local = now.get_time() - now.get_timezone_offset() * MINUTE;
    bounded(round((local / DAY).floor()))
}

fn dice() -> u32 {
    bounded(round(js_sys::Math::random() * f64::from(i32::MAX)))
}
