//! The requests of the [file worker](crate::messages::WorkerKind::File), which need no queue.

use coordinator_engine::simulate::simulate;
use coordinator_explain::export::Format;

use crate::{
    design, input,
    job_queue::{Response, parse_scenario},
    messages::{Reply, Request, Ticket},
};

/// Returns the last reply to a request, and passes the earlier ones to `post`. `now` returns the
/// time in milliseconds.
pub(crate) fn hear(
    ticket: Ticket,
    request: Request,
    now: impl Fn() -> f64,
    post: impl FnMut(Reply),
) -> Response {
    let result = match request {
        Request::Stop { .. } => return None,
        Request::Write { link, format } => write(&link, &format),
        Request::Read { name, text } => input::read(&name, &text),
        Request::CleanScript { text } => Ok(input::clean_script(&text)),
        Request::Design { source } => Ok(design::answer(&source, now, post)),
        _ => Err("this worker handles only files and designs".into()),
    };
    Some((ticket, result.unwrap_or_else(Reply::Failed)))
}

fn write(link: &str, format: &str) -> Result<Reply, String> {
    let scenario = parse_scenario(link)?;
    let format =
        Format::named(format).ok_or_else(|| format!("unknown export format `{format}`"))?;
    Ok(Reply::Written(format.write(&simulate(&scenario))))
}
