"""delay.py MS NETNS DEVICE passes packets from the network namespace NETNS to this one, MS later.

It creates the device in both namespaces. Unlike netem, it needs no kernel module.
"""
import collections
import ctypes
import fcntl
import os
import select
import struct
import sys
import time

TUNSETIFF = 0x400454CA
IFF_TUN = 0x0001
IFF_NO_PI = 0x1000


def create_device():
    device = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", sys.argv[3].encode(), IFF_TUN | IFF_NO_PI))
    return device


delay = int(sys.argv[1]) / 1000
destination = create_device()
if ctypes.CDLL(None).setns(os.open(sys.argv[2], os.O_RDONLY), 0) != 0:
    sys.exit("cannot enter " + sys.argv[2])
source = create_device()
print("ready", flush=True)

queue = collections.deque()  # pairs of due time and packet
while True:
    timeout = max(0, queue[0][0] - time.monotonic()) if queue else None
    readable, _, _ = select.select([source], [], [], timeout)
    if readable:
        queue.append((time.monotonic() + delay, os.read(source, 65536)))
    while queue and queue[0][0] <= time.monotonic():
        _, packet = queue.popleft()
        os.write(destination, packet)
