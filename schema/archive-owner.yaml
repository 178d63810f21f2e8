# yaml-language-server: $schema=./meta-schema.json
#
# runtime/operations/archive/README.md says how the record changes.

protocol: hawserowner
doc: >
  The record of which store is the service, in the folder `owner` of an archive. Its frame is the uncompressed body of a
  `Plain` file of hawserarchive, also in an encrypted archive, because it must outlive a change of the key.

versions: { 1: { status: frozen, packing: byte, doc: "The first format." } }

frame:
  byteOrder: big
  maxSize: 1MiB
  trailing: reject
  heads:
    owner:
      format: { type: u8, value: 1, doc: "The version of this schema." }
      tag: { type: tag<u8>, doc: "The kind of message." }

messages:
  owner:
    Owner:
      tag: 1
      doc: Only this store of this deployment may write to the archive.
      fields:
        deployment: { type: string<u8>, example: shop/production, doc: "The setting BACKUP_OWNER." }
        storeId: { type: uuid, example: 3f0c1a52-7d1e-4b7a-9c55-0e2b6f1d8a90, doc: "Its copies have it too." }
        index: { type: u53, example: 12, doc: "An entry that the store has." }
        epoch: { type: u53, example: 81985529216486, doc: "The epoch of that entry." }
        restoreIndex:
          type: u53?
          example: 0
          doc: The entry at which the store was last restored, or 0. Absent if its leader has yet to write that entry.
        restoredEpoch:
          type: u53?
          example: 81985529216486
          doc: >-
            If a restore from this archive wrote the record, the epoch of its last archived entry, which precedes
            `index`.
        deposed:
          type: "list<u16, string<u8>>"
          example: [0123456789ab]
          doc: The last writers of the histories that were live when the store took over.
        atUnixMs: { type: i53, unit: ms, example: 1767225600000, doc: "When the record was written, for messages." }
        nonce: { type: u53, example: 7, doc: "A random number, by which a writer recognizes its record." }
