// Registers the service worker, and shows a notice when the site is ready for offline use or has a new version.
const NOTICE_MS = 6_000;
// Lets the page finish its own downloads before the worker starts to cache the site.
const REGISTER_DELAY_MS = 3_000;

let workerUrl = '';
/** @type {ServiceWorkerRegistration | undefined} */
let registration;
/** @type {HTMLElement | undefined} */
let notice;

/**
 * Shows a notice in place of the previous one, and returns it.
 * @param {...(string | Node)} content
 */
function showNotice(...content) {
  const element = Object.assign(document.createElement('div'), { className: 'offline-note', role: 'status' });
  notice?.remove();
  notice = element;
  document.body.append(element);
  // Screen readers only announce text that is added to an existing region.
  requestAnimationFrame(() => element.append(...content));
  return element;
}

/**
 * @param {string} textContent
 * @param {() => void} onclick
 */
const button = (textContent, onclick, className = '') =>
  Object.assign(document.createElement('button'), { type: 'button', textContent, onclick, className });

function offerUpdate() {
  const later = button('Later', () => notice?.remove());
  showNotice('There is a new version of this page.', button('Reload', reload, 'primary'), later);
}

/** Reloads this tab into the newest version, which another tab may have activated already. */
function reload() {
  const waiting = registration?.waiting;
  if (!waiting) return location.reload();
  waiting.addEventListener('statechange', reload, { once: true });
  waiting.postMessage({ type: 'SKIP_WAITING' });
}

/** Offers an update that is installed now or later, and asks the worker whether this tab is already out of date. */
async function watchForUpdates() {
  const found = await navigator.serviceWorker.getRegistration();
  // The registration may belong to another deployment in a parent folder.
  if (found?.active?.scriptURL !== workerUrl) return;
  registration = found;
  const check = () => {
    if (found.installing) found.installing.onstatechange = check;
    else if (found.waiting) offerUpdate();
  };
  found.onupdatefound = check;
  check();
  navigator.serviceWorker.controller?.postMessage({ type: 'CHECK_VERSION', script: import.meta.url });
}

/**
 * Logs why there is no service worker, as in some private windows. The site still works online.
 * @param {Error} error
 */
const logUnavailable = (error) => console.info(`Offline use is not available: ${error.message}`);

async function connect() {
  const workers = navigator.serviceWorker;
  if (!workers) return;
  let isFirstInstall = false;
  let isOutdated = false;
  workers.onmessage = ({ data }) => {
    if (data?.type !== 'VERSION') return;
    isOutdated = data.outdated;
    if (isOutdated) offerUpdate();
    else if (isFirstInstall) {
      const ready = showNotice('Ready to work offline.');
      setTimeout(() => ready.remove(), NOTICE_MS);
    }
    isFirstInstall = false;
  };
  workers.oncontrollerchange = () => watchForUpdates().catch(logUnavailable);
  // To the worker, a page in the back/forward cache is closed, so an old version's files may have been deleted.
  addEventListener('pageshow', ({ persisted }) => {
    if (persisted && isOutdated) location.reload();
    else if (persisted) watchForUpdates().catch(logUnavailable);
  });
  const hasPython = new Promise((resolve) => addEventListener('coordinator-offline', resolve));
  await watchForUpdates();
  // A reader of one Learn page should not have to download the whole site. Pages other than the main one therefore
  // register the worker only once the user has downloaded Python, which is offered for offline use.
  if (document.documentElement.dataset.mounts) await hasPython;
  isFirstInstall = !registration;
  await new Promise((resolve) => setTimeout(resolve, REGISTER_DELAY_MS));
  await workers.register(workerUrl, { updateViaCache: 'none' });
}

/**
 * Enables offline use and update notices. Call it once the page is usable.
 * @param {URL} root The site's root folder.
 */
export function start(root) {
  workerUrl = new URL('sw.js', root).href;
  connect().catch(logUnavailable);
}
