//! `coordinator program`: commands for programs in any language, which run as child processes.

mod dashes;
mod explain;
mod new;
mod pipe;
mod rust;
mod submissions;
mod task;

use std::{ffi::OsString, path::Path};

use coordinator_engine::{
    scenario::{Draft, Link, Scenario},
    simulate::recorded,
};
use coordinator_explain::{job::Job, report::SearchResult};
use coordinator_program::{Error, Session, Source};
use serde::Serialize;

use crate::{
    answer::{Answer, Problem, note, tell},
    args::{
        Given,
        program::{self as args, Launch},
    },
    base_url::BaseUrl,
    input::{self, Origin},
    lab::story::Story,
    output,
    revealed::revealed,
    run,
    search::{self, Details},
    verdict::{self, CheckVerdict},
};
use pipe::{Instance, Pipe};
pub(crate) use task::record_error;

/// Runs a `program` subcommand.
pub(crate) fn program(
    command: &args::Program,
    given: &Given,
    base: &BaseUrl,
) -> Result<Answer, Problem> {
    if let Some(launch) = command.launch().filter(|launch| !launch.before_dashes.is_empty()) {
        return Err(dashes::missing(given, &launch.before_dashes));
    }

    match command {
        args::Program::Check(
            args @ args::Check { task: Some(name), submissions: Some(folder), .. },
        ) => submissions::grade(name, folder, args),
        args::Program::Check(args @ args::Check { task: Some(name), .. }) => {
            task::check(name, args, base)
        }
        args::Program::Check(args) => {
            Connection::with(&args.launch, &args.launch.command, |it| check(it, args, base))
        }
        args::Program::Run(args) => {
            Connection::with(&args.launch, &args.launch.command, |it| play(it, args, base))
        }
        args::Program::New(args) => new::new(args),
        args::Program::Explain(args @ args::Explain { launch, .. }) => {
            Connection::with(launch, &launch.command, |it| explain::explain(it, args, base))
        }
        args::Program::CrashMap(args) => {
            let launch = &args.run.launch;
            Connection::with(launch, &launch.command, |it| explain::crash_map(it, args))
        }
    }
}

impl From<Error> for Problem {
    fn from(error: Error) -> Self {
        Self::new(error)
    }
}

/// A running program, and the command that starts another instance of it.
struct Connection<'a> {
    session: Session,
    launch: &'a Launch,
    command: &'a [OsString],
}

impl<'a> Connection<'a> {
    fn start(launch: &'a Launch, command: &'a [OsString]) -> Result<Self, Error> {
        let source = if launch.no_source { Source::Omitted } else { Source::Declared };
        let pipe = Pipe::start(launch, command, Instance::First)?;
        Ok(Self { session: Session::start(Box::new(pipe), source)?, launch, command })
    }

    /// Runs a command on a program. If the program has too many states, the result is inconclusive.
    fn with(
        launch: &'a Launch,
        command: &'a [OsString],
        work: impl FnOnce(&Self) -> Result<Answer, Problem>,
    ) -> Result<Answer, Problem> {
        let connection = Self::start(launch, command)?;
        let answer = work(&connection);
        match connection.session.check() {
            Err(why) if connection.session.is_at_limit() => Ok(Answer::inconclusive(why)),
            checked => checked.map_err(Problem::from).and(answer),
        }
    }

    /// Returns the replies of a fresh instance to the requests made so far.
    fn replies_again(&self) -> Result<Vec<String>, Error> {
        self.session.check()?;
        let mut pipe = Pipe::start(self.launch, self.command, Instance::Second)?;
        pipe.exchange_all(&self.session.questions()).map_err(|Error(why)| {
            Error(format!("The program failed when it was started again to check that it is deterministic. {why}"))
        })
    }

    fn confirm(&self) -> Result<(), Error> {
        self.session.confirm(&self.replies_again()?)
    }

