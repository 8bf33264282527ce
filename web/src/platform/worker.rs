//! A handle to the web workers. Each starts on its first request and stops when the last handle is
//! dropped.
//!
//! A search has a worker of its own. That of a design has no slices, so it is stopped by ending the
//! worker. The fault matrix, batches and the full check use a pool.

mod download;
mod indicator;
pub(crate) mod pool;

use std::{
    cell::{Cell, RefCell, RefMut},
    rc::{Rc, Weak},
    sync::atomic::{AtomicU8, Ordering},
};

use coordinator_worker::messages::{
    AnyReply, AnyRequest, Request, Ticket, WorkerKind, decode, encode,
};
use wasm_bindgen::{JsCast, JsValue, closure::Closure};
use wasm_bindgen_futures::spawn_local;
use web_sys::{Event, MessageEvent, Worker, WorkerOptions, WorkerType};
use yew::prelude::*;

use crate::platform::page;
use download::ModuleFile;

/// The error shown if the worker fails to start.
const NO_START: &str =
    "the page could not start the background worker. Check your connection and try again";
/// The error shown if the worker stops unexpectedly.
const STOPPED: &str =
    "the background worker stopped. Try again or reload the page; your run is saved in the URL";

/// A shared handle to one worker of each kind.
#[derive(Clone, Default)]
pub struct WorkerHandle(Rc<Workers>);

/// A page has only one shared handle.
impl PartialEq for WorkerHandle {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

#[derive(Default)]
struct Workers {
    last: Cell<Ticket>,
    /// Indexed by [`WorkerKind`].
    requests: [Rc<RefCell<Requests>>; 3],
}

/// The pending requests of one worker, and the connection if it has started.
#[derive(Default)]
struct Requests {
    connection: Option<Connection>,
    /// Messages to post once the worker says that it is ready.
    unposted: Vec<JsValue>,
    asked: Vec<(Ticket, Callback<AnyReply>)>,
}

/// A running worker, which is terminated on drop.
struct Connection {
    worker: Worker,
    ready: bool,
    _heard: Closure<dyn FnMut(MessageEvent)>,
    _failed: Closure<dyn FnMut(Event)>,
}

impl Drop for Connection {
    fn drop(&mut self) {
        self.worker.set_onmessage(None);
        self.worker.set_onerror(None);
        self.worker.terminate();
    }
}

impl WorkerHandle {
    /// Sends a request, whose caller needs only the result or the reason for a failure.
    pub(crate) fn fetch<R: Request>(
        &self,
        request: R,
        answered: impl Fn(Result<R::Output, String>) + 'static,
    ) {
        let heard =
            move |reply: AnyReply| reply.decode::<R>().result().into_iter().for_each(&answered);
        self.send(&request.into(), heard.into());
    }

    /// Sends a request, starting the worker if necessary. `answered` receives every reply. Returns
    /// a ticket for [`WorkerHandle::stop`].
    pub(crate) fn send(&self, request: &AnyRequest, answered: Callback<AnyReply>) -> Ticket {
        let ticket = self.0.last.get().wrapping_add(1).max(1);
        self.0.last.set(ticket);

        let kind = request.worker_kind();
        let shared = &self.0.requests[kind as usize];
        {
            let mut requests = shared.borrow_mut();
            requests.asked.push((ticket, answered));
            requests.post(encode(ticket, request));
            if requests.connection.is_none() {
                requests.connection = start(kind, &Rc::downgrade(shared));
            }
            if requests.connection.is_some() {
                return ticket;
            }
        }
        fail(shared, NO_START);
        ticket
    }

    /// Stops a search, which replies with its partial result. Returns `false` if the worker is not
    /// ready, in which case the search has not started.
    pub(crate) fn stop(&self, ticket: Ticket) -> bool {
        let has_ticket = |requests: &RefMut<'_, Requests>| {
            requests.asked.iter().any(|(asked, _)| *asked == ticket)
        };
        let mut workers = self.0.requests.iter().map(|requests| requests.borrow_mut());
        let Some(mut requests) = workers.find(has_ticket) else { return true };

        let is_ready = requests.connection.as_ref().is_some_and(|connection| connection.ready);
        if is_ready {
            requests.post(encode(0, &AnyRequest::Stop(ticket)));
        }
        is_ready
    }

    /// Stops a search of the search worker, even if that is not ready yet.
    pub(crate) fn stop_when_ready(&self, ticket: Ticket) {
        let mut requests = self.0.requests[WorkerKind::Search as usize].borrow_mut();
        requests.post(encode(0, &AnyRequest::Stop(ticket)));
    }

