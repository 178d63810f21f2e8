"""Cuts a stream of bytes into frames, by the instructions that the generator has written, and decodes them."""

import contextlib
import struct
import weakref
from collections.abc import AsyncIterable, Buffer, Callable, Generator, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Any, Protocol, cast

# Lazy, because asyncio needs many modules, such as signal, that this package's name could shadow.
lazy import asyncio

from .stream_line import LineCutter, too_large
from .stream_search import Format, SkipListener, Walk
from .wire import WireError, invalid_value, length_out_of_range

type Instruction = Mapping[str, Any]


class AsyncReader(Protocol):
    """What ``asyncio.StreamReader`` has."""

    async def read(self, size: int, /) -> bytes: ...


type ChunkSource = AsyncReader | AsyncIterable[Buffer]


class _Stream:
    """The bytes that no message has taken, and how far a family has got in them.

    It keeps no traceback. That would lead to its source, and so keep its entry in ``_streams`` for ever.
    """

    def __init__(self) -> None:
        self.data = bytearray()
        self.count = 0
        self.end = "arrival"
        self.family: tuple[int, int] | None = None
        self.finder: _EndFinder | None = None
        self.walk: Walk | None = None
        self.line: LineCutter | None = None
        self.error: WireError | None = None
        # The first frame was reported already, and is dropped when it is complete.
        self.is_refused = False
        # Reads a copy of the bytes while an opening is awaited, so that a frame of another family stays.
        self.trial: StreamDecoder[Any] | None = None
        self.pending: asyncio.Future[Exception | None] | None = None
        # A pause completes these, and so releases the reads that wait for the source.
        self.waiting: set[asyncio.Future[None]] = set()


