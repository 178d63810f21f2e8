# yaml-language-server: $schema=../meta-schema.json
#
# The binary protocol of memcached: https://github.com/memcached/memcached/blob/master/doc/protocol-binary.xml
#
# Covers: the commands for values, statistics and SASL. Others are kept as `Unlisted`. A key can have any bytes: a byte b that
# is not UTF-8 becomes the character U+10FE00 + b. Does not cover: the text and meta protocols.
#
# Commands with the same layout are one message, whose opcode says which command it is. The names of quiet commands end with
# Q. The server answers them only if something is unusual, so a client can send many of them and wait for the answer to the
# last command alone.

protocol: memcached
doc: >
  The binary protocol of memcached, a cache that keeps values by key. A client sends requests, and the server answers
  them in the same order.

frame:
  maxSize: 2MiB
  heads:
    request:
      magic: { type: u8, value: 0x80, doc: "A request." }
      opcode: { type: tag<u8>, doc: "The command." }
      keyLength: u16
      extrasLength: { type: u8, doc: "The length of the extras, which are fields of a fixed size." }
      dataType: { type: u8, value: 0, doc: "Reserved." }
      vbucketId: { type: u16, example: 0, doc: "Which part of the keys the client means, if servers share them." }
      totalBodyLength: { type: length<u32-12>, doc: "The bytes of extras, key and value." }
      opaque: { type: u32, example: 7, doc: "The response repeats it." }
      cas: { type: u64, example: 0, doc: "The version of the value that may be changed. 0 is any." }
    response:
      magic: { type: u8, value: 0x81, doc: "A response." }
      opcode: { type: tag<u8>, doc: "The command." }
      keyLength: u16
      extrasLength: { type: u8, doc: "The length of the extras, which are fields of a fixed size." }
      dataType: { type: u8, value: 0, doc: "Reserved." }
      status: Status
      totalBodyLength: { type: length<u32-12>, doc: "The bytes of extras, key and value." }
      opaque: { type: u32, example: 7, doc: "That of the request." }
      cas: { type: u64, example: 1, doc: "The version of the value." }

types:
  Status:
    doc: Whether a command has succeeded.
    enum: u16
    unknown: keep
    values:
      Ok: { tag: 0x00, doc: "The command has succeeded." }
      KeyNotFound: { tag: 0x01, doc: "There is no such key." }
      KeyExists: { tag: 0x02, doc: "The key exists, or its value has another version." }
      ValueTooLarge: { tag: 0x03, doc: "The value is too long." }
      InvalidArguments: { tag: 0x04, doc: "The request is not well-formed." }
      NotStored: { tag: 0x05, doc: "The value was not stored." }
      NotANumber: { tag: 0x06, doc: "The value is no number, so nothing can be added to it." }
      WrongServer: { tag: 0x07, doc: "Another server has this part of the keys." }
      AuthenticationError: { tag: 0x20, doc: "The client must prove who it is." }
      AuthenticationContinue: { tag: 0x21, doc: "The authentication needs another step." }
      UnknownCommand: { tag: 0x81, doc: "The server does not know the command." }
      OutOfMemory: { tag: 0x82, doc: "The server has no memory left." }
      Busy: { tag: 0x85, doc: "The server has too much to do." }
      TemporaryFailure: { tag: 0x86, doc: "The server has failed for now. The client can try again." }

  Expiration:
    type: u32
    unit: s
    example: 3600
    doc: How long the server may keep a value. 0 is for ever, and more than 30 days is a time since 1970.

  StoreExtras:
    doc: What belongs to a value.
    struct:
      flags: { type: u32, example: 0, doc: "The clients' own notes, such as the format. Get returns them." }
      expiration: Expiration

  CountExtras:
    doc: How to count.
    struct:
      delta: { type: u64, example: 1, doc: "How much to add or subtract." }
      initial: { type: u64, example: 0, doc: "The value if there is none yet." }
      expiration:
        type: Expiration
        doc: How long to keep it. With the greatest number a missing value is an error.

