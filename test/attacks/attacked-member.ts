// A real member under attack, a normal client that uses it meanwhile, and the checks after each attack.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { Client, credentials } from "@grpc/grpc-js";
import { CertificateFolder } from "../integration/tls/certificates.ts";
import { freePorts, ServerProcess, waitedForCoreMs } from "../e2e/server-process.ts";
import type { Judging } from "../support/judging.ts";

const MiB = 1024 * 1024;
/** The most memory growth that may remain after an attack. */
const growthMax = 64 * MiB;
/** The most memory growth during an attack, including uncollected garbage. */
const growthMeanwhileMax = 96 * MiB;
/** A p99 below this always passes, because test machines are busy. */
const latencyFloorMs = 250;
/** What V8 and malloc may keep of a flood's garbage. It varies with the timing of collections. */
const garbageMax = 96 * MiB;
/** What calls may hold of the budget after an attack: the other client's, and the scrape. */
const heldMax = MiB;
/** Where latency is not judged, the other client need not keep a core busy. */
const bystanderPauseMs = 20;
const settleMs = 15_000;

/** One attack, and the response that it must get. */
export interface Attack {
  /** It makes so much garbage that the heap grows, and stays so. */
  readonly makesGarbage?: boolean;
  readonly id: string;
  /** Runs the attack, and returns a short description of the response. */
  readonly run: (arena: Arena) => Promise<string>;
  readonly answer: RegExp;
}

export interface Arena {
  readonly clientPort: number;
  readonly peerPort: number;
  /** A client port with TLS and a self-signed certificate. */
  readonly tlsPort: number;
}

export class AttackedMember implements Arena {
  readonly clientPort: number;
  readonly peerPort: number;
  readonly tlsPort: number;
  readonly #folder: CertificateFolder;
  readonly #server: ServerProcess;
  readonly #bystander: Client;
  readonly #pid: number;
  readonly #measures: boolean;
  #term = "";
  #quietP99Ms = 0;

  private constructor(
    server: ServerProcess,
    ports: readonly [number, number, number],
    folder: CertificateFolder,
    { measures }: Judging,
  ) {
    this.#measures = measures;
    this.#server = server;
    this.#folder = folder;
    this.#pid = server.pid;
    [this.clientPort, this.peerPort, this.tlsPort] = ports;
    this.#bystander = new Client(server.endpoint, credentials.createInsecure());
  }

