# yaml-language-server: $schema=./meta-schema.json
#
# How a member connects to the leader. Only members send these frames.

protocol: hawserapp
doc: >
  The first frames of a connection that a member opens for its HTTP API, or for its own workers and routes. All later
  frames are those of a client.

versions:
  1: { status: frozen, packing: byte, doc: "The first format." }
  2: { status: frozen, packing: byte, doc: "A member proves which store it follows." }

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

    Membership:
      tag: 2
      since: 2
      doc: >
        Shows that the sender follows the same store as the receiver, and not a copy. From format 6 of the log on, it is
        the first frame of each connection between members.
      fields:
        proof:
          type: bytes[32]
          example: 0123456789abcdef0123456789abcdef
          doc: The HMAC-SHA-256 of the text "hawser member", with the secret of the engine as its key.

    AddressCheck:
      tag: 3
      since: 2
      doc: >
        A member sends this to the address that it announces for itself, to learn whether the frame reaches it or
        another server. Every receiver closes the connection.
      fields:
        nonce:
          type: "bytes[16]"
          example: 0123456789abcdef
          doc: Random bytes that only the sending process knows.
