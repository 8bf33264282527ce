// The page's side of `sw.js`: starts it once the page is usable, and says when the page works offline and when there
// is a new version.
const SHOWN_MS = 6_000;
// What the page itself still gets has the line first.
const REST_MS = 3_000;

/** Says something over the page; `action` is a button's words and what it does. */
function say(words, action) {
  const note = document.createElement('div');
  note.className = 'offline-note';
  note.role = 'status';
  document.body.append(note);
  // Only what comes into a region that is there already is read out.
  requestAnimationFrame(() => {
    note.append(words);
    if (!action) return setTimeout(() => note.remove(), SHOWN_MS);
    const button = document.createElement('button');
    button.type = 'button';
    button.className = 'primary';
    button.textContent = action.words;
    button.addEventListener('click', action.act);
    const later = document.createElement('button');
    later.type = 'button';
    later.textContent = 'Later';
    later.addEventListener('click', () => note.remove());
    note.append(button, later);
  });
}

function offer(worker) {
  const act = () => {
    navigator.serviceWorker.addEventListener('controllerchange', () => location.reload(), { once: true });
    worker.postMessage('take over');
  };
  say('There is a new version of this page.', { words: 'Reload', act });
}

async function keepOffline() {
  const registration = await navigator.serviceWorker.register('sw.js', { updateViaCache: 'none' });
  if (registration.waiting && registration.active) offer(registration.waiting);
  const watch = () => {
    const worker = registration.installing;
    if (!worker) return;
    // Set, not added: the one that is there already may be announced once more.
    worker.onstatechange = () => {
      if (worker.state !== 'installed') return;
      if (registration.active) offer(worker);
      else say('Ready to work offline.');
    };
  };
  watch();
  registration.addEventListener('updatefound', watch);
}

// Without it, as in a private window, the page works as before.
const start = () => keepOffline().catch((error) => console.info(`not kept for offline use: ${error.message}`));
// Who reads one page of Learn does not ask for all of them.
if ('serviceWorker' in navigator && !document.documentElement.dataset.mounts) {
  addEventListener('TrunkApplicationStarted', () => setTimeout(start, REST_MS), { once: true });
}