  /** Starts the member, and measures the client's baseline latency. */
  static async start({ measures }: Judging): Promise<AttackedMember> {
    const [client, peer, tls] = (await freePorts(3)) as [number, number, number];
    const initialCluster = `default=http://127.0.0.1:${peer}`;
    const ports = [client, peer] as const;
    const address = { name: "default", ports, initialCluster };
    const folder = new CertificateFolder();
    const { certFile, keyFile } = await folder.issue("server", { hosts: ["127.0.0.1"] });
    const flags = [
      `--listen-client-urls=http://127.0.0.1:${client},https://127.0.0.1:${tls}`,
      `--cert-file=${certFile}`,
      `--key-file=${keyFile}`,
      `--quorate-request-memory-bytes=${growthMax}`,
      // The request timeout grows with this. It also counts the time that the member waits for a core.
      ...(measures ? [] : ["--election-timeout=50000"]),
    ];
    const server = await ServerProcess.start({ kind: "quorate", address, flags });
    const member = new AttackedMember(server, [client, peer, tls], folder, { measures });
    const quiet: number[] = [];
    for (let round = 0; round < (measures ? 300 : 30); round++) quiet.push(await member.#use());
    member.#quietP99Ms = percentile99(quiet);
    member.#term = await member.#raftTerm();
    return member;
  }

  /** Runs the attack beside the client, and checks its response and every bound. */
  async withstand({ id, run, answer, makesGarbage = false }: Attack): Promise<void> {
    const before = this.#residentBytes();
    const latencies: number[] = [];
    let isOver = false;
    let most = before;
    const over = Promise.withResolvers<void>();
    const bystander = (async () => {
      do {
        latencies.push(await this.#use());
        most = Math.max(most, this.#residentBytes());
        if (!this.#measures) await Promise.race([pause(bystanderPauseMs), over.promise]);
      } while (!isOver);
    })();
    let said: string;
    try {
      said = await run(this);
    } finally {
      isOver = true;
      over.resolve();
      await bystander;
    }
    assert.match(said, answer, id);
    assert.equal(this.#server.pid, this.#pid, id);
    await this.#budgetGivenBack(id);
    assert.equal(await this.#raftTerm(), this.#term, `${id}: an election`);
    if (!this.#measures) return;
    const settled = before + (makesGarbage ? garbageMax : 0);
    const grown = most - settled;
    assert.ok(grown <= growthMeanwhileMax, `${id}: ${(grown / MiB).toFixed(1)} MiB meanwhile`);
    await this.#settled(id, settled);
    const [p99, bound] = [percentile99(latencies), Math.max(3 * this.#quietP99Ms, latencyFloorMs)];
    assert.ok(p99 <= bound, `${id}: the other client's p99 was ${Math.round(p99)} ms of ${bound}`);
  }

  async stop(): Promise<void> {
    this.#bystander.close();
    await this.#server.dispose();
    this.#folder[Symbol.dispose]();
  }

  async #settled(id: string, before: number): Promise<void> {
    const deadline = Date.now() + settleMs;
    let grown = this.#residentBytes() - before;
    while (grown > growthMax && Date.now() < deadline) {
      await this.#use();
      await pause(100);
      grown = this.#residentBytes() - before;
    }
    assert.ok(grown <= growthMax, `${id}: ${(grown / MiB).toFixed(1)} MiB more than before`);
  }

  /** Resident memory includes garbage, so it hides a small leak. The member's own account does not. */
  async #budgetGivenBack(id: string): Promise<void> {
    const deadline = Date.now() + settleMs;
    let held = await this.#heldBytes();
    while (held >= heldMax && Date.now() < deadline) {
      await pause(100);
      held = await this.#heldBytes();
    }
    assert.ok(held < heldMax, `${id}: calls still hold ${held} bytes`);
  }

  async #heldBytes(): Promise<number> {
    const metrics = await (await fetch(`http://127.0.0.1:${this.clientPort}/metrics`)).text();
    return Number(/^quorate_request_memory_bytes (\S+)$/m.exec(metrics)?.[1]);
  }

  #residentBytes(): number {
    const status = readFileSync(`/proc/${this.#pid}/status`, "utf8");
    return Number(/VmRSS:\s+(\d+) kB/.exec(status)?.[1] ?? 0) * 1024;
  }

  /** Makes a put and a linearizable get. Returns the longer of the two latencies. */
  async #use(): Promise<number> {
    const put = await this.#call("/etcdserverpb.KV/Put", Buffer.from("0a0162120176", "hex"));
    const get = await this.#call("/etcdserverpb.KV/Range", Buffer.from("0a0162", "hex"));
    return Math.max(put, get);
  }

  /** A clock that excludes the time that the member or this process waits for a core. */
  #ownTimeMs(): number {
    return performance.now() - waitedForCoreMs(this.#pid) - waitedForCoreMs(process.pid);
  }

  #call(path: string, message: Buffer): Promise<number> {
    const since = this.#ownTimeMs();
    return new Promise((resolve, reject) => {
      this.#bystander.makeUnaryRequest(path, same, same, message, (error, reply) => {
        if (error !== null) reject(error);
        else if (reply === undefined || reply.length === 0) reject(new Error("an empty answer"));
        else resolve(this.#ownTimeMs() - since);
      });
    });
  }

  async #raftTerm(): Promise<string> {
    const url = `http://127.0.0.1:${this.clientPort}/v3/maintenance/status`;
    const response = await fetch(url, { method: "POST", body: "{}" });
    const status = (await response.json()) as { raftTerm?: string; leader?: string };
    assert.ok(status.raftTerm !== undefined);
    return `term ${status.raftTerm}, leader ${status.leader}`;
  }
}

const same = (bytes: Buffer): Buffer => bytes;

function percentile99(latencies: readonly number[]): number {
  const sorted = latencies.toSorted((one, other) => one - other);
  return sorted[Math.floor((sorted.length - 1) * 0.99)]!;
}
