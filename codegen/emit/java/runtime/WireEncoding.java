package runtime;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;

/** An encoding of strings other than strict UTF-8. */
interface WireEncoding {
  /** Returns null if the bytes are not valid. */
  String text(byte[] bytes);

  /** Takes a string without lone surrogates. Returns null if the encoding lacks one of its characters. */
  byte[] bytes(String text);

  default String read(byte[] bytes, String path, int at, String name) {
    String text = text(bytes);
    if (text == null) {
      throw WireErrors.invalidText(path, at, name);
    }
    return text;
  }

  /** Extends ASCII by the characters of the bytes from 0x80 on. U+FFFD marks a byte without a character. */
  record SingleByte(String upperHalf) implements WireEncoding {
    @Override
    public String text(byte[] bytes) {
      char[] text = new char[bytes.length];
      for (int index = 0; index < text.length; index++) {
        text[index] = bytes[index] >= 0 ? (char) bytes[index] : upperHalf.charAt(bytes[index] & 0x7f);
        if (text[index] == 0xfffd) {
          return null;
        }
      }
      return new String(text);
    }

    @Override
    public byte[] bytes(String text) {
      byte[] bytes = new byte[text.length()];
      for (int index = 0; index < bytes.length; index++) {
        char unit = text.charAt(index);
        int code = unit < 0x80 ? unit : upperHalf.indexOf(unit) | 0x80;
        if (code < 0 || unit == 0xfffd) {
          return null;
        }
        bytes[index] = (byte) code;
      }
      return bytes;
    }
  }

  /** A byte order mark is an ordinary character. */
  record Utf16(boolean isLittleEndian) implements WireEncoding {
    @Override
    public String text(byte[] bytes) {
      CharsetDecoder decoder = (isLittleEndian ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_16BE).newDecoder();
      try {
        return decoder.decode(ByteBuffer.wrap(bytes)).toString();
      } catch (CharacterCodingException error) {
        return null;
      }
    }

    @Override
    public byte[] bytes(String text) {
      return text.getBytes(isLittleEndian ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_16BE);
    }
  }

  /** UTF-8 that takes any bytes. A byte that is not part of a character becomes U+10FE00 plus that byte. */
  record EscapedUtf8() implements WireEncoding {
    private static final int BASE = 0x10fe00;

    @Override
    public String text(byte[] bytes) {
      String plain = WireValues.textOf(bytes);
      // In UTF-8 each escape begins with the byte f4.
      if (plain.indexOf(0xfffd) < 0 && !WireBytes.hasByte(bytes, 0xf4)) {
        return plain;
      }
      CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
      ByteBuffer input = ByteBuffer.wrap(bytes);
      CharBuffer valid = CharBuffer.allocate(bytes.length);
      StringBuilder text = new StringBuilder(bytes.length);
      while (input.hasRemaining()) {
        boolean isStuck = decoder.decode(input, valid.clear(), true).isError();
        for (int index = 0; index < valid.position(); ) {
          int point = Character.codePointAt(valid.array(), index);
          append(text, point);
          index += Character.charCount(point);
        }
        if (isStuck) {
          text.appendCodePoint(BASE + (input.get() & 0xff));
        }
      }
      return text.toString();
    }

    @Override
    public byte[] bytes(String text) {
      WireWriter out = new WireWriter();
      for (int point : text.codePoints().toArray()) {
        if (point < 0x80 || isEscape(point)) {
          out.u8(point);
        } else {
          out.bytes(WireValues.utf8Bytes(Character.toString(point)));
        }
      }
      return out.finish();
    }

    /** A character that looks like an escape is escaped itself, so that its bytes come back unchanged. */
    private static void append(StringBuilder text, int point) {
      if (!isEscape(point)) {
        text.appendCodePoint(point);
        return;
      }
      for (byte part : WireValues.utf8Bytes(Character.toString(point))) {
        text.appendCodePoint(BASE + (part & 0xff));
      }
    }

    private static boolean isEscape(int point) {
      return point >= BASE + 0x80 && point <= BASE + 0xff;
    }
  }
}