messages:
  request:
    Get:
      tag: [0, 9, 12, 13]
      doc: "Reads a value: Get 0, GetQ 9. GetK 12 and GetKQ 13 have the key in the response."
      fields:
        key:
          type: string<keyLength>
          encoding: utf-8-escaped
          length: 1..250
          example: "user:17"
          doc: Names the value, without spaces.

    Store:
      tag: [1, 2, 3, 17, 18, 19]
      doc: "Stores a value: Set 1, Add 2 for new keys, Replace 3 for old ones; SetQ 17, AddQ 18, ReplaceQ 19."
      fields:
        extras: { type: "sized<extrasLength, StoreExtras>", inline: true }
        key:
          type: string<keyLength>
          encoding: utf-8-escaped
          length: 1..250
          example: "user:17"
          doc: Names the value, without spaces.
        value: { type: bytes<rest>, example: hello, doc: "Any bytes. The server does not look inside." }

    Delete:
      tag: [4, 20]
      doc: "Removes a value: Delete 4, DeleteQ 20."
      fields:
        key:
          type: string<keyLength>
          encoding: utf-8-escaped
          length: 1..250
          example: "user:17"
          doc: Names the value, without spaces.

    Count:
      tag: [5, 6, 21, 22]
      doc: "Changes a number: Increment 5, Decrement 6, IncrementQ 21, DecrementQ 22."
      fields:
        extras: { type: "sized<extrasLength, CountExtras>", inline: true }
        key:
          type: string<keyLength>
          encoding: utf-8-escaped
          length: 1..250
          example: visits
          doc: Names the value, without spaces.

    Quit: { tag: [7, 23], doc: "Ends the connection: Quit 7, QuitQ 23." }

    Flush:
      tag: [8, 24]
      doc: "Removes all values: Flush 8, FlushQ 24."
      fields:
        expiration:
          type: sized<extrasLength, Expiration>
          when: rest
          example: 0
          doc: When to do so. Without it the server does it now.

    NoOp: { tag: 10, doc: "Does nothing. Its answer shows that all commands before it are done." }
    Version: { tag: 11, doc: "Asks for the version of the server." }

    Append:
      tag: [14, 15, 25, 26]
      doc: "Adds bytes to a value: Append 14, Prepend 15, AppendQ 25, PrependQ 26."
      fields:
        key:
          type: string<keyLength>
          encoding: utf-8-escaped
          length: 1..250
          example: "user:17"
          doc: Names the value, without spaces.
        value: { type: bytes<rest>, example: "!", doc: "The bytes." }

    Stat:
      tag: 16
      doc: Asks for statistics. The server sends a response for each figure, and an empty one at the end.
      fields:
        key:
          type: string<keyLength>
          encoding: utf-8-escaped
          length: ..250
          example: settings
          doc: Which ones. Empty means the usual ones.

    Touch:
      tag: [28, 29, 30]
      doc: "Changes how long a value is kept: Touch 28. GetAndTouch 29 and GetAndTouchQ 30 read it too."
      fields:
        expiration: { type: "sized<extrasLength, Expiration>", doc: "How long to keep the value from now on." }
        key:
          type: string<keyLength>
          encoding: utf-8-escaped
          length: 1..250
          example: "user:17"
          doc: Names the value, without spaces.

    SaslListMechanisms: { tag: 32, doc: "Asks how clients can prove who they are." }

    SaslAuthenticate:
      tag: [33, 34]
      doc: "Proves who the client is: Authenticate 33, and Step 34 if the mechanism needs more."
      fields:
        mechanism:
          type: string<keyLength>
          encoding: utf-8-escaped
          length: 1..250
          example: PLAIN
          doc: One of those that the server lists.
        data: { type: bytes<rest>, example: { hex: 00 61 6e 6e 00 73 }, doc: "What the mechanism says." }

    Unlisted: { unknown: keep, doc: "Another command. A server that lacks it answers with the status UnknownCommand." }

  response:
    Get:
      tag: [0, 9, 29, 30]
      doc: Answers Get, GetQ, GetAndTouch and GetAndTouchQ.
      fields:
        flags:
          type: "sized<extrasLength, u32>"
          when: status=Ok
          example: 0
          doc: What the client has stored with the value.
        value: { type: bytes<rest>, example: hello, doc: "The value, or a text that explains the status." }

    GetWithKey:
      tag: [12, 13]
      doc: Answers GetK and GetKQ.
      fields:
        flags:
          type: "sized<extrasLength, u32>"
          when: status=Ok
          example: 0
          doc: What the client has stored with the value.
        key:
          type: string<keyLength>
          encoding: utf-8-escaped
          example: "user:17"
          doc: Names the value, without spaces.
        value: { type: bytes<rest>, example: hello, doc: "The value, or a text that explains the status." }

    Count:
      tag: [5, 6, 21, 22]
      doc: Answers Increment and Decrement.
      fields:
        counter: { type: u64, when: status=Ok, example: 18, doc: "The new value." }
        explanation: { type: string<rest>, when: status!=Ok, example: Not found, doc: "Explains the status." }

    Done:
      tag: [1, 2, 3, 4, 7, 8, 10, 14, 15, 17, 18, 19, 20, 23, 24, 25, 26, 28]
      doc: Answers the commands that have no result.
      fields:
        flags:
          type: "sized<extrasLength, u32>"
          when: extrasLength
          example: 0
          doc: What the client has stored with the value. The answer to a successful Touch has it.
        explanation: { type: string<rest>, example: "", doc: "Explains the status if it is not Ok." }

    Version:
      tag: 11
      doc: Answers Version.
      fields: { version: { type: string<rest>, example: 1.6.38, doc: "The version of the server." } }

    Stat:
      tag: 16
      doc: A figure.
      fields:
        key:
          type: string<keyLength>
          encoding: utf-8-escaped
          example: curr_items
          doc: What it is about. Empty in the last response.
        value: { type: string<rest>, example: "12", doc: "The figure." }

    Sasl:
      tag: [32, 33, 34]
      doc: Answers the commands of SASL.
      fields: { data: { type: bytes<rest>, example: PLAIN, doc: "The mechanisms, or what the mechanism says." } }

    Unlisted: { unknown: keep, doc: "Answers another command." }
