import { methods } from "../../../client/wire/index.ts";
import type { Call } from "../../command-line/index.ts";
import { connect } from "../cluster/client.ts";
import { inputOf } from "../input/standard-input.ts";
import { putView } from "../print/key-value.ts";
import { putRequest } from "./key-value-requests.ts";

/** A value from standard input is stored unchanged, including its last line end. */
export async function put(call: Call): Promise<void> {
  const request = await putRequest(call, () => inputOf(call).rest());
  using client = await connect(call);
  client.show(putView, await client.ask(methods.put, request));
}
