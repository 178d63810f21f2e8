# recursion.yaml:32:27 A002 recursion: Tree contains itself
#    |
# 32 |   Tree: { struct: { left: Tree?, right: "list<u8, Tree>" }, doc: "A tree." }
#    |                           ^^^^ say how deep it may nest: add depth: 16 to Tree
#
# recursion.yaml:32:34 L002 missing doc: "right" has no doc, only the type list<u8, Tree>
#    |
# 32 |   Tree: { struct: { left: Tree?, right: "list<u8, Tree>" }, doc: "A tree." }
#    |                                  ^^^^^ add a doc, or give the type a name that has one
#
# recursion.yaml:34:27 A002 recursion: Loop contains itself: Loop → Pool → Loop
#    |
# 34 |   Pool: { struct: { loop: Loop }, doc: "A pool." }
#    |                           ^^^^ say how deep it may nest: add depth: 16 to Loop
#
# recursion.yaml:35:17 A002 recursion: Self contains itself
#    |
# 35 |   Self: { type: Self, example: 1, doc: "Itself." }
#    |                 ^^^^ say how deep it may nest: add depth: 16 to Self
#
# recursion.yaml:36:27 A002 recursion: Box contains itself
#    |
# 36 |   Box: { type: "sized<u8, Box>", example: 1, doc: "Itself in a length." }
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
