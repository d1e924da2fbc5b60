// The same calls over gRPC, JSON and WebSocket, with their outcomes in one form.
import { once } from "node:events";
import { Agent, type IncomingMessage, request } from "node:http";
import { constants } from "node:http2";
import { text } from "node:stream/consumers";
import { fromJson } from "../../src/server/gateway/from-json.ts";
import { servedRoutes } from "../../src/server/gateway/routes.ts";
import { RawSession } from "./raw-call.ts";

/**
 * "ok", a status such as "14 etcdserver: server stopped", or "not sent", after which a client may safely
 * try another member. Anything else describes a broken answer.
 */
export type Outcome = string;

/** Makes a call by its JSON path and body. */
export type Call = (path: string, body: object) => Promise<Outcome>;

export function grpcCalls(endpoint: string): Call {
  const session = new RawSession(endpoint);
  return async (path, body) => {
    if (session.goAways.length > 0) return "not sent";
    const route = servedRoutes.get(path)!;
    const bytes = fromJson(route.request, Buffer.from(JSON.stringify(body)));
    const call = session.call(route.method, bytes, undefined, route.requestStream);
    const { status, message, reset } = await call.ended;
    if (reset === constants.NGHTTP2_REFUSED_STREAM) return "not sent";
    return status === 0 ? "ok" : `${status} ${message}`;
  };
}

/** The outcome that the last line of a JSON answer names. */
function outcomeOf(answer: string): Outcome {
  const last = JSON.parse(answer.trim().split("\n").at(-1)!) as Status & { error?: Status };
  const { code, message } = last.error ?? last;
  return code === undefined ? "ok" : `${code} ${message}`;
}

interface Status {
  code?: number;
  message?: string;
}

/** A member that stops closes a connection which has been idle for this long. */
const drainIdleMs = 200;

export function jsonCalls(endpoint: string): Call {
  const agent = new Agent({ keepAlive: true });
  const lastUses = new WeakMap<object, number>();
  return async (path, body) => {
    const begunMs = performance.now();
    const sent = request(`http://${endpoint}${path}`, { method: "POST", agent });
    let writtenMs = Infinity;
    sent.once("finish", () => (writtenMs = performance.now()));
    sent.write(JSON.stringify(body));
    // A stream of renewals lasts as long as its request.
    if (!path.endsWith("/keepalive")) sent.end();
    try {
      const [response] = (await once(sent, "response")) as [IncomingMessage];
      lastUses.set(response.socket, begunMs);
      return outcomeOf(await text(response));
    } catch (error) {
      // A client that has waited for a core can meet the close of its idle connection.
      // A request that was written in time has no excuse.
      const lastUseMs = lastUses.get(sent.socket ?? {}) ?? Infinity;
      const isLate =
        lastUseMs < begunMs && Math.min(writtenMs, performance.now()) - lastUseMs >= drainIdleMs;
      if (isLate) return "not sent";
      return (error as NodeJS.ErrnoException).code === "ECONNREFUSED" ? "not sent" : String(error);
    }
  };
}

export const webSocketCalls =
  (endpoint: string): Call =>
  (path, body) =>
    new Promise((resolve) => {
      const socket = new WebSocket(`ws://${endpoint}${path}`);
      let isOpen = false;
      let last = "";
      socket.addEventListener("open", () => {
        isOpen = true;
        socket.send(JSON.stringify(body));
      });
      socket.addEventListener("message", ({ data }) => (last = String(data)));
      socket.addEventListener("close", ({ code }) => {
        if (!isOpen) resolve("not sent");
        else resolve(code === 1000 ? outcomeOf(last) : `closed with ${code}`);
      });
    });
