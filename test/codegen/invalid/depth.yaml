# depth.yaml:34:11 A003 depth: Flat does not contain itself
#    |
# 34 |   Flat: { depth: 2, doc: "Does not nest.", struct: { isSet: { type: bool, doc: "A flag." } } }
#    |           ^^^^^ remove depth
#
# depth.yaml:35:14 A003 depth: every Endless contains another one, so no value is finite
#    |
# 35 |   Endless: { depth: 2, doc: "Never ends.", struct: { isSet: { type: bool, doc: "A flag." }, next: Endless } }
#    |              ^^^^^ let a list be empty, a field absent, or add a case
#
# depth.yaml:36:24 A003 depth: Named is only an alias
#    |
# 36 |   Named: { type: Node, depth: 2, doc: "Only a name." }
#    |                        ^^^^^ give depth to the struct, union, list or map that it names
#
# depth.yaml:39:28 A003 depth: the type in it has a depth
#    |
# 39 |   Lists: { type: "list<u8, null<0xff, Lists>>", depth: 2, doc: "Is taken apart." }
#    |                            ^^^^^^^^^^^^^^^^^ write null<n, T> in that type itself
#
# depth.yaml:40:12 A003 depth: 4 types nest 100 times, too deep for the stack
#    |
# 40 |   First: { depth: 100, doc: "One of four.", struct: { next: Second? } }
#    |            ^^^^^ their depths together are at most 75
#
# depth.yaml:49:75 A003 depth: Tree has a depth, so it cannot be inlined
#    |
# 49 |       fields: { flat: Flat, endless: Endless, named: Named, tree: { type: Tree, inline: true }, lists: Lists, first: First }
#    |                                                                           ^^^^ leave inline out
protocol: bad
doc: Depths that limit nothing, or too little.
frame: { tag: u8 }
types:
  Flat: { depth: 2, doc: "Does not nest.", struct: { isSet: { type: bool, doc: "A flag." } } }
  Endless: { depth: 2, doc: "Never ends.", struct: { isSet: { type: bool, doc: "A flag." }, next: Endless } }
  Named: { type: Node, depth: 2, doc: "Only a name." }
  Node: { doc: "Has a name as its next.", struct: { next: Named? } }
  Tree: { depth: 2, doc: "Is inlined.", struct: { left: Tree? } }
  Lists: { type: "list<u8, null<0xff, Lists>>", depth: 2, doc: "Is taken apart." }
  First: { depth: 100, doc: "One of four.", struct: { next: Second? } }
  Second: { doc: "One of four.", struct: { next: Third } }
  Third: { doc: "One of four.", struct: { next: Fourth } }
  Fourth: { doc: "One of four.", struct: { next: First } }
messages:
  client:
    Ask:
      tag: 1
      doc: Asks.
      fields: { flat: Flat, endless: Endless, named: Named, tree: { type: Tree, inline: true }, lists: Lists, first: First }
