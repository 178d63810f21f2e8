"""Finds the next frame of a damaged stream, by the rules of hawser's frame-walk.ts and frame-search.ts.

The search tries every place, joins frames that follow one another to chains, and believes the first with 6 points.
Heartbeats and unlisted frames earn no points, so it also believes a run of them that weighs 128.
A payload can hold valid frames, so it holds what it believes while earlier frames with 16 checked bits are open.
"""

import sys
from collections.abc import Callable, Mapping
from typing import Any, NamedTuple

from .wire import WireError

type SkipListener = Callable[[int, int, str], None]

_CANDIDATES_MAX = _UNMEASURED_MAX = 4096
_CANDIDATE_BYTES_MAX = 4 << 20
_AHEAD = 128 << 10
_JUDGED_TIMES_MAX = 16
_POINTS = 6
_RUN_WEIGHT = 128
_CROWD_MAX = 64
_KEPT_FRAMES = 8
_FIRST_PATIENCE = 1024
_OVERRUN = "the length of the frame there leads into other frames"


class Format(NamedTuple):
    signs: Mapping[str, Any]
    max_size: int
    decode: Callable[[bytes], Any]
    unlisted: type | None
    new_finder: Callable[[bytearray, int], Any]


class _Chain(NamedTuple):
    start: int
    end: int
    is_reader: bool = False
    points: int = 0
    weak: int = 0
    refused: int = 0
    # While the chain waits for its next frame: the weight and the start of the run that ends where that frame begins.
    run: tuple[int, int] = (0, 0)


class _Start:
    """A place at which a frame may begin. It measures on a copy of the bytes that it needs."""

    def __init__(self, walk: Walk, place: int, max_size: int) -> None:
        self.place = place
        self.size: int | None = None
        self.error: WireError | None = None
        self.result: Any = None
        self._walk = walk
        self._copy = bytearray()
        self._finder = walk.format.new_finder(self._copy, max_size)

    def measure(self, end: int) -> None:
        while self.size is None and self.error is None and (at := self.place + len(self._copy)) < end:
            wanted = max(self._finder.needed, 2 * len(self._copy), 16)
            self._copy += self._walk.between(at, min(end, self.place + wanted))
            try:
                self._finder.find()
            except WireError as error:
                self.error = WireError(*error.args) if self._finder.size is None else None
            self.size = self._finder.size

    def look(self) -> str:
        """One of valid, refused, unfinished and none."""
        end = self._walk.end
        self.measure(end)
        if self.size is None or self.place + self.size > end:
            return "unfinished" if self.error is None else "none"
        if self.result is None:
            self.result = self._walk.decoded(self.place, self.place + self.size)
        return "refused" if isinstance(self.result, WireError) else "valid"


