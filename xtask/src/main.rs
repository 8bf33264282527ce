//! Development tasks: the commands of `cargo xtask help`, `seal`, which Trunk calls, and `step`, which
//! `cargo xtask test` calls.
mod apt;
mod args;
mod bench;
mod browser;
mod environment;
mod files;
mod fuzz;
mod js;
mod kits;
mod native;
mod npm;
mod package;
mod page;
mod postgres;
mod process;
mod python;
mod release;
mod serve;
mod setup;
mod stamp;
mod test;
mod toolchain;
mod tools;
mod wasm_pack;

use std::process::ExitCode;

use anyhow::{Result, bail};

use environment::Environment;
use setup::Purpose;

const USAGE: &str = "\
cargo xtask setup [--for PURPOSE]      install the tools for serve, test, build, trunk or all (default)
cargo xtask env [--shell SHELL]        print the sh or powershell command that adds the tools to the PATH
cargo xtask build                      build the site for a static host in dist
cargo xtask serve [--port 8080] [--release]
                                       build the site and serve it locally; --release optimises it as `build` does
cargo xtask js                         build the JavaScript package in js/pkg
cargo xtask package [--no-build]       build and test the crates, the wheel, the npm tarball and an archive of the
                                       site: target/packages; --no-build reuses dist and js/pkg
cargo xtask package wheel              build and test only the Python wheel: target/wheel
cargo xtask release record COMMIT [--built CHECKOUT]
                                       record the data that a release stores; --built uses a checkout in
                                       which it is already built
cargo xtask test                       test the playground, natively and in a browser
cargo xtask test --ci                  run the gate: the checks that every change must pass
cargo xtask test e2e-gate              run the release check: the release site, its size and its main tests
cargo xtask test --all                 run the gate, the release check, the long tests and the oracles
cargo xtask test STEP...               run only the named steps
cargo xtask test --changed [REVISION]  run the checks for the files that differ from REVISION (default: main)
cargo xtask e2e FILE... [--OPTION=VALUE...]
                                       run files of tests/e2e against the build of `serve`; options go to Node.js
cargo xtask fuzz [TARGET...] [--seconds 300]
                                       fuzz the parsers of links, scenarios, goals, lab, wire, sagas, recordings,
                                       designs and pasted, each for that long; needs a C++ compiler
cargo xtask bench                      benchmark the simulator and the site
cargo xtask bench page [PART...]       benchmark the existing build of the site, or only the named parts
cargo xtask bench checker              compare the checker with stateright
cargo xtask bench programs             time checks of Python and JavaScript programs beside the Lab's
cargo xtask bench sagas                time checks of a saga in Python, JavaScript and Temporal
cargo xtask bench designs              time checks of the design patterns beside the Python reference, and in the site
cargo xtask screens                    take screenshots of the built site

Every command accepts --yes (-y): install system packages with sudo without asking.";

fn main() -> ExitCode {
    let words: Vec<String> = std::env::args().skip(1).collect();
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    match run(&words) {
        Ok(code) => code,
        Err(error) => {
            eprintln!("\nerror: {error:#}");
            ExitCode::FAILURE
        }
    }
}

fn run(words: &[&str]) -> Result<ExitCode> {
    let mut words = words.to_vec();
    if args::take_flag(&mut words, &["--yes", "-y"]) {
        apt::assume_yes();
    }
    if args::take_flag(&mut words, &["--help", "-h"]) {
        words.clear();
    }
    match words.as_slice() {
        ["setup", options @ ..] => setup::set_up_all(args::purposes(options)?).map(drop)?,
        ["env", options @ ..] => {
            println!("{}", Environment::find()?.exports(args::shell(options)?)?);
        }
        ["build"] => page::build(&setup::set_up(Purpose::Build)?)?,
        ["serve", options @ ..] => {
            let (port, release) = args::serve(options)?;
            serve::serve(port, release)?;
        }
        ["js"] => js::build(&setup::set_up(Purpose::Build)?)?,
        ["package"] => package::build_and_package(&setup::set_up_all(&package::PURPOSES)?)?,
        ["package", "--no-build"] => package::package(&setup::set_up_all(&package::PURPOSES)?)?,
        ["package", "wheel"] => package::package_wheel(&setup::set_up(Purpose::Wheel)?)?,
        ["release", "record", options @ ..] => release::record(options)?,
        ["test", steps @ ..] => return test::test(steps),
        ["e2e", files @ ..] => test::run_files(files)?,
        ["fuzz", options @ ..] => fuzz::fuzz(options)?,
        ["bench"] => bench::all()?,
        ["bench", "page", parts @ ..] => bench::page(parts)?,
        ["bench", "checker"] => bench::checker::bench()?,
        ["bench", "programs"] => bench::programs::bench()?,
        ["bench", "sagas"] => bench::sagas::bench()?,
        ["bench", "designs"] => bench::designs()?,
        ["screens"] => bench::screens()?,
        ["seal"] => page::trunk::finish_build()?,
        ["step", name] => test::run_step(name)?,
        [] | ["help"] => println!("{USAGE}"),
        _ => bail!("`cargo xtask {}` is not a command\n\n{USAGE}", words.join(" ")),
    }
    Ok(ExitCode::SUCCESS)
}
