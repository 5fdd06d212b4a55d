"""Reads the host's events and applies them to machines."""

import gc
import os
import sys
from _thread import start_new_thread

from . import (
    calls,
    census,
    declarations,
    disk,
    frameworks,
    host,
    imports,
    jobs,
    modules,
    network,
    pristine,
    routines,
    scheduler,
    stacks,
    store,
    threads,
)
from .call import Call, open_calls

_FULL_COLLECTION = 50  # runs

_machines: dict[str, scheduler.Machine] = {}
_runs = 0


def _collect() -> None:
    """Collects garbage between runs only: finalizers close sockets, at moments that earlier runs would decide."""
    global _runs
    _runs += 1
    pristine.restore()
    frameworks.forget()
    gc.collect(2 if _runs % _FULL_COLLECTION == 0 else 1)
    disk.discard()


def _describe() -> None:
    disk.isolate()
    try:
        modules.first_load()
    except BaseException as error:
        stacks.abort(error)
    else:
        declarations.describe()


def _switch(machine: scheduler.Machine) -> None:
    modules.switch(scheduler.machine, machine)
    disk.switch(scheduler.machine, machine)
    scheduler.machine = machine


def _leave_ended() -> None:
    """Drops an ended machine. The finalizers of its objects must not draw or send as the machine that comes next."""
    if scheduler.machine.ended:
        _switch(scheduler.nobody())


def _next_event() -> None:
    _leave_ended()
    key, monotonic, wall, verb, subject, *fields = host.receive()
    if verb == "boot":
        if not _machines:
            _collect()
        seed, name, pid, traced, *addresses = fields
        _machines[key] = scheduler.Machine(int(seed), name, int(pid), traced == "1", *addresses)
    machine, number = _machines[key], int(subject)
    if machine is not scheduler.machine:
        _switch(machine)
    machine.monotonic, machine.wall, machine.site = int(monotonic), int(wall), ""
    match verb:
        case "data" | "open" | "closed" if socket := network.sockets.of(machine).get(number):
            socket.deliver(verb, *fields)
        case "preempt":
            machine.preemptible = True
        case "locate":
            machine.locates = True
        case "observe":
            machine.observes = True
        case "isolate":
            disk.isolate()
        case "tick":
            machine.ticked = machine.monotonic
        case "call":
            routines.note_call()
            handle, method, wait, *request = fields
            call = open_calls.of(machine)[number] = Call(number, method, int(wait))
            calls.handle(handle).pending.append((call, request))
        case "cancel" if number in open_calls.of(machine):
            open_calls.of(machine)[number].cancel(*fields)
        case "new":
            calls.handles.of(machine)[subject] = calls.Handle(number, *fields)
        case "newjob":
            calls.handles.of(machine)[subject] = jobs.Handle(number, *fields)
        case "newleader":
            calls.handles.of(machine)[subject] = jobs.LeaderHandle(number, *fields)
        case "accessed":
            store.replies.of(machine)[number] = host.decode(*fields)
        case "worked":
            jobs.end_work(number, *fields)
        case "sources":
            declarations.send_sources()
            imports.send_unmatched()
        case "timers" if fields:
            host.send(f"latest {routines.latest_new_timer(number)}")
        case "timers":
            host.send(f"latest {max((t.wake_at for t in machine.tasks if t.wake_at <= number), default=0)}")
        case "census":
            census.send()
        case "describe":
            threads.spawn(_describe)
        case "end":
            _machines.pop(key).ended = True


def _note_site() -> None:
    """Remembers the caller for a client that writes from a thread of its own."""
    if site := stacks.site():
        scheduler.machine.site = site
        if scheduler.machine.locates:
            stacks.report("from 0", "", site)


def _begin() -> None:
    _next_event()
    scheduler.hand_over()


def serve() -> None:
    gc.freeze()  # no collection needs to visit the shim and its imports
    scheduler.next_event, scheduler.before_blocking = _next_event, _note_site
    start_new_thread(_begin, ())
    try:
        os.read(0, 1)
        if task := scheduler.running:
            os.write(2, stacks.of_frame(sys._current_frames()[task.carrier.ident]).encode())
    finally:
        host.exit_now(1)
