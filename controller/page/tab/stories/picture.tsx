/** The picture of a step: only the parts that it asks for. */

import type { Part } from "../../stories/story.ts";
import type { Branch } from "../branch.ts";
import type { Player } from "../player.ts";
import { panels } from "../services/panels.ts";
import { Sections } from "../services/sections.tsx";
import { Verdict } from "../verdict.tsx";
import { StepBench } from "./bench.tsx";
import { Client } from "./client.tsx";
import type { Reading } from "./reading.ts";
import { Run } from "./run.tsx";

type PictureProps = { readonly reading: Reading; readonly page: Player };

export function Picture({ reading, page }: PictureProps) {
  const { step, player } = reading;
  const { branch, beside, show } = step;
  const has = (part: Part): boolean => show.includes(part);
  const runs = beside === null ? [branch] : [branch, beside];
  return (
    <div class={`step-picture ${show.map((part) => `with-${part}`).join(" ")}`}>
      {has("verdict") && <Verdict player={player} branch={branch} />}
      {has("client") && <Client film={branch.film} sinceUs={step.fromUs} nowUs={player.nowUs.value} />}
      <div class="step-parts">
        {has("service") && <Service player={player} branch={branch} />}
        {has("bench") && <StepBench reading={reading} page={page} />}
        {(has("strip") || has("boards") || has("logs")) && (
          <div class="step-runs">
            {runs.map((each, at) => (
              <Run key={at} reading={reading} page={page} branch={each} />
            ))}
          </div>
        )}
      </div>
    </div>
  );
}

function Service({ player, branch: { film } }: { readonly player: Player; readonly branch: Branch }) {
  return (
    <section class="service open" aria-label="The service" tabindex={0}>
      {film.services.map((name) => {
        const Content = panels.find((panel) => panel.name === name)?.Content;
        if (Content === undefined) return <Sections key={name} sections={film.summary.sections[name] ?? []} />;
        return <Content key={name} player={player} film={film} events={film.serviceEvents[name] ?? []} />;
      })}
    </section>
  );
}
