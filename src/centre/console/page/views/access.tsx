// Users, roles, and who may read or write a key.
import type { Answer } from "../api.ts";
import { useCall, useSettled } from "../loading.ts";
import { Action } from "../components/action-dialog.tsx";
import { Heading, KeyName, Pending } from "../components/basics.tsx";
import type { Field } from "../components/fields.tsx";
import { bound, setting } from "../route.ts";

type Accounts = Answer<"accounts">;

const password: Field = { name: "password", label: "Password", input: "password" };
const permissionFields: readonly Field[] = [
  { name: "access", label: "Access", input: ["read", "write", "readwrite"] },
  { name: "covers", label: "Covers", input: ["prefix", "key"] },
  { name: "key", label: "Prefix or key", input: "key", isOptional: true },
];

export function Access() {
  const loaded = useCall("accounts", {});
  const accounts = loaded.data;
  return (
    <>
      <Heading
        title="Access"
        hint="Users have roles, and roles grant permission to read or write keys."
      >
        {accounts && (
          <Action
            action="switchAuth"
            args={{ to: accounts.isEnabled ? "disable" : "enable" }}
            title={`${accounts.isEnabled ? "Disable" : "Enable"} authentication`}
          />
        )}
      </Heading>
      <Pending {...loaded} />
      {accounts?.isEnabled === false && (
        <p class="notice warn">
          Authentication is off. Anyone who can reach the cluster can read and write every key.
        </p>
      )}
      {accounts && (
        <>
          <WhoMay isEnabled={accounts.isEnabled} />
          <div class="cards wide">
            <Users {...accounts} />
            <Roles {...accounts} />
          </div>
        </>
      )}
    </>
  );
}

function WhoMay({ isEnabled }: { isEnabled: boolean }) {
  const access = setting("access") === "read" ? "read" : "write";
  const question = useSettled({ access, key: setting("key") } as const);
  const answer = useCall("whoMay", question, { isEnabled: question.key !== "" });
  return (
    <section class="card stack" aria-label="Who may">
      <div class="row">
        <h2>Who may</h2>
        <select aria-label="Read or write" {...bound("access", "write")}>
          <option>write</option>
          <option>read</option>
        </select>
        <input
          class="grow"
          aria-label="Key to check"
          placeholder="/a/b"
          aria-keyshortcuts="/"
          {...bound("key")}
        />
      </div>
      {question.key !== "" && (
        <>
          <Pending {...answer} />
          {!isEnabled && <p>Anyone, because authentication is off. With authentication on:</p>}
          <ul aria-busy={answer.isLoading}>
            {answer.data?.length === 0 && <li>Nobody.</li>}
            {answer.data?.map(({ name, reasons }) => (
              <li>
                <b>
                  <KeyName name={name} />
                </b>{" "}
                <span class="muted">through {reasons.join(", ")}</span>
              </li>
            ))}
          </ul>
        </>
      )}
    </section>
  );
}

function Users({ users, roles }: Accounts) {
  const roleNames = [...roles.map(({ name }) => name).filter((name) => name !== "root"), "root"];
  return (
    <section class="card stack">
      <div class="row">
        <h2 class="grow">Users</h2>
        <Action
          action="addUser"
          args={{ user: "", password: "" }}
          title="Add user"
          fields={[{ name: "user", label: "Name" }, password]}
        />
      </div>
      {users.length === 0 && <p class="empty">No users yet.</p>}
      {users.map(({ name: user, roles: held }) => (
        <article class="account" aria-label={`User ${user}`}>
          <h3>
            <KeyName name={user} />
          </h3>
          <Action
            action="grantRole"
            args={{ user, role: roleNames[0]! }}
            title={`Grant a role to ${user}`}
            fields={[{ name: "role", label: "Role", input: roleNames }]}
            class="quiet"
          >
            Grant role
          </Action>
          <Action
            action="changePassword"
            args={{ user, password: "" }}
            title={`Change the password of ${user}`}
            fields={[password]}
            class="quiet"
          >
            Password
          </Action>
          <Action
            action="deleteUser"
            args={{ user }}
            title={`Delete user ${user}`}
            isDangerous
            class="quiet danger"
          >
            Delete
          </Action>
          <div class="row">
            {held.map((role) => (
              <span class="chip accent">
                <KeyName name={role} />
                <Action
                  action="revokeRole"
                  args={{ user, role }}
                  title={`Revoke role ${role} from ${user}`}
                  aria-label={`Revoke ${role}`}
                  isDangerous
                  class="quiet"
                >
                  ×
                </Action>
              </span>
            ))}
          </div>
        </article>
      ))}
    </section>
  );
}

const Roles = ({ roles }: Accounts) => (
  <section class="card stack">
    <div class="row">
      <h2 class="grow">Roles</h2>
      <Action
        action="addRole"
        args={{ role: "" }}
        title="Add role"
        fields={[{ name: "role", label: "Name" }]}
      />
    </div>
    {roles.length === 0 && <p class="empty">No roles yet.</p>}
    {roles.map(({ name: role, grants }) => (
      <article class="account" aria-label={`Role ${role}`}>
        <h3>
          <KeyName name={role} />
        </h3>
        <Action
          action="allow"
          args={{ role, access: "read", covers: "prefix", key: "" }}
          title={`Grant a permission to ${role}`}
          fields={permissionFields}
          needsPreview
          class="quiet"
        >
          Grant permission
        </Action>
        <Action
          action="deleteRole"
          args={{ role }}
          title={`Delete role ${role}`}
          isDangerous
          class="quiet danger"
        >
          Delete
        </Action>
        <div class="row">
          {role === "root" && <span class="muted">Has all permissions.</span>}
          {grants.map(({ access, label, from, to }) => (
            <span class="chip accent">
              <b>{access}</b> {label}
              <Action
                action="disallow"
                args={{ role, from, to }}
                title={`Revoke ${label} from ${role}`}
                aria-label={`Revoke ${label}`}
                isDangerous
                class="quiet"
              >
                ×
              </Action>
            </span>
          ))}
        </div>
      </article>
    ))}
  </section>
);
