// Makes scenarios from a seed.
import { fc } from "../../support/fast-check.ts";
import { type State, subjectOf } from "./state.ts";
import {
  type Action,
  type Answers,
  type Event,
  type Operation,
  ownPrefix,
  secretsPrefix,
  type Settings,
  sharedPrefix,
  start,
  type Step,
  type User,
} from "./steps.ts";
import {
  answer,
  type Arbitrary,
  env,
  file,
  fileWith,
  flag,
  key,
  name,
  oneOf,
  secretNames,
  shape,
  sometimes,
  startKey,
  weighted,
} from "./values.ts";

/** Adds answers about the names that an operation has. Most questions get one. */
function answered<Base extends Operation>(
  base: Arbitrary<Base>,
  namesOf: (operation: Base) => readonly string[],
): Arbitrary<Base> {
  return base.chain((operation) => {
    const asked = namesOf(operation).filter((each) => secretNames.includes(each));
    const guarded = namesOf(operation).filter(
      (each) => asked.includes(each) || each === start.differ || operation.kind === "apply",
    );
    const choices: Answers[] = [{}];
    if (asked.length > 0) {
      const notSecret = asked.filter((each) => each !== "db/password");
      choices.push({ secret: asked }, { secret: asked });
      if (notSecret.length > 0) choices.push({ notSecret }, { notSecret });
    }
    const overwrites = operation.kind !== "promote" && guarded.length > 0;
    return fc.tuple(oneOf(...choices), flag(overwrites ? 30 : 0)).map(([answers, overwrite]) => ({
      ...operation,
      ...answers,
      ...(overwrite && { overwrite: guarded }),
    }));
  });
}

type Of<Kind extends Operation["kind"]> = Operation & { kind: Kind };
const kind = (each: Operation["kind"]): Arbitrary<string> => oneOf(each);
const back = sometimes(20, oneOf(1, 2));
const namesInFile = (operation: { readonly file: Settings }): string[] =>
  Object.keys(operation.file);
const imported = (
  prefix: Arbitrary<string>,
  content: Arbitrary<Settings>,
): Arbitrary<Of<"import">> =>
  shape({
    kind: kind("import"),
    prefix,
    file: content,
    exclude: sometimes(15, oneOf(["zip"], ["db/*"])),
  });
const roleChange = (each: "grant" | "revoke"): Arbitrary<Operation> =>
  weighted(
    [
      3,
      shape<Operation>({
        kind: kind(each),
        to: oneOf("auditor", "developer", "releaser"),
        env,
        role: oneOf("viewer", "developer", "releaser"),
      }),
    ],
    [1, shape<Operation>({ kind: kind(each), to: oneOf("machine"), env, role: oneOf("machine") })],
  );

const teamMember = weighted<User>(
  [2, oneOf("root")],
  [6, oneOf("releaser")],
  [4, oneOf("developer")],
  [2, oneOf("auditor", "auditor", "sharer", "outsider")],
);
const mostlyRoot = weighted<User>([6, oneOf("root")], [1, oneOf("releaser", "outsider")]);