class StreamDecoder[Message]:
    """Turns the chunks of a stream into messages, without any I/O: ``for message in decoder.feed(data)``."""

    def __init__(
        self,
        frame_end: Mapping[str, Any],
        decode: Callable[[bytes], Message],
        max_size: int,
        on_skip: SkipListener | None = None,
        unlisted: type | None = None,
    ) -> None:
        if not isinstance(max_size, int) or max_size < 1:
            raise invalid_value("max_size", 0, max_size, "a number of bytes")
        if on_skip is not None and not callable(on_skip):
            raise invalid_value("on_skip", 0, on_skip, "a function")
        self._frame_end = frame_end
        self._decode = decode
        self._max_size = max_size
        self._on_skip = on_skip
        self._unlisted = unlisted
        self._stream = _Stream()
        self._length = None if on_skip is not None else _FixedLength.of(frame_end["instructions"])

    def feed(self, data: Buffer) -> Iterator[Message]:
        """Copies the next bytes of the stream. The result reads the messages that are complete."""
        try:
            view = memoryview(data).cast("B")
        except TypeError:
            raise invalid_value("data", 0, data, "bytes") from None
        self._stream.data += view
        self._stream.count += len(view)
        if self._stream.trial is not None:
            self._stream.trial.feed(view)
        if view:
            self._stream.end = "arrival"
        return iter(self.read, None)

    def read(self) -> Message | None:
        """The next message; None until its frame is complete.

        Without ``on_skip`` it raises WireError for a bad frame. If the end of this frame is known, the next call goes
        on after it. Otherwise each later call raises the same error.
        """
        stream, length = self._stream, self._length
        data = stream.data
        if length is None or len(data) < length.end or stream.is_refused or stream.error is not None:
            return self._read(self)
        size = length.unpack(data, length.start)[0] * length.times + length.more
        # The instructions deal with each frame that is incomplete or wrong.
        if not length.end <= size <= len(data) or size > self._max_size or not length.has_constants(data):
            return self._read(self)
        stream.finder = stream.walk = stream.trial = None
        return self._decode(data.take_bytes(size))

    def read_as[Other](self, family: Callable[[], StreamDecoder[Other]]) -> Other | None:
        """Like ``read``, for a frame of another family: ``decoder.read_as(server_message_decoder)``.

        If that family is an opening and the next bytes are none, it raises WireError even with ``on_skip``, and the
        bytes stay for the next call.
        """
        other = family()
        is_opening = "isOpening" in other._frame_end and other._frame_end is not self._frame_end
        return self._read_opening(other) if is_opening else self._read(other)

    def pause(self) -> Iterator[Message]:
        """Says that the sender has fallen silent. With ``on_skip`` this gives the messages that damage held up."""
        if self._stream.end == "arrival":
            self._stream.end = "pause"
        while self._stream.waiting:
            self._stream.waiting.pop().set_result(None)
        return iter(self.read, None)

    def finish(self) -> Iterator[Message]:
        """Says that the stream has ended. The result reads the last messages, and reports an end within a frame."""
        self._stream.end = "stream"
        return iter(self.read, None)

    def end(self) -> None:
        """Says that the stream has ended, after its messages were read. Raises WireError if a frame is cut off."""
        if self._on_skip is None and "line" not in self._frame_end:
            is_unread = self._frame_size(self) is not None
            if not is_unread:
                self._refuse_rest()
        else:
            is_unread = next(self.finish(), None) is not None
        if is_unread:
            raise WireError("ERR_WIRE_TRAILING_BYTES", "frame", 0, "was not read before the end of the stream")

    def rest(self) -> bytes:
        """The bytes that no message has taken."""
        return bytes(self._stream.data)

    def _read_opening[Other](self, family: StreamDecoder[Other]) -> Other | None:
        stream = self._stream
        trial, stream.trial = stream.trial, None
        if trial is None or trial._frame_end is not family._frame_end:
            trial = StreamDecoder(family._frame_end, family._decode, self._max_size)
            trial.feed(stream.data)
        trial._stream.end = stream.end
        message: Other | None = trial.read()
        if message is None:
            stream.trial = trial
            return None
        size = len(stream.data) - len(trial._stream.data)
        if stream.walk is not None and self._on_skip is not None:
            stream.walk.pass_frame(size, self._on_skip)
        else:
            del stream.data[:size]
            stream.walk = None
        stream.finder, stream.line, stream.error, stream.is_refused = None, None, None, False
        return message

    def _read[Other](self, family: StreamDecoder[Other]) -> Other | None:
        stream = self._stream
        stream.trial = None
        if "line" in family._frame_end:
            return self._read_line(family)
        if self._on_skip is not None:
            return cast("Other | None", self._walk(family).read(stream.end, self._on_skip))
        size = self._frame_size(family)
        if size is None or stream.finder is None:
            if stream.end == "stream":
                self._refuse_rest()
            return None
        stream.finder.begin()
        return family._decode(stream.data.take_bytes(size))

    def _refuse_rest(self) -> None:
        data, finder = self._stream.data, self._stream.finder
        if data and finder is not None:
            size = finder.size or f"at least {finder.needed}"
            problem = f"needs {size} bytes, the stream ends after {len(data)}"
            raise WireError("ERR_WIRE_TRUNCATED", "frame", 0, problem)

    def _frame_size(self, family: StreamDecoder[Any]) -> int | None:
        stream, key = self._stream, (id(family._frame_end), self._max_size)
        if stream.finder is None or (stream.family != key and not stream.is_refused):
            stream.family, stream.error, stream.walk = key, None, None
            stream.finder = _EndFinder(family._frame_end["instructions"], stream.data, self._max_size)
        if stream.error is not None:
            raise WireError(*stream.error.args)
        try:
            size = stream.finder.find() if stream.data else None
        except WireError as error:
            stream.is_refused = stream.finder.size is not None
            stream.error = None if stream.is_refused else WireError(*error.args)
            raise
        if size is None or not stream.is_refused:
            return size
        stream.is_refused = False
        stream.finder.begin()
        del stream.data[:size]
        return self._frame_size(family)

    def _walk(self, family: StreamDecoder[Any]) -> Walk:
        stream, key = self._stream, (id(family._frame_end), self._max_size)
        if stream.walk is None or stream.family != key:
            signs = family._frame_end["search"]
            new_finder = partial(_EndFinder, family._frame_end["instructions"])
            format = Format(signs, self._max_size, family._decode, family._unlisted, new_finder)
            stream.walk = stream.walk or Walk(stream.data, stream.count - len(stream.data), format)
            stream.walk.follow(format)
            stream.family, stream.finder, stream.is_refused = key, None, False
        return stream.walk

    def _read_line[Other](self, family: StreamDecoder[Other]) -> Other | None:
        stream = self._stream
        line = stream.line = stream.line or LineCutter(family._frame_end["line"], stream.data)
        while True:
            piece = line.next(self._max_size)
            if piece is None and line.dropped and not stream.is_refused and self._on_skip is None:
                stream.is_refused = True
                raise too_large(self._max_size)
            if piece is None:
                cut = line.truncated() if stream.end == "stream" else None
                if cut is None:
                    return None
                if self._on_skip is None:
                    raise cut
                piece = line.cut(len(stream.data)), cut
            (size, frame), is_reported, stream.is_refused = piece, stream.is_refused, False
            try:
                if isinstance(frame, bytes):
                    return family._decode(frame)
                if frame is not None and not is_reported:
                    raise frame
            except WireError as error:
                if self._on_skip is None:
                    raise
                self._on_skip(size, stream.count - len(stream.data) - size, str(error))


