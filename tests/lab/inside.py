"""inside.py MODULE: process 1 of a lab. Calls MODULE.run() with spec.json, and writes result.json.

When this process ends, the kernel ends all processes of the lab and removes its networks and mounts.
"""
import importlib
import json
import os
import sys
import traceback
import types
from pathlib import Path

from waiting import LabError


def run_lab():
    try:
        spec = types.SimpleNamespace(**json.loads(Path("spec.json").read_text()))
        result = importlib.import_module(sys.argv[1]).run(spec)
    except LabError as error:
        result = {"error": str(error)}
    except Exception:
        result = {"error": traceback.format_exc()}
    Path("result.json").write_text(json.dumps(result, indent=1))


if __name__ == "__main__":
    if os.getpid() != 1:
        sys.exit("inside.py needs its own namespaces; use matrix.py or pause.py")
    lab = os.fork()
    if lab == 0:
        run_lab()
    else:
        while os.wait()[0] != lab:  # reaps orphans, such as redoubt's guard, as init does
            pass
