protocol: nbd
doc: Reads of the Network Block Device protocol with structured replies, whose last chunk a flag marks. See https://github.com/NetworkBlockDevice/nbd/blob/master/doc/proto.md.

frame:
  headers:
    command:
      magic: { type: u32, value: 0x25609513 }
      flags: { type: u16, value: 0 }
      kind: tag<u16>
      cookie: u64
    chunk:
      magic: { type: u32, value: 0x668e33ef }
      flags: ChunkFlags
      kind: tag<u16>
      cookie: u64
      length: length<u32>

types:
  ChunkFlags: { struct: { reserved: { type: u15, value: 0 }, done: bit } }

messages:
  greeting:
    Greeting: { fields: { magic: "string[16]", flags: u16 } }
  opening:
    Opening: { fields: { clientFlags: u32 } }
  option:
    Option: { fields: { magic: "string[8]", option: u32, data: bytes<u32> } }
  optionReply:
    OptionReply: { fields: { magic: u64, option: u32, reply: u32, data: bytes<u32> } }
  disk:
    Disk: { fields: { size: u53, flags: u16 } }
  command:
    Read: { tag: 0, fields: { offset: u53, count: u32 } }
  chunk:
    Nothing: { tag: 0 }
    Data: { tag: 1, fields: { offset: u53, data: bytes<rest> } }
    Hole: { tag: 2, fields: { offset: u53, size: u32 } }
    Failure: { tag: 0x8001, fields: { error: u32, text: string<u16> } }

flows:
  read: { ask: Read, answer: [Nothing, Data, Hole, Failure], last: { when: flags.done=true }, match: cookie }
