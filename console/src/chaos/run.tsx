// One run: its verdict, its time line and its events, live.
import { useMemo, useState } from "preact/hooks";
import { type Story, stopRun, storyTeller } from "../api/chaos";
import { goesOn, type Invariant, type Run, tones } from "../core/chaos";
import { capital, counted, dated } from "../core/format";
import { type Range, rangeOf, shortestRange, stopwatch, within } from "../core/lanes";
import { useAction, useLoad } from "../ui/hooks";
import { Await, Button, Empty, Facts, Heading, Panel, Pill, Trouble } from "../ui/parts";
import { adjust, go, here, useRoute } from "../ui/route";
import { Rows } from "../ui/rows";
import { FaultsInForce } from "./faults";
import { Lanes, messagesPage, rangeQuery } from "./lanes";

function saysOf(run: Run): string {
  if (run.state === "stopping") return "No more faults. The cluster heals and is judged as usual.";
  if (run.state === "running") return `${stopwatch(run.length)} so far; its faults take ${stopwatch(run.planned)}.`;
  if (run.state !== "abandoned")
    return run.headline.replace(/^\w+: /, "") + (run.stopped ? " It was stopped early." : "");
  const since = dated(run.beat, Date.now());
  return `Silent since ${since}: its command or its host has died, or cannot write. Its faults end by themselves.`;
}

/** Lines break between its words, not at the dashes of an option. */
const Command = ({ text }: { text: string }) => (
  <code class="command">{text.split(/( )/).map((word) => (word === " " ? word : <span>{word}</span>))}</code>
);

function Break({ of, run, marks }: Story & { of: Invariant }) {
  const at = of.at ?? 0;
  const before = marks.filter((m) => m.lane === "fault" && m.at <= at).slice(-3);
  return (
    <Panel
      title={`${of.name} broke at ${stopwatch(at, true)}`}
      kind="edge-broken"
      tools={<a href={messagesPage(run, { at, object: of.object })}>Messages at that moment</a>}
    >
      <p class="sentence">{of.sentence}</p>
      <p class="soft">
        {before.length ? "The faults just before it: " : "No fault came before it."}
        {before.map((m) => `${m.text} (${stopwatch(m.at, true)})`).join("; ")}
      </p>
    </Panel>
  );
}

function Invariants({ run }: { run: Run }) {
  return (
    <Panel title="Invariants">
      {run.invariants.length === 0 ? (
        <Empty>{goesOn(run) ? "None has broken so far. All are judged at the end." : "None was judged."}</Empty>
      ) : (
        <ul class="invariants">
          {run.invariants.map(({ name, is, sentence }) => (
            <li key={name}>
              <span>
                <Pill tone={tones[is]}>{is}</Pill>
              </span>
              <b>{name}</b>
              <p class="sentence">{sentence}</p>
            </li>
          ))}
        </ul>
      )}
    </Panel>
  );
}

function Events({ run, marks, range: [from, to], at }: Story & { range: Range; at?: number }) {
  const shown = marks.filter((m) => m.at <= to && Math.max(0, m.at) + (m.lasts ?? 0) >= from);
  const cells = (i: number) => {
    const mark = shown[i];
    if (!mark) return [];
    return [
      <span class="soft">{stopwatch(mark.at, true)}</span>,
      <span class={`dot of-${mark.lane}`}>{mark.lane}</span>,
      <a href={messagesPage(run, mark)} title={mark.text}>
        {mark.text}
      </a>,
    ];
  };
  const leftOut = run.leftOut > 0 && `; the record had no room for ${counted(run.leftOut, "later one")}`;
  return (
    <Panel
      title="Events"
      tools={
        <span class="soft">
          {counted(shown.length, "event")} in sight{leftOut}
        </span>
      }
    >
      <Rows
        label="Events"
        count={shown.length}
        rowHeight={28}
        heads={["Time", "Lane", "What"]}
        widths="72px 96px minmax(180px, 1fr)"
        cells={cells}
        chosen={at === undefined ? undefined : shown.findLastIndex((m) => m.at <= at)}
        tail={goesOn(run) && at === undefined && shown.length}
      />
    </Panel>
  );
}

function Told(story: Story) {
  const { run, marks } = story;
  const { query } = useRoute();
  const stop = useAction();
  const broken = run.invariants.find((one) => one.is === "broken");
  const at = Number.isFinite(Number(query.at)) ? Number(query.at) : broken?.at;
  // While it goes on the axis grows in steps, so that marks hold still under the pointer.
  const known = Math.max(1, run.length, marks.at(-1)?.at ?? 0);
  const whole = goesOn(run) ? Math.ceil(Math.max(known, Math.min(run.planned, 60)) / 15) * 15 : known;
  const range = rangeOf(query, whole);
  const [from, to] = range;
  const zoom = (wanted: Range) => go(here(rangeQuery(within(wanted, whole))));
  const tool = (name: string, left: number, right: number, useless: boolean) => (
    <Button
      class="small"
      disabled={useless}
      onClick={() => adjust(rangeQuery(within([from + left * (to - from), to + right * (to - from)], whole)))}
    >
      {name}
    </Button>
  );
  const all = to - from > whole - 0.02;
  return (
    <>
      <Heading title={run.scenario} marks={<Pill tone={tones[run.state]}>{run.state}</Pill>} says={saysOf(run)}>
        <a href="/console/chaos">All runs</a>
        {goesOn(run) && (
          <Button disabled={stop.busy || run.state === "stopping"} onClick={() => stop.run(() => stopRun(run.id))}>
            Stop
          </Button>
        )}
      </Heading>
      <Trouble failure={stop.failure} />
      {run.trouble && <p class="notice slow sentence">{capital(run.trouble)}</p>}
      {broken && <Break of={broken} {...story} />}
      <Panel
        title="Time line"
        tools={
          <>
            <span class="soft wide">Drag to zoom. A mark leads to its messages.</span>
            {tool("Earlier", -0.5, -0.5, from < 0.01)}
            {tool("Later", 0.5, 0.5, to > whole - 0.01)}
            {tool("Zoom in", 0.25, -0.25, to - from < shortestRange + 0.02)}
            {tool("Zoom out", -0.5, 0.5, all)}
            <Button
              class="small"
              disabled={all}
              onClick={() => adjust({ from: undefined, to: undefined, at: undefined })}
            >
              Whole run
            </Button>
          </>
        }
      >
        <Lanes {...story} range={range} at={at} zoom={zoom} />
      </Panel>
      <div class="columns from-top">
        <div class="stack">
          {goesOn(run) && <FaultsInForce />}
          <Invariants run={run} />
        </div>
        <div class="stack">
          <Panel title="This run">
            <Facts
              of={{
                Began: dated(run.began, Date.now()),
                Seed: run.seed,
                Repeat: run.repeat && <Command text={run.repeat} />,
              }}
            />
          </Panel>
          <Events {...story} range={range} at={at} />
        </div>
      </div>
    </>
  );
}

export function RunPage({ id }: { id: string }) {
  const [over, setOver] = useState(false);
  const tell = useMemo(() => storyTeller(id), [id]);
  const load = async (signal: AbortSignal) => {
    const told = await tell(signal);
    setOver(told.run.verdict !== "running");
    return told;
  };
  const story = useLoad(id, load, over ? 0 : 700);
  if (story.failure?.code === 404)
    return (
      <Heading
        title="No such run"
        says={
          <>
            The cluster keeps the newest 10. <a href="/console/chaos">See them</a>
          </>
        }
      />
    );
  return <Await on={story}>{(told) => <Told {...told} />}</Await>;
}
