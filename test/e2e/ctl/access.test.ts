// Compares our etcdctl with Go's for users, roles and logins.
import { after, before, test } from "node:test";
import { inEveryFormat, onOneServer, Twin } from "./twin.ts";

let twin: Twin;
before(async () => {
  twin = await Twin.start(["--bcrypt-cost=4"]);
});
after(() => twin[Symbol.asyncDispose]());

test("roles are made, described and refused alike", () =>
  twin.same([
    "role add r",
    "role add r",
    "role add",
    "role grant-permission r read a",
    "role grant-permission r readwrite b c",
    "role grant-permission r write p/ --prefix",
    "role grant-permission r READ z --from-key",
    "role grant-permission r write '' --prefix",
    "role grant-permission r read q --prefix --from-key",
    "role grant-permission r read q s --prefix",
    "role grant-permission r look q",
    "role grant-permission r read",
    "role grant-permission nobody read q",
    ...inEveryFormat(["role get r", "role list"]),
    "role get root",
    "role get nobody",
    "role revoke-permission r a",
    "role revoke-permission r b c",
    "role revoke-permission r z --from-key",
    "role revoke-permission r a",
    "role revoke-permission r",
    "role revoke-permission r p/ --prefix -w fields",
    "role delete nobody",
    "role list x",
  ]));

test("users are made, described and refused alike", () =>
  twin.same([
    "user add u:secret",
    "user add u:secret",
    "user add u2 --new-user-password=x",
    "user add u3 --no-password",
    { line: "user add u4 --interactive=false", input: "word more\n" },
    { line: "user add u5", input: "same\nsame\n" },
    { line: "user add u6", input: "same\nother\n" },
    { line: "user add u7", input: "\n" },
    { line: "user passwd u4 --interactive=false", input: "new\n" },
    "user add",
    "user add :x",
    "user grant-role u r",
    "user grant-role u nobody",
    "user grant-role u",
    "user get nobody",
    "user get u --detail",
    ...inEveryFormat(["user get u", "user list"]),
    "user revoke-role u r",
    "user revoke-role u r",
    "user revoke-role u",
    "user delete u2",
    "user delete u2 -w json",
    "user list x",
  ]));

test("logins work and fail alike", () =>
  twin.same([
    "auth status",
    "auth status x",
    "auth enable",
    "user add root:top",
    "auth enable -w json",
    "user grant-role u r --user root:top",
    "get a --user root:top",
    "get a",
    "get a --user root:wrong",
    "get a --user u --password secret",
    "put p/1 x --user u:secret",
    "watch q --user u:secret",
    { line: "get a --user root", input: "top\n" },
    "auth status --user root:top",
    "user get root --user root:top",
    "role get root --user root:top",
    "endpoint health --user u:secret",
    "get a --auth-jwt-token nonsense",
    "auth disable --user u:secret",
    "auth disable --user root:top",
    "get a --user root:top",
    ...onOneServer(["get a --endpoints 127.0.0.1:1 --user root:top --dial-timeout 300ms"]),
  ]));
