/** Finds the passwords that a database's image applies only when it initializes its data. Pure. */
import { SERVER_KINDS, type DatabaseAccount, type ServerKind } from '../../lib/programs.js';
import type { VariableSetting } from '../../proto/gen/swarm/v1/VariableSetting.js';
import type { ContainerSpec } from '../../proto/types.js';
import { isDatabasePath, recognizeContainerServer } from '../directories/servers.js';
import { listPlaceholderNames } from '../variables/placeholders.js';

export interface ServerAccount extends DatabaseAccount {
  server: ServerKind;
}

/** Returns none for an app, which has the same variables in order to log in. */
export function listDatabaseAccounts(container: ContainerSpec): ServerAccount[] {
  const server = recognizeContainerServer(container);
  const hasDatabaseMount = container.mounts.some(({ target }) => isDatabasePath(target));
  if (server ? server.isGuess && !hasDatabaseMount : !hasDatabaseMount) return [];
  const kinds = server && !server.isGuess ? [server.kind] : SERVER_KINDS;
  return kinds.flatMap((kind) => kind.accounts?.map((account) => ({ ...account, server: kind })) ?? []);
}

/** Where a container gets a value from. Each new version of a secret or a stored variable has another name. */
export interface ValueSource {
  /** The variable. With the suffix `_FILE`, its `text` is the path of a file that has the value. */
  key: string;
  text: string;
  /** The secret that is that file. */
  secret: ContainerSpec['secrets'][number] | undefined;
  /** The stored variables that the value may contain. */
  variables: ContainerSpec['variables'];
}

/** Returns the source of the first of these variables that the container has. */
export function findValueSource(
  { env, secrets, variables }: ContainerSpec,
  keys: readonly string[],
): ValueSource | undefined {
  for (const key of keys.flatMap((name) => [name, `${name}_FILE`])) {
    const text = env.findLast((entry) => entry.startsWith(`${key}=`))?.slice(key.length + 1);
    if (!text) continue;
    const secret = secrets.find(({ file }) => file && [file.name, `/run/secrets/${file.name}`].includes(text));
    const named = listPlaceholderNames(text);
    const used = variables.filter(({ name, in_files }) => named.includes(name) || (in_files && secret));
    return { key, text, secret: key.endsWith('_FILE') ? secret : undefined, variables: used };
  }
  return undefined;
}

/** Returns the sources of all passwords and users with which the container would initialize a database. */
export const listAccountSources = (container: ContainerSpec): ValueSource[] =>
  listDatabaseAccounts(container).flatMap(({ passwordKeys, userKeys }) =>
    [passwordKeys, userKeys].flatMap((keys) => findValueSource(container, keys) ?? []),
  );

/** A value that is still to be generated is not known. */
export const toVariableValues = (settings: readonly VariableSetting[]): Record<string, string> =>
  Object.fromEntries(settings.flatMap(({ name, value, generate }) => (generate ? [] : [[name, value]])));
