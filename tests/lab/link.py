"""A point-to-point link with latency, which can drop all packets. It needs no netem in the kernel."""
import collections
import contextlib
import fcntl
import mmap
import os
import select
import struct
import time

TUNSETIFF = 0x400454CA
IFF_TUN, IFF_NO_PI = 0x0001, 0x1000
UP, CUT, CUT_AT_END_0 = range(3)


def set_realtime(enabled):
    """Keep the timing of the calling thread exact on a busy machine, where the system allows it."""
    policy = os.SCHED_FIFO | os.SCHED_RESET_ON_FORK if enabled else os.SCHED_OTHER
    with contextlib.suppress(PermissionError):
        os.sched_setscheduler(0, policy, os.sched_param(int(enabled)))


class Link:
    """Two TUN devices, NAME0 and NAME1, and a process that copies packets between them.

    The descriptor `arrivals` becomes readable when a packet is delivered to NAME0.
    """

    def __init__(self, name, round_trip):
        self._ends = [os.open("/dev/net/tun", os.O_RDWR) for _ in range(2)]
        for index, end in enumerate(self._ends):
            fcntl.ioctl(end, TUNSETIFF, struct.pack("16sH22x", f"{name}{index}".encode(), IFF_TUN | IFF_NO_PI))
        self._state = mmap.mmap(-1, 1)  # shared with the relay
        self.arrivals, self._announce = os.pipe2(os.O_NONBLOCK | os.O_CLOEXEC)
        if os.fork() == 0:
            try:
                self._relay(round_trip / 2)
            finally:
                os._exit(1)

    def cut(self, replies_arrive=False):
        """Drop all packets silently. Those in flight from NAME0 are dropped too, unless replies_arrive."""
        self._state[0] = CUT_AT_END_0 if replies_arrive else CUT

    def restore(self):
        self._state[0] = UP

    def _relay(self, delay):
        set_realtime(True)
        opposite = dict(zip(self._ends, reversed(self._ends)))
        in_flight = collections.deque()
        while True:
            timeout = max(0, in_flight[0][0] - time.monotonic()) if in_flight else None
            for end in select.select(self._ends, [], [], timeout)[0]:
                packet = os.read(end, 65536)
                if self._state[0] == UP:
                    in_flight.append((time.monotonic() + delay, opposite[end], packet))
            while in_flight and in_flight[0][0] <= time.monotonic():
                _, end, packet = in_flight.popleft()
                if self._state[0] == UP or (self._state[0] == CUT_AT_END_0 and end == self._ends[1]):
                    self._deliver(end, packet)

    def _deliver(self, end, packet):
        # The device is down during setup, and the pipe is full while nobody reads it.
        with contextlib.suppress(OSError):
            os.write(end, packet)
            if end == self._ends[0]:
                os.write(self._announce, b".")
