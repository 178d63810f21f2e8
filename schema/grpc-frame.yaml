# yaml-language-server: $schema=./meta-schema.json
#
# The watchdog's thread writes to etcd without a gRPC library, so its requests are framed in advance.

protocol: grpcframe
doc: The envelope of a gRPC message in the body of an HTTP/2 request.

versions:
  1: { status: frozen, packing: byte, doc: "The only format." }

frame:
  tag: u8
  byteOrder: big
  maxSize: 1MiB
  trailing: reject

messages:
  frame:
    Uncompressed:
      tag: 0
      doc: A message without compression.
      fields:
        message: { type: bytes<u32>, example: hello, doc: "The message, as Protocol Buffers encode it." }
