import { Store } from './store';

export const views = ['tree', 'locks', 'sessions', 'cluster', 'services'] as const;
export type ViewName = (typeof views)[number];

/** A parsed URL fragment. For `#/tree/app/a%20b`, `view` is `tree` and `rest` is `/app/a b`. */
export interface Route {
  readonly view: ViewName;
  /** The decoded part of the URL fragment that follows the view name. Empty if nothing follows the view name. */
  readonly rest: string;
}

export function routeOf(hash: string): Route {
  const [, name = '', rest = ''] = /^#\/([a-z]+)(\/.*)?$/s.exec(hash) ?? [];
  const view = views.find((each) => each === name);
  return view === undefined ? { view: 'tree', rest: '' } : { view, rest: decoded(rest) };
}

/** Builds the URL fragment of a view: `hashOf('tree', '/app')`, `hashOf('sessions', '/17')`. */
export function hashOf(view: ViewName, rest = ''): string {
  return `#/${view}${rest.split('/').map(encodeURIComponent).join('/')}`;
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    // The text has invalid percent-encoding, such as a lone %, so return it undecoded.
    return text;
  }
}

export const route = new Store(routeOf(location.hash));

export function go(view: ViewName, rest = ''): void {
  location.hash = hashOf(view, rest);
}

addEventListener('hashchange', () => {
  const next = routeOf(location.hash);
  const { view, rest } = route.get();
  if (next.view !== view || next.rest !== rest) route.set(next);
});
