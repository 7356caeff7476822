/*
 * Writes in a loop until the parent process kills it, and prints each acknowledged write. It makes three kinds of write: synced RocksDB
 * batches, synced updates of a slot in a file, and records that overwrite the pages of an O_DSYNC file.
 *
 * Usage: node disk-process.cjs DIRECTORY [pages]
 *
 * Prints "page N", "put N" and "slot N" lines. On failure, prints "error TEXT" and exits with code 1. If the `pages` argument is given,
 * only the O_DSYNC file is written.
 */
'use strict';
const fs = require('node:fs');
const path = require('node:path');
const rocksdb = require('rocksdb');

const [directory, only] = process.argv.slice(2);
const print = (text) => fs.writeSync(1, `${text}\n`);
const fail = (error) => {
  print(`error ${error.message}`);
  process.exit(1);
};

/** The size of each record, which equals the maximum size of a replica's journal record, and the number of record slots in the file. */
const SLOT_BYTES = 16384;
const SLOTS = 4;
const pages = fs.openSync(path.join(directory, 'pages'), fs.constants.O_RDWR | fs.constants.O_CREAT | fs.constants.O_DSYNC);

/**
 * Writes record `n` to its slot. The record's number is at both ends of the slot, so that the test can detect a partially restored record.
 */
const writePage = (n, next) => {
  const text = Buffer.alloc(SLOT_BYTES, n & 0xff);
  text.write(String(n).padStart(8, '0'), 0);
  text.write(String(n).padStart(8, '0'), SLOT_BYTES - 8);
  fs.write(pages, text, 0, SLOT_BYTES, (n % SLOTS) * SLOT_BYTES, (error) => {
    if (error) return fail(error);
    print(`page ${n}`);
    next(n + 1);
  });
};

// Preallocate the file with a write that is much larger than any overwrite.
fs.writeSync(pages, Buffer.alloc(SLOTS * SLOT_BYTES), 0, SLOTS * SLOT_BYTES, 0);
if (only === 'pages') {
  const next = (n) => writePage(n, next);
  return next(1);
}

const db = rocksdb(path.join(directory, 'db'));
db.open({}, (openError) => {
  if (openError) return fail(openError);
  fs.open(path.join(directory, 'slots'), 'w+', (slotError, slots) => {
    if (slotError) return fail(slotError);
    fs.ftruncateSync(slots, 4096);
    fs.fsyncSync(slots);
    const next = (n) => {
      db.put(`key-${n}`, Buffer.alloc(2000, n & 0xff), { sync: true }, (error) => {
        if (error) return fail(error);
        print(`put ${n}`);
        const text = Buffer.from(String(n).padStart(8, '0'));
        fs.write(slots, text, 0, 8, 0, (writeError) => {
          if (writeError) return fail(writeError);
          fs.fdatasync(slots, (syncError) => {
            if (syncError) return fail(syncError);
            print(`slot ${n}`);
            // This write is never synced, so a power loss may discard it.
            db.put(`unsynced-${n}`, 'x', { sync: false }, (error2) => (error2 ? fail(error2) : writePage(n, next)));
          });
        });
      });
    };
    next(1);
  });
});
