// Searching the trace: the newest messages as they come, or up to a million recorded ones.
import { useMemo, useState } from "preact/hooks";
import { Failure, type Query, withQuery } from "../api/http";
import { latestWrites, search } from "../api/trace";
import { clock, counted, dated, span } from "../core/format";
import { type Entry, Ledger } from "../core/ledger";
import { nanoseconds, roleOf, shortActor } from "../core/message";
import { readSearch } from "../core/search";
import { useLoad } from "../ui/hooks";
import { Await, Button, Empty, Heading, Panel, Toggle, Trouble } from "../ui/parts";
import { adjust, go, here, useRoute } from "../ui/route";
import { Rows } from "../ui/rows";
import { chainPage, Writes } from "./writes";

const mostMessages = 1_000_000;
const examples = ["outcome:error", "took:>20ms since:10m", "actor:scheduler", "type:engine.start_container"];

export const Missing = ({ of }: { of: string[] }) =>
  of.length ? <p class="notice slow">Not searched: {of.join("; ")}</p> : null;

const cellsOf = (m: Entry) => [
  <span class="soft">{clock(m.enqueued, true)}</span>,
  <a class={`dot ${roleOf(m.receiver)}`} href={`${chainPage}?id=${m.id}`}>
    {m.type}
    {m.outcome !== "handled" && <b class="broken"> {m.outcome}</b>}
  </a>,
  m.process,
  `${shortActor(m.sender)} → ${shortActor(m.receiver)}`,
  m.object,
  span(m.started - m.enqueued),
  span(m.ended - m.started),
];

function Results({ wanted, live }: { wanted: Query; live: boolean }) {
  const [recorded] = useState(() => new Ledger());
  const [goal, setGoal] = useState(1);
  const lacks = recorded.next !== undefined && recorded.length < goal;
  const load = async (signal: AbortSignal) => {
    const ledger = live ? new Ledger() : recorded;
    if (ledger.length > 0 && (ledger.next === undefined || ledger.length >= goal)) return ledger;
    const limit = goal === 1 ? 150 : goal === mostMessages ? 5000 : 1000;
    const found = await search(
      { ...wanted, limit, until: ledger.next ? nanoseconds(ledger.next) : wanted.until },
      signal,
    );
    signal.throwIfAborted();
    ledger.take(found, limit);
    return ledger;
  };
  const loaded = useLoad(0, load, live ? 1500 : 0, lacks && recorded.length);
  const nearEnd = () => !live && setGoal(Math.min(mostMessages, Math.max(goal, recorded.length + 1)));
  return (
    <Await on={loaded}>
      {(ledger) => (
        <>
          <Missing of={[...ledger.missing]} />
          {ledger.length === 0 ? (
            <Empty>No message that you may see matches.</Empty>
          ) : (
            <>
              <div class="line">
                <h2>{counted(ledger.length, "message")}</h2>
                <span class="soft">
                  back to {dated(ledger.at(ledger.length - 1).enqueued, Date.now())}
                  {lacks && ", loading…"}
                </span>
                <div class="line end">
                  {wanted.object && <a href={withQuery(chainPage, { object: wanted.object })}>Show its causal chain</a>}
                  {recorded.next && recorded.length < mostMessages && (
                    <Toggle on={goal === mostMessages} set={(all) => setGoal(all ? mostMessages : 1)}>
                      Load up to a million
                    </Toggle>
                  )}
                </div>
              </div>
              <Rows
                label="Messages"
                count={ledger.length}
                rowHeight={28}
                heads={["Time", "Type", "Process", "From, to", "About", "Waited", "Worked"]}
                widths="104px minmax(180px, 2fr) 84px minmax(220px, 3fr) minmax(200px, 3fr) 68px 68px"
                cells={(i) => cellsOf(ledger.at(i))}
                nearEnd={nearEnd}
              />
            </>
          )}
        </>
      )}
    </Await>
  );
}

function LatestChanges({ live }: { live: boolean }) {
  const writes = useLoad("writes", (signal) => latestWrites(30, signal), live ? 10_000 : 0);
  if (writes.failure?.code === 403) return null;
  return (
    <Panel title="Follow a recent change" kind="recent">
      <Await on={writes}>{(all) => <Writes of={all} />}</Await>
    </Panel>
  );
}

/** As a datetime-local field wants it. */
const localTime = (moment: number) =>
  new Date(moment - new Date(moment).getTimezoneOffset() * 60e3).toISOString().slice(0, 19);

export function Messages() {
  const { query } = useRoute();
  const { q = "" } = query;
  const until = Date.parse(query.until ?? "") || 0;
  const [round, setRound] = useState(0);
  const wanted = useMemo(() => {
    try {
      return { ...readSearch(q, until || Date.now()), until: until > 0 && nanoseconds(until) };
    } catch (error) {
      return Failure.of(error);
    }
  }, [q, until, round]);
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const fields = new FormData(event.target as HTMLFormElement);
    const moment = new Date(String(fields.get("until"))).toJSON();
    go(here({ q: String(fields.get("q")), until: moment, live: !moment && query.live }));
    setRound(round + 1);
  };
  return (
    <>
      <Heading
        title="Messages"
        says={
          <>
            What actors told each other, on all masters and nodes. Try{" "}
            {examples.map((text) => (
              <a key={text} class="example" href={here({ q: text })}>
                <code>{text}</code>
              </a>
            ))}
          </>
        }
      />
      <form class="line" onSubmit={submit}>
        <input
          key={q}
          class="grow"
          name="q"
          type="search"
          aria-label="Search messages"
          placeholder="deployment/web  user:ada  actor:scheduler  took:>5ms"
          defaultValue={q}
        />
        <label class="line soft">
          until
          <input
            key={query.until}
            name="until"
            type="datetime-local"
            step={1}
            defaultValue={until ? localTime(until) : ""}
          />
        </label>
        <Button type="submit" class="primary">
          Search
        </Button>
        <Toggle on={!!query.live} set={(live) => adjust({ live, until: undefined })}>
          Live
        </Toggle>
      </form>
      {!q && !until && <LatestChanges key={round} live={!!query.live} />}
      <div class="panel fill">
        {wanted instanceof Failure ? (
          <Trouble failure={wanted} />
        ) : (
          <Results key={JSON.stringify([wanted, query.live, round])} wanted={wanted} live={!!query.live} />
        )}
      </div>
    </>
  );
}
