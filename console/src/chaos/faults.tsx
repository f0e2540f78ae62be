// The faults that are in force now, whoever ordered them.
import { askVictims, type Fault, heal } from "../api/chaos";
import { useAction, useLoad } from "../ui/hooks";
import { Await, Button, Empty, Panel, Table, Trouble } from "../ui/parts";

const mostRows = 20;
const detailOf = (f: Fault) =>
  [f.do, f.actor, f.peers && `to ${f.peers.join(", ")}`, f.by && `by ${f.by}`, f.percent && `${f.percent} %`]
    .filter(Boolean)
    .join(" ");

export function FaultsInForce() {
  const victims = useLoad("victims", askVictims, 1000);
  const { busy, failure, run } = useAction();
  const rows = (victims.value ?? []).flatMap(({ name, silent, faults = [] }) =>
    silent
      ? [{ name, what: "does not answer", left: "" }]
      : faults.map((f) => ({ name, what: detailOf(f), left: f.for })),
  );
  return (
    <Panel
      title="Faults in force"
      kind={rows.length ? "edge-slow" : ""}
      tools={
        <Button class="small" disabled={busy || !rows.length} onClick={() => run(heal)}>
          Heal
        </Button>
      }
    >
      <Trouble failure={failure} />
      <Await on={victims}>
        {() =>
          rows.length === 0 ? (
            <Empty>None. Every process answers.</Empty>
          ) : (
            <Table heads={["Process", "Fault", "Ends in"]}>
              {rows.slice(0, mostRows).map(({ name, what, left }) => (
                <tr>
                  <td>{name}</td>
                  <td class="long">{what}</td>
                  <td class="soft">{left.replace(/\.\d+s$/, "s") || "–"}</td>
                </tr>
              ))}
            </Table>
          )
        }
      </Await>
      {rows.length > mostRows && <p class="soft">And {rows.length - mostRows} more.</p>}
    </Panel>
  );
}