    /// Returns the failure-free run at the default size.
    fn scenario(&self) -> Result<Scenario, Problem> {
        let program = self.session.program();
        let participants = if program.info().script.is_some() { 2 } else { input::PARTICIPANTS };
        let mut draft = Draft::of_program(program, participants);
        if let Some(script) = &self.launch.script {
            draft = draft
                .with_script(script)
                .map_err(|why| Problem::new(format_args!("--script: {why}")))?;
        }
        draft.build().map_err(Problem::new)
    }
}

#[derive(Serialize)]
struct Checked {
    #[serde(flatten)]
    search: search::Report,
    #[serde(flatten)]
    story: Story,
    calls: usize,
}

fn check(
    connection: &Connection<'_>,
    args: &args::Check,
    base: &BaseUrl,
) -> Result<Answer, Problem> {
    if let Some(path) = &args.output {
        output::ensure_absent(path)?;
    }
    if args.settings.schedules.symmetry {
        return Err(Problem::new(
            "--symmetry is not available for programs in other languages: remove it",
        ));
    }

    let session = &connection.session;
    let query = args.settings.query(&connection.scenario()?, Origin::Lab)?;
    let (search, job) = search::Report::of(&args.settings.job(&query), 1, base)?;
    connection.confirm()?;

    let witness = job.witness();
    let story = witness.map_or_default(Story::of);
    let checked = Checked { search, story, calls: session.calls() };

    // The result is still printed if the run cannot be saved.
    let unsaved = (args.output.as_ref().zip(witness))
        .and_then(|(path, run)| save(path, &run.scenario).err())
        .inspect(|problem| tell(&problem.to_string()))
        .map(|_| CheckVerdict::Error);
    let verdict = unsaved.or_else(|| checked.search.verdict(args.settings.strict));
    let text = if args.json {
        verdict::json(verdict, &checked)
    } else {
        checked.search.text_with(verdict, checked.details(&job))
    };

    let mut answer = checked.search.answer(text, &args.settings);
    if checked.search.job.check.search.result == SearchResult::Limit {
        answer.note = session.growth_hint();
    }
    answer.status = unsaved.map_or(answer.status, CheckVerdict::status);
    Ok(answer)
}

/// Writes a run to a new file, and says what the file reveals.
fn save(path: &Path, scenario: &Scenario) -> Result<(), Problem> {
    output::create(path, &scenario.to_json())?;
    if let Some(content) = revealed(scenario) {
        note(format_args!("`{}` contains {content}", path.display()));
    }
    Ok(())
}

impl Checked {
    fn details(&self, job: &Job) -> Details {
        // Links are long, so print only the one for the run shown. The JSON output includes all of
        // them.
        let link = self.search.main_link();
        let run = match job.witness() {
            None if link.is_some() => job.early_timeout_run(),
            witness => witness,
        };
        Details {
            steps: self.story.text(),
            remarks: vec![Story::of_early_timeout(job)],
            links: run.map_or_default(|run| invitation(&run.scenario, link)),
        }
    }
}

/// Returns the paragraph that links to a run, and says what the link reveals.
fn invitation(scenario: &Scenario, link: Option<&str>) -> String {
    let Some(link) = link else {
        return "\nThis run is too long for a link. Use --output to save it as a file.\n".into();
    };
    let has_source = scenario.program.as_ref().is_some_and(|it| it.source().is_some());
    let content =
        if has_source { "your source (--no-source omits it)" } else { "the values of variables" };
    format!("\nThe link to this run contains {content}.\nRun: {link}\n")
}

fn play(connection: &Connection<'_>, args: &args::Run, base: &BaseUrl) -> Result<Answer, Problem> {
    let scenario = args.participants.for_run(&connection.scenario()?)?;
    let scenario = recorded(input::faults::apply(&scenario, &args.faults.with)?);
    connection.confirm()?;
    run::judge(Link::new(scenario), &args.judging, base)
}
