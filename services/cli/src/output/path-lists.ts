const LISTED_MAX = 20;

export function pathList(paths: readonly string[]): string {
  return paths.slice(0, LISTED_MAX).join(', ') + (paths.length > LISTED_MAX ? ` and ${paths.length - LISTED_MAX} more` : '');
}

export function lowCountersNote(paths: readonly string[]): string {
  return `grove: new sequential children of ${pathList(paths)} may reuse earlier numbers, because the sequence counter could not be raised. With the admin permission, any counter is copied`;
}
