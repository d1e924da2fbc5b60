// `npm test` opens the released directories without Go. Here Go's etcd and etcdctl take part.
import assert from "node:assert/strict";
import { backingKind } from "../e2e/server-process.ts";
import "../released/data-directories.test.ts";

assert.equal(backingKind, "etcd", "`npm run test:fetch` builds Go's etcd");
