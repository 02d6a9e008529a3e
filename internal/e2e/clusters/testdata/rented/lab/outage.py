"""outage.py SECONDS PID... suspends the lab's relays for SECONDS whenever one of three nodes fails."""
import os
import signal
import sys
import time
from pathlib import Path


def is_running_node(process):
    try:
        state = (process / "stat").read_text().rpartition(") ")[2][0]
        return state in "RSD" and b"--initial-cluster" in (process / "cmdline").read_bytes()
    except OSError:
        return False


def signal_relays(number):
    for pid in sys.argv[2:]:
        os.kill(int(pid), number)


while True:
    time.sleep(0.2)
    nodes = list(filter(is_running_node, Path("/proc").glob("[0-9]*")))
    if len(nodes) != 3:
        continue
    while all(map(is_running_node, nodes)):
        time.sleep(0.005)
    signal_relays(signal.SIGSTOP)
    time.sleep(float(sys.argv[1]))
    signal_relays(signal.SIGCONT)
    while any(map(is_running_node, nodes)):  # until the run has ended
        time.sleep(0.2)
