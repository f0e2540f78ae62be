// The masters, as the leader sees them.
import { ask } from "./http";

export interface Member {
  name: string;
  address?: string;
  role: string;
  index: number;
  last_contact_ms: number | null;
}
export interface Members {
  leader: string;
  term: number;
  members: Member[];
}

export const askMembers = (signal: AbortSignal): Promise<Members> => ask("/troupe/members", { signal });
export const isSilent = (m: Member): boolean => m.role !== "leader" && (m.last_contact_ms ?? Infinity) > 2000;
export const roleWord = (m: Member): string =>
  isSilent(m) ? "silent" : ({ leader: "leads", learner: "catches up" }[m.role] ?? "follows");
