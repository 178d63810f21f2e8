package runtime;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import runtime.WireException.Code;

/** Finds the end of a frame by following its lengths, counts and tags. A step that lacks bytes runs again later. */
final class WireFinder implements WireCutter {
  /** Replaces all greater numbers, so that sums do not overflow. No frame is this large. */
  private static final long BEYOND = 1L << 56;

  private static final int UNKNOWN = -1;
  private static final int DONE = -1;

  private final WireStep[] steps;
  private final Map<Long, Long> registers = new HashMap<>();
  private final Deque<Long> stack = new ArrayDeque<>();
  private WireQueue bytes;
  private int limit;

  /** The offset of the current frame in the stream. */
  private long position = UNKNOWN;

  private int next;
  private int size;

  /** The number of bytes that the last step has asked for. */
  private long needed;

  private long number;

  /** The current position, in bits from the start of the frame. */
  private long bit;

  /** The position of the last number or string. */
  private long mark;

  WireFinder(WireStep[] steps) {
    this.steps = steps;
  }

  @Override
  public byte[] peek(WireQueue queue, int maxSize) {
    bytes = queue;
    if (queue.refusedSize > queue.size()) {
      return incomplete("", queue.refusedSize);
    }
    queue.drop(queue.refusedSize);
    queue.refusedSize = 0;
    if (queue.size() == 0) {
      return null;
    }
    if (position != queue.position() || limit != maxSize) {
      restart(maxSize);
    }
    try {
      run();
    } catch (WireException error) {
      position = UNKNOWN;
      throw error;
    }
    if (size == UNKNOWN) {
      return incomplete("at least ", needed);
    }
    return size > queue.size() ? incomplete("", size) : queue.copy(size);
  }

  @Override
  public void pass(WireQueue queue) {
    if (size > queue.size()) {
      queue.refusedSize = size;
    } else if (size != UNKNOWN) {
      queue.drop(size);
    }
    size = UNKNOWN;
    position = UNKNOWN;
  }

  private byte[] incomplete(String atLeast, long count) {
    if (bytes.isEnded) {
      String problem = "needs " + atLeast + count + " bytes, the stream ends after " + bytes.size();
      throw new WireException(Code.ERR_WIRE_TRUNCATED, "frame", 0, problem);
    }
    return null;
  }

  private void restart(int maxSize) {
    position = bytes.position();
    limit = maxSize;
    next = 0;
    bit = 0;
    size = UNKNOWN;
    registers.clear();
    stack.clear();
  }

  private void run() {
    while (next != DONE) {
      int current = next++;
      if (!step(steps[current])) {
        next = current;
        return;
      }
    }
  }

  /** Returns false if the step lacks bytes. */
  private boolean step(WireStep step) {
    return switch (step.name()) {
      case "read" -> read(step.intAt(0), step.intAt(1) != 0, step.texts()[0]);
      case "varint" -> varint(step.intAt(0), step.intAt(1) != 0, step.texts()[0]);
      case "expect" -> expect(step);
      case "until" -> until(step.intAt(0));
      case "match" -> match(step.numbers());
      default -> {
        compute(step, step.numbers());
        yield true;
      }
    };
  }

  private void compute(WireStep step, long[] operands) {
    switch (step.name()) {
      case "skip" -> bit += operands[0];
      case "take" -> bit = Math.min(bit + product(number, operands[0]) * 8, BEYOND * 8);
      case "align" -> bit += Math.floorMod(-bit, operands[0] * 8);
      case "mark" -> mark = bit;
      case "branch" -> branch(operands);
      case "scale" -> {
        number = product(number, operands[0]) - operands[1];
        if (number < 0) {
          throw WireErrors.lengthOutOfRange(step.texts()[0], (int) (mark / 8), number, "the smallest is 0");
        }
      }
      case "length" -> size = withinLimit("", bit / 8 + number);
      case "end" -> {
        size = size == UNKNOWN ? withinLimit("", (bit + 7) / 8) : size;
        next = DONE;
      }
      case "refuse" -> throw refusal(step, mark, step.texts()[2].replace("{}", Long.toString(number)));
      case "store" -> registers.put(operands[0], number);
      case "load" -> number = registers.getOrDefault(operands[0], 0L);
      case "save" -> stack.push(registers.getOrDefault(operands[0], 0L));
      case "restore" -> registers.put(operands[0], stack.pop());
      case "call" -> {
        stack.push((long) next);
        next = step.intAt(0);
      }
      case "return" -> next = stack.pop().intValue();
      case "repeat" -> next = beginRound(number, operands[0]) ? next : step.intAt(1);
      case "next" -> {
        long rounds = stack.pop() - 1;
        boolean isStuck = stack.pop() == bit;
        next = beginRound(isStuck ? 0 : rounds, 0) ? step.intAt(0) : next;
      }
      case "last" -> {
        stack.pop();
        stack.push(1L);
      }
      default -> throw new IllegalStateException("unknown step " + step.name());
    }
  }

