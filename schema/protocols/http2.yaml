# yaml-language-server: $schema=../meta-schema.json
#
# The frames of HTTP/2: RFC 9113.
#
# Covers: the client's preface and all ten types of frames, without TLS. Other types are `Unlisted`. Does not cover: HPACK, so
# field blocks are bytes; padding, which stays in the last `padLength` bytes of `data` and `fieldBlock`; and frames that set an
# unused flag or a reserved bit, which no sender may do.

protocol: http2
doc: >
  HTTP/2, which carries many requests and responses over one connection. Each request and its response are a stream of
  frames.

frame:
  maxSize: 17MiB
  openings: { frame: [preface] }
  head:
    length: { type: length<u24-6>, doc: "The bytes after the nine of the header." }
    frameType: { type: tag<u8>, doc: "What the frame is for." }
    flags:
      type: OtherFlags
      by: frameType
      cases: { 0: DataFlags, 1: HeadersFlags, "2,3,7,8": NoFlags, "4,6": AckFlags, 5: PromiseFlags, 9: BlockFlags }
      inline: true
    reserved: { type: u1, value: 0 }
    streamId: { type: u31, example: 1, doc: "The stream of the frame. 0 is the connection itself." }
  heads:
    preface:
      text: { type: "string[24]", value: "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", doc: "A server of HTTP/1 refuses it." }

types:
  NoFlags: { doc: "The frame has no flags.", struct: { noFlags: { type: u8, value: 0 } } }

  OtherFlags:
    doc: The flags of an unlisted frame.
    struct: { flagBits: { type: u8, example: 0, doc: "The type of the frame says what they mean." } }

  DataFlags:
    doc: Whether content is padded, and whether it is the last.
    struct:
      unusedHigh: { type: u4, value: 0 }
      padded: { type: bit, doc: "Whether the frame has padding." }
      unusedLow: { type: u2, value: 0 }
      endStream: { type: bit, doc: "Whether the sender has no more to send in this stream." }

  HeadersFlags:
    doc: Which parts a Headers frame has, and what ends with it.
    struct:
      unusedHigh: { type: u2, value: 0 }
      prioritized: { type: bit, doc: "Whether the frame has a priority." }
      unusedMiddle: { type: u1, value: 0 }
      padded: { type: bit, doc: "Whether the frame has padding." }
      endHeaders: { type: bit, doc: "Whether the field block ends in this frame." }
      unusedLow: { type: u1, value: 0 }
      endStream: { type: bit, doc: "Whether the sender has no more to send in this stream." }

  AckFlags:
    doc: The flags of Settings and Ping.
    struct:
      unusedHigh: { type: u7, value: 0 }
      ack: { type: bit, doc: "Whether the frame answers one of the peer." }

  PromiseFlags:
    doc: The flags of PushPromise.
    struct:
      unusedHigh: { type: u4, value: 0 }
      padded: { type: bit, doc: "Whether the frame has padding." }
      endHeaders: { type: bit, doc: "Whether the field block ends in this frame." }
      unusedLow: { type: u2, value: 0 }

  BlockFlags:
    doc: The flags of Continuation.
    struct:
      unusedHigh: { type: u5, value: 0 }
      endHeaders: { type: bit, doc: "Whether the field block ends in this frame." }
      unusedLow: { type: u2, value: 0 }

  PadLength: { type: u8, unit: bytes, example: 0, doc: "So many bytes at the end of the frame are padding." }
  FieldBlock: { type: bytes<rest>, example: { hex: 82 86 84 }, doc: "Header fields or a part of them, in HPACK." }

  Dependency:
    doc: The priority of a stream. RFC 9113 deprecates it.
    struct:
      exclusive: { type: bit, doc: "Whether the stream becomes the only one that depends on the other." }
      dependsOn: { type: u31, example: 0, doc: "The stream that comes first." }
      weight: { type: u8, example: 15, doc: "One less than the share of the stream among its siblings." }

  ErrorCode:
    doc: Why a stream or a connection ends.
    enum: u32
    unknown: keep
    values:
      NoError: { tag: 0, doc: "Nothing has failed." }
      ProtocolError: { tag: 1, doc: "The peer has broken a rule." }
      InternalError: { tag: 2, doc: "The sender has failed." }
      FlowControlError: { tag: 3, doc: "The peer has not kept to the window." }
      SettingsTimeout: { tag: 4, doc: "Settings were not acknowledged in time." }
      StreamClosed: { tag: 5, doc: "A frame has come after the end of its stream." }
      FrameSizeError: { tag: 6, doc: "A frame had a wrong size." }
      RefusedStream: { tag: 7, doc: "The request was not processed, and can be sent again." }
      Cancel: { tag: 8, doc: "The sender does not need the stream any more." }
      CompressionError: { tag: 9, doc: "The state of HPACK is lost." }
      ConnectError: { tag: 10, doc: "The tunnel of a CONNECT has broken." }
      EnhanceYourCalm: { tag: 11, doc: "The peer causes too much load." }
      InadequateSecurity: { tag: 12, doc: "The transport is not secure enough." }
      Http11Required: { tag: 13, doc: "The request must be sent with HTTP/1.1." }

  SettingName:
    doc: What a setting decides.
    enum: u16
    unknown: keep
    values:
      HeaderTableSize: { tag: 1, doc: "The most bytes in the table of HPACK." }
      EnablePush: { tag: 2, doc: "1 if the server may push, 0 if not." }
      MaxConcurrentStreams: { tag: 3, doc: "How many streams the peer may have open." }
      InitialWindowSize: { tag: 4, doc: "The bytes that the peer may send in a new stream." }
      MaxFrameSize: { tag: 5, doc: "The most bytes after the header of a frame." }
      MaxHeaderListSize: { tag: 6, doc: "The most bytes of header fields." }
      EnableConnectProtocol: { tag: 8, doc: "1 if CONNECT may name a protocol, as in RFC 8441." }
      NoRfc7540Priorities: { tag: 9, doc: "1 if the sender ignores priorities, as in RFC 9218." }

  Setting:
    doc: A limit or a choice of the sender.
    struct:
      name: SettingName
      value: { type: u32, example: 4096, doc: "The name says what it means." }

