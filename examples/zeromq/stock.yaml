# yaml-language-server: $schema=../../schema/meta-schema.json

protocol: stock
doc: Clients take items from a stock.

frame: { version: u8, tag: u8 }

types:
  Id: { type: u16, example: 1, doc: "Pairs a request with its answer." }
  Item: { type: string<u8>, example: rope, doc: "The name of an item." }
  Count: { type: u16, example: 3, doc: "A number of items." }

messages:
  request:
    Take: { tag: 1, doc: "Takes items.", fields: { id: Id, item: Item, count: Count } }

  response:
    Taken: { tag: 1, doc: "The items are taken.", fields: { id: Id, left: Count } }
    TooFew: { tag: 2, doc: "Nothing is taken.", fields: { id: Id, missing: Count } }

flows:
  take: { ask: Take, answer: [Taken], refusal: [TooFew], match: id }
