// What `troupe why` says of an object.
import { ask } from "../api/http";
import { capital } from "../core/format";
import { fullName, healthOf, type Metadata, type Thing } from "../core/object";
import { type Loaded, useLoad } from "../ui/hooks";
import { Await } from "../ui/parts";

interface Answer {
  known: boolean;
  says: string;
  evidence: string[];
  change: string[];
  also: string[];
  ruledOut: string[];
  unread: string[];
}

/** Asks again at once when `round` is another, else now and then: the cause may lie in other objects. */
export function useWhy(kind: string, of: Metadata, round: unknown): Loaded<Answer> {
  const object = `${kind}/${fullName(of)}`;
  return useLoad(object, (signal) => ask<Answer>("/troupe/why", { query: { object }, signal }), 10_000, round);
}

/** What stands in backquotes is set as code. */
export const Prose = ({ text }: { text: string }) => (
  <>
    {(/^[a-z]+[ :,]/.test(text) && !/^(kubectl|troupe) /.test(text) ? capital(text) : text)
      .split("`")
      .map((part, i) => (i % 2 ? <code>{part}</code> : part))}
  </>
);

const Points = ({ title, of }: { title?: string; of: string[] }) =>
  of.length ? (
    <div>
      {title && <h3>{title}</h3>}
      <ul class="points">
        {of.map((text) => (
          <li>
            <Prose text={text} />
          </li>
        ))}
      </ul>
    </div>
  ) : null;

export function Why({ kind, thing }: { kind: string; thing: Thing }) {
  const health = healthOf(kind, thing);
  return (
    <section class={`panel why edge-${health?.tone}`} aria-label="Why">
      <Await on={useWhy(kind, thing.metadata, health?.word)}>
        {(answer) => (
          <div class="columns left-wider">
            <div class="stack">
              <h2>
                <Prose text={answer.says} />
              </h2>
              <Points of={answer.evidence} />
              <Points title="Also" of={answer.also} />
            </div>
            <div class="stack">
              <Points title="What would change it" of={answer.change} />
              <Points title="Ruled out" of={answer.ruledOut} />
              <Points title="Could not be read" of={answer.unread} />
            </div>
          </div>
        )}
      </Await>
    </section>
  );
}
