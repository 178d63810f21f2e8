// A board for Linux. Its UART is a pseudo-terminal, whose path it prints, and its log is made up.

#define _GNU_SOURCE
#include "board.h"

#include <err.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <termios.h>
#include <unistd.h>

static int uart;

void board_init(void) {
  uart = posix_openpt(O_RDWR | O_NOCTTY);
  if (uart < 0 || grantpt(uart) != 0 || unlockpt(uart) != 0) err(1, "cannot open a pseudo-terminal");
  // The host's end stays open here, so that it keeps its settings while hosts come and go.
  const int port = open(ptsname(uart), O_RDWR | O_NOCTTY);
  struct termios settings;
  if (port < 0 || tcgetattr(port, &settings) != 0) err(1, "cannot open the port");
  cfmakeraw(&settings);
  if (tcsetattr(port, TCSANOW, &settings) != 0) err(1, "cannot make the port raw");
  puts(ptsname(uart));
  fflush(stdout);
}

uint8_t board_receive(void) {
  uint8_t byte;
  if (read(uart, &byte, 1) != 1) err(1, "cannot receive");
  return byte;
}

void board_send(const uint8_t *bytes, size_t size) {
  if (write(uart, bytes, size) != (ssize_t)size) err(1, "cannot send");
}

size_t board_read_log(size_t first, int16_t *temperatures, size_t room) {
  size_t count = 0;
  for (; count < room && first + count < 500; count++) temperatures[count] = (int16_t)(3 * (int)(first + count) - 250);
  return count;
}

void board_panic(const char *code, const char *path) { errx(1, "%s at %s", code, path); }
