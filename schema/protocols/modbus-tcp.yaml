# yaml-language-server: $schema=../meta-schema.json
#
# MODBUS Application Protocol Specification V1.1b3: https://www.modbus.org/specs.php
#
# Covers: the messages of modbus-pdu.yaml, which says what they lack, behind the header of Modbus TCP.
# Does not cover: Modbus RTU or ASCII over TCP, and Modbus over TLS.

protocol: modbustcp
doc: >
  Modbus over TCP, port 502. Clients read and write the coils and registers of devices.

imports: { ./modbus-pdu.yaml: [request, response] }

frame:
  maxSize: "260"
  head:
    transaction: { type: u16, example: 1, doc: "Chosen by the client. The response repeats it." }
    protocol: { type: u16, value: 0, doc: "0 is Modbus." }
    length: { type: length<u16>, doc: "The bytes from here to the end of the message." }
    unit: { type: u8, example: 255, doc: "Which device behind a gateway. 0 or 255 is the server itself." }
    functionCode: { type: tag<u8>, doc: "What to do." }

flows:
  readCoils: { ask: ReadCoils, answer: [ReadCoils], refusal: [Exception], match: transaction }
  readDiscreteInputs:
    ask: ReadDiscreteInputs
    answer: [ReadDiscreteInputs]
    refusal: [Exception]
    match: transaction
  readHoldingRegisters:
    ask: ReadHoldingRegisters
    answer: [ReadHoldingRegisters]
    refusal: [Exception]
    match: transaction
  readInputRegisters:
    ask: ReadInputRegisters
    answer: [ReadInputRegisters]
    refusal: [Exception]
    match: transaction
  writeSingleCoil: { ask: WriteSingleCoil, answer: [WriteSingleCoil], refusal: [Exception], match: transaction }
  writeSingleRegister:
    ask: WriteSingleRegister
    answer: [WriteSingleRegister]
    refusal: [Exception]
    match: transaction
  writeMultipleCoils:
    ask: WriteMultipleCoils
    answer: [WriteMultipleCoils]
    refusal: [Exception]
    match: transaction
  writeMultipleRegisters:
    ask: WriteMultipleRegisters
    answer: [WriteMultipleRegisters]
    refusal: [Exception]
    match: transaction
  reportServerId: { ask: ReportServerId, answer: [ReportServerId], refusal: [Exception], match: transaction }
  maskWriteRegister: { ask: MaskWriteRegister, answer: [MaskWriteRegister], refusal: [Exception], match: transaction }
  readWriteMultipleRegisters:
    ask: ReadWriteMultipleRegisters
    answer: [ReadWriteMultipleRegisters]
    refusal: [Exception]
    match: transaction
  readFifoQueue: { ask: ReadFifoQueue, answer: [ReadFifoQueue], refusal: [Exception], match: transaction }
  readDeviceIdentification:
    ask: ReadDeviceIdentification
    answer: [ReadDeviceIdentification]
    refusal: [Exception]
    match: transaction
  unlisted: { ask: Unlisted, answer: [Unlisted], refusal: [Exception], match: transaction }
