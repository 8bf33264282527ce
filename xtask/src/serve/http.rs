//! An HTTP server for this machine that answers one request on each connection.
//!
//! Each connection has its own thread. A request may wait for the build, and browsers open connections before they have
//! a request, so a pool of threads could leave a page waiting forever.
use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::thread;
use std::time::Duration;

/// The largest size of a request's line and headers.
const MAX_REQUEST_BYTES: u64 = 1 << 20;
/// The time after which a silent connection is closed.
const PATIENCE: Duration = Duration::from_mins(2);

pub(super) struct Response {
    pub(super) status: u16,
    pub(super) media_type: &'static str,
    /// The target of a redirect.
    pub(super) location: Option<String>,
    pub(super) body: Vec<u8>,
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
    let mut lines = BufReader::new(stream.take(MAX_REQUEST_BYTES)).lines();
    let request = lines.next().transpose()?.unwrap_or_default();
    // Closing a connection that has unread headers would reset it.
    while lines.next().transpose()?.is_some_and(|line| !line.is_empty()) {}
    let mut words = request.split(' ');
    let (Some(method), Some(url)) = (words.next(), words.next()) else { return Ok(()) };
    let Response { status, media_type, location, body } = respond(url);
    let location = location.map_or_else(String::new, |url| format!("Location: {url}\r\n"));
    let head = format!(
        "HTTP/1.1 {status} \r\nContent-Type: {media_type}\r\nContent-Length: {}\r\n{location}\
         Cache-Control: no-cache\r\nConnection: close\r\n\r\n",
        body.len()
    );
    stream.write_all(head.as_bytes())?;
    if method == "HEAD" { Ok(()) } else { stream.write_all(&body) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_request_is_answered_beside_silent_and_malformed_connections() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap();
        let echo = |url: &str| Response {
            status: 302,
            media_type: "text/plain",
            location: Some("/there".to_owned()),
            body: url.into(),
        };
        thread::spawn(move || serve(&listener, &echo));
        let _silent: Vec<_> = (0..32).map(|_| TcpStream::connect(address).unwrap()).collect();
        let send = |request: &str| {
            let mut stream = TcpStream::connect(address).unwrap();
            stream.write_all(request.as_bytes()).unwrap();
            io::read_to_string(stream).unwrap()
        };
        assert_eq!(send("nonsense\r\n\r\n"), "");
        let response = send("GET /a?b HTTP/1.1\r\nHost: here\r\n\r\n");
        assert!(response.starts_with("HTTP/1.1 302 ") && response.ends_with("\r\n\r\n/a?b"));
        for header in ["Content-Length: 4\r\n", "Location: /there\r\n", "no-cache\r\n"] {
            assert!(response.contains(header), "{response}");
        }
        assert!(send("HEAD /a HTTP/1.1\r\n\r\n").ends_with("\r\n\r\n"));
    }
}
