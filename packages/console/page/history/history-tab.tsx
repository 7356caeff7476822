import type { JSX } from "preact";

/** The History tab of the znode view. The znode at `path` need not exist. */
export function HistoryTab({ path }: { readonly path: string }): JSX.Element {
  return <section class="history" aria-label={`History of ${path}`} />;
}
