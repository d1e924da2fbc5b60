// Loads the state that all members share from the database, at a start and after a snapshot.
//
// A snapshot replaces `database`. The tables of leases, members, alarms and users are refilled from
// it instead, because they also hold what belongs to this member alone, such as tokens and metrics.
// References to them therefore never become stale.
import { Alarms } from "../../core/apply/index.ts";
import { AuthStore } from "../../core/auth/index.ts";
import type { Lessor } from "../../core/lease/index.ts";
import { Cluster } from "../../core/membership/index.ts";
import type { BackendHost } from "./backend-host.ts";
import { followByStorage, invalidDowngrade, isLessMinor } from "./cluster/cluster-version.ts";
import { noCredentials } from "./credentials.ts";
import { lessorFor } from "./leases/lease-clock.ts";
import { MemberDatabase } from "./member-database.ts";
import type { MemberDeps } from "./member-deps.ts";
import type { Prepared } from "./snapshot/received-database.ts";

export class ReplicatedState {
  readonly lessor: Lessor;
  readonly cluster: Cluster;
  readonly alarms = new Alarms();
  readonly auth: AuthStore;
  readonly #deps: MemberDeps;
  #database: MemberDatabase;

  constructor(deps: MemberDeps, isStopped: () => boolean) {
    const { options, databaseFile, log, credentials = noCredentials } = deps;
    const { thresholds } = options;
    this.#deps = deps;
    this.cluster = new Cluster({ learnersMax: options.maxLearners });
    this.lessor = lessorFor(options);
    this.#database = MemberDatabase.load(databaseFile.host, { ...deps, thresholds, isStopped });
    const { store, records } = this.#database;
    this.#restoreLeases();
    this.auth = new AuthStore({ backend: store.backend, tokens: credentials.tokens, log });
    log.info("kvstore restored", { "current-rev": store.currentRevision });
    this.alarms.restore(records.alarms());
    this.restoreCluster();
  }

  get database(): MemberDatabase {
    return this.#database;
  }

  /**
   * Loads everything from another file, in the order of EtcdServer.applySnapshot. Returns the old
   * database, which the caller must retire.
   */
  replace(backend: BackendHost, prepared: Prepared | undefined): MemberDatabase {
    const { log } = this.#deps;
    const old = this.#database;
    log.info("restoring mvcc store");
    this.#database = old.successor(backend, prepared?.restore);
    log.info("restored mvcc store", { "consistent-index": this.#database.appliedIndex });
    log.info("restoring lease store");
    if (prepared === undefined) this.#restoreLeases();
    else this.lessor.replaceBy(prepared.lessor);
    log.info("restored lease store");
    log.info("restoring alarm store");
    this.alarms.restore(this.#database.records.alarms());
    log.info("restored alarm store");
    log.info("restoring auth store");
    this.auth.recover(backend.backend);
    log.info("restored auth store");
    log.info("restoring cluster configuration");
    this.restoreCluster();
    log.info("restored cluster configuration");
    return old;
  }

  /** Loads the leases, and reattaches their keys from the store. */
  #restoreLeases(): void {
    const { records, store } = this.#database;
    this.lessor.restore(records.leases());
    if (this.lessor.size === 0) return;
    store.visitLeases((key, lease) => this.lessor.setLease(key, lease));
  }

  restoreCluster(): void {
    const { options, log } = this.#deps;
    const { records } = this.#database;
    this.cluster.restore(records.members(), records.removedIds());
    const version = records.clusterVersion();
    this.cluster.version = version;
    if (version === undefined) return;
    if (isLessMinor(options.serverVersion, version)) throw invalidDowngrade(this.#deps, version);
    followByStorage(version, records, log);
  }
}
