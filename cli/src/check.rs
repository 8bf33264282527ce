//! `coordinator check`: gives each input to the checker of its kind.

mod flags;
mod inputs;

use crate::{
    answer::{Answer, Problem},
    args::{
        Given,
        check::{AllFlags, Check, Checker},
    },
    base_url::BaseUrl,
    design,
    input::{classify::Wanted, folder::Search},
    lab, progress, saga, search,
    several::{self, Entry},
    shell,
};
use inputs::{Input, Inputs};

/// Runs the `check` command.
pub(crate) fn check(args: &Check, given: &Given, base: &BaseUrl) -> Result<Answer, Problem> {
    if args.exec {
        return Err(Problem::new(format_args!(
            "`check` never runs code: use `{} -- {}`",
            given.for_command(&["saga", "check"]),
            shell::words(&args.inputs)
        )));
    }

    args.inputs.iter().try_for_each(|argument| inputs::require_unambiguous(argument))?;
    args.folders.require_folder(args.inputs.iter().any(|argument| inputs::is_folder(argument)))?;

    match &args.inputs[..] {
        [argument] if !inputs::is_folder(argument) => {
            one(&Input::identify(argument, given), &args.flags, given, base)
        }
        arguments => {
            let search = Search::new(Wanted::Everything, &args.folders.exclude);
            all(&Inputs::find(arguments, &search, given)?, &args.flags, given, base)
        }
    }
}

fn one(input: &Input, flags: &AllFlags, given: &Given, base: &BaseUrl) -> Result<Answer, Problem> {
    let checker = input.checker.clone()?;
    flags::require_applicable(given, checker, None)?;

    let (name, as_json) = (&input.argument, given.has("json"));
    Ok(match checker {
        Checker::Protocol => search::check(name, &flags.group()?, base)?.into_answer(as_json),
        Checker::Lab => lab::check(name, &flags.group()?, base)?.into_answer(as_json),
        Checker::Design => design::check(name, &flags.group()?, base)?.into_answer(as_json),
        Checker::Saga => saga::check_file(name, &flags.group()?, base)?,
    })
}

/// Checks every input, even if some are invalid.
fn all(
    inputs: &Inputs,
    flags: &AllFlags,
    given: &Given,
    base: &BaseUrl,
) -> Result<Answer, Problem> {
    for (name, checker) in inputs.checkers() {
        flags::require_applicable(given, checker, Some(name))?;
    }
    if inputs.others.is_empty() {
        return saga::check_all(&inputs.sagas, &inputs.skipped, &flags.group()?, base);
    }

    // A flag such as `--sarif` asks for a report that has no place for an input of an unknown kind.
    if given.own_flags().any(|flag| Checker::of_flag(flag) == Some(Checker::Saga)) {
        let problems = inputs.others.iter().filter_map(|input| input.checker.as_ref().err());
        return Err(Problem::several(problems.map(Problem::text)));
    }

    let mut entries = Vec::new();
    for input in progress::counting(&inputs.others) {
        entries.push(entry(input, flags, base)?);
    }
    if !inputs.sagas.is_empty() {
        entries.extend(saga::entries(&inputs.sagas, &flags.group()?, base)?);
    }
    Ok(several::answer(&entries, &inputs.skipped, given.has("json")))
}

/// Checks an input that is not a saga. Only an invalid flag is an error; that of the input is in its entry.
fn entry(input: &Input, flags: &AllFlags, base: &BaseUrl) -> Result<Entry, Problem> {
    let name = &input.argument;
    Ok(match input.checker.clone() {
        Ok(checker @ Checker::Protocol) => {
            Entry::new(name, checker, search::check(name, &flags.group()?, base))
        }
        Ok(checker @ Checker::Lab) => {
            Entry::new(name, checker, lab::check(name, &flags.group()?, base))
        }
        Ok(checker @ Checker::Design) => {
            Entry::new(name, checker, design::check(name, &flags.group()?, base))
        }
        Ok(Checker::Saga) => unreachable!("sagas are checked together"),
        Err(problem) => Entry::refused(name, None, &problem),
    })
}
