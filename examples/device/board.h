// What the firmware needs from its hardware.

#ifndef BOARD_H
#define BOARD_H

#include <stddef.h>
#include <stdint.h>

void board_init(void);

/** Waits for the next byte from the UART. */
uint8_t board_receive(void);

void board_send(const uint8_t *bytes, size_t size);

/** Copies up to `room` temperatures from the log, and returns how many. */
size_t board_read_log(size_t first, int16_t *temperatures, size_t room);

/** Stops after a fault in the firmware itself. */
_Noreturn void board_panic(const char *code, const char *path);

#endif
