"""Runs a command as on a virtual machine that accepts prctl(PR_SET_TSC), and then traps nothing. It needs amd64."""
import ctypes
import os
import struct
import sys

LOAD, IF_EQUAL, RETURN = 0x20, 0x15, 0x06
SYS_PRCTL, PR_SET_SECCOMP, PR_SET_TSC, PR_SET_NO_NEW_PRIVS = 157, 22, 26, 38
SKIP_AND_SUCCEED, ALLOW = 0x00050000, 0x7FFF0000

steps: list[tuple[int, int, int, int]] = [
    (LOAD, 0, 0, 0), (IF_EQUAL, 0, 3, SYS_PRCTL),
    (LOAD, 0, 0, 16), (IF_EQUAL, 0, 1, PR_SET_TSC),
    (RETURN, 0, 0, SKIP_AND_SUCCEED), (RETURN, 0, 0, ALLOW),
]
code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in steps))
program = struct.pack("HP", len(steps), ctypes.addressof(code))
libc = ctypes.CDLL(None, use_errno=True)
if libc.prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) or libc.prctl(PR_SET_SECCOMP, 2, program, 0, 0):
    sys.exit("cannot install the filter: " + os.strerror(ctypes.get_errno()))
os.execvp(sys.argv[1], sys.argv[1:])
