import assert from "node:assert/strict";
import { test } from "node:test";
import type { FileStat } from "../../../io/host/index.ts";
import { checkBitnamiFile, checkBitnamiVariables } from "./bitnami-settings.ts";

test("a variable of Bitnami's image is refused unless its setting is given too", () => {
  const environment = { ETCD_CFG_CLIENT_CERT_AUTH: "true", ETCD_CFG_NAME: "", ETCD_NAME: "a" };
  assert.throws(
    () => checkBitnamiVariables({ given: new Set() }, environment),
    /reads ETCD_CFG_CLIENT_CERT_AUTH\. /,
  );
  checkBitnamiVariables({ given: new Set(["client-cert-auth"]) }, environment);
});

test("a mounted configuration file of Bitnami's image is refused", () => {
  assert.throws(() => checkBitnamiFile({ stat: () => ({}) as FileStat }), /ETCD_CONFIG_FILE/);
  checkBitnamiFile({ stat: () => undefined });
});
