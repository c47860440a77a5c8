/**
 * Decides which swarm a command connects to, from flags, environment variables and contexts (saved connections, as in
 * `docker context`).
 */
import { swarmError } from '../../lib/errors.js';
import type { ClientCredentials } from '../../model/access/credentials.js';
import type { EnvVariables } from '../author.js';
import { DEFAULT_HOST } from '../connect.js';
import { parseAddresses, type DaemonAddress } from './address.js';
import { ContextStore, LOCAL_CONTEXT } from './contexts.js';
import { decodeContextCredentials, readCredentials, type CredentialFileReader } from './credentials.js';

/** The CLI's global options. */
export interface TargetFlags {
  host?: string | undefined;
  context?: string | undefined;
}

export interface ConnectionTarget {
  /** At least one address. */
  addresses: readonly DaemonAddress[];
  /** Where the addresses come from, for messages. */
  source: string;
  /** The context's name. Not set if the addresses do not come from a context. */
  context?: string;
  /** Returns the credentials for TLS addresses. Throws CREDENTIALS_MISSING or CREDENTIALS_INVALID. */
  getCredentials(): ClientCredentials;
}

const CREDENTIALS_VARIABLE = '$SWARM_CREDENTIALS';

/**
 * Uses the first of these that is set: --host or --context, $SWARM_HOST, $SWARM_CONTEXT, the managers in
 * $SWARM_CREDENTIALS, the context of `swarm context use`, and the daemon on this host. An empty variable counts as
 * unset.
 */
export function resolveTarget(
  { host, context }: TargetFlags,
  io: CredentialFileReader & { env: EnvVariables },
): ConnectionTarget {
  const readVariable = (name: string): string | undefined => io.env[name]?.trim() || undefined;
  const credentialsValue = readVariable('SWARM_CREDENTIALS');
  const getCredentials = (): ClientCredentials => {
    if (credentialsValue === undefined) throw swarmError('CREDENTIALS_MISSING', {});
    return readCredentials(credentialsValue, CREDENTIALS_VARIABLE, io);
  };
  const fromAddresses = (list: string, source: string): ConnectionTarget => ({
    addresses: parseAddresses(list, source),
    source,
    getCredentials,
  });
  const contexts = new ContextStore(io.env);
  const fromContext = (name: string): ConnectionTarget => {
    const buildTarget = (list: string): ConnectionTarget => ({
      ...fromAddresses(list, `the context ${name}`),
      context: name,
    });
    if (name === LOCAL_CONTEXT) return buildTarget(DEFAULT_HOST);
    const { hosts, credentials: encodedCredentials } = contexts.get(name);
    return {
      ...buildTarget(hosts.join()),
      ...(encodedCredentials !== undefined && {
        getCredentials: () => decodeContextCredentials(name, encodedCredentials),
      }),
    };
  };

  if (host !== undefined && context !== undefined)
    throw swarmError('FLAG_OUT_OF_PLACE', { flag: '--host', other: '--context', instead: 'give one of them' });
  if (host !== undefined) return fromAddresses(host, '--host');
  if (context !== undefined) return fromContext(context);
  const [hosts, name] = [readVariable('SWARM_HOST'), readVariable('SWARM_CONTEXT')];
  if (hosts !== undefined) return fromAddresses(hosts, '$SWARM_HOST');
  if (name !== undefined) return fromContext(name);
  if (credentialsValue === undefined) return fromContext(contexts.getCurrentName());
  const envCredentials = getCredentials();
  if (envCredentials.hosts.length === 0)
    throw swarmError('CREDENTIALS_NO_HOST', { source: CREDENTIALS_VARIABLE, how: 'set $SWARM_HOST' });
  // The credentials are cached, since the variable may name a pipe, which can be read only once.
  return { ...fromAddresses(envCredentials.hosts.join(), CREDENTIALS_VARIABLE), getCredentials: () => envCredentials };
}

/** Returns a warning if $SWARM_CREDENTIALS is set, but has no effect. */
export function findUnusedCredentialsWarning(
  { addresses, source, context }: ConnectionTarget,
  { SWARM_CREDENTIALS: credentialsValue }: EnvVariables,
): string | undefined {
  if (credentialsValue === undefined || addresses.some(({ kind }) => kind === 'tls')) return undefined;
  if (credentialsValue.trim() !== '')
    return `${CREDENTIALS_VARIABLE} is not used, since ${source} has no address with tcp://. Its role does not limit this command.`;
  return context === LOCAL_CONTEXT
    ? `${CREDENTIALS_VARIABLE} is empty, so this command goes to the daemon on this host.`
    : undefined;
}
