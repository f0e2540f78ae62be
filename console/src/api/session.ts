// Signing in and out. A session is shared by all tabs; a pasted token, which may live long, stays in its own.
import { ask, Failure, pause, token, tokenKey } from "./http";

const sessionPath = "/troupe/console/session";

function keep(value: string, where: Storage): void {
  sessionStorage.removeItem(tokenKey);
  where.setItem(tokenKey, value);
  token.set(value);
}

addEventListener("storage", (change) => {
  if (change.key === tokenKey && !sessionStorage.getItem(tokenKey)) token.set(change.newValue ?? "");
});

export const signInWith = (pasted: string): void => keep(pasted, sessionStorage);

/** Makes a session of the code in the address, if there is one. The code stays there while no master takes it. */
export async function redeemCode(): Promise<Failure | undefined> {
  const code = new URLSearchParams(location.hash.slice(1)).get("code");
  if (!code) return undefined;
  const given = await ask<{ token: string }>(sessionPath, { method: "POST", body: code, type: "text/plain" }).catch(
    Failure.of,
  );
  if (given instanceof Failure && given.passes) throw given;
  history.replaceState(null, "", location.pathname + location.search);
  if (given instanceof Failure) return given;
  keep(given.token, localStorage);
  return undefined;
}

/** The user's name; empty: nobody is signed in. */
export async function whoAmI(patient = true): Promise<string> {
  const apiVersion = "authentication.k8s.io/v1";
  const review = await ask<{ status: { userInfo: { username: string } } }>(`/apis/${apiVersion}/selfsubjectreviews`, {
    method: "POST",
    body: { apiVersion, kind: "SelfSubjectReview" },
  }).catch(Failure.of);
  if (!(review instanceof Failure)) return review.status.userInfo.username.replace(/^system:anonymous$/, "");
  if (review.passes) throw review;
  if (!patient || !token.value) return "";
  await pause(700); // a master that has just come back may not know the session yet
  return whoAmI(false);
}

export async function signOut(): Promise<void> {
  if (token.value.startsWith("console-")) await ask(sessionPath, { method: "DELETE" });
  keep("", sessionStorage.getItem(tokenKey) ? sessionStorage : localStorage);
}
