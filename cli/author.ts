/** Identifies who runs this command, for revision histories and the audit log. */
import { hostname, userInfo } from 'node:os';

export type Env = Readonly<Record<string, string | undefined>>;

/** Returns $SWARM_AUTHOR, which lets a CI pipeline name itself, or else "user@host". */
export const authorOf = (env: Env): string => env['SWARM_AUTHOR']?.trim() || `${userOf(env)}@${hostname()}`;

/** Under sudo, returns the user who ran sudo, not root. */
export const userOf = (env: Env): string => env['SUDO_USER'] || ownUser();

function ownUser(): string {
  try {
    return userInfo().username;
  } catch {
    return String(process.getuid?.()); // a container may run with a UID that /etc/passwd does not list
  }
}
