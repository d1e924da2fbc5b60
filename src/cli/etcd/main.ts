// bin/etcd.
import { runEtcd } from "./run-etcd.ts";
import { tuneV8 } from "./tune-v8.ts";

tuneV8();
void runEtcd(process.argv.slice(2));
