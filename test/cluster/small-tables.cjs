/*
 * Wraps the `rocksdb` binding (via GROVE_ROCKSDB_MODULE) with 256 KiB write buffers, so that a second of writes triggers flushes and
 * compactions.
 */
const rocksdb = require('rocksdb');

module.exports = (directory) => {
  const database = rocksdb(directory);
  const open = database.open.bind(database);
  database.open = (options, done) => open({ ...options, writeBufferSize: 256 * 1024 }, done);
  return database;
};
