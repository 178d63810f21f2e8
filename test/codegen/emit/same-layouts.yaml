protocol: billing
doc: Two versions with the same layout, which lack what a third one has.
versions:
  1: { status: frozen, packing: byte, doc: The first. }
  2: { status: frozen, packing: byte, doc: Like the first. }
  3: { status: draft, packing: byte, doc: Has more of each kind. }
frame: { version: u8, tag: u8 }
types:
  State:
    doc: Where an invoice stands.
    enum: u8
    values:
      Open: { tag: 1, doc: Not paid. }
      Void: { tag: 2, since: 3, doc: Taken back. }
  Payment:
    doc: How an invoice is paid.
    union: u8
    cases:
      Cash: { tag: 1, doc: On delivery. }
      Card: { tag: 2, since: 3, doc: By card. }
messages:
  any:
    Invoice:
      tag: 1
      doc: Asks for money.
      fields:
        state: State
        payment: Payment
        note: { type: u8?, since: 3, example: 1, doc: The number of a note. }
    Cancel: { tag: 2, since: 3, doc: Takes an invoice back. }
