const LISTED_MAX = 20;

export function pathList(paths: readonly string[]): string {
  return paths.slice(0, LISTED_MAX).join(', ') + (paths.length > LISTED_MAX ? ` and ${paths.length - LISTED_MAX} more` : '');
}
