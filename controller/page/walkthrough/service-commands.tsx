/** The commands that a backing service has answered up to the current step, whose own is marked. */

import { backingPartText } from "../../tester/clients/body-text.ts";
import type { Step } from "../../tester/report/walkthrough/model.ts";
import { Journal } from "./journal.tsx";
import type { StepsProps } from "./props.ts";

type CommandsProps = Pick<StepsProps, "steps" | "at"> & { readonly service: string };

export function ServiceCommands({ service, steps, at }: CommandsProps) {
  const entriesOf = ({ atUs, from, to, text, reply, kind }: Step) => {
    if (to === service && reply !== undefined)
      return [{ atUs, content: `${from}: ${backingPartText(text)} → ${backingPartText(reply.text)}` }];
    if (from !== service) return [];
    return [{ atUs, content: kind === "fault" || kind === "heal" ? <b>{text}</b> : `${to}: ${backingPartText(text)}` }];
  };
  return <Journal title={`Commands at ${service}`} look="service" {...{ steps, at, entriesOf }} />;
}
