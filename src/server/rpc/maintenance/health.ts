// grpc.health.v1.Health, modelled on grpc-go's health server. It reports only the overall status,
// whose service name is the empty string.
import { errors } from "../../../core/errors/index.ts";
import {
  encodeHealthCheckResponse,
  type ResponseBytes,
  ServingStatus,
} from "../../../core/proto/index.ts";
import type { ServerCall } from "../../../io/grpc/index.ts";
import type { RpcContext } from "../context.ts";
import type { Handlers } from "../service.ts";

type Health = Handlers<"grpc.health.v1.Health">;

export class HealthService {
  readonly #context: RpcContext;
  readonly #watching = new Set<ServerCall>();
  #status: number = ServingStatus.SERVING;

  constructor(context: RpcContext) {
    this.#context = context;
    context.member.log.info("grpc service status changed", { service: "", status: "SERVING" });
  }

  handlers(): Health {
    return { Check: this.#check(), Watch: this.#watch(), List: this.#list() };
  }

  /** Sets the status. `reason` is logged when serving stops. */
  setServing(serving: boolean, reason?: string): void {
    const status = serving ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
    if (status === this.#status) return;
    this.#status = status;
    const name = serving ? "SERVING" : "NOT_SERVING";
    const fields = { service: "", status: name, ...(reason !== undefined && { reason }) };
    this.#context.member.log[serving ? "info" : "warn"]("grpc service status changed", fields);
    this.#announce();
  }

  /** Sets the status to NOT_SERVING without logging a warning, because a shutdown is not a problem. */
  shutdown(): void {
    this.#status = ServingStatus.NOT_SERVING;
    this.#announce();
  }

  #announce(): void {
    for (const call of this.#watching) call.send(this.#message(this.#status));
  }

  #message(status: number): ResponseBytes<"/grpc.health.v1.Health/Check"> {
    return encodeHealthCheckResponse({ status });
  }

  #check(): Health["Check"] {
    return (call, { service }) => {
      if (service !== "") throw errors.unknownService();
      call.reply(this.#message(this.#status));
    };
  }

  #list(): Health["List"] {
    return (call) => {
      // One entry of `map<string, HealthCheckResponse> statuses = 1`: key "", then the status.
      const status = this.#message(this.#status);
      const entry = [0x0a, 0x00, 0x12, status.length, ...status];
      call.reply(Uint8Array.from([0x0a, entry.length, ...entry]));
    };
  }

  /** Streams the status and its changes. The stream stays open even for an unknown service. */
  #watch(): Health["Watch"] {
    return (call, { service }) => {
      const known = service === "";
      call.send(this.#message(known ? this.#status : ServingStatus.SERVICE_UNKNOWN));
      if (known) this.#watching.add(call);
      call.onEnd(() => this.#watching.delete(call));
    };
  }
}
