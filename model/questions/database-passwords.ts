/** Finds the passwords that a database's image applies only when it initializes its data. Pure. */
import type { VariableSetting } from '../../proto/gen/swarm/v1/VariableSetting.js';
import type { ContainerSpec } from '../../proto/types.js';
import { isDatabasePath, recognizeContainerServer } from '../directories/servers.js';
import { listPlaceholderNames } from '../variables/placeholders.js';

export interface DatabaseAccount {
  /** As in `ServerKind.name`. */
  server: 'PostgreSQL' | 'MySQL' | 'MongoDB';
  /** The variables that may give the password and the user, in their order of precedence. */
  passwordKeys: readonly string[];
  userKeys: readonly string[];
  defaultUser?: string;
}

const ACCOUNTS: readonly DatabaseAccount[] = [
  { server: 'PostgreSQL', passwordKeys: ['POSTGRES_PASSWORD'], userKeys: ['POSTGRES_USER'], defaultUser: 'postgres' },
  {
    server: 'MySQL',
    passwordKeys: ['MARIADB_ROOT_PASSWORD', 'MYSQL_ROOT_PASSWORD'],
    userKeys: [],
    defaultUser: 'root',
  },
  { server: 'MySQL', passwordKeys: ['MARIADB_PASSWORD', 'MYSQL_PASSWORD'], userKeys: ['MARIADB_USER', 'MYSQL_USER'] },
  { server: 'MongoDB', passwordKeys: ['MONGO_INITDB_ROOT_PASSWORD'], userKeys: ['MONGO_INITDB_ROOT_USERNAME'] },
];

/** Returns none for an app, which has the same variables in order to log in. */
export function listDatabaseAccounts(container: ContainerSpec): DatabaseAccount[] {
  const server = recognizeContainerServer(container);
  const hasDatabaseMount = container.mounts.some(({ target }) => isDatabasePath(target));
  if (server ? server.isGuess && !hasDatabaseMount : !hasDatabaseMount) return [];
  return ACCOUNTS.filter((account) => !server || server.isGuess || account.server === server.kind.name);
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
