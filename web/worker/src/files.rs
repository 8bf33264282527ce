//! The requests of the [file worker](crate::messages::WorkerKind::File), which need no queue.

use coordinator_engine::{scenario::Link, simulate::simulate};
use coordinator_explain::export::Format;

use crate::{
    design, input,
    job_queue::at_once,
    messages::{
        AnyReply,
        request::{self, FileRequest},
    },
};

/// Returns the last reply to a request, and passes the earlier ones to `post`. `now` returns the
/// time in milliseconds.
pub(crate) fn answer(
    request: FileRequest,
    now: impl Fn() -> f64,
    mut post: impl FnMut(AnyReply),
) -> AnyReply {
    match request {
        FileRequest::Write(it) => at_once(it, write),
        FileRequest::Read(it) => at_once(it, |it| input::read(&it.name, &it.text)),
        FileRequest::CleanScript(it) => at_once(it, |it| Ok(input::clean_script(&it.text))),
        FileRequest::Design(it) => design::answer(&it.source, now, |it| post(it.encode())).encode(),
    }
}

fn write(request::Write { link, format }: request::Write) -> Result<String, String> {
    // A file has the command line's names, so its scenario is not addressed to the page.
    let scenario = Link::parse(&link).map_err(|error| error.to_string())?.scenario;
    let format =
        Format::named(&format).ok_or_else(|| format!("unknown export format `{format}`"))?;
    Ok(format.write(&simulate(&scenario)))
}
