// One actor up close, and why actors were restarted.
import type { Picture } from "../api/actors";
import { withQuery } from "../api/http";
import { capital, dated, number, span } from "../core/format";
import { shortActor } from "../core/message";
import { Button, Empty, lazy, Panel, Pill } from "../ui/parts";
import { adjust, here } from "../ui/route";
import { Debugger } from "./debugger";

export const tones = { ok: "good", slow: "slow", paused: "slow", stuck: "broken" } as const;
const Chart = lazy(async () => (await import("./chart")).Chart);

export function ActorPanel({ name, past }: { name: string; past: Picture[] }) {
  const seen = past.map((picture) => {
    const process = picture.processes.find((p) => name.startsWith(`${p.name}/`));
    return process?.actors.find((a) => `${process.name}/${a.path}` === name);
  });
  const actor = seen.at(-1);
  const seconds = past.map(({ time }) => (Date.parse(time) - Date.parse(past.at(-1)?.time ?? time)) / 1000);
  const tools = (
    <>
      {actor && <Pill tone={tones[actor.state]}>{actor.state}</Pill>}
      <Button class="quiet" onClick={() => adjust({ actor: undefined })}>
        Close
      </Button>
    </>
  );
  return (
    <>
      <Panel title={shortActor(name)} tools={tools}>
        {actor ? (
          <>
            {actor.why && <p>{capital(actor.why)}</p>}
            <div class="line legend">
              <span class="dot good">
                {number(Math.ceil(actor.rate))} a second{actor.rate > 0 && `, ${span(actor.mean_ms)} each`}
              </span>
              <span class="dot slow">{number(actor.waiting)} waiting</span>
              <a class="end" href={withQuery("/console/messages", { q: `actor:${actor.path}` })}>
                Its messages
              </a>
            </div>
            <Chart data={[seconds, seen.map((a) => a?.rate ?? 0), seen.map((a) => a?.waiting ?? 0)]} />
          </>
        ) : (
          <Empty>No such actor runs now. Controllers move with the leader.</Empty>
        )}
      </Panel>
      {seen.some(Boolean) && <Debugger name={name} actor={actor} />}
    </>
  );
}

export function Restarts({ now, only }: { now: Picture; only?: string }) {
  const all = now.processes.flatMap((p) => p.restarts.map((r) => ({ ...r, name: `${p.name}/${r.path}` })));
  const newest = all
    .filter((r) => !only || r.name === only)
    .sort((a, b) => b.time.localeCompare(a.time))
    .slice(0, 8);
  return (
    <Panel title="Restarts">
      {newest.length ? (
        <ul class="ruled">
          {newest.map((r) => (
            <li key={r.name + r.time}>
              <time class="soft">{dated(r.time, Date.now())}</time>{" "}
              <a href={here({ actor: r.name })}>{shortActor(r.name)}</a>
              <p>{r.reason}</p>
            </li>
          ))}
        </ul>
      ) : (
        <Empty>None since the processes began.</Empty>
      )}
    </Panel>
  );
}
