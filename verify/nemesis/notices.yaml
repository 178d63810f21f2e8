protocol: notices
doc: The server requests of the nemesis, which the short form cannot declare.

versions:
  1: { status: draft, packing: byte, doc: "The only version." }

frame: { version: u8, tag: u8 }

messages:
  notice:
    Notice:
      tag: 1
      doc: A message to one session.
      fields:
        serial: { type: u53, example: 1, doc: "The session's notices count from 1." }