/** Each operation with its weight, and who tries it. */
const operations: readonly (readonly [number, Arbitrary<Operation>, Arbitrary<User>])[] = [
  [
    12,
    answered(
      shape<Of<"apply">>({
        kind: kind("apply"),
        env,
        file,
        isOther: flag(10),
        prune: flag(30),
        schema: sometimes(15, oneOf("pool", "licence")),
      }),
      namesInFile,
    ),
    teamMember,
  ],
  [
    5,
    answered(
      shape<Of<"set">>({
        kind: kind("set"),
        env,
        values: fileWith(name.filter((each) => !each.endsWith("[]"))),
        deleted: sometimes(
          25,
          name.map((each) => [each]),
        ),
      }),
      (operation) => Object.keys(operation.values),
    ),
    teamMember,
  ],
  [3, answered(imported(env.map(ownPrefix), file), namesInFile), teamMember],
  [2, imported(env.map(secretsPrefix), fileWith(oneOf(...secretNames))), teamMember],
  [2, imported(oneOf(sharedPrefix), file), oneOf("root", "sharer", "sharer", "releaser")],
  [
    18,
    answered(
      shape<Of<"promote">>({
        kind: kind("promote"),
        from: oneOf("staging", "staging", "prod"),
        to: oneOf("prod", "prod", "prod-eu", "staging"),
        names: fc.uniqueArray(
          weighted([1, name], [2, oneOf("pool", "db/host", "db/password", "zip")]),
          { maxLength: 2 },
        ),
        all: flag(50),
        delete: flag(30),
      }).filter((each) => each.from !== each.to && !(each.delete && each.names.length === 0)),
      (operation) => operation.names,
    ),
    teamMember,
  ],
  [
    3,
    shape({ kind: kind("approve"), back, notSecret: sometimes(30, oneOf(["api/token"])) }),
    teamMember,
  ],
  [1, shape({ kind: kind("reject"), back }), teamMember],
  [
    2,
    shape({
      kind: kind("undo"),
      back,
      exclude: sometimes(
        25,
        env.map((of) => [`${ownPrefix(of)}zip`]),
      ),
    }),
    teamMember,
  ],
  [
    2,
    shape({
      kind: kind("revert"),
      key: weighted([1, key], [2, startKey], [3, env.map((of) => `${ownPrefix(of)}zip`)]),
    }),
    teamMember,
  ],
  [3, shape({ kind: kind("undelete"), key: weighted([1, key], [3, startKey]) }), teamMember],
  [3, shape({ kind: kind("canary"), back, answer }), teamMember],
  [3, shape({ kind: kind("stop canary"), back }), teamMember],
  [
    1,
    shape({ kind: kind("define"), environments: fc.subarray([...start.environments]) }),
    mostlyRoot,
  ],
  [
    1,
    shape({
      kind: kind("misdefine"),
      env,
      mistake: oneOf("no secrets", "open secrets", "left secrets", "shared secrets", "nested"),
    }),
    mostlyRoot,
  ],
  [1, weighted([1, roleChange("grant")], [1, roleChange("revoke")]), mostlyRoot],
];

const event = weighted<Event>(
  [
    4,
    shape({
      event: oneOf("put"),
      key: key.filter((each) => !secretNames.some((end) => each.endsWith(end))),
      text: oneOf("7", "by hand", "true"),
    }),
  ],
  [2, shape({ event: oneOf("delete"), key: weighted([1, key], [1, startKey]) })],
  [1, shape({ event: oneOf("fail canary"), env })],
  [1, shape({ event: oneOf("compact") })],
  [3, shape({ event: oneOf("start machine"), env, format: oneOf("env", "env", "env with $") })],
);

const plainAction = weighted(
  ...operations.map(([weight, operation, user]): [number, Arbitrary<Action>] => [
    weight,
    operation.chain((chosen) => {
      const mayRequest = ["apply", "set", "promote"].includes(chosen.kind);
      return shape<Action>({
        do: fc.constant(chosen),
        user,
        login: sometimes(25, oneOf("token", "certificate")),
        end: weighted(
          [12, oneOf(undefined)],
          [mayRequest ? 5 : 0, oneOf("request")],
          [1, oneOf("dry run")],
        ),
      });
    }),
  ]),
);

const action = fc
  .tuple(
    plainAction,
    shape<Partial<Action>>({
      meanwhile: sometimes(
        20,
        weighted<Step>([3, event], [3, plainAction], [1, shape({ do: roleChange("revoke") })]),
      ),
      losesResponse: flag(6),
    }),
  )
  // The model could not tell whether a canary runs after a lost response.
  .map(([plain, mishaps]): Action =>
    plain.do.kind.endsWith("canary") ? plain : { ...plain, ...mishaps },
  );

