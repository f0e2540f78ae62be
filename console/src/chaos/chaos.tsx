// Starting a run, the faults in force, and the runs that the cluster remembers.
import { askRuns } from "../api/chaos";
import { type Run, tones } from "../core/chaos";
import { dated } from "../core/format";
import { stopwatch } from "../core/lanes";
import { useLoad } from "../ui/hooks";
import { Await, Empty, Heading, Panel, Pill, Table } from "../ui/parts";
import { FaultsInForce } from "./faults";
import { NewRun } from "./start";

const Runs = ({ of }: { of: Run[] }) =>
  of.length === 0 ? (
    <Empty>
      None yet. Those of <code>troupe chaos run</code> show here too.
    </Empty>
  ) : (
    <Table heads={["Scenario", "Verdict", "Began", "Took"]}>
      {of.map((run) => (
        <tr key={run.id}>
          <td class="long">
            <a href={`/console/chaos/${encodeURIComponent(run.id)}`}>{run.scenario}</a>
          </td>
          <td>
            <Pill tone={tones[run.state]}>{run.state}</Pill>
          </td>
          <td class="soft">{dated(run.began, Date.now())}</td>
          <td class="soft">{stopwatch(run.length)}</td>
        </tr>
      ))}
    </Table>
  );

export function Chaos() {
  const runs = useLoad("runs", askRuns, 2000);
  return (
    <>
      <Heading title="Chaos" says="Break the cluster on purpose, and see whether its promises and yours hold." />
      <div class="columns left-wider from-top">
        <NewRun />
        <div class="stack">
          <FaultsInForce />
          <Panel title="Runs">
            <Await on={runs}>{(all) => <Runs of={all} />}</Await>
          </Panel>
        </div>
      </div>
    </>
  );
}
