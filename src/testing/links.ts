// The peer connections of a test cluster, which a partition cuts.
import type { PeerCall, PeerDialer } from "../io/http/index.ts";

interface Open {
  readonly from: number;
  readonly to: number;
  readonly cut: () => void;
}

export class Links {
  /** The members' peer URLs, by their numbers. */
  readonly #urls: readonly string[];
  readonly #open = new Set<Open>();
  #isCut: (from: number, to: number) => boolean = () => false;

  constructor(urls: readonly string[]) {
    this.#urls = urls;
  }

  /** Only members of one group reach each other. An unlisted member is isolated. */
  partition(groups: readonly (readonly number[])[]): void {
    const groupOf = (member: number): number => groups.findIndex((group) => group.includes(member));
    this.#isCut = (from, to) => groupOf(from) === -1 || groupOf(from) !== groupOf(to);
    for (const call of this.#open) if (this.#isCut(call.from, call.to)) call.cut();
  }

  heal(): void {
    this.#isCut = () => false;
  }

  /** Returns the dialer of member `from`. */
  between(from: number, dialer: PeerDialer): PeerDialer {
    return {
      open: (request, events) => {
        const to = this.#urls.findIndex((url) => request.url.startsWith(`${url}/`));
        const lost = (): void => events.onError(new Error("no route to host"));
        if (this.#isCut(from, to)) {
          setImmediate(lost);
          return nothing;
        }
        const call = dialer.open(request, {
          ...events,
          onHead: (head) => events.onHead(head),
          onBytes: (bytes) => events.onBytes(bytes),
          onDrain: () => events.onDrain(),
          onEnd: () => {
            this.#open.delete(open);
            events.onEnd();
          },
          onError: (error) => {
            this.#open.delete(open);
            events.onError(error);
          },
        });
        const open: Open = {
          from,
          to,
          cut: () => {
            this.#open.delete(open);
            call.abort();
            lost();
          },
        };
        this.#open.add(open);
        return {
          write: (bytes) => call.write(bytes),
          end: () => call.end(),
          abort: () => {
            this.#open.delete(open);
            call.abort();
          },
        };
      },
      close: () => dialer.close(),
    };
  }
}

const nothing: PeerCall = { write: () => true, end: () => {}, abort: () => {} };
