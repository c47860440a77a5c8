/** Who runs this command, for histories and the audit log. */
import { hostname, userInfo } from 'node:os';

export type Env = Readonly<Record<string, string | undefined>>;

/** Returns $SWARM_AUTHOR, by which a pipeline names itself, or else "user@host". */
export const authorOf = (env: Env): string => env['SWARM_AUTHOR']?.trim() || `${userOf(env)}@${hostname()}`;

/** The user who ran sudo is named, not root. */
export const userOf = (env: Env): string => env['SUDO_USER'] || ownUser();

function ownUser(): string {
  try {
    return userInfo().username;
  } catch {
    return String(process.getuid?.()); // a container may run as a number that /etc/passwd does not list
  }
}
