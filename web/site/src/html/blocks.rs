//! Renders the static version of each block, with its answer folded away.

use std::fmt::Write;

use coordinator_engine::simulate::simulate;
use coordinator_explain::rule_sheet::RuleSheet;
use coordinator_learn::{
    blocks::{
        Block, Break, Figure, Fix, Hunt, PREDICTIONS, Predict, Prove, Write as WriteBlock, listed,
    },
    judge, run,
};

use super::{answer_form, items, json, play};
use crate::{
    body::{escaped, inline},
    figures::{self, Figures},
    page::{Kind, Page},
    programs,
    references::{References, TO_ROOT},
    review::Optional,
    rules, statements,
};

pub(super) struct Writer<'a, 'b> {
    pub(super) page: &'a Page,
    pub(super) line: usize,
    /// The one-based position among the page's blocks of this kind. Saved progress refers to this
    /// number.
    pub(super) place: usize,
    /// Whether the block directly follows the introduction of a task.
    pub(super) is_opening: bool,
    /// Whether an `h2` precedes the block, so that its own heading is an `h3`.
    pub(super) is_in_section: bool,
    /// For an exercise, the reason why progress leaves it out, if it does.
    pub(super) optional: Option<&'a Optional>,
    pub(super) references: &'a References<'a>,
    pub(super) figures: &'b mut Figures,
}

/// Returns the block's fence name in Markdown.
pub(super) const fn name(block: &Block) -> &'static str {
    match block {
        Block::Run(_) => "run",
        Block::Predict(_) => "predict",
        Block::Break(_) => "break",
        Block::Fix(_) => "fix",
        Block::Prove(_) => "prove",
        Block::Hunt(_) => "hunt",
        Block::Write(_) => "write",
    }
}

/// Returns the label of an exercise, or `None` for a block that asks nothing.
pub(super) const fn exercise(block: &Block) -> Option<&'static str> {
    Some(match block {
        Block::Run(_) => return None,
        Block::Predict(_) => "Predict",
        Block::Break(_) => "Break it",
        Block::Fix(_) => "Fix it",
        Block::Prove(_) => "Prove it",
        Block::Hunt(_) => "Find the bugs",
        Block::Write(_) => "Write it",
    })
}

