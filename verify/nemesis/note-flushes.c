/*
 * Notes what each flush in or below the directory STATE makes durable, into the file FLUSHES. power-cut.ts reads the notes.
 * If KILL_AT is set, the process is killed before the flush with that number.
 * gcc -shared -fPIC -o note-flushes.so note-flushes.c -ldl
 *
 * A line is "file ID LENGTH", or "entry ID NAME" for each entry of a directory. An ID is an inode with its time of birth.
 */
#define _GNU_SOURCE
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static void describe(int fd, const char *link, FILE *out) {
  struct statx status;
  if (statx(fd, "", AT_EMPTY_PATH, STATX_ALL, &status) != 0) abort();
  char id[64];
  snprintf(id, sizeof id, "%llu-%lld", status.stx_ino, status.stx_btime.tv_sec * 1000000000 + status.stx_btime.tv_nsec);
  if (!S_ISDIR(status.stx_mode)) {
    fprintf(out, "file %s %llu\n", id, status.stx_size);
    return;
  }
  DIR *directory = opendir(link);
  if (!directory) return;
  for (struct dirent *entry; (entry = readdir(directory));) fprintf(out, "entry %s %s\n", id, entry->d_name);
  closedir(directory);
}

static int flush(int fd, int (*real)(int)) {
  static int count;
  const char *root = getenv("STATE");
  const char *kill_at = getenv("KILL_AT");
  char link[40];
  char path[400] = "";
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  if (readlink(link, path, sizeof path - 1) < 0 || strncmp(path, root, strlen(root)) != 0) return real(fd);
  if (kill_at && __atomic_add_fetch(&count, 1, __ATOMIC_SEQ_CST) == atoi(kill_at)) kill(getpid(), SIGKILL);

  /* A flush covers only what was there before it began. */
  char *text;
  size_t length;
  FILE *out = open_memstream(&text, &length);
  describe(fd, link, out);
  fclose(out);
  int result = real(fd);
  int error = errno;
  int notes = open(getenv("FLUSHES"), O_WRONLY | O_APPEND);
  if (result == 0 && write(notes, text, length) != (ssize_t)length) abort();
  close(notes);
  free(text);
  errno = error;
  return result;
}

int fsync(int fd) { return flush(fd, dlsym(RTLD_NEXT, "fsync")); }

int fdatasync(int fd) { return flush(fd, dlsym(RTLD_NEXT, "fdatasync")); }
