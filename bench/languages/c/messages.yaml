# yaml-language-server: $schema=../../../schema/meta-schema.json

protocol: bench
doc: The messages of messages.proto, with the same bounds, so that the two codecs for C have the same job.

frame: { tag: u8 }

types:
  Name: { type: string<u8>, length: ..39, example: node-1, doc: "A short text." }
  Number: { type: i64, example: 12, doc: "An id, a nonce or a time." }
  Millis: { type: u32, example: 90000, doc: "A duration." }
  Payload: { type: bytes<u16>, length: ..256, example: hello, doc: "The application's bytes." }
  Capability: { doc: "What a client can do.", struct: { name: Name, setting: Name } }
  Member: { doc: "A server.", struct: { memberId: Name, address: Name } }

  Request:
    doc: A command.
    struct: { requestId: Number, lowestPendingRequestId: Number, payload: Payload, createdAt: Number }

messages:
  client:
    CreateSession:
      tag: 1
      doc: Opens a session.
      fields:
        capabilities: { type: "list<u8, Capability>", count: ..4, doc: "What the client can do." }
        nonce: Number
        sessionTimeout: Millis?

    ClientRequest: { tag: 4, doc: "Submits a command.", fields: { request: Request } }

    Batch:
      tag: 9
      doc: Submits several commands.
      fields:
        items: { type: "list<u8, Request>", count: ..16, doc: "The commands." }

  server:
    SessionCreated:
      tag: 1
      doc: The session is open.
      fields:
        sessionId: Name
        nonce: Number
        sessionTimeout: Millis
        members: { type: "list<u8, Member>", count: ..4, doc: "The servers." }
        leaderId: Name?
        serverTime: Number?

    ClientResponse:
      tag: 6
      doc: The result of a command.
      fields: { requestId: Number, result: Payload, commitIndex: Number }