class MessageReader[Message]:
    """The messages of a source. A timeout, a cancellation or a ``break`` loses no byte.

    All readers of one source share the bytes that they have read ahead, so each frame can be of another family.
    """

    def __init__(self, source: ChunkSource, decoder: StreamDecoder[Message]) -> None:
        # Iterating over a StreamReader would give lines, so `read` comes first.
        self._source: Any = source if hasattr(source, "read") else aiter(source)
        self._decoder = decoder
        self._is_over = False
        # A source without weak references shares nothing.
        with contextlib.suppress(TypeError):
            decoder._stream = _streams.setdefault(self._source, decoder._stream)

    def __aiter__(self) -> MessageReader[Message]:
        return self

    async def __anext__(self) -> Message:
        decoder, stream = self._decoder, self._decoder._stream
        is_opening = "isOpening" in decoder._frame_end
        while not self._is_over:
            held = len(stream.data)
            try:
                message = decoder._read_opening(decoder) if is_opening else decoder.read()
            except WireError as error:
                # An error that would repeat ends this reader. The bytes stay for the next reader of the source.
                is_cut = stream.end == "stream" and error.code == "ERR_WIRE_TRUNCATED" and len(stream.data) == held
                self._is_over = is_opening or is_cut or stream.error is not None
                raise
            if message is not None:
                return message
            if stream.end == "stream":
                await self.aclose()
            else:
                await self._fill(stream)
        raise StopAsyncIteration

    def pause(self) -> None:
        """Says that the sender has fallen silent. With ``on_skip`` the messages come that damage held up."""
        self._decoder.pause()

    def rest(self) -> bytes:
        """The bytes that have come from the source, and that no message has taken."""
        return self._decoder.rest()

    async def aclose(self) -> None:
        """Ends the iteration. The source stays open, and its next reader begins without ``rest()``."""
        self._is_over = True
        if self._decoder._stream.pending is not None:
            self._decoder._stream.pending.cancel()
        with contextlib.suppress(TypeError):
            _streams.pop(self._source, None)

    async def _fill(self, stream: _Stream) -> None:
        if stream.pending is None and (self._decoder._on_skip is not None or not hasattr(self._source, "read")):
            # Under asyncio a task waits for the chunk, because a cancellation would finish an asynchronous generator,
            # and because a pause must release this call.
            with contextlib.suppress(RuntimeError):
                stream.pending = asyncio.get_running_loop().create_task(self._pull_apart(stream))
        if stream.pending is None:
            return await self._pull()
        pending, paused = stream.pending, stream.pending.get_loop().create_future()
        stream.waiting.add(paused)
        try:
            await asyncio.wait([pending, paused], return_when=asyncio.FIRST_COMPLETED)
        finally:
            stream.waiting.discard(paused)
        if pending.done() and stream.pending is pending:
            stream.pending = None
            if (error := pending.result()) is not None:
                raise error

    async def _pull_apart(self, stream: _Stream) -> Exception | None:
        """Returns the error of the source, which stays in the stream if no read waits for it."""
        try:
            await self._pull()
        except Exception as error:
            return error if stream.waiting else error.with_traceback(None)
        return None

    async def _pull(self) -> None:
        source = self._source
        chunk = (await source.read(65536) or None) if hasattr(source, "read") else await anext(source, None)
        if chunk is None:
            self._decoder.finish()
        else:
            self._decoder.feed(chunk)


_streams: weakref.WeakKeyDictionary[Any, _Stream] = weakref.WeakKeyDictionary()


