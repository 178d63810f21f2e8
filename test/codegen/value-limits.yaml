protocol: prices
doc: Has the constraints `finite` and `characters`.

versions:
  1: { status: draft, packing: byte, doc: "The first version." }

frame: { version: u8, tag: u8 }

messages:
  one:
    Offer:
      tag: 1
      doc: An item for sale.
      fields:
        title: { type: string<u8>, characters: 1..3, example: tea, doc: "Its name." }
        price: { type: f64, finite: true, example: 1.5, doc: "What it costs." }