messages:
  frame:
    Data:
      tag: 0
      doc: Carries a part of the content of a request or a response.
      fields:
        padLength: { type: PadLength, when: padded }
        data: { type: bytes<rest>, example: hello, doc: "The content, and then the padding." }

    Headers:
      tag: 1
      doc: Opens a stream, or carries the header fields of a response, or trailers.
      fields:
        padLength: { type: PadLength, when: padded }
        priority: { type: Dependency, when: prioritized }
        fieldBlock: FieldBlock

    Priority: { tag: 2, doc: "Changes the priority of a stream.", fields: { priority: Dependency } }
    RstStream: { tag: 3, doc: "Ends a stream at once.", fields: { errorCode: ErrorCode } }

    Settings:
      tag: 4
      doc: Tells the settings of the sender, or acknowledges those of the peer. It is the first frame of each side.
      fields: { settings: { type: "list<rest, Setting>", doc: "An acknowledgement has none." } }

    PushPromise:
      tag: 5
      doc: Announces a response that the server sends without a request.
      fields:
        padLength: { type: PadLength, when: padded }
        reservedBit: { type: u1, value: 0 }
        promisedStreamId: { type: u31, example: 2, doc: "The stream of that response." }
        fieldBlock: FieldBlock

    Ping:
      tag: 6
      doc: Asks whether the peer is still there, or answers that.
      fields:
        opaqueData: { type: "bytes[8]", example: { hex: 01 02 03 04 05 06 07 08 }, doc: "The answer repeats it." }

    GoAway:
      tag: 7
      doc: Says that the sender takes no more streams.
      fields:
        reservedBit: { type: u1, value: 0 }
        lastStreamId: { type: u31, example: 1, doc: "Later streams of the peer were not processed." }
        errorCode: ErrorCode
        debugData: { type: bytes<rest>, example: bye, doc: "Any bytes that help to find a fault." }

    WindowUpdate:
      tag: 8
      doc: Lets the peer send more Data.
      fields:
        reservedBit: { type: u1, value: 0 }
        increment: { type: u31, unit: bytes, range: 1.., example: 65535, doc: "How much more." }

    Continuation: { tag: 9, doc: "Carries the next part of a field block.", fields: { fieldBlock: FieldBlock } }
    Unlisted: { unknown: keep, doc: "An extension. A peer that does not know it ignores it." }

  preface:
    Preface: { doc: "The first bytes of a client." }
