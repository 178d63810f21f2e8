"""Limits the bytes of the frames whose ends have not arrived, for all servers of the package.

An ordinary frame is complete long before peers could send that many bytes, so it is never the oldest.
"""

import threading
from collections import OrderedDict
from collections.abc import Callable

type Evict = Callable[[Exception], object]
"""Stands for a connection, and ends it. The thread of any connection can call it."""


class UnfinishedFrames:
    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._held = OrderedDict[Evict, int]()
        self._bytes = 0

    def hold(self, evict: Evict, size: int, is_new: bool) -> None:
        """Notes how many bytes a connection holds now, and whether they belong to another frame than before."""
        if size <= _FREE_BYTES and evict not in self._held:
            return
        with self._lock:
            if is_new or size <= _FREE_BYTES:
                self._bytes -= self._held.pop(evict, 0)
            if size > _FREE_BYTES:
                self._bytes += size - self._held.get(evict, 0)
                self._held[evict] = size
            while self._bytes > _BYTES_MAX and len(self._held) > 1:
                oldest, freed = self._held.popitem(last=False)
                self._bytes -= freed
                oldest(BufferError(f"the unfinished frames of all connections exceed {_BYTES_MAX} bytes"))


unfinished_frames = UnfinishedFrames()

_BYTES_MAX = 256 * 1024 * 1024
# This much costs less than the connection itself, so a peer with short frames is never closed.
_FREE_BYTES = 4096
