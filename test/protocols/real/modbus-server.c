/* A device of libmodbus with the address 17, on the terminal that the argument names. It ends with that terminal. */
#include <modbus/modbus.h>
#include <stdio.h>
#include <unistd.h>

int main(int count, char **arguments) {
  uint8_t request[MODBUS_RTU_MAX_ADU_LENGTH];
  modbus_t *line = modbus_new_rtu(arguments[count - 1], 115200, 'N', 8, 1);
  modbus_mapping_t *registers = modbus_mapping_new(0, 0, 100, 0);
  alarm(300);
  modbus_set_slave(line, 17);
  if (modbus_connect(line) == -1) return 1;
  puts("ready");
  fflush(stdout);
  for (int size; (size = modbus_receive(line, request)) > 0;) modbus_reply(line, request, size, registers);
  return 0;
}
