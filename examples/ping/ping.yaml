protocol: ping
frame: { header: { length: length<u16>, id: u16, kind: tag<u8> } }
messages:
  request: { Ping: { tag: 1, fields: { text: string<u8> } } }
  response: { Pong: { tag: 1, fields: { text: string<u8> } } }
flows:
  ping: { ask: Ping, answer: [Pong], match: id }
