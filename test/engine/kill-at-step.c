/*
 * Kills the process before its call number KILL_AT among those that flush, or that change a directory.
 * gcc -shared -fPIC -o kill-at-step.so kill-at-step.c -ldl
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

static void step(void) {
  static int count;
  if (__atomic_add_fetch(&count, 1, __ATOMIC_SEQ_CST) == atoi(getenv("KILL_AT"))) kill(getpid(), SIGKILL);
}

#define STEP(function, parameters, arguments) \
  int function parameters { \
    __typeof__(&function) real = dlsym(RTLD_NEXT, #function); \
    step(); \
    return real arguments; \
  }

STEP(fsync, (int fd), (fd))
STEP(fdatasync, (int fd), (fd))
STEP(mkdir, (const char *path, mode_t mode), (path, mode))
STEP(rename, (const char *from, const char *to), (from, to))
STEP(unlink, (const char *path), (path))
STEP(rmdir, (const char *path), (path))