class Walk:
    """Takes each byte of ``data`` as a part of a message, or reports it as skipped."""

    def __init__(self, data: bytearray, offset: int, format: Format) -> None:
        self.offset = offset
        self.format = format
        self._data = data
        self._starts: dict[int, _Start] = {}
        self._search: _Search | None = None
        self._within: _Search | None = None
        self._loss = (0, "", False)
        self._confirmed = self._judged = self._paused_at = 0
        self._patience = _FIRST_PATIENCE
        # The bytes before this offset may be the payload of a frame that a search has not waited for.
        self.doubt = 0
        self._has_frames = False

    @property
    def end(self) -> int:
        return self.offset + len(self._data)

    def between(self, start: int, end: int) -> bytearray:
        return self._data[max(0, start - self.offset) : end - self.offset]

    def decoded(self, start: int, end: int) -> Any:
        try:
            return self.format.decode(bytes(self.between(start, end)))
        except WireError as error:
            # The walk keeps the error, and must not keep the callers that its traceback has.
            return WireError(*error.args)

    def is_unlisted(self, message: Any) -> bool:
        return type(message[0] if isinstance(message, tuple) else message) is self.format.unlisted

    def follow(self, format: Format) -> None:
        """The next frames are of another family. A search begins again, with the bytes that it has kept."""
        self.format, self._starts, self._within, self._confirmed = format, {}, None, 0
        if self._search is not None:
            is_reader_place = self._loss[2] and self._loss[0] == self.offset
            self._search = _Search(self, self.offset, is_reader_place, patience=self._patience)

    def pass_frame(self, size: int, on_skip: SkipListener) -> None:
        """The next bytes are a frame that the caller has read, which ends a search."""
        self._end_loss(False, on_skip)
        self._confirmed = 0
        self._drop(size)

    def read(self, end: str, on_skip: SkipListener) -> Any:
        """``end`` is arrival, pause or stream."""
        while self._data:
            if self._search is not None:
                found = self._search.find(self.end, end) or self._between_pauses(end)
                self._drop(max(0, (found.start if found else self._search.needed_from) - self.offset))
                if found is None:
                    break
                self._confirmed = found.end
                self._end_loss(True, on_skip)
                continue
            start, is_confirmed = self._start(self.offset), self.offset < self._confirmed
            kind, size = start.look(), start.size or 0
            if kind == "valid" and (is_confirmed or self._is_whole(size, end)):
                self._has_frames = True
                self._drop(size)
                return start.result
            if kind == "unfinished" and end != "stream":
                if not self._holds_up_frames(end):
                    break
                self._lose(False, _OVERRUN)
            elif kind != "valid":
                self._pass_over(start, is_confirmed, on_skip)
        if end == "pause":
            self._paused_at = self.end
        if end == "stream":
            self._drop(len(self._data))
            self._end_loss(False, on_skip)
        return None

    def _pass_over(self, start: _Start, is_confirmed: bool, on_skip: SkipListener) -> None:
        problem = str(start.error or start.result or "the bytes end within a frame")
        unlimited = _Start(self, self.offset, sys.maxsize)
        unlimited.measure(self.end if is_confirmed else 0)
        if unlimited.size is None or unlimited.size > len(self._data):
            self._lose(True, problem)
        else:
            self._drop(unlimited.size)
            on_skip(unlimited.size, start.place, problem)

    def _holds_up_frames(self, end: str) -> bool:
        if end != "pause" or len(self._data) > _AHEAD:
            return False
        self._within = self._within or _Search(self, self.offset + 1, False)
        return (self._within.find(self.end, end) or self._between_pauses(end)) is not None

    def _between_pauses(self, end: str) -> _Chain | None:
        """The short listed frame that is all that came since the last pause. Noise seldom looks so."""
        size = self.end - self._paused_at
        if end == "arrival" or self._paused_at < self.offset or not 0 < size <= 4:
            return None
        start = _Start(self, self._paused_at, self.format.max_size)
        is_alone = start.look() == "valid" and start.size == size and not self.is_unlisted(start.result)
        return _Chain(start.place, self.end) if is_alone else None

    def _is_whole(self, size: int, end: str) -> bool:
        """Judges a valid frame by what follows it, and begins a search if that speaks against the frame."""
        at = self.offset + size
        for _ in range(0 if self.format.signs["checkedBits"] >= 32 else 8):
            following = self._start(at)
            kind = following.look()
            if at == self.end or (kind == "unfinished" and end != "stream"):
                break
            if kind == "valid":
                if (following.size or 0) > 2:
                    break
                at += following.size or 0
            elif size > 2:
                # Where damage is dense the search looks less far, so that the work stays linear.
                reach = min(_AHEAD, _JUDGED_TIMES_MAX * (_AHEAD + self.offset) - self._judged)
                self._judged += reach
                limit = min(self.offset + size + reach, self.end)
                search = _Search(self, self.offset + max(1, size - reach), False, self.offset + size)
                if search.find(limit, end if limit == self.end else "arrival") is not None:
                    self._lose(False, _OVERRUN)
                break
            else:
                if not (kind == "unfinished" and self._has_frames and self.end - at < _AHEAD):
                    self._lose(True, "no frame follows the short one there, which may be chance")
                break
        return self._search is None

    def _start(self, place: int) -> _Start:
        if place not in self._starts:
            self._starts[place] = _Start(self, place, self.format.max_size)
        return self._starts[place]

    def _lose(self, is_reader_place: bool, cause: str) -> None:
        is_tried = self.offset < self._confirmed or not is_reader_place
        signs = self.format.signs
        if self.offset < self.doubt:
            self._patience = min(max(_FIRST_PATIENCE, 2 * self._patience), _CANDIDATE_BYTES_MAX)
        else:
            # Without a checksum a frame that was cut short is valid too, and would swallow the next ones.
            marker_bits = 8 * len(signs["marker"]["bytes"]) if "marker" in signs else 0
            self._patience = _FIRST_PATIENCE if signs["checkedBits"] > marker_bits else 1
        self._search = _Search(self, self.offset + is_tried, not is_tried, patience=self._patience)
        self._loss, self._confirmed = (self.offset, cause, is_reader_place), 0

    def _end_loss(self, has_found: bool, on_skip: SkipListener) -> None:
        (offset, cause, is_reader_place), search, self._search = self._loss, self._search, None
        count = self.offset - offset
        if search is not None and count > 0:
            is_alone = is_reader_place and has_found and count == 1
            on_skip(count, offset, "it stands alone before the next frame" if is_alone else cause)

    def _drop(self, count: int) -> None:
        del self._data[:count]
        self.offset += count
        self._starts = {place: start for place, start in self._starts.items() if place >= self.offset}
        self._within = None


