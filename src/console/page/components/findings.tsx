// What the doctor has found, each with its advice.
import type { Answer } from "../api.ts";

const tones = { critical: "bad", warning: "warn", note: "accent" };

export const Findings = ({ findings }: Pick<Answer<"cluster">, "findings">) => (
  <>
    {findings.map(({ severity, member, what, advice }) => (
      <div class={`notice finding ${tones[severity]}`}>
        <b>
          {member && `Member ${member} `}
          {what}
        </b>
        <p>Advice: {advice}</p>
      </div>
    ))}
  </>
);
