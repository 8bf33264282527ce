//! The files that have been built so far, and the response to each URL.
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::{Condvar, Mutex, MutexGuard, PoisonError};

use super::http::{Response, TEXT};
use super::waiting;
use crate::page::preview::Part;
use crate::process::hash;

/// The contents of files, by relative URL. They are served from memory, so that no URL can reach another file.
pub(super) type Files = BTreeMap<String, Vec<u8>>;

/// The state of a part's build.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Status {
    Queued,
    Building { step: &'static str, log: PathBuf },
    Ready,
    Failed { error: String },
}

/// A file of the site.
struct File {
    content: Vec<u8>,
    /// A hash of the content.
    version: String,
}

struct State {
    files: BTreeMap<String, File>,
    parts: BTreeMap<Part, Status>,
}

/// The site, shared by the build and the server.
pub(super) struct Site {
    state: Mutex<State>,
    changed: Condvar,
}

impl Site {
    pub(super) fn complete(files: Files) -> Self {
        Self::new(files, &Status::Ready)
    }

    pub(super) fn pending() -> Self {
        Self::new(Files::new(), &Status::Queued)
    }

    fn new(files: Files, status: &Status) -> Self {
        let parts = Part::ALL.map(|part| (part, status.clone())).into();
        Self {
            state: Mutex::new(State { files: with_versions(files), parts }),
            changed: Condvar::new(),
        }
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn set(&self, part: Part, status: Status) {
        self.lock().parts.insert(part, status);
        self.changed.notify_all();
    }

    /// Adds a part's files, which replace those with the same names, and marks it as ready.
    pub(super) fn publish(&self, part: Part, files: Files) {
        let files = with_versions(files);
        self.lock().files.extend(files);
        self.set(part, Status::Ready);
    }

    pub(super) fn parts(&self) -> BTreeMap<Part, Status> {
        self.lock().parts.clone()
    }

    /// Answers a request, after waiting for the build if necessary.
    pub(super) fn respond(&self, url: &str) -> Response {
        let mut state = self.lock();
        loop {
            match state.response(url) {
                Some(response) => return response,
                None => state = self.changed.wait(state).unwrap_or_else(PoisonError::into_inner),
            }
        }
    }
}

impl State {
    /// Returns the response, or `None` if the request must wait. A page that is not ready is replaced by one that shows
    /// the progress. The request for any other file waits, because the page that made it is already open.
    fn response(&self, url: &str) -> Option<Response> {
        let (path, query) = url.split_at(url.find('?').unwrap_or(url.len()));
        let index = if path.ends_with('/') { "index.html" } else { "" };
        let name = format!("{}{index}", path.trim_start_matches('/'));
        let needed = || Part::needed_by(&name).iter().map(|part| &self.parts[part]);
        if needed().all(|status| *status == Status::Ready) {
            return Some(self.file(&name, query));
        }

        let has_failed = needed().any(|status| matches!(status, Status::Failed { .. }));
        let is_page = media_type(&name) == HTML || name == "learn";
        (has_failed || is_page).then(|| {
            let page = waiting::page(Part::needed_by(&name), &self.parts);
            Response::new(if has_failed { 500 } else { 503 }, HTML, page)
        })
    }

    fn file(&self, name: &str, query: &str) -> Response {
        if let Some(File { content, version }) = self.files.get(name) {
            let version = Some(version.clone());
            Response { version, ..Response::new(200, media_type(name), content.clone()) }
        } else if self.files.contains_key(&format!("{name}/index.html")) {
            Response { location: Some(format!("/{name}/{query}")), ..Response::new(302, TEXT, "") }
        } else {
            Response::new(404, TEXT, "Not found")
        }
    }
}

fn with_versions(files: Files) -> BTreeMap<String, File> {
    let with_version = |(name, content)| (name, File { version: hash(&content), content });
    files.into_iter().map(with_version).collect()
}

const HTML: &str = "text/html; charset=utf-8";

fn media_type(name: &str) -> &'static str {
    match name.rsplit('.').next() {
        Some("html") => HTML,
        Some("css") => "text/css",
        Some("js" | "mjs") => "text/javascript",
        Some("wasm") => "application/wasm",
        Some("json" | "webmanifest") => "application/json",
        Some("svg") => "image/svg+xml",
        Some("png") => "image/png",
        Some("gz") => "application/gzip",
        _ => TEXT,
    }
}

