# yaml-indented-like-none.yaml:9:3 S001 yaml: the indentation of this line matches no enclosing level
#   |
# 9 |   2: { status: draft, packing: byte, doc: "Second." }
#   |   ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^ keys of one mapping start in the same column

protocol: bad
versions:
    1: { status: draft, packing: byte, doc: "First." }
  2: { status: draft, packing: byte, doc: "Second." }
