//! Connects the job queue to the page's messages.

use std::{cell::RefCell, rc::Rc};

use wasm_bindgen::{JsCast, JsValue, closure::Closure};
use web_sys::{DedicatedWorkerGlobalScope, MessageChannel, MessageEvent, MessagePort};

use super::{
    JobQueue, files,
    job_queue::Response,
    messages::{AnyReply, AnyRequest, Ticket, decode, encode, request::FileRequest},
};

/// A function that accepts a request, and returns the reply if there is one at once.
type Handler = fn(&Connection, Ticket, AnyRequest) -> Response;

/// Answers every kind of request for as long as the worker lives.
///
/// # Panics
///
/// Outside of a worker.
pub fn serve() {
    listen(|connection, ticket, request| match request {
        AnyRequest::File(request) => Some((ticket, connection.answer_file(ticket, request))),
        _ => connection.queue.borrow_mut().hear(ticket, request, js_sys::Date::now()),
    });
}

/// Like [`serve`], but only for [`AnyRequest::Search`], so that the linker leaves out the rest.
///
/// # Panics
///
/// Outside of a worker.
pub fn serve_searches() {
    listen(|connection, ticket, request| match request {
        AnyRequest::Search(request) => {
            connection.queue.borrow_mut().hear_search(ticket, request, js_sys::Date::now())
        }
        other => connection.queue.borrow_mut().hear_other(ticket, &other),
    });
}

/// Like [`serve`], but only for [`AnyRequest::File`].
///
/// # Panics
///
/// Outside of a worker.
pub fn serve_files() {
    listen(|connection, ticket, request| match request {
        AnyRequest::File(request) => Some((ticket, connection.answer_file(ticket, request))),
        other => connection.queue.borrow_mut().hear_other(ticket, &other),
    });
}

/// Like [`serve`], but only for [`AnyRequest::Saga`].
///
/// # Panics
///
/// Outside of a worker.
#[cfg(feature = "saga")]
pub fn serve_sagas() {
    listen(|connection, ticket, request| match request {
        AnyRequest::Saga(request) => {
            connection.queue.borrow_mut().hear_saga(ticket, request, js_sys::Date::now())
        }
        other => connection.queue.borrow_mut().hear_other(ticket, &other),
    });
}

fn listen(handler: Handler) {
    let scope: DedicatedWorkerGlobalScope =
        js_sys::global().dyn_into().expect("this runs in a worker");

    // Time slices are scheduled through a channel, because browsers delay nested timeouts by
    // several milliseconds.
    let channel = MessageChannel::new().expect("what has workers has channels");
    let connection = Rc::new(Connection {
        page: scope.clone(),
        turns: channel.port2(),
        queue: RefCell::default(),
    });

    let turn = {
        let connection = connection.clone();
        Closure::<dyn FnMut()>::new(move || connection.take_turn())
    };
    channel.port1().set_onmessage(Some(turn.as_ref().unchecked_ref()));
    turn.forget();

    let heard = Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
        connection.hear(&event.data(), handler);
    });
    scope.set_onmessage(Some(heard.as_ref().unchecked_ref()));
    heard.forget();

    post_reply(&scope, 0, &AnyReply::Ready);
}

struct Connection {
    page: DedicatedWorkerGlobalScope,
    /// The port used to schedule the queue's next time slice.
    turns: MessagePort,
    queue: RefCell<JobQueue>,
}

impl Connection {
    fn hear(&self, message: &JsValue, handler: Handler) {
        let was_idle = self.queue.borrow().is_idle();

        // The page checks this worker's version before sending, so a message that cannot be decoded
        // is a bug. Report it rather than ignoring it.
        let answer = match decode(message) {
            Ok((ticket, request)) => handler(self, ticket, request),
            Err(unread) => Some((0, AnyReply::Failed(unread.to_string()))),
        };

        if let Some((ticket, reply)) = answer {
            post_reply(&self.page, ticket, &reply);
        }
        if was_idle && !self.queue.borrow().is_idle() {
            self.ask_for_a_turn();
        }
    }

    fn answer_file(&self, ticket: Ticket, request: FileRequest) -> AnyReply {
        // The check of a design has no time slices, so it posts its progress itself.
        let post = |reply| post_reply(&self.page, ticket, &reply);
        files::answer(request, js_sys::Date::now, post)
    }

    fn take_turn(&self) {
        let mut queue = self.queue.borrow_mut();
        if let Some((ticket, reply)) = queue.work(js_sys::Date::now) {
            post_reply(&self.page, ticket, &reply);
        }
        if !queue.is_idle() {
            self.ask_for_a_turn();
        }
    }

    fn ask_for_a_turn(&self) {
        // Posting `null` cannot fail.
        let _ = self.turns.post_message(&JsValue::NULL);
    }
}

fn post_reply(page: &DedicatedWorkerGlobalScope, ticket: Ticket, reply: &AnyReply) {
    // Cloning a plain object cannot fail, and a message to a closed page is discarded.
    let _ = page.post_message(&encode(ticket, reply));
}
