/*
 * A library preloaded into a replica (LD_PRELOAD). It records which data would survive a power loss, and injects disk faults.
 *
 * GROVE_SHIM_RECORD=FILE  Appends these lines to FILE:
 *   "device inode length"         After a successful fsync or fdatasync: the file is durable up to this length.
 *                                 A length of -1 means that the file was deleted and its inode may be reused.
 *   "device inode offset bytes"   Before an overwrite: the previous bytes in hexadecimal, to be restored unless a sync follows.
 *   "device inode offset +count"  After a write to a file opened with O_DSYNC: only this range became durable.
 * To simulate a power loss, undo the unsynced overwrites and truncate each file to its last recorded length, or to zero if it
 * has none. Directory entries are not modelled and always survive.
 *
 * GROVE_SHIM_FAULT=FILE  While FILE exists, its first letter selects a fault:
 *   "e"  Syncs fail with EIO.
 *   "h"  Syncs hang until FILE is removed.
 *   "d"  Each sync is delayed by the number of milliseconds that follows the letter, or until FILE is removed.
 *   "s"  Syncs are skipped but report success. A durability test must detect this.
 *   "n"  Writes to files fail with ENOSPC.
 *   "t"  Writes to RocksDB tables (*.sst) fail with EIO.
 * O_DSYNC writes count as syncs. Under "e" and "s" their data still reaches the page cache, as it would in the kernel.
 *
 * The wrappers make raw system calls to avoid recursion.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

static int record_file = -1;
static const char *fault_path;

__attribute__((constructor)) static void read_environment(void) {
  const char *record_path = getenv("GROVE_SHIM_RECORD");
  if (record_path) record_file = open(record_path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0644);
  fault_path = getenv("GROVE_SHIM_FAULT");
}

/* Appends the line with a single write, so that it is atomic across threads and stays in the page cache after a kill. */
static void record(const struct stat *file, long long length) {
  char line[96];
  if (record_file < 0) return;
  int size = snprintf(line, sizeof line, "%llu %llu %lld\n", (unsigned long long)file->st_dev, (unsigned long long)file->st_ino, length);
  if (syscall(SYS_write, record_file, line, (size_t)size) != size) abort();
}

/* Returns the first letter of the fault file, or 0 if there is none. Stores the number after the letter in `delay_ms`, unless that is NULL. */
static char fault(long *delay_ms) {
  char text[16] = {0};
  if (!fault_path) return 0;
  int file = open(fault_path, O_RDONLY | O_CLOEXEC);
  if (file < 0) return 0;
  if (read(file, text, sizeof text - 1) < 1) text[0] = 0;
  close(file);
  if (delay_ms) *delay_ms = atol(text + 1);
  return text[0];
}

static long long now_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000LL + now.tv_nsec / 1000000;
}

/* Blocks for as long as the "h" or "d" fault demands, then returns the fault that applies to this sync. */
static char sync_fault(void) {
  long delay_ms = 0;
  long long start_ms = now_ms();
  char letter = fault(&delay_ms);
  while (letter == 'h' || (letter == 'd' && now_ms() - start_ms < delay_ms)) {
    struct timespec moment = {0, 5000000};
    nanosleep(&moment, NULL);
    letter = fault(&delay_ms);
  }
  return letter;
}

static int sync_file(long kernel_call, int file) {
  char letter = sync_fault();
  if (letter == 'e') {
    errno = EIO;
    return -1;
  }
  if (letter == 's') return 0;
  /* Record the length from before the sync, because concurrent appends may not be covered by it. */
  struct stat before;
  int known = fstat(file, &before) == 0 && S_ISREG(before.st_mode);
  int result = (int)syscall(kernel_call, file);
  if (result == 0 && known) record(&before, before.st_size);
  return result;
}

int fsync(int file) { return sync_file(SYS_fsync, file); }

int fdatasync(int file) { return sync_file(SYS_fdatasync, file); }

static void forget(const char *path) {
  struct stat gone;
  if (syscall(SYS_newfstatat, AT_FDCWD, path, &gone, AT_SYMLINK_NOFOLLOW) == 0 && S_ISREG(gone.st_mode) && gone.st_nlink == 1) record(&gone, -1);
}

int unlink(const char *path) {
  forget(path);
  return (int)syscall(SYS_unlinkat, AT_FDCWD, path, 0);
}

int rename(const char *from, const char *to) {
  forget(to);
  return (int)syscall(SYS_renameat2, AT_FDCWD, from, AT_FDCWD, to, 0);
}

/* Returns whether the descriptor is a regular file other than the standard streams and the record file. */
static int to_file(int file, struct stat *status) {
  return file > 2 && file != record_file && fstat(file, status) == 0 && S_ISREG(status->st_mode);
}

