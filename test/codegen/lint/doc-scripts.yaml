protocol: scripts
doc: "这是一个协议。"
versions:
  1: { status: draft, packing: byte, doc: "最初の版です。" }
frame: { version: u8, tag: u8 }
types:
  Hindi: { type: u32, example: 7, doc: "यह एक संख्या है।" }
  Arabic: { type: u32, example: 7, doc: "هل هذا رقم؟" }
  Georgian: { type: u32, example: 7, doc: "ეს არის რიცხვი." }
  Thai: { type: u32, example: 7, doc: "นี่คือตัวเลข" }
  Quoted: { type: u32, example: 7, doc: "「これは数です。」" }
  Unended: { type: u32, example: 7, doc: "これは数です" }
messages:
  client:
    Ask: { tag: 1, doc: "Ask.", fields: { a: Hindi, b: Arabic, c: Georgian, d: Thai, e: Quoted, f: Unended } }
# ---
# doc-scripts.yaml:12:42 warning L010 doc: a doc should end like a sentence
#    |
# 12 |   Unended: { type: u32, example: 7, doc: "これは数です" }
#    |                                          ^^^^^^^^^^^^^^ end it with a full stop
#
# doc-scripts.yaml:15:25 warning L011 doc: this doc only repeats the name "Ask"
#    |
# 15 |     Ask: { tag: 1, doc: "Ask.", fields: { a: Hindi, b: Arabic, c: Georgian, d: Thai, e: Quoted, f: Unended } }
#    |                         ^^^^^^ describe its purpose, the meaning of its values, or their source
