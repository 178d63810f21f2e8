"""Reads listed and later cases with the models of datamodel-code-generator, and prints their classes."""

import models

gone = {"title": "Gone", "status": 410, "detail": "", "code": "ERR_REFUSED", "outcome": "not-applied"}
for case in (
    models.Shape.model_validate({"type": "Square", "size": 1}).root,
    models.Shape.model_validate({"type": "Star", "size": 1}).root,
    models.NewestAnswer.model_validate({"type": "Later"}).root,
    models.RefuseReason.model_validate({"type": "Locked"}).root,
    models.GeneralProblem.model_validate({**gone, "refusal": {"type": "Gone"}}).refusal,
):
    print(type(case).__name__, dict(case)["type"])
