//! `cargo xtask serve`: builds the site and serves it to this machine.
use std::collections::BTreeMap;
use std::io::Cursor;
use std::net::{Ipv4Addr, TcpListener};
use std::thread;
use std::time::Instant;

use anyhow::{Context, Result, anyhow};
use tiny_http::{Header, Response, Server};

use crate::page;
use crate::setup::{self, Purpose, shown};

/// Serves the quick build, or with `release` the build for a host, until the process is stopped.
pub(crate) fn serve(port: u16, release: bool) -> Result<()> {
    let start = Instant::now();
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, port))
        .with_context(|| format!("cannot listen on port {port}; choose another with --port"))?;
    let folder = if release {
        page::build(&setup::set_up(Purpose::Build)?)?;
        page::folder()
    } else {
        page::preview::build(&setup::set_up(Purpose::Serve)?)?
    };
    // Served from memory, so that no URL can reach another file.
    let files = page::read(&folder)?;
    let address = listener.local_addr()?;
    let server = Server::from_listener(listener, None).map_err(|error| anyhow!(error))?;
    println!("ready in {}", shown(start.elapsed()));
    println!("\nCoordinator is at http://{address}/ (Ctrl+C stops it)\n");
    if !release {
        println!(
            "If your browser cached a release build at this URL, reload once with Shift held."
        );
    }
    for request in server.incoming_requests() {
        let response = respond(&files, request.url());
        // A browser may stop reading one response while it waits for another.
        thread::spawn(|| request.respond(response));
    }
    Ok(())
}

fn respond(files: &BTreeMap<String, Vec<u8>>, url: &str) -> Response<Cursor<Vec<u8>>> {
    let header = |name: &str, value: &str| {
        Header::from_bytes(name, value).expect("the HTTP parser accepts only ASCII URLs")
    };
    let path = url.split('?').next().unwrap_or(url);
    let index = if path.ends_with('/') { "index.html" } else { "" };
    let name = format!("{}{index}", path.trim_start_matches('/'));
    if let Some(content) = files.get(&name) {
        Response::from_data(content.clone())
            .with_header(header("Content-Type", media_type(&name)))
            .with_header(header("Cache-Control", "no-cache"))
    } else if files.contains_key(&format!("{name}/index.html")) {
        let location = header("Location", &format!("/{name}/"));
        Response::from_string("").with_status_code(302).with_header(location)
    } else {
        Response::from_string("Not found").with_status_code(404)
    }
}

fn media_type(name: &str) -> &'static str {
    match name.rsplit('.').next() {
        Some("html") => "text/html; charset=utf-8",
        Some("css") => "text/css",
        Some("js") => "text/javascript",
        Some("wasm") => "application/wasm",
        Some("json" | "webmanifest") => "application/json",
        Some("svg") => "image/svg+xml",
        Some("png") => "image/png",
        _ => "text/plain; charset=utf-8",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_files_of_the_site_are_served() {
        let names = ["index.html", "learn/index.html", "app_bg.wasm"];
        let files = names.map(|name| (name.to_owned(), name.into())).into();
        for (url, status, header, body) in [
            ("/?x=1", 200, "text/html", "index.html"),
            ("/learn/", 200, "no-cache", "learn/index.html"),
            ("/app_bg.wasm", 200, "application/wasm", "app_bg.wasm"),
            ("/learn", 302, "Location: /learn/", ""),
            ("/../Cargo.toml", 404, "text/plain", "Not found"),
        ] {
            let response = respond(&files, url);
            assert_eq!(response.status_code(), status, "{url}");
            assert!(response.headers().iter().any(|it| it.to_string().contains(header)), "{url}");
            assert_eq!(response.into_reader().into_inner(), body.as_bytes());
        }
    }
}
