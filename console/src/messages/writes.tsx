import { withQuery } from "../api/http";
import { kindCalled } from "../api/kinds";
import { dated } from "../core/format";
import type { Write } from "../core/message";
import { fullName } from "../core/object";
import { Empty } from "../ui/parts";

export const chainPage = "/console/messages/chain";

/** "asked to scale Deployment default/web". The trace has no bodies, and so no names of what is created. */
export function deedOf({ wish, plural, namespace, name }: Write): string {
  const kind = kindCalled(plural)?.name ?? plural;
  return name
    ? `asked to ${wish} ${kind} ${fullName({ namespace, name })}`
    : `asked to ${wish} ${/^[AEIOU]/.test(kind) ? "an" : "a"} ${kind}${namespace ? ` in ${namespace}` : ""}`;
}

/** Requests, each with a link to what followed. */
export function Writes({ of }: { of: Write[] }) {
  if (of.length === 0) return <Empty>None is in the part of the trace that was searched.</Empty>;
  return (
    <ul class="timed">
      {of.map((write) => (
        <li key={write.id}>
          <time class="soft">{dated(write.time, Date.now())}</time>
          <span>{write.user}</span>
          <span>
            <a href={withQuery(chainPage, { id: write.id })}>{deedOf(write)}</a>{" "}
            <span class="soft">with {write.tool}</span>
          </span>
        </li>
      ))}
    </ul>
  );
}
