"""The version in which a client sends."""

from collections.abc import Sequence
from typing import Any

from .call_flows import Calls, Negotiation
from .call_states import Call
from .wire import WireError


class VersionChoice:
    """With ``calls.versions`` the client asks each server, and takes the newest version that both have."""

    def __init__(self, calls: Calls, own: Sequence[int]) -> None:
        self._calls = calls
        self._own = own
        self._server: range | None = None
        # Behind a proxy, another server than the one that has refused a call may answer the question.
        self._refusing: range | None = None
        self.version: int | None = own[-1]
        """None while the client asks, and if the two sides share no version."""
        self.is_asking = False
        self.open_questions = 0

    def question(self, negotiation: Negotiation) -> bytes:
        """The server answers it after the handlers of earlier messages, so it also asks for a receipt."""
        self.open_questions += 1
        message = negotiation.ask(**{negotiation.match: negotiation.id})
        return self._calls.requests.encode(message, self.version or self._own[-1])

    def begin_to_ask(self) -> None:
        self.version, self.is_asking = None, True

    def note(self, answer: Any) -> None:
        self._server = range(answer.oldest, answer.newest + 1)

    def refused(self, version: int) -> bool:
        """The server has refused a frame of this version. Returns whether the client must ask again."""
        if version != self.version or self.server_has(version):
            return False
        self._refusing = self._server
        return True

    def answered(self) -> None:
        self.open_questions -= 1
        if self.is_asking:
            shared = [version for version in self._own if self.server_has(version)]
            safe = [version for version in shared if version in (self._refusing or ())]
            self.version = max(safe or shared, default=None)
            self._refusing, self.is_asking = None, False

    def server_has(self, version: int) -> bool:
        return version in (self._server or ())

    def newest_for(self, call: Call) -> int:
        """The version in which a request is checked and copied, because its connection's may not be known yet."""
        return max(version for version in self._own if call.flow is None or version in call.flow.versions)

    def encode(self, call: Call) -> bytes:
        """Raises CallError if the connection's version cannot express the request, and WireError if none can."""
        version, flow = self.version, call.flow
        if version is None:
            raise call.error("ERR_UNSUPPORTED", self.explain("the two sides share no version"))
        if flow is not None and version not in flow.versions:
            raise call.error("ERR_UNSUPPORTED", self.explain(f"version {version} has no flow {flow.method}"))
        try:
            return self._calls.requests.encode(call.message, version)
        except WireError as error:
            cause = error
        self._calls.requests.encode(call.message, self.newest_for(call))
        raise call.error("ERR_UNSUPPORTED", self.explain(str(cause)), cause)

    def explain(self, problem: str) -> str:
        if self._server is None:
            return problem
        own, server = f"{self._own[0]} to {self._own[-1]}", f"{self._server.start} to {self._server.stop - 1}"
        return f"{problem} (the client has the versions {own}, and the server {server})"

    @property
    def hint_at_silence(self) -> str:
        """A server without ``calls.versions`` can only close or stay silent at a version that it lacks."""
        if self._calls.negotiation is not None or self._own[-1] == self._calls.versions[0]:
            return ""
        return f"; it was sent in version {self._own[-1]}, so if the server is older, pass the option version"
