// Polls peer addresses for their reports, and keeps the last response of each. A slow address does
// not delay the others.
import { decodeUtf8, id64Hex, peerUrls } from "../../../base/index.ts";
import type { AskPeer, PeerAnswer } from "../../../io/rafthttp/index.ts";
import { type AutopilotOptions, timeouts } from "./options.ts";
import {
  copyHeader,
  type Listed,
  parseReport,
  type Report,
  reportPath,
  runHeader,
} from "./report.ts";

export interface Answer {
  /** "withoutAutopilot" is a server without the autopilot. "silent" is unknown, and never counts as empty. */
  readonly kind: "report" | "withoutAutopilot" | "silent";
  readonly report?: Report;
  /** The report's raw text. Most responses repeat it, and then need not be parsed again. */
  readonly text?: string;
  /** Why it is silent. */
  readonly problem?: string;
  /** When a response of this kind, with this id, first arrived. */
  readonly sinceMs: number;
  /** When the request for the last response was sent. */
  readonly askedMs: number;
}

/** The last response of every address that is polled. */
export type Answers = ReadonlyMap<string, Answer>;

/** The most callers that are tracked. Further ones are ignored until one of these expires. */
const callersMax = 64;
/** The most addresses that are polled. Further ones stay unknown. */
const addressesMax = 256;

/**
 * When this changes between two responses, the address has a different process or state, and
 * `sinceMs` starts again.
 */
const identityOf = ({ kind, report }: Pick<Answer, "kind" | "report">): string =>
  `${kind} ${report?.id} ${report?.isEmpty}`;

const hasData = (answer: Answer | undefined): boolean =>
  answer?.kind === "withoutAutopilot" || answer?.report?.isEmpty === false;

type Content = Pick<Answer, "kind" | "report" | "text" | "problem">;

function read(answer: PeerAnswer | Error, last: Answer): Content {
  if (answer instanceof Error) return { kind: "silent", problem: answer.message };
  if (answer.status === 404) return { kind: "withoutAutopilot" };
  const text = answer.status === 200 ? (decodeUtf8(answer.body) ?? "") : "";
  const report = text === last.text ? last.report : parseReport(text);
  if (report !== undefined) return { kind: "report", report, text };
  return { kind: "silent", problem: `status ${answer.status} without a report` };
}

export class Survey {
  readonly #options: Pick<AutopilotOptions, "clock" | "electionMs">;
  readonly #answers = new Map<string, Answer>();
  readonly #pending = new Set<string>();
  /**
   * When each address last called. Infinity means that it is polled for as long as this member is empty.
   */
  readonly #callers = new Map<string, number>();

  constructor(options: Pick<AutopilotOptions, "clock" | "electionMs">) {
    this.#options = options;
  }

  get answers(): Answers {
    return this.#answers;
  }

  /** Notes the header X-PeerURLs of a request, so that its sender is polled too. */
  noteCaller(header: string): void {
    for (const url of peerUrls(header.split(",")) ?? []) {
      const calledMs = this.#callers.get(url);
      if (calledMs === undefined && this.#callers.size >= callersMax) continue;
      this.#callers.set(url, Math.max(calledMs ?? -Infinity, this.#options.clock.nowMs()));
    }
  }

  /**
   * Polls `known` and the recent callers, except those with a request in flight. This member's own
   * addresses are polled only with `includesOwn`.
   */
  poll(ask: AskPeer, self: Report, known: readonly string[], { includesOwn = false } = {}): void {
    const { clock, electionMs } = this.#options;
    const askedMs = clock.nowMs();
    for (const [url, calledMs] of this.#callers) {
      // An empty member never forgets a caller that has data. If that caller goes silent, it must
      // still prevent a bootstrap.
      if (self.isEmpty && hasData(this.#answers.get(url))) this.#callers.set(url, Infinity);
      else if (askedMs - calledMs > timeouts.caller * electionMs) this.#callers.delete(url);
      else if (!self.isEmpty && calledMs === Infinity) this.#callers.delete(url);
    }
    const urls = new Set([...known, ...this.#callers.keys()].slice(0, addressesMax));
    if (!includesOwn) for (const url of self.peerUrls) urls.delete(url);
    for (const url of this.#answers.keys()) if (!urls.has(url)) this.#answers.delete(url);
    for (const url of urls) {
      if (!this.#answers.has(url)) {
        this.#answers.set(url, { kind: "silent", sinceMs: askedMs, askedMs });
      }
      if (this.#pending.has(url)) continue;
      this.#pending.add(url);
      // Send our URLs only to known addresses. Otherwise two unrelated processes would each count
      // the other as a caller, and poll it forever.
      const headers = {
        "X-Server-From": id64Hex(self.id),
        ...(self.runId !== undefined && { [runHeader]: id64Hex(self.runId) }),
        ...(self.copyOfId !== undefined && { [copyHeader]: id64Hex(self.copyOfId) }),
        ...(known.includes(url) && { "X-PeerURLs": self.peerUrls.join(",") }),
      };
      const timeoutMs = timeouts.answer * electionMs;
      ask({ method: "GET", url: bareUrl(url) + reportPath, headers, timeoutMs }, (answer) =>
        this.#answered(url, answer, askedMs),
      );
    }
  }

  #answered(url: string, answer: PeerAnswer | Error, askedMs: number): void {
    this.#pending.delete(url);
    const last = this.#answers.get(url);
    if (last === undefined) return;
    const content = read(answer, last);
    if (!(answer instanceof Error) && this.#isFromWrongServer(url, content))
      answer.closeConnection?.();
    const isSame = identityOf(last) === identityOf(content);
    const sinceMs = isSame ? last.sinceMs : this.#options.clock.nowMs();
    this.#answers.set(url, { ...content, sinceMs, askedMs });
  }

  /**
   * Whether a stale DNS answer has led the connection for `url` to another server. The polls keep it
   * busy, so it would never be replaced. Only the response may decide this. A later DNS answer may be the
   * wrong one, and forwarded lease renewals depend on the same connections.
   */
  #isFromWrongServer(url: string, { report }: Content): boolean {
    // A process that polls us from this URL has an autopilot, and would have sent a report.
    if (report === undefined) return this.#callers.has(url);
    const recorded = report.cluster?.members.find(({ id }) => id === report.id)?.peerUrls ?? [];
    return !overlap([url], [...report.peerUrls, ...recorded]);
  }
}

export const bareUrl = (url: string): string => url.replace(/[?#].*$/, "");

export const overlap = (some: readonly string[], others: readonly string[]): boolean =>
  some.some((url) => others.some((other) => bareUrl(other) === bareUrl(url)));

/**
 * Returns the addresses to poll. An empty member also polls every address that the others know,
 * because any of them may have data.
 */
export function knownAddresses(self: Report, answers: Answers): string[] {
  const heard = [...answers.values()].flatMap(({ report }) => report ?? []);
  const named = ({ list, cluster }: Report): Listed[] => [...list, ...(cluster?.members ?? [])];
  const isMember = ({ cluster }: Report): boolean => cluster?.clusterId === self.cluster?.clusterId;
  const sources = self.isEmpty ? heard : heard.filter(isMember);
  const misplaced = [...answers].flatMap(([url, { report }]) =>
    report === undefined || report.peerUrls.includes(url) ? [] : [report],
  );
  const all = [self, ...sources].flatMap(named).concat(misplaced, self.split?.other.members ?? []);
  return all.flatMap(({ peerUrls: urls }) => urls.map(bareUrl));
}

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
