// Updates the progress every second, and opens the real page once the server has it. Reloading keeps the URL's fragment.
const BUILDING = 503;
const FAILED = 500;
const INTERVAL_MS = 1000;

/** @returns {Promise<void>} */
async function poll() {
  try {
    const response = await fetch(location.href);
    if (response.status !== BUILDING && response.status !== FAILED) return location.reload();
    const page = new DOMParser().parseFromString(await response.text(), 'text/html');
    // Replacing equal content would clear the selection of someone who is copying an error.
    if (!page.body.isEqualNode(document.body)) document.body.replaceWith(page.body);
    document.title = page.title;
  } catch {
    // The server is being restarted.
  }
  setTimeout(poll, INTERVAL_MS);
}

setTimeout(poll, INTERVAL_MS);
