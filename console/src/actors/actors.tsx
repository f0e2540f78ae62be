// The supervision trees of all processes, live.
import { useRef } from "preact/hooks";
import type { Picture } from "../api/actors";
import { ask } from "../api/http";
import { shownRows, type TreeRow, treeOf } from "../core/actors";
import { counted, number } from "../core/format";
import { shortActor } from "../core/message";
import { useLoad } from "../ui/hooks";
import { Await, Bar, Button, Empty, Filter, Heading, Pill, Toggle } from "../ui/parts";
import { adjust, here, useRoute } from "../ui/route";
import { Rows } from "../ui/rows";
import { ActorPanel, Restarts, tones } from "./actor";
import { RaftLane, rememberedPictures } from "./raft";

function Trees({ now }: { now: Picture }) {
  const { query } = useRoute();
  const open = query.open?.split(",") ?? [now.raft.leader];
  const narrowed = !!(query.filter || query.busy);
  const marked = ({ actor }: TreeRow) => !!actor && (actor.state !== "ok" || actor.rules > 0);
  const matches = (row: TreeRow) =>
    row.name.includes(query.filter ?? "") && (!query.busy || marked(row) || row.rate > 0 || row.waiting > 0);
  const wanted = (row: TreeRow) => row.name === query.actor || (narrowed ? matches(row) : marked(row));
  const rows = now.processes
    .toSorted((a, b) => a.role.localeCompare(b.role) || a.name.localeCompare(b.name))
    .flatMap((p) => shownRows(treeOf(p), (row) => open.includes(row.name), wanted, !narrowed));
  if (rows.length === 0) return <Empty>No actor matches.</Empty>;

  const flip = (name: string) => {
    const way = name.split("/").map((_, i, all) => all.slice(0, i + 1).join("/"));
    const next = open.includes(name)
      ? open.filter((other) => !`${other}/`.startsWith(`${name}/`))
      : [...new Set([...open, ...way])];
    adjust({ open: next.join(",") || "-" });
  };
  const cells = (row?: TreeRow) => {
    if (!row) return [];
    const { name, actor, depth } = row;
    const tone = tones[actor?.state ?? "ok"];
    return [
      <span class="branch" style={{ paddingLeft: `${depth * 16}px` }}>
        {row.below.length && !narrowed ? (
          <Button
            class="bare fold"
            aria-label={`Actors below ${name}`}
            aria-expanded={open.includes(name)}
            onClick={() => flip(name)}
          />
        ) : (
          <i class="fold" />
        )}
        {actor && depth ? (
          <a href={here({ actor: name })} title={name}>
            {shortActor(row.label)}
          </a>
        ) : (
          <b>{row.label}</b>
        )}
        {row.size > 1 && (
          <span class="soft">
            {name === now.raft.leader && "leads, "}
            {counted(row.size, "actor")}
          </span>
        )}
        {marked(row) && <Pill tone={tone}>{actor?.state === "ok" ? "under a rule" : actor?.state}</Pill>}
      </span>,
      <span class="share">
        <Bar share={row.busy} tone={tone} />
        <span>{(row.busy * 100).toFixed(row.busy < 0.1 ? 1 : 0)}%</span>
      </span>,
      row.rate > 0 && number(Math.ceil(row.rate)),
      row.waiting > 0 && <b class="slow">{number(row.waiting)}</b>,
      row.restarts > 0 && row.restarts,
    ];
  };
  return (
    <Rows
      label="Actors"
      count={rows.length}
      chosen={rows.findIndex((row) => row.name === query.actor)}
      heads={["Actor", "Works", "Per second", "Waiting", "Restarts"]}
      widths="minmax(220px, 3fr) minmax(110px, 1.500fr) 80px 60px 62px"
      cells={(i) => cells(rows[i])}
    />
  );
}

function Marks({ now }: { now: Picture }) {
  const all = now.processes.flatMap((p) => p.actors);
  return (
    <>
      <Pill>
        {counted(now.processes.length, "process", "processes")}, {counted(all.length, "actor")}
      </Pill>
      {(["stuck", "slow", "paused"] as const).map((state) => {
        const count = all.filter((actor) => actor.state === state).length;
        return (
          count > 0 && (
            <Pill key={state} tone={tones[state]}>
              {count} {state}
            </Pill>
          )
        );
      })}
    </>
  );
}

export function Actors() {
  const { query } = useRoute();
  const past = useRef<Picture[]>([]);
  const load = async (signal: AbortSignal) => {
    const now = await ask<Picture>("/troupe/actors", { query: { process: query.process }, signal });
    past.current = [...past.current, now].slice(-rememberedPictures);
    return now;
  };
  const picture = useLoad([query.process], load, 1000);
  const more = query.process ? [query.process] : (picture.value?.more ?? []);
  return (
    <>
      <Heading
        title="Actors"
        marks={picture.value && <Marks now={picture.value} />}
        says="Each line is an actor under its supervisor, with the figures of all below it. Choose one to look closer or to debug it."
      >
        {more.length > 0 && (
          <select
            aria-label="Process"
            value={query.process ?? ""}
            onChange={(e) => adjust({ process: e.currentTarget.value })}
          >
            <option value="">The first processes</option>
            {more.map((name) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        )}
        <Filter label="Filter actors" value={query.filter} set={(filter) => adjust({ filter })} />
        <Toggle on={!!query.busy} set={(busy) => adjust({ busy })}>
          Only busy
        </Toggle>
      </Heading>
      <Await on={picture}>
        {(now) => (
          <>
            {now.missing.map(({ name, why }) => (
              <p key={name} class="notice slow">
                <b>{name}</b> does not answer: {why}
              </p>
            ))}
            <div class="columns left-wider">
              <div class="panel tall">
                <Trees now={now} />
              </div>
              <div class={query.actor ? "stack narrow-first" : "stack"}>
                {query.actor && <ActorPanel key={query.actor} name={query.actor} past={past.current} />}
                <RaftLane now={now} past={past.current} />
                <Restarts now={now} only={query.actor} />
              </div>
            </div>
          </>
        )}
      </Await>
    </>
  );
}
