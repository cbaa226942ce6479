"""Tells chaos which line has sent each command, and which exception has ended a thread or a task.

The kit loads this file only for one extra run of a confirmed bug. A mark with the place goes into the connection
before the command, and chaos removes it.
"""
from __future__ import annotations

import asyncio
import contextlib
import os
import socket
import sys
import threading
import traceback
import weakref
from types import FrameType
from typing import Any, Callable, Iterable, Iterator

Stack = Iterable["tuple[FrameType, int]"]  # with line numbers, the innermost first

# Installed packages that pass on the commands of their callers. So does any package that writes to the connection.
CLIENTS = frozenset("""aiopg aioredis anyio asgiref async_timeout asyncpg databases ddtrace django django_redis
    opentelemetry peewee psycopg psycopg2 psycopg_binary psycopg_c psycopg_pool redis sentry_sdk sqlalchemy sqlmodel
    tortoise valkey wrapt""".split())
KIT_CLIENTS = ("hostkit_redis.py", "hostkit_postgres.py")
RUNTIME = os.path.dirname(os.__file__) + os.sep


def is_installed(frame: FrameType) -> bool:
    return "-packages" + os.sep in frame.f_code.co_filename


def package(frame: FrameType) -> str:
    return str(frame.f_globals.get("__name__")).partition(".")[0]


def is_package(frame: FrameType) -> bool:
    """A client may be a copy anywhere on the path. A module of the user, such as locks/redis.py, has another package."""
    return is_installed(frame) or bool(frame.f_globals.get("__package__"))


def is_runtime(frame: FrameType) -> bool:
    file = frame.f_code.co_filename
    return not file.endswith(".py") or file.startswith(RUNTIME) and not is_installed(frame)


def relative(file: str) -> str:
    """Never names a folder above the project."""
    _, installed, within = file.rpartition("-packages" + os.sep)
    if installed:
        return within
    for root in (".", *sys.path):
        path = os.path.relpath(file, root or ".")
        if not path.startswith(".."):
            return path
    return os.path.basename(file)


def place_in(stack: Stack) -> str:
    """Returns the innermost place outside the kit, the runtime and the client, or ""."""
    for frame, line in stack:
        file, function = frame.f_code.co_filename, frame.f_code.co_name
        is_client = os.path.basename(file) in KIT_CLIENTS or package(frame) in CLIENTS and is_package(frame)
        if is_client or is_runtime(frame):
            continue
        if os.path.basename(file).startswith(("hostkit", "electionkit")):  # the kit has called the client directly
            break
        return f"{relative(file)}:{line}" + (f", in {function}" if function.isidentifier() else "")
    return ""


def without_writer(stack: Stack) -> Stack:
    """Leaves out the package or the object that writes to a socket, because that is the client."""
    writer = None
    for frame, line in stack:
        if is_runtime(frame):
            continue
        owner = sys.intern(package(frame)) if is_installed(frame) else frame.f_locals.get("self", frame)
        if writer is None:
            writer = owner
        if owner is not writer:
            yield frame, line


@contextlib.contextmanager
def borrowed(descriptor: int) -> Iterator[socket.socket]:
    """With a default timeout, a new socket object would turn off blocking, also for the owner of the descriptor."""
    blocks = os.get_blocking(descriptor)
    with socket.socket(fileno=os.dup(descriptor)) as copy:
        os.set_blocking(descriptor, blocks)
        yield copy


