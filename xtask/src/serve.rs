//! `cargo xtask serve`: builds the site, and serves each page to this machine as soon as it works.
mod build;
mod http;
mod log;
mod site;
mod waiting;

use std::net::{Ipv4Addr, TcpListener};
use std::thread;
use std::time::Instant;

use anyhow::{Context, Result};

use crate::page;
use crate::setup::{self, Purpose, shown};
use build::Build;
use site::Site;

/// Serves the quick build, or with `release` the build for a host, until the process is stopped.
pub(crate) fn serve(port: u16, release: bool) -> Result<()> {
    let start = Instant::now();
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, port))
        .with_context(|| format!("cannot listen on port {port}; choose another with --port"))?;
    let environment = setup::set_up(if release { Purpose::Build } else { Purpose::Play })?;
    let site = if release {
        page::build(&environment)?;
        println!("ready in {}", shown(start.elapsed()));
        Site::complete(page::read(&page::folder())?)
    } else {
        Site::pending()
    };
    let address = listener.local_addr()?;
    println!("\nCoordinator is at http://{address}/ (Ctrl+C stops it)\n");
    let site = &site;
    thread::scope(|scope| {
        if !release {
            println!(
                "You can open it now: each page shows the build's progress until it is ready.\n\
                 If your browser cached a release build at this URL, reload once with Shift held.\n"
            );
            let url = format!("http://{address}/");
            let build = Build { site, environment: &environment, start, url };
            scope.spawn(move || build.run());
        }
        http::serve(&listener, &|url| site.respond(url));
    });
    Ok(())
}
