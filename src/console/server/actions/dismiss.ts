// Takes a renderer that has died out of the count of machines, by deleting its record.
import * as v from "valibot";
import { op, when } from "../../../client/index.ts";
import { revokeIfUnused } from "../../../client/settings/index.ts";
import { unwritable } from "../../../configuration/history/index.ts";
import { arg, checked } from "../arguments.ts";
import { permissionsOf } from "../permissions.ts";
import { decodeRecord } from "../../../settings/index.ts";
import { escapeBytes, unescaped } from "../../../values/index.ts";
import { forbiddenText } from "./key-changes.ts";
import type { Plan } from "./plan.ts";

const changedError = (): Error =>
  new Error("Nothing was dismissed. The renderer has reported again, or was dismissed already.");

const dismissShape = v.object({ key: arg.text, modRevision: arg.number });

/** `modRevision` is that of the record that the page shows. */
export const dismiss = checked(dismissShape, async (context, args): Promise<Plan> => {
  const { etcd, signal } = context;
  const key = unescaped(args.key);
  const pair = await etcd.get(key, { signal });
  if (pair === undefined || pair.modRevision !== args.modRevision) throw changedError();
  const record = decodeRecord(pair);
  if (record === undefined) throw new Error("This key is not the record of a renderer.");
  const { name, file, host } = record.report;
  const place = escapeBytes(Buffer.from(`${file} on ${host}`));
  return {
    warnings: [
      record.isOverflow
        ? `The count can turn green although a renderer named ${name} may have died without a record.`
        : `${place} will not be counted for any change until its renderer reports again. A program that still uses this file keeps its old settings.`,
    ],
    forbidden: forbiddenText(unwritable([{ key }], await permissionsOf(context))),
    async run() {
      const deletion = etcd.txn().if(when.unchanged(pair)).then(op.delete(key));
      if (!(await deletion.commit()).succeeded) throw changedError();
      await revokeIfUnused(etcd, pair.lease);
    },
  };
});