/** A pipeline runs, somebody fixes an incident or rolls back, and the pipeline runs for two more commits. */
const incident = fc
  .record({
    env,
    file: fileWith(name.filter((each) => !secretNames.includes(each) && each !== "nodes[]")),
    fix: oneOf("put", "empty", "delete", "import", "undo"),
    reaction: oneOf("copy", "overwrite", "ignore"),
    isDeclared: fc.boolean(),
    hasNeighbour: fc.boolean(),
    isRequested: fc.boolean(),
    prune: flag(40),
  })
  .map(
    ({
      env: of,
      file: first,
      fix,
      reaction,
      isDeclared,
      hasNeighbour,
      isRequested,
      prune,
    }): Step[] => {
      const [fixed = ""] = Object.keys(first);
      const run = (settings: Settings, overwrite?: string[], isPlain = true): Step[] => {
        const operation: Operation = {
          kind: "apply",
          env: of,
          file: settings,
          ...(prune && { prune }),
          ...(overwrite && { overwrite }),
          ...(overwrite && isPlain && { notSecret: overwrite }),
        };
        if (!isRequested) return [{ do: operation, user: "releaser" }];
        return [
          { do: operation, user: "developer", end: "request" },
          { do: { kind: "approve" }, user: "releaser" },
        ];
      };
      const fixes: Record<typeof fix, Step> = {
        put: { event: "put", key: ownPrefix(of) + fixed, text: "7" },
        empty: { event: "put", key: ownPrefix(of) + fixed, text: "" },
        delete: { event: "delete", key: ownPrefix(of) + fixed },
        import: { do: { kind: "import", prefix: ownPrefix(of), file: { [fixed]: "7" } } },
        undo: { do: { kind: "undo" } },
      };
      const neighbour: Step = {
        do: {
          kind: "apply",
          env: of,
          file: {},
          isOther: true,
          prune: true,
          exclude: Object.keys(first),
        },
        user: "releaser",
      };
      return [
        ...run(first, Object.keys(first)),
        fixes[fix],
        ...(hasNeighbour ? [neighbour] : []),
        ...run(
          reaction === "copy" ? { ...first, [fixed]: "7" } : first,
          reaction === "overwrite" ? [fixed] : undefined,
          isDeclared,
        ),
        ...run({ ...first, [fixed]: "8" }),
      ];
    },
  );

/** A key is deleted by mistake, and somebody brings it back. */
const accident = fc
  .tuple(startKey, oneOf("undelete", "undelete", "revert"), teamMember, sometimes(25, event))
  .map(([lost, remedy, user, meanwhile]): Step[] => [
    { event: "delete", key: lost },
    { do: { kind: remedy, key: lost }, user, ...(meanwhile && { meanwhile }) },
  ]);

/** A request is tried on a machine. Its canary ends in some way, and the same change is approved after all. */
const tryOut = fc
  .record({
    pool: oneOf("30", "60", "90"),
    first: answer,
    ending: oneOf("none", "stop", "reject", "reject", "replace"),
    second: sometimes(50, oneOf("takes", "refuses", "silent")),
    failsLate: flag(25),
  })
  .map(({ pool, first, ending, second, failsLate }): Step[] => {
    const request = (values: Settings): Step => ({
      do: { kind: "set", env: "prod", values },
      user: "developer",
      end: "request",
    });
    const release = (operation: object): Action => ({
      do: JSON.parse(JSON.stringify(operation)) as Operation,
      user: "releaser",
    });
    const endings: Record<typeof ending, Step[]> = {
      none: [],
      stop: [release({ kind: "stop canary" })],
      reject: [release({ kind: "reject" }), request({ pool })],
      replace: [request({ zip: pool }), release({ kind: "canary" }), release({ kind: "reject" })],
    };
    const again = release({ kind: "canary", answer: second === "silent" ? undefined : second });
    const meanwhile = failsLate && ({ event: "fail canary", env: "prod" } as const);
    return [
      request({ pool }),
      { event: "start machine", env: "prod", format: "env" },
      release({ kind: "canary", answer: first }),
      ...endings[ending],
      ...(second === undefined ? [] : [again]),
      { ...release({ kind: "approve" }), ...(meanwhile && { meanwhile }) },
    ];
  });

/** An action, often followed by what naturally comes next: its approval, or its undo. */
const episode = fc
  .tuple(action, fc.nat(99), sometimes(25, event))
  .map(([first, chance, meanwhile]): Step[] => {
    if (first.end === "request" && chance < 70) {
      const approval = { do: { kind: "approve" }, user: "releaser" } as const;
      return [first, { ...approval, ...(meanwhile && { meanwhile }) }];
    }
    const isUndone = first.end === undefined && chance < (first.do.kind === "define" ? 90 : 20);
    return isUndone ? [first, { do: { kind: "undo" }, user: first.user ?? "root" }] : [first];
  });

