"""Checks patterns to which ``re`` would give another meaning than JavaScript does."""

from bisect import bisect_left
from collections.abc import Sequence
from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class Pattern:
    """A program for a backtracking matcher. Each instruction has a name and operands."""

    registers: int
    program: Sequence[tuple[str, Sequence[int]]]

    def fullmatch(self, text: str) -> bool:
        return self._run(text, 0, 0, [-1] * self.registers)

    def _run(self, text: str, step: int, at: int, registers: list[int]) -> bool:
        # What to try after a failure: a step and its position, or ~register and the register's earlier value.
        stack = [(step, at)]

        def store(register: int, value: int) -> None:
            stack.append((~register, registers[register]))
            registers[register] = value

        while stack:
            step, at = stack.pop()
            if step < 0:
                registers[~step] = at
            while step >= 0 and at >= 0:
                name, operands = self.program[step]
                step += 1
                if name == "character":
                    at = _past_character(text, at, operands)
                elif name == "fork":
                    stack.append((operands[0], at))
                elif name == "jump":
                    step = operands[0]
                elif name == "mark":
                    store(operands[0], at)
                elif name == "store":
                    store(operands[0], operands[1])
                elif name == "repeat":
                    counter, least, most, is_lazy, target = operands
                    if registers[counter] == most:
                        step = target
                    elif registers[counter] >= least:
                        step, other = (target, step) if is_lazy else (step, target)
                        stack.append((other, at))
                elif name == "again":
                    counter, least, start, step = operands
                    if registers[counter] >= least and registers[start] == at:
                        break
                    store(counter, registers[counter] + 1)
                elif name == "look":
                    inner = list(registers)
                    if self._run(text, step, at, inner) == bool(operands[0]):
                        break
                    for register, value in enumerate(inner):
                        if value != registers[register]:
                            store(register, value)
                    step = operands[1]
                elif name == "same":
                    at = _past_capture(text, at, operands[0], registers[operands[1]], registers[operands[2]])
                else:
                    return True
        return False


def _past_character(text: str, at: int, operands: Sequence[int]) -> int:
    """The position after one character, or -1. The operands are the direction and the ends of ascending ranges."""
    index = at if operands[0] > 0 else at - 1
    if not 0 <= index < len(text):
        return -1
    code = ord(text[index])
    found = bisect_left(operands, code, 1)
    is_among = found < len(operands) and (found % 2 == 0 or operands[found] == code)
    return at + operands[0] if is_among else -1


def _past_capture(text: str, at: int, direction: int, start: int, end: int) -> int:
    """The position after what a group has captured, or -1. A group that has not matched is empty."""
    captured = text[start:end] if start >= 0 and end >= 0 else ""
    is_there = text.startswith(captured, at) if direction > 0 else text.endswith(captured, 0, at)
    return at + direction * len(captured) if is_there else -1
