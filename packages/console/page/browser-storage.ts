/** In-memory fallback for localStorage. It lasts until the page is closed. */
const untilClosed = new Map<string, string>();

export function recall(key: string): string | null {
  try {
    return localStorage.getItem(key) ?? untilClosed.get(key) ?? null;
  } catch {
    // The browser blocks site data.
    return untilClosed.get(key) ?? null;
  }
}

export function keep(key: string, value: string): void {
  try {
    localStorage.setItem(key, value);
  } catch {
    untilClosed.set(key, value);
  }
}
