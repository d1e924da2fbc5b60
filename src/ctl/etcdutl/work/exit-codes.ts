// The exit codes of etcdutl (pkg/cobrautl/error.go).
import { EtcdError } from "../../../core/errors/index.ts";
import { ExitError } from "../../command-line/index.ts";

export const exitBadFeature = 4;
export const exitBadArguments = 128;

/** Runs `work`. An error that a file, the disk or a flag caused becomes exit code 1 with its message. */
export async function exitOnFailure<Result>(
  work: () => Promise<Result>,
  prefix = "",
): Promise<Result> {
  try {
    return await work();
  } catch (error) {
    if (!(error instanceof Error) || error instanceof ExitError || isBug(error)) throw error;
    const reason =
      error instanceof EtcdError ? error.message.replace("etcdserver: ", "") : error.message;
    throw new ExitError(1, prefix === "" ? reason : `${prefix} (${reason})`);
  }
}

/** A bug of ours is thrown on with its stack. */
const isBug = (error: Error): boolean => error instanceof TypeError || error instanceof RangeError;
