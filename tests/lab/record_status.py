"""record_status.py FILE COMMAND...: runs a command in an SSH session and writes its exit status to FILE.

The kernel sends a hangup to the session leader only. This wrapper forwards it, so the command gets the same signal
as if sshd had started it directly.
"""
import os
import signal
import subprocess
import sys

if __name__ == "__main__":
    child = subprocess.Popen(sys.argv[2:])
    signal.signal(signal.SIGHUP, lambda number, _: child.send_signal(number))
    status = child.wait()
    with open(sys.argv[1] + ".new", "w") as file:
        file.write(str(status))
    os.rename(file.name, sys.argv[1])
