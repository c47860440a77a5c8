/** Decides which swarm a command connects to, from flags, environment variables and contexts. */
import { swarmError } from '../../lib/errors.js';
import type { Credentials } from '../../model/access/credentials.js';
import type { Env } from '../author.js';
import { DEFAULT_HOST } from '../connect.js';
import { parseAddresses, type Address } from './address.js';
import { Contexts, LOCAL_CONTEXT } from './contexts.js';
import { contextCredentials, readCredentials, type Files } from './credentials.js';

/** The CLI's global options. */
export interface TargetFlags {
  host?: string | undefined;
  context?: string | undefined;
}

export interface Target {
  /** At least one address. */
  addresses: readonly Address[];
  /** Where the addresses come from, for messages. */
  source: string;
  /** The context's name. Not set if the addresses do not come from a context. */
  context?: string;
  /** Returns the credentials for TLS addresses. Throws CREDENTIALS_MISSING or CREDENTIALS_INVALID. */
  credentials(): Credentials;
}

const CREDENTIALS = '$SWARM_CREDENTIALS';

/**
 * Uses the first of these that is set: --host or --context, $SWARM_HOST, $SWARM_CONTEXT, the managers in
 * $SWARM_CREDENTIALS, the context of `swarm context use`, and the daemon on this host. An empty variable counts as
 * unset.
 */
export function targetOf({ host, context }: TargetFlags, io: Files & { env: Env }): Target {
  const variable = (name: string): string | undefined => io.env[name]?.trim() || undefined;
  const given = variable('SWARM_CREDENTIALS');
  const credentials = (): Credentials => {
    if (given === undefined) throw swarmError('CREDENTIALS_MISSING', {});
    return readCredentials(given, CREDENTIALS, io);
  };
  const at = (list: string, source: string): Target => ({
    addresses: parseAddresses(list, source),
    source,
    credentials,
  });
  const contexts = new Contexts(io.env);
  const named = (name: string): Target => {
    const target = (list: string): Target => ({ ...at(list, `the context ${name}`), context: name });
    if (name === LOCAL_CONTEXT) return target(DEFAULT_HOST);
    const { hosts, credentials: own } = contexts.get(name);
    return { ...target(hosts.join()), ...(own !== undefined && { credentials: () => contextCredentials(name, own) }) };
  };

  if (host !== undefined && context !== undefined)
    throw swarmError('FLAG_OUT_OF_PLACE', { flag: '--host', other: '--context', instead: 'give one of them' });
  if (host !== undefined) return at(host, '--host');
  if (context !== undefined) return named(context);
  const [hosts, name] = [variable('SWARM_HOST'), variable('SWARM_CONTEXT')];
  if (hosts !== undefined) return at(hosts, '$SWARM_HOST');
  if (name !== undefined) return named(name);
  if (given === undefined) return named(contexts.current());
  const found = credentials();
  if (found.hosts.length === 0)
    throw swarmError('CREDENTIALS_NO_HOST', { source: CREDENTIALS, how: 'set $SWARM_HOST' });
  // The credentials are cached, since the variable may name a pipe, which can be read only once.
  return { ...at(found.hosts.join(), CREDENTIALS), credentials: () => found };
}

/** Returns a warning if $SWARM_CREDENTIALS is set, but has no effect. */
export function unusedCredentials(
  { addresses, source, context }: Target,
  { SWARM_CREDENTIALS: given }: Env,
): string | undefined {
  if (given === undefined || addresses.some(({ kind }) => kind === 'tls')) return undefined;
  if (given.trim() !== '')
    return `${CREDENTIALS} is not used, since ${source} has no address with tcp://. Its role does not limit this command.`;
  return context === LOCAL_CONTEXT
    ? `${CREDENTIALS} is empty, so this command goes to the daemon on this host.`
    : undefined;
}