@dataclass(frozen=True, slots=True)
class _FixedLength:
    """A length at a fixed place in the header. It cuts a frame several times as fast as the instructions do."""

    unpack: Callable[[Buffer, int], tuple[int, ...]]
    start: int
    end: int
    times: int
    more: int
    """The frame has ``length * times + more`` bytes."""
    constants: Sequence[tuple[int, bytes]]

    @staticmethod
    def of(instructions: Sequence[Instruction]) -> _FixedLength | None:
        """None if the end of a frame depends on anything but such a length and constants."""
        found = last_read = None
        bit, times, more = 0, 1, 0
        constants: list[tuple[int, bytes]] = []
        for step in instructions:
            op = step["op"]
            if op == "end":
                return found
            if op == "expect" and bit % 8 == 0:
                constants.append((bit // 8, bytes(step["bytes"])))
                bit += 8 * len(step["bytes"])
            elif op in ("read", "skip"):
                last_read, times, more = (bit, step) if op == "read" else None, 1, 0
                bit += step["bits"]
            elif op == "scale" and found is None and (times, more) == (1, 0):
                times, more = step["times"], step["more"]
            elif op == "length" and found is None and last_read is not None:
                start, read = last_read
                order, code = {"big": ">", "little": "<"}.get(read["order"]), _UNSIGNED_CODES.get(read["bits"])
                if start % 8 or order is None or code is None:
                    return None
                unpack = struct.Struct(order + (code.lower() if read["isSigned"] else code)).unpack_from
                found = _FixedLength(unpack, start // 8, bit // 8, times, bit // 8 - more, constants)
            else:
                return None
        return None

    def has_constants(self, data: bytearray) -> bool:
        return not self.constants or all(data.startswith(constant, at) for at, constant in self.constants)


_UNSIGNED_CODES = {8: "B", 16: "H", 32: "I", 64: "Q"}


class _FrameEnds(Exception):
    """The frame is too short for its header, which the decoder will say."""


class _EndFinder:
    """Finds the end of the frame that begins ``data``. It can stop at any byte, and reads nothing twice."""

    def __init__(self, instructions: Sequence[Instruction], data: bytearray, max_size: int) -> None:
        self._instructions = instructions
        self._data = data
        self._max_size = max_size
        self.begin()

    def begin(self) -> None:
        self.size: int | None = None
        self.needed = 0
        # The position, and that of the last number or text, in bits from the start of the frame.
        self._bit = self._mark = 0
        self._walk = self._frame()

    def find(self) -> int | None:
        """The size of the frame if it is complete."""
        if len(self._data) < self.needed:
            return None
        try:
            next(self._walk)
            return None
        except StopIteration, _FrameEnds:
            self.needed = self.size or 0
        return self.size if len(self._data) >= self.needed else None

    def _frame(self) -> Generator[None]:
        """Yields while it waits for bytes."""
        registers: dict[int, int] = {}
        stack: list[int] = []
        number = index = 0
        while True:
            step = self._instructions[index]
            op = step["op"]
            index += 1
            if op == "read":
                while not self._has(step["bits"]):
                    yield
                number = self._read(step["bits"], step["order"], step["isSigned"])
            elif op == "branch":
                index = next((to for low, high, to in step["ranges"] if low <= number <= high), step["target"])
            elif op == "scale":
                number = number * step["times"] - step["more"]
                if number < 0:
                    raise length_out_of_range(step["path"], self._mark >> 3, number, "the smallest is 0")
            elif op == "end":
                self._end_at(self.size or (self._bit + 7) >> 3)
                return
            elif op in ("varint", "expect", "until", "match"):
                number = yield from getattr(self, f"_{op}")(step)
            elif op in ("skip", "take", "align", "length", "mark", "refuse"):
                self._move(step, number)
            elif op == "store":
                registers[step["register"]] = number
            elif op == "load":
                number = registers.get(step["register"], 0)
            elif op == "save":
                stack.append(registers.get(step["register"], 0))
            elif op == "restore":
                registers[step["register"]] = stack.pop()
            else:
                index = self._jump(step, index, number, stack)

    def _move(self, step: Instruction, number: int) -> None:
        op = step["op"]
        if op == "length":
            self._end_at((self._bit >> 3) + number)
        elif op == "skip":
            self._bit += step["bits"]
        elif op == "take":
            self._bit += number * step["size"] * 8
        elif op == "align":
            self._bit += -self._bit % (step["size"] * 8)
        elif op == "mark":
            self._mark = self._bit
        else:
            raise WireError(step["code"], step["path"], self._mark >> 3, step["problem"].replace("{}", str(number)))

    def _jump(self, step: Instruction, index: int, number: int, stack: list[int]) -> int:
        """Calls and loops. Returns the index of the next instruction."""
        op = step["op"]
        if op == "return":
            return stack.pop()
        if op == "last":
            stack[-2] = 1
            return index
        target: int = step["target"]
        if op == "call":
            stack.append(index)
            return target
        is_stuck = op == "next" and stack.pop() == self._bit
        rounds = stack.pop() - 1 if op == "next" else number
        needed = (self._bit >> 3) + rounds * step.get("size", 0)
        if needed > self._max_size:
            raise self._too_large(f"at least {needed}")
        goes_on = rounds > 0 and not is_stuck
        if goes_on:
            stack += rounds, self._bit
        return target if goes_on == (op == "next") else index

    def _varint(self, step: Instruction) -> Generator[None, None, int]:
        self._mark = self._bit
        number = 0
        for index in range(step["size"]):
            while not self._has(index * 8 + 8):
                yield
            byte = self._bytes(self._bit + index * 8, 1)[0]
            number |= (byte & 0x7F) << (index * 7)
            if byte < 0x80:
                self._bit += index * 8 + 8
                return (number >> 1) ^ -(number & 1) if step["isSigned"] else number
        problem = f"takes more than {step['size']} bytes"
        raise WireError("ERR_WIRE_OUT_OF_RANGE", step["path"], self._bit >> 3, problem)

    def _expect(self, step: Instruction) -> Generator[None, None, int]:
        expected = bytes(step["bytes"])
        for index, byte in enumerate(expected):
            while not self._has(index * 8 + 8):
                yield
            if self._bytes(self._bit + index * 8, 1)[0] != byte:
                problem = f"begins with {self._bytes(self._bit, index + 1).hex(' ')}, expected {expected.hex(' ')}"
                raise WireError(step["code"], step["path"], self._bit >> 3, problem)
        self._bit += len(expected) * 8
        return 0

    def _until(self, step: Instruction) -> Generator[None, None, int]:
        while True:
            while not self._has(8):
                yield
            if self._bit & 7 == 0:
                end = min(len(self._data), self.size or self._max_size)
                found = self._data.find(step["byte"], self._bit >> 3, end)
                self._bit = (end - 1 if found == -1 else found) * 8
            self._bit += 8
            if self._bytes(self._bit - 8, 1)[0] == step["byte"]:
                return 0

    def _match(self, step: Instruction) -> Generator[None, None, int]:
        while not self._has(0):
            yield
        size = (self._bit - self._mark) >> 3
        for index, text in enumerate(step["texts"]):
            fits = len(text) <= size if step["isPrefix"] else len(text) == size
            if fits and list(self._bytes(self._mark, len(text))) == text:
                return index
        return -1

    def _read(self, bits: int, order: str, is_signed: bool) -> int:
        self._mark = start = self._bit
        self._bit += bits
        if order == "little":
            number = int.from_bytes(self._bytes(start, bits >> 3), "little")
        elif order == "big":
            number = int.from_bytes(self._data[start >> 3 : self.needed], "big") >> (-self._bit & 7)
        else:
            number = int.from_bytes(self._data[start >> 3 : self.needed], "little") >> (start & 7)
        number &= (1 << bits) - 1
        return number - (1 << bits) if is_signed and number >> (bits - 1) else number

    def _bytes(self, bit: int, count: int) -> bytes | bytearray:
        """After a flag of a bit-packed version each of them is in two bytes."""
        piece = self._data[bit >> 3 : ((bit + 7) >> 3) + count]
        if bit & 7 == 0:
            return piece
        return (int.from_bytes(piece, "big") >> (-bit & 7)).to_bytes(count + 1, "big")[1:]

    def _has(self, bits: int) -> bool:
        self.needed = needed = (self._bit + bits + 7) >> 3
        if self.size is not None and needed > self.size:
            raise _FrameEnds
        if needed > self._max_size:
            raise self._too_large(f"at least {needed}")
        return needed <= len(self._data)

    def _end_at(self, size: int) -> None:
        if size > self._max_size:
            raise self._too_large(str(size))
        self.size = size

    def _too_large(self, size: str) -> WireError:
        return WireError("ERR_WIRE_TOO_LARGE", "frame", 0, f"has {size} bytes, maxSize is {self._max_size}")
