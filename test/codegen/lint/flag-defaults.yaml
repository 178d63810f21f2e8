protocol: shop
doc: A shop.
versions:
  1: { status: draft, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
frame: { version: u8, tag: u8 }
types:
  Cell: { type: u8, example: 2, doc: "A number." }
messages:
  client:
    Replaced:
      tag: 1
      doc: No field of the flag is in both versions.
      fields:
        isOn: { type: bool, doc: "Whether it shines." }
        percent: { type: Cell, when: isOn, removed: 2, default: null }
        level: { type: Cell, when: isOn, since: 2, default: 100 }
    Joined:
      tag: 2
      doc: An old field shows the flag.
      fields:
        isOn: { type: bool, doc: "Whether it shines." }
        percent: { type: Cell, when: isOn }
        level: { type: Cell, when: isOn, since: 2, default: 100 }
    Kept:
      tag: 3
      doc: The flag is part of the message.
      fields:
        isOn: { type: bool, doc: "Whether it shines." }
        level: { type: Cell, when: isOn=true, since: 2, default: 100 }
# ---
# flag-defaults.yaml:17:61 warning L029 default of a flag: the default of "level" sets "isOn" in a message of a version without "level"
#    |
# 17 |         level: { type: Cell, when: isOn, since: 2, default: 100 }
#    |                                                             ^^^ write default: null, or when: isOn=true at all of its fields to keep it in the message
