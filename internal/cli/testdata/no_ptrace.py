"""Runs a command as on a machine that forbids ptrace. For Linux on amd64."""
import ctypes
import errno
import os
import struct
import sys

PTRACE, SET_SECCOMP, SET_NO_NEW_PRIVS, FILTER = 101, 22, 38, 2
LOAD, JUMP_IF_EQUAL, RETURN = 0x20, 0x15, 0x06
FAIL, ALLOW = 0x50000, 0x7FFF0000

steps = [(LOAD, 0, 0, 0), (JUMP_IF_EQUAL, 0, 1, PTRACE), (RETURN, 0, 0, FAIL | errno.EPERM), (RETURN, 0, 0, ALLOW)]
code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in steps))
prctl = ctypes.CDLL(None).prctl
if prctl(SET_NO_NEW_PRIVS, 1, 0, 0, 0) or prctl(SET_SECCOMP, FILTER, struct.pack("HP", len(steps), ctypes.addressof(code))):
    sys.exit("cannot install the filter")
os.execv(sys.argv[1], sys.argv[1:])