class _Search:
    """With ``across`` it looks only for a chain that begins before this place, and crosses it.

    ``patience`` is the size of the largest frame around a chain that it waits for.
    """

    def __init__(
        self, walk: Walk, start: int, is_reader_place: bool, across: int | None = None, patience: int = 0
    ) -> None:
        self._patience = patience
        # A frame that begins before _held_from can replace the held chain. Those that end up to _checked are decoded.
        self._held: _Chain | None = None
        self._held_from = self._checked = 0
        self._walk = walk
        self._next = start
        self._across = across
        self._kept = min(_CANDIDATE_BYTES_MAX, _KEPT_FRAMES * walk.format.max_size + _RUN_WEIGHT)
        self._run = (0, 0)
        # It is above 0 where unlisted frames end at more than half of the places, so that any bytes would make a run.
        self._crowd = 0
        self._is_crowded = False
        self._arrived = _Chain(start, start, True) if is_reader_place else None
        self._waiting: dict[int, list[_Chain]] = {}
        self._unmeasured: list[tuple[_Chain, _Start]] = []

    @property
    def needed_from(self) -> int:
        return self._next - self._kept

    def find(self, limit: int, end: str) -> _Chain | None:
        unmeasured, self._unmeasured = self._unmeasured, []
        for before, start in unmeasured:
            self._measure(before, start, limit)
        if self._held:
            return self._settle(limit, end)
        across = sys.maxsize if self._across is None else self._across
        while self._next < limit and (self._next < across or self._arrived or self._waiting):
            if self._next < across or (self._next > across and self._arrived):
                self._try_place(limit)
            self._next += 1
            self._arrived, self._run = None, (0, 0)
            self._is_crowded = self._crowd > 0
            last_start = 0
            for before in self._waiting.pop(self._next, ()):
                if chain := self._longer(before):
                    chain = chain._replace(start=self._kept_start(chain.start, before.end))
                if chain and (self._arrived is None or _rank(chain) > _rank(self._arrived)):
                    self._arrived, last_start = chain, before.end
            self._crowd = max(-_CROWD_MAX, min(_CROWD_MAX, self._crowd - 1))
            if self._arrived and self._is_believed(self._arrived, 0):
                return self._hold(self._arrived, last_start, limit, end)
            if self._run[0] >= _RUN_WEIGHT and self._across is None:
                return self._hold(self._chain_of_run(), self._run[1], limit, end)
        last = self._arrived
        if end != "arrival" and last and last.end > last.start and (last.is_reader or self._is_believed(last, 4)):
            return last
        if end != "stream":
            return None
        cut = [one for chains in self._waiting.values() for one in chains] + [one for one, _ in self._unmeasured]
        return next((one for one in cut if one.start >= self.needed_from and self._is_believed(one, 2)), None)

    def _hold(self, chain: _Chain, held_from: int, limit: int, end: str) -> _Chain | None:
        if self._patience == 0 or self._walk.format.signs["checkedBits"] < 16:
            return chain
        self._held, self._held_from, self._checked = chain, held_from, self._next
        return self._settle(limit, end)

    def _settle(self, limit: int, end: str) -> _Chain | None:
        """The held chain, or the frame around it, once no earlier frame is awaited."""
        walk, held_from, first_open = self._walk, self._held_from, limit
        size_max = min(walk.format.max_size, _CANDIDATE_BYTES_MAX)
        for frame_end, chains in (*self._waiting.items(), (None, [one for one, _ in self._unmeasured])):
            for before in chains:
                place = before.end
                least_size = (frame_end or limit + 1) - place
                if place >= held_from or least_size > size_max:
                    continue
                if least_size > self._patience:
                    walk.doubt = max(walk.doubt, frame_end or place + size_max)
                elif frame_end is None or frame_end > limit:
                    first_open = min(first_open, place)
                elif frame_end > self._checked and place < self._held_from:
                    message = walk.decoded(place, frame_end)
                    if isinstance(message, WireError) or (walk.is_unlisted(message) and self._has_zero_marker()):
                        continue
                    self._held, self._held_from = _Chain(self._kept_start(before.start, place), frame_end), place
        self._checked = limit
        return None if first_open < self._held_from and end == "arrival" else self._held

    def _has_zero_marker(self) -> bool:
        signs = self._walk.format.signs
        return "marker" in signs and signs["marker"]["bytes"][0] == 0

    def _kept_start(self, start: int, last_start: int) -> int:
        """Frames whose first bytes are gone still show where the later ones begin."""
        return start if start >= self.needed_from else last_start if last_start >= self.needed_from else self._next

    def _chain_of_run(self) -> _Chain:
        """The run's frames, with the frames before them if those have points."""
        chain, start = self._arrived, self._run[1]
        return chain if chain and chain.points > 0 and chain.start < start else _Chain(start, self._next)

    def _is_believed(self, chain: _Chain, end_points: int) -> bool:
        crosses = self._across is None or chain.end > self._across
        return chain.points > 0 and crosses and chain.points + 2 * chain.is_reader + end_points >= _POINTS

    def _try_place(self, limit: int) -> None:
        place, walk = self._next, self._walk
        if marker := walk.format.signs.get("marker"):
            at = place + marker["offset"]
            found = list(walk.between(at, min(limit, at + len(marker["bytes"]))))
            if found != marker["bytes"][: len(found)]:
                return
        own = _Chain(place, place)
        before = self._arrived if self._arrived and _rank(self._arrived) >= _rank(own) else own
        if before.run != self._run:
            before = before._replace(run=self._run)
        self._measure(before, _Start(walk, place, sys.maxsize if before.is_reader else walk.format.max_size), limit)

    def _measure(self, before: _Chain, start: _Start, limit: int) -> None:
        place = before.end
        if place < self._walk.offset:
            return
        is_guess = not before.is_reader and before.start == place
        bytes_max = _UNMEASURED_MAX if is_guess else self._kept
        has_room = not is_guess or len(self._waiting) < _CANDIDATES_MAX
        start.measure(min(limit, place + bytes_max))
        if start.size is None:
            if start.error is None and limit - place < bytes_max:
                self._unmeasured.append((before, start))
        elif start.size <= bytes_max or (start.size <= _CANDIDATE_BYTES_MAX and has_room):
            self._waiting.setdefault(place + start.size, []).append(before)

    def _lengthen_run(self, before: _Chain, is_unlisted: bool) -> None:
        size, bits, first = self._next - before.end, self._walk.format.signs["checkedBits"], before.end
        if not is_unlisted:
            weight = size if size <= 4 else 0
        elif bits > 0:
            weight = min(size, 2 * bits, _RUN_WEIGHT // _KEPT_FRAMES)
        else:
            # The first frame can be the tail of other bytes.
            weight, first = 0 if self._is_crowded else 2, self._next
        if weight > 0:
            start = self._kept_start(before.run[1] if before.run[0] > 0 else first, before.end)
            self._run = max(self._run, (before.run[0] + weight, start))

    def _longer(self, before: _Chain) -> _Chain | None:
        """The chain with the frame up to the next place, if it can go on so. The frame can also lengthen a run."""
        walk, end = self._walk, self._next
        size, format = end - before.end, walk.format
        message = None if size > format.max_size else walk.decoded(before.end, end)
        if message is None or isinstance(message, WireError):
            goes_on = before.is_reader and not (before.weak and before.refused)
            return before._replace(end=end, refused=before.refused + 1) if goes_on else None
        is_unlisted = walk.is_unlisted(message)
        earlier, frame = walk.between(before.end - 4, before.end), walk.between(before.end, end)
        # Zeros pass many checksums.
        is_blank = is_unlisted and frame.count(frame[0]) == size
        if not is_blank:
            self._crowd += 2 * is_unlisted
            self._lengthen_run(before, is_unlisted)
        if format.signs["checkedBits"] >= (32 if is_unlisted else 16):
            points = _POINTS
        elif is_unlisted or size <= 2:
            points = int(is_unlisted and before.is_reader)
        else:
            points = 2 if size > 4 else int(not earlier.endswith(frame))
        has_zero_marker = self._has_zero_marker()
        may_lead = before.is_reader or (format.signs["checkedBits"] >= 16 and not is_blank and not has_zero_marker)
        if points == 0 and (before.refused > 1 or (not may_lead and before.points == 0 and before.weak >= 4)):
            return None
        is_echo = size <= 4 and any(byte in earlier for byte in frame)
        if not may_lead and before.start == before.end and points < _POINTS and (is_unlisted or is_echo):
            return _Chain(end, end, points=points) if points else None
        return before._replace(end=end, points=before.points + points, weak=before.weak + (points == 0))


def _rank(chain: _Chain) -> tuple[int, bool, int, int]:
    return chain.points, chain.is_reader, -chain.refused, -chain.start
