"""Lets `hawser conform` test the generated codec of hawser's protocol. See docs/protocols/conformance.md."""

import json
import sys
from typing import Any

from generated import zraft


def answer(request: dict[str, Any]) -> dict[str, object]:
    family, version = request["family"], request["version"]
    try:
        if request["action"] == "decode":
            message, _ = getattr(zraft, f"decode_{family}_message")(bytes.fromhex(request["hex"]))
            return {"message": json.loads(getattr(zraft, f"{family}_message_to_json")(message))}
        message = getattr(zraft, f"{family}_message_from_json")(json.dumps(request["message"]), version=version)
        return {"hex": getattr(zraft, f"encode_{family}_message")(message, version).hex()}
    except zraft.WireError as error:
        return {"error": str(error), "code": error.code, "path": error.path, "offset": error.offset}


for line in sys.stdin:
    request = json.loads(line)
    print(json.dumps({"id": request["id"], **answer(request)}), flush=True)
