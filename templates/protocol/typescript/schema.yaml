# yaml-language-server: $schema=node_modules/hawser/schema/meta-schema.json
#
# The protocol: its messages and their bytes. After a change run `npm test`, which generates the code again.
# node_modules/hawser/docs/reference/schema.md describes this language.

protocol: sensors
doc: Sensors report temperatures, and a station confirms them.

versions:
  1: { status: draft, packing: byte, doc: "The first release." }

# Each frame begins with its version, and with the tag of its message.
frame: { version: u8, tag: u8 }

types:
  Sequence: { type: u16, example: 7, doc: "Numbers the readings of a sensor." }

messages:
  sensor:
    Reading:
      tag: 1
      doc: Reports one measurement.
      fields:
        sequence: Sequence
        room: { type: string<u8>, length: 1.., example: lab, doc: "Where the sensor is." }
        celsius: { type: i16, scale: 0.1, example: 21.5, doc: "The temperature, in steps of a tenth." }

  station:
    Stored: { tag: 1, doc: "The station has the reading.", fields: { sequence: Sequence } }

flows:
  report: { ask: Reading, answer: [Stored], match: sequence }
