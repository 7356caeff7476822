import { writeStored, readStored } from './browser-storage';
import { Store } from './store';

const key = 'grove-token';

/**
 * The access token that authenticates the page to the console server. The token arrives in the URL fragment, which browsers never send to a
 * server, and is stored so that it is available after a reload and in other tabs. The server generates a new token at every start.
 */
export const token = new Store(readToken());

/** Whether the page is authenticated to the console server. False if there is no access token or the server rejected the token. */
export const isAuthenticated = new Store(token.get() !== '');

function readToken(): string {
  const [, urlToken] = /^#([A-Za-z0-9_-]{16,})$/.exec(location.hash) ?? [];
  if (urlToken === undefined) return readStored(key) ?? '';
  writeStored(key, urlToken);
  // Remove the token from the URL to keep it out of bookmarks and screenshots.
  history.replaceState(null, '', '#/cluster');
  return urlToken;
}

/** Loads the new access token after the user opens the console URL in this tab or in another tab. Returns true if it has changed. */
function renew(): boolean {
  const newToken = readToken();
  if (newToken === token.get()) return false;
  token.set(newToken);
  isAuthenticated.set(true);
  return true;
}

// A new token is no navigation: the page stays where it was, so that an open form reappears. The router must not see this event.
addEventListener(
  'hashchange',
  (event) => {
    if (!renew()) return;
    event.stopImmediatePropagation();
    history.replaceState(null, '', event.oldURL);
  },
  { capture: true },
);
addEventListener('storage', renew);
