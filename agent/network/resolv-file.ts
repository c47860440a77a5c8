/**
 * Points the resolv.conf of standalone containers (`docker run`) in overlay networks at our DNS server, which listens
 * on the network's gateway address. The engine does not overwrite this file once somebody else has changed it.
 *
 * Otherwise the engine's resolver would forward queries to the host's DNS servers, which know no service names. Newer
 * engines send those queries from the host, and engines up to 24 from the container. Our nftables rules redirect
 * queries from a container only if they arrive by one of our bridges. They may not, if the container is also in one of
 * the engine's own networks.
 */
import { watch } from 'node:fs';
import { open, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { getErrorMessage } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';

const ENGINE_RESOLVER_LINE = 'nameserver 127.0.0.11';
/**
 * Engines from 25 on list their resolver's upstream servers in a comment of the file, and mark those that are queried
 * from the host.
 */
const EXT_SERVERS_COMMENT = /^# ExtServers: /m;
const HOST_SERVERS_COMMENT = /^# ExtServers: \[.*\bhost\(/m;
const OUR_COMMENT = '# swarm-ts: this name server knows the services of the network, and asks the host’s for the rest.';

/**
 * Returns the file with the gateway instead of the engine's resolver. Undefined if the container already uses our
 * server, or uses a server that somebody chose.
 */
export function withGatewayResolver(text: string, gateway: string): string | undefined {
  if (
    (EXT_SERVERS_COMMENT.test(text) && !HOST_SERVERS_COMMENT.test(text)) ||
    !text.split('\n').includes(ENGINE_RESOLVER_LINE)
  )
    return undefined;
  return text.replace(ENGINE_RESOLVER_LINE, `${OUR_COMMENT}\nnameserver ${gateway}`);
}

/** Returns the file as the engine wrote it. Undefined if we have not changed it. */
export function withEngineResolver(text: string, gateway: string): string | undefined {
  const ours = `${OUR_COMMENT}\nnameserver ${gateway}`;
  return text.includes(ours) ? text.replace(ours, ENGINE_RESOLVER_LINE) : undefined;
}

export interface ContainerResolvFile {
  /** Returns the engine's data directory, such as /var/lib/docker. */
  rootDir: () => Promise<string>;
  containerId: string;
  log: Log;
}

const getContainerFolder = async ({ rootDir, containerId }: ContainerResolvFile): Promise<string> =>
  join(await rootDir(), 'containers', containerId);

/**
 * Calls `onWritten` after each change of the file, until `signal` is aborted. A watch is needed because of the order of
 * events: the engine first reports that the container connects to a network, then writes its resolver into the file,
 * and then starts the container's program. Resolves when the watch has begun. Never rejects.
 */
export async function watchResolvFile(
  target: ContainerResolvFile,
  onWritten: () => void,
  signal: AbortSignal,
): Promise<void> {
  const logFailure = (error: unknown): void =>
    target.log.debug(
      { container: target.containerId, err: getErrorMessage(error) },
      'cannot watch the name server of a container',
    );
  try {
    const watcher = watch(await getContainerFolder(target), { persistent: false, signal }, (_event, name) => {
      if (name === 'resolv.conf') onWritten();
    });
    watcher.on('error', logFailure);
  } catch (error) {
    logFailure(error);
  }
}

/**
 * Rewrites the container's resolv.conf with `change`, unless the container has name servers of its own. Never rejects:
 * the file is missing if the container is gone, or if the engine keeps its files elsewhere.
 */
export async function changeResolvFile(
  target: ContainerResolvFile,
  change: (text: string) => string | undefined,
): Promise<void> {
  const { containerId, log } = target;
  try {
    const folder = await getContainerFolder(target);
    // Never creates the file: the engine may be removing the container's folder, and could not if a new file appeared
    // there.
    await using file = await open(join(folder, 'resolv.conf'), 'r+');
    const text = await file.readFile('utf8');
    if (!EXT_SERVERS_COMMENT.test(text) && (await hasCustomServers(folder))) return;
    const changed = change(text);
    if (changed === undefined) return;
    // Written in place, because this very file is mounted in the container.
    const { bytesWritten } = await file.write(changed, 0);
    await file.truncate(bytesWritten);
  } catch (error) {
    log.debug({ container: containerId, err: getErrorMessage(error) }, 'cannot change the name server of a container');
  }
}

/**
 * Whether somebody chose name servers for the container (`--dns`), as we do for tasks. Engines up to 24 record this
 * nowhere else.
 */
async function hasCustomServers(folder: string): Promise<boolean> {
  const { Dns } = JSON.parse(await readFile(join(folder, 'hostconfig.json'), 'utf8')) as { Dns?: string[] | null };
  return (Dns ?? []).length > 0;
}