impl Writer<'_, '_> {
    /// Renders a block. In a task, `number` counts the required exercises up to and including this
    /// block.
    pub(super) fn block(mut self, block: &Block, number: Option<usize>) -> String {
        let body = match block {
            Block::Run(figure) => self.figure(figure),
            Block::Predict(predict) => self.predict(predict),
            Block::Break(task) => self.break_it(task),
            Block::Fix(fix) => self.fix(fix),
            Block::Prove(prove) => self.prove(prove),
            Block::Hunt(hunt) => self.hunt(hunt),
            Block::Write(write) => self.write(write),
        };

        let html = block.clone().map_texts(|text| self.text(text));
        let (name, place, definition) = (name(block), self.place, json(&html));
        let title = exercise(block).map(|label| match number {
            Some(number) => format!("Exercise {number}: {label}"),
            None => label.into(),
        });
        let role = match (&title, number) {
            _ if self.optional.is_some() => String::new(),
            (Some(title), Some(_)) => format!(r#" data-exercise="{title}" data-folds"#),
            (Some(title), None) => format!(r#" data-exercise="{title}""#),
            (None, _) if self.is_opening => " data-opening".into(),
            (None, _) => String::new(),
        };

        let heading = title.map_or_default(|title| self.heading(&title));
        let is_player = matches!(block, Block::Run(figure) if self.opens_as_player(figure));
        let player = if is_player { " data-player" } else { "" };

        format!(
            "<section class=\"block {name}\" id=\"{name}-{place}\" data-block=\"{definition}\"{role}{player}>{heading}{body}</section>\n"
        )
    }

    /// Returns whether a figure opens with Play's picture, instead of a sequence diagram.
    fn opens_as_player(&self, figure: &Figure) -> bool {
        matches!(self.page.kind, Kind::Interview | Kind::Mistake)
            || self.page.front.players && figure.beside.is_none()
    }

    fn heading(&self, title: &str) -> String {
        let tag = if self.is_in_section { "h3" } else { "h2" };
        format!(r#"<div class="exercise-title"><{tag}>{title}</{tag}></div>"#)
    }

    /// Renders inline Markdown, resolving links and numbers.
    fn text(&self, text: &str) -> String {
        inline(text, self.page, self.line, self.references).0
    }

    fn paragraph(&self, class: &str, text: &str) -> String {
        format!(r#"<p class="{class}">{}</p>"#, self.text(text))
    }

    fn details(summary: &str, body: &str) -> String {
        format!("<details><summary>{summary}</summary>{body}</details>")
    }

    /// Renders the form of a question, with its choices in the same order as the live page.
    fn choices<'a>(&self, labels: impl Iterator<Item = &'a String>) -> String {
        let labels: Vec<String> = labels.map(|label| self.text(label)).collect();
        let labels = listed(labels.iter().map(String::as_str));
        answer_form::with_choices(labels.into_iter().map(|(label, _)| label))
    }

    /// Renders a figure with its caption, its text description and a link to Play.
    fn picture(&mut self, run: &str, at: Option<u32>, caption: Option<&str>) -> String {
        let caption = caption.map_or_else(String::new, |caption| self.text(caption));
        let address = escaped(&play(self.references, run));
        let caption = format!(r#"{caption} <a class="to-run" href="{address}">Open in Play</a>"#);
        self.drawing(run, at, &caption)
    }

    /// Renders a figure with its text description. `caption` is HTML.
    fn drawing(&mut self, run: &str, at: Option<u32>, caption: &str) -> String {
        let Ok(trace) = self.references.runs.get(run) else { return String::new() };
        let trace = (*trace).clone().with_shop_names();
        let diagram = format!(
            r#"<div class="picture" tabindex="0" role="group" aria-label="Sequence diagram">{}</div>"#,
            self.figures.add(&trace, at)
        );

        // A store's statements tell the story of its run, but only the diagram shows faults.
        let (picture, folded) = match statements::table(&trace, at) {
            Some(table) if trace.scenario.interventions.is_empty() => {
                (table, Self::details("Sequence diagram", &diagram))
            }
            table => (table.unwrap_or_default() + &diagram, String::new()),
        };

        let steps = items(figures::words(&trace).iter().map(|step| escaped(step)));
        let words = Self::details("Step-by-step description", &format!("<ol>{steps}</ol>"));
        format!("<figure>{picture}<figcaption>{caption}</figcaption>{folded}{words}</figure>")
    }

    fn figure(&mut self, figure: &Figure) -> String {
        let first = self.picture(&figure.run, figure.at, figure.caption.as_deref());
        match &figure.beside {
            None => first,
            Some(beside) => {
                let second = self.picture(beside, None, figure.beside_caption.as_deref());
                format!(r#"<div class="two">{first}{second}</div>"#)
            }
        }
    }

    fn predict(&mut self, predict: &Predict) -> String {
        let Ok(trace) = self.references.runs.get(&predict.run) else { return String::new() };
        let choices = if predict.answer.is_some() {
            answer_form::with_number()
        } else {
            self.choices(predict.choices.iter().map(|choice| &choice.say))
        };

        let right = if let Ok(Some(value)) = predict.number(&trace) {
            format!("<p><strong>{value}</strong></p>")
        } else {
            let right = predict.right_choices(&trace).unwrap_or_default();
            let right = right.first().map(|place| self.text(&predict.choices[*place].say));
            right.map_or_else(String::new, |say| format!("<p><strong>{say}</strong></p>"))
        };

        let why = self.paragraph("why", &predict.why);
        let wrong = predict.choices.iter().filter(|choice| !choice.why.is_empty());
        let wrong: Vec<String> = wrong
            .map(|choice| format!("<p>Not “{}”: {}</p>", self.text(&choice.say), choice.why))
            .collect();
        let (wrong, picture) = (wrong.concat(), self.picture(&predict.run, None, None));

        let answer = Self::details("Show the answer", &format!("{right}{why}{wrong}{picture}"));
        format!("{}{choices}{answer}", self.paragraph("ask", &predict.ask))
    }

    /// Renders a goal as a list of conditions.
    fn goal(&self, goal: &str, start: &str) -> String {
        let Ok(trace) = self.references.runs.get(start) else { return String::new() };
        let trace = (*trace).clone().with_shop_names();
        let Ok(judged) = judge::goal(goal, &trace, trace.len()) else { return String::new() };

        let mut parts = String::new();
        for part in &judged.parts {
            let _ = write!(parts, "<li>{}</li>", escaped(&part.words));
        }

        format!(
            r#"<div class="goal"><p class="goal-title">Goal (checked at the end of the run)</p><ul aria-label="Goal">{parts}</ul></div>"#
        )
    }

    fn break_it(&mut self, task: &Break) -> String {
        let goal = self.goal(&task.goal, &task.start);
        let may = task.offers().map_or_else(String::new, |offers| {
            format!(r#"<p class="may">{}</p>"#, escaped(&offers))
        });
        let start = escaped(&play(self.references, &task.start));

        let after =
            task.after.as_deref().map_or_else(String::new, |after| self.paragraph("after", after));
        let solution =
            task.solution.as_deref().map_or_else(String::new, |it| self.picture(it, None, None));
        let solution = Self::details("Show a solution", &format!("{after}{solution}"));

        format!(r#"{goal}{may}<p><a class="button" href="{start}">Start in Play</a></p>{solution}"#)
    }

    fn fix(&mut self, fix: &Fix) -> String {
        let goal = self.goal(&fix.goal, &fix.run);
        let choices = self.choices(fix.choices.iter().map(|choice| &choice.say));

        let mut answers = String::new();
        for choice in &fix.choices {
            let say = self.text(&choice.say);
            let (Ok(edited), Ok(judged)) = (fix.under(choice), fix.judge(choice)) else { continue };
            let digest = simulate(&edited.scenario).digest();
            let address = escaped(&format!("{TO_ROOT}{}", run::address(&edited.scenario, digest)));
            let word = if judged.is_solved() { "Yes" } else { "No" };
            let why = self.text(&choice.why);
            let _ = write!(
                answers,
                r#"<li><strong>{say}: {word}.</strong> {why} <a class="to-run" href="{address}">Open in Play</a></li>"#
            );
        }

        let after =
            fix.after.as_deref().map_or_else(String::new, |after| self.paragraph("after", after));
        let answers = Self::details("Show the answer", &format!("<ul>{answers}</ul>{after}"));
        let ask = self.paragraph("ask", &fix.ask);
        // Play would name the fix, so this figure has no link.
        let caption = "The run to fix. Each choice is tested against the same faults.";
        let faults = self.drawing(&fix.run, None, caption);
        format!("{faults}{ask}{goal}{choices}{answers}")
    }

    fn prove(&mut self, prove: &Prove) -> String {
        let Ok(trace) = self.references.runs.get(&prove.run) else { return String::new() };
        let address =
            run::address(&trace.scenario, trace.digest()).replacen("#/play/", "#/check/", 1);
        let address = escaped(&format!("{TO_ROOT}{address}?{}", prove.query));
        let claim = self.paragraph("claim", &prove.claim);

        let Ok(settings) = prove.settings() else { return String::new() };
        let query = settings.of(trace.scenario.clone());
        let question = escaped(&Prove::question(&query));
        let assumptions = Prove::assumptions(&query).into_iter();
        let assumptions =
            items(assumptions.map(|(label, value)| escaped(&format!("{label}: {value}"))));

        let finds = if prove.finds { "Yes." } else { "No." };
        let after =
            prove.after.as_deref().map_or_else(String::new, |after| self.paragraph("after", after));
        let search = format!(
            r#"<p><a class="button" href="{address}">Search every schedule in Check</a></p>"#
        );

        if prove.stated {
            return format!("<ul>{assumptions}</ul>{claim}{after}{search}");
        }

        let answer = Self::details(
            "Show the answer",
            &format!("<p><strong>{finds}</strong></p>{claim}{after}{search}"),
        );
        let choices = answer_form::with_choices(PREDICTIONS);
        format!(r#"<ul>{assumptions}</ul><p class="ask">{question}</p>{choices}{answer}"#)
    }

    fn hunt(&mut self, hunt: &Hunt) -> String {
        let ask = self.paragraph("ask", &hunt.ask);

        let mut sheets = String::new();
        let mut answers = String::new();
        for (suspect, letter) in hunt.suspects.iter().zip('A'..) {
            let Ok(scenario) = hunt.of(suspect) else { continue };
            if let Some(sheet) = RuleSheet::of(&scenario).as_ref().map(rules::sheet) {
                let _ = write!(
                    sheets,
                    r#"<details class="suspect-rules"><summary>The rules of implementation {letter}</summary>{sheet}</details>"#
                );
            }

            let digest = simulate(&scenario).digest();
            let address = escaped(&format!("{TO_ROOT}{}", run::address(&scenario, digest)));

            let answer = match &suspect.solution {
                None => "is correct.".to_owned(),
                Some(solution) => {
                    let solution = escaped(&play(self.references, solution));
                    format!(
                        r#"has mistake {}: <a class="to-run" href="{solution}">see it fail</a>."#,
                        escaped(&suspect.mistake)
                    )
                }
            };

            // Play names an implementation's mistake, so its link is part of the answer.
            let _ = write!(
                answers,
                r#"<li><a class="to-run" href="{address}">Implementation {letter}</a> {answer}</li>"#
            );
        }

        let after =
            hunt.after.as_deref().map_or_else(String::new, |after| self.paragraph("after", after));
        let answers = Self::details("Show the answer", &format!("<ul>{answers}</ul>{after}"));
        format!(
            r#"{ask}{sheets}<p class="may">Running the implementations needs JavaScript.</p>{answers}"#
        )
    }

    /// Renders a `write` block: its checks, starter program and answers.
    fn write(&self, write: &WriteBlock) -> String {
        let root = self.references.root;
        let (Ok(start), Ok(answer)) =
            (programs::read(root, &write.start), programs::read(root, &write.answer))
        else {
            return String::new();
        };

        let checks = items(write.checks.iter().map(|check| self.text(&check.say)));
        let commands = write.checks.iter().flat_map(|check| {
            check.sizes().iter().map(|size| escaped(&programs::command(check, *size, &answer)))
        });
        let commands = commands.collect::<Vec<_>>().join("\n");
        let commands = Self::details(
            "Check from the command line",
            &format!(
                r#"<p><a href="{TO_ROOT}learn/manual/install.html">Install the command line</a> first. Every command must succeed:</p><pre><code>{commands}</code></pre>"#
            ),
        );

        let text = |text: &str| format!("<pre><code>{}</code></pre>", escaped(text));
        let begin = Self::details("Starter code", &text(start.text()));
        let lab = format!("{TO_ROOT}lab.html#/stage/{}", self.page.slug);
        let lab = format!(r#"<p><a class="button" href="{lab}">Start in the Lab</a></p>"#);

        let wrong = items(write.wrong.iter().map(|wrong| {
            let (old, new) = (text(&wrong.replace), text(&wrong.with));
            format!("{}{old}<p>was changed to</p>{new}", self.text(&wrong.why))
        }));
        let wrong = Self::details("Common wrong answers", &format!("<ul>{wrong}</ul>"));

        let after =
            write.after.as_deref().map_or_else(String::new, |after| self.paragraph("after", after));
        let answer = Self::details("Show a solution", &(after + &text(answer.text())));

        format!(
            r#"<div class="goal"><p class="goal-title">Your program must pass these checks</p><ul>{checks}</ul></div>{lab}{begin}{commands}{wrong}{answer}"#
        )
    }
}
