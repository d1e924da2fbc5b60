// Who may use the console, and as whom. The console on loopback and the shared one each have a gate.
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Context } from "./context.ts";

export type CallBody = Partial<Pick<Context, "user" | "scope" | "timeZone" | "isPoll">> & {
  readonly args?: object;
};

export interface CallRequest {
  readonly name: string;
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  /** Reads the body once. A gate may refuse a call without reading it. */
  readonly body: () => Promise<CallBody>;
}

export type Caller = Pick<Context, "etcd" | "user" | "downloads" | "login">;

export interface Gate {
  readonly basePath: string;
  /** Returns why the request is rejected because of its origin, or undefined if it is accepted. */
  refusalOf(request: IncomingMessage): string | undefined;
  /** The largest body of this call. */
  bytesMaxOf(name: string): number;
  /** @throws if the call may not be made. */
  admitCall(call: CallRequest): Promise<Caller>;
  /**
   * Returns the downloads that wait for this browser, if it may have any.
   * @throws if no file may be served.
   */
  admitFile(request: IncomingMessage): Promise<Caller["downloads"] | undefined>;
  close(): void;
}

export const callBytesMax = 16 * 1024 * 1024;
