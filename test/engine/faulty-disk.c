/*
 * Disturbs the disk while certain files exist in the directory FAULTS. With "stall" every flush waits. With "fail" every flush
 * returns EIO, although the bytes are in the system's cache. With "quota" no file grows. With "no-sockets" no socket is made.
 * gcc -shared -fPIC -o faulty-disk.so faulty-disk.c -ldl
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#define REAL(function) \
  static __typeof__(&function) real; \
  if (!real) real = dlsym(RTLD_NEXT, #function)

static int has(const char *fault) {
  char path[400];
  snprintf(path, sizeof path, "%s/%s", getenv("FAULTS"), fault);
  return access(path, F_OK) == 0;
}

static int refuse(int error) {
  errno = error;
  return -1;
}

static ssize_t flushed(ssize_t result) {
  if (result < 0) return result;
  while (has("stall")) usleep(2000);
  return has("fail") ? refuse(EIO) : result;
}

static ssize_t written(__typeof__(&pwrite64) real, int fd, const void *bytes, size_t length, off64_t position) {
  struct stat file;
  if (has("quota") && fstat(fd, &file) == 0 && position + (off64_t)length > file.st_size) return refuse(EDQUOT);
  int flushes = fcntl(fd, F_GETFL) & O_DSYNC;
  ssize_t done = real(fd, bytes, length, position);
  return flushes ? flushed(done) : done;
}

ssize_t pwrite(int fd, const void *bytes, size_t length, off_t position) {
  REAL(pwrite);
  return written(real, fd, bytes, length, position);
}

ssize_t pwrite64(int fd, const void *bytes, size_t length, off64_t position) {
  REAL(pwrite64);
  return written(real, fd, bytes, length, position);
}

int fsync(int fd) {
  REAL(fsync);
  return flushed(real(fd));
}

int fdatasync(int fd) {
  REAL(fdatasync);
  return flushed(real(fd));
}

int bind(int fd, __CONST_SOCKADDR_ARG address, socklen_t length) {
  REAL(bind);
  return has("no-sockets") ? refuse(EOPNOTSUPP) : real(fd, address, length);
}
