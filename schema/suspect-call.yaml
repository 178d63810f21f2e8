# yaml-language-server: $schema=./meta-schema.json
#
# The file call-suspect in the data directory of a single server. runtime/operations/watchdog/README.md says when it is written.

protocol: hawsersuspect
doc: Tells a single server's next process of a call that has lasted, but that gets another chance.

versions: { 1: { status: frozen, packing: byte, doc: "The first format." } }

frame:
  version: u8
  tag: u8
  byteOrder: big
  trailing: reject

messages:
  suspect:
    SuspectCall:
      tag: 1
      doc: >-
        This call was running, and nobody had got an answer from its entry or from later ones. The next process runs it
        again, and marks it as stuck if it reaches its limit.
      fields:
        inode:
          type: u64
          example: 7
          doc: Ignored. Release 0.5.0 wrote that of the file with this record.
        handler: { type: string<u16>, example: commands.Pay, doc: "The handler's place in the service's code." }
        index: { type: u53, example: 7, doc: "The call's entry of the log." }
        id: { type: u53, example: 17, doc: "The id of the state machine's call." }
        epoch: { type: u53, example: 81985529216486, doc: "The random number of the leadership that made the entry." }
