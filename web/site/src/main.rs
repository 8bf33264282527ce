//! Generates Learn and the manual from Markdown. A wrong number, an unsolvable exercise or a broken
//! link fails the build.
//!
//! The pages are static, so they have ordinary URLs, suit search engines, and add nothing to the
//! first load.

mod body;
mod catalogue;
mod claims;
mod code_fix;
mod complaint;
mod crash_map;
mod difference;
mod directory;
mod fairness;
mod figures;
mod highlight;
mod html;
mod implement;
mod manual;
mod order;
mod page;
mod paths;
mod prediction;
mod programs;
mod quotations;
mod references;
mod review;
mod rules;
mod runs;
mod stages;
mod statements;
mod static_block;
#[cfg(test)]
mod tests;
mod tool_pages;
mod tours;
mod verify;
mod why;

use std::{
    env, fs,
    path::{Path, PathBuf},
    process::ExitCode,
};

use anyhow::{Context as _, Result, bail};
use clap::{Parser, Subcommand};
use coordinator_learn::{blocks::Block, program_task::ProgramTask};

use crate::{
    body::{Body, Piece},
    complaint::Complaint,
    figures::Figures,
    manual::Manual,
    page::{Kind, Page},
    references::References,
    runs::Runs,
    tool_pages::TOOL_PAGES,
};

#[derive(Parser)]
#[command(about = "Generates Learn from learn/course, and the manual from docs")]
struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    /// Checks the pages and reports each error with its file and line
    Check {
        /// Files or folders to check, such as learn/course/tasks/saga.md [default: all]
        files: Vec<PathBuf>,
        /// Also runs the search of every proof, which takes minutes for the whole site
        #[arg(long)]
        search: bool,
    },
    /// Writes the pages and their assets to a folder
    Build {
        /// The output folder, created if necessary
        out: PathBuf,
        /// HTML tags that load the application's styles and code, with URLs relative to the parent of OUT
        #[arg(long, default_value = "")]
        head_tags: String,
    },
}

fn main() -> ExitCode {
    let Arguments { command } = Arguments::parse();
    let done = match command {
        Command::Check { files, search } => check(&files, search),
        Command::Build { out, head_tags } => build(&out, &head_tags),
    };
    match done {
        Ok(said) => {
            println!("{said}");
            ExitCode::SUCCESS
        }
        Err(error) => {
            eprintln!("{error:#}");
            ExitCode::FAILURE
        }
    }
}

/// The parsed pages and their errors.
struct Site {
    pages: Vec<(Page, Body)>,
    tasks: Vec<ProgramTask>,
    complaints: Vec<Complaint>,
}

impl Site {
    /// Reads all pages. `searches` selects those whose claims are verified by an exhaustive search.
    fn read(root: &Path, runs: &Runs, searches: impl Fn(&Page) -> bool) -> Self {
        let (pages, mut complaints) = page::read_all(root);
        let (mut read, mut tasks) = (Vec::new(), Vec::new());
        for page in &pages {
            let references = References { pages: &pages, runs, root, searches: searches(page) };
            complaints.extend(
                verify::front(page, &references).into_iter().map(|what| page.complaint(1, what)),
            );

            let (mut body, found) = body::read_body(page, &references);
            complaints.extend(verify::folded(page, &body).map(|what| page.complaint(1, what)));
            complaints.extend(found);
            complaints.extend(blocks_of(page, &body, &references));
            tasks.extend(implement::insert(page, &mut body, &references, &mut complaints));
            rules::insert_correction(page, &mut body, &references);
            read.push((page.clone(), body));
        }

        review::mark(&mut read);
        complaints.extend(tours::NAMES.iter().filter_map(|it| tours::code(root, it, runs).err()));

        complaints.extend(paths::Path::all().iter().flat_map(|path| path.complaints(&pages)));
        if let Some(catalogue) = pages.iter().find(|page| catalogue::is(page)) {
            complaints.extend(catalogue::complaints(catalogue, &pages));
            complaints.extend(catalogue::story::complaints(catalogue, &read, runs));
        }
        Self { pages: read, tasks, complaints }
    }
}

/// Returns the errors in a page's blocks.
fn blocks_of(page: &Page, body: &Body, references: &References<'_>) -> Vec<Complaint> {
    let mut complaints = Vec::new();
    for piece in &body.pieces {
        if let Piece::Block(block, line) = piece {
            let wrong = verify::block(block, references);
            complaints.extend(wrong.into_iter().map(|what| page.complaint(*line, what)));

            let block: Block = (**block).clone();
            let _: Block = block.map_texts(|text| {
                let (html, wrong) = body::inline(text, page, *line, references);
                complaints.extend(wrong);
                html
            });
        }
    }

    complaints.extend(fairness::complaints(page, body, references.runs));
    complaints
}

