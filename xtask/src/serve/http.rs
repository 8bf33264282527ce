//! An HTTP server for this machine that answers one request on each connection.
//!
//! Each connection has its own thread. A request may wait for the build, and browsers open connections before they have
//! a request, so a pool of threads could leave a page waiting forever.
use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{IpAddr, TcpListener, TcpStream};
use std::thread;
use std::time::Duration;

/// The largest size of a request's line and headers.
const MAX_REQUEST_BYTES: u64 = 1 << 20;
/// The time after which a silent connection is closed.
const PATIENCE: Duration = Duration::from_mins(2);
pub(super) const TEXT: &str = "text/plain; charset=utf-8";

pub(super) struct Response {
    pub(super) status: u16,
    pub(super) media_type: &'static str,
    /// The target of a redirect.
    pub(super) location: Option<String>,
    /// A value that changes with the body, so that a browser can keep its copy.
    pub(super) version: Option<String>,
    pub(super) body: Vec<u8>,
}

impl Response {
    pub(super) fn new(status: u16, media_type: &'static str, body: impl Into<Vec<u8>>) -> Self {
        Self { status, media_type, location: None, version: None, body: body.into() }
    }
}

struct Request {
    method: String,
    url: String,
    headers: Vec<String>,
}

impl Request {
    /// Reads a request's line and headers. Returns `None` if it is not HTTP.
    fn read(stream: &TcpStream) -> io::Result<Option<Self>> {
        let mut lines = BufReader::new(stream.take(MAX_REQUEST_BYTES)).lines();
        let first = lines.next().transpose()?.unwrap_or_default();
        let headers = lines.take_while(|line| !line.as_ref().is_ok_and(String::is_empty));
        let headers = headers.collect::<io::Result<_>>()?;

        let mut words = first.split(' ').map(str::to_owned);
        Ok(words.next().zip(words.next()).map(|(method, url)| Self { method, url, headers }))
    }

    fn header(&self, wanted: &str) -> Option<&str> {
        let mut headers = self.headers.iter().filter_map(|line| line.split_once(':'));
        headers.find(|(name, _)| name.eq_ignore_ascii_case(wanted)).map(|(_, value)| value.trim())
    }
}

/// Answers each request with `respond(url)` until the process is stopped.
pub(super) fn serve(listener: &TcpListener, respond: &(impl Fn(&str) -> Response + Sync)) {
    thread::scope(|scope| {
        for stream in listener.incoming().flatten() {
            // An error means that the browser has given up the connection.
            scope.spawn(move || drop(answer(&stream, respond)));
        }
    });
}

fn answer(mut stream: &TcpStream, respond: &impl Fn(&str) -> Response) -> io::Result<()> {
    stream.set_read_timeout(Some(PATIENCE))?;
    stream.set_nodelay(true)?;
    let Some(request) = Request::read(stream)? else { return Ok(()) };

    let mut response = refusal(&request).unwrap_or_else(|| respond(&request.url));
    let tag = response.version.as_ref().map(|version| format!("\"{version}\""));
    if tag.is_some() && request.header("If-None-Match") == tag.as_deref() {
        response.status = 304;
    }

    let Response { status, media_type, location, body, .. } = response;
    let header = |name: &str, value: Option<String>| {
        value.map_or_else(String::new, |value| format!("{name}: {value}\r\n"))
    };
    let head = format!(
        "HTTP/1.1 {status} \r\nContent-Type: {media_type}\r\nContent-Length: {}\r\n{}{}\
         Allow: GET, HEAD\r\nCache-Control: no-cache\r\nConnection: close\r\n\r\n",
        body.len(),
        header("Location", location),
        header("ETag", tag),
    );
    stream.write_all(head.as_bytes())?;

    if request.method == "HEAD" || status == 304 { Ok(()) } else { stream.write_all(&body) }
}

/// Returns the response to a request that is not served.
fn refusal(request: &Request) -> Option<Response> {
    // Another site could otherwise read this one, by pointing its own name at this machine.
    if !request.header("Host").is_some_and(is_local) {
        let text =
            "This server answers only to 127.0.0.1 and localhost. Use one of them in the URL.";
        return Some(Response::new(403, TEXT, text));
    }
    if !["GET", "HEAD"].contains(&request.method.as_str()) {
        return Some(Response::new(405, TEXT, "This server answers only GET and HEAD requests."));
    }
    None
}

/// Returns whether a `Host` header names this machine. The port may be any, because it may have been forwarded.
fn is_local(host: &str) -> bool {
    let name = match host.rsplit_once(':') {
        Some((name, port)) if port.parse::<u16>().is_ok() => name,
        _ => host,
    };
    let address = name.trim_matches(['[', ']']).parse::<IpAddr>();
    name.eq_ignore_ascii_case("localhost") || address.is_ok_and(|address| address.is_loopback())
}

#[cfg(test)]
mod tests {
    use std::net::SocketAddr;

    use super::*;

    /// Starts a server that answers with the URL.
    fn start() -> SocketAddr {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap();
        let echo = |url: &str| Response {
            location: Some("/there".to_owned()),
            version: Some("v1".to_owned()),
            ..Response::new(200, TEXT, url)
        };
        thread::spawn(move || serve(&listener, &echo));
        address
    }

    fn send(address: SocketAddr, request: &str) -> String {
        let mut stream = TcpStream::connect(address).unwrap();
        stream.write_all(format!("{request}\r\n\r\n").as_bytes()).unwrap();
        io::read_to_string(stream).unwrap()
    }

    #[test]
    fn a_request_is_answered_beside_silent_and_malformed_connections() {
        let server = start();
        let _silent: Vec<_> = (0..32).map(|_| TcpStream::connect(server).unwrap()).collect();
        assert_eq!(send(server, "nonsense"), "");

        let response = send(server, "GET /a?b HTTP/1.1\r\nHost: localhost");
        assert!(response.starts_with("HTTP/1.1 200 ") && response.ends_with("\r\n\r\n/a?b"));
        for header in ["Content-Length: 4\r\n", "Location: /there\r\n", "no-cache\r\n"] {
            assert!(response.contains(header), "{response}");
        }
        assert!(send(server, "HEAD /a HTTP/1.1\r\nHost: localhost").ends_with("\r\n\r\n"));
    }

    #[test]
    fn other_hosts_and_methods_are_refused() {
        let server = start();
        let status = |request: String| send(server, &request)[9..12].to_owned();
        let of_host = |host: &str| status(format!("GET / HTTP/1.1\r\nhost: {host}"));

        assert_eq!(["127.0.0.1:80", "LocalHost:9", "[::1]:9", "[::1]"].map(of_host), ["200"; 4]);
        assert_eq!(
            ["a.test", "localhost.a.test:80", "127.0.0.1.test", ""].map(of_host),
            ["403"; 4]
        );
        assert_eq!(status("GET / HTTP/1.1".to_owned()), "403");
        assert_eq!(status("POST / HTTP/1.1\r\nHost: localhost".to_owned()), "405");
    }

    #[test]
    fn a_file_is_sent_again_only_if_it_has_changed() {
        let server = start();
        let with_copy = |tag: &str| {
            send(server, &format!("GET /a HTTP/1.1\r\nHost: localhost\r\nIf-None-Match: {tag}"))
        };

        let changed = with_copy("\"v0\"");
        assert!(changed.contains("ETag: \"v1\"\r\n") && changed.ends_with("/a"), "{changed}");
        let same = with_copy("\"v1\"");
        assert!(same.starts_with("HTTP/1.1 304 ") && same.ends_with("\r\n\r\n"), "{same}");
    }
}
