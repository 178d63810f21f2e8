# recursion.yaml:27:27 A002 recursion: Tree contains itself
#    |
# 27 |   Tree: { struct: { left: Tree?, right: "list<u8, Tree>" }, doc: "A tree." }
#    |                           ^^^^ say how deep it may nest: add depth: 16 to Tree
#
# recursion.yaml:29:27 A002 recursion: Loop contains itself: Loop → Pool → Loop
#    |
# 29 |   Pool: { struct: { loop: Loop }, doc: "A pool." }
#    |                           ^^^^ say how deep it may nest: add depth: 16 to Loop
#
# recursion.yaml:30:17 A002 recursion: Self contains itself
#    |
# 30 |   Self: { type: Self, example: 1, doc: "Itself." }
#    |                 ^^^^ say how deep it may nest: add depth: 16 to Self
#
# recursion.yaml:31:27 A002 recursion: Box contains itself
#    |
# 31 |   Box: { type: "sized<u8, Box>", example: 1, doc: "Itself in a length." }
#    |                           ^^^ say how deep it may nest: add depth: 16 to Box

protocol: bad
doc: A protocol.
versions:
  1: { status: draft, packing: byte, doc: "First." }
frame: { tag: u8 }
types:
  Tree: { struct: { left: Tree?, right: "list<u8, Tree>" }, doc: "A tree." }
  Loop: { type: "list<u8, Pool>", example: [], doc: "A loop." }
  Pool: { struct: { loop: Loop }, doc: "A pool." }
  Self: { type: Self, example: 1, doc: "Itself." }
  Box: { type: "sized<u8, Box>", example: 1, doc: "Itself in a length." }
messages:
  client:
    Ping:
      tag: 1
      doc: Are you there?
      fields:
        tree: Tree
        loop: Loop
        self: Self
        box: Box
