# yaml-merge-conflict.yaml:6:1 S001 yaml: a merge conflict begins here
#   |
# 6 | <<<<<<< HEAD
#   | ^^^^^^^^^^^^ resolve it, and remove the lines <<<<<<<, ======= and >>>>>>>
protocol: s
<<<<<<< HEAD
doc: S.
=======
doc: T.
>>>>>>> other
versions:
  1: { status: draft, packing: byte, doc: "One." }
frame: { version: u8, tag: u8 }
types: {}
messages:
  a:
    Zoom:
      tag: 1
      doc: Z.
      fields:
        more: { type: u8, example: 1, doc: "M." }
