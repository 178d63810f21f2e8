# yaml-language-server: $schema=./meta-schema.json
#
# The file last-answered in the data directory of a single server. runtime/operations/watchdog/README.md says when it is written.

protocol: hawseranswered
doc: Tells a single server's next process which entries it must not skip, and what their callers were told.

versions: { 1: { status: frozen, packing: byte, doc: "The first format." } }

frame:
  version: u8
  tag: u8
  byteOrder: big
  maxSize: 1MiB
  # The file is overwritten in place, so the end of a longer record can remain.
  trailing: ignore

types:
  LogIndex: { type: u53, example: 7, doc: "An entry of the log, as the replicated state counts." }

messages:
  answered:
    LastAnswered:
      tag: 1
      doc: Callers may have seen the outcomes of all entries up to this one.
      fields:
        index: LogIndex
        refusedEntries: { type: "list<u32, LogIndex>", doc: "For these entries, that outcome was a refusal." }
        epoch:
          type: u53?
          example: 5
          doc: The entry's epoch. After a restore, another entry can have the same index.
        uncheckedDigest:
          type: u32
          example: 3735928559
          doc: The sum of the digests that no check in the log covered after this entry, modulo 2^32.