    /// Returns whether all requests have been answered.
    pub(crate) fn is_idle(&self) -> bool {
        self.0.requests.iter().all(|requests| requests.borrow().asked.is_empty())
    }
}

impl Requests {
    /// Posts a message now, or as soon as the worker is ready.
    fn post(&mut self, message: JsValue) {
        match &self.connection {
            Some(connection) if connection.ready => post(&connection.worker, &message),
            _ => self.unposted.push(message),
        }
    }
}

fn start(kind: WorkerKind, requests: &Weak<RefCell<Requests>>) -> Option<Connection> {
    // In WebKit, the second of two workers that start together from one URL bypasses the offline
    // cache.
    static STARTED: AtomicU8 = AtomicU8::new(0);
    let script = match kind {
        WorkerKind::Search => "worker_loader.js",
        WorkerKind::File => "file_worker_loader.js",
        WorkerKind::Saga => "saga_worker_loader.js",
    };
    let number = STARTED.fetch_add(1, Ordering::Relaxed);
    let url = format!("{}{script}?{}-{number}", page::root(), page::worker_build());
    let options = WorkerOptions::new();
    options.set_type(WorkerType::Module);
    let worker = Worker::new_with_options(&url, &options).ok()?;

    let heard = {
        let requests = requests.clone();
        Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
            if let Some(requests) = requests.upgrade() {
                hear(&requests, &event);
            }
        })
    };
    let failed = {
        let requests = requests.clone();
        Closure::<dyn FnMut(Event)>::new(move |_: Event| {
            if let Some(requests) = requests.upgrade() {
                let ready = requests
                    .borrow()
                    .connection
                    .as_ref()
                    .is_some_and(|connection| connection.ready);
                fail(&requests, if ready { STOPPED } else { NO_START });
            }
        })
    };

    worker.set_onmessage(Some(heard.as_ref().unchecked_ref()));
    worker.set_onerror(Some(failed.as_ref().unchecked_ref()));
    Some(Connection { worker, ready: false, _heard: heard, _failed: failed })
}

fn hear(requests: &Rc<RefCell<Requests>>, event: &MessageEvent) {
    if let Some(file) = ModuleFile::requested_by(&event.data()) {
        return supply(requests, file);
    }

    match decode::<AnyReply>(&event.data()) {
        Err(unread) => fail(requests, &unread.to_string()),
        Ok((_, AnyReply::Ready)) => {
            let mut requests = requests.borrow_mut();
            let unposted = core::mem::take(&mut requests.unposted);
            if let Some(connection) = &mut requests.connection {
                connection.ready = true;
                for message in &unposted {
                    post(&connection.worker, message);
                }
            }
        }
        Ok((ticket, reply)) => {
            let asked = {
                let asked = &mut requests.borrow_mut().asked;
                let place = asked.iter().position(|(asked, _)| *asked == ticket);
                let last = reply.is_last();
                place.map(|at| if last { asked.remove(at).1 } else { asked[at].1.clone() })
            };
            if let Some(asked) = asked {
                asked.emit(reply);
            }
        }
    }
}

/// Gives a worker's script the module that it asked for.
fn supply(requests: &Rc<RefCell<Requests>>, file: ModuleFile) {
    let current = |requests: &RefCell<Requests>| {
        requests.borrow().connection.as_ref().map(|connection| connection.worker.clone())
    };
    let Some(worker) = current(requests) else { return };
    let requests = Rc::downgrade(requests);

    spawn_local(async move {
        let module = file.load().await;

        // The worker may have been ended or replaced during the download.
        let Some(requests) = requests.upgrade() else { return };
        let is_current = current(&requests).as_ref() == Some(&worker);
        if is_current && module.and_then(|module| worker.post_message(&module)).is_err() {
            fail(&requests, NO_START);
        }
    });
}

/// Ends the worker and fails every open request; the next request starts another one.
fn fail(requests: &Rc<RefCell<Requests>>, why: &str) {
    let (connection, asked) = {
        let mut requests = requests.borrow_mut();
        requests.unposted.clear();
        (requests.connection.take(), core::mem::take(&mut requests.asked))
    };
    for (_, answered) in asked {
        answered.emit(AnyReply::Failed(why.into()));
    }
    // This may run within one of the worker's own callbacks, which must outlive it.
    if let Some(connection) = connection {
        gloo_timers::callback::Timeout::new(0, move || drop(connection)).forget();
    }
}

fn post(worker: &Worker, message: &JsValue) {
    // Cloning a plain object cannot fail.
    let _ = worker.post_message(message);
}
