"""Prints what etcd3gw and websocket-client get on both sides of each threshold: thresholds.py HOST:PORT"""
import base64
import hashlib
import json
import queue
import sys

import etcd3gw
import websocket
from etcd3gw.watch import Watcher


def b64(text):
    return base64.b64encode(text.encode()).decode()


def report(what, value):
    print(f"{what}: {hashlib.sha1(repr(value).encode()).hexdigest()}")


host, port = sys.argv[1].split(":")
client = etcd3gw.client(host, int(port), api_path="/v3/")
events = queue.Queue()
watcher = Watcher(client, "k/", events.put, range_end="k0")
socket = websocket.create_connection(f"ws://{host}:{port}/v3/watch", timeout=60)
socket.send(json.dumps({"create_request": {"key": b64("k/"), "range_end": b64("k0")}}))
socket.recv_frame()


def observe(what, count):
    report(f"{what}, etcd3gw's events", [events.get(timeout=60) for _ in range(count)])
    report(f"{what}, one frame", json.loads(socket.recv_frame().data)["result"]["events"])


def check(what, count):
    observe(f"{what} put", count)
    report(f"{what} read", client.get_prefix("k/"))
    client.delete_prefix("k/")
    observe(f"{what} deleted", count)


for size in [255, 258] + [1024 * n for n in (1, 2, 4, 15, 17, 47, 49, 63, 65, 255, 257, 321, 1023, 1025, 1535)]:
    client.put("k/a", "v" * size)
    check(f"{size} bytes", 1)
for count in (31, 33, 511, 513, 2047, 2049, 4097, 20001):
    keys = (f"k/{at}".ljust(48, "-") for at in range(count))
    client.transaction({"success": [{"request_put": {"key": b64(key)}} for key in keys]})
    check(f"{count} keys", count)
watcher.stop()
