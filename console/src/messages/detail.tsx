// One message of a chain, with its causes and all its effects, also those outside the chain.
import { pause, withQuery } from "../api/http";
import { kindCalled, pageOf } from "../api/kinds";
import { effectsOf } from "../api/trace";
import type { Chain } from "../core/chain";
import { clock, span } from "../core/format";
import { type Message, objectIn, shortActor } from "../core/message";
import { useLoad } from "../ui/hooks";
import { Button, Facts, Panel, Pill } from "../ui/parts";
import { go, here } from "../ui/route";
import { chainPage } from "./writes";

const restMs = 250; // scrubbing asks nothing of the cluster

export function Detail({ chain, message: m }: { chain: Chain; message: Message }) {
  const effects =
    useLoad(m.id, (signal) => pause(restMs).then(() => effectsOf([m.id], signal))).value ??
    chain.messages.filter((e) => e.causes.includes(m.id));
  const link = (id: string, known = chain.byId.get(id)) => (
    <div key={id}>
      <a href={chain.byId.has(id) ? here({ message: id }) : withQuery(chainPage, { id })}>
        {known?.type ?? "a message of another chain"}
      </a>{" "}
      {known && (
        <span class="soft">
          at {known.process} {shortActor(known.receiver)}
        </span>
      )}
    </div>
  );
  const about = objectIn(m.object);
  const kind = kindCalled(about.kind);
  const by = m.asked_by;
  const facts = {
    Request: by?.verb && (
      <code>
        {by.verb} {by.path}
      </code>
    ),
    About: kind && about.name ? <a href={pageOf(kind.id, about)}>{m.object}</a> : m.object,
    Note: m.note,
    From: by?.user ?? shortActor(m.sender),
    To: (
      <a href={withQuery("/console/actors", { actor: `${m.process}/${m.receiver}` })}>
        {m.process} {shortActor(m.receiver)}
      </a>
    ),
    Times: `sent ${clock(m.enqueued, true)}, waited ${span(m.started - m.enqueued)}, worked ${span(m.ended - m.started)}`,
    Outcome: m.outcome !== "handled" && <Pill tone="broken">{m.outcome}</Pill>,
    Causes: m.causes.length ? [...new Set(m.causes)].map((id) => link(id)) : "none: it begins here",
    Effects: effects.length ? effects.map((e) => link(e.id, e)) : "none",
  };
  return (
    <Panel
      title={m.type}
      kind="detail"
      tools={<Button onClick={() => go(here({ to: m.id, zoom: undefined }))}>Path to here</Button>}
    >
      <Facts of={facts} />
    </Panel>
  );
}