/// Returns the project root, based on the working directory.
fn root() -> Result<PathBuf> {
    let root = env::current_dir()?;
    if root.join("web/site/WRITING.md").is_file() {
        Ok(root)
    } else {
        bail!("web/site/WRITING.md not found: run this command from the repository root")
    }
}

/// Formats one line per error.
fn listed(complaints: &[Complaint]) -> String {
    let lines: Vec<String> = complaints.iter().map(Complaint::to_string).collect();
    format!("{}\nerrors: {}", lines.join("\n"), lines.len())
}

fn check(files: &[PathBuf], search: bool) -> Result<String> {
    let is_of = |path: &str, file: &Path| Path::new(path).starts_with(file);
    let is_asked = |path: &str| files.is_empty() || files.iter().any(|file| is_of(path, file));
    let searches = |page: &Page| search && is_asked(&page.path);

    let Site { pages, mut complaints, .. } = Site::read(&root()?, &Runs::default(), searches);
    let manual = Manual::read(&root()?, &pages, &mut complaints);

    let paths: Vec<&str> =
        pages.iter().map(|(page, _)| &*page.path).chain(manual.paths()).collect();
    let mut known = paths.clone();
    known.extend(complaints.iter().map(|complaint| &*complaint.path));
    if let Some(none) = files.iter().find(|file| !known.iter().any(|path| is_of(path, file))) {
        bail!(
            "{} matches no valid page; pass a Markdown file or a folder such as learn/course/tasks",
            none.display()
        );
    }

    complaints.retain(|complaint| is_asked(&complaint.path));
    if complaints.is_empty() {
        Ok(format!("{} pages, no errors", paths.len()))
    } else {
        bail!(listed(&complaints))
    }
}

const STYLE: &str = concat!(
    include_str!("learn.css"),
    include_str!("course.css"),
    include_str!("lesson.css"),
    include_str!("rules.css"),
    include_str!("../../src/widgets/panels/rules/state_diagram.css"),
    include_str!("catalogue.css"),
    include_str!("answers.css"),
    include_str!("manual.css")
);

fn build(out: &Path, head_tags: &str) -> Result<String> {
    let (root, runs) = (root()?, Runs::default());
    let Site { pages: read, tasks, mut complaints } = Site::read(&root, &runs, |_| false);
    let manual = Manual::read(&root, &read, &mut complaints);
    if !complaints.is_empty() {
        bail!(listed(&complaints));
    }

    let pages: Vec<Page> = read.iter().map(|(page, _)| page.clone()).collect();
    let references = References { pages: &pages, runs: &runs, root: &root, searches: false };
    let mut figures = Figures::default();

    let write = |name: &str, text: &str| -> Result<()> {
        let file = out.join(name);
        if let Some(folder) = file.parent() {
            fs::create_dir_all(folder)?;
        }
        fs::write(&file, text).with_context(|| format!("cannot write {}", file.display()))
    };

    for (page, body) in &read {
        for (address, mut html) in html::editions(page, body, &references, &mut figures, head_tags)
        {
            if catalogue::is(page) {
                html = catalogue::with_progress(&html, &read);
            }
            write(&address, &highlight::page(&html))?;
        }
        if let Some(stage) = stages::of(page, body, &read, &references) {
            let stage = stage.map_err(anyhow::Error::msg)?;
            write(&stages::file(page), &serde_json::to_string(&stage)?)?;
        }
    }

    for task in &tasks {
        write(&format!("programs/{}.json", task.number), &implement::json(task)?)?;
    }
    write("programs/examples.json", &serde_json::to_string(&implement::examples())?)?;

    // The catalogue is the index of the mistakes.
    for kind in Kind::ALL.into_iter().filter(|kind| *kind != Kind::Mistake) {
        write(&format!("{}/index.html", kind.folder()), &html::list(kind, &read, head_tags))?;
    }
    write("index.html", &html::home(&read, head_tags))?;
    for tool in &TOOL_PAGES {
        write(&format!("{}.html", tool.name), &html::shell(tool, head_tags))?;
    }
    write("task.html", &html::tour_player(&references, head_tags))?;
    write("search.html", &html::search(&read, &manual, head_tags))?;
    write("directory.txt", &directory::of(&read, &manual).text())?;
    manual.write(out, head_tags)?;

    write("learn.css", STYLE)?;
    write("early.js", include_str!("early.js"))?;
    for (name, picture) in figures.files() {
        write(&format!("figures/{name}"), &picture)?;
    }

    Ok(format!("wrote {} pages to {}", pages.len() + manual.documents.len(), out.display()))
}
