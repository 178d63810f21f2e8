/*
 * Notes each write below the directory NOTED with its bytes, each flush and each removal, in order, into the file NOTES.
 * made-up-disk.ts makes of it what a disk may hold after a power cut. gcc -shared -fPIC -o note-writes.so note-writes.c -ldl
 *
 * A note is "KIND NAME POSITION LENGTH\n" and the bytes. W: written. D: written and flushed. U: removed. F: what was noted
 * before the number POSITION and belongs to this file, or to the directory, is flushed.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/uio.h>
#include <unistd.h>

#define REAL(function) \
  static __typeof__(&function) real; \
  if (!real) real = dlsym(RTLD_NEXT, #function)

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static int notes = -1;
static long count;
static const char *directory;

__attribute__((constructor)) static void begin(void) {
  directory = getenv("NOTED");
  if (directory) notes = open(getenv("NOTES"), O_WRONLY | O_CREAT | O_TRUNC, 0644);
}

/* The name of a file in the directory, "." for the directory itself, or nullptr for any other. */
static const char *name_in(const char *path) {
  size_t length = strlen(directory);
  if (strncmp(path, directory, length) != 0) return nullptr;
  /* The state on disk has a model of its own, in verify/nemesis/power-cut.ts. */
  if (strncmp(path + length, "/state/", strlen("/state/")) == 0) return nullptr;
  return path[length] == '/' ? path + length + 1 : path[length] == 0 ? "." : nullptr;
}

static const char *name_of(int fd, char *path) {
  char link[40];
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  ssize_t length = notes < 0 || fd == notes ? -1 : readlink(link, path, 399);
  if (length < 0) return nullptr;
  path[length] = 0;
  return name_in(path);
}

static void note(char kind, const char *name, long position, const void *bytes, long length) {
  REAL(write);
  char head[500];
  int size = snprintf(head, sizeof head, "%c %s %ld %ld\n", kind, name, position, length);
  pthread_mutex_lock(&lock);
  count++;
  if (real(notes, head, size) != size || (length > 0 && real(notes, bytes, length) != length)) abort();
  pthread_mutex_unlock(&lock);
}

static void written(int fd, const void *bytes, ssize_t length, off_t position) {
  char path[400];
  const char *name = length > 0 ? name_of(fd, path) : nullptr;
  if (name) note(fcntl(fd, F_GETFL) & O_DSYNC ? 'D' : 'W', name, position, bytes, length);
}

static void written_parts(int fd, const struct iovec *parts, int number, off_t position) {
  for (int part = 0; part < number; position += parts[part++].iov_len)
    written(fd, parts[part].iov_base, parts[part].iov_len, position);
}

ssize_t write(int fd, const void *bytes, size_t length) {
  REAL(write);
  ssize_t done = real(fd, bytes, length);
  off_t end = notes < 0 ? -1 : lseek(fd, 0, SEEK_CUR);
  if (done > 0 && end >= 0) written(fd, bytes, done, end - done);
  return done;
}

ssize_t pwrite(int fd, const void *bytes, size_t length, off_t position) {
  REAL(pwrite);
  ssize_t done = real(fd, bytes, length, position);
  written(fd, bytes, done, position);
  return done;
}

ssize_t pwrite64(int fd, const void *bytes, size_t length, off64_t position) {
  REAL(pwrite64);
  ssize_t done = real(fd, bytes, length, position);
  written(fd, bytes, done, position);
  return done;
}

ssize_t writev(int fd, const struct iovec *parts, int number) {
  REAL(writev);
  off_t position = notes < 0 ? -1 : lseek(fd, 0, SEEK_CUR);
  ssize_t done = real(fd, parts, number);
  if (done > 0 && position >= 0) written_parts(fd, parts, number, position);
  return done;
}

ssize_t pwritev(int fd, const struct iovec *parts, int number, off_t position) {
  REAL(pwritev);
  ssize_t done = real(fd, parts, number, position);
  if (done > 0) written_parts(fd, parts, number, position);
  return done;
}

static int flushed(int fd, int (*real)(int)) {
  char path[400];
  const char *name = name_of(fd, path);
  pthread_mutex_lock(&lock);
  long before = count;
  pthread_mutex_unlock(&lock);
  int result = real(fd);
  if (name) note('F', name, before, "", 0);
  return result;
}

int fsync(int fd) {
  REAL(fsync);
  return flushed(fd, real);
}

int fdatasync(int fd) {
  REAL(fdatasync);
  return flushed(fd, real);
}

int unlink(const char *path) {
  REAL(unlink);
  const char *name = notes < 0 ? nullptr : name_in(path);
  if (name) note('U', name, 0, "", 0);
  return real(path);
}
