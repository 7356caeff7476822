/** Awaits a dynamic import. Browsers may remember a failed import until the page is reloaded, so the error recommends a reload. */
export async function loadChunk<T>(description: string, loading: Promise<T>): Promise<T> {
  try {
    return await loading;
  } catch (cause) {
    throw new Error(`Could not load ${description}. Check that the console is still running, then reload the page.`, { cause });
  }
}
