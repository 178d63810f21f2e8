protocol: ping
frame: { version: u8, tag: u8 }
messages:
  client:
    Ping: { tag: 1, fields: { id: u32, text: string<u8> } }
