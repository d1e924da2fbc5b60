// The client's link to the members. Partitions and slow links do not affect it.
import type { EtcdMember } from "../../server/member/index.ts";
import type { Loop, SimMember } from "../../../sim/index.ts";
import type { Flight, Recording } from "./recording.ts";
import { clientLinkMs } from "./settings.ts";

export class ClientLink {
  readonly recording: Recording;
  readonly #loop: Loop;

  constructor(loop: Loop, recording: Recording) {
    this.#loop = loop;
    this.recording = recording;
  }

  get nowMs(): number {
    return this.#loop.nowUs / 1000;
  }

  note(text: string): void {
    this.recording.notes.push({ atMs: this.nowMs, kind: "client", text });
  }

  /** Runs `arrive` in the member's process. Returns the reason if the member takes no requests. */
  request(
    member: SimMember,
    label: string,
    arrive: (server: EtcdMember) => void,
  ): string | undefined {
    const { server, process, index, name, isReady } = member;
    if (server === undefined) return `${name} is stopped`;
    if (!isReady) return `${name} has not reached a leader since it started`;
    this.#record({ from: "client", to: index, type: "request", label });
    this.#loop.after(clientLinkMs * 1000, process, "request", () => arrive(server));
    return undefined;
  }

  respond(member: SimMember, label: string, arrive: () => void): void {
    this.#record({ from: member.index, to: "client", type: "response", label });
    this.#loop.after(clientLinkMs * 1000, undefined, "response", arrive);
  }

  #record(message: Pick<Flight, "from" | "to" | "type" | "label">): void {
    const times = { atMs: this.nowMs, delayMs: clientLinkMs, arrivedMs: this.nowMs + clientLinkMs };
    this.recording.flights.push({ ...message, ...times, channel: "client" });
  }
}
