// What pods request of what nodes offer, and what is used where the cluster measures it.
import { useMemo } from "preact/hooks";
import { ask } from "../api/http";
import { kindCalled, pageOf, pathOf } from "../api/kinds";
import { bytes, number, quantity } from "../core/format";
import { healthOf, requested, type Thing } from "../core/object";
import { useLoad } from "../ui/hooks";
import { Bar, Empty, HealthPill, Panel } from "../ui/parts";
import { Rows } from "../ui/rows";

const resources = [
  { key: "cpu", title: "CPU", told: (n: number) => `${number(Number(n.toFixed(2)))} cores` },
  { key: "memory", title: "Memory", told: bytes },
  { key: "pods", title: "Pods", told: number },
] as const;

/** Cores, bytes and a count. */
interface Load {
  node: Thing;
  cpu: number;
  memory: number;
  pods: number;
}

export function useLoads(nodes?: Thing[], pods?: Thing[]): Load[] {
  return useMemo(() => {
    const byName = new Map(nodes?.map((node) => [node.metadata.name, { node, cpu: 0, memory: 0, pods: 0 }]));
    for (const pod of pods ?? []) {
      const load = byName.get(pod.spec?.nodeName ?? "");
      if (!load || pod.status?.phase === "Succeeded" || pod.status?.phase === "Failed") continue;
      load.cpu += requested(pod, "cpu");
      load.memory += requested(pod, "memory");
      load.pods++;
    }
    return [...byName.values()];
  }, [nodes, pods]);
}

const offered = (load: Load, key: string) => quantity(load.node.status?.allocatable?.[key]);
const Share = ({ of }: { of: number }) => (
  <span class="share">
    <Bar share={of} tone={of > 0.9 ? "slow" : "good"} />
    <span>{Math.round(of * 100 || 0)}%</span>
  </span>
);

async function measured(signal: AbortSignal): Promise<{ usage: Record<string, string> }[]> {
  const kind = kindCalled("nodes.metrics.k8s.io");
  return kind ? (await ask<{ items: [] }>(pathOf(kind), { signal })).items : [];
}

export function Totals({ loads }: { loads: Load[] }) {
  const usage = useLoad("usage", measured, 15_000).value ?? [];
  return (
    <div class="columns">
      {resources.map(({ key, title, told }) => {
        const taken = loads.reduce((sum, load) => sum + load[key], 0);
        const all = loads.reduce((sum, load) => sum + offered(load, key), 0);
        const used = usage.reduce((sum, node) => sum + quantity(node.usage[key]), 0);
        return (
          <Panel key={key} title={title} tools={used > 0 && <span class="soft">{told(used)} in use</span>}>
            <p class="soft">
              <b class="figure">{told(taken)}</b> {key === "pods" ? "placed" : "requested"} of {told(all)}
            </p>
            <Share of={taken / all} />
          </Panel>
        );
      })}
    </div>
  );
}

export function Nodes({ loads }: { loads: Load[] }) {
  if (loads.length === 0) return <Empty>No node has joined yet.</Empty>;
  const cells = (load?: Load) =>
    load
      ? [
          <a href={pageOf("nodes", load.node.metadata)}>{load.node.metadata.name}</a>,
          <HealthPill of={healthOf("nodes", load.node)} />,
          <Share of={load.cpu / offered(load, "cpu")} />,
          <Share of={load.memory / offered(load, "memory")} />,
          load.pods,
        ]
      : [];
  return (
    <Rows
      label="Nodes and their loads"
      count={loads.length}
      rowHeight={33}
      heads={["Name", "Status", "CPU", "Memory", "Pods"]}
      widths="repeat(2, minmax(70px, 2fr)) repeat(2, minmax(76px, 3fr)) 44px"
      cells={(i) => cells(loads[i])}
    />
  );
}
