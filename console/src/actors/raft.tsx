// The masters' logs, and their roles over the last minute.
import { Fragment } from "preact";
import type { Picture } from "../api/actors";
import { roleWord } from "../api/members";
import { clock, number, span } from "../core/format";
import { Empty, Panel, Table } from "../ui/parts";

export const rememberedPictures = 60;

function Lane({ name, past }: { name: string; past: Picture[] }) {
  const runs: { word: string; term: number; since: string; length: number }[] = [];
  for (const { raft, time } of past) {
    const member = raft.members.find((m) => m.name === name);
    const word = member ? roleWord(member) : "election";
    const last = runs.at(-1);
    if (last?.word === word && last.term === raft.term) last.length++;
    else runs.push({ word, term: raft.term, since: time, length: 1 });
  }
  return (
    <div class="lane">
      {runs.map(({ word, term, since, length }) => (
        <span
          key={since}
          data-role={word}
          style={{ flexGrow: length }}
          title={`${word} in term ${term}, seen from ${clock(since)}`}
        >
          {word}
        </span>
      ))}
    </div>
  );
}

export function RaftLane({ now, past }: { now: Picture; past: Picture[] }) {
  const { members } = now.raft;
  return (
    <Panel title="Raft" kind="raft" tools={<span class="soft">roles since {clock(past[0]?.time ?? now.time)}</span>}>
      {members.length === 0 ? (
        <Empty>No leader is known: an election is under way, or most masters are gone.</Empty>
      ) : (
        <Table heads={["Master", "Term", "Log", "Behind", "Disk sync"]}>
          {members.map((m) => (
            <Fragment key={m.name}>
              <tr>
                <td>{m.name}</td>
                <td>{m.term ?? "–"}</td>
                <td>{number(m.index)}</td>
                <td class={m.lag ? "slow" : ""}>{number(m.lag)}</td>
                <td>{m.sync?.count ? span(m.sync.median_ms) : "–"}</td>
              </tr>
              <tr>
                <td colSpan={5}>
                  <Lane name={m.name} past={past} />
                </td>
              </tr>
            </Fragment>
          ))}
        </Table>
      )}
    </Panel>
  );
}
