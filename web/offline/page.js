// Offers offline use in the footer, and shows a notice when the offline copy is ready, has failed or has a new version.
// Registering the service worker downloads the whole site, so only a click or the installation of the app does it.
const NOTICE_MS = 6_000;
// Lets an installed app finish its own downloads before the worker starts to cache the site.
const REGISTER_DELAY_MS = 3_000;
const SAVING = 'Saving for offline use';
const SAVED = 'Available offline';

let workerUrl = '';
/** @type {ServiceWorkerRegistration | undefined} */
let registration;
/** @type {HTMLElement | undefined} */
let notice;
let isSaving = false;
let isOutdated = false;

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

/** The control in the footer. It stays one button in every state, so that it keeps the focus. */
const control = button('', () => save());

/**
 * @param {string} text
 * @param {{ isEnabled?: boolean, title?: string }} [options]
 */
function showControl(text, { isEnabled = false, title = '' } = {}) {
  const isFirst = !control.textContent;
  Object.assign(control, { textContent: text, title }).setAttribute('aria-disabled', String(!isEnabled));
  if (!isFirst) return;
  const attach = () => control.isConnected || document.querySelector('.site-footer')?.append(control);
  // The application renders a new footer for each screen.
  new MutationObserver(attach).observe(document.body, { childList: true, subtree: true });
  attach();
}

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
  showControl(SAVED);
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

/**
 * Resolves when a worker is active or has failed to install.
 * @param {ServiceWorker | null} worker
 */
async function installation(worker) {
  while (worker && worker.state !== 'activated' && worker.state !== 'redundant') {
    await new Promise((resolve) => worker.addEventListener('statechange', resolve, { once: true }));
  }
}

/**
 * Downloads the offline copy, and shows the progress and the result. A new attempt keeps the files of the previous one.
 * @param {ServiceWorkerRegistration} [started] The registration, if another page has started the download.
 */
async function save(started) {
  if (isSaving || registration) return;
  isSaving = true;
  notice?.remove();
  showControl(`${SAVING}…`);
  try {
    const found = started ?? (await navigator.serviceWorker.register(workerUrl, { updateViaCache: 'none' }));
    await installation(found.installing ?? found.waiting ?? found.active);
    await watchForUpdates();
  } catch (error) {
    logUnavailable(/** @type {Error} */ (error));
  }
  isSaving = false;
  if (!registration) {
    showControl('Not saved offline. Try again', { isEnabled: true });
    const problem = 'The site could not be saved for offline use. Check your connection and free disk space.';
    showNotice(
      problem,
      button('Try again', () => save(), 'primary'),
      button('Close', () => notice?.remove()),
    );
  } else if (!isOutdated) {
    const ready = showNotice('Ready to work offline.');
    setTimeout(() => ready.remove(), NOTICE_MS);
  }
}

/** Offers the download with its size. The build writes `offline.json`, and a host removes it to withdraw the offer. */
async function offerDownload() {
  const response = await fetch(new URL('offline.json', workerUrl), { cache: 'no-cache' });
  if (!response.ok) return;
  const size = `${Math.ceil((await response.json()).bytes / 1e6)} MB`;
  // Another tab may have finished the download meanwhile.
  if (registration || isSaving) return;
  const title = `Stores ${size} on this device. The download is smaller if the host compresses it. Python is downloaded separately.`;
  showControl(`Make available offline (${size})`, { isEnabled: true, title });
  addEventListener('appinstalled', () => save());
  // Safari has no `appinstalled` event, and gives an installed app separate storage.
  if (matchMedia('(display-mode: standalone)').matches) setTimeout(() => save(), REGISTER_DELAY_MS);
}

async function connect() {
  const workers = navigator.serviceWorker;
  if (!workers) return;
  workers.onmessage = ({ data, source }) => {
    if (data?.type === 'VERSION') {
      isOutdated = data.outdated;
      if (isOutdated) offerUpdate();
    } else if (data?.type === 'PROGRESS' && isSaving && !registration) {
      // Every deployment on this origin reports to every tab.
      if (/** @type {ServiceWorker} */ (source).scriptURL === workerUrl) showControl(`${SAVING}: ${data.percent}%`);
    }
  };
  workers.oncontrollerchange = () => watchForUpdates().catch(logUnavailable);
  // To the worker, a page in the back/forward cache is closed, so an old version's files may have been deleted.
  addEventListener('pageshow', ({ persisted }) => {
    if (persisted && isOutdated) location.reload();
    else if (persisted) watchForUpdates().catch(logUnavailable);
  });
  const found = await workers.getRegistration();
  await watchForUpdates();
  if (registration) return;
  await ((found?.installing ?? found?.waiting)?.scriptURL === workerUrl ? save(found) : offerDownload());
}

/**
 * Offers offline use and updates. Call it once the page is usable.
 * @param {URL} root The site's root folder.
 */
export function start(root) {
  workerUrl = new URL('sw.js', root).href;
  connect().catch(logUnavailable);
}
