// Where the time of a critical path went.
import { type Chain, spentIn } from "../core/chain";
import { span } from "../core/format";
import { roleNames, roles, shortActor } from "../core/message";
import { Panel, Table } from "../ui/parts";
import { here } from "../ui/route";

const rolesIn = (...chains: Chain[]) => roleNames.filter((role) => chains.some((chain) => spentIn(chain, role) > 0));

const Shares = ({ chain, whole }: { chain: Chain; whole: number }) => (
  <div class="shares">
    {rolesIn(chain).map((role) => (
      <i key={role} class={role} style={{ width: `${(100 * spentIn(chain, role)) / whole}%` }} />
    ))}
  </div>
);

export function TimeSpent({ chain }: { chain: Chain }) {
  const longest = chain.path.toSorted((a, b) => b.took - a.took).slice(0, 4);
  return (
    <Panel title={`Where the ${span(chain.took)} went`}>
      <Shares chain={chain} whole={chain.took} />
      <div class="line legend">
        {rolesIn(chain).map((role) => (
          <span key={role} class={`dot ${role}`}>
            {roles[role]} <span class="soft">{span(spentIn(chain, role))}</span>
          </span>
        ))}
      </div>
      <Table heads={[`Longest of ${chain.path.length} steps`, "At", "Took"]}>
        {longest.map(({ message: m, took, role }) => (
          <tr key={m.id}>
            <td>
              <a class={`dot ${role}`} href={here({ message: m.id })}>
                {m.type}
              </a>
            </td>
            <td class="soft long">
              {m.process} {shortActor(m.receiver)}
            </td>
            <td>{span(took)}</td>
          </tr>
        ))}
      </Table>
    </Panel>
  );
}

export function Comparison({ first, second }: { first: Chain; second: Chain }) {
  const whole = Math.max(first.took, second.took);
  return (
    <Panel
      title={`The second took ${span(Math.abs(second.took - first.took))} ${second.took > first.took ? "more" : "less"}`}
    >
      <Shares chain={first} whole={whole} />
      <Shares chain={second} whole={whole} />
      <Table heads={["Role", "First", "Second", "Difference"]}>
        {rolesIn(first, second).map((role) => {
          const [a, b] = [spentIn(first, role), spentIn(second, role)];
          return (
            <tr key={role}>
              <td class={`dot ${role}`}>{roles[role]}</td>
              <td>{span(a)}</td>
              <td>{span(b)}</td>
              <td>
                {b < a ? "−" : "+"}
                {span(Math.abs(b - a))}
              </td>
            </tr>
          );
        })}
      </Table>
    </Panel>
  );
}
