#!/usr/bin/python3
"""A stand-in for systemd, for the one unit etcd.service on a machine of the drills.

It keeps the unit's user, variables, directories, readiness and restarts, its read-only system, and its
filters of calls and address families. A forbidden call kills, as in a unit without SystemCallErrorNumber.
"""
import ctypes, errno, glob, os, pwd, select, signal, socket, subprocess, sys, time

UNIT, ENABLED = "/etc/systemd/system/etcd.service", "/etc/systemd/etcd.enabled"
PID, STATE, NOTIFY, JOURNAL = "/run/etcd.pid", "/run/etcd.state", "/run/notify", "/var/log/etcd"
MAIN = "/run/etcd.main"
libc = ctypes.CDLL(None, use_errno=True)


def pairs(path):
    return [line.rstrip("\n").split("=", 1) for line in open(path) if "=" in line and line[0] != "#"]


def settings(name):
    paths = [UNIT] + sorted(glob.glob(UNIT + ".d/*.conf"))
    return [value for path in paths for key, value in pairs(path) if key == name]


def read(path):
    try:
        return open(path).read()
    except FileNotFoundError:
        return ""


def write(path, text):
    with open(path + ".new", "w") as file:
        file.write(text)
    os.rename(path + ".new", path)


def check(result):
    if result != 0:
        raise OSError(ctypes.get_errno(), "a system call failed")


def protect_system(writable):
    new_namespace, read_only, remount, bind, recursive, private = 0x20000, 1, 32, 4096, 16384, 1 << 18
    mount = lambda path, flags: check(libc.mount(path.encode(), path.encode(), b"tmpfs", flags, None))
    check(libc.unshare(new_namespace))
    mount("/", recursive | private)
    for path in writable:
        mount(path, bind)
    if settings("PrivateTmp") == ["yes"]:
        mount("/tmp", 0)
    if settings("ProtectSystem") == ["strict"]:
        for path in ["/", "/etc", "/mnt", "/opt", "/run", "/var/cache", "/var/lib", "/var/log"]:
            mount(path, remount | bind | read_only)


def allowed_calls():
    groups = {}
    listing = subprocess.run(["systemd-analyze", "syscall-filter"], capture_output=True, text=True, check=True)
    for line in listing.stdout.splitlines():
        if line.startswith("@"):
            members = groups[line] = []
        elif line.startswith(" ") and "#" not in line:
            members.append(line.strip())
    expand = lambda names: {call for name in names for call in (expand(groups[name]) if name[0] == "@" else [name])}
    calls = set()
    for value in settings("SystemCallFilter"):
        calls = calls - expand(value[1:].split()) if value[0] == "~" else calls | expand(value.split())
    return calls


def load_filters(calls, families):
    seccomp = ctypes.CDLL("libseccomp.so.2")
    seccomp.seccomp_init.restype = ctypes.c_void_p
    kill, fail, allow = (ctypes.c_uint32(n) for n in (0x80000000, 0x50000 | errno.EAFNOSUPPORT, 0x7FFF0000))
    number = lambda name: seccomp.seccomp_syscall_resolve_name(name.encode())
    sockets, others = (ctypes.c_void_p(seccomp.seccomp_init(action)) for action in (allow, kill))
    for family in set(range(64)) - families:
        first_argument_equals = (ctypes.c_uint64 * 3)(4 << 32, family, 0)
        check(seccomp.seccomp_rule_add_array(sockets, fail, number("socket"), 1, first_argument_equals))
    for call in calls:
        if number(call) >= 0:
            check(seccomp.seccomp_rule_add(others, allow, number(call), 0))
    check(seccomp.seccomp_load(sockets))
    check(seccomp.seccomp_load(others))