  /** The operands are the default target, and then the least number, the greatest and the target of each range. */
  private void branch(long[] operands) {
    next = (int) operands[0];
    for (int index = 1; index < operands.length; index += 3) {
      if (operands[index] <= number && number <= operands[index + 1]) {
        next = (int) operands[index + 2];
        return;
      }
    }
  }

  private boolean beginRound(long rounds, long leastSize) {
    withinLimit("at least ", bit / 8 + product(rounds, leastSize));
    if (rounds > 0) {
      stack.push(bit);
      stack.push(rounds);
    }
    return rounds > 0;
  }

  private boolean read(int bits, boolean isSigned, String order) {
    if (!has(bits)) {
      return false;
    }
    long value = 0;
    if (order.equals("lowFirst")) {
      for (long at = bit + bits - 1; at >= bit; at--) {
        value = value << 1 | bytes.get((int) (at >> 3)) >> (at & 7) & 1;
      }
    } else if (bits % 8 != 0) {
      for (long at = bit; at < bit + bits; at++) {
        value = value << 1 | bytes.get((int) (at >> 3)) >> (7 - (at & 7)) & 1;
      }
    } else {
      for (int at = 0; at < bits; at += 8) {
        value = value << 8 | byteAt(bit + (order.equals("little") ? bits - 8 - at : at));
      }
    }
    accept(isSigned ? WireBytes.signed(value, bits) : value, isSigned, bits);
    return true;
  }

  private boolean varint(int sizeMax, boolean isSigned, String path) {
    long value = 0;
    for (int index = 0; index < sizeMax; index++) {
      if (!has(index * 8 + 8)) {
        return false;
      }
      int part = byteAt(bit + index * 8);
      value |= index == 9 && part > 1 ? Long.MIN_VALUE : (part & 0x7fL) << index * 7;
      if (part < 0x80) {
        accept(isSigned ? value >>> 1 ^ -(value & 1) : value, isSigned, index * 8 + 8);
        return true;
      }
    }
    throw new WireException(Code.ERR_WIRE_OUT_OF_RANGE, path, (int) (bit / 8), "takes more than " + sizeMax + " bytes");
  }

  private void accept(long value, boolean isSigned, int bits) {
    number = value < 0 && !isSigned ? BEYOND : WireBytes.clamped(value, BEYOND);
    mark = bit;
    bit += bits;
  }

  private boolean expect(WireStep step) {
    int count = step.numbers().length;
    for (int index = 0; index < count; index++) {
      if (!has(index * 8 + 8)) {
        return false;
      }
      int found = byteAt(bit + index * 8);
      if (found != step.intAt(index)) {
        throw refusal(step, bit, "has %02x as byte %s, expected %02x".formatted(found, index, step.intAt(index)));
      }
    }
    bit += count * 8;
    return true;
  }

  private boolean until(int terminator) {
    while (has(8)) {
      bit += 8;
      if (byteAt(bit - 8) == terminator) {
        return true;
      }
    }
    return false;
  }

  /** The operands say whether a prefix is enough, and then have the length and the bytes of each string. */
  private boolean match(long[] operands) {
    if (!has(0)) {
      return false;
    }
    long length = (bit - mark) / 8;
    number = 0;
    for (int at = 1; at < operands.length; at += (int) operands[at] + 1) {
      boolean isSame = operands[0] == 0 ? operands[at] == length : operands[at] <= length;
      for (int index = 0; isSame && index < operands[at]; index++) {
        isSame = byteAt(mark + index * 8) == operands[at + 1 + index];
      }
      if (isSame) {
        return true;
      }
      number++;
    }
    number = -1;
    return true;
  }

  /** After a flag of a bit-packed version, the eight bits are in two bytes. */
  private int byteAt(long at) {
    int index = (int) (at >> 3);
    int used = (int) (at & 7);
    return used == 0 ? bytes.get(index) : (bytes.get(index) << used | bytes.get(index + 1) >> (8 - used)) & 0xff;
  }

  /** A frame that is too short for its own header never has the bits. Its decoder reports that. */
  private boolean has(int bits) {
    needed = (bit + bits + 7) >> 3;
    return (size == UNKNOWN || needed <= size) && withinLimit("at least ", needed) <= bytes.size();
  }

  private int withinLimit(String atLeast, long count) {
    if (count > limit) {
      throw WireErrors.frameTooLarge("has " + atLeast + count + " bytes, maxSize is " + limit);
    }
    return (int) count;
  }

  private static long product(long value, long factor) {
    return WireBytes.clamped(value, BEYOND / Math.max(factor, 1)) * factor;
  }

  private static WireException refusal(WireStep step, long at, String problem) {
    return new WireException(Code.valueOf(step.texts()[0]), step.texts()[1], (int) (at / 8), problem);
  }
}
