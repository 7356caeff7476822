import { JOURNAL_PAGE_BYTES, JournaledStore } from '@grove/storage';

/** Planted faults in the log journal, patched into the compiled modules. */

interface JournaledStoreInternals {
  unflushed: unknown[];
  position: number;
  fits(ops: unknown): boolean;
}

/** Skips the journal replay on startup, but treats its records as merged into the store. */
export function ignoreJournal(): void {
  const open = JournaledStore.open.bind(JournaledStore);
  JournaledStore.open = (store, journal, options, done): void => {
    open(store, journal, options, (error, opened) => {
      if (opened !== null) (opened.store as unknown as JournaledStoreInternals).unflushed = [];
      done(error, opened);
    });
  };
}

/** Wraps a full journal before the store is synced, overwriting the only durable copy of some records. */
export function wrapJournalEarly(): void {
  const prototype = JournaledStore.prototype as unknown as JournaledStoreInternals;
  const { fits } = prototype;
  /** Stores whose journal has already wrapped early. */
  const begun = new WeakSet();
  prototype.fits = function (ops): boolean {
    if (!fits.call(this, ops) && begun.has(this)) this.position = JOURNAL_PAGE_BYTES;
    if (!fits.call(this, ops)) return false;
    begun.add(this);
    return true;
  };
}