def execute():
    user = pwd.getpwnam(settings("User")[0])
    writable = ["/var/lib/" + settings("StateDirectory")[0], "/var/cache/" + settings("CacheDirectory")[0]]
    for path in writable:
        os.makedirs(path, 0o700, exist_ok=True)
        os.chown(path, user.pw_uid, user.pw_gid)
    variables = {"PATH": "/usr/bin:/bin", "NOTIFY_SOCKET": NOTIFY, "INVOCATION_ID": os.urandom(16).hex()}
    variables.update(value.split("=", 1) for value in settings("Environment"))
    for path in glob.glob(settings("EnvironmentFile")[0].lstrip("-")):
        variables.update(pairs(path))
    command, calls = settings("ExecStart")[-1].split(), allowed_calls()
    families = {getattr(socket, name) for name in settings("RestrictAddressFamilies")[0].split()}
    os.umask(int(settings("UMask")[0], 8))
    os.chdir("/")
    protect_system(writable + " ".join(settings("ReadWritePaths")).split())
    os.setgroups([])
    os.setgid(user.pw_gid)
    os.setuid(user.pw_uid)
    load_filters(calls, families)
    os.execve(command[0], command, variables)


def spawn():
    # Until its exec, the child has the supervisor's handler, which would swallow an early stop.
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
    child = os.fork()
    if child == 0:
        signal.signal(signal.SIGTERM, signal.SIG_DFL)
    signal.pthread_sigmask(signal.SIG_UNBLOCK, [signal.SIGTERM])
    return child or execute()


def supervise():
    is_stopping = False

    def on_stop(*_):
        nonlocal is_stopping
        is_stopping = True

    signal.signal(signal.SIGTERM, on_stop)
    write(PID, str(os.getpid()))
    notifications = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    notifications.bind(NOTIFY)
    os.chmod(NOTIFY, 0o777)
    while not is_stopping:
        write(STATE, "starting")
        child = spawn()
        write(MAIN, str(child))
        is_signalled = False
        while (ended := os.waitpid(child, os.WNOHANG))[0] == 0:
            if is_stopping and not is_signalled:
                os.kill(child, signal.SIGTERM)
                is_signalled = True
            if select.select([notifications], [], [], 0.1)[0] and b"READY=1" in notifications.recv(999):
                write(STATE, "ready")
        print("systemd: exit status", os.waitstatus_to_exitcode(ended[1]), flush=True)
        write(STATE, "failed")
        again = time.monotonic() + int(settings("RestartSec")[0].rstrip("s"))
        while not is_stopping and time.monotonic() < again:
            time.sleep(0.1)
    for path in (NOTIFY, STATE, PID):
        os.remove(path)
    os._exit(0)


def wait_until(holds):
    while not holds():
        time.sleep(0.05)


def stop():
    if read(PID):
        os.kill(int(read(PID)), signal.SIGTERM)
        wait_until(lambda: not read(PID))


def start():
    if not read(PID) and os.fork() == 0:
        os.setsid()
        journal = os.open(JOURNAL, os.O_WRONLY | os.O_APPEND | os.O_CREAT)
        for descriptor, target in enumerate([os.open(os.devnull, os.O_RDONLY), journal, journal]):
            os.dup2(target, descriptor)
        supervise()
    wait_until(lambda: read(STATE) not in ("", "failed"))
    if "--no-block" not in sys.argv:
        wait_until(lambda: read(STATE) != "starting")
        sys.exit(None if read(STATE) == "ready" else "Job for etcd.service failed.")


verb, *units = [word for word in sys.argv[1:] if not word.startswith("--")]
assert units == ["etcd"] or verb in ("daemon-reload", "default"), sys.argv
assert verb in ("daemon-reload", "default", "disable", "enable", "show", "start", "stop", "restart"), sys.argv
if verb == "show":
    states = {
        "": ("inactive", "dead", 0),
        "starting": ("activating", "start", read(MAIN) or 0),
        "ready": ("active", "running", read(MAIN)),
        "failed": ("activating", "auto-restart", 0),
    }
    print("ActiveState=%s\nSubState=%s\nMainPID=%s" % states[read(STATE)])
if verb == "enable":
    write(ENABLED, "yes")
if verb == "disable":
    write(ENABLED, "")
if verb in ("stop", "restart") or (verb == "disable" and "--now" in sys.argv):
    stop()
if verb in ("start", "restart") or (verb == "enable" and "--now" in sys.argv) or (verb == "default" and read(ENABLED)):
    start()
