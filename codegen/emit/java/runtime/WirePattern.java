package runtime;

import java.util.ArrayDeque;
import java.util.Arrays;

/**
 * A backtracking matcher with the rules of ECMAScript. The JDK's matcher has other rules, and overflows the stack when
 * a group repeats over a long string.
 */
record WirePattern(int registerCount, WireStep[] steps) {
  boolean matches(String text) {
    int[] registers = new int[registerCount];
    Arrays.fill(registers, -1);
    return new Attempt(steps, text, registers).run(0, 0);
  }

  private static final class Attempt {
    private static final int FAILED = -1;
    private static final int BLOCK_LENGTH = 4096;

    private final WireStep[] steps;
    private final String text;
    private final int[] registers;

    /** Pairs for backtracking: a step and its position, or the complement of a register and its earlier value. */
    private int[] stack = new int[16];

    /** The older part of a long stack. One array would need three times its size while it grows. */
    private final ArrayDeque<int[]> fullBlocks = new ArrayDeque<>(0);

    private int depth;
    private int next;
    private int at;

    Attempt(WireStep[] steps, String text, int[] registers) {
      this.steps = steps;
      this.text = text;
      this.registers = registers;
    }

    boolean run(int firstStep, int start) {
      push(firstStep, start);
      while (depth > 0 || !fullBlocks.isEmpty()) {
        if (depth == 0) {
          stack = fullBlocks.pop();
          depth = BLOCK_LENGTH;
        }
        at = stack[--depth];
        next = stack[--depth];
        if (next < 0) {
          registers[~next] = at;
        }
        while (next >= 0 && at != FAILED) {
          WireStep step = steps[next++];
          switch (step.name()) {
            case "character" -> character(step.numbers());
            case "fork" -> push(step.intAt(0), at);
            case "jump" -> next = step.intAt(0);
            case "mark" -> store(step.intAt(0), at);
            case "store" -> store(step.intAt(0), step.intAt(1));
            case "repeat" -> repeat(step);
            case "again" -> again(step);
            case "look" -> look(step.intAt(0) != 0, step.intAt(1));
            case "same" -> same(step.intAt(0), registers[step.intAt(1)], registers[step.intAt(2)]);
            default -> {
              return true;
            }
          }
        }
      }
      return false;
    }

    /** The operands are the direction, and then the ends of the ranges in ascending order. */
    private void character(long[] operands) {
      int direction = (int) operands[0];
      if (at == (direction > 0 ? text.length() : 0)) {
        at = FAILED;
        return;
      }
      int point = direction > 0 ? text.codePointAt(at) : text.codePointBefore(at);
      int found = Arrays.binarySearch(operands, 1, operands.length, point);
      at = found >= 0 || ~found % 2 == 0 ? at + direction * Character.charCount(point) : FAILED;
    }

    private void repeat(WireStep step) {
      int count = registers[step.intAt(0)];
      boolean isLazy = step.intAt(3) != 0;
      int exit = step.intAt(4);
      if (count == step.numbers()[2]) {
        next = exit;
      } else if (count >= step.numbers()[1]) {
        push(isLazy ? next : exit, at);
        next = isLazy ? exit : next;
      }
    }

    private void again(WireStep step) {
      int counter = step.intAt(0);
      if (registers[counter] >= step.numbers()[1] && registers[step.intAt(2)] == at) {
        at = FAILED;
      }
      store(counter, registers[counter] + 1);
      next = step.intAt(3);
    }

    private void look(boolean isNegative, int target) {
      int[] inner = registers.clone();
      if (new Attempt(steps, text, inner).run(next, at) == isNegative) {
        at = FAILED;
      }
      for (int register = 0; register < inner.length; register++) {
        if (inner[register] != registers[register]) {
          store(register, inner[register]);
        }
      }
      next = target;
    }

    /** A group that has not matched is empty. */
    private void same(int direction, int start, int end) {
      if (start >= 0 && end >= 0) {
        int to = at + direction * (end - start);
        at = text.regionMatches(Math.min(at, to), text, start, end - start) ? to : FAILED;
      }
    }

    private void store(int register, int value) {
      push(~register, registers[register]);
      registers[register] = value;
    }

    private void push(int first, int second) {
      if (depth == BLOCK_LENGTH) {
        fullBlocks.push(stack);
        stack = new int[BLOCK_LENGTH];
        depth = 0;
      } else if (depth == stack.length) {
        stack = Arrays.copyOf(stack, 2 * depth);
      }
      stack[depth++] = first;
      stack[depth++] = second;
    }
  }
}
