// The client's port for time, randomness and connections. A simulator supplies its own.
import type { CallEvents, CallRequest, ClientCall, Endpoint } from "../../io/grpc-client/index.ts";

/** Ends a wait; harmless when it already ended. */
export type Cancel = () => void;

export interface ClientHost {
  /** Milliseconds since some start; never goes back. */
  nowMs(): number;
  /** Calls `fn` once, not before `ms` have passed. Keeps the process alive. */
  after(ms: number, fn: () => void): Cancel;
  /** A number in [0, 1). */
  chance(): number;
  /** Opens a connection, or rejects with why not. */
  dial(endpoint: Endpoint): Promise<Connection>;
}

/** One connection to one endpoint, for any number of calls at a time. */
export interface Connection {
  readonly endpoint: Endpoint;
  /** False when no further call can begin here. */
  readonly isUsable: boolean;
  readonly openCalls: number;
  /** Called once, when `isUsable` becomes false. */
  onLeave: () => void;
  /** Events come later, never before this returns. */
  open(request: CallRequest, events: CallEvents): ClientCall;
  /** Accepts no more calls. Running ones finish. */
  retire(): void;
  /** Ends the calls under way, too. */
  close(): void;
}
