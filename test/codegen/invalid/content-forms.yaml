# content-forms.yaml:61:29 P012 form: encoding is for a string, not for u8
#    |
# 61 |         number: { type: u8, encoding: latin1, example: 1, doc: "No text." }
#    |                             ^^^^^^^^ write it beside the string itself, in a named type if that is a part of another type
#
# content-forms.yaml:62:35 P012 form: 3 bytes are not a whole number of code units
#    |
# 62 |         odd: { type: "string[3]", encoding: utf-16le, example: a, doc: "Has half a code unit." }
#    |                                   ^^^^^^^^ string[n] counts bytes, two for each
#
# content-forms.yaml:63:62 E002 value: "€" has a character that latin1 lacks
#    |
# 63 |         euro: { type: string<u8>, encoding: latin1, example: "€", doc: "Has no such character." }
#    |                                                              ^^^ change the value, or the encoding
#
# content-forms.yaml:64:77 E003 value: a length of 4 breaks the constraint length: ..3
#    |
# 64 |         long: { type: string<u8>, encoding: utf-16be, length: ..3, example: ab, doc: "Takes four bytes." }
#    |                                                                             ^^ change the value, or the constraint
#
# content-forms.yaml:65:54 P012 form: a constant in latin1 must have the bytes of ASCII
#    |
# 65 |         mark: { type: "string[1]", encoding: latin1, value: é }
#    |                                                      ^^^^^ write bytes[n] with value: { hex: "…" }
#
# content-forms.yaml:65:61 E003 value: 2 bytes do not fit string[1]
#    |
# 65 |         mark: { type: "string[1]", encoding: latin1, value: é }
#    |                                                             ^ the most is 1
#
# content-forms.yaml:66:26 P012 form: padding is for align<2> and above, not for u8
#    |
# 66 |         gap: { type: u8, padding: keep, example: 0, doc: "No padding." }
#    |                          ^^^^^^^ remove it
#
# content-forms.yaml:67:42 P012 form: Open has no fixed size, so decoders cannot tell how many zeros are missing
#    |
# 67 |         open: { type: "sized<u8, Open>", trailingZeros: omit, doc: "Of no fixed size." }
#    |                                          ^^^^^^^^^^^^^ use numbers, bytes[n], string[n] and list[n, T]
#
# content-forms.yaml:68:28 P012 form: trailingZeros is for sized<L, T>
#    |
# 68 |         plain: { type: u8, trailingZeros: omit, example: 0, doc: "Has no length." }
#    |                            ^^^^^^^^^^^^^ write it beside that type itself
#
# content-forms.yaml:69:42 P012 form: bytesMin has no effect without trailingZeros
#    |
# 69 |         least: { type: "sized<u8, u16>", bytesMin: 1, example: 0, doc: "Is always whole." }
#    |                                          ^^^^^^^^ add trailingZeros: omit
protocol: bad
doc: Encodings, padding and trailing zeros where they mean nothing.
frame: { tag: u8 }
types:
  Open: { doc: "Has no fixed size.", struct: { name: { type: string<u8>, example: a, doc: "A name." } } }
messages:
  client:
    Ask:
      tag: 1
      doc: Asks.
      fields:
        number: { type: u8, encoding: latin1, example: 1, doc: "No text." }
        odd: { type: "string[3]", encoding: utf-16le, example: a, doc: "Has half a code unit." }
        euro: { type: string<u8>, encoding: latin1, example: "€", doc: "Has no such character." }
        long: { type: string<u8>, encoding: utf-16be, length: ..3, example: ab, doc: "Takes four bytes." }
        mark: { type: "string[1]", encoding: latin1, value: é }
        gap: { type: u8, padding: keep, example: 0, doc: "No padding." }
        open: { type: "sized<u8, Open>", trailingZeros: omit, doc: "Of no fixed size." }
        plain: { type: u8, trailingZeros: omit, example: 0, doc: "Has no length." }
        least: { type: "sized<u8, u16>", bytesMin: 1, example: 0, doc: "Is always whole." }
