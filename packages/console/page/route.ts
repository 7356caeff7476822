import { Store } from './store';

export const views = ['cluster', 'tree', 'locks', 'sessions', 'services'] as const;
/** The view of a queue has no tab, because other views link to it. */
export type ViewName = (typeof views)[number] | 'queue';

/** A parsed URL fragment. For `#/tree/app/a%20b`, `view` is `tree` and `subpath` is `/app/a b`. */
export interface Route {
  readonly view: ViewName;
  /** The decoded part of the URL fragment that follows the view name. Empty if nothing follows the view name. */
  readonly subpath: string;
}

export function routeOf(hash: string): Route {
  const [, name = '', subpath = ''] = /^#\/([a-z]+)(\/.*)?$/s.exec(hash) ?? [];
  const view = [...views, 'queue' as const].find((each) => each === name);
  return view === undefined ? { view: 'cluster', subpath: '' } : { view, subpath: decoded(subpath) };
}

/** Builds the URL fragment of a view: `hashOf('tree', '/app')`, `hashOf('sessions', '/17')`. */
export function hashOf(view: ViewName, subpath = ''): string {
  return `#/${view}${subpath.split('/').map(encodeURIComponent).join('/')}`;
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

export function go(view: ViewName, subpath = ''): void {
  location.hash = hashOf(view, subpath);
}

/** While this set is not empty, a navigation is undone, and its functions are called instead. */
export const navigationGuards = new Set<() => void>();

addEventListener('hashchange', ({ oldURL }) => {
  if (navigationGuards.size > 0) {
    history.pushState(null, '', oldURL);
    for (const guard of navigationGuards) guard();
    return;
  }
  const next = routeOf(location.hash);
  const { view, subpath } = route.get();
  if (next.view !== view || next.subpath !== subpath) route.set(next);
});