/** A name becomes a secret, alone or together with a setting. Somebody then gives it a value, or goes back. */
const rotation = fc
  .record({
    env,
    values: fc.uniqueArray(fc.nat(999_999), { minLength: 3, maxLength: 3 }),
    sequel: fc.nat(5),
  })
  .map(({ env: of, values, sequel }): Step[] => {
    const [first, second, third] = values.map((number) => `"hush-${number}-x"`) as [
      string,
      string,
      string,
    ];
    const setting = (licence: string): Of<"set"> => ({ kind: "set", env: of, values: { licence } });
    const secret = ["licence"];
    const sequels: Step[] = [
      { do: setting(third), user: "developer", end: "request" },
      { do: { kind: "revert", key: `${ownPrefix(of)}licence` }, user: "releaser" },
      { do: { kind: "revert", key: `${ownPrefix(of)}zip` }, user: "releaser" },
      { do: { kind: "undo" }, user: "releaser" },
      { do: { kind: "apply", env: of, file: { licence: first } }, user: "releaser" },
      { do: { kind: "set", env: of, values: {}, deleted: secret }, user: "releaser" },
    ];
    return [
      { do: setting(first), user: "releaser" },
      {
        do: { kind: "set", env: of, values: { licence: second, zip: `${values[0]}` }, secret },
        user: "releaser",
      },
      sequels[sequel]!,
    ];
  });

/** A list is stored in one form. Somebody then gives it in the other, or promotes that. */
const otherForm = fc
  .record({ forms: fc.shuffledSubarray(["nodes", "nodes[]"], { minLength: 2 }), way: fc.nat(2) })
  .map(({ forms: [first = "", second = ""], way }): Step[] => {
    const importing = (prefix: string, form: string): Step => ({
      do: { kind: "import", prefix, file: { [form]: '["a"]' } },
    });
    const sequels: Step[][] = [
      [importing(ownPrefix("prod"), second)],
      [importing(sharedPrefix, second)],
      [
        importing(ownPrefix("staging"), second),
        { do: { kind: "promote", from: "staging", to: "prod", names: [], all: true } },
      ],
    ];
    return [importing(ownPrefix("prod"), first), ...sequels[way]!];
  });

/** A list of secrets is longer in production than in a file or in staging. */
const shorterList = oneOf("apply", "import", "promote").map((way): Step[] => {
  const short = { "nodes[]": '["a"]' };
  const sequels: Record<typeof way, Operation> = {
    apply: { kind: "apply", env: "prod", file: short },
    import: { kind: "import", prefix: ownPrefix("prod"), file: short },
    promote: { kind: "promote", from: "staging", to: "prod", names: [], all: true },
  };
  return [
    { do: { kind: "import", prefix: secretsPrefix("prod"), file: { "nodes[]": '["a","b"]' } } },
    { do: { kind: "import", prefix: secretsPrefix("staging"), file: short } },
    { do: sequels[way] },
  ];
});

/** An environment is removed, and one with its name is added. */
const comeback = env.map((of): Step[] =>
  [start.environments.filter((each) => each !== of), start.environments].map((environments) => ({
    do: { kind: "define", environments },
  })),
);

/** A developer requests a value that only looks secret. */
const falseAlarm = env.map((of): Step[] => [
  {
    do: { kind: "set", env: of, values: { "api/token": '"bearer"' }, notSecret: ["api/token"] },
    user: "developer",
    end: "request",
  },
  { do: { kind: "approve" }, user: "releaser" },
]);

const anyEpisode = weighted<Step[]>(
  [28, episode],
  [3, incident],
  [1, tryOut],
  [1, accident],
  [2, rotation],
  [1, otherForm],
  [1, shorterList],
  [1, comeback],
  [1, falseAlarm],
  [4, event.map((each) => [each])],
);

const episodeCount = 10;
/** An action without a subject is never taken. A promotion of a name that its source lacks seldom is. */
function isWorthTaking(state: State, step: Step, chance: number): boolean {
  if ("event" in step) return true;
  const operation = step.do;
  if (subjectOf(state, operation) === undefined) return false;
  if (operation.kind !== "promote" || chance < 4) return true;
  const { from, names: promoted } = operation;
  const isStored = (each: string): boolean =>
    [ownPrefix(from), secretsPrefix(from)].some((prefix) => state.keys.has(prefix + each));
  return promoted.every(isStored) && (promoted.length > 0 || operation.all === true);
}

/** Yields the steps of a seed. It looks at the state before each episode, so the caller must keep that current. */
export function* stepsOf(seed: number, state: State): Iterable<Step> {
  const options = { seed, numRuns: 6 * episodeCount, unbiased: true };
  let count = 0;
  for (const [steps, chance] of fc.sample(fc.tuple(anyEpisode, fc.nat(99)), options)) {
    if (!isWorthTaking(state, steps[0]!, chance)) continue;
    yield* steps;
    if (++count === episodeCount) return;
  }
}
