package runtime;

import runtime.WireException.Code;

/** Cuts a stream at delimiters, and adds and removes the escapes of SLIP, HDLC and COBS. */
final class WireLine implements WireCutter {
  enum Kind {
    SLIP,
    HDLC,
    COBS,
    DELIMITER
  }

  private final Kind kind;
  private final byte[] delimiter;
  private final byte[] escaped;

  /** The byte that begins an escape. */
  private final int lead;

  /** No delimiter begins in the queue before this offset in the stream. */
  private long searched;

  /** The index of the first delimiter in the queue, or -1. */
  private int end;

  private boolean isTooLarge;

  WireLine(Kind kind, byte[] delimiter, byte[] escaped) {
    this.kind = kind;
    this.delimiter = delimiter;
    this.escaped = escaped;
    lead = kind == Kind.HDLC ? 0x7d : 0xdb;
  }

  @Override
  public byte[] peek(WireQueue queue, int maxSize) {
    int length = search(queue);
    while (end >= 0 && (queue.isOverlong || end == 0 && kind != Kind.DELIMITER)) {
      queue.isOverlong = false;
      queue.drop(end + delimiter.length);
      length = search(queue);
    }
    // No escape takes more than two bytes for one.
    isTooLarge = !queue.isOverlong && length > 2L * maxSize;
    byte[] frame = end < 0 || isTooLarge ? null : unescape(queue.copy(end));
    if (isTooLarge || frame != null && frame.length > maxSize) {
      throw WireErrors.frameTooLarge("has more bytes than maxSize, which is " + maxSize);
    }
    if (queue.isOverlong) {
      queue.drop(length);
    }
    if (frame == null && queue.isEnded && (queue.isOverlong || queue.size() > 0)) {
      throw error(Code.ERR_WIRE_TRUNCATED, 0, "needs a delimiter, but the stream ends");
    }
    return frame;
  }

  @Override
  public void pass(WireQueue queue) {
    if (end >= 0) {
      queue.drop(end + delimiter.length);
    } else if (isTooLarge) {
      queue.isOverlong = true;
    }
  }

  /** Returns how many bytes are known to come before the first delimiter. */
  private int search(WireQueue queue) {
    end = queue.indexOf(delimiter, (int) Math.max(0, searched - queue.position()));
    int length = end >= 0 ? end : Math.max(0, queue.size() - delimiter.length + 1);
    searched = queue.position() + length;
    return length;
  }

  private byte[] unescape(byte[] piece) {
    if (kind == Kind.DELIMITER) {
      return piece;
    }
    WireWriter out = new WireWriter();
    for (int at = 0; at < piece.length; ) {
      int next = WireBytes.u8(piece, at);
      if (kind == Kind.COBS) {
        if (next > piece.length - at) {
          throw error(Code.ERR_WIRE_TRUNCATED, at, "ends within a block of COBS");
        }
        out.bytes(WireBytes.slice(piece, at + 1, at + next));
        at += next;
        if (next < 0xff && at < piece.length) {
          out.u8(0);
        }
      } else {
        out.u8(next == lead ? escapeAt(piece, at) : next);
        at += next == lead ? 2 : 1;
      }
    }
    return out.finish();
  }

  private int escapeAt(byte[] piece, int at) {
    if (at + 1 == piece.length) {
      throw error(Code.ERR_WIRE_TRUNCATED, at, "ends within an escape");
    }
    int code = WireBytes.u8(piece, at + 1);
    if (kind == Kind.HDLC) {
      return code ^ 0x20;
    }
    if (code != 0xdc && code != 0xdd) {
      throw error(Code.ERR_WIRE_OUT_OF_RANGE, at, "has the escape db %02x, expected db dc or db dd".formatted(code));
    }
    return code == 0xdc ? 0xc0 : 0xdb;
  }

  /** Returns the bytes that carry a frame on the line. */
  byte[] carry(byte[] frame) {
    WireWriter out = new WireWriter();
    switch (kind) {
      case DELIMITER -> out.bytes(frame);
      case COBS -> writeBlocks(out, frame);
      default -> writeEscaped(out, frame);
    }
    out.bytes(delimiter);
    for (int at = 0; kind == Kind.DELIMITER && at < frame.length; at++) {
      if (WireBytes.hasBytes(out.array(), at, delimiter)) {
        throw error(Code.ERR_WIRE_INVALID_VALUE, at, "contains the delimiter of its line");
      }
    }
    return out.finish();
  }

  private static void writeBlocks(WireWriter out, byte[] frame) {
    int block = 0;
    out.u8(0);
    for (int at = 0; at < frame.length; at++) {
      if (frame[at] != 0) {
        out.u8(frame[at]);
      }
      if (frame[at] == 0 || out.size() - block == 0xff && at + 1 < frame.length) {
        out.unsignedAt(block, out.size() - block, 1);
        block = out.size();
        out.u8(0);
      }
    }
    out.unsignedAt(block, out.size() - block, 1);
  }

  private void writeEscaped(WireWriter out, byte[] frame) {
    if (frame.length == 0) {
      throw error(Code.ERR_WIRE_INVALID_VALUE, 0, "is empty, which readers take for an idle line");
    }
    out.bytes(delimiter);
    for (byte part : frame) {
      int code = part & 0xff;
      if (part == delimiter[0] || code == lead || WireBytes.hasByte(escaped, code)) {
        out.u8(lead);
        code = kind == Kind.HDLC ? code ^ 0x20 : code == lead ? 0xdd : 0xdc;
      }
      out.u8(code);
    }
  }

  private static WireException error(Code code, int at, String problem) {
    return new WireException(code, "frame", at, problem);
  }
}
