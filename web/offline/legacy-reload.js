// Reloads a tab that still runs the legacy page script. Its Reload button waits for a change of service worker, which
// never comes if another tab has already activated the update.
import { registerRoute } from 'workbox-routing';

const RELOAD_URL = new URL('reload-tab', location.href).href;

// A worker cannot reload a tab, and `client.url` may lack the latest fragment, which holds the user's run. The tab is
// therefore sent through this page, which returns to the exact URL where the browser reveals it.
const RELOAD_PAGE = `<!doctype html><title>Coordinator</title><script>
  const from = window.navigation?.activation?.from?.url;
  location.replace(from ?? './' + location.hash);
</script>`;

registerRoute(
  ({ url }) => url.origin + url.pathname === RELOAD_URL,
  async () => new Response(RELOAD_PAGE, { headers: { 'content-type': 'text/html' } }),
);

/**
 * Reloads a tab of the main page, the only legacy page with a Reload button.
 * @param {WindowClient} tab
 */
export const reloadLegacyTab = (tab) => tab.navigate(RELOAD_URL + new URL(tab.url).hash);
