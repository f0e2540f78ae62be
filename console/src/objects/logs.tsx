// A container's log: followed, of its previous run, searched.
import { useMemo } from "preact/hooks";
import { Failure, lines, pause, pauseAfter, type Query, request } from "../api/http";
import { pathOf } from "../api/kinds";
import { counted } from "../core/format";
import type { Thing } from "../core/object";
import { useSource } from "../ui/hooks";
import { Await, Button, download, Empty, Filter, Toggle } from "../ui/parts";
import { adjust, useRoute } from "../ui/route";
import { Rows } from "../ui/rows";
import type { Subject } from "./page";

const tailLines = 10_000;
const keptLines = 100_000;
const shownColumns = 4000;
// biome-ignore lint/suspicious/noControlCharactersInRegex: a terminal's colours begin with one
const colours = /\x1b\[[\d;]*[A-Za-z]/g;

/** The container that the address names, and the control that chooses another. */
export function useContainer({ spec, metadata }: Thing) {
  const names = [spec?.containers, spec?.initContainers, spec?.ephemeralContainers].flatMap(
    (some) => some?.map((c) => c.name) ?? [],
  );
  const container =
    useRoute().query.container ?? metadata.annotations?.["kubectl.kubernetes.io/default-container"] ?? names[0];
  const choice = (
    <select aria-label="Container" value={container} onChange={(e) => adjust({ container: e.currentTarget.value })}>
      {names.map((name) => (
        <option key={name}>{name}</option>
      ))}
    </select>
  );
  return { container, choice };
}

/** After a break the tail is read anew, so that no line is doubled or left out. */
async function read(path: string, query: Query, signal: AbortSignal, tell: (now: string[] | Failure) => void) {
  while (!signal.aborted)
    try {
      const answer = await request(path, { query, signal, accept: "*/*" });
      let all: string[] = [];
      const nothingCame = setTimeout(() => tell(all), 500);
      for await (const some of lines(answer)) {
        clearTimeout(nothingCame);
        all = all.concat(some.map((line) => line.replace(colours, ""))).slice(-keptLines);
        tell(all);
      }
      if (!query.follow) return;
      await pause(5000); // the container may start again
    } catch (error) {
      tell(Failure.of(error));
      await pauseAfter(Failure.of(error));
    }
}

function marked(line: string, part: string) {
  const at = part ? line.toLowerCase().indexOf(part) : -1;
  return at < 0 ? (
    line
  ) : (
    <>
      {line.slice(0, at)}
      <mark>{line.slice(at, at + part.length)}</mark>
      {line.slice(at + part.length)}
    </>
  );
}

export function Logs({ kind, thing }: Subject) {
  const { query } = useRoute();
  const { container, choice } = useContainer(thing);
  const wanted = {
    container,
    tailLines,
    previous: !!query.previous,
    follow: !query.still && !query.previous,
    timestamps: !!query.times,
  };
  const log = useSource<string[]>(wanted, (signal, tell) =>
    read(`${pathOf(kind, thing.metadata)}/log`, wanted, signal, tell),
  );
  const part = query.search?.toLowerCase() ?? "";
  const found = useMemo(
    () => (part ? log.value?.filter((line) => line.toLowerCase().includes(part)) : log.value) ?? [],
    [log.value, part],
  );
  return (
    <div class="panel fill log">
      <div class="line">
        {choice}
        <Filter label="Search the log" value={query.search} set={(search) => adjust({ search })} />
        <span class="soft">{counted(found.length, "line")}</span>
        <div class="line end">
          <Toggle on={wanted.follow} set={(on) => adjust({ still: !on, previous: false })}>
            Follow
          </Toggle>
          <Toggle on={wanted.previous} set={(previous) => adjust({ previous })}>
            Previous run
          </Toggle>
          <Toggle on={wanted.timestamps} set={(times) => adjust({ times })}>
            Times
          </Toggle>
          <Button
            onClick={() =>
              download(
                `${thing.metadata.name}.log`,
                found.map((line) => `${line}\n`),
              )
            }
          >
            Download
          </Button>
        </div>
      </div>
      <Await on={log}>
        {() =>
          found.length ? (
            <Rows
              label="Log"
              count={found.length}
              rowHeight={20}
              widths="max-content"
              tail={found}
              cells={(i) => [marked(found[i]?.slice(0, shownColumns) ?? "", part)]}
            />
          ) : (
            <Empty>{part ? "No line has this text." : "The container has written nothing."}</Empty>
          )
        }
      </Await>
    </div>
  );
}
