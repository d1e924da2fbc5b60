// The caption of the scene's present step, or the hints for free play.
import { scenes } from "../scenes/index.ts";
import { go, type Props } from "./parts.tsx";

export function Guide({ player }: Props) {
  const step = player.step.value;
  return (
    <section class="guide" aria-label="Guide">
      <div aria-live="polite">
        <h2>{step?.title ?? "The cluster is yours"}</h2>
        <p>
          {step?.text ??
            `Select a member, then send it a put or inject a fault. Can you make the cluster lose an
            acknowledged write? Drag the timeline back and try something different.`}
        </p>
      </div>
      {step === undefined ? <NewCluster player={player} /> : <Steps player={player} />}
    </section>
  );
}

const NewCluster = ({ player }: Props) => (
  <div class="buttons">
    <button onClick={() => go(player, "three")}>New cluster of 3</button>
    <button onClick={() => go(player, "five")}>New cluster of 5</button>
  </div>
);

function Steps({ player }: Props) {
  const { scene, steps } = player.tour.value!;
  const at = steps.indexOf(player.step.value!);
  const nextStep = steps[at + 1];
  const nextScene = scenes[scenes.indexOf(scene) + 1];
  const next = (): void =>
    nextStep ? player.playStep(nextStep) : go(player, nextScene?.id ?? "three");
  return (
    <div class="buttons">
      <span class="count">
        {at + 1} of {steps.length}
      </span>
      <button disabled={at === 0} onClick={() => player.seek(steps[at - 1]!.toMs)}>
        Back
      </button>
      <button onClick={() => player.playStep(steps[at]!)}>Again</button>
      <button class="primary" onClick={next}>
        {nextStep ? "Next" : nextScene ? "Next scene" : "Your turn"}
      </button>
    </div>
  );
}
