const CHECKS_PER_LIMIT = 10;
const CHECK_INTERVAL_MS_MAX = 250;

/**
 * Calls `onSilent` once, after `limitMs` without progress. Each check counts as one interval however late it runs, so time during which
 * this process was paused or blocked does not count, and waiting input is read first.
 */
export class SilenceTimer {
  private readonly timer: NodeJS.Timeout;
  private silentMs = 0;
  private hasProgressed = false;

  /**
   * @param takeProgress Returns true if there was progress since its last call. It receives the length of the silence so far.
   * @param firstLimitMs Replaces `limitMs` until the first progress.
   */
  constructor(limitMs: number, takeProgress: (silentMs: number) => boolean, onSilent: () => void, firstLimitMs = limitMs) {
    const intervalMs = Math.max(1, Math.min(CHECK_INTERVAL_MS_MAX, limitMs / CHECKS_PER_LIMIT));
    this.timer = setInterval(() => {
      this.silentMs += intervalMs;
      if (takeProgress(this.silentMs)) this.onProgress();
      else if (this.silentMs >= (this.hasProgressed ? limitMs : firstLimitMs)) {
        this.stop();
        onSilent();
      }
    }, intervalMs);
  }

  /** Records progress now, and restarts the interval so that the limit is counted exactly from here. */
  restart(): void {
    this.onProgress();
    this.timer.refresh();
  }

  stop(): void {
    clearInterval(this.timer);
  }

  private onProgress(): void {
    this.silentMs = 0;
    this.hasProgressed = true;
  }
}
