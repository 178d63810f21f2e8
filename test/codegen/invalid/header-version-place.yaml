# header-version-place.yaml:7:32 V007 version on the wire: "version" has no fixed place in Get, or begins inside a byte and ends in the next
#   |
# 7 |   header: { size: length<v32>, version: version<u8>, kind: tag<u8> }
#   |                                ^^^^^^^ put it first, or after fields that have the same size in all frames of all versions
protocol: bad
frame:
  header: { size: length<v32>, version: version<u8>, kind: tag<u8> }
messages:
  client:
    Get: { tag: 1 }
