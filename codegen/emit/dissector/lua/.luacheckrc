-- What Lua 5.2 and 5.4 have in common, and what Wireshark gives to a plugin.
std = "min"
read_globals = {
  "base", "ByteArray", "DESEGMENT_ONE_MORE_SEGMENT", "DissectorTable", "expert", "frametype", "ftypes", "Int64", "NSTime",
  "Pref", "Proto", "ProtoExpert", "ProtoField", "UInt64",
}
max_line_length = 125