#[cfg(test)]
mod tests {
    use std::thread;

    use super::*;

    fn files(names: &[&str]) -> Files {
        names.iter().map(|name| ((*name).to_owned(), (*name).into())).collect()
    }

    fn get(site: &Site, url: &str) -> (u16, String) {
        let response = site.respond(url);
        (response.status, String::from_utf8(response.body).unwrap())
    }

    #[test]
    fn only_the_files_of_the_site_are_served() {
        let site = Site::complete(files(&["index.html", "learn/index.html", "app_bg.wasm"]));
        for (url, status, media_type, body) in [
            ("/?x=1", 200, HTML, "index.html"),
            ("/learn/", 200, HTML, "learn/index.html"),
            ("/app_bg.wasm", 200, "application/wasm", "app_bg.wasm"),
            ("/learn", 302, TEXT, ""),
            ("/../Cargo.toml", 404, TEXT, "Not found"),
        ] {
            assert_eq!(get(&site, url), (status, body.to_owned()), "{url}");
            assert_eq!(site.respond(url).media_type, media_type, "{url}");
        }
        assert_eq!(site.respond("/learn").location.unwrap(), "/learn/");
        assert_eq!(site.respond("/learn?q=saga").location.unwrap(), "/learn/?q=saga");
    }

    #[test]
    fn a_page_is_served_once_every_part_that_it_needs_is_ready() {
        let site = Site::pending();
        let statuses = || ["/", "/embed.html", "/learn/", "/lab.html"].map(|it| get(&site, it).0);
        assert_eq!(statuses(), [503; 4]);
        site.publish(Part::Play, files(&["index.html", "embed.html", "lab.html"]));
        assert_eq!(statuses(), [200, 503, 503, 503]);
        site.publish(Part::Application, Files::new());
        assert_eq!(statuses(), [200, 200, 503, 503]);
        site.publish(Part::Learn, files(&["learn/index.html"]));
        assert_eq!(statuses(), [200, 200, 200, 503]);
        site.publish(Part::Lab, Files::new());
        assert_eq!(statuses(), [200; 4]);
    }

    #[test]
    fn a_later_part_replaces_a_file_and_keeps_those_that_an_open_page_may_need() {
        let site = Site::pending();
        site.publish(Part::Play, files(&["worker_loader.js", "play_worker.js"]));
        let before = site.respond("/worker_loader.js").version;

        site.publish(Part::Worker, [("worker_loader.js".to_owned(), "new".into())].into());
        assert_eq!(get(&site, "/worker_loader.js?1"), (200, "new".to_owned()));
        assert_ne!(site.respond("/worker_loader.js").version, before);
        assert_eq!(get(&site, "/play_worker.js").0, 200);
    }

    #[test]
    fn a_request_from_an_open_page_waits_for_its_file_or_for_a_failure() {
        let site = Site::pending();
        site.publish(Part::Play, Files::new());
        site.publish(Part::Application, Files::new());
        for url in ["/learn/directory.txt", "/runner/client.js"] {
            assert!(site.lock().response(url).is_none(), "{url}");
        }
        thread::scope(|scope| {
            let built = scope.spawn(|| get(&site, "/learn/directory.txt"));
            let failed = scope.spawn(|| get(&site, "/runner/client.js"));
            site.publish(Part::Learn, files(&["learn/directory.txt"]));
            site.set(Part::Lab, Status::Failed { error: String::new() });
            assert_eq!(built.join().unwrap(), (200, "learn/directory.txt".to_owned()));
            assert_eq!(failed.join().unwrap().0, 500);
        });
    }

    #[test]
    fn a_failure_is_shown_as_text_on_the_pages_that_need_the_part() {
        let site = Site::pending();
        site.publish(Part::Play, files(&["index.html"]));
        site.set(Part::Learn, Status::Failed { error: "saga.md:3: <b> & more".to_owned() });
        let (status, page) = get(&site, "/learn/tasks/saga.html");
        assert_eq!((status, get(&site, "/").0), (500, 200));
        assert!(page.contains("saga.md:3: &lt;b> &amp; more"), "{page}");
    }
}
