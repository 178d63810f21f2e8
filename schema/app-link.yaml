# yaml-language-server: $schema=./meta-schema.json
#
# How the workers and routes within a member connect to the leader. Only members send this frame.

protocol: hawserapp
doc: >
  The first frame of a connection that a member opens for its own workers and routes. All later frames are those of an
  ordinary client.

versions:
  1: { status: frozen, packing: byte, doc: "The first format." }

frame:
  magic: happ
  version: u8
  tag: u8
  byteOrder: big
  trailing: reject

types:
  Claims: { type: string<u16>, example: AQEC, doc: "Claims as the field caller of the protocol has them." }

messages:
  appLink:
    Introduction:
      tag: 1
      doc: Gives up the rights of a member, and names the claims with which this connection calls instead.
      fields:
        claims:
          type: list<u16, Claims>
          doc: >
            The same claims in each version of the service that can hold them, newest first, because the leader may run
            older code. Empty if the service has no claims.