class Sources:
    def __init__(self, nodes: list[str], say: Callable[[Any], None]) -> None:
        self.nodes = nodes
        self.say = say
        self.starters: weakref.WeakKeyDictionary[Any, list[tuple[FrameType, int]]] = weakref.WeakKeyDictionary()

    def stack(self, frame: FrameType) -> Iterator[tuple[FrameType, int]]:
        """Goes on with the code that has started this task, for as long as that still waits in the same line."""
        starters = None
        with contextlib.suppress(RuntimeError, TypeError):  # no task runs
            starters = self.starters.get(asyncio.current_task())
        for own, line in traceback.walk_stack(frame):
            if starters and own.f_globals.get("__name__") == "asyncio.events":  # the frames beyond only run the loop
                break
            yield own, line
        for starter, line in starters or []:
            if starter.f_lineno != line:
                return
            yield starter, line

    def mark(self, descriptor: int, place: str) -> None:
        with contextlib.suppress(OSError), borrowed(descriptor) as copy:
            if copy.family == socket.AF_INET and "%s:%d" % copy.getpeername() in self.nodes:
                copy.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)  # or the command would wait for the mark
                os.write(descriptor, b"\xffsource " + place.encode(errors="replace") + b"\n")

    def watch_sockets(self, method: str) -> None:
        send = getattr(socket.socket, method)

        def marked_send(connection: socket.socket, *arguments: Any) -> Any:
            if connection.family == socket.AF_INET:
                self.mark(connection.fileno(), place_in(without_writer(self.stack(sys._getframe(1)))))
            return send(connection, *arguments)

        setattr(socket.socket, method, marked_send)

    def watch_libpq(self, frame: FrameType, event: str, called: Any) -> None:
        """Both versions of psycopg send from C, so this profiler marks the start and the end of their calls."""
        try:
            descriptor = psycopg2_socket(called) if event.startswith("c_") else psycopg3_socket(frame)
        except Exception:  # the connection is closed
            return
        if descriptor is not None:
            self.mark(descriptor, place_in(self.stack(frame)) if event.endswith("call") else "")

    def report(self, error: BaseException) -> None:
        stack = reversed(list(traceback.walk_tb(error.__traceback__)))
        self.say({"event": "raised", "text": type(error).__name__, "source": place_in(stack)})

    def watch_threads(self) -> None:
        print_error = threading.excepthook

        def report_and_print(end: threading.ExceptHookArgs) -> None:
            if isinstance(end.exc_value, Exception):
                self.report(end.exc_value)
            print_error(end)

        threading.excepthook = report_and_print

    def watch_tasks(self) -> None:
        create_task = asyncio.BaseEventLoop.create_task

        def create_watched_task(loop: Any, coroutine: Any, **options: Any) -> Any:
            task = create_task(loop, coroutine, **options)
            stack = list(self.stack(sys._getframe(1)))
            if any(is_runtime(frame) and frame.f_code.co_name == "wait_for" for frame, _ in stack):
                self.starters[task] = [(frame, line) for frame, line in stack if not is_runtime(frame)]
            elif getattr(coroutine, "cr_frame", None) and place_in([(coroutine.cr_frame, 1)]):
                task.add_done_callback(self.report_task)
            return task

        setattr(asyncio.BaseEventLoop, "create_task", create_watched_task)

    def report_task(self, task: asyncio.Future[Any]) -> None:
        error = None if task.cancelled() else task.exception()
        if error:
            self.report(error)


def psycopg2_socket(method: Any) -> int | None:
    driver = sys.modules.get("psycopg2.extensions")
    target: Any = getattr(method, "__self__", None)
    if driver and isinstance(target, driver.cursor):
        target = target.connection
    return target.fileno() if driver and isinstance(target, driver.connection) else None


def psycopg3_socket(frame: FrameType) -> int | None:
    exchanges = frame.f_code.co_name == "wait" and frame.f_globals["__name__"].startswith("psycopg.connection")
    return frame.f_locals["self"].pgconn.socket if exchanges else None


def install(init: dict[str, Any], say: Callable[[Any], None]) -> None:
    sources = Sources(init["nodes"], say)
    for method in ("send", "sendall", "sendmsg"):
        sources.watch_sockets(method)
    sources.watch_threads()
    sources.watch_tasks()
    threading.setprofile(sources.watch_libpq)
    sys.setprofile(sources.watch_libpq)