static int is_table(int file) {
  char link[64];
  char path[4096];
  snprintf(link, sizeof link, "/proc/self/fd/%d", file);
  ssize_t length = readlink(link, path, sizeof path);
  return length > 4 && memcmp(path + length - 4, ".sst", 4) == 0;
}

static int write_fails(int file) {
  struct stat status;
  if (!fault_path || !to_file(file, &status)) return 0;
  char letter = fault(NULL);
  if (letter == 'n') errno = ENOSPC;
  else if (letter == 't' && is_table(file)) errno = EIO;
  else return 0;
  return 1;
}

/* The size of the largest journal record. Tail marker slots are smaller. */
#define OVERWRITTEN_MAX 16384

/* Records the bytes that a write will replace. Bytes beyond the current length are handled by truncation. */
static void record_overwritten(int file, size_t count, off_t offset) {
  static const char digits[] = "0123456789abcdef";
  static char line[64 + 2 * OVERWRITTEN_MAX];
  static char taken = 0;
  struct stat status;
  /* Aligned for files opened with O_DIRECT. */
  _Alignas(4096) unsigned char old[OVERWRITTEN_MAX];
  if (record_file < 0 || !to_file(file, &status) || offset >= status.st_size) return;
  if (count > (size_t)(status.st_size - offset)) count = (size_t)(status.st_size - offset);
  /* Grove never makes larger overwrites. Abort rather than record incomplete data. */
  if (count > sizeof old) abort();
  ssize_t have = syscall(SYS_pread64, file, old, count, offset);
  if (have <= 0) return;
  while (__atomic_test_and_set(&taken, __ATOMIC_ACQUIRE)) sched_yield();
  int size = snprintf(line, sizeof line, "%llu %llu %lld ", (unsigned long long)status.st_dev, (unsigned long long)status.st_ino, (long long)offset);
  for (ssize_t i = 0; i < have; i++) {
    line[size++] = digits[old[i] >> 4];
    line[size++] = digits[old[i] & 15];
  }
  line[size++] = '\n';
  if (syscall(SYS_write, record_file, line, (size_t)size) != size) abort();
  __atomic_clear(&taken, __ATOMIC_RELEASE);
}

static int is_for_synced_writes(int file) { return (fcntl(file, F_GETFL) & O_DSYNC) != 0; }

/*
 * Performs an O_DSYNC write. The bytes replaced by a successful write are not recorded, because recording every journal
 * overwrite would take gigabytes. This is safe: a process killed during the write has not acknowledged it, and the new bytes
 * could have reached the disk anyway.
 */
static ssize_t synced_write(int file, const void *bytes, size_t count, off_t offset) {
  char line[112];
  struct stat status;
  char letter = sync_fault();
  if (letter == 'e' || letter == 's') record_overwritten(file, count, offset);
  ssize_t written = syscall(SYS_pwrite64, file, bytes, count, offset);
  if (letter == 'e') {
    errno = EIO;
    return -1;
  }
  if (letter == 's' || written <= 0 || record_file < 0 || !to_file(file, &status)) return written;
  int size = snprintf(line, sizeof line, "%llu %llu %lld +%lld\n", (unsigned long long)status.st_dev, (unsigned long long)status.st_ino, (long long)offset, (long long)written);
  if (syscall(SYS_write, record_file, line, (size_t)size) != size) abort();
  return written;
}

/* O_DSYNC writes are only modelled for pwrite. Abort on any other kind rather than record incomplete data. */
static void no_synced_write(int file) {
  struct stat status;
  if (record_file >= 0 && to_file(file, &status) && is_for_synced_writes(file)) abort();
}

ssize_t write(int file, const void *bytes, size_t count) {
  no_synced_write(file);
  return write_fails(file) ? -1 : syscall(SYS_write, file, bytes, count);
}

ssize_t writev(int file, const struct iovec *pieces, int count) {
  no_synced_write(file);
  return write_fails(file) ? -1 : syscall(SYS_writev, file, pieces, count);
}

ssize_t pwrite64(int file, const void *bytes, size_t count, off_t offset) {
  if (write_fails(file)) return -1;
  if (is_for_synced_writes(file)) return synced_write(file, bytes, count, offset);
  record_overwritten(file, count, offset);
  return syscall(SYS_pwrite64, file, bytes, count, offset);
}

ssize_t pwrite(int file, const void *bytes, size_t count, off_t offset) { return pwrite64(file, bytes, count, offset); }

/* Grove does not use pwritev on files, so it is not modelled. */
ssize_t pwritev64(int file, const struct iovec *pieces, int count, off_t offset) {
  struct stat status;
  if (record_file >= 0 && to_file(file, &status)) abort();
  return syscall(SYS_pwritev, file, pieces, count, offset, 0);
}

ssize_t pwritev(int file, const struct iovec *pieces, int count, off_t offset) { return pwritev64(file, pieces, count, offset); }
