import { JOURNAL_PAGE_BYTES, JournaledStore } from '@grove/storage';

/** This file patches deliberate bugs into the compiled journal (write-ahead log) modules, to verify that the simulation detects them. */

interface JournaledStoreInternals {
  unflushed: unknown[];
  position: number;
  fits(ops: unknown): boolean;
}

/** Deliberate bug: startup skips the journal replay, but treats the journal's records as merged into the store. */
export function ignoreJournal(): void {
  const open = JournaledStore.open.bind(JournaledStore);
  JournaledStore.open = (store, journal, options, done): void => {
    open(store, journal, options, (error, opened) => {
      if (opened !== null) (opened.store as unknown as JournaledStoreInternals).unflushed = [];
      done(error, opened);
    });
  };
}

/** Deliberate bug: a full journal wraps around before the store is synced, which overwrites the only durable copy of some records. */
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
