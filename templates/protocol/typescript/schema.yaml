# yaml-language-server: $schema=node_modules/hawser/schema/meta-schema.json
#
# The protocol: its messages and their bytes. After a change run `npm test`, which generates the code again.
# node_modules/hawser/docs/reference/schema.md describes this language.

protocol: sensors
doc: Sensors report temperatures, and a station confirms them.

versions:
  1: { status: draft, packing: byte, doc: "The first release." }

# This header lets the protocol grow: a peer finds the end and the id of a frame whose version or tag it does not know.
frame:
  maxSize: 1MiB
  header: { length: length<u32>, version: version<u8>, id: CallId, kind: tag<u8> }

types:
  CallId: { type: u32, example: 7, doc: "Numbers the calls of a connection. An answer repeats it." }
  VersionNumber: { type: u8, example: 1, doc: "A version of this protocol." }

messages:
  sensor:
    Hello: { tag: 1, doc: "Asks which versions the station speaks." }
    Stop: { tag: 2, doc: "Cancels the call with this id." }

    Reading:
      tag: 3
      doc: Reports one measurement.
      fields:
        room: { type: string<u8>, length: 1.., example: lab, doc: "Where the sensor is." }
        celsius: { type: i16, scale: 0.1, example: 21.5, doc: "The temperature, in steps of a tenth." }

  station:
    Versions: { tag: 1, doc: "The versions that it speaks.", fields: { oldest: VersionNumber, newest: VersionNumber } }
    Stopped: { tag: 2, doc: "The call is cancelled." }
    Failed: { tag: 3, doc: "The station could not handle the call." }
    Stored: { tag: 4, doc: "The station has the reading." }

# Typed calls send these messages by themselves. Keep them: a frozen protocol cannot gain `versions`.
calls:
  versions: { ask: Hello, answer: Versions }
  cancel: { ask: Stop, answer: Stopped }
  failure: Failed

flows:
  report: { ask: Reading, answer: [Stored], match: id }
