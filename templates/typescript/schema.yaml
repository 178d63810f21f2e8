# yaml-language-server: $schema=node_modules/hawser/schema/meta-schema.json
#
# The messages between clients and servers, and the parts of the state. After a change run `npm start`. It generates
# src/generated, and the compiler shows what src/state-machine.ts lacks. node_modules/hawser/schema/README.md describes
# this language.

protocol: stock
doc: Commands and queries of a small warehouse.

versions:
  1: { status: draft, packing: byte, doc: "The first release." }

frame: { version: u8, tag: u8 }

types:
  Item: { type: string<u8>, length: 1.., example: apples, doc: "Names a kind of item." }
  Count: { type: u53, example: 5, doc: "A number of items." }

messages:
  command:
    Add:
      tag: 1
      doc: Put items into the warehouse. The result is their new number.
      fields:
        item: Item
        count: Count

  result:
    Done:
      tag: 1
      doc: The command was applied.
      fields:
        count: Count

  query:
    Read:
      tag: 1
      doc: Ask how many items there are.
      fields:
        item: Item

  queryResult:
    Stock:
      tag: 1
      doc: The number of items.
      fields:
        count: Count

  snapshot:
    Entry:
      tag: 1
      doc: One item, in a snapshot of the state.
      fields:
        item: Item
        count: Count
