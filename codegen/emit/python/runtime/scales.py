"""Converts numbers that have a scale or an offset."""

import math

from .wire import invalid_value, out_of_range, real

_BEYOND = 2.0**52


class Scale:
    """Converts between the raw number on the wire and the physical value that programs see.

    The physical value is ``(raw * times + plus) / over``. Encoders write the raw numbers from ``least`` to ``most``.
    """

    __slots__ = ("_least", "_most", "_over", "_plus", "_times")

    def __init__(self, times: float, plus: float, over: float, least: int, most: int) -> None:
        # Python would compute exactly with integers, and so give other bits than the other languages.
        self._times, self._plus, self._over = float(times), float(plus), float(over)
        self._least, self._most = least, most

    def from_raw(self, raw: float) -> float:
        """The physical value that a decoder gives for a raw number. It does not check the number."""
        return (raw * self._times + self._plus) / self._over

    def to_raw(self, value: float) -> int:
        """The raw number that an encoder writes for a physical value.

        It is the nearest, and of two that are equally near the one further from 0. For a decoded value it is the
        number that the frame had.

        Raises:
            WireError: The value is NaN, infinite or out of range.
        """
        return self._raw(value, "value", 0)

    def _raw(self, value: float, path: str, offset: int) -> int:
        if type(value) is not float:
            value = real(value, path, offset)
        if not math.isfinite(value):
            raise invalid_value(path, offset, value, "a finite number")
        quotient = (value * self._over - self._plus) / self._times
        # floor refuses a quotient that has overflowed.
        below = math.floor(quotient if -_BEYOND < quotient < _BEYOND else math.copysign(_BEYOND, quotient))
        # The quotient would miss halves such as 1.005, whose float is a little less.
        half = self.from_raw(below + 0.5)
        is_above = below >= 0 if value == half else (value > half) == (self._times > 0)
        raw = below + is_above
        if self._least <= raw <= self._most:
            return raw
        limit = self.from_raw(self._least if raw < self._least else self._most)
        raise out_of_range(path, offset, value, f"the {'smallest' if value < limit else 'largest'} is {limit}")
