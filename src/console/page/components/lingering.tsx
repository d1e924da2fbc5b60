// The machines that have not gone back to the stored values after a canary.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { type Answer, stream } from "../api.ts";
import { refreshes, useFollowing } from "../loading.ts";
import { CanaryRows } from "./canary-rows.tsx";

type Machines = Pick<Answer<"lingering">, "count" | "rows">;

export const LingeringCard = ({
  machines,
  children,
}: {
  machines: Machines;
  children?: ComponentChildren;
}) =>
  machines.count === 0 ? null : (
    <section class="card stack delivery" aria-label="Machines that have not gone back">
      <p>
        <b class="dot warn">
          These machines may still have requested values, but you can see no canary for them.
        </b>
      </p>
      <CanaryRows {...machines} />
      {children}
    </section>
  );

/** Shows nothing if all have gone back. `id` narrows it to one closed request. */
export function Lingering({ id }: { id?: string }) {
  const [answer, setAnswer] = useState<Machines | string>();
  const follow = async (abort: AbortSignal) => {
    for await (const next of stream("lingering", { id }, abort)) {
      setAnswer(next);
      if (next.isLast) return "finished";
    }
    return "interrupted";
  };
  useFollowing(follow, setAnswer, [refreshes.value]);
  if (typeof answer === "string")
    return <p class="muted">It is not known whether a machine has kept a canary. {answer}</p>;
  return answer === undefined ? null : <LingeringCard machines={answer} />;
}
