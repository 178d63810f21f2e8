// Answers the host's requests. It needs no heap and no operating system.

#include "board.h"
#include "generated/logger.h"

static logger_wire_reader reader;

static void send(const logger_device_message *message) {
  uint8_t frame[LOGGER_DEVICE_MESSAGE_FRAME_MAX], line[LOGGER_DEVICE_MESSAGE_LINE_MAX];
  size_t frame_size, line_size;
  logger_wire_error error;
  // The buffers hold every frame, so only a value that the schema forbids can fail here.
  if (logger_encode_device_message(message, frame, sizeof frame, &frame_size, &error) != LOGGER_WIRE_OK ||
      logger_wire_to_line(frame, frame_size, line, sizeof line, &line_size, &error) != LOGGER_WIRE_OK)
    board_panic(logger_wire_code_name(error.code), error.path);
  board_send(line, line_size);
}

static void send_status(void) {
  const logger_status status = {.name = LOGGER_WIRE_TEXT("cellar"), .skipped_bytes = (uint32_t)reader.skipped};
  send(&(logger_device_message){.type = LOGGER_STATUS, .as.status = status});
}

static void send_page(logger_index first) {
  logger_temperature temperatures[8];
  const size_t count = board_read_log(first, temperatures, sizeof temperatures / sizeof *temperatures);
  const logger_page page = {.first = first, .temperatures = {temperatures, count}};
  send(&(logger_device_message){.type = LOGGER_PAGE, .as.page = page});
}

static void answer(const logger_host_message *request) {
  switch (request->type) {
  case LOGGER_GET_STATUS:
    send_status();
    break;
  case LOGGER_READ_PAGE:
    send_page(request->as.read_page.first);
    break;
  }
}

int main(void) {
  static uint8_t buffer[LOGGER_HOST_MESSAGE_LINE_MAX];
  board_init();
  logger_wire_reader_init(&reader, buffer, sizeof buffer);
  for (;;) {
    // The loop below leaves room for at least one byte.
    const uint8_t byte = board_receive();
    logger_wire_feed(&reader, &byte, 1);
    // The reader skips damaged frames. Requests have no lists, so they need no arena.
    logger_host_message request;
    while (logger_find_host_message(&reader, NULL, &request, NULL) == LOGGER_WIRE_OK) answer(&request);
  }
}
