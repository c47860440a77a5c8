/** Identifies who runs this command, for revision histories and the audit log. */
import { hostname, userInfo } from 'node:os';

export type EnvVariables = Readonly<Record<string, string | undefined>>;

/** Returns $SWARM_AUTHOR, which lets a CI pipeline name itself, or else "user@host". */
export const getAuthor = (env: EnvVariables): string =>
  env['SWARM_AUTHOR']?.trim() || `${getUserName(env)}@${hostname()}`;

/** Under sudo, returns the user who ran sudo, not root. */
export const getUserName = (env: EnvVariables): string => env['SUDO_USER'] || getProcessUser();

function getProcessUser(): string {
  try {
    return userInfo().username;
  } catch {
    return String(process.getuid?.()); // a container may run with a UID that /etc/passwd does not list
  }
}
