# yaml-language-server: $schema=../meta-schema.json
#
# MODBUS over Serial Line, V1.02: https://www.modbus.org/specs.php
#
# Covers: the listed functions of modbus-pdu.yaml in RTU mode. A frame ends where its fields do.
# Does not cover: other functions, because only a silence on the line ends their frames; and Modbus ASCII.

protocol: modbusrtu
doc: >
  Modbus on a serial line. One client reads and writes the coils and registers of devices.

imports: { ./modbus-pdu.yaml: [request, response, without request.Unlisted, without response.Unlisted] }

frame:
  maxSize: "256"
  head:
    unit: { type: u8, example: 17, doc: "Which device. A request with 0 goes to all, and gets no response." }
    functionCode: { type: tag<u8>, doc: "What to do." }
  tail:
    crc: { type: "check<u16le, crc-16/modbus, unit>", doc: "Covers all bytes before it." }
