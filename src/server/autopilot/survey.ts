// Asks peer addresses for their reports, and keeps the last answer of each. A slow address delays no other.
import { decodeUtf8, id64Hex, peerUrls } from "../../base/index.ts";
import type { AskPeer, PeerAnswer } from "../../io/rafthttp/index.ts";
import { type AutopilotOptions, timeouts } from "./options.ts";
import { parseReport, type Report, reportPath } from "./report.ts";

export interface Answer {
  /** "plain" is a server without the autopilot. "silent" is unknown, and never counts as empty. */
  readonly kind: "report" | "plain" | "silent";
  readonly report?: Report;
  /** Why it is silent. */
  readonly problem?: string;
  /** When an answer of this kind, with this id, first arrived. */
  readonly sinceMs: number;
  /** When the question for the last answer was sent. */
  readonly askedMs: number;
}

/** The last answer of every address that is asked. */
export type Answers = ReadonlyMap<string, Answer>;

/** Further callers are ignored until one of these has been quiet. */
const callersMax = 64;
/** Further addresses are not asked, and so stay unknown. */
const addressesMax = 256;

const identityOf = ({ kind, report }: Pick<Answer, "kind" | "report">): string =>
  `${kind} ${report?.id} ${report?.isEmpty}`;

function read(answer: PeerAnswer | Error): Pick<Answer, "kind" | "report" | "problem"> {
  if (answer instanceof Error) return { kind: "silent", problem: answer.message };
  if (answer.status === 404) return { kind: "plain" };
  const report = answer.status === 200 ? parseReport(decodeUtf8(answer.body) ?? "") : undefined;
  if (report !== undefined) return { kind: "report", report };
  return { kind: "silent", problem: `status ${answer.status} without a report` };
}

export class Survey {
  readonly #options: Pick<AutopilotOptions, "clock" | "electionMs">;
  readonly #answers = new Map<string, Answer>();
  readonly #pending = new Set<string>();
  /** When each address last called. */
  readonly #callers = new Map<string, number>();

  constructor(options: Pick<AutopilotOptions, "clock" | "electionMs">) {
    this.#options = options;
  }

  get answers(): Answers {
    return this.#answers;
  }

  /** Notes the header X-PeerURLs of a request, so that its sender is asked too. */
  heard(header: string): void {
    for (const url of peerUrls(header.split(",")) ?? []) {
      if (this.#callers.size < callersMax || this.#callers.has(url)) {
        this.#callers.set(url, this.#options.clock.nowMs());
      }
    }
  }

  /** Asks `known` and the recent callers, except where a question is still open. */
  poll(ask: AskPeer, self: Report, known: readonly string[]): void {
    const { clock, electionMs } = this.#options;
    const askedMs = clock.nowMs();
    for (const [url, calledMs] of this.#callers) {
      if (askedMs - calledMs > timeouts.caller * electionMs) this.#callers.delete(url);
    }
    const urls = new Set([...known, ...this.#callers.keys()].slice(0, addressesMax));
    for (const url of self.peerUrls) urls.delete(url);
    for (const url of this.#answers.keys()) if (!urls.has(url)) this.#answers.delete(url);
    for (const url of urls) {
      if (!this.#answers.has(url)) {
        this.#answers.set(url, { kind: "silent", sinceMs: askedMs, askedMs });
      }
      if (this.#pending.has(url)) continue;
      this.#pending.add(url);
      // A mere caller is not called in turn, or two strangers would ask each other for ever.
      const headers = {
        "X-Server-From": id64Hex(self.id),
        ...(known.includes(url) && { "X-PeerURLs": self.peerUrls.join(",") }),
      };
      const timeoutMs = timeouts.answer * electionMs;
      ask({ method: "GET", url: bareUrl(url) + reportPath, headers, timeoutMs }, (answer) =>
        this.#answered(url, read(answer), askedMs),
      );
    }
  }

  #answered(url: string, content: ReturnType<typeof read>, askedMs: number): void {
    this.#pending.delete(url);
    const last = this.#answers.get(url);
    if (last === undefined) return;
    const isSame = identityOf(last) === identityOf(content);
    const sinceMs = isSame ? last.sinceMs : this.#options.clock.nowMs();
    this.#answers.set(url, { ...content, sinceMs, askedMs });
  }
}

export const bareUrl = (url: string): string => url.replace(/[?#].*$/, "");

/** The reports that came from an address which their member advertises; one for each process. */
export function reportsOf(answers: Answers): Report[] {
  const reports = new Map<string, Report>();
  for (const [url, { report }] of answers) {
    if (report?.peerUrls.includes(url)) reports.set(String(report.peerUrls), report);
  }
  return [...reports.values()].toSorted(byName);
}

/** Orders by code units, so that every member gets the same order in any locale. */
export const byName = (a: { name: string }, b: { name: string }): number =>
  Number(a.name > b.name) - Number(a.name < b.name);
