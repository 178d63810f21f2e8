protocol: ends
doc: Ranges beside rounded scales.
frame: { tag: u8 }
messages:
  up:
    Levels:
      tag: 1
      doc: Only the first two lose an end.
      fields:
        rounded: { type: u8, scale: 0.392157, range: 0..100, example: 50, doc: Raw 255 is outside. }
        falling: { type: u8, scale: -0.392157, range: -100..0, example: -50, doc: Raw 255 is outside. }
        exact: { type: u8, scale: 100/255, range: 1..100, example: 50, doc: Both ends can be written. }
        beyond: { type: u8, scale: 0.5, range: 1..127.9, example: 50, doc: The type ends first. }
# ---
# range-end.yaml:10:54 warning L024 range: 100 is refused, because it rounds to 100.000035 (raw 255); the range ends at 99.607878
#    |
# 10 |         rounded: { type: u8, scale: 0.392157, range: 0..100, example: 50, doc: Raw 255 is outside. }
#    |                                                      ^^^^^^ write 100.000035 or 99.607878 as this end, or give the scale as an exact fraction
#
# range-end.yaml:11:55 warning L024 range: -100 is refused, because it rounds to -100.000035 (raw 255); the range ends at -99.607878
#    |
# 11 |         falling: { type: u8, scale: -0.392157, range: -100..0, example: -50, doc: Raw 255 is outside. }
#    |                                                       ^^^^^^^ write -100.000035 or -99.607878 as this end, or give the scale as an exact fraction
